package conflicts

import (
	"errors"
	"math"
	"slices"
	"sync/atomic"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/txstate"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/store"
)

// A Finder searches in a snapshot of the store, and in the node's memory. Its methods wait for the event loop.
type Finder struct {
	params   *chain.Params
	loop     *eventloop.Loop
	peerTips func(eventloop.View) []chain.Hash
	idle     *atomic.Pointer[sharedSearch] // nil while it is in use
}

// NewFinder returns a Finder. peerTips returns the tips that other nodes follow.
func NewFinder(p *chain.Params, loop *eventloop.Loop, peerTips func(eventloop.View) []chain.Hash) Finder {
	return Finder{params: p, loop: loop, peerTips: peerTips, idle: new(atomic.Pointer[sharedSearch])}
}

// Search finds the blocks that contain a given transaction, and those that exclude it. A branch that excludes an
// ancestor excludes the transaction as well, so the search covers the ancestors that some branch lacks. It uses a
// single snapshot of the store, and is limited by a txstate.Budget. It ends much earlier once the verdict is known.
type Search struct {
	// The result. Of the conflicts and rewards, it has only those that decide on one of the searched branches.
	Where converge.Where

	ledger *cutoff
	branches

	seen  map[chain.Hash]bool // the transaction and the ancestors that have been reached
	live  []chain.Hash        // those on our best chain or in the mempool that are not examined yet
	found exclusions

	isCut           bool // whether a limit has ended the search, so that exclusions may be missing
	coversOwnBranch bool // whether it has examined all ancestors that could exclude the transaction from our own branch
}

// branches describes the branches that a search covers.
type branches struct {
	own    chain.Hash          // our tip
	tips   map[chain.Hash]bool // our tip, the tips that peers follow, and those that the caller adds
	ends   []chain.Hash        // our tip, and those of the others that our best chain does not contain
	shared uint64              // height up to which the branches of all ends have the same blocks
}

// Find searches the branches that end in our tip, in the tip of a peer, or in one of the tips that the caller adds. If
// the transaction is neither in a block nor in the node's memory, Find returns node.ErrUnknown.
func (f Finder) Find(now *store.Reader, id chain.Hash, also ...chain.Hash) (*Search, error) {
	s := &Search{ledger: &cutoff{ledger: f.newLedger(now)}, seen: map[chain.Hash]bool{}, found: newExclusions()}
	own, err := now.Tip()
	if err != nil {
		return nil, err
	}
	if s.Where.Blocks, err = s.ledger.blocksOf(id); err != nil {
		return nil, err
	}
	isInMemory, err := eventloop.Read(f.loop, func(v eventloop.View) bool {
		s.branches = branchesOf(v.Chain(), own.State, slices.Concat(also, f.peerTips(v)))
		s.ledger.own = s.own
		s.ledger.open = s.endsWithoutTx(v.Chain())
		return Recall(v, id) != nil
	})
	if err != nil {
		return nil, err
	}
	if len(s.Where.Blocks) == 0 && !isInMemory {
		return nil, node.ErrUnknown
	}
	if err := s.examineAncestry(id); err != nil {
		return nil, err
	}
	s.Where.Conflicts, s.Where.Rewards, err = s.found.deciding(f.loop, s.ends)
	return s, err
}

// branchesOf skips tips whose header is unknown.
func branchesOf(n eventloop.Chain, own chain.State, others []chain.Hash) branches {
	b := branches{own: own.ID, tips: map[chain.Hash]bool{own.ID: true}, ends: []chain.Hash{own.ID}, shared: own.Height}
	for _, tip := range others {
		e, known := n.Entry(tip)
		if !known || b.tips[tip] {
			continue
		}
		b.tips[tip] = true
		if at, ok := n.Ancestor(own.ID, e.State.Height); !ok || at != tip {
			b.ends = append(b.ends, tip)
			b.shared = min(b.shared, own.Height-min(own.Height, uint64(converge.BlockAgainst(n, own.ID, tip))))
		}
	}
	return b
}

// endsWithoutTx returns the ends of the branches that do not contain the transaction.
func (s *Search) endsWithoutTx(n eventloop.Chain) []chain.Hash {
	return slices.DeleteFunc(slices.Clone(s.ends), func(tip chain.Hash) bool { return s.Confirmations(n, tip).Reaches(1) })
}

// Limits of the search among confirmed and waiting transactions, if they only tell depth 0 from -1 on other branches.
const (
	maxLiveTxs   = 128
	maxLiveCoins = 1000
)

// examineAncestry searches depth first, because rewards are at the end of each path, and one of them decides. It begins
// with the ancestors that matter for our own branch, in the order of a txstate.Search, so that both end at the same
// ancestor if the budget does not suffice.
func (s *Search) examineAncestry(id chain.Hash) error {
	if err := s.visit(id); err != nil {
		return err
	}
	if s.isCut {
		return s.searchAgain(id)
	}
	s.coversOwnBranch = true
	s.ledger.open = slices.DeleteFunc(s.ledger.open, func(tip chain.Hash) bool { return tip == s.own })
	switch needed, err := s.verdictNeedsOtherBranches(); {
	case err != nil:
		return err
	case !needed:
		s.ledger.budget.LimitCoins(maxLiveCoins)
		return s.examineNearest(s.live, maxLiveTxs)
	}
	if err := s.examineLive(); err != nil || !s.isCut {
		return err
	}
	return s.searchAgain(id)
}

