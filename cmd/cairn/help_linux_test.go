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
	} {
		t.Setenv("PAGER", c.pager)
		shown := c.run(t, "help", "exit-codes", c.flag)
		shown.Expect(t, cmdutil.ExitOK, "Exit codes")
		if strings.Contains(shown.Out, "paged:Exit codes") != c.isPaged {
			t.Errorf("with PAGER=%q and %s, the output is:\n%s", c.pager, c.flag, shown.Out)
		}
	}
}
