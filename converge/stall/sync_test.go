package stall

import (
	"strings"
	"testing"
)

func downloading(w *world) {
	w.Sync, w.SyncTime, w.Downloading = "at block 100 of 900", longSync, true
}

const noSource = "no connected peer has those blocks"

func leads(w *world) { w.peer("ben").Height = 900 }

func hasWorkOf(height uint64) change {
	return func(w *world) { w.peer("ben").WorkHeight = &height }
}

func TestOfSaysWhetherSyncHasSource(t *testing.T) {
	const wait, restart = "wait until it has finished", "restart this node, after which confirmed payments may be undone"
	gone, stopped := vanishes("ben"), nearby("ben", Neighbour{})
	outvoted := func(w *world) { w.Outvoted = true }
	checkCauses(t, []causeCase{
		{"a higher peer", []change{downloading, leads}, CatchingUp, wait, ""},
		{"a lower, heavier peer", []change{downloading, has("ben", Trouble{Heavier: true})}, CatchingUp, wait, ""},
		{"a lower peer with the work of more blocks", []change{downloading, hasWorkOf(900)}, CatchingUp, wait, ""},
		{"a higher, lighter peer", []change{downloading, leads, hasWorkOf(5)}, CatchingUp, restart, ""},
		{"a dismissed peer", []change{downloading, func(w *world) { w.Ignored = 1 }}, CatchingUp, wait, ""},
		{"the validators' lighter branch", []change{downloading, outvoted}, CatchingUp, wait, ""},
		{"a switch", []change{downloading, alone, func(w *world) { w.Downloading = false }}, CatchingUp, wait, ""},
		{"no peer", []change{downloading, outvoted, alone}, CatchingUp, restart, ""},
		{"the source was reset", []change{downloading}, CatchingUp, restart, ""},
		{"the source has vanished", []change{downloading, gone, leads}, CatchingUp, restart, ""},
		{"the source has stopped", []change{downloading, gone, leads, stopped}, CatchingUp, noSource, "cairn node start ben"},
		{"a bystander has stopped", []change{downloading, gone, stopped}, CatchingUp, restart, ""},
		{"the source is banned", []change{downloading, gone, leads, bans("ben")}, CatchingUp, noSource, "cairn peers unban 192.0.2.0/24"},
	})
}

func TestOfAdvisesWaitingForSyncOnlyBesideConnectedPeer(t *testing.T) {
	silent := func(w *world) { w.peer("ben").Fresh = false }
	checkCauses(t, []causeCase{
		{"a silent source", []change{downloading, leads, silent}, CatchingUp, "wait until it has finished", ""},
		{"a peer whose claim may be outdated", []change{downloading}, CatchingUp, noSource + ": wait, or connect a node", ""},
		{"a vanished peer", []change{downloading, vanishes("ben")}, CatchingUp, noSource + ": connect a node", ""},
		{"no peer", []change{downloading, alone}, CatchingUp, noSource + ": connect a node", ""},
	})
}

func TestOfSaysThatChosenBlockMayBeLost(t *testing.T) {
	const lost = "if every copy was deleted"
	missing := func(seconds int64) change {
		return func(w *world) { w.Outvoted, w.ChosenMissing = true, seconds }
	}
	split := has("ben", Trouble{Lag: 60})
	final := func(w *world) { w.Goal.Final = true }
	checkCauses(t, []causeCase{
		{"the nodes agree", []change{missing(longLag)}, CatchingUp, lost, ""},
		{"the nodes disagree", []change{missing(longLag), split}, CatchingUp, lost, ""},
		{"a wait for finality", []change{missing(longLag), final}, CatchingUp, lost, ""},
		{"the votes have just arrived", []change{missing(1), split}, CatchingUp, "wait until this node has fetched it", ""},
	})
	for name, reason := range map[string]change{
		"an absent peer":           vanishes("ben"),
		"a rejected branch":        has("ben", Trouble{Invalid: &Invalid{ByUser: true}}),
		"a branch from the future": leadsInFuture("ben", 3600),
		"a download":               downloading,
		"a conflict":               func(w *world) { w.Depths.Halted = true },
	} {
		if c := causeAfter([]change{missing(60), reason}); c != nil && strings.Contains(c.Text, lost) {
			t.Errorf("%s: %s", name, c.Text)
		}
	}
}

// A running wait prints only a cause that is not the same as the last.
func TestSameNoticesLossOfSource(t *testing.T) {
	if causeAfter([]change{downloading, leads}).Same(causeAfter([]change{downloading})) {
		t.Error("a sync with a source is the same as one without")
	}
}

func TestSameIgnoresWording(t *testing.T) {
	for _, changes := range [][]change{{downloading}, {inAnHour}, {leadsInFuture("ben", 3600)}} {
		cause := causeAfter(changes)
		reworded := *cause
		reworded.Text = "other words"
		if cause.Variant == "" || !cause.Same(&reworded) {
			t.Errorf("only its text identifies %+v", cause)
		}
	}
}
