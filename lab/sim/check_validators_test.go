package sim

import (
	"slices"
	"strings"
	"testing"

	"cairn/lab/judge"
	"cairn/test/testenv"
)

func TestFinalityMayStallOnlyWithAThirdAsTraitors(t *testing.T) {
	const one = fourValidators + "until 9s\nat 0s turn dan double-voting\n"
	for text, want := range map[string]bool{one: false, one + "at 0s turn cat double-voting": true} {
		if got := newVoted(t, text, 1).to(5).finalityMayStall(); got != want {
			t.Errorf("finalityMayStall is %v after:\n%s", got, text)
		}
	}
}

// Dan is paused with an early final block. The other three finalise later ones, and are then wiped.
const lostFinalBlock = "nodes ann ben cat dan\nvalidators ann\nuntil 210s\nat 0s ann pays ben 1\nat 15s pause dan\n" +
	"at 35s cut ann ben cat | dan\nat 36s wipe ann ben cat\nat 120s heal\nat 120s resume dan\n"

func TestCheckNamesLostFinalBlock(t *testing.T) {
	testenv.SkipIfShort(t)
	if c := wantNoViolations(t, CheckConfig{Nodes: 8, Blocks: 50, Validators: 7}, 271016); c.LostFinal != 1 {
		t.Errorf("coverage %+v", c)
	}
	r, err := checkText(never, lostFinalBlock+"expect all agree", 1)
	if err != nil || len(r.Violations) > 0 || r.Coverage.LostFinal != 1 {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestJudgeExcusesSplitOnlyIfFinalBlockIsLost(t *testing.T) {
	testenv.SkipIfShort(t)
	const excuse = "wipes destroyed every copy of the final block"
	catKeepsIt := strings.Replace(lostFinalBlock, "wipe ann ben cat", "wipe ann ben", 1)
	endsAtHeal := strings.Replace(catKeepsIt, "until 210s", "until 120001ms", 1)
	for text, want := range map[string]bool{lostFinalBlock: true, catKeepsIt: false, endsAtHeal: false} {
		checks := newVoted(t, text, 1).report().Checks
		if got := slices.ContainsFunc(checks, func(c judge.Check) bool { return strings.Contains(c.Detail, excuse) }); got != want {
			t.Errorf("the judge excuses a split: %v, after:\n%s", got, text)
		}
	}
}
