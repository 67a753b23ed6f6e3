package verdict

import (
	"strings"
	"testing"

	"cairn/converge"
)

func TestOfDecidesNothingNewWhileIsolated(t *testing.T) {
	one, quorum := Goal{Depth: 6, Who: 1}, Goal{Depth: 6, Who: converge.Quorum}
	for _, c := range []struct {
		name, depths  string
		shared        uint64 // the deciding block has the height 100
		final         bool
		goal          Goal
		outcome, says string
	}{
		{"a new payment", "99@1", 99, false, Usual, NotYet, "since it was cut off"},
		{"a new rival", "-99@1", 50, false, Usual, NotYet, "since it was cut off"},
		{"a quorum of one", "99", 104, false, quorum, NotYet, "its last depth, 5"},
		{"one node suffices", "6", 99, false, one, Confirmed, "risk unknown"},
		{"an old payment", "99", 105, false, Usual, Confirmed, "its last depth, 6"},
		{"an old rival", "-99", 105, false, Usual, RuledOut, ""},
		{"an old payment that one peer lacks", "99 !0", 105, false, Usual, NotYet, "risk unknown"},
		{"a final payment", "6", 99, true, Usual, Final, ""},
	} {
		f := parse(c.depths, Basis{Isolated: true, SharedHeight: c.shared, Final: c.final})
		if v := Of(f, c.goal); v.Outcome != c.outcome || !strings.Contains(v.Remark(), c.says) {
			t.Errorf("%s: %+v", c.name, v)
		}
	}
}

func TestIsEverywhereOnlyIfSharedBeforeIsolation(t *testing.T) {
	f := parse("6", Basis{Isolated: true, SharedHeight: 99})
	if f.IsEverywhere() || !f.Older(1).IsEverywhere() || f.Older(9).Blindness("it") == "" {
		t.Errorf("everywhere: %v; one block earlier: %v; %q", f.IsEverywhere(), f.Older(1).IsEverywhere(), f.Older(9).Blindness("it"))
	}
}

func TestOfSaysWhenItRestsOnOneNode(t *testing.T) {
	for depths, alone := range map[string]bool{"6": true, "-6": true, "6@1 !0@0": true, "6 !6": false, "-6 -6": false, "6 5": false} {
		if v := Of(parse(depths, Basis{}), Usual); v.Alone != alone {
			t.Errorf("%s: %+v", depths, v)
		}
	}
	if v := Of(parse("6 !0", Basis{}), Goal{Depth: 6, Who: 1}); !v.Alone {
		t.Errorf("with a doubt: %+v", v)
	}
}
