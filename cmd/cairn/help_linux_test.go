package main

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
)

func TestProgramWithoutCommandFitsOneScreen(t *testing.T) {
	const columns, rows, prompts = 80, 24, 2
	shown := cmdtest.NewFakeNode(t).RunOnTerminal(t)
	shown.Expect(t, cmdutil.ExitOK, "cairn node start --mine", "cairn lab up", "`cairn help tutorial`", "`cairn --help`")
	if lines := strings.Count(shown.Out, "\n"); lines+prompts > rows {
		t.Errorf("%d lines:\n%s", lines, shown.Out)
	}
	for line := range strings.SplitSeq(shown.Out, "\n") {
		if len(line) > columns {
			t.Errorf("%d columns: %s", len(line), line)
		}
	}
}
