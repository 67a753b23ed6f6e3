package verdict

import (
	"strings"
	"testing"
)

func TestAwayStatesOnlyWhatIsKnown(t *testing.T) {
	for depths, want := range map[string]string{
		"6@1 6@1":              "",
		"6@1 !0@0":             "b is away, but was not mining when last heard",
		"6@1 !0@0 !0@0":        "b and c are away, but were not mining when last heard",
		"10@15 !0@1 !0@0":      "1 of 2 miners is away, so 10 confirmations are needed instead of 6",
		"10 !0@1~15-17 !0@0":   "b is away, so 10 confirmations are needed instead of 6",
		"10@15 10 !0@1":        "c is away, so 10 confirmations are needed instead of 6",
		"9@1 9@1 !0@1":         "1 of 3 miners is away, so at least 300 confirmations are needed instead of 6",
		"9@1 !-2@0":            "b is away, so 8 confirmations are needed instead of 6",
		"9@9999 !0@1":          "1 of 2 miners is away, so 7 confirmations are needed instead of 6",
		"9@1 !2":               "b is away, so the risk is that of its last depth, 2",
		"9@15 0@1 0@1 9@99999": "2 of 4 miners lack it in their chains, so 7 confirmations are needed instead of 6",
	} {
		if got := Of(parse(depths, Basis{}), Usual).Away; got != want {
			t.Errorf("%s: %q, want %q", depths, got, want)
		}
	}
}

func TestAwayExplainsRiskOfWaitWithoutPrice(t *testing.T) {
	for depths, want := range map[string]string{
		"9@15 !0@1": "1 of 2 miners is away, which raises the risk",
		"9@1 !-2@0": "b is away, which raises the risk",
	} {
		if got := Of(parse(depths, Basis{}), Goal{Depth: 6, Who: 1}).Away; got != want {
			t.Errorf("%s: %q, want %q", depths, got, want)
		}
	}
}

func TestDoubtSaysWhyThereIsNoPrice(t *testing.T) {
	for _, c := range []struct{ name, depths, want string }{
		{"its rate is unknown", "9@1 !0", ""},
		{"its branch is as long as ours", "9@99 !-9@1", ""},
		{"its rate is too large", "9@1 !0@1", ", which leaves out 50 % of the hash rate"},
		{"also after a sleep", "9@1 !0@1~0-1", ", which leaves out 50 % of the hash rate"},
		{"it is small, but we have slept", "9@1000 !0@50~1-1", ", which may have mined while this node was asleep or its chain stood still"},
		{"our own rate is unknown", "9 !0@50", ", which may leave out too much of the hash rate"},
	} {
		got, _, _ := strings.Cut(parse(c.depths, Basis{}).Doubt(), ". If another branch")
		if want := "there is no recent word from b" + c.want; got != want {
			t.Errorf("%s: %q, want %q", c.name, got, want)
		}
	}
}

func TestDoubtNamesAHeavierStoppedNode(t *testing.T) {
	f := parse("9@1 !0", Basis{})
	f.Nodes[1].Heavier = true
	if v := Of(f, Usual); v.Met || !strings.Contains(v.Doubt, "b stopped with more work than this node has") {
		t.Errorf("%+v", v)
	}
}

func TestDoubtNamesAStoppedNodeWithAFinalBlock(t *testing.T) {
	f := parse("9@1 !0", Basis{})
	f.Nodes[1].Finalized = true
	if v := Of(f, Usual); v.Met || !strings.Contains(v.Doubt, "b stopped with a final block that this node lacks") {
		t.Errorf("%+v", v)
	}
}

func TestDoubtIgnoresVotesAgainstFinalBlock(t *testing.T) {
	if why := parse("6", Basis{Final: true, Outvoted: true}).Doubt(); why != "" {
		t.Error(why)
	}
}

func TestDoubtNeverCountsThisNodeAsAway(t *testing.T) {
	if why := parse("0@1 0@0", Basis{}).Blindness("it"); why != "b lacks it in its chain" {
		t.Error(why)
	}
}

func TestFormatNeededRoundsLargeNumbersDown(t *testing.T) {
	for _, c := range []struct {
		needed, goal int64
		want         string
	}{
		{99, 6, "99"},
		{100, 6, "at least 100"},
		{4361, 6, "at least 4000"},
		{89038, 6, "at least 80000"},
		{170, 100, "170"},
	} {
		if got := FormatNeeded(c.needed, c.goal); got != c.want {
			t.Errorf("%d instead of %d: %q, want %q", c.needed, c.goal, got, c.want)
		}
	}
}

func TestNoteNamesNoRivalOfPaymentThatNeedsStaleReward(t *testing.T) {
	for depths, want := range map[string]string{
		"-6 -6": "ruled out: the block that excludes it is at least 6 deep on both nodes",
		"-6 3": "not ruled out yet: the block that excludes it is 6 deep on this node, and must be 6 deep on both nodes; " +
			"b lacks that block in its chain",
	} {
		f := parse(depths, Basis{})
		f.HasNoRival = true
		if got := Of(f, Usual).Note; !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", depths, got, want)
		}
	}
}
