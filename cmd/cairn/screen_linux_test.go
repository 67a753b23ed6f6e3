package main_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/internal/testfile"
	"cairn/internal/testproc"
)

var (
	escapes = regexp.MustCompile("\x1b(\\[[0-9;?<=>$]*[ -/]*[@-~]|\\][^\a]*\a)|\r")
	// the lines of a chart and the end of an address differ from run to run, and so does the depth after a slow start
	luck = regexp.MustCompile(`(?m)^.* [┤│].*\n|→ …\w{5}|<`)
)

// watchOnTerminal runs a command that ends by itself, and returns what remains on the terminal after its screen.
func (u *user) watchOnTerminal(c *exec.Cmd) string {
	u.Helper()
	term, p := u.terminal(c)
	expectExit(u, p, 0)
	term.sees("\x1b[?1049l", 1)
	rest := func() string {
		_, after, _ := strings.Cut(term.shown.String(), "\x1b[?1049l")
		return escapes.ReplaceAllString(after, "")
	}
	u.until("the picture is complete", func() bool { return strings.HasSuffix(rest(), " undoes it.\n") })
	return rest()
}

func (y *typist) height() int { return testproc.Decode[int](y, y.enter("cairn rpc getblockcount")) }

func TestReadmeOnRealNodes(t *testing.T) {
	y := newTypist(newSlowUser(t, "waits for ten blocks of a real miner"), chain.Dev())
	steps := transcript(t, testfile.Text(t, filepath.Join("..", "..", "README.md")))
	if len(steps) != 6 {
		t.Fatalf("the README has these commands: %q", steps)
	}
	for _, s := range steps {
		line, output := strings.ReplaceAll(s.command, "29421", y.port), ""
		if strings.HasPrefix(line, "cairn watch") {
			y.until("the nodes are connected", func() bool { return strings.Contains(y.enter("cairn peers"), "12D3") })
			paidAt := y.height()
			output = y.watchOnTerminal(y.shell(line))
			y.until("ten blocks have followed the payment", func() bool { return y.height() >= paidAt+10 })
			expectText(t, y.enter(line), "already confirmed at the start") // in a pipe
		} else {
			output = y.enter(line)
		}
		t.Logf("\n$ %s\n%s", s.command, output)
		output = buildCommit.ReplaceAllString(output, "$1")
		if !hasShape(luck.ReplaceAllString(output, ""), luck.ReplaceAllString(s.output, "")) {
			t.Errorf("for `%s`, the README shows:\n%s", s.command, s.output)
		}
	}
}

// The screen of a new lab shows a payment without a key, and single keys tell the rest of the story.
func TestLabScreenTellsStoryOfDoubleSpend(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	term, p := u.terminal(u.command(t.Context(), "lab", "up", "--hashrate", "30k"))
	term.sees("node1 → node2", 1)
	term.press("d")
	term.sees("same coin as", 1) // the terminal receives only what changes, so each text has a new place or colour
	term.sees("excluded", 1)
	term.press("h")
	term.sees("ruled out", 1)
	term.press("q")
	expectExit(t, p, 0)
}

// A lab in the background can pay at once, and is what a bare `cairn watch` shows.
func TestDetachedLabPaysAtOnceAndIsWatched(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	u.run("lab", "up", "2", "--detach", "--hashrate", "30k")
	defer u.run("lab", "down")
	u.run("lab", "send", "5")
	testproc.Background(t, u.command(t.Context(), "watch", "--lines")).AwaitOutput("peers node2")
	expectText(t, u.watchOnTerminal(u.command(t.Context(), "watch", "--until", "1")), "node1 → node2  5 CRN  ■")
	expectText(t, u.run("lab", "power", "node2", "0"), "node2 does not mine")
	expectText(t, u.run("lab", "hashrate", "50%"), "node1 mines at 15 kH/s, 100 % of the total")
}
