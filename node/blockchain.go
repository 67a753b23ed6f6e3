package node

import "cairn/chain"

// A blockchain holds the tree of all known blocks, and decides which of its branches is the best chain. Only its
// methods move the tip. It knows no peers, so it does not matter where a block comes from.
//
// A fork resolves in five steps:
//
//  1. addHeader adds each block of the other branch to the tree. The entry records the total work of its branch.
//  2. addBody adds the block's transactions. Once no earlier body is missing, the block is a candidate for the tip.
//  3. activateBestChain takes the heaviest candidate that beats the tip (blockchain_forkchoice.go).
//  4. planReorg disconnects the old branch and connects the new one, in memory (blockchain_reorg.go). Only now are the
//     new blocks checked against the coins. If one breaks a rule, markInvalid condemns it, and step 3 is repeated.
//  5. commitReorg writes the plan to the store, moves the tip, and returns the old branch's payments to the mempool.
//
// A block that extends the tip takes the same steps, with nothing to disconnect. Validators and the user can override
// step 3 (blockchain_final.go, blockchain_invalidate.go). A very long reorg takes steps 4 and 5 in several commits
// (blockchain_longreorg.go).
//
// Other types may read the fields, but change them only through the methods above, and through start, finalize,
// invalidate, reconsider, prefer, chooseAmongStored, recoverMissedBranch, runPostponedReorg, makeRoomForHeaders,
// discardIfTooFarBehind and setRandomTies.
//
// Between two calls of a Node, these invariants hold:
//
//   - The tip is the store's tip. It is complete and valid, and it descends from the final block.
//   - The ancestors of a complete block are complete, and every complete block is stored.
//   - The blocks of the best chain have passed all rules. A side branch may never have been checked against the coins.
//   - There are no candidates, unless start has postponed a long reorg.
//   - The mempool is valid on top of the tip.
type blockchain struct {
	// These fields are used for every incoming block, and must stay adjacent: see Node.
	p           *chain.Params
	tip         *entry      // always the entry in the tree's memory, never a copy
	final       *finalBlock // nil until finalize is first called
	tree        tree
	store       Store
	shared      Shared // the store, if several nodes in this process share it; otherwise nil
	payments    *payments
	side        sideBlocks
	candidates  []*entry                     // complete entries that may become the tip
	seq         uint64                       // number of entries that have become complete since the start
	randomTies  bool                         // see chain.Params.RandomTies
	connected   struct{ blocks, txs uint64 } // number of blocks, and of transactions in them, connected since the start
	window      uint64                       // see Config.Window
	prunedBelow uint64                       // height below which entries have been removed from memory
	maxEntries  int                          // maximum number of entries in memory
	limits      *limits
	long        longReorg

	listener    chainListener
	tieSeed     uint64 // see Config.TieSeed
	reorgs      reorgLog
	invalidated map[chain.Hash]bool // blocks that the user invalidated
	lastInvalid *InvalidBlock       // nil until a block breaks a rule
}

// A chainListener is notified of changes to a blockchain while they happen. It must not change the blockchain.
type chainListener interface {
	blockCondemned(*entry) // the block is invalid, so its body is no longer needed
	blockRemoved(*entry)   // the block is about to leave the tree, and is not stored
	tipLostWork()          // the new tip has less work than the old one
	// a reorg has disconnected the branch that ends at oldTip
	branchAbandoned(now chain.Time, oldTip chain.CheckedAnnouncement, out *Outcome)
}

// newBlockchain returns a blockchain that has no tip until start is called.
func newBlockchain(cfg *Config, payments *payments, listener chainListener) blockchain {
	bc := blockchain{
		p: cfg.Params, tree: newTree(cfg.Store, cfg.Skips), store: cfg.Store, payments: payments, listener: listener,
		randomTies: cfg.Params.RandomTies, tieSeed: cfg.TieSeed,
		window: cfg.Window, maxEntries: cfg.limits.entries, limits: cfg.limits,
		reorgs: reorgLog{maxReorgs: cfg.Reorgs, maxFates: cfg.Fates},
	}
	bc.shared, _ = cfg.Store.(Shared)
	bc.long.isolator, _ = cfg.Store.(Isolator)
	return bc
}

// best returns the state at the tip.
func (bc *blockchain) best() chain.State { return bc.tip.State }

func (bc *blockchain) tipEntry() *entry { return bc.tip }

// addHeader returns the tree entry for h. If the header is new, addHeader validates it and adds it to the tree. The
// error is either a reason to refuse the header or an internal error. The caller has checked the proof of work.
// allowWeak says whether to accept a header whose branch is too far behind the best chain.
func (bc *blockchain) addHeader(now chain.Time, h chain.Header, id chain.Hash, allowWeak bool) (e *entry, isNew bool, err error) {
	parent, e, err := bc.tree.findWithParent(h, id)
	if err != nil || e != nil {
		return e, false, err
	}
	if e, err = bc.validateHeader(now, parent, h, id, allowWeak); err != nil {
		return nil, false, err
	}
	if !bc.makeRoomForHeader(e) {
		return nil, false, ErrFull
	}
	bc.tree.put(e)
	return e, true, nil
}

