package sim

import (
	"fmt"
	"testing"
	"time"

	"cairn/chain"
	"cairn/lab/scenario"
)

// The history does not depend on the number of cores, even with partitions, reorganisations and pending payments.
func TestHistoryIsIndependentOfCoreCount(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for name, links := range map[string]scenario.Links{
		"constant":    {Delay: 50 * time.Millisecond},
		"jitter":      {Delay: 50 * time.Millisecond, Jitter: 40 * time.Millisecond},
		"uniform":     {Delays: scenario.Uniform, Delay: 50 * time.Millisecond, Most: 900 * time.Millisecond},
		"regions":     {Delays: scenario.SimBlock},
		"exponential": {Delays: scenario.Exponential, Delay: 50 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			life := func(cores int) (history string, ahead int) {
				m := &moves{}
				n := plain(t, 100, func(c *Config) {
					c.Cores, c.Watch, c.Links = cores, m, links
					c.Shape = scenario.Topology{Shape: scenario.Random, Links: 3}
					c.Share, c.Omit = true, true
				})
				n.Mine(megahash)
				for i := range 10 {
					n.run(t, chain.Time(20_000+8_000*i))
					n.spendFunds(t, i, i)
				}
				n.run(t, 120_000)
				if n.ahead != nil {
					ahead = n.ahead.used
				}
				return fmt.Sprintf("%x, %d events, %d moves", m.sum, n.Events, n.Moves), ahead
			}
			alone, _ := life(1)
			together, ahead := life(4)
			if alone != together {
				t.Errorf("one core: %s\nfour: %s", alone, together)
			}
			if ahead < 1000 {
				t.Errorf("only %d judgements were made ahead of their time", ahead)
			}
		})
	}
}

// No message may arrive sooner than leastDelay, on which the lookahead relies.
func TestNoMessageArrivesBeforeMinimumLinkDelay(t *testing.T) {
	n := plain(t, 50, func(c *Config) {
		c.Links = scenario.Links{Delays: scenario.SimBlock}
		c.Shape = scenario.Topology{Shape: scenario.Random, Links: 3}
	})
	least := chain.Time(1 << 40)
	for from := range uint8(len(regionShare)) {
		for to := range uint8(len(regionShare)) {
			for range 10_000 {
				least = min(least, regional(&n.draws, from, to))
			}
		}
	}
	if least != n.leastDelay() {
		t.Errorf("the least delay of 360,000 is %d ms; want %d", least, n.leastDelay())
	}
}
