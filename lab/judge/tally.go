package judge

import (
	"fmt"
	"strings"
)

// Tally sums up outcomes. Each payment counts in exactly one of Deep, Pending, Refused and Excluded. The zero value is
// that of no payments.
type Tally struct {
	Deep     int // payments that were deep on all nodes at some moment
	Pending  int // the others that are undecided, and that a longer run might have added to Deep
	Refused  int
	Excluded int // payments that were ruled out without ever being deep on all nodes

	Reversed  int // payments in Deep that are ruled out at the end
	Undecided int // payments in Deep or Pending with this fate

	// total times of the payments in Deep until DeepOnAll, in milliseconds: from Sent, and from DeepOnFirst
	Waited, Disagreed int64
}

// Tally sums up the run's outcomes.
func (r *Report) Tally() Tally { return TallyOf(r.Outcomes()...) }

// TallyOf sums up some outcomes.
func TallyOf(outcomes ...Outcome) (t Tally) {
	for _, o := range outcomes {
		switch {
		case o.DeepOnAll != Never:
			t.Deep++
			t.Waited += o.DeepOnAll - o.Sent
			t.Disagreed += o.DeepOnAll - o.DeepOnFirst
			if o.Fate == RuledOut {
				t.Reversed++
			}
		case o.Fate == Refused:
			t.Refused++
		case o.Fate == RuledOut:
			t.Excluded++
		default:
			t.Pending++
		}
		if o.Fate == Undecided {
			t.Undecided++
		}
	}
	return t
}

// Plus returns the sum of two tallies.
func (t Tally) Plus(u Tally) Tally {
	return Tally{
		t.Deep + u.Deep, t.Pending + u.Pending, t.Refused + u.Refused, t.Excluded + u.Excluded,
		t.Reversed + u.Reversed, t.Undecided + u.Undecided, t.Waited + u.Waited, t.Disagreed + u.Disagreed,
	}
}

// TimeToConfirm describes the mean time until a payment had the given depth on all nodes, and the payments that this
// mean leaves out. It returns "" if no payment got there, and none still can.
func (t Tally) TimeToConfirm(depth int64) string {
	switch {
	case t.Deep+t.Pending == 0:
		return ""
	case t.Deep == 0:
		return fmt.Sprintf("unknown, because no payment was %d deep on all nodes", depth)
	}
	text := fmt.Sprintf("%s until %d deep on all nodes", RoundSeconds(t.Waited/int64(t.Deep)), depth)
	if t.Deep > 1 {
		text += fmt.Sprintf(", the mean of %d payments", t.Deep)
	}
	if t.Reversed > 0 {
		text += fmt.Sprintf(" (%d ruled out later)", t.Reversed)
	}
	var gaps []string
	for _, gap := range []struct {
		count int
		kind  string
	}{{t.Pending, "undecided"}, {t.Refused, "refused"}, {t.Excluded, "ruled out"}} {
		if gap.count > 0 {
			gaps = append(gaps, fmt.Sprint(gap.count, " ", gap.kind))
		}
	}
	if len(gaps) > 0 {
		text += "; not counted: " + strings.Join(gaps, ", ")
	}
	return text
}
