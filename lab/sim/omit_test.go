package sim

import (
	"testing"

	"cairn/lab/scenario"
)

// Leaving out messages whose result is known does not change the history, whatever faults occur.
func TestSkippingRedundantMessagesDoesNotChangeHistory(t *testing.T) {
	const (
		pays  = "every 2s from 5s until 2m node1 pays node3 1 via node2\nevery 7s from 6s until 2m node4 pays node5 1\n"
		large = "nodes 40\ntopology random 3\nblocks every 4s\nuntil 3m\nexpect all agree\n" + pays
		small = "nodes 7\ntopology ring\nblocks every 2s\nuntil 3m\nexpect all agree\n" + pays
	)
	for name, text := range map[string]string{
		"exponential": large + "links exponential 50ms",
		"lognormal":   large + "links lognormal 80ms 0.8",
		"regions":     large + "links simblock",
		"jitter":      large + "links 100ms jitter 90ms",
		"slow":        small + "links exponential 900ms",
		"loss":        large + "links 50ms\nat 1s lose 20%",
		"much loss":   small + "links exponential 300ms\nat 1s lose 50%\nat 100s heal",
		"partition":   large + "links exponential 50ms\nat 20s cut node1 node2 node3 > all\nat 80s heal",
		"crashes":     small + "links exponential 100ms\nat 1s lose 20%\nat 20s kill node3\nat 30s start node3\nat 40s pause node5\nat 60s resume node5\nat 70s wipe node1\nat 80s stop node2\nat 130s start node2",
		"clocks":      small + "links exponential 100ms\nat 10s skew node2 by +30s\nat 15s slow node3 > node4 by 3s\nat 50s skew node2 by -20s\nat 70s heal",
		"late":        small + "links exponential 100ms\nat 1s lose 10%\nat 100s start node6",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			for seed := range uint64(6) {
				whole, quick := playTwice(t, s, seed)
				t.Logf("seed %d: %d events instead of %d", seed, quick.Events, whole.n.Events)
			}
		})
	}
}
