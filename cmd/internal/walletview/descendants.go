package walletview

import (
	"context"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge/txstate"
	"cairn/rpc"
)

// FetchDescendants returns the payments that depend on one in the mempool, and that the node has in its mempool or
// will add to it.
func FetchDescendants(ctx context.Context, node *rpc.Client, id chain.Hash) ([]chain.Hash, error) {
	held, err := fetchHeld(ctx, node) // first, because a block moves held payments into the mempool
	if err != nil {
		return nil, err
	}
	pooled, err := nodeclient.Call[[]chain.Hash](ctx, node, "getmempooldescendants", id)
	return append(pooled, furtherDescendants(held, id, pooled)...), err
}

// Descendants returns the payments that depend on an unconfirmed one, and that nothing else has displaced: those in the
// mempool, the held ones, and those that only the journal lists. The node does not list a held payment while one of
// its coins is missing.
func (l *Ledger) Descendants(id chain.Hash, state txstate.State) (ids []chain.Hash, err error) {
	if state.Live() {
		if ids, err = nodeclient.Call[[]chain.Hash](l.ctx, l.view.Node, "getmempooldescendants", id); err != nil {
			return nil, err
		}
	}
	ids = append(ids, furtherDescendants(l.view.held, id, ids)...)
	for _, child := range furtherDescendants(l.recordedSince(id), id, ids) {
		s, _, err := l.StateOf(child)
		if err != nil {
			return nil, err
		}
		if s.By == nil && s.Name != txstate.Undone {
			ids = append(ids, child)
		}
	}
	return ids, nil
}

// recordedSince returns the payments that follow one in the journal, oldest first.
func (l *Ledger) recordedSince(id chain.Hash) (txs []*chain.Tx) {
	for _, r := range l.journal.Payments(func(uint64) bool { return true }) {
		if r.ID() == id {
			break
		}
		txs = append(txs, r.Tx)
	}
	slices.Reverse(txs)
	return txs
}

// furtherDescendants returns those of the transactions that depend on a payment or on its known descendants, without
// the known ones. In txs, parents must come first.
func furtherDescendants(txs []*chain.Tx, id chain.Hash, known []chain.Hash) (ids []chain.Hash) {
	family := map[chain.Hash]bool{id: true}
	for _, member := range known {
		family[member] = true
	}
	for _, tx := range txs {
		isChild := slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return family[in.Prev.Tx] })
		if child := tx.ID(); isChild && !family[child] {
			family[child] = true
			ids = append(ids, child)
		}
	}
	return ids
}
