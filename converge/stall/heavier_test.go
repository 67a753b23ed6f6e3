package stall

import (
	"slices"
	"strings"
	"testing"
)

func TestOfSaysWhatStartingAHeavierNodeCosts(t *testing.T) {
	const start = "cairn node start ben"
	const reset = "; if you no longer need its chain, run `cairn node reset ben` (on the node's computer) instead"
	for fork, want := range map[Fork]string{
		{Undone: 36, Exact: true}:    ", which undoes 36 blocks of this node" + reset,
		{Undone: 36}:                 ", which may undo up to 36 blocks of this node" + reset,
		{Undone: 36, Rejected: true}: "; this node rejects that chain, but other nodes may adopt it" + reset,
		{Exact: true}:                "",
	} {
		heavier := func(w *world) { w.peer("ben").Heavier = true }
		c := causeAfter([]change{
			vanishes("ben"), heavier, has("ben", Trouble{Fork: &fork}), nearby("ben", Neighbour{Reset: "cairn node reset ben"}),
		})
		if !strings.HasSuffix(c.Text, "`"+start+"`"+want) || !slices.Equal(c.Commands, []string{start}) {
			t.Errorf("%+v: %+v", fork, c)
		}
	}
}

func TestOfSuggestsNoResetOfANodeWithAFinalBlock(t *testing.T) {
	finalized := func(w *world) { w.peer("ben").Finalized = true }
	c := causeAfter([]change{
		vanishes("ben"), finalized, has("ben", Trouble{Fork: &Fork{Undone: 12, Exact: true}}), nearby("ben", Neighbour{Reset: "reset"}),
	})
	const want = "has stopped with a final block that this node lacks: run `cairn node start ben`, which undoes 12 blocks of this node"
	if !strings.HasSuffix(c.Text, want) {
		t.Errorf("%+v", c)
	}
}

func TestOfBlamesNoSilentNodeForAFinalPayment(t *testing.T) {
	silent := func(w *world) { w.peer("ben").Fresh = false }
	for final, want := range map[bool]bool{true: false, false: true} {
		c := causeAfter([]change{paidAt(3), vanishes("ben"), silent, func(w *world) { w.Depths.Final = final }})
		if (c != nil) != want {
			t.Errorf("final is %v, and the cause %+v", final, c)
		}
	}
}
