package sim

import (
	"cairn/chain"
	"cairn/lab/byzantine"
	"cairn/lab/scenario"
)

// SelfishConfig configures an experiment with one selfish miner among honest miners.
type SelfishConfig struct {
	Attacker   int64              // selfish miner's share of the mining power, in millionths
	Near       int64              // share of the honest power that receives the selfish miner's block first in a tie (gamma), in millionths
	Strategy   *scenario.Strategy // strategy of the selfish miner; nil means that of Eyal and Sirer
	RandomTies bool               // whether honest miners choose at random between two blocks that compete
	Blocks     int
	Seed       uint64
	Found      func() bool // called after each block, unless it is nil; the experiment ends if Found returns false
}

// SelfishResult counts the blocks of an experiment.
type SelfishResult struct {
	StaleResult
	Own int // number of blocks on the best chain that the selfish miner found
}

// Delays of messages in milliseconds. Blocks of honest miners reach the attacker immediately. If the attacker
// responds with a block of its own, this block reaches near hosts before the honest block, and far hosts after it.
const (
	soon  = 1
	late  = 4
	known = 100 // time after which all hosts have received a block and the attacker's response
)

// Selfish simulates a selfish miner, whose behaviour package byzantine implements, and four honest miners: two near
// ones and two far ones. In the published model, there are so many honest miners that a tie is never ended by a miner
// who found one of the competing blocks. To achieve this with two miners per group, the miners of a group find blocks
// alternately.
func Selfish(c SelfishConfig) (SelfishResult, error) {
	own := chain.Address{1}
	n, err := newExperiment(c.Seed, scenario.Full, nil, []Host{
		{Name: "attacker", Pay: own, Purse: &byzantine.Purse{}},
		{Name: "near1"},
		{Name: "near2"},
		{Name: "far1"},
		{Name: "far2"},
	})
	if err != nil {
		return SelfishResult{}, err
	}
	n.setSelfishMiningDelays()
	for _, h := range n.hosts[1:] {
		h.node.SetRandomTies(c.RandomTies)
	}
	turn := func(c scenario.Conduct) { n.Do(&scenario.Event{Action: scenario.Turn, Nodes: []int{0}, Conduct: c}) }
	turn(scenario.Conduct{Behaviour: scenario.Selfish, Strategy: c.Strategy})
	count := 0
	next := func() *host {
		if n.mining.Int64N(Whole) < c.Attacker {
			return n.hosts[0]
		}
		count++
		if n.mining.Int64N(Whole) < c.Near {
			return n.hosts[1+count%2]
		}
		return n.hosts[3+count%2]
	}
	// As in the model, a block reaches all nodes before the next one is found, so that blocks become stale only
	// because of withholding.
	wait := func() chain.Time { return known + chain.Time(exponential(n.mining, 1000)) }
	if err := n.mineBlocks(c.Blocks, wait, next, c.Found); err != nil {
		return SelfishResult{}, err
	}
	// makes the attacker publish the blocks that it still withholds, so that they are counted
	turn(scenario.Conduct{Behaviour: scenario.Honest})
	return n.countStaleAndMinerBlocks(n.hosts[3], own)
}

// countStaleAndMinerBlocks counts stale blocks as countStale does, and also the given miner's blocks on the best chain
// of h.
func (n *Network) countStaleAndMinerBlocks(h *host, miner chain.Address) (SelfishResult, error) {
	all, err := n.countStale(h)
	r := SelfishResult{StaleResult: all}
	for b := h.disk.tip; b.parent != nil; b = b.parent {
		if b.miner == miner {
			r.Own++
		}
	}
	return r, err
}

func (n *Network) setSelfishMiningDelays() {
	for _, l := range n.edges {
		for _, from := range l.ends {
			near := l.otherEnd(from) == 1 || l.otherEnd(from) == 2
			switch to := l.otherEnd(from); {
			case to == 0:
			case near == (from == 0):
				l.directionFrom(from).delay = soon
			default:
				l.directionFrom(from).delay = late
			}
		}
	}
}
