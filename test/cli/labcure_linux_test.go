package cli_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/test/testproc"
)

var labCommand = regexp.MustCompile("`cairn (lab [^`]*)`")

func TestCommandsNameCureOfLab(t *testing.T) {
	u := newSlowUser(t, "runs a lab")
	dir, up := u.lab()
	inLab := func(line string) testproc.Result { return u.try(append(strings.Fields("lab "+line), "--dir", dir)...) }
	onNode := func(args ...string) testproc.Result {
		return u.try(append(args, "--data-dir", filepath.Join(dir, "node1"))...)
	}
	for _, fault := range []string{"cut node2", "kill node2", "pause node3"} {
		inLab(fault).Expect(t, exitOK)
	}
	inLab("start node3").Expect(t, 1, "`cairn lab resume node3 --dir")
	if status := inLab("status").Out; !regexp.MustCompile(`(?m)^node1 +\D+ \d+ +\S+ +0 `).MatchString(status) {
		t.Errorf("node1 reaches no peer, but the lab says:\n%s", status)
	}
	id := strings.TrimSpace(inLab("send 5 --quiet").Out)
	cures := []string{"`cairn lab heal --dir", "`cairn lab start node2 --dir", "`cairn lab resume node3 --dir"}
	var advice string
	for _, args := range [][]string{{"status"}, {"peers"}, {"wait", id, "--timeout", "1s"}} {
		u.until(args[0]+" names the cures, and no dismissal", func() bool {
			r := onNode(args...)
			advice = r.Out
			isMissing := func(cure string) bool { return !strings.Contains(advice, cure) }
			return !slices.ContainsFunc(cures, isMissing) && !strings.Contains(r.Out+r.Err, "dismiss")
		})
	}
	onNode("status", "--json").Expect(t, exitOK, `"cairn peers dismiss`)
	screen, watch := u.terminal(u.command(t.Context(), "watch", "--data-dir", filepath.Join(dir, "node1")))
	screen.sees("behind a cut", 1)
	screen.press("q")
	expectExit(t, watch, exitOK)

	up.Signal(syscall.SIGSTOP)
	u.until("status does without the lab", func() bool { return strings.Contains(onNode("status").Out, "`cairn peers dismiss") })
	up.Signal(syscall.SIGCONT)

	for _, found := range labCommand.FindAllStringSubmatch(advice, -1) {
		testproc.Output(t, u.script(`"$C" `+found[1]))
	}
	onNode("wait", id, "--confirmations", "1", "--nodes", "3").Expect(t, exitOK, "on all 3 nodes")
	inLab("down").Expect(t, exitOK)
}
