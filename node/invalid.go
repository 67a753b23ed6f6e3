package node

import "cairn/chain"

// InvalidBlock is the first block of a branch that the node rejects.
type InvalidBlock struct {
	ID     chain.Hash
	Height uint64
	// Why is the rule that the block breaks, or ErrRuledOut if the user invalidated it. The store keeps no reasons, so it
	// is nil for a block that was found invalid before the node started.
	Why error
}

// LastInvalid returns the block that was most recently found to break a rule, or nil. The driver should log it.
func (n *Node) LastInvalid() *InvalidBlock { return n.lastInvalid }

// FirstInvalid returns the first invalid block on the branch that ends at id. It returns nil if id is unknown, or not
// known to be invalid.
func (n *Node) FirstInvalid(id chain.Hash) *InvalidBlock {
	var first *entry
	for {
		e, err := n.tree.get(id)
		if err != nil || e == nil || e.valid() {
			break
		}
		first, id = e, e.parentID()
	}
	switch {
	case first == nil:
		return nil
	case n.lastInvalid != nil && n.lastInvalid.ID == first.id(): // the entry may have left the memory with its reason
		return n.lastInvalid
	case first.Status != Condemned:
		return &InvalidBlock{ID: first.id(), Height: first.State.Height, Why: ErrRuledOut}
	}
	return &InvalidBlock{ID: first.id(), Height: first.State.Height, Why: first.reason}
}

// InvalidBranchOf returns the first invalid block on the branch that a peer follows, or nil if it has none.
func (n *Node) InvalidBranchOf(name Peer) *InvalidBlock {
	p := n.fetch.findPeer(name)
	if p == nil {
		return nil
	}
	if _, known := n.Entry(p.tip); known {
		return n.FirstInvalid(p.tip)
	}
	if p.refusedHeader == nil {
		return nil
	}
	// The node refuses headers that build on an invalid block, so it never learns the path to such a tip.
	if bad := n.FirstInvalid(p.refusedHeader.ID()); bad != nil {
		return bad
	}
	return n.FirstInvalid(p.refusedHeader.Prev)
}

// recordRefusedHeader records at which header the node stopped reading a peer's last answer; nil if it read all.
func (f *fetcher) recordRefusedHeader(from Peer, h *chain.Header) {
	if p := f.findPeer(from); p != nil {
		p.refusedHeader = h
	}
}
