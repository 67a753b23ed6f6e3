//go:build unix

package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var (
	pastedGuess  = regexp.MustCompile(`(?m)^([^#\n].*) => (.+)$`)
	meantCommand = regexp.MustCompile("did you mean `([^`]+)`")
)

func TestSuggestionsForGuessesWorkAsPasted(t *testing.T) {
	y := newTypist(newSlowUser(t, "it runs two hundred commands"), chain.Regtest())
	enter := func(line string) testproc.Result { return testproc.Try(t, y.shell(line)) }
	for _, line := range []string{"node start --automine 1", "node start ben", "mine generate 120", "send ben 20 --wait 1"} {
		enter("cairn "+line).Expect(t, exitOK)
	}
	for _, row := range pastedGuess.FindAllStringSubmatch(testfile.Text(t, "../../cmd/cairn/testdata/guesses.txt"), -1) {
		guess := enter("cairn " + row[1])
		suggested := meantCommand.FindStringSubmatch(guess.Err)
		if guess.Code == exitOK || suggested == nil || suggested[1] != "cairn "+row[2] {
			t.Errorf("%s, but it exits with %d: %s", row[0], guess.Code, guess.Err)
			continue
		}
		if cure := enter(suggested[1]); cure.Code != exitOK {
			t.Errorf("%s, which exits with %d: %s", row[0], cure.Code, cure.Err)
		}
		if strings.HasPrefix(row[2], "node stop") {
			enter("cairn node start --all").Expect(t, exitOK)
		}
	}
	enter("cairn node start --name dan").Expect(t, exitFailure, "For another node called dan, run `cairn node start dan`")
	enter("cairn send bne 5").Expect(t, exitFailure, "cairn: \"bne\" is not an address or a known name; did you mean `cairn send ben 5`?\n")
	const startRosa = "cairn node start rosa --network regtest"
	enter("cairn send rosa 5").Expect(t, exitFailure, "`"+startRosa+"`")
	enter(startRosa).Expect(t, exitOK)
	enter("cairn send rosa 5").Expect(t, exitOK)
	enter("cairn send ben 1 -y").Expect(t, exitOK)
	enter("cairn rm -f ben").Expect(t, exitFailure, "`cairn node stop ben` and then `cairn node rm ben --yes`")
	enter("cairn node stop ben").Expect(t, exitOK)
	enter("cairn node rm ben -y").Expect(t, exitOK, "deleted ben")
}
