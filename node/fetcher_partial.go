package node

import (
	"slices"

	"cairn/chain"
)

// partial is an announced block that still lacks some of its transactions.
type partial struct {
	a    chain.CheckedAnnouncement
	txs  []chain.CheckedTx // the block's transactions in order, without the coinbase; missing ones are zero values
	have []bool
}

// newPartial returns an announced block with those of its transactions that recall finds.
func newPartial(a chain.CheckedAnnouncement, recall func(chain.Hash) (chain.CheckedTx, bool)) *partial {
	ids := a.Announcement().IDs
	part := &partial{a: a, txs: make([]chain.CheckedTx, len(ids)), have: make([]bool, len(ids))}
	for i, id := range ids {
		part.txs[i], part.have[i] = recall(id)
	}
	return part
}

func (part *partial) isComplete() bool { return !slices.Contains(part.have, false) }

// fill adds the missing transactions in order, until it reaches one that is not in txs.
func (part *partial) fill(txs []chain.CheckedTx) {
	given := map[chain.Hash]chain.CheckedTx{}
	for _, t := range txs {
		given[t.ID()] = t
	}
	for i, id := range part.a.Announcement().IDs {
		if part.have[i] {
			continue
		}
		if part.txs[i], part.have[i] = given[id]; !part.have[i] {
			return
		}
	}
}

// check checks the block, which must be complete.
func (part *partial) check(p *chain.Params) (chain.CheckedBlock, error) {
	return chain.CheckFilled(p, part.a, part.txs)
}

// requestMissingTxs asks the peer that has announced a block for the transactions that it lacks. It does nothing if the
// whole block is already requested, or if too many blocks are; requestBodies then requests it later.
func (f *fetcher) requestMissingTxs(now chain.Time, from Peer, e *entry, part *partial, out *Outcome) {
	if e.askedAt != 0 || len(f.requested) >= f.maxBodiesInFlight() {
		return
	}
	set(&f.partial, e.id(), part)
	f.markBodyRequested(now, e, from)
	ask := Ask{From: from, Request: Request{Want: WantTxs, IDs: []chain.Hash{e.id()}}}
	for i, id := range part.a.Announcement().IDs {
		if !part.have[i] {
			ask.Request.Index = append(ask.Request.Index, uint32(i))
			ask.Expect = append(ask.Expect, id)
		}
	}
	out.Ask = append(out.Ask, ask)
}

// partialBlock returns the announced block whose missing transactions are being requested, or nil.
func (f *fetcher) partialBlock(id chain.Hash) *partial { return f.partial[id] }

// findPartialBlock searches the given blocks for one that has been announced but still lacks some of its transactions.
// It returns the announcement of the first such block, or nil if there is none.
func (f *fetcher) findPartialBlock(ids []chain.Hash) *chain.Announcement {
	for _, id := range ids {
		if part := f.partial[id]; part != nil {
			return part.a.Announcement()
		}
	}
	return nil
}
