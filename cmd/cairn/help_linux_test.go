package main

import (
	"regexp"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestHelpOfProgramFitsOneScreenAndNamesEveryCommand(t *testing.T) {
	const columns, rows, prompts = 80, 24, 2
	for _, args := range [][]string{nil, {"--help"}, {"-h"}, {"help"}} {
		shown := cmdtest.NewFakeNode(t).RunOnTerminal(t, args...)
		shown.Expect(t, cmdutil.ExitOK, "cairn node start --mine", "cairn lab up", "cairn help tutorial", "cairn help all")
		if lines := strings.Count(shown.Out, "\n"); lines+prompts > rows {
			t.Errorf("%q prints %d lines:\n%s", args, lines, shown.Out)
		}
		for line := range strings.SplitSeq(shown.Out, "\n") {
			if len(line) > columns {
				t.Errorf("%q prints %d columns: %s", args, len(line), line)
			}
		}
		for _, cmd := range rootCommand().Commands() {
			if cmd.IsAvailableCommand() && !regexp.MustCompile(` `+cmd.Name()+`[,\n]`).MatchString(shown.Out) {
				t.Errorf("%q does not list %s:\n%s", args, cmd.Name(), shown.Out)
			}
		}
	}
}

// helpLayout matches a summary, usage, examples, flags, details, exit codes and JSON. Its first group ends with the
// first example, and its second is the text between the flags and the exit codes.
var helpLayout = regexp.MustCompile(`^((?:.+\n){1,6}\nUsage:\n(?:  .*\n)+\n(?:Aliases:\n.*\n\n)?Examples:\n.+\n)` +
	`(?s:.*)\nGlobal Flags:\n(?: .*\n)+((?s:.*?))(?:\nExit code(?:.+\n)+)?(?:\nWith --json: (?:.+\n)+)?$`)

func TestHelpOfEveryCommandShowsExamplesFirstAndDetailsLast(t *testing.T) {
	const rows, prompts = 24, 2
	f := cmdtest.NewFakeNode(t)
	for _, cmd := range cmdutil.AllCommands(rootCommand()) {
		if !cmd.HasParent() || cmdutil.IsBuiltIn(cmd) {
			continue
		}
		help := f.RunOnTerminal(t, append(strings.Fields(cmd.CommandPath())[1:], "--help")...).Out
		switch parts := helpLayout.FindStringSubmatch(help); {
		case parts == nil || strings.Contains(parts[1]+parts[2], "Exit") || strings.Contains(parts[2], "\nWith --json:"):
			t.Errorf("the parts of the help of %s are out of order:\n%s", cmd.CommandPath(), help)
		case strings.Count(parts[1], "\n")+prompts > rows:
			t.Errorf("the examples of %s begin below the first screen:\n%s", cmd.CommandPath(), help)
		}
		for paragraph := range strings.SplitSeq(cmd.Long, "\n\n") {
			if !strings.Contains(withoutSpace(help), withoutSpace(paragraph)) {
				t.Errorf("the help of %s lacks %q", cmd.CommandPath(), paragraph)
			}
		}
	}
}

func withoutSpace(text string) string { return strings.Join(strings.Fields(text), "") }

func TestHelpCommandUsesPagerAndHelpFlagDoesNot(t *testing.T) {
	testenv.Program(t, "bash")
	t.Chdir(t.TempDir())
	testfile.Write(t, "pager.sh", `echo paged; while IFS= read -r line; do printf '%s\n' "$line"; done`)
	t.Setenv("PAGER", "bash pager.sh")
	f := cmdtest.NewFakeNode(t)
	for _, words := range [][]string{{"wait"}, {"lab"}, {"course", "mark"}} {
		printed := f.RunOnTerminal(t, append(words, "--help")...).Out
		if paged := f.RunOnTerminal(t, append([]string{"help"}, words...)...).Out; paged != "paged\n"+printed {
			t.Errorf("cairn help %s prints\n%s\nand --help prints\n%s", words, paged, printed)
		}
	}
	f.RunOnTerminal(t, "help", "all").Expect(t, cmdutil.ExitOK, "paged\n", "Help topics")
	f.RunOnTerminal(t, "help").ExpectAbsent(t, "paged")
}

func TestHelpOpensTopicInPagerOnlyOnTerminal(t *testing.T) {
	const marking = "bash pager.sh"
	testenv.Program(t, "bash")
	t.Chdir(t.TempDir())
	testfile.Write(t, "pager.sh", `while read -r line; do echo "paged:$line"; done`)
	f := cmdtest.NewFakeNode(t)
	for _, c := range []struct {
		pager, flag string
		run         func(*testing.T, ...string) cmdtest.Result
		isPaged     bool
	}{
		{marking, "--json=false", f.RunOnTerminal, true},
		{marking, "--json", f.RunOnTerminal, false},
		{marking, "--json=false", f.Run, false},
		{"", "--json=false", f.RunOnTerminal, false},
		{"no-such-pager", "--json=false", f.RunOnTerminal, false},
		{"false", "--json=false", f.RunOnTerminal, false},
		{"cat | 'bash' pager.sh", "--json=false", f.RunOnTerminal, true},
		{marking + "; kill -INT $$", "--json=false", f.RunOnTerminal, true},
	} {
		t.Setenv("PAGER", c.pager)
		shown := c.run(t, "help", "exit-codes", c.flag)
		shown.Expect(t, cmdutil.ExitOK, "Exit codes")
		if strings.Contains(shown.Out, "paged:Exit codes") != c.isPaged || strings.Count(shown.Out, "Exit codes\n") > 1 {
			t.Errorf("with PAGER=%q and %s, the output is:\n%s", c.pager, c.flag, shown.Out)
		}
	}
}