// validateHeader validates h as a child of parent, which is nil if it is unknown. It returns a new entry, but does not
// add it to the tree.
func (bc *blockchain) validateHeader(now chain.Time, parent *entry, h chain.Header, id chain.Hash, allowWeak bool) (*entry, error) {
	if parent == nil {
		return nil, ErrOrphan
	}
	if !parent.valid() {
		// The sender is not at fault: a node cannot know that the parent is invalid until it has the bodies.
		return nil, &chain.RuleError{Kind: chain.BadParent, Detail: "builds on an invalid block"}
	}
	connected, err := bc.connectHeader(parent, h, id)
	if err != nil {
		return nil, err
	}
	e := newEntry(connected)
	switch {
	case !allowWeak && bc.tooFarBehind(e):
		return nil, ErrWeak
	case !bc.isHeaderTimeAllowed(now, h):
		return nil, ErrFuture
	}
	return e, nil
}

// connectHeader checks h against the state of its parent, and returns its Entry. If another node in this process has
// connected the block, both share the same Entry to save memory.
func (bc *blockchain) connectHeader(parent *entry, h chain.Header, id chain.Hash) (*Entry, error) {
	if step := bc.sharedConnectStep(id); step != nil {
		return &step.Entries[0], nil
	}
	state, err := chain.ConnectHeaderWithID(bc.p, parent.State, h, id)
	return &Entry{Header: h, State: state}, err
}

// sharedConnectStep returns the step with which another node in this process has connected the block. It returns nil
// if no other node has connected it.
func (bc *blockchain) sharedConnectStep(id chain.Hash) *Step {
	if bc.shared == nil {
		return nil
	}
	return bc.shared.Connected(id)
}

// tooFarBehind reports whether a branch has so much less work than the best chain that honest miners would not extend
// it. Without this limit, peers could fill our memory with cheap blocks, because blocks near the genesis need little
// work.
func (bc *blockchain) tooFarBehind(e *entry) bool {
	if !bc.tip.heavier(e) {
		return false
	}
	behind := bc.tip.State.Work.Minus(e.State.Work)
	return behind.Cmp(bc.tip.State.Bits.Work().Times(maxBehind)) > 0
}

// isHeaderTimeAllowed reports whether a header's timestamp is not too far ahead of our clock.
func (bc *blockchain) isHeaderTimeAllowed(now chain.Time, h chain.Header) bool {
	return int64(h.Time) <= now.Seconds()+bc.p.Ahead
}

// addBody keeps the body of a block in memory, which may complete its branch. It returns false if there is no room for
// the body. wanted says whether the node has decided to request it. After one or more calls, activateBestChain must be
// called.
func (bc *blockchain) addBody(e *entry, b *chain.CheckedBlock, wanted bool) (added bool, err error) {
	if full, err := bc.noRoomForBody(e, b, wanted); err != nil || full {
		return false, err
	}
	bc.tree.holdBody(e, b)
	return true, bc.markBranchComplete(e)
}

// noRoomForBody reports whether there is no room for a body. If an earlier body of the branch is missing, this depends
// on the total size of the bodies in memory. Otherwise, it depends on the total size of the stored side branches, but
// there is always room for a block that the node has decided to request, or that has more work than the tip.
func (bc *blockchain) noRoomForBody(e *entry, b *chain.CheckedBlock, wanted bool) (bool, error) {
	parent, err := bc.tree.requireEntry(e.parentID())
	if err != nil {
		return false, err
	}
	if parent.hasAllBodies() {
		return bc.side.isFull() && !wanted && !e.heavier(bc.tip), nil
	}
	return !bc.tree.canHold(b), nil
}

// markBranchComplete marks e as complete if its body has arrived and its parent is complete, and then does the same for
// its descendants. Each of these blocks becomes a candidate for the tip, which the fork choice considers.
func (bc *blockchain) markBranchComplete(e *entry) error {
	var room [8]*entry // space for the usual number of entries, to avoid an allocation
	queue := append(room[:0], e)
	for len(queue) > 0 {
		e, queue = queue[0], queue[1:]
		parent, err := bc.tree.requireEntry(e.parentID())
		if err != nil {
			return err
		}
		if e.Status != HeaderOnly || e.body == nil || !parent.hasAllBodies() {
			continue
		}
		bc.seq++
		e.Status, e.seq = Complete, bc.seq
		bc.tree.updateHeadMembership(e)
		bc.side.queueComplete(e)
		bc.candidates = append(bc.candidates, e)
		queue = append(queue, e.children...)
	}
	return nil
}
