package byzantine

import (
	"slices"

	"cairn/chain"
	"cairn/lab/scenario"
	"cairn/node"
)

// selfish is the behaviour of a miner that withholds the blocks it finds, in order to waste the work of other miners.
// After each block, its strategy decides whether it publishes withheld blocks or gives them up.
type selfish struct {
	hiding
	strategy *scenario.Strategy
	own      chain.State // tip of the branch on which the node mines
	public   chain.State // tip of the best chain that other nodes know
	fork     uint64      // height of the last block that both branches have in common
	moment   scenario.Moment
}

func newSelfish(h honest, p Role) role {
	if p.Strategy == nil {
		p.Strategy = scenario.SelfishMining()
	}
	best := h.Best()
	return &selfish{hiding: hiding{honest: h, deed: "withheld a block"}, strategy: p.Strategy, own: best, public: best, fork: best.Height}
}

// Template returns a block template on the branch of the strategy. If the node's best chain is another one, the block
// contains no payments, because the mempool only has payments that are valid on the best chain.
func (s *selfish) Template(now chain.Time, pay chain.Address) (*chain.Block, error) {
	b, err := s.Node.Template(now, pay)
	if err != nil || s.own.ID == s.public.ID || s.own.ID == b.Header.Prev {
		return b, err
	}
	b.Txs, b.Coinbase.Height = nil, s.own.Height+1
	b.Coinbase.Outputs = []chain.Output{{Value: s.Params().Subsidy(b.Coinbase.Height), To: pay}}
	b.Header.Prev, b.Header.Bits = s.own.ID, chain.NextBits(s.Params(), s.own)
	b.Header.Time = max(b.Header.Time, s.own.Time)
	b.Header.Root, _ = chain.MerkleRoot(b.Leaves())
	return b, nil
}

// Block withholds the node's own blocks.
func (s *selfish) Block(now chain.Time, from node.Peer, bs ...chain.CheckedBlock) (node.Outcome, error) {
	out, err := s.Node.Block(now, from, bs...)
	if err == nil && from == node.Self && out.Disposition == node.Accept {
		out.Quiet, out.Moved = true, true // the miner needs a new template even if the node's best chain is another one
		err = s.onOwnBlock(now, bs[0], &out)
	}
	return s.reactIfPublicChainGrew(now, bs[len(bs)-1].ID(), out, err)
}

// Announced processes an announced block. In response, it may publish withheld blocks.
func (s *selfish) Announced(now chain.Time, from node.Peer, a chain.CheckedAnnouncement) (node.Outcome, error) {
	out, err := s.Node.Announced(now, from, a)
	return s.reactIfPublicChainGrew(now, a.ID(), out, err)
}

// Headers does the same as Announced for blocks whose announcement was lost.
func (s *selfish) Headers(now chain.Time, from node.Peer, hs []chain.Header) (node.Outcome, error) {
	out, err := s.Node.Headers(now, from, hs)
	if len(hs) == 0 {
		return out, err
	}
	return s.reactIfPublicChainGrew(now, hs[len(hs)-1].ID(), out, err)
}

// Filled does the same as Announced once the missing payments of a block have arrived.
func (s *selfish) Filled(now chain.Time, from node.Peer, id chain.Hash, txs []chain.CheckedTx) (node.Outcome, error) {
	out, err := s.Node.Filled(now, from, id, txs)
	return s.reactIfPublicChainGrew(now, id, out, err)
}

// Tick does the same as Announced for blocks whose timestamp has been reached.
func (s *selfish) Tick(now chain.Time) (node.Outcome, error) {
	out, err := s.Node.Tick(now)
	return s.reactIfPublicChainGrew(now, s.Best().ID, out, err)
}

// reactIfPublicChainGrew makes the next move if a block has extended the public chain. This can be the given block, or
// one that has arrived earlier but could not be connected.
func (s *selfish) reactIfPublicChainGrew(now chain.Time, id chain.Hash, out node.Outcome, err error) (node.Outcome, error) {
	for _, id := range []chain.Hash{id, s.Best().ID} {
		if err == nil {
			err = s.onPublicBlock(now, id, &out)
		}
	}
	// When the node switches to the public chain, it announces the branch that it leaves.
	out.Announce = slices.DeleteFunc(out.Announce, func(a chain.CheckedAnnouncement) bool { return s.hides(a.ID()) })
	return out, err
}

