package tui

import (
	"testing"
	"time"

	"cairn/chain"
	"cairn/rpc"
)

func TestNodeOfMeasuresLagInWork(t *testing.T) {
	l := &nodeSource{observer: newObserver(nil, maxShown), spacing: 5 * time.Second}
	for name, c := range map[string]struct {
		height     uint64
		workHeight *uint64
		silent     bool
	}{
		"behind":          {10, nil, true},
		"level":           {50, nil, false},
		"short and heavy": {10, new(uint64(50)), false},
		"long and light":  {90, new(uint64(10)), true},
	} {
		o := rpc.Opinion{Connected: true, Tip: &chain.Hash{1}, Height: c.height, WorkHeight: c.workHeight}
		o.Age = rpc.Seconds(maxLag * l.spacing)
		if got := l.nodeOf(o, nil, 50).Silent; got != c.silent {
			t.Errorf("%s: silent is %v", name, got)
		}
	}
}

func TestNodeOfHearsLaggingNodeBetweenItsClaims(t *testing.T) {
	for _, spacing := range []time.Duration{0, 2 * time.Second} {
		l := &nodeSource{observer: newObserver(nil, maxShown), spacing: spacing}
		for age, silent := range map[time.Duration]bool{0: false, 11 * time.Second: false, 13 * time.Second: true} {
			o := rpc.Opinion{Connected: true, Tip: &chain.Hash{1}, Height: 10, Age: rpc.Seconds(age)}
			if got := l.nodeOf(o, nil, 50).Silent; got != silent {
				t.Errorf("with a block every %v and a claim %v ago, silent is %v", spacing, age, got)
			}
		}
	}
}
