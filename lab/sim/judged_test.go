package sim

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/lab/judge"
)

// Short scenarios such as users write, each with the expected verdict of one check. Honest nodes must keep the rules
// under every fault, and no check may pass for a fault that did not happen.
func TestShortScenariosGetExpectedVerdicts(t *testing.T) {
	const four = "nodes ann ben cat dan\n"
	for _, c := range []struct {
		text, check string
		want        judge.Verdict
		says        string
	}{
		{four + "until 100s\nat 20s pause dan", convergeRule, judge.Pass, "had the same tip"},
		{four + "until 100s\nat 20s lose 100%", convergeRule, judge.Pass, "does not apply: lose 100%"},
		{four + "until 100s\nat 20s slow by 2m", convergeRule, judge.Pass, "does not apply: slow by 2m"},
		{four + "until 100s\nat 20s slow by 2m", "fault: slow by 2m", judge.Pass, "took 120000 ms"},
		{four + "until 60s\nat 5s slow ann > ben by 2s\nat 30s heal", "fault: slow ann > ben by 2s", judge.Pass, "from ann to ben took 2000 ms"},
		{four + "until 60s\nat 5s lose 10%\nat 20s heal\nat 30s lose 80%", "fault: lose 10%", judge.Pass, "were lost"},
		{four + "until 60s\nat 5s lose 10%\nat 30s lose 80%", "fault: lose 80%", judge.Pass, "were lost"},
		{four + "until 60s\nat 5s cut ann > all\nat 40s heal", "fault: cut ann > all", judge.Pass, "crossed"},
		{four + "until 60s\nat 5s stop cat\nat 9s kill cat", "fault: kill cat", judge.Unknown, "cat was not running"},
		{four + "until 60s\nat 5s pause cat\nat 9s pause cat ", "fault: pause cat", judge.Unknown, "was already paused"},
		{four + "until 60s\nat 5s pause cat\nat 9s skew cat by +5s\nat 40s resume cat", "fault: pause cat", judge.Pass, "nothing was recorded"},
		{four + "until 60s\nat 5s skew dan by +40s\nat 30s skew dan by 0s", "fault: skew dan by 0s", judge.Pass, "the clock of dan was right"},
		{four + "until 60s\nat 5s kill dan\nat 9s turn dan lying\nat 20s start dan", "fault: kill dan", judge.Pass, "gap"},
		{
			four + "until 100s\nat 5s kill dan\nat 9s ann pays ben 5 as LETTER\nexpect LETTER is confirmed",
			"expect LETTER is confirmed", judge.Pass, "",
		},
		{
			four + "until 100s\nat 5s kill dan\nat 9s ann pays ben 5 as LETTER\nexpect LETTER is 1 deep on dan",
			"expect LETTER is 1 deep on dan", judge.Unknown, "none of these nodes was running",
		},
		{
			four + "until 2h\npower 30 30 30 10\nat 0s power dan 90\nexpect dan earns more than its share",
			"expect dan earns more than its share", judge.Fail, "50% of the hash rate",
		},
		{
			four + "until 60s\nexpect after 90s: nothing 1 deep is undone", "expect after 90s: nothing 1 deep is undone",
			judge.Unknown, "ended before that time",
		},
		{four + "until 80s\nat 9s cut ann ben | cat dan\nat 60s heal\nexpect each side grows", "expect each side grows", judge.Pass, "each side"},
		{
			four + "until 99s\nat 20s cut ann ben | cat dan\nat 22s ann pays ben 7 as A\n" +
				"at 22s ann pays dan 7 as B with the coin of A via cat\nat 60s heal\nexpect before the cut: A B are never both 2 deep",
			"expect before the cut: A B are never both 2 deep", judge.Unknown, "neither was ever 2 deep",
		},
	} {
		wantCheck(t, c.text, c.check, c.want, c.says)
	}
}

func TestOneWayCutListsEachNodeOnOneSide(t *testing.T) {
	for cut, want := range map[string]string{
		"ann > ben": "[[ann] [ben]]",
		"ann > all": "[[ann] [ben cat]]",
		"all > ann": "[[ben cat] [ann]]",
		"all > all": "[[ann ben cat]]",
	} {
		var got [][]string
		for _, side := range newVoted(t, "nodes ann ben cat\nuntil 10s\nat 2s cut "+cut, 1).report().CAP.Cuts[0].Sides {
			got = append(got, side.Nodes)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("cut %s: the sides are %v, want %s", cut, got, want)
		}
	}
}

