package nemesis_test

import (
	"fmt"
	"slices"
	"strings"
)

// lookAround types a command without selecting a node. If it finds no running node, no wallet or no payee, the user
// follows its advice.
func (u *namedRun) lookAround(w words) {
	in := input{shell: u.shell, words: w}
	c := u.enter(in)
	if !u.lacksNetwork(u.shell, u.shell.Network) { // otherwise, the variable is simply wrong
		u.followCures(c, func() input { return in })
	}
}

// followCures pastes the first cure of a failed command, and repeats the command, as long as it has a cause to fail. It
// returns the last attempt.
func (u *namedRun) followCures(failed *typedCommand, again func() input) *typedCommand {
	var pasted []string
	for failed.Exit != 0 && u.state.hasCure(failed.Shell, failed.words()) {
		cure, isRetry := firstCure(failed)
		said := fmt.Sprintf("with %v, `%v` said: %s", failed.Shell.variables(), failed.words(), failed.Message)
		switch {
		case cure == nil, slices.Contains(pasted, fmt.Sprint(cure)):
			u.trouble(uncured, said+u.state.String())
			return failed
		case u.state.strayCure(failed.Shell, failed.words(), cure[0]):
			u.trouble(misdirected, said+u.state.String())
			return failed
		case u.state.createsNode(failed.Shell, cure[0]): // the user has no node at all
			return failed
		}
		pasted = append(pasted, fmt.Sprint(cure))
		if isRetry || cure[0].is(failed.words()[0]) && !cure[0].is("node") {
			in := input{shell: failed.Shell, words: cure[0]}
			again = func() input { return in }
		} else if !u.paste(failed.Shell, failed.Message, cure...) {
			return failed
		}
		failed = u.enter(again())
	}
	return failed
}

// paste types suggested commands, and reports whether they have succeeded. If one asks before it deletes, the user
// agrees.
func (u *namedRun) paste(s shell, advice string, cure ...words) bool {
	for _, w := range cure {
		w = strings.Fields(strings.ReplaceAll(strings.Join(w, " "), theCode, u.code))
		if w.deletes() {
			w = append(w, "--yes")
		}
		if node := u.state.reach(s, w); w.is("node", "start") && len(node) == 1 && node[0] != nobody {
			u.stopTwins(node[0])
		}
		if c := u.enter(input{shell: s, words: w, advice: advice}); c.Exit != 0 {
			u.trouble(badAdvice, fmt.Sprintf("the advice was: %s\n  `%v` said: %s%v", advice, w, c.Message, u.state))
			return false
		}
	}
	u.look()
	return true
}
