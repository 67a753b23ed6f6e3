package conflicts

import (
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/store"
)

// Limits of one conflict search. Honest users hardly ever reach them: a search covers only those ancestors of a
// transaction that some branch does not contain, so it ends at transactions from before the fork.
const (
	maxCoins     = 4096 // maximum number of coins whose spenders are looked up
	maxBodies    = 64   // maximum number of block bodies that are read
	maxConflicts = 256  // maximum number of conflicts that are returned
	atOnce       = 64   // maximum number of transactions that are looked up in a single call to the event loop
)

// A Finder searches in a snapshot of the store, and in the node's memory. Its methods wait for the event loop.
type Finder struct {
	Params   *chain.Params
	Loop     *eventloop.Loop
	PeerTips func(eventloop.View) []chain.Hash // returns the tips that other nodes follow
}

// Search finds the blocks that contain a given transaction, and the blocks that contain a conflicting one. It
// searches all branches, in a single snapshot of the store.
type Search struct {
	loop *eventloop.Loop
	now  *store.Reader
	tips map[chain.Hash]bool // our tip, the tips that peers follow, and those that the caller adds
	ends []chain.Hash        // the tips at which the searched branches end: our tip, and the tips on side branches

	Where converge.Where // the result

	seen   map[chain.Hash]bool // transactions that were already searched
	coins  int
	bodies int
	cut    bool // whether a limit was reached, so that the result may be incomplete
}

// relatedTx is the transaction whose conflicts are searched for, or one of its ancestors.
type relatedTx struct {
	id     chain.Hash
	blocks []chain.Hash // the blocks that contain the transaction
	tx     *chain.Tx    // the transaction itself; nil if it is a coinbase or has not been read from disk
	held   bool         // whether every branch in Search.ends contains the transaction
}

// Find finds the blocks that contain a transaction, and the blocks that contain a conflicting one. It
// searches the branches that end in our tip, in the tip of a peer, or in one of the tips that the caller adds. If the
// transaction is neither in a block nor in the node's memory, Find returns node.ErrUnknown.
func (f Finder) Find(now *store.Reader, id chain.Hash, also ...chain.Hash) (*Search, error) {
	s := &Search{loop: f.Loop, now: now, seen: map[chain.Hash]bool{id: true}, tips: map[chain.Hash]bool{}}
	own, err := now.Tip()
	if err != nil {
		return nil, err
	}
	err = f.Loop.Look(func(v eventloop.View) {
		s.collectBranchTips(v.Chain(), own.State.ID, slices.Concat(also, f.PeerTips(v)))
	})
	if err != nil {
		return nil, err
	}
	first, err := s.locateTxs([]chain.Hash{id})
	if err != nil {
		return nil, err
	}
	if len(first[0].blocks) == 0 && first[0].tx == nil {
		return nil, node.ErrUnknown
	}
	s.Where.Blocks = first[0].blocks
	return s, s.findWithAncestors(first)
}

// collectBranchTips collects the tips of the branches to search. Tips whose header is
// unknown are skipped. Tips on our best chain are not added to s.ends, because that chain is searched anyway.
func (s *Search) collectBranchTips(n eventloop.Chain, own chain.Hash, also []chain.Hash) {
	s.tips[own] = true
	s.ends = append(s.ends, own)
	for _, tip := range also {
		e, known := n.Entry(tip)
		if !known || s.tips[tip] {
			continue
		}
		s.tips[tip] = true
		if at, ok := n.Ancestor(own, e.State.Height); !ok || at != tip {
			s.ends = append(s.ends, tip)
		}
	}
}

// findWithAncestors finds the transactions that conflict with a given transaction or with one of its ancestors.
// Conflicts with ancestors matter because a branch that excludes an ancestor excludes the transaction as well. The
// search ends at ancestors that all known branches contain.
func (s *Search) findWithAncestors(level []relatedTx) error {
	for len(level) > 0 {
		if err := s.loadContestedTxs(level); err != nil {
			return err
		}
		parents, err := s.recordDoubleSpends(level)
		if err != nil || s.cut {
			return err
		}
		if level, err = s.locateTxs(parents); err != nil {
			return err
		}
	}
	return nil
}

