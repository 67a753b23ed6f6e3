package node

import (
	"fmt"

	"cairn/chain"
)

// partial is an announced block that still lacks some of its transactions.
type partial struct {
	a    chain.CheckedAnnouncement
	txs  []chain.CheckedTx // the block's transactions in order, without the coinbase; missing ones are zero values
	have []bool
}

// fillFromMempool completes an announced block with transactions from the mempool. It requests those that the mempool
// lacks, unless the whole block is requested instead.
func (n *Node) fillFromMempool(now chain.Time, e *entry, in incomingBlock, out *Outcome) error {
	ids := in.announce.Announcement().IDs
	if step := n.blockchain.sharedConnectStep(e.id()); step != nil && n.payments.pool.RecallsAll(ids) {
		return n.acceptBody(now, e, &step.Bodies[0], out)
	}
	part := &partial{a: in.announce, txs: make([]chain.CheckedTx, len(ids)), have: make([]bool, len(ids))}
	q := Request{Want: WantTxs, IDs: []chain.Hash{e.id()}}
	var expect []chain.Hash
	for i, id := range ids {
		if part.txs[i], part.have[i] = n.payments.pool.RecallTx(id); part.have[i] {
			continue
		}
		q.Index = append(q.Index, uint32(i))
		expect = append(expect, id)
	}
	if len(expect) == 0 {
		return n.acceptFilledBlock(now, e, part, out)
	}
	if n.fetch.tryRequestTxs(now, e, part, in.from) {
		out.Ask = append(out.Ask, Ask{From: in.from, Request: q, Expect: expect})
	}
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
	given := map[chain.Hash]chain.CheckedTx{}
	for _, t := range txs {
		given[t.ID()] = t
	}
	for i, want := range part.a.Announcement().IDs {
		t, ok := given[want]
		if !part.have[i] && ok {
			part.txs[i], part.have[i] = t, true
		}
		if !part.have[i] {
			return n.Failed(now, from, Request{Want: WantTxs, IDs: []chain.Hash{id}})
		}
	}
	if err := n.acceptFilledBlock(now, e, part, &out); err != nil {
		return out, err
	}
	err = n.fetch.requestBodies(now, &out)
	return out, err
}

// acceptFilledBlock checks an announced block that has all its transactions, and accepts its body.
func (n *Node) acceptFilledBlock(now chain.Time, e *entry, part *partial, out *Outcome) error {
	b, err := chain.CheckFilled(n.p, part.a, part.txs)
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
