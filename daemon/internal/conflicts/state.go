package conflicts

import (
	"cmp"
	"errors"

	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/internal/txstate"
	"cairn/mempool"
	"cairn/node"
	"cairn/store"
)

// ledger implements txstate.Ledger with a snapshot of the store, and the node's current mempool.
type ledger struct {
	Finder
	now     *store.Reader
	bodies  map[chain.Hash]chain.CheckedBlock // blocks that have been read
	stopped error                             // why Behind had no answer
}

// State returns the state of a transaction.
func (f Finder) State(now *store.Reader, id chain.Hash) (txstate.State, error) {
	l := &ledger{Finder: f, now: now, bodies: map[chain.Hash]chain.CheckedBlock{}}
	state, err := txstate.Of(l, id)
	return state, cmp.Or(err, l.stopped)
}

func (l *ledger) Place(id chain.Hash) (p txstate.Place, err error) {
	if _, p.Confirmed, err = ConfirmedAt(l.now, id); err != nil || p.Confirmed {
		return p, err
	}
	blocks, err := l.now.TxBlocks(id)
	if err != nil {
		return p, err
	}
	p.Abandoned = len(blocks) > 0
	err = l.Loop.Look(func(v eventloop.View) {
		n := v.Chain()
		_, p.Kept = n.OwnTx(id)
		f, _ := v.Pool().Fate(id)
		// if it was confirmed after the snapshot, it was in the mempool at that time
		p.Pooled = v.Pool().Has(id) || f.Reason == mempool.Confirmed
	})
	return p, err
}

func (l *ledger) Tx(id chain.Hash) (*chain.Tx, error) {
	tx, err := eventloop.Read(l.Loop, func(v eventloop.View) *chain.Tx { return Recall(v, id) })
	if tx != nil || err != nil {
		return tx, err
	}
	blocks, err := l.now.TxBlocks(id)
	if err != nil || len(blocks) == 0 {
		return nil, err
	}
	b, ok := l.bodies[blocks[0]]
	if !ok {
		if b, err = l.now.Body(blocks[0]); err != nil {
			return nil, err
		}
		if len(l.bodies) < maxBodies {
			l.bodies[blocks[0]] = b
		}
	}
	for _, tx := range b.Txs() {
		if tx.ID() == id {
			return tx.Tx(), nil
		}
	}
	return nil, nil
}

// Recall returns a transaction that the node has in memory, or nil.
func Recall(v eventloop.View, id chain.Hash) *chain.Tx {
	tx, ok := v.Pool().RecallTx(id)
	if !ok {
		tx, _ = v.Chain().OwnTx(id)
	}
	return tx.Tx()
}

func (l *ledger) Coin(in chain.Input) (c txstate.Coin, err error) {
	spenders, err := l.now.Spenders(in.Prev)
	if err != nil {
		return c, err
	}
	for _, by := range spenders {
		if _, confirmed, err := ConfirmedAt(l.now, by); err != nil || confirmed {
			return txstate.Coin{Spender: &by, Confirmed: true}, err
		}
	}
	coins, err := l.now.Coins([]chain.OutPoint{in.Prev})
	if err != nil {
		return c, err
	}
	err = l.Loop.Look(func(v eventloop.View) {
		n := v.Chain()
		if by, spent := v.Pool().Spender(in.Prev); spent {
			c.Spender = &by
		}
		c.Immature = coins[0] != nil && !l.Params.Mature(*coins[0], n.Best().Height+1)
	})
	return c, err
}

func (l *ledger) Behind() (behind bool) {
	l.stopped = l.Loop.Look(func(v eventloop.View) { _, behind = v.Chain().Syncing() })
	return behind
}

// Owns returns false, because a node does not know its users' wallets.
func (*ledger) Owns(chain.Address) bool { return false }

// ConfirmedAt returns the height at which the best chain contains a transaction. If the best chain does not contain
// it, ok is false.
func ConfirmedAt(s *store.Reader, tx chain.Hash) (height uint64, ok bool, err error) {
	blocks, err := s.TxBlocks(tx)
	for _, id := range blocks {
		e, err := s.Entry(id)
		if err != nil {
			return 0, false, err
		}
		best, err := IsOnBestChain(s, e)
		if err != nil {
			return 0, false, err
		}
		if best {
			return e.State.Height, true, nil
		}
	}
	return 0, false, err
}

// IsOnBestChain reports whether the best chain contains a block.
func IsOnBestChain(s *store.Reader, e node.Entry) (bool, error) {
	id, err := s.At(e.State.Height)
	if errors.Is(err, node.ErrUnknown) {
		return false, nil
	}
	return id == e.State.ID, err
}
