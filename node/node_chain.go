package node

import "cairn/chain"

// This file exports the blockchain: first its queries, and then the ways to override its fork choice.

// Err returns the first failed read of the store that a method could not return, such as Entry, Invalid or Ancestor.
// That method has treated the block as unknown, so the driver must discard its result, and stop the node. Tick returns
// this error too.
func (n *Node) Err() error { return n.blockchain.tree.err }

// Best returns the state at the tip of the best chain.
func (n *Node) Best() chain.State { return n.blockchain.tip.State }

// Entry returns the entry of a block on any branch, from memory or from the store.
func (n *Node) Entry(id chain.Hash) (Entry, bool) {
	e := n.blockchain.tree.lookUp(id)
	if e == nil {
		return Entry{}, false
	}
	return e.snapshot(), true
}

// Body returns a block that the store has, or ErrUnknown.
func (n *Node) Body(id chain.Hash) (chain.CheckedBlock, error) { return n.blockchain.store.Body(id) }

// EachID visits the ids that the node has in memory, in no particular order and perhaps repeatedly: those of headers,
// of claimed tips, of the transactions that the mempool has or recalls, and of its users' payments outside the mempool.
func (n *Node) EachID(visit func(chain.Hash)) {
	for id := range n.blockchain.tree.m {
		visit(id)
	}
	for _, c := range n.Claims() {
		visit(c.ID)
	}
	n.payments.pool.EachRecalledID(visit)
	for _, tx := range n.payments.own {
		visit(tx.ID())
	}
}

// Header implements converge.Tree. The result complete says whether the node has the bodies of the block and of all
// its ancestors.
func (n *Node) Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool) {
	e, ok := n.Entry(id)
	return e.Header.Prev, e.State.Height, e.Status == Complete, ok
}

// Invalid reports whether a block breaks a rule or was invalidated by the user, or builds on such a block.
func (n *Node) Invalid(id chain.Hash) bool {
	e := n.blockchain.tree.lookUp(id)
	return e != nil && !e.valid()
}

// HeaderID returns the id of a header. Most tip claims contain the header of our own tip, whose id is already known,
// so HeaderID does not hash that header.
func (n *Node) HeaderID(h *chain.Header) chain.Hash { return headerID(h, n.blockchain.tip) }

// Holds reports whether a block's entry is in memory.
func (n *Node) Holds(id chain.Hash) bool { return n.blockchain.tree.m[id] != nil }

// At returns the id of the block at the given height on the best chain.
func (n *Node) At(height uint64) (chain.Hash, bool) { return n.Ancestor(n.blockchain.tip.id(), height) }

// Ancestor returns the id of the block at the given height on the branch that ends at tip.
func (n *Node) Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool) {
	e := n.blockchain.tree.lookUp(tip)
	if e == nil || e.State.Height < height {
		return chain.Hash{}, false
	}
	if e = n.blockchain.tree.lookUpAncestor(e, height); e == nil {
		return chain.Hash{}, false
	}
	return e.id(), true
}

// TowardFork searches for the last block that a block's branch has in common with the best chain. Its work is bounded:
// if found is false, it returns an ancestor from which the search can continue. The error is ErrUnknown or comes from
// the store.
func (n *Node) TowardFork(id chain.Hash) (at chain.State, found bool, err error) {
	return n.blockchain.tree.towardFork(id)
}

// Leaves returns the tips of all branches in memory. Our tip comes first, followed by the others in descending order
// of work.
func (n *Node) Leaves() []Entry { return n.blockchain.leaves() }

// Since returns how a watcher gets from last, the last block that it has processed, to the tip: which blocks to
// disconnect, and which to connect after that. The parameter most limits the number of blocks to connect; below 1,
// there is no limit. If last is unknown or invalid, or if its branch lacks a body, Since returns ErrUnknown, and the
// watcher must start again from the genesis, which is not part of any Move.
func (n *Node) Since(last chain.Hash, most int) (Move, error) { return n.blockchain.since(last, most) }

// Connected returns the number of blocks connected since the start, and the number of transactions in them, excluding
// coinbases.
func (n *Node) Connected() (blocks, txs uint64) {
	return n.blockchain.connected.blocks, n.blockchain.connected.txs
}

// Downloaded returns the number of blocks, on any branch, that have become complete since the start.
func (n *Node) Downloaded() uint64 { return n.blockchain.seq }