// A run proves nothing about a claim if it was too short for the claim to fail, or to come true.
func TestVerdictIsUndecidedIfRunIsTooShort(t *testing.T) {
	const (
		three  = "nodes ann ben eve\n"
		double = "at 1s ann pays ben 5 as A\nat 1s ann pays eve 5 as B with the coin of A"
	)
	for _, c := range []struct{ text, claim, says string }{
		{three + "until 3s", "eve earns more than its share", "in 1 of"},
		{three + "until 3s", "eve earns at most 30%", "in 1 of"},
		{three + "until 4s", "something 6 deep is undone", "no block was ever 6 deep"},
		{three + "until 4s", "nothing 6 deep is undone", "no block was ever 6 deep"},
		{three + "until 8s\n" + double + " via eve", "A B are never both 6 deep", "neither was ever 6 deep"},
		{three + "until 90s\n" + double, "one of A B is confirmed", "no node accepted B"},
		{three + "until 7s\nat 5s turn eve spamming", "eve is banned", "within 2s"},
		{three + "until 50ms", "no honest node is banned", "no honest node received a block"},
		{three + "until 60s\nat 5s kill ben eve", "all agree", "only ann was running"},
		{
			"nodes ann ben cat eve\npower 10 10 10 70\nuntil 30s\nat 0s turn eve double-spending\n" +
				"at 5s eve pays ben 5 as A via ben\nat 5s eve pays eve 5 as B with the coin of A", "something 6 deep is undone",
			"most of the hash rate",
		},
	} {
		wantCheck(t, c.text+"\nexpect "+c.claim, "expect "+c.claim, judge.Unknown, c.says)
	}
}

// Nodes that are not running cannot disagree.
func TestConvergenceCheckPassesIfAllNodesAreStopped(t *testing.T) {
	for _, event := range []string{"kill", "stop", "pause"} {
		text := "nodes ann ben cat\nuntil 120s\nat 60s " + event + " all"
		wantCheck(t, text, convergeRule, judge.Pass, "does not apply: no honest node was running")
	}
}

// A selfish miner's share of a few blocks is not significant.
func TestSelfishMiningCheckDoesNotFailOnFewBlocks(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	s := *builtin(t, "selfish-mining")
	s.Text = strings.Replace(s.Text, "30m", "2m", 1)
	s.Until = 2 * time.Minute
	for seed := uint64(1); seed <= 200; seed++ {
		r := playSeed(t, &s, seed)
		if r.Report.Verdict == judge.Fail {
			t.Errorf("seed %d: %+v", seed, r.Report.Checks)
		}
	}
}

// The check of each Byzantine behaviour passes if the node showed that behaviour, and is undecided if the node had no
// opportunity.
func TestByzantineChecksPassOrAreUndecided(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const twice = "\nat 10s dan pays ben 5 as ONE via ben\nat 10s dan pays dan 5 as OTHER with the coin of ONE"
	for behaviour, c := range map[string]struct{ occasion, without string }{
		"selfish":         {"", "\nat 4s power dan 0"},
		"withholding":     {"", "\nat 4s power dan 0"},
		"equivocating":    {"\nat 10s dan pays ben 5 as ONE\nat 10s dan pays cat 5 as OTHER with the coin of ONE", "\nat 10s dan pays ben 5"},
		"lying":           {"", "\nat 4s kill ann ben cat"},
		"spamming":        {"", "\nat 4s kill ann ben cat"},
		"censoring ben":   {"\nat 10s ben pays ann 5", "\nat 10s ann pays ben 5"},
		"eclipsing ben":   {"\nat 6s cut ben | ann cat", ""},
		"double-spending": {twice, "\nat 10s dan pays ben 5 via ben"},
	} {
		for events, want := range map[string]judge.Verdict{c.occasion: judge.Pass, c.without: judge.Unknown} {
			got := checkNamed(t, playReport(t, "nodes ann ben cat dan\nuntil 60s\nat 5s turn dan "+behaviour+events), "fault: turn dan "+behaviour)
			if got.Verdict != want || (want == judge.Unknown) != strings.HasPrefix(got.Detail, "the fault had no effect") {
				t.Errorf("%s with %q: %s, %q; want %s", behaviour, events, got.Verdict, got.Detail, want)
			}
		}
	}
}

// After the eclipse, the victim fetches all blocks. A victim that misses blocks because it is down was not eclipsed.
func TestEclipseCountsAfterItHasEnded(t *testing.T) {
	const attack = "nodes ann ben cat eve; until 90s; at 5s turn eve eclipsing ben; "
	for events, want := range map[string]judge.Verdict{
		"at 6s cut ben | ann cat; at 50s heal":                  judge.Pass,
		"at 6s cut ben | ann; at 6s kill cat; at 50s start cat": judge.Pass,
		"at 6s cut ben | ann; at 50s heal":                      judge.Unknown,
		"at 20s kill ben; at 60s start ben":                     judge.Unknown,
		"at 20s pause ben; at 60s resume ben":                   judge.Unknown,
	} {
		wantCheck(t, strings.ReplaceAll(attack+events, "; ", "\n"), "fault: turn eve eclipsing ben", want, "")
	}
}

// A deviation that chance explains is not a failure, in either direction.
func TestBlockShareCheckToleratesRandomVariation(t *testing.T) {
	s := parse(t, "nodes ann ben cat dan\nuntil 4m\nexpect ann earns at most 35%")
	verdicts := map[judge.Verdict]int{}
	for seed := range uint64(20) {
		verdicts[playSeed(t, s, seed).Report.Verdict]++
	}
	if verdicts[judge.Fail] > 0 || verdicts[judge.Pass] == 0 || verdicts[judge.Unknown] == 0 {
		t.Errorf("a quarter of the power: %v", verdicts)
	}
}

func TestLongRunCanBeInterrupted(t *testing.T) {
	s := parse(t, "nodes ann ben\nuntil 10000h")
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := Play(ctx.Err, s, Run{Seed: 1}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("it ended with %v", err)
	}
}
