//go:build unix

package nodecmd

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/datadir"
	"cairn/test/testfile"
)

func TestRegtestReturnsCommandExitCode(t *testing.T) {
	plain := filepath.Join(t.TempDir(), "plain")
	testfile.Write(t, plain, "")
	cmd := RegtestCommand()
	cmd.SetContext(t.Context())
	cmd.SetErr(t.Output())
	for _, c := range []struct {
		command []string
		code    int
	}{
		{[]string{"sh", "-c", "exit 3"}, 3},
		{[]string{"sh", "-c", "kill -9 $$"}, 137},
		{[]string{"sh", "-c", "kill $$"}, 143},
		{[]string{plain}, 126},
		{[]string{plain + ".sh"}, 127},
		{[]string{"no-such-command"}, 127},
	} {
		if err := new(readyNode).runUserCommand(t.Context(), cmdutil.NewEnv(cmd), c.command); cmdutil.PrintError(cmd, err) != c.code {
			t.Errorf("%q: %v, want exit code %d", c.command, err, c.code)
		}
	}
	if err := new(readyNode).runUserCommand(t.Context(), cmdutil.NewEnv(cmd), []string{"true"}); err != nil {
		t.Error(err)
	}
}

// Printed commands can be copied into a shell, even if a path contains a space.
func TestSuggestedCommandsQuotePaths(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "Network Lab")
	wait, _, err := cmdtest.NewTree().Find([]string{"wait"})
	if err := errors.Join(err, wait.ParseFlags([]string{"--data-dir", dir}), os.Mkdir(dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	var ready bytes.Buffer
	cookie := filepath.Join(dir, datadir.Cookie)
	testfile.Write(t, cookie, "name:word")
	if err := (&readyNode{Dir: dir, Cookie: cookie}).printConnectionInfo(&ready); err != nil {
		t.Fatal(err)
	}
	for _, said := range []string{
		cmdtest.Run(t, "status", "--data-dir", dir).Err,
		cmdtest.Run(t, "status", "--config", filepath.Join(dir, "cairn.toml")).Err,
		"`" + cmdutil.NewEnv(wait).ToSameNode("cairn wait") + "`",
		"`cairn lab up" + cmdutil.LabFlag(dir) + "`",
		ready.String(),
	} {
		command := regexp.MustCompile("`(cairn [^`]*Lab[^`]*)`|CAIRN_DATA_DIR=(.*)").FindStringSubmatch(said)
		if command == nil {
			t.Errorf("%s: no command names the folder", said)
			continue
		}
		words, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\n' `+command[1]+command[2]).Output()
		if err != nil || !slices.ContainsFunc(strings.Split(string(words), "\n"), func(word string) bool {
			return strings.HasPrefix(word, dir)
		}) {
			t.Errorf("%s: the shell reads\n%s%v", command[0], words, err)
		}
	}
}

func TestRegtestHidesTheVariablesOfSingleCommands(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	setVariables(t, "WAIT_DATA_DIR=own WAIT_RPC=127.0.0.1:1 MINE_GENERATE_WALLET=own.json NODE_NETWORK=dev WAIT_NODES=all SUITE_CONFIG=x")
	const suite = `echo "[$CAIRN_WAIT_DATA_DIR$CAIRN_WAIT_RPC$CAIRN_MINE_GENERATE_WALLET$CAIRN_NODE_NETWORK]" \
		$CAIRN_WAIT_NODES $CAIRN_SUITE_CONFIG >seen`
	run("regtest", "--", "sh", "-c", suite).Expect(t, cmdutil.ExitOK)
	if got := testfile.Text(t, "seen"); got != "[] all x\n" {
		t.Errorf("the suite sees %q", got)
	}
}
