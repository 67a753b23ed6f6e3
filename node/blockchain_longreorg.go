package node

import (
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

// longReorg is the state of a blockchain's long reorgs.
type longReorg struct {
	isolator Isolator // the store, if it supports long reorgs; otherwise nil
	state    reorgState
	progress Progress // its Target is the height of the new tip, unless the state is noReorg
}

// enter changes the state, and restarts the progress.
func (l *longReorg) enter(state reorgState, target *entry) {
	l.state = state
	l.progress = Progress{Phase: PhaseSwitch, Height: target.State.Height, Target: target.State.Height, Total: 1}
}

func (l *longReorg) begin(tip, target *entry) error {
	if err := l.isolator.BeginReorg(PendingReorg{From: tip.id(), To: target.id()}); err != nil {
		return fmt.Errorf("begin a long reorg: %w", err)
	}
	l.enter(reorgRunning, target)
	return nil
}

func (l *longReorg) end() error {
	l.state = noReorg
	if err := l.isolator.EndReorg(); err != nil {
		return fmt.Errorf("end a long reorg: %w", err)
	}
	return nil
}

// errLong is returned by planReorg for a reorg that needs several commits, or that disconnects old payments.
var errLong = errors.New("the reorg is too long for one commit")

// reorgInStrides is like moveTip, for a long reorg.
func (bc *blockchain) reorgInStrides(now chain.Time, target *entry, out *Outcome) (moved bool, err error) {
	if err := bc.storeSideAndInvalidBlocks(); err != nil {
		return false, err
	}
	if err := bc.long.begin(bc.tip, target); err != nil {
		return false, err
	}
	if moved, err = bc.followRoute(now, target, out); err != nil {
		return false, err
	}
	return moved, bc.long.end()
}

// followRoute moves the store, the mempool and the tip to target. If a block on the way is invalid, it marks that block
// and leaves all three unchanged.
func (bc *blockchain) followRoute(now chain.Time, target *entry, out *Outcome) (moved bool, err error) {
	r, err := bc.findRoute(bc.tip, target)
	if err != nil {
		return false, err
	}
	bc.long.progress.Total = max(1, (storeEffort+1)*r.length())
	switch bad := r.up.invalid; {
	case bad == nil:
	case bad.Status == Condemned: // a crash has interrupted the marking of its descendants
		return false, bc.condemnDescendants(r, bad, &chain.RuleError{Kind: chain.BadParent, Detail: "already marked as invalid"})
	default:
		bc.markInvalidated(bc.tree.oldestAncestorInMemory(target, bad.State.Height))
		return false, nil
	}
	s := bc.newStride(bc.tip)
	err = s.follow(r)
	if rule, broken := errors.AsType[*chain.RuleError](err); broken {
		return false, bc.abandonRoute(r, s, rule)
	}
	if err != nil {
		return false, err
	}
	return true, bc.completeLongReorg(now, r, out)
}

// completeLongReorg updates the mempool and the tip once the store has reached the end of a route.
func (bc *blockchain) completeLongReorg(now chain.Time, r route, out *Outcome) error {
	reorg := Reorg{Time: now, From: bc.tip.State, To: r.up.end.State, Fork: r.fork.State}
	lastBatch, err := bc.payments.followLongReorg(&reorg, bc.bodiesOnRoute(r, &reorg))
	if err != nil {
		return err
	}
	if reorg.Undone, err = bc.tree.newestIDs(bc.tip, min(reorg.Depth(), bc.limits.listed)); err != nil {
		return err
	}
	from := bc.tip
	bc.tip = bc.tree.keep(r.up.end)
	bc.prunedBelow = min(bc.prunedBelow, bc.windowStart())
	if reorg.Fates, err = bc.payments.endLongReorg(now, lastBatch, out); err != nil {
		return err
	}
	out.Moved, out.Fees = true, true
	var abandoned chain.CheckedBlock
	if reorg.Depth() > 0 {
		if abandoned, err = bc.tree.body(from); err != nil {
			return fmt.Errorf("announce block %v: %w", from.id(), err)
		}
	}
	bc.afterTipMoved(&reorg, &abandoned, out)
	return nil
}

// bodiesOnRoute gives the payments access to both branches of a route. While they read the new branch, it counts its
// blocks as connected, and lists them in reorg.
func (bc *blockchain) bodiesOnRoute(r route, reorg *Reorg) routeBodies {
	return routeBodies{
		eachUndone: func(visit bodyVisitor) error { return bc.climbBodies(r.fork, r.down, visit) },
		eachApplied: func(visit bodyVisitor) error {
			return bc.climbBodies(r.fork, r.up, func(b chain.CheckedBlock) error {
				bc.countConnected(&b)
				if len(reorg.Applied) < bc.limits.listed {
					reorg.Applied = append(reorg.Applied, b.ID())
				}
				return visit(b)
			})
		},
		shallowPayments: func() (map[chain.Hash]bool, error) { return bc.shallowPayments(r) },
	}
}

// yield lets the driver answer queries. Like the chain that they see, the mempool is that from before the long reorg.
func (bc *blockchain) yield() error { return bc.payments.withOldMempool(bc.long.isolator.Yield) }

// abandonRoute returns the store to the tip after a stride has found an invalid block, and marks that block and its
// descendants.
func (bc *blockchain) abandonRoute(r route, s *stride, why error) error {
	if err := bc.restoreStore(s.tip, bc.tip); err != nil {
		return err
	}
	parent, err := bc.tree.requireEntry(s.checking.parentID())
	if err != nil {
		return err
	}
	if parent.State.Beats(bc.tip.State) { // it may have left the memory, and with it the candidates
		bc.candidates = append(bc.candidates, bc.tree.keep(parent))
	}
	bc.markInvalid(s.checking, why)
	if err := bc.storeSideAndInvalidBlocks(); err != nil {
		return err
	}
	return bc.condemnDescendants(r, s.checking, why)
}

// restoreStore moves the store from the block at which it is to a block that has been the tip before.
func (bc *blockchain) restoreStore(at, tip *entry) error {
	back, err := bc.findRoute(at, tip)
	if err == nil {
		err = bc.newStride(at).follow(back)
	}
	if err != nil {
		return fmt.Errorf("return to block %v: %w", tip.id(), err)
	}
	return nil
}

// condemnDescendants marks the blocks after bad on the route's new branch as invalid, one stride at a time.
func (bc *blockchain) condemnDescendants(r route, bad *entry, why error) error {
	bytes := 0
	err := bc.climb(r.fork, r.up, func(e *entry) error {
		if e.State.Height <= bad.State.Height || e.Status == Condemned {
			return nil
		}
		b, err := bc.tree.body(e)
		if err != nil {
			return fmt.Errorf("mark block %v as invalid: %w", e.id(), err)
		}
		bc.condemn(e, why)
		if bytes += b.Size(); !bc.limits.fillsStride(len(bc.side.invalid), bytes) {
			return nil
		}
		bytes = 0
		return bc.storeSideAndInvalidBlocks()
	})
	if err != nil {
		return err
	}
	return bc.storeSideAndInvalidBlocks()
}