func (s *selfish) onOwnBlock(now chain.Time, b chain.CheckedBlock, out *node.Outcome) error {
	e, _ := s.Entry(b.ID())
	switch {
	case s.own.Height == s.fork: // this is the first block of a private branch
		s.fork = e.State.Height - 1
		parent, _ := s.Entry(b.Header().Prev)
		if s.public.Height < s.fork {
			s.public = parent.State
		}
	case e.State.Work.Cmp(s.own.Work) <= 0:
		return nil // the miner had an old template
	}
	s.own, s.private = e.State, append(s.private, b)
	if s.moment != scenario.Competing {
		s.moment = scenario.AfterOwn
	}
	err := s.applyStrategy(now, out)
	if len(s.private) > 0 {
		s.recordDeviation(s.deed)
	}
	return err
}

// onPublicBlock is called when the node knows a block that other nodes may have.
func (s *selfish) onPublicBlock(now chain.Time, id chain.Hash, out *node.Outcome) error {
	e, known := s.Entry(id)
	if !known || !e.State.Beats(s.public) || s.isOnOwnBranch(id, e.State.Height) {
		return nil
	}
	s.public, s.moment = e.State, scenario.AfterHonest
	for s.fork = min(s.own.Height, s.public.Height); s.fork > 0; s.fork-- {
		if common, known := s.Ancestor(id, s.fork); !known || s.isOnOwnBranch(common, s.fork) {
			break
		}
	}
	return s.applyStrategy(now, out)
}

// isOnOwnBranch reports whether a block is on the branch on which the node mines.
func (s *selfish) isOnOwnBranch(id chain.Hash, height uint64) bool {
	own, known := s.Ancestor(s.own.ID, height)
	return known && own == id
}

// lead returns the number of blocks by which the private branch is longer than the public chain.
func (s *selfish) lead() int {
	lead := int(s.own.Height) - int(s.public.Height)
	switch {
	case s.own.Beats(s.public):
		return max(lead, 1)
	case s.public.Beats(s.own):
		return min(lead, -1)
	}
	return 0
}

// applyStrategy makes the move that the strategy prescribes for the current state, if it is possible.
func (s *selfish) applyStrategy(now chain.Time, out *node.Outcome) error {
	lead, honest := s.lead(), int(s.public.Height-s.fork)
	switch s.strategy.Move(lead, honest, s.moment) {
	case scenario.Adopt:
		if honest > 0 && lead <= 0 {
			s.private, s.own, s.fork, s.moment = nil, s.public, s.public.Height, scenario.AfterOwn
			switched, err := s.Prefer(now, s.public.ID) // after a tie, the node would stay on its own branch
			out.Moved, out.Ask = out.Moved || switched.Moved, append(out.Ask, switched.Ask...)
			return err
		}
	case scenario.Override:
		if lead > 0 {
			s.public = s.publishWithheldUpTo(s.public.Height+1, out)
			s.fork, s.moment = s.public.Height, scenario.AfterOwn
		}
	case scenario.Match:
		if honest > 0 && lead >= 0 && s.moment == scenario.AfterHonest {
			s.publishWithheldUpTo(s.public.Height, out)
			s.moment = scenario.Competing
		}
	}
	return nil
}

// publishWithheldUpTo announces the withheld blocks up to the given height. It returns the state after the last one.
func (s *selfish) publishWithheldUpTo(height uint64, out *node.Outcome) (last chain.State) {
	for len(s.private) > 0 && s.private[0].Block().Coinbase.Height <= height {
		out.Announce = append(out.Announce, s.private[0].Announce())
		e, _ := s.Entry(s.private[0].ID())
		last, s.private = e.State, s.private[1:]
	}
	return last
}

func (s *selfish) end(chain.Time) (out node.Outcome, _ error) {
	s.publishWithheldUpTo(s.own.Height, &out)
	return out, nil
}
