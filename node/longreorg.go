package node

import (
	"cmp"
	"errors"
	"fmt"

	"cairn/chain"
)

// A reorg that is too long for one commit is a transaction of many commits, which are called strides. The node first
// moves the store to the new tip, then updates the mempool, and only then changes its own tip. Until then, an Isolator
// shows the old chain to all readers. If a block is invalid or the program crashes, the store returns to the old tip.
//
// During the reorg, queries report that the node is behind, and all other work waits.
//
// After a crash, the next start returns to the old tip before it answers queries, and then repeats the reorg. This
// takes longer than continuing it, but needs no second way to return the payments. Until then, `cairn db export` writes
// the old chain.
//
// The log of reorgs lists at most 10,000 blocks of each branch, and the fates of the last batch's payments. To find the
// other blocks, a reader walks back from each tip to the common ancestor; the RPC method getbranch does that.

// Isolator is a Store that lets a node reorganise at any depth in bounded memory. With other stores, the node reads
// both branches into memory, and writes them in one commit.
type Isolator interface {
	// BeginReorg records the reorg durably; the driver must pass it to New in Config.Interrupted until EndReorg has
	// returned. Until EndReorg, readers other than the current call of the node must not see further commits.
	BeginReorg(PendingReorg) error
	// Yield is called regularly during a reorg. In Yield and in Commit, the driver may call those methods of the node
	// that change nothing, and the store must then answer their reads as it would have before BeginReorg.
	Yield() error
	// EndReorg shows the commits to all readers, saves the mempool and the result of TakeRescued, and then deletes the
	// record of the reorg. It is also called without BeginReorg, to delete the record of Config.Interrupted.
	EndReorg() error
}

// PendingReorg names the tips before and after a long reorg.
type PendingReorg struct{ From, To chain.Hash }

// reorgState says whether a long reorg is under way.
type reorgState uint8

const (
	noReorg        reorgState = iota
	reorgPostponed            // New has left the fork choice to the first Tick
	reorgRunning              // the store's tip may differ from the node's
)

// longReorg is the state of a node's long reorgs.
type longReorg struct {
	isolator Isolator // the store, if it supports long reorgs; otherwise nil
	state    reorgState
	target   uint64   // height of the new tip, unless the state is noReorg
	progress Progress // only for display

	shown   *unconfirmed      // what queries see while the reorg updates the mempool; otherwise nil
	rescued []chain.CheckedTx // result of the next call of TakeRescued
}

// enter changes the state, and restarts the progress.
func (l *longReorg) enter(state reorgState, target *entry) {
	l.state, l.target = state, target.State.Height
	l.progress = Progress{Phase: PhaseSwitch, Height: l.target, Target: l.target, Total: 1}
}

func (l *longReorg) begin(tip, target *entry) error {
	if err := l.isolator.BeginReorg(PendingReorg{From: tip.id(), To: target.id()}); err != nil {
		return fmt.Errorf("begin a long reorg: %w", err)
	}
	l.enter(reorgRunning, target)
	return nil
}

func (l *longReorg) end() error {
	l.state, l.shown = noReorg, nil
	if err := l.isolator.EndReorg(); err != nil {
		return fmt.Errorf("end a long reorg: %w", err)
	}
	return nil
}

// errLong is returned by planReorg for a reorg that needs several commits, or that disconnects old payments.
var errLong = errors.New("the reorg is too long for one commit")

// reorgInStrides is like moveTip, for a long reorg.
func (n *Node) reorgInStrides(now chain.Time, target *entry, out *Outcome) (moved bool, err error) {
	if err := n.storeSideAndInvalidBlocks(); err != nil {
		return false, err
	}
	if err := n.long.begin(n.tip, target); err != nil {
		return false, err
	}
	if moved, err = n.followRoute(now, target, out); err != nil {
		return false, err
	}
	return moved, n.long.end()
}

// followRoute moves the store, the mempool and the tip to target. If a block on the way is invalid, it marks that block
// and leaves all three unchanged.
func (n *Node) followRoute(now chain.Time, target *entry, out *Outcome) (moved bool, err error) {
	r, err := n.findRoute(n.tip, target)
	if err != nil {
		return false, err
	}
	n.long.progress.Total = max(1, (storeEffort+1)*r.length())
	switch bad := r.up.invalid; {
	case bad == nil:
	case bad.Status == Condemned: // a crash has interrupted the marking of its descendants
		return false, n.condemnDescendants(r, bad, &chain.RuleError{Kind: chain.BadParent, Detail: "already marked as invalid"})
	default:
		n.markInvalidated(n.tree.oldestAncestorInMemory(target, bad.State.Height))
		return false, nil
	}
	s := n.newStride(n.tip)
	err = s.follow(r)
	if rule, broken := errors.AsType[*chain.RuleError](err); broken {
		return false, n.abandonRoute(r, s, rule)
	}
	if err != nil {
		return false, err
	}
	return true, n.completeLongReorg(now, r, out)
}

// abandonRoute returns the store to the tip after a stride has found an invalid block, and marks that block and its
// descendants.
func (n *Node) abandonRoute(r route, s *stride, why error) error {
	if err := n.restoreStore(s.tip, n.tip); err != nil {
		return err
	}
	parent, err := n.tree.requireEntry(s.checking.parentID())
	if err != nil {
		return err
	}
	if parent.State.Beats(n.tip.State) { // it may have left the memory, and with it the candidates
		n.candidates = append(n.candidates, n.tree.keep(parent))
	}
	n.markInvalid(s.checking, why)
	if err := n.storeSideAndInvalidBlocks(); err != nil {
		return err
	}
	return n.condemnDescendants(r, s.checking, why)
}

