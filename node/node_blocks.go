package node

import (
	"errors"

	"cairn/chain"
)

// Announced accepts the announcement of a block. The disposition does not wait for missing transactions, so that the
// announcement is relayed even before the body has arrived.
func (n *Node) Announced(now chain.Time, from Peer, a chain.CheckedAnnouncement) (Outcome, error) {
	var out Outcome
	err := n.acceptBlock(now, incomingBlock{from: from, announce: a}, &out)
	return out, err
}

// Block accepts complete blocks: either one block from our own miner, or all blocks in an answer to WantBodies, which
// are connected and stored together. The disposition is the most severe one for any of the blocks.
func (n *Node) Block(now chain.Time, from Peer, bs ...chain.CheckedBlock) (Outcome, error) {
	var out Outcome
	var arrived []*entry
	for _, b := range bs {
		e := n.blockchain.tree.m[b.ID()]
		if !e.awaitsBody() { // the header is new, or the node does not need the body
			if err := n.acceptUnrequestedBlock(now, from, b, &out); err != nil {
				return out, err
			}
			continue
		}
		// The header is in the tree, and the node is waiting for this body.
		if err := recordBlockSource(e, from); err != nil {
			return out, err
		}
		n.fetch.measureBody(now, from, e, b.Size())
		if err := n.holdBodyIfRoom(now, e, &b, &out); err != nil {
			return out, err
		}
		arrived = append(arrived, e)
	}
	if len(arrived) == 0 {
		return out, nil
	}
	if err := n.blockchain.activateBestChain(now, &out); err != nil {
		return out, err
	}
	for _, e := range arrived {
		out.ignoreIfInvalid(e)
	}
	err := n.fetch.requestBodies(now, &out)
	return out, err
}

// acceptUnrequestedBlock passes a complete block to acceptBlock. Its disposition replaces out's only if it is more
// severe.
func (n *Node) acceptUnrequestedBlock(now chain.Time, from Peer, b chain.CheckedBlock, out *Outcome) error {
	var one Outcome
	err := n.acceptBlock(now, incomingBlock{from: from, announce: b.Announce(), body: &b}, &one)
	out.merge(one)
	if one.Disposition > out.Disposition {
		out.Disposition, out.Why = one.Disposition, one.Why
	}
	return err
}

// acceptBlock adds the header of an announced or complete block to the tree, and then its body. If the parent is
// unknown or the timestamp is too far ahead, it queues the block, and retryBlock passes it in again later.
func (n *Node) acceptBlock(now chain.Time, in incomingBlock, out *Outcome) error {
	allowWeak := in.from == Self && !n.blockchain.side.isFull() // unlike peers, our own users may build on an old block
	e, err := n.findOrAddHeader(now, in.from, in.header(), in.id(), allowWeak, out)
	if errors.Is(err, ErrOrphan) {
		n.orphans.add(in, oldestOfBusiestPeer)
		out.Disposition, out.Why = Ignore, err
		return n.fetch.requestAncestors(now, in, n.orphans.list, out)
	}
	if errors.Is(err, ErrFuture) {
		n.fromFuture.add(in, farthestInFuture)
	}
	if err != nil {
		return out.setDispositionFromError(err)
	}
	if in.body == nil {
		err = n.acceptAnnouncement(now, e, in, out)
	} else {
		err = n.acceptCompleteBlock(now, e, in, out)
	}
	if err != nil {
		return err
	}
	return n.fetch.requestBodies(now, out)
}

// acceptAnnouncement decides whether the driver relays the announcement of e. Either way, it collects the block's
// transactions if the body is missing.
func (n *Node) acceptAnnouncement(now chain.Time, e *entry, in incomingBlock, out *Outcome) error {
	if !n.shouldRelay(e) {
		out.Disposition, out.Why = Ignore, ErrKnown
	}
	e.markAnnounced() // further announcements of the block are not relayed
	if !e.awaitsBody() {
		return nil
	}
	return n.fillFromMempool(now, e, in, out)
}

