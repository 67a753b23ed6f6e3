package node

import (
	"fmt"

	"cairn/chain"
)

// findOrAddHeader returns the tree entry for h, which is never a condemned one. If the header is new, findOrAddHeader
// validates it and adds it to the tree. The error is either a reason to refuse the header or an internal error.
// The caller has checked the proof of work. allowWeak says whether to accept a header whose branch is too far behind
// the best chain.
func (n *Node) findOrAddHeader(now chain.Time, from Peer, h chain.Header, id chain.Hash, allowWeak bool, out *Outcome) (*entry, error) {
	parent, e, err := n.tree.findWithParent(h, id)
	if err != nil {
		return nil, err
	}
	if e != nil {
		return e, n.recordBlockSource(e, from)
	}
	if e, err = n.validateHeader(now, parent, h, id, allowWeak); err != nil {
		return nil, err
	}
	if !n.makeRoomForHeader(e) {
		return nil, ErrFull
	}
	e.source = from
	n.firstSeen.record(e.id(), now, from, n.cfg.Sights)
	n.tree.put(e)
	n.fetch.inheritCachedPath(e)
	if err := n.admitOrphans(now, e, out); err != nil {
		return nil, err
	}
	if n.tree.m[id] != e { // the orphans extended another branch so far that e was removed from memory
		return nil, ErrWeak
	}
	return e, n.recordBlockSource(e, from) // with the orphans, e's branch may have turned out to be invalid
}

// validateHeader validates h as a child of parent, which is nil if it is unknown. It returns a new entry, but does not
// add it to the tree.
func (n *Node) validateHeader(now chain.Time, parent *entry, h chain.Header, id chain.Hash, allowWeak bool) (*entry, error) {
	if parent == nil {
		return nil, ErrOrphan
	}
	if !parent.valid() {
		// The sender is not at fault: a node cannot know that the parent is invalid until it has the bodies.
		return nil, &chain.RuleError{Kind: chain.BadParent, Detail: "builds on an invalid block"}
	}
	connected, err := n.connectHeader(parent, h, id)
	if err != nil {
		return nil, err
	}
	e := newEntry(connected)
	switch {
	case !allowWeak && n.tooFarBehind(e):
		return nil, ErrWeak
	case !n.isHeaderTimeAllowed(now, h):
		return nil, ErrFuture
	}
	return e, nil
}

// connectHeader checks h against the state of its parent, and returns its Entry. If another node in this process has
// connected the block, both share the same Entry to save memory.
func (n *Node) connectHeader(parent *entry, h chain.Header, id chain.Hash) (*Entry, error) {
	if step := n.sharedConnectStep(id); step != nil {
		return &step.Entries[0], nil
	}
	state, err := chain.ConnectHeaderWithID(n.p, parent.State, h, id)
	return &Entry{Header: h, State: state}, err
}

// sharedConnectStep returns the step with which another node in this process has connected the block. It returns nil
// if no other node has connected it.
func (n *Node) sharedConnectStep(id chain.Hash) *Step {
	if n.shared == nil {
		return nil
	}
	return n.shared.Connected(id)
}

// tooFarBehind reports whether a branch has so much less work than the best chain that honest miners would not extend
// it. Without this limit, peers could fill our memory with cheap blocks, because blocks near the genesis need little
// work.
func (n *Node) tooFarBehind(e *entry) bool {
	if !n.tip.heavier(e) {
		return false
	}
	behind := n.tip.State.Work.Minus(e.State.Work)
	return behind.Cmp(n.tip.State.Bits.Work().Times(maxBehind)) > 0
}

// isHeaderTimeAllowed reports whether a header's timestamp is not too far ahead of our clock.
func (n *Node) isHeaderTimeAllowed(now chain.Time, h chain.Header) bool {
	return int64(h.Time) <= now.Seconds()+n.p.Ahead
}

// recordBlockSource records which peer announced or sent the block last. It returns an error if it is condemned.
func (n *Node) recordBlockSource(e *entry, from Peer) error {
	if e.Status == Condemned {
		return fmt.Errorf("%w: it was condemned", ErrKnown)
	}
	if from != Self {
		e.source = from
	}
	return nil
}

// Foresee returns the reason why Announced would ignore or reject a block with this header, or nil if there is none.
// It considers only the header and the tree, and changes nothing.
func (n *Node) Foresee(now chain.Time, h chain.Header) error {
	id := h.ID()
	parent, e, err := n.tree.findWithParent(h, id)
	switch {
	case err != nil:
		return err
	case e == nil:
		const allowWeak = false // as for any announcement from a peer
		_, err = n.validateHeader(now, parent, h, id, allowWeak)
		return err
	case !n.shouldRelay(e):
		return ErrKnown
	}
	return nil
}
