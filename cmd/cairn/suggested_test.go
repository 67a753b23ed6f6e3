//go:build unix

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

const createWallet = "cairn wallet create"

// stallCommands has an example of each command that the cause of a stall suggests for its own node.
var stallCommands = []string{
	createWallet, "cairn bump " + cmdtest.ID("tx").String(), "cairn rpc reconsiderblock " + cmdtest.ID("block").String(),
	"cairn mine start", "cairn mine start --hashrate 80M", "cairn mine generate 4",
	"cairn peers", "cairn peers on", "cairn peers unban cat", "cairn peers dismiss", "cairn peers dismiss cat dan",
	"cairn peers add 127.0.0.1:29421", "cairn peers forget /ip4/127.0.0.1/tcp/29422",
}

// resetCommands are suggested too, but a fake node can be neither stopped nor reset.
var resetCommands = []string{"cairn node stop", "cairn node reset"}

// Without flags, these commands would delete the chain of home.
func TestSuggestedResetSelectsItsNode(t *testing.T) {
	_, nodes := placeNodes(t)
	for _, n := range nodes[1:] {
		self := localnode.At(n.Dir)
		self.Kind = n.kind
		for _, line := range resetCommands {
			if got := target.ToNode(self)(line); got == line || got != line+cmdutil.NodeFlags(self) {
				t.Errorf("for %s: %s", n.path, got)
			}
		}
	}
}

func TestSuggestedCommandsCoverAllCauses(t *testing.T) {
	files, _ := filepath.Glob("../../converge/stall/*.go")
	var source string
	for _, file := range files {
		source += valuetext.Unless(strings.HasSuffix(file, "_test.go"), testfile.Text(t, file))
	}
	found := regexp.MustCompile(`"(cairn [a-z -]+)`).FindAllStringSubmatch(source, -1)
	if len(found) == 0 {
		t.Fatal("package stall has no commands")
	}
	known := slices.Concat(stallCommands, resetCommands)
	for _, start := range found {
		if !slices.ContainsFunc(known, func(line string) bool { return strings.HasPrefix(line, start[1]) }) {
			t.Errorf("stallCommands lacks %q", start[1])
		}
	}
}

// placedNode is a fake node in one of the places that a data directory can have.
type placedNode struct {
	*cmdtest.FakeNode
	kind  localnode.Kind
	path  string   // relative to the home directory
	flags []string // select it in the home directory
}

// placeNodes returns a node of each kind, in a new home directory.
func placeNodes(t *testing.T) (home string, nodes []placedNode) {
	nodes = []placedNode{
		{cmdtest.NewFakeNode(t), localnode.Usual, ".cairn/dev", nil},
		{cmdtest.NewFakeNode(t), localnode.Named, ".cairn/nodes/ben", []string{"--node", "ben"}},
		{cmdtest.NewFakeNode(t), localnode.Elsewhere, "Rosa's $cellar", []string{"--data-dir", "Rosa's $cellar"}},
		{cmdtest.NewFakeNode(t), localnode.InLab, ".cairn/lab/node2", []string{"--node", "node2"}},
	}
	home = os.Getenv("HOME")
	for _, n := range nodes {
		dir, p := filepath.Join(home, n.path), chain.Dev()
		if n.kind == localnode.InLab {
			p = chain.DevLike("lab", p.Genesis)
		}
		if err := errors.Join(os.CopyFS(dir, os.DirFS(n.Dir)), localnode.RecordNetwork(dir, p)); err != nil {
			t.Fatal(err)
		}
		n.Dir = dir
		testfile.Write(t, filepath.Join(dir, datadir.HostKey), "")
	}
	aLab(t, nodes[3].FakeNode)
	return home, nodes
}

// stallOnPage returns a cause with all commands, as the node reports it.
func (n placedNode) stallOnPage() *rpc.Stall {
	self := localnode.At(n.Dir)
	self.Kind = n.kind
	s := &rpc.Stall{NodeFlags: cmdutil.NodeFlags(self)}
	for _, line := range stallCommands {
		s.Commands = append(s.Commands, target.ToNode(self)(line))
	}
	return s
}

func shellWords(t *testing.T, line string) []string {
	words, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\n' `+line).Output()
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return strings.Split(strings.TrimSpace(string(words)), "\n")
}

// paste runs a command line as a shell reads it, and returns the nodes that it has called, or given a wallet.
func paste(t *testing.T, line string, nodes []placedNode) (reached []string) {
	creates := strings.HasPrefix(line, createWallet)
	words := shellWords(t, line+valuetext.Unless(!creates, " --no-passphrase"))
	for _, n := range nodes {
		clear(n.Calls)
		if creates {
			_ = os.Remove(filepath.Join(n.Dir, datadir.Wallet)) // most nodes have none
		}
	}
	cmdtest.Run(t, words[1:]...)
	for _, n := range nodes {
		_, noWallet := os.Stat(filepath.Join(n.Dir, datadir.Wallet))
		if len(n.Calls) > 0 || creates && noWallet == nil {
			reached = append(reached, n.path)
		}
	}
	return reached
}

func TestSuggestedCommandsReachTheirNodeFromAnyFolder(t *testing.T) {
	testenv.SkipIfShort(t)
	home, nodes := placeNodes(t)
	for _, n := range nodes {
		onPage := n.stallOnPage()
		n.Answer("getstatus", rpc.Status{Stall: onPage})
		t.Chdir(home)
		inTerminal := cmdtest.Decode[rpc.Status](t, cmdtest.Run(t, append(n.flags, "status", "--json")...)).Stall
		if len(inTerminal.Commands) != len(stallCommands) {
			t.Fatalf("%s: %q", n.path, inTerminal.Commands)
		}
		t.Chdir(t.TempDir())
		for _, line := range slices.Concat(onPage.Commands, inTerminal.Commands) {
			if reached := paste(t, line, nodes); !slices.Equal(reached, []string{n.path}) {
				t.Errorf("%s reaches %q instead of %s", line, reached, n.path)
			}
		}
	}
}

func TestSuggestedCommandsReplaceFlagsOfRemoteNode(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	const there = " --data-dir /var/lib/cairn"
	f.Answer("getstatus", rpc.Status{Stall: &rpc.Stall{Text: "run `cairn peers on" + there + "`", NodeFlags: there}})
	flags := []string{"--rpc", f.Addr, "--cookie", filepath.Join(f.Dir, datadir.Cookie)}
	cmdtest.Run(t, append([]string{"status"}, flags...)...).Expect(t, cmdutil.ExitOK, "`cairn peers on "+cmdutil.ShellJoin(flags)+"`")
}

func TestSuggestedCommandsResolveRelativePathOfEnvironment(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("setnetworkactive", false)
	t.Chdir(f.Dir)
	t.Setenv("CAIRN_DATA_DIR", ".")
	cmdtest.Run(t, "peers", "off").Expect(t, cmdutil.ExitOK, "`cairn peers on --data-dir "+cmdutil.ShellQuote(f.Dir)+"`")
}