// shouldRelay reports whether to relay the announcement of a block whose header is already in the tree. The block may
// even be complete, because requested headers and bodies can arrive before gossip. If such announcements were not
// relayed, nodes that are only connected through this one would not learn about blocks on side branches.
func (n *Node) shouldRelay(e *entry) bool {
	return !e.isAnnounced() && e.valid() && (e.Status == HeaderOnly || !n.blockchain.tooFarBehind(e))
}

// acceptCompleteBlock accepts the body of e, unless the node already has it.
func (n *Node) acceptCompleteBlock(now chain.Time, e *entry, in incomingBlock, out *Outcome) error {
	if !e.awaitsBody() {
		out.Disposition, out.Why = Ignore, ErrKnown
		return nil
	}
	if in.from == Self {
		e.markAnnounced() // the driver publishes the blocks of our own miner
	}
	return n.acceptBody(now, e, in.body, out)
}

// acceptBody keeps the body of a block in memory if there is room for it, and applies the fork choice.
func (n *Node) acceptBody(now chain.Time, e *entry, b *chain.CheckedBlock, out *Outcome) error {
	if err := n.holdBodyIfRoom(now, e, b, out); err != nil {
		return err
	}
	if err := n.blockchain.activateBestChain(now, out); err != nil {
		return err
	}
	out.ignoreIfInvalid(e)
	return nil
}

// holdBodyIfRoom passes the body of a block to the blockchain. If there is no room for it, the disposition is at least
// Ignore, and the node may request the body again later.
func (n *Node) holdBodyIfRoom(now chain.Time, e *entry, b *chain.CheckedBlock, out *Outcome) error {
	n.fetch.abandonBodyRequest(e)
	if added, err := n.blockchain.addBody(e, b, e.isWanted()); added || err != nil {
		return err
	}
	e.retryWhenThereIsRoom(now)
	out.Disposition, out.Why = max(out.Disposition, Ignore), ErrFull
	return nil
}

// admitOrphans accepts the orphan blocks whose parent is e.
func (n *Node) admitOrphans(now chain.Time, e *entry, out *Outcome) error {
	if len(n.orphans.list) == 0 {
		return nil
	}
	for _, in := range n.orphans.takeMatching(func(in incomingBlock) bool { return in.header().Prev == e.id() }) {
		if err := n.retryBlock(now, in, out); err != nil {
			return err
		}
	}
	return nil
}

// retryBlock processes a queued block again. If the block is accepted, the node announces it, because gossip does not
// deliver it a second time.
func (n *Node) retryBlock(now chain.Time, in incomingBlock, out *Outcome) error {
	var then Outcome
	if err := n.acceptBlock(now, in, &then); err != nil {
		return err
	}
	if then.Disposition == Accept {
		out.Announce = append(out.Announce, in.announce)
	}
	out.merge(then)
	return nil
}

// Broken marks a block as invalid. It must be called when the block's body has the right merkle root, but breaks a
// rule that does not depend on other blocks. The node does not blame the peers that relayed the block's announcement.
// If a different body could have the same merkle root, the node requests the block from another peer instead.
func (n *Node) Broken(now chain.Time, from Peer, id chain.Hash, why error) (Outcome, error) {
	if !chain.KindOf(why).Condemns() {
		return n.Failed(now, from, Request{Want: WantBodies, IDs: []chain.Hash{id}})
	}
	out := Outcome{Disposition: Ignore, Why: why}
	e := n.blockchain.tree.m[id]
	if e == nil || e.Status != HeaderOnly {
		return out, nil
	}
	n.blockchain.markInvalid(e, why)
	if err := n.blockchain.activateBestChain(now, &out); err != nil {
		return out, err
	}
	err := n.fetch.requestBodies(now, &out)
	return out, err
}

// Failed makes the node request missing data from other peers, with increasing delays. It must be called when a
// request has failed, or when the answer was incomplete.
func (n *Node) Failed(now chain.Time, from Peer, q Request) (Outcome, error) {
	var out Outcome
	err := n.fetch.handleFailure(now, from, q, &out)
	return out, err
}
