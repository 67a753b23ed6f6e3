package judge

import (
	"fmt"
	"math"

	"cairn/lab/scenario"
)

// state is a condition that is true or false at each moment, such as "LETTER is confirmed". It knows nothing of time
// words: checkStateHolds applies them in the same way to every state.
type state struct {
	nodes  []*node                        // nodes on which the state depends
	holds  func(s span) []span            // returns the parts of s in which the state is true, in any order; they may overlap or exceed s
	actual func(time int64) string        // describes what was the case at a time
	missed func(s span) (Verdict, string) // returns the verdict if the state was not reached by the end of s, which may be bad luck
}

// checkStateHolds returns the verdict on the claim that a state is true at some, all or the last of the moments from
// s.from to s.to, both included. Bad luck can explain that a state is reached late, but not that it is lost again.
func (j *Judge) checkStateHolds(st *state, q scenario.Quantifier, s span) (Verdict, string) {
	moments := span{s.from, s.to + 1}
	gaps := outside(st.holds(moments), moments)
	switch q {
	case scenario.Sometime:
		if held := outside(gaps, moments); len(held) > 0 {
			return Pass, st.actual(held[0].from)
		}
	case scenario.LastMoment:
		if len(gaps) == 0 || !gaps[len(gaps)-1].has(s.to) {
			return Pass, st.actual(s.to)
		}
		gaps = gaps[len(gaps)-1:]
	case scenario.EveryMoment:
		if len(gaps) == 0 {
			return Pass, fmt.Sprintf("true from %s to %s", j.formatTime(s.from), j.formatTime(s.to))
		}
	}
	var worst worstVerdict
	for _, gap := range gaps {
		if gap.from > s.from {
			worst.keepIfWorse(j.explainNoLongerTrue(st, gap.from))
			continue
		}
		if q == scenario.EveryMoment {
			worst.keepIfWorse(st.missed(span{j.zero, s.from}))
		}
		if gap.has(s.to) && (q != scenario.EveryMoment || !j.unfinished()) { // a failure of EveryMoment is final, so it waits for the end
			worst.keepIfWorse(st.missed(s))
		}
	}
	return worst.verdict, worst.detail
}

// explainNoLongerTrue returns the verdict on a state that was true until the given time, and should have stayed so.
func (j *Judge) explainNoLongerTrue(st *state, time int64) (Verdict, string) {
	if len(remainingNodes(st.nodes, time)) == 0 {
		return Unknown, "none of these nodes was running after " + j.formatTime(time)
	}
	return Fail, "no longer true: " + st.actual(time)
}

// worstVerdict keeps the first of the worst verdicts that were added to it, with its explanation. An empty verdict
// changes nothing.
type worstVerdict struct {
	verdict Verdict // empty if none was added
	detail  string
}

func (w *worstVerdict) keepIfWorse(v Verdict, detail string) {
	if w.verdict == "" || Worse(w.verdict, v) != w.verdict {
		w.verdict, w.detail = v, detail
	}
}

// periodsOnAll returns the parts of s in which something is true on all of the nodes, given the periods in which it is
// true on each. It ignores nodes that are gone, but at least one node must remain.
func periodsOnAll(nodes []*node, s span, on func(*node) []span) []span {
	var gaps []span
	allGone := s.from
	for _, n := range nodes {
		gaps = append(gaps, outside(on(n), span{s.from, min(s.to, n.leftForGoodSince())})...)
		allGone = max(allGone, n.leftForGoodSince())
	}
	return outside(append(gaps, span{allGone, math.MaxInt64}), s)
}

// periodsWithTip returns the parts of s in which the tip of the node's best chain satisfies a condition.
func (n *node) periodsWithTip(s span, is func(tip *block) bool) (list []span) {
	for part, tip := range n.tipsDuring(s) {
		switch last := len(list) - 1; {
		case !is(tip):
		case last >= 0 && list[last].to == part.from:
			list[last].to = part.to
		default:
			list = append(list, part)
		}
	}
	return list
}
