package node

import "cairn/chain"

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
func (n *Node) findRoute(from, to *entry) (route, error) {
	r := route{down: branch{end: from}, up: branch{end: to}}
	// The walks cache skips, so that later searches for ancestors on these branches are fast.
	down, up := n.tree.newWalk(from, 0), n.tree.newWalk(to, 0)
	for down.at.id() != up.at.id() {
		higher, b := down, &r.down
		if up.at.State.Height > down.at.State.Height {
			higher, b = up, &r.up
		}
		if err := n.addToBranch(b, higher.at); err != nil {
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
func (n *Node) addToBranch(b *branch, e *entry) error {
	if !e.valid() {
		b.invalid = e
	}
	if len(b.stops) > 0 && e.State.Height%n.limits.stride != 0 {
		return nil
	}
	b.stops = append(b.stops, e.id())
	return n.yield()
}

// length returns the number of blocks on both branches.
func (r *route) length() uint64 {
	return r.down.end.State.Height + r.up.end.State.Height - 2*r.fork.State.Height
}

// climb calls visit for each block of a branch, oldest first, until visit returns an error. It yields after each
// stride.
func (n *Node) climb(fork *entry, b branch, visit func(*entry) error) error {
	below := fork
	for i := len(b.stops) - 1; i >= 0; i-- {
		stop, err := n.tree.requireEntry(b.stops[i])
		if err != nil {
			return err
		}
		part, err := n.tree.entriesBetween(below, stop)
		if err != nil {
			return err
		}
		for _, e := range part {
			if err := visit(e); err != nil {
				return err
			}
		}
		if err := n.yield(); err != nil {
			return err
		}
		below = stop
	}
	return nil
}
