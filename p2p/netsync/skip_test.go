package netsync

import (
	"testing"

	"cairn/chain"
	"cairn/node"
)

func TestSleepKeepsMemoryOfLosses(t *testing.T) {
	const hour chain.Time = 3_600_000
	for _, left := range []chain.Time{-1000, 20_000} {
		m := New(Config{Node: new(node.Node)})
		m.lossyUntil = hour + left
		m.Sleep(hour)
		asleep := m.hasRecentLoss(2 * hour)
		if _, err := m.Resume(2 * hour); err != nil {
			t.Fatal(err)
		}
		awake, later := m.hasRecentLoss(2*hour+19_000), m.hasRecentLoss(2*hour+21_000)
		if asleep != (left > 0) || awake != (left > 0) || later {
			t.Errorf("with %d ms left, losses count as recent: %v asleep, %v after 19 s, %v after 21 s", left, asleep, awake, later)
		}
	}
}
