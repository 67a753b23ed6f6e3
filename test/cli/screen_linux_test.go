package cli_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/test/testproc"
)

var (
	escapes = regexp.MustCompile("\x1b(\\[[0-9;?<=>$]*[ -/]*[@-~]|\\][^\a]*\a)|\r")
	// the lines of a chart differ from run to run, and so does the depth after a slow start
	luck = regexp.MustCompile(`(?m)^.* [┤│].*\n|<`)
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
	lastLine := regexp.MustCompile(`least \d+ blocks? deep.*\.\n$`)
	u.until("the picture is complete", func() bool { return lastLine.MatchString(rest()) })
	return rest()
}

func (ty *typist) height() int { return testproc.Decode[int](ty, ty.enter("cairn rpc getblockcount")) }

// readmeExample returns the five commands of the README, which are also those of the program's help, and the screen
// that the README shows for them.
func (ty *typist) readmeExample(t *testing.T) (lines []string, screen string) {
	blocks := readmeBlocks(t)
	lines = strings.Split(strings.TrimSpace(blocks[0]), "\n")
	if len(lines) != 5 {
		t.Fatalf("the README has these commands: %q", lines)
	}
	expectText(t, ty.enter("cairn --help"), lines...)
	return lines, blocks[1]
}

func TestReadmeOnTerminal(t *testing.T) {
	y := newTypist(newSlowUser(t, "waits for ten blocks of a real miner"), chain.Dev())
	lines, screen := y.readmeExample(t)
	for _, line := range lines {
		c := y.shell(line)
		c.Dir = t.TempDir()
		if strings.HasPrefix(line, "cairn watch") {
			output := y.watchOnTerminal(c)
			t.Log("\n" + output)
			if !hasShape(luck.ReplaceAllString(output, ""), luck.ReplaceAllString(screen, "")) {
				t.Errorf("the README shows:\n%s", screen)
			}
			continue
		}
		term, p := y.terminal(c)
		if strings.HasPrefix(line, "cairn send") {
			term.sees("CRN to ben", 1)
		}
		expectExit(t, p, 0)
	}
	expectText(t, y.enter("cairn node stop --all"), "none of your nodes was running")
}

func TestReadmeInPipe(t *testing.T) {
	y := newTypist(newSlowUser(t, "waits for ten blocks of a real miner"), chain.Dev())
	lines, _ := y.readmeExample(t)
	expectText(t, y.enter(lines[0]), "home runs in the background")
	expectText(t, y.enter(lines[1]), "connected to home")
	expectText(t, y.enter(lines[2]), "CRN to ben\n  address  dcrn1")
	paidAt := y.height()
	sixDeep := regexp.MustCompile(`confirmed  depths: home ([6-9]|\d\d) \(this node\), ben ([6-9]|\d\d)`)
	if seen := y.enter(lines[3]); !sixDeep.MatchString(seen) {
		t.Errorf("the payment is not 6 deep on both nodes:\n%s", seen)
	}
	y.until("ten blocks have followed the payment", func() bool { return y.height() >= paidAt+10 })
	expectText(t, y.enter(lines[3]), "already confirmed at the start")
	expectText(t, y.enter(lines[4]), "home has stopped", "ben has stopped")
}

// The screen of a new lab shows a payment without a key, and single keys tell the rest of the story.
func TestLabScreenTellsStoryOfDoubleSpend(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	up := u.command(t.Context(), "lab", "up", "--hashrate", "30k")
	up.Env = append(up.Env, "GOMAXPROCS=1") // so that a queued message is late, unless the command waits for it
	term, p := u.terminal(up)
	term.sees("node1 → node2", 1)
	before, _, _ := strings.Cut(term.shown.String(), "\x1b")
	if !regexp.MustCompile(`the whole lab  \S+\r\n$`).MatchString(before) {
		t.Errorf("the screen has opened before the line with the link was complete: %q", before)
	}
	const esc = "\x1b[27u" // a bare escape character would merge with the next key
	term.press("b" + esc + esc + "d")
	term.sees("same coin as", 1) // the terminal receives only what changes, so each text has a new place or colour
	term.sees("excluded", 1)
	term.press("h")
	term.sees("ruled out", 1)
	if list := u.run("block", "--node", "node1"); !regexp.MustCompile(`MINER\n.*  node\d\n`).MatchString(list) {
		t.Errorf("the newest block has no miner:\n%s", list)
	}
	term.press("q")
	expectExit(t, p, 0)
	term.sees("continue this lab with `cairn lab up --continue`", 1)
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
