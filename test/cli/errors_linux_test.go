package cli_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"cairn/test/testfile"
)

// errorOnTerminal runs a command that must fail, and returns what the terminal shows.
func (u *user) errorOnTerminal(args ...string) string {
	c := u.command(u.Context(), args...)
	c.Dir = u.home
	term, p := u.terminal(c)
	if p.Wait() == exitOK {
		u.Errorf("%q has succeeded", args)
	}
	<-term.closed
	return strings.ReplaceAll(term.shown.String(), "\r\n", "\n")
}

// expectWrapped checks that the terminal need not break any line, except the given ones.
func expectWrapped(t *testing.T, shown string, exceptions ...string) {
	t.Helper()
	for line := range strings.SplitSeq(shown, "\n") {
		if utf8.RuneCountInString(line) > terminalColumns && !slices.Contains(exceptions, line) {
			t.Errorf("this line is not wrapped:\n%s", line)
		}
	}
}

func TestErrorWrapsHelpOfMethodButNotItsExamples(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	n := u.node(u.path("one"))
	for _, method := range []string{"getblock", "setban"} {
		_, examples, _ := strings.Cut(n.run("rpc", "help", method), "Examples:\n")
		examples = strings.TrimSpace(examples)
		shown := u.errorOnTerminal("rpc", method, "--data-dir", n.dir)
		expectText(t, shown, examples)
		expectWrapped(t, shown, strings.Split(examples, "\n")...)
	}
}

func TestErrorOfSandboxKeepsCommandsWhole(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.must(os.MkdirAll(u.path("class/ann"), 0o700))
	shown := u.errorOnTerminal("course", "mark", "class", "results", "--sandbox", "false")
	expectText(t, shown, "apt-get install bubblewrap apparmor-profiles",
		"apparmor_parser -r /usr/share/apparmor/extra-profiles/bwrap-userns-restrict")
	expectWrapped(t, shown)
}

func TestErrorWrapsEachMistakeOfScenario(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	unknown := strings.Repeat("x", 60)
	testfile.Write(t, u.path("bad.scenario"), "nodes ann ben\nuntil 9s\nat 1s "+unknown+"\nat 2s "+unknown+"\n")
	shown := u.errorOnTerminal("lab", "check", "bad.scenario")
	expectText(t, shown, "line 3", "line 4", unknown)
	expectWrapped(t, shown)
}
