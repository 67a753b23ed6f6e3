package sim

import (
	"fmt"

	"cairn/chain"
	"cairn/lab/scenario"
)

// StaleConfig configures an experiment with honest miners of equal power. Each block reaches the other miners after a
// delay.
type StaleConfig struct {
	Miners   int
	Interval chain.Time // mean time between blocks, in milliseconds
	Delay    chain.Time // time that a block takes to reach the other miners, in milliseconds
	Blocks   int
	Seed     uint64
	Found    func() bool // called after each block, unless it is nil; the experiment ends if Found returns false
}

// StaleResult counts the blocks of an experiment.
type StaleResult struct {
	Blocks  int
	Stale   int // number of blocks that are not on the best chain
	Heights int // height of the best chain
	Forked  int // number of heights at which more than one block was found
}

// Stale simulates honest miners, and counts the blocks that do not become part of the best chain. All miners are
// linked to a hub, a node without mining power. The hub receives each block immediately, and its messages reach the
// other miners after the delay.
func Stale(c StaleConfig) (StaleResult, error) {
	nodes := []Host{{Name: "hub"}}
	for i := range c.Miners {
		nodes = append(nodes, Host{Name: fmt.Sprintf("miner%d", i+1), Power: 1})
	}
	n, err := newExperiment(c.Seed, scenario.Star, nil, nodes)
	if err != nil {
		return StaleResult{}, err
	}
	for _, l := range n.edges {
		l.directionFrom(0).delay = c.Delay
	}
	wait := func() chain.Time { return chain.Time(exponential(n.mining, int64(c.Interval))) }
	if err := n.mineBlocks(c.Blocks, wait, n.drawMiner, c.Found); err != nil {
		return StaleResult{}, err
	}
	return n.countStale(n.hosts[0])
}

// mineBlocks simulates the given number of blocks. For each block, wait() returns the time until it is found, and
// next() returns the host that finds it. If the function found is not nil, mineBlocks calls it after each block, and
// stops early if it returns false.
func (n *Network) mineBlocks(blocks int, wait func() chain.Time, next func() *host, found func() bool) error {
	at := n.Now() + 1000 // give the nodes time to connect
	for i := range blocks {
		at += wait()
		if err := n.Run(at); err != nil {
			return err
		}
		next().mineBlock()
		if found != nil && !found() {
			blocks = i + 1
			break
		}
	}
	if n.blocksFound() != blocks {
		return fmt.Errorf("%d blocks were found, not %d", n.blocksFound(), blocks)
	}
	return nil
}

// countStale waits until all blocks have reached all hosts. It then counts the blocks that are not on the best chain
// of h.
func (n *Network) countStale(h *host) (StaleResult, error) {
	const settled = 60_000
	if err := n.Run(n.Now() + settled); err != nil {
		return StaleResult{}, err
	}
	best := h.disk.tip
	r := StaleResult{Blocks: n.blocksFound(), Heights: int(best.height())}
	r.Stale = r.Blocks - r.Heights
	at := make([]int, r.Heights+1)
	for _, b := range n.world.blocks { // the random order of the map does not affect the result, because the loop only counts blocks
		if b.height() <= best.height() {
			at[b.height()]++
		}
	}
	for _, blocks := range at {
		if blocks > 1 {
			r.Forked++
		}
	}
	return r, nil
}
