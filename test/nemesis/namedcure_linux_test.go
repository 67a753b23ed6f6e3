package nemesis_test

import (
	"fmt"
	"slices"
	"strings"
)

// lookAround types a command without selecting a node. If it finds no running node, no wallet or no payee, the user
// follows its advice.
func (r *namedRun) lookAround(w words) {
	in := input{shell: r.shell, words: w}
	c := r.enter(in)
	if !r.lacksNetwork(r.shell, r.shell.Network) { // otherwise, the variable is simply wrong
		r.followCures(c, func() input { return in })
	}
}

// followCures pastes the first cure of a failed command, and repeats the command, as long as it has a cause to fail. It
// returns the last attempt.
func (r *namedRun) followCures(failed *typedCommand, again func() input) *typedCommand {
	var pasted []string
	for failed.Exit != 0 && r.state.hasCure(failed.Shell, failed.words()) {
		cure, isRetry := firstCure(failed)
		said := fmt.Sprintf("with %v, `%v` said: %s", failed.Shell.variables(), failed.words(), failed.Message)
		switch {
		case cure == nil, slices.Contains(pasted, fmt.Sprint(cure)):
			r.trouble(uncured, said+r.state.String())
			return failed
		case r.state.strayCure(failed.Shell, failed.words(), cure[0]):
			r.trouble(misdirected, said+r.state.String())
			return failed
		case r.state.createsNode(failed.Shell, cure[0]): // the user has no node at all
			return failed
		}
		pasted = append(pasted, fmt.Sprint(cure))
		if isRetry || cure[0].is(failed.words()[0]) && !cure[0].is("node") {
			in := input{shell: failed.Shell, words: cure[0]}
			again = func() input { return in }
		} else if !r.paste(failed.Shell, failed.Message, cure...) {
			return failed
		}
		failed = r.enter(again())
	}
	return failed
}

// paste types suggested commands, and reports whether they have succeeded. If one asks before it deletes, the user
// agrees.
func (r *namedRun) paste(s shell, advice string, cure ...words) bool {
	for _, w := range cure {
		w = strings.Fields(strings.ReplaceAll(strings.Join(w, " "), theCode, r.code))
		if w.deletes() {
			w = append(w, "--yes")
		}
		if node := r.state.reach(s, w); w.is("node", "start") && len(node) == 1 && node[0] != nobody {
			r.stopTwins(node[0])
		}
		if c := r.enter(input{shell: s, words: w, advice: advice}); c.Exit != 0 {
			r.trouble(badAdvice, fmt.Sprintf("the advice was: %s\n  `%v` said: %s%v", advice, w, c.Message, r.state))
			return false
		}
	}
	r.look()
	return true
}