// verdictNeedsOtherBranches reports whether our branch excludes the transaction, and another one may do so too. It is
// ruled out only if all nodes exclude it, whereas the verdict on any other transaction counts only confirmations.
func (s *Search) verdictNeedsOtherBranches() (bool, error) {
	if len(s.ledger.open) == 0 {
		return false, nil
	}
	conflicts, rewards, err := s.found.deciding(s.ledger.loop, []chain.Hash{s.own})
	return len(conflicts)+len(rewards) > 0, err
}

// examineLive continues the depth-first search among the confirmed and waiting ancestors.
func (s *Search) examineLive() error {
	for len(s.live) > 0 && !s.isCut {
		last := len(s.live) - 1
		id := s.live[last]
		s.live = s.live[:last]
		everywhere, err := s.isOnAllBranches(id)
		if err == nil && !everywhere {
			err = s.examine(id)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// visit examines a transaction, or adds it to s.live.
func (s *Search) visit(id chain.Hash) error {
	if s.seen[id] {
		return nil
	}
	s.seen[id] = true
	place, err := s.ledger.Place(id)
	if err != nil {
		return err
	}
	if place.Confirmed || place.Pooled {
		s.live = append(s.live, id)
		return nil
	}
	return s.examine(id)
}

func (s *Search) isOnAllBranches(id chain.Hash) (bool, error) {
	height, confirmed, err := s.ledger.confirmedAt(id)
	if err != nil || !confirmed {
		return false, err
	}
	if height <= s.shared {
		return true, nil
	}
	where := converge.Where{Blocks: s.ledger.blocks[id]}
	if len(where.Blocks) == 1 {
		return false, nil
	}
	return eventloop.Read(s.ledger.loop, func(v eventloop.View) bool {
		return !slices.ContainsFunc(s.ends, func(tip chain.Hash) bool { return !converge.OfTx(v.Chain(), tip, where).Reaches(1) })
	})
}

// searchAgain follows a search that was cut, because a long ancestry behind one input can hide a rival directly behind
// the next.
func (s *Search) searchAgain(id chain.Hash) error {
	s.ledger.budget = txstate.Budget{}
	s.ledger.dropTxs()
	s.seen = map[chain.Hash]bool{id: true}
	return s.examineNearest([]chain.Hash{id}, math.MaxInt)
}

// examineNearest searches breadth first, and examines at most limit transactions.
func (s *Search) examineNearest(queue []chain.Hash, limit int) error {
	for ; len(queue) > 0; queue = queue[1:] {
		switch everywhere, err := s.isOnAllBranches(queue[0]); {
		case err != nil:
			return err
		case everywhere:
			continue
		case limit == 0, s.ledger.isReached:
			s.isCut = true
			return nil
		}
		limit--
		inputs, err := s.recordExclusions(queue[0])
		if err != nil {
			return err
		}
		for _, in := range inputs {
			if !s.seen[in.Prev.Tx] {
				s.seen[in.Prev.Tx] = true
				queue = append(queue, in.Prev.Tx)
			}
		}
	}
	return nil
}

// examine records the exclusions of a transaction, and visits its parents.
func (s *Search) examine(id chain.Hash) error {
	inputs, err := s.recordExclusions(id)
	if err != nil {
		return err
	}
	for _, in := range inputs {
		if err := s.visit(in.Prev.Tx); err != nil {
			return err
		}
	}
	return nil
}

// recordExclusions records the rivals of a payment, and returns its inputs unless the budget is exceeded. If the
// transaction is a reward, it records that.
func (s *Search) recordExclusions(id chain.Hash) ([]chain.Input, error) {
	tx, err := s.ledger.Examine(id)
	if err == nil && tx == nil {
		return nil, s.found.addReward(s.ledger.ledger, id)
	}
	if err == nil {
		err = s.found.addRivals(s.ledger.ledger, id, tx)
	}
	switch {
	case errors.Is(err, txstate.ErrTooDeep):
		s.isCut = true
		return nil, nil
	case err != nil:
		return nil, err
	}
	return tx.Inputs, nil
}

// Depth returns how deep the transaction is buried below a tip. If the branch neither contains nor excludes it, but the
// search is not complete for the tip, the depth is unknown instead of 0.
func (s *Search) Depth(n eventloop.Chain, tip chain.Hash) converge.Depth {
	d := converge.OfTx(indexed{n, s.ledger.now}, tip, s.Where)
	if d.N == 0 && !s.isCompleteFor(tip) {
		return converge.Depth{}
	}
	return d
}

func (s *Search) isCompleteFor(tip chain.Hash) bool {
	switch {
	case !s.tips[tip]:
		return false
	case slices.Contains(s.ends[1:], tip):
		return !s.isCut
	}
	return s.coversOwnBranch // the tip is on our best chain, which excludes no confirmed or waiting ancestor
}

// Confirmations is like Depth for any tip, and cheaper. It returns 0 also if the branch excludes the transaction.
func (s *Search) Confirmations(n eventloop.Chain, tip chain.Hash) converge.Depth {
	return converge.OfTx(indexed{n, s.ledger.now}, tip, converge.Where{Blocks: s.Where.Blocks})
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
func (idx indexed) Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool) {
	parent, height, complete, ok = idx.Chain.Header(id)
	if complete {
		e, err := idx.now.Entry(id)
		complete = err == nil && e.Status == node.Complete
	}
	return parent, height, complete, ok
}
