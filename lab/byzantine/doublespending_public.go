package byzantine

import (
	"cairn/chain"
	"cairn/node"
)

// publicChain follows the best chain of the other nodes, whose blocks a node refuses during its attack.
type publicChain struct {
	node  *node.Node
	heard map[chain.Hash]chain.State // id, height and work of the gossiped blocks
	best  chain.State                // the gossiped block with the most work, or the start of the attack
}

// maxHeard is the size of publicChain.heard at which it forgets all blocks but the best.
const maxHeard = 1000

func newPublicChain(n *node.Node, start chain.State) publicChain {
	return publicChain{node: n, heard: map[chain.Hash]chain.State{}, best: start}
}

// addHeader adds a gossiped block. It ignores one whose parent is unknown, and leaves that branch to the peers' claims.
func (p *publicChain) addHeader(h chain.Header) {
	parent, known := p.heard[h.Prev]
	if e, stored := p.node.Entry(h.Prev); stored {
		parent, known = e.State, true
	}
	if !known {
		return
	}
	if len(p.heard) >= maxHeard {
		p.heard = map[chain.Hash]chain.State{p.best.ID: p.best}
	}
	s := chain.State{ID: p.node.HeaderID(&h), Height: parent.Height + 1, Work: parent.Work.Plus(h.Bits.Work())}
	p.heard[s.ID] = s
	if s.Work.Cmp(p.best.Work) > 0 {
		p.best = s
	}
}

// tip returns the height and work of the best chain that gossip has brought, or that a neighbour claims.
func (p *publicChain) tip() chain.State {
	best := p.best
	for _, c := range p.node.Claims() {
		if c.Direct && c.Work.Cmp(best.Work) > 0 {
			best = chain.State{Height: c.Height, Work: c.Work}
		}
	}
	return best
}
