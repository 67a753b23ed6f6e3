package scenario

import (
	"strings"
	"testing"
)

func TestProcessAfterEachAction(t *testing.T) {
	const unchanged = "running paused stopped"
	// the results for a running, a paused and a stopped node; - means that the action does not apply
	table := map[Action]string{
		Stop:   "stopped stopped -",
		Kill:   "stopped stopped -",
		Start:  "-       -       running",
		Pause:  "paused  -       -",
		Resume: "-       running -",
		Wipe:   "running running running",
		Turn:   "running paused  -",
		Pay:    "running -       -",
	}
	for _, a := range Actions() {
		row, listed := table[a]
		if !listed {
			row = unchanged
		}
		for i, want := range strings.Fields(row) {
			before := Process(i)
			next, applies := before.After(a)
			got := next.String()
			if !applies && next == before {
				got = "-"
			}
			if got != want {
				t.Errorf("%s on a %v node: %s, want %s", a.Verb(), before, got, want)
			}
		}
	}
}

func TestWarningsKnowThatStartLeavesNodePaused(t *testing.T) {
	s := parse(t, "nodes ann ben\nuntil 60s\nat 1s stop ann\nat 2s start ann\nat 5s pause ann\nat 7s start ann\nat 9s resume ann")
	if got := s.Warnings(); len(got) != 1 || got[0].Text != "ann is paused at 7s: write `resume ann`" {
		t.Error(got)
	}
}
