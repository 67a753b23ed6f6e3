package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/hint"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testfile"
)

var guessRow = regexp.MustCompile(`^([^#].*) ([-=~!]>) ?(.*)$`)

func TestGuessesGetTheHintsOfTheTable(t *testing.T) {
	table := testfile.Text(t, "testdata", "guesses.txt")
	lab := cmdtest.NewFakeNode(t)
	cmdtest.InEmptyHome(t)
	for _, dir := range []string{".cairn/regtest", ".cairn/nodes/ben", ".cairn/nodes/eve"} {
		if err := errors.Join(os.MkdirAll(dir, 0o700), localnode.RecordNetwork(dir, chain.Regtest())); err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, filepath.Join(dir, datadir.HostKey), "")
	}
	for _, dir := range []string{".cairn/regtest", ".cairn/nodes/ben"} {
		lock, err := dirlock.Acquire(dir)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = lock.Release() })
	}
	env := cmdutil.NewEnv(rootCommand())
	for i, line := range strings.Split(table, "\n") {
		if line == "# From here on, a lab is running." {
			aLab(t, lab)
		}
		row := guessRow.FindStringSubmatch(line)
		if row == nil || testing.Short() && i%4 != 0 {
			continue
		}
		typed, arrow, want := row[1], row[2], row[3]
		got := hint.For(env, rootCommand, strings.Fields(typed))
		isRight := strings.HasPrefix(got, "; did you mean `cairn "+want+"`")
		switch {
		case arrow == "~>":
			isRight = strings.Contains(got, want)
		case arrow == "!>":
			isRight = !strings.Contains(got, want)
		case want == "":
			isRight = got == ""
		}
		if !isRight {
			t.Errorf("%s, but the hint is %q", line, got)
		}
	}
}

// Whatever the user types, the search ends, and its suggestion begins with a command.
func FuzzHintSuggestsExistingCommands(f *testing.F) {
	for _, line := range []string{"", "-", "-- -", "=", "—", "help", "node -- stop", "-y=1 --node", "send-all --to= 5,5 'x'", "lab -5 ben"} {
		f.Add(line)
	}
	env := cmdutil.NewEnv(rootCommand())
	f.Fuzz(func(t *testing.T, line string) {
		_, suggested, isSuggestion := strings.Cut(hint.For(env, rootCommand, strings.Split(line, " ")), "; did you mean `cairn ")
		first, _, _ := strings.Cut(strings.ReplaceAll(suggested, "`", " "), " ")
		if _, unknown, _ := rootCommand().Find([]string{first}); isSuggestion && len(unknown) > 0 && !strings.HasPrefix(first, "--") {
			t.Errorf("%q gets the suggestion %s", line, suggested)
		}
	})
}
