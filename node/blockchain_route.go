package node

import (
	"fmt"

	"cairn/chain"
)

// A route leads from one stored block to another: down to their last common block, and up from there. Its size in
// memory is one id for each stride.
type route struct {
	fork     *entry
	down, up branch
}

// A branch consists of the blocks after a route's fork, up to and including end.
type branch struct {
	end     *entry
	stops   []chain.Hash // ids that divide the branch into parts of at most one stride, newest first; the first is that of end
	invalid *entry       // lowest block that is known to be invalid, or nil
}

// findRoute returns the route between two complete blocks. It yields after each stride.
func (bc *blockchain) findRoute(from, to *entry) (route, error) {
	r := route{down: branch{end: from}, up: branch{end: to}}
	// The walks cache skips, so that later searches for ancestors on these branches are fast.
	down, up := bc.tree.newWalk(from, 0), bc.tree.newWalk(to, 0)
	for down.at.id() != up.at.id() {
		higher, b := down, &r.down
		if up.at.State.Height > down.at.State.Height {
			higher, b = up, &r.up
		}
		if err := bc.addToBranch(b, higher.at); err != nil {
			return r, err
		}
		if err := higher.stepTo(higher.at.parentID()); err != nil {
			return r, err
		}
	}
	r.fork = down.at
	return r, nil
}

// addToBranch extends a branch downwards by e.
func (bc *blockchain) addToBranch(b *branch, e *entry) error {
	if !e.valid() {
		b.invalid = e
	}
	if len(b.stops) > 0 && e.State.Height%bc.limits.stride != 0 {
		return nil
	}
	b.stops = append(b.stops, e.id())
	return bc.yield()
}

// length returns the number of blocks on both branches.
func (r *route) length() uint64 {
	return r.down.end.State.Height + r.up.end.State.Height - 2*r.fork.State.Height
}

// climb calls visit for each block of a branch, oldest first, until visit returns an error. It yields after each
// stride.
func (bc *blockchain) climb(fork *entry, b branch, visit func(*entry) error) error {
	below := fork
	for i := len(b.stops) - 1; i >= 0; i-- {
		stop, err := bc.tree.requireEntry(b.stops[i])
		if err != nil {
			return err
		}
		part, err := bc.tree.entriesBetween(below, stop)
		if err != nil {
			return err
		}
		for _, e := range part {
			if err := visit(e); err != nil {
				return err
			}
		}
		if err := bc.yield(); err != nil {
			return err
		}
		below = stop
	}
	return nil
}

// climbBodies is like climb, but passes the bodies. It also counts them as progress.
func (bc *blockchain) climbBodies(fork *entry, of branch, visit bodyVisitor) error {
	bytes := 0
	return bc.climb(fork, of, func(e *entry) error {
		b, err := bc.tree.body(e)
		if err != nil {
			return fmt.Errorf("read block %v: %w", e.id(), err)
		}
		bc.long.progress.advance(1)
		if bytes += b.Size(); bytes >= bc.limits.strideBytes {
			bytes = 0
			if err := bc.yield(); err != nil {
				return err
			}
		}
		return visit(b)
	})
}

// shallowPayments returns the payments at the end of a route's new branch. Only another long reorg can disconnect
// deeper ones, and it would rescue them.
func (bc *blockchain) shallowPayments(r route) (map[chain.Hash]bool, error) {
	ids, bytes, e := map[chain.Hash]bool{}, 0, r.up.end
	for range min(bc.limits.settled, int(e.State.Height-r.fork.State.Height)) {
		b, err := bc.tree.body(e)
		if err != nil {
			return nil, fmt.Errorf("read block %v: %w", e.id(), err)
		}
		if bytes += b.Size(); bytes > bc.limits.shortBytes {
			break
		}
		for _, tx := range b.Txs() {
			ids[tx.ID()] = true
		}
		if e, err = bc.tree.requireEntry(e.parentID()); err != nil {
			return nil, err
		}
		if err := bc.yield(); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// storeEffort is how many times as long it takes to move the store by a block as to update the mempool for it.
const storeEffort = 4

// A stride collects the steps of a long reorg for the next commit.
type stride struct {
	bc       *blockchain
	tip      *entry // tip of the store
	last     *entry // tip of the store once the steps are committed
	checking *entry // block that was planned last; if follow returns a rule error, it is the invalid one
	plan     reorgPlan
	coins    chain.Overlay
}

func (bc *blockchain) newStride(tip *entry) *stride { return &stride{bc: bc, tip: tip, last: tip} }

// follow moves the store along a route.
func (s *stride) follow(r route) error {
	for e := r.down.end; e.id() != r.fork.id(); {
		if err := s.bc.planBlockDisconnect(&s.plan, e, &s.coins); err != nil {
			return err
		}
		parent, err := s.bc.tree.requireEntry(e.parentID())
		if err != nil {
			return err
		}
		if err := s.reach(parent); err != nil {
			return err
		}
		e = parent
	}
	if err := s.bc.climb(r.fork, r.up, s.connect); err != nil {
		return err
	}
	return s.commit()
}

func (s *stride) connect(e *entry) error {
	s.checking = e
	if err := s.bc.planCheckedConnect(&s.plan, s.last, e, &s.coins); err != nil {
		return err
	}
	s.bc.tree.noteChild(e)
	return s.reach(e)
}

// reach records that the last planned step leads to e, and commits the stride if it is full.
func (s *stride) reach(e *entry) error {
	s.last = e
	s.bc.long.progress.advance(storeEffort)
	if !s.bc.limits.fillsStride(len(s.plan.steps), s.plan.loaded) {
		return nil
	}
	return s.commit()
}

// commit writes the planned steps. A crash leaves a valid chain somewhere on the route, which New rolls back.
func (s *stride) commit() error {
	if len(s.plan.steps) == 0 {
		return nil
	}
	if err := s.bc.store.Commit(s.plan.steps...); err != nil {
		return fmt.Errorf("commit %d blocks of a long reorg: %w", len(s.plan.steps), err)
	}
	s.bc.side.countMoves(s.plan.steps)
	s.tip, s.plan, s.coins = s.last, reorgPlan{}, chain.Overlay{}
	return nil
}