// SideBranchesFull reports whether the node has stored so many blocks beside the best chain since its start that it no
// longer downloads those of lighter branches.
func (n *Node) SideBranchesFull() bool { return n.blockchain.side.isFull() }

// Reorgs returns the reorgs starting with sequence number seq, oldest first, and the number to pass to the next call.
// It omits reorgs that are no longer remembered.
func (n *Node) Reorgs(seq uint64) (list []Reorg, next uint64) {
	return n.blockchain.reorgs.since(seq), n.blockchain.reorgs.stats.Count
}

// ReorgStats returns statistics about the reorgs since the node started.
func (n *Node) ReorgStats() ReorgStats { return n.blockchain.reorgs.stats }

// LastInvalid returns the block that was most recently found to break a rule, or nil. The driver should log it.
func (n *Node) LastInvalid() *InvalidBlock { return n.blockchain.lastInvalid }

// FirstInvalid returns the first invalid block on the branch that ends at id. It returns nil if id is unknown, or not
// known to be invalid.
func (n *Node) FirstInvalid(id chain.Hash) *InvalidBlock { return n.blockchain.firstInvalid(id) }

// Final returns the state at the last final block, which is always on the best chain. Without validators, this is the
// genesis block.
func (n *Node) Final() chain.State {
	if n.blockchain.final == nil {
		return n.p.GenesisState()
	}
	return n.blockchain.final.State
}

// Allowed reports whether the fork choice may follow the branch that ends at the given block, because that branch
// contains the final block. An unknown block is allowed.
func (n *Node) Allowed(id chain.Hash) bool {
	e := n.blockchain.tree.lookUp(id)
	return e == nil || n.blockchain.containsFinalBlock(e)
}

// RuledOut returns the ids of the blocks that were passed to Invalidate, in ascending order.
func (n *Node) RuledOut() (ids []chain.Hash) { return n.blockchain.ruledOut() }

// Finalize makes a block final. The best chain is then the heaviest one that contains it, even if that chain has much
// less work. If the node lacks the block, it starts to download it from the given peer, and the driver must call
// Finalize again until Final returns the block. If the block does not descend from the final block, Outcome.Why is
// ErrConflict. The driver must pass the final block to New in Config.Final at the next start.
func (n *Node) Finalize(now chain.Time, from Peer, id chain.Hash) (out Outcome, err error) {
	pending, err := n.blockchain.finalize(now, id, &out)
	if pending {
		err = n.fetch.requestFinalBlock(now, from, id, &out)
	}
	return out, err
}

// Invalidate marks a block and its descendants as invalid at the user's request, like Bitcoin Core's invalidateblock.
// The best chain is then the heaviest one without them, even if it has much less work. The store keeps the branch, so
// that Reconsider can restore it. The driver must save the result of RuledOut, and pass it to New in Config.RuledOut
// at the next start. If nothing was done, Outcome.Why is ErrUnknown, ErrGenesis, ErrNoBody or ErrFinal.
func (n *Node) Invalidate(now chain.Time, id chain.Hash) (Outcome, error) {
	return n.blockchain.invalidate(now, id)
}

// Reconsider reverses Invalidate for a block, its ancestors and its descendants, and applies the fork choice to all
// stored branches. Blocks that break a rule remain invalid. If nothing was done, Outcome.Why is ErrUnknown or
// ErrCondemned.
func (n *Node) Reconsider(now chain.Time, id chain.Hash) (Outcome, error) {
	out, err := n.blockchain.reconsider(now, id)
	if out.Why == nil {
		n.fetch.resumeHeaderRequests()
	}
	return out, err
}

// Prefer makes the given block the tip, as if it had been received first, unless another branch beats it. This is
// like Bitcoin Core's preciousblock. If the block is unknown, Outcome.Why is ErrUnknown.
func (n *Node) Prefer(now chain.Time, id chain.Hash) (Outcome, error) {
	return n.blockchain.prefer(now, id)
}

// ApplyForkChoice applies the fork choice to all stored branches, whereas New considers only those at the highest
// stored heights. Unlike Reconsider, it leaves invalidated blocks invalid.
func (n *Node) ApplyForkChoice(now chain.Time) (out Outcome, err error) {
	err = n.blockchain.chooseAmongStored(now, n.blockchain.tip, &out)
	return out, err
}

// SetRandomTies overrides chain.Params.RandomTies for this node. It applies to blocks that arrive later.
func (n *Node) SetRandomTies(random bool) { n.blockchain.setRandomTies(random) }
