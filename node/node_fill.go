package node

import (
	"fmt"

	"cairn/chain"
)

// fillFromMempool completes an announced block with transactions from the mempool. It requests those that the mempool
// lacks, unless the whole block is requested instead.
func (n *Node) fillFromMempool(now chain.Time, e *entry, in incomingBlock, out *Outcome) error {
	ids := in.announce.Announcement().IDs
	if step := n.blockchain.sharedConnectStep(e.id()); step != nil && n.payments.pool.RecallsAll(ids) {
		return n.acceptBody(now, e, &step.Bodies[0], out)
	}
	part := newPartial(in.announce, n.payments.pool.RecallTx)
	if part.isComplete() {
		return n.acceptFilledBlock(now, e, part, out)
	}
	n.fetch.requestMissingTxs(now, in.from, e, part, out)
	return nil
}

// Filled accepts the transactions that this node requested to complete an announced block.
func (n *Node) Filled(now chain.Time, from Peer, id chain.Hash, txs []chain.CheckedTx) (Outcome, error) {
	var out Outcome
	part := n.fetch.partialBlock(id)
	e, err := n.blockchain.tree.get(id)
	if err != nil || e == nil || part == nil {
		out.Disposition, out.Why = Ignore, ErrKnown
		return out, err
	}
	part.fill(txs)
	if !part.isComplete() {
		return n.Failed(now, from, Request{Want: WantTxs, IDs: []chain.Hash{id}})
	}
	if err := n.acceptFilledBlock(now, e, part, &out); err != nil {
		return out, err
	}
	err = n.fetch.requestBodies(now, &out)
	return out, err
}

// acceptFilledBlock checks an announced block that has all its transactions, and accepts its body.
func (n *Node) acceptFilledBlock(now chain.Time, e *entry, part *partial, out *Outcome) error {
	b, err := part.check(n.p)
	if err == nil {
		return n.acceptBody(now, e, &b, out)
	}
	if !chain.KindOf(err).Condemns() {
		return fmt.Errorf("an announcement is valid, but its block is not: %w", err)
	}
	out.Disposition, out.Why = Ignore, err
	n.blockchain.markInvalid(e, err)
	return n.blockchain.activateBestChain(now, out)
}
