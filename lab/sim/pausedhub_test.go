package sim

import (
	"fmt"
	"testing"

	"cairn/chain"
	"cairn/converge"
	rule "cairn/converge/verdict"
	"cairn/lab/scenario"
)

// mineOnly lets only the given hosts find blocks, while all hosts still state their hash rates.
func (tr *trial) mineOnly(miners ...*host) {
	const step = 20
	tr.searches++ // ends the network's own search
	var attempt func()
	attempt = func() {
		for _, h := range miners {
			if tr.mining.Int64N(workOf(tr.nextBits(h.disk.tip))) < int64(h.statedRate())*step/1000 {
				h.mineBlock()
			}
		}
		tr.scheduleAfter(step, attempt)
	}
	attempt()
}

// The hosts of newPausedHub.
const (
	hubHost = iota
	annHost
	bobHost
)

// newPausedHub returns two miners that reach only a hub. The hub has most of the hash rate, and has been paused for so
// long that the difficulty has fallen to that of the others:
//
//	ann ── hub ── bob
func newPausedHub(t *testing.T, seed uint64, rules *chain.Params) *trial {
	p, err := experimentRules(rules)
	x := &trial{t: t}
	x.must(err)
	x.Network, err = New(Config{
		Params: p, Seed: seed, Share: true, Census: true,
		Nodes: []Host{{Name: "hub", Power: 1000}, {Name: "ann", Power: 30}, {Name: "bob", Power: 40}},
		Shape: scenario.Topology{Shape: scenario.Graph, Graph: &scenario.EdgeList{Edges: [][2]int{{hubHost, annHost}, {hubHost, bobHost}}}},
		Links: scenario.Links{Delays: scenario.Uniform}, Limits: Limits{Window: 512, Sights: 16, PoolEvery: 1 << 40},
	})
	x.must(err)
	x.Mine(blockWork / p.Spacing)
	x.pass(10)
	x.mineOnly(x.hosts[annHost], x.hosts[bobHost])
	x.pass(7 * int(p.HalfLife))
	return x
}

// awaitPayment waits on a host for a payment in its next block, for up to a minute. It returns the depth at which the
// wait has ended, or 0 if it has not.
func (tr *trial) awaitPayment(on int) (depth int64) {
	h := tr.hosts[on]
	height := h.disk.tip.height() + 1
	for range 600 {
		tr.must(tr.Run(tr.Now() + 100))
		if h.disk.tip.height() < height {
			continue
		}
		payment := h.disk.tip.ancestorAt(height)
		v, err := tr.Verdict(on, payment.id)
		tr.must(err)
		if v.Outcome == rule.Confirmed {
			return converge.OfBlock(h.node, h.disk.tip.id, payment.id).N
		}
	}
	return 0
}

// Ann has enough blocks before bob has been unheard for long enough to be silent.
func TestPausedHubDoesNotOutweighMinerThatIsCutOff(t *testing.T) {
	seeds := uint64(10)
	if testing.Short() {
		seeds = 2
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			x := newPausedHub(t, seed, &chain.Params{Spacing: 1, HalfLife: 30, Ahead: 12})
			if x.awaitPayment(annHost) == 0 {
				t.Error("a wait does not end although nobody is cut off")
			}
			x.apply(scenario.Cut, []int{bobHost}, []int{hubHost})
			if depth := x.awaitPayment(annHost); depth != 0 {
				t.Errorf("a wait has ended at depth %d, although bob mines faster than ann", depth)
			}
		})
	}
}
