package node

import "cairn/chain"

// markInvalid marks e and its descendants as permanently invalid. In the store, it marks only e and those descendants
// that are already stored. The others would be rejected anyway, because they build on e.
func (bc *blockchain) markInvalid(e *entry, why error) {
	bc.lastInvalid = &InvalidBlock{ID: e.id(), Height: e.State.Height, Why: why}
	bc.condemn(e, why)
}

// condemn is like markInvalid, for a block that may merely descend from the one that breaks the rule.
func (bc *blockchain) condemn(e *entry, why error) {
	bc.side.queueInvalid(e)
	bc.tree.hasInvalidBranches = true
	queue := []*entry{e}
	for len(queue) > 0 {
		d := queue[0]
		queue = append(queue[1:], d.children...)
		if d.stored && d != e {
			bc.side.queueInvalid(d)
		}
		d.Status, d.reason = Condemned, why
		bc.tree.dropBody(d)
		bc.tree.updateHeadMembership(d)
		bc.listener.blockCondemned(d)
	}
	if parent := bc.tree.m[e.parentID()]; parent != nil {
		bc.tree.updateHeadMembership(parent) // the parent may now be the head of a branch that is still worth following
	}
}

// InvalidBlock is the first block of a branch that the node rejects.
type InvalidBlock struct {
	ID     chain.Hash
	Height uint64
	// Why is the rule that the block breaks, or ErrRuledOut if the user invalidated it. The store keeps no reasons, so it
	// is nil for a block that was found invalid before the node started.
	Why error
}

// firstInvalid returns the first invalid block on the branch that ends at id, or nil if none is known.
func (bc *blockchain) firstInvalid(id chain.Hash) *InvalidBlock {
	var first *entry
	for {
		e := bc.tree.lookUp(id)
		if e == nil || e.valid() {
			break
		}
		first, id = e, e.parentID()
	}
	switch {
	case first == nil:
		return nil
	case bc.lastInvalid != nil && bc.lastInvalid.ID == first.id(): // the entry may have left the memory with its reason
		return bc.lastInvalid
	case first.Status != Condemned:
		return &InvalidBlock{ID: first.id(), Height: first.State.Height, Why: ErrRuledOut}
	}
	return &InvalidBlock{ID: first.id(), Height: first.State.Height, Why: first.reason}
}
