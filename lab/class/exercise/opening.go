package exercise

import (
	"cairn/chain"
	"cairn/lab/sim"
)

// calm is how long the nodes must have had one tip, in milliseconds, until the page no longer shows which node found
// that block and which nodes changed their branch for it.
const calm = 5000

// Opening returns the time at which the page first shows the instance, in milliseconds since the start of the scenario.
// That is Start, unless the exercise has a Secret: then it is the first calm moment from Start on, because a node
// that is ahead of the others would be the answer.
func (i *Instance) Opening() (int64, error) {
	if !i.Secret {
		return i.Start, nil
	}
	live, err := sim.NewLive(i.Scenario, i.Seed)
	if err != nil {
		return 0, err
	}
	var last chain.Hash
	since := i.Start - calm
	for now := since; now < i.Scenario.Until.Milliseconds(); now += 1000 {
		if err := live.Pass(now); err != nil {
			return 0, err
		}
		tip := commonTip(live)
		if tip != last || tip == (chain.Hash{}) {
			last, since = tip, now
		}
		if now-since >= calm {
			return now, nil
		}
	}
	return i.Start, nil
}

// commonTip returns the tip of all nodes, or the zero hash if their tips differ.
func commonTip(live *sim.Live) chain.Hash {
	first, _ := live.Tip(0)
	for node := range nodes {
		if tip, _ := live.Tip(node); tip != first {
			return chain.Hash{}
		}
	}
	return first
}
