package judge

import (
	"cairn/converge"
	"cairn/lab/scenario"
)

func (j *Judge) checkClaim(c *scenario.Expectation) Check {
	var worst worstVerdict
	for _, s := range j.claimPeriods(c) {
		switch {
		case s.from >= min(s.to, j.plannedEnd):
		case s.from >= j.end:
			worst.keepIfWorse(Open, "this period has not started yet")
		default:
			v, text := j.checkClaimDuring(c, span{s.from, min(s.to, j.end)})
			worst.keepIfWorse(j.openUnlessDecided(c, s, v), text)
		}
	}
	if worst.verdict == "" {
		worst.keepIfWorse(Unknown, "the run ended before that time")
	}
	check := newCheck(OfClaim, c.Text, c.Line, worst.verdict, "%s", worst.detail)
	check.When, check.Condition = c.When, c.Condition
	return check
}

// claimPeriods returns the periods to which a claim applies. While the run is in progress, these include periods of
// planned events, such as a partition that has not started yet.
func (j *Judge) claimPeriods(c *scenario.Expectation) (list []span) {
	switch c.Span {
	case scenario.BeforeCut:
		cuts := j.upcomingTimes(beginsCut)
		switch {
		case len(j.cuts) > 0:
			return []span{{j.zero, j.cuts[0].from}}
		case len(cuts) > 0:
			return []span{{j.zero, cuts[0]}}
		case j.unfinished():
			return []span{{j.zero, j.plannedEnd}}
		}
	case scenario.DuringCut:
		for _, c := range j.cuts {
			s := c.span
			if s.to >= j.end {
				s.to = j.plannedEnd
			}
			list = append(list, s)
		}
		for _, from := range j.upcomingTimes(beginsCut) {
			list = append(list, span{from, j.plannedEnd})
		}
	case scenario.WithinHeal:
		within := c.Within.Milliseconds()
		for _, e := range j.events {
			if e.endsAllCuts {
				list = append(list, span{e.time, e.time + within})
			}
		}
		for _, from := range j.upcomingTimes(isHeal) {
			list = append(list, span{from, from + within})
		}
	case scenario.By:
		return []span{{j.zero, j.unixMS(c.Within)}}
	case scenario.After:
		return []span{{j.unixMS(c.Within), j.plannedEnd}}
	case scenario.AtEnd:
		if c.Kind.Form() == scenario.State || c.Kind == scenario.EachSideGrow {
			return []span{{max(j.zero, j.plannedEnd-j.maxRecentBlockAge()), j.plannedEnd}}
		}
		fallthrough // what has happened by the end is what has happened in the whole run
	case scenario.Throughout:
		return []span{{j.zero, j.plannedEnd}}
	}
	// a user may still cause a partition or a heal by hand, so the claim applies to the rest of the run
	if len(list) == 0 && j.unfinished() {
		list = []span{{j.end, j.plannedEnd}}
	}
	return list
}

// maxRecentBlockAge returns for how many milliseconds a block counts as recent.
func (j *Judge) maxRecentBlockAge() int64 { return scenario.EndBlocks * j.blockInterval() }

func (j *Judge) checkClaimDuring(c *scenario.Expectation, s span) (Verdict, string) {
	unpaid := len(c.Payments) > 0 // whether none of the payments was made before the period
	for _, name := range c.Payments {
		if !j.wasPaymentAccepted(name) {
			return j.explainNotAccepted(name)
		}
		unpaid = unpaid && j.namedPayments[name].Time >= s.from
	}
	switch st := j.claimedState(c); {
	case st == nil:
		return j.checkPeriodClaim(c, s)
	case unpaid && c.Quantifier() == scenario.EveryMoment:
		return Fail, "not true at " + j.formatTime(s.from) + ", because the payment had not been made yet"
	default:
		return j.checkStateHolds(st, c.Quantifier(), s)
	}
}

// claimedState returns the state that a claim is about, or nil if the claim can only be judged for a whole period.
func (j *Judge) claimedState(c *scenario.Expectation) *state {
	switch c.Kind {
	case scenario.IsDeep:
		return j.paymentAtDepthState(c.Payments[0], c.Deep, j.honestNodes(c.Nodes))
	case scenario.IsConfirmed:
		return j.confirmedState(c.Payments[0])
	case scenario.IsRuledOut:
		return j.paymentAtDepthState(c.Payments[0], converge.Off, j.honestNodes(nil))
	case scenario.OneConfirmed:
		return j.oneConfirmedState(c.Payments)
	case scenario.IsBanned:
		return j.bannedState(j.nodes[c.Nodes[0]])
	case scenario.IsFinal:
		return j.paymentFinalState(c)
	case scenario.FinalConflict:
		return j.finalityConflictState()
	case scenario.IsConvicted:
		return j.convictedState(j.nodes[c.Nodes[0]])
	}
	return nil
}

func (j *Judge) checkPeriodClaim(c *scenario.Expectation, s span) (Verdict, string) {
	switch c.Kind {
	case scenario.AllAgree:
		return j.checkAgreement(c, s)
	case scenario.EachSideGrow:
		return j.checkEachSideGrows(s)
	case scenario.SomeUndone, scenario.NoneUndone:
		return j.checkBlockUndoneClaim(c, s)
	case scenario.NoFinalUndone:
		return j.checkNoFinalUndone(s)
	case scenario.NeverBoth:
		return j.checkNeverBothDeep(c, s)
	case scenario.NoHonestBanned:
		return j.checkNoHonestBanned(s)
	case scenario.EarnsMore, scenario.EarnsAtMost:
		return j.checkBlockShare(c, s)
	}
	return Unknown, "this program does not know the claim"
}