// restoreStore moves the store from the block at which it is to a block that has been the tip before.
func (n *Node) restoreStore(at, tip *entry) error {
	back, err := n.findRoute(at, tip)
	if err == nil {
		err = n.newStride(at).follow(back)
	}
	if err != nil {
		return fmt.Errorf("return to block %v: %w", tip.id(), err)
	}
	return nil
}

// condemnDescendants marks the blocks after bad on the route's new branch as invalid, one stride at a time.
func (n *Node) condemnDescendants(r route, bad *entry, why error) error {
	bytes := 0
	err := n.climb(r.fork, r.up, func(e *entry) error {
		if e.State.Height <= bad.State.Height || e.Status == Condemned {
			return nil
		}
		b, err := n.tree.body(e)
		if err != nil {
			return fmt.Errorf("mark block %v as invalid: %w", e.id(), err)
		}
		n.condemn(e, why)
		if bytes += b.Size(); !n.limits.fillsStride(len(n.side.invalid), bytes) {
			return nil
		}
		bytes = 0
		return n.storeSideAndInvalidBlocks()
	})
	if err != nil {
		return err
	}
	return n.storeSideAndInvalidBlocks()
}

// rollBack returns the store to the tip that it had before a crash interrupted a long reorg. It ignores blocks that the
// store has lost since then, for example in a repair.
func (n *Node) rollBack(p PendingReorg) error {
	from, err := n.tree.get(p.From)
	if err != nil {
		return err
	}
	if from != nil && from.hasAllBodies() {
		n.long.enter(reorgRunning, from)
		if err := n.restoreStore(n.tip, from); err != nil {
			return err
		}
		n.tip = n.tree.keep(from)
	}
	to, err := n.tree.get(p.To)
	if to != nil && to.State.Beats(n.tip.State) {
		n.tree.keep(to) // the fork choice considers only entries in memory
	}
	return err
}

// postponeLongReorg reports whether New must leave the fork choice to the first Tick. By then, the driver answers
// queries, and has restored the mempool.
func (n *Node) postponeLongReorg() bool {
	if n.long.isolator == nil {
		return false
	}
	best := cmp.Or(n.heaviestCandidate(), n.tip)
	if n.cfg.Interrupted == nil {
		if _, _, err := n.planReorg(best); !errors.Is(err, errLong) { // the fork choice will meet any other error again
			return false
		}
	}
	n.long.enter(reorgPostponed, best)
	return true
}

// runPostponedReorg applies the fork choice if New has postponed that.
func (n *Node) runPostponedReorg(now chain.Time, out *Outcome) error {
	if n.long.state != reorgPostponed {
		return nil
	}
	if err := n.activateBestChain(now, out); err != nil || n.long.state != reorgPostponed {
		return err
	}
	return n.long.end() // the reorg was short after all, so the record of the interrupted one is still there
}

// storeEffort is how many times as long it takes to move the store by a block as to update the mempool for it.
const storeEffort = 4

// A stride collects the steps of a long reorg for the next commit.
type stride struct {
	n        *Node
	tip      *entry // tip of the store
	last     *entry // tip of the store once the steps are committed
	checking *entry // block that was planned last; if follow returns a rule error, it is the invalid one
	plan     reorgPlan
	coins    chain.Overlay
}

func (n *Node) newStride(tip *entry) *stride { return &stride{n: n, tip: tip, last: tip} }

// follow moves the store along a route.
func (s *stride) follow(r route) error {
	for e := r.down.end; e.id() != r.fork.id(); {
		if err := s.n.planBlockDisconnect(&s.plan, e, &s.coins); err != nil {
			return err
		}
		parent, err := s.n.tree.requireEntry(e.parentID())
		if err != nil {
			return err
		}
		if err := s.reach(parent); err != nil {
			return err
		}
		e = parent
	}
	if err := s.n.climb(r.fork, r.up, s.connect); err != nil {
		return err
	}
	return s.commit()
}

func (s *stride) connect(e *entry) error {
	s.checking = e
	if err := s.n.planCheckedConnect(&s.plan, s.last, e, &s.coins); err != nil {
		return err
	}
	s.n.tree.noteChild(e)
	return s.reach(e)
}

// reach records that the last planned step leads to e, and commits the stride if it is full.
func (s *stride) reach(e *entry) error {
	s.last = e
	s.n.long.progress.advance(storeEffort)
	if !s.n.limits.fillsStride(len(s.plan.steps), s.plan.loaded) {
		return nil
	}
	return s.commit()
}

// commit writes the planned steps. A crash leaves a valid chain somewhere on the route, which New rolls back.
func (s *stride) commit() error {
	if len(s.plan.steps) == 0 {
		return nil
	}
	if err := s.n.cfg.Store.Commit(s.plan.steps...); err != nil {
		return fmt.Errorf("commit %d blocks of a long reorg: %w", len(s.plan.steps), err)
	}
	s.n.side.countMoves(s.plan.steps)
	s.tip, s.plan, s.coins = s.last, reorgPlan{}, chain.Overlay{}
	return nil
}