// locateTxs looks up transactions by their ids, with the blocks that contain them. It also determines whether each
// transaction is on every branch, or in the mempool.
func (s *Search) locateTxs(ids []chain.Hash) ([]relatedTx, error) {
	txs := make([]relatedTx, len(ids))
	for i, id := range ids {
		blocks, err := s.now.TxBlocks(id)
		if err != nil {
			return nil, err
		}
		txs[i] = relatedTx{id: id, blocks: blocks}
	}
	for part := range slices.Chunk(txs, atOnce) {
		err := s.loop.Look(func(v eventloop.View) {
			for i := range part {
				s.checkOnAllBranches(v, &part[i])
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return txs, nil
}

// checkOnAllBranches determines whether a transaction is on every branch. If no block contains the transaction,
// checkOnAllBranches looks for it in the node's memory instead. It stores the results in k.
func (s *Search) checkOnAllBranches(v eventloop.View, k *relatedTx) {
	if len(k.blocks) > 0 {
		k.held = !slices.ContainsFunc(s.ends, func(tip chain.Hash) bool {
			return converge.OfTx(v.Chain(), tip, converge.Where{Blocks: k.blocks}).N < 1
		})
		return
	}
	k.tx = Recall(v, k.id)
}

// loadContestedTxs loads those transactions from disk that are missing from some branch. It reads each block at most
// once.
func (s *Search) loadContestedTxs(txs []relatedTx) error {
	wanted := map[chain.Hash][]*relatedTx{} // transactions to read, by the first block that contains them
	for i := range txs {
		if k := &txs[i]; !k.held && k.tx == nil && len(k.blocks) > 0 {
			wanted[k.blocks[0]] = append(wanted[k.blocks[0]], k)
		}
	}
	for id, related := range wanted {
		if s.bodies++; s.bodies > maxBodies {
			s.cut = true
			return nil
		}
		b, err := s.now.Body(id)
		if err != nil {
			return err
		}
		for _, t := range b.Txs() {
			if i := slices.IndexFunc(related, func(k *relatedTx) bool { return k.id == t.ID() }); i >= 0 {
				related[i].tx = t.Tx()
			}
		}
	}
	return nil
}

// recordDoubleSpends records which confirmed transactions conflict with the given ones, because they spend the same
// coins. It returns the parents of the given transactions, except for those that have been searched already.
func (s *Search) recordDoubleSpends(level []relatedTx) (parents []chain.Hash, err error) {
	for _, k := range level {
		if k.held {
			continue
		}
		if k.tx == nil {
			if len(k.blocks) > 0 && !s.cut { // after a cut, the transaction may be a payment that was not read
				s.Where.Rewards = append(s.Where.Rewards, k.blocks)
			}
			continue
		}
		for i := range k.tx.Inputs {
			prev := k.tx.Inputs[i].Prev
			if s.coins++; s.coins > maxCoins {
				s.cut = true
			}
			if s.cut {
				return nil, nil
			}
			if err := s.recordRivalSpenders(k.id, prev); err != nil {
				return nil, err
			}
			if !s.seen[prev.Tx] {
				s.seen[prev.Tx] = true
				parents = append(parents, prev.Tx)
			}
		}
	}
	return parents, nil
}

func (s *Search) recordRivalSpenders(id chain.Hash, coin chain.OutPoint) error {
	spenders, err := s.now.Spenders(coin)
	if err != nil {
		return err
	}
	for _, by := range spenders {
		if by == id {
			continue
		}
		blocks, err := s.now.TxBlocks(by)
		if err != nil {
			return err
		}
		for _, b := range blocks {
			if len(s.Where.Conflicts) >= maxConflicts {
				s.cut = true
				return nil
			}
			s.Where.Conflicts = append(s.Where.Conflicts, converge.Conflict{Block: b, By: by})
		}
	}
	return nil
}

// Depth returns how deep the transaction is buried below a tip. If the transaction was not
// found, but the search was incomplete or did not cover the tip, the depth is unknown instead of 0.
func (s *Search) Depth(n eventloop.Chain, tip chain.Hash) converge.Depth {
	d := converge.OfTx(indexed{n, s.now}, tip, s.Where)
	if d.Known && d.N == 0 && (s.cut || !s.tips[tip]) {
		return converge.Depth{}
	}
	return d
}

// Against returns the depth of the transaction's rival below a tip.
func (s *Search) Against(n eventloop.Chain, tip chain.Hash) int64 {
	return converge.TxAgainst(n, tip, s.Where)
}

// indexed is the header tree at the time of the store's snapshot. If the body of a block arrived after the snapshot,
// the block counts as incomplete.
type indexed struct {
	eventloop.Chain
	now *store.Reader
}

// Header implements converge.Tree.
func (t indexed) Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool) {
	parent, height, complete, ok = t.Chain.Header(id)
	if complete {
		e, err := t.now.Entry(id)
		complete = err == nil && e.Status == node.Complete
	}
	return parent, height, complete, ok
}

// Trust treats a tip as searched, so that the depth of a transaction that is not on its branch is 0, and not unknown.
func (s *Search) Trust(tip chain.Hash) { s.tips[tip] = true }
