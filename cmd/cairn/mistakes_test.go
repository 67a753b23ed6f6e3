package main

import (
	"regexp"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
)

func TestCommandsThatAnswerWithOneNeverGiveItForMistake(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	answersWithOne := regexp.MustCompile(`(?i)exit\s+code[^.]*\b1\b`)
	checked := 0
	for _, cmd := range cmdutil.AllCommands(rootCommand()) {
		if !answersWithOne.MatchString(cmd.Long) {
			continue
		}
		checked++
		if got := run(append(strings.Fields(cmd.CommandPath())[1:], "--no-such-flag")...); got.Code != cmdutil.ExitUsage {
			t.Errorf("%s exits with %d: %s", cmd.CommandPath(), got.Code, got.Err)
		}
	}
	if checked == 0 {
		t.Error("no help text explains the exit code 1")
	}
}

func TestRegtestRefusesOtherNetworkOrNode(t *testing.T) {
	cmdtest.ExpectFailures(t, cmdtest.InEmptyHome(t), []cmdtest.Failure{
		{"regtest --network test -- no-such-program", cmdutil.ExitFailure, []string{"runs only network regtest"}},
		{"regtest --network-file class.json -- no-such-program", cmdutil.ExitFailure, []string{"runs only network regtest"}},
		{"regtest --node ben -- no-such-program", cmdutil.ExitFailure, []string{"does not accept --node"}},
	})
}
