package daemon

import (
	"cairn/chain"
	"cairn/internal/txstate"
	"cairn/mempool"
	"cairn/node"
	"cairn/store"
)

// ledger implements txstate.Ledger with a snapshot of the store, and the node's current mempool.
type ledger struct {
	d      *Daemon
	now    *store.Reader
	bodies map[chain.Hash]chain.CheckedBlock // blocks that have been read
}

// txState returns the state of a transaction. It must not be called in the event loop.
func (d *Daemon) txState(now *store.Reader, id chain.Hash) (txstate.State, error) {
	return txstate.Of(ledger{d, now, map[chain.Hash]chain.CheckedBlock{}}, id)
}

func (l ledger) Place(id chain.Hash) (p txstate.Place, err error) {
	if _, p.Confirmed, err = confirmedAt(l.now, id); err != nil || p.Confirmed {
		return p, err
	}
	blocks, err := l.now.TxBlocks(id)
	if err != nil {
		return p, err
	}
	p.Abandoned = len(blocks) > 0
	err = l.d.loop.callReadOnly(l.d.life, func(chain.Time) {
		n := l.d.loop.node
		_, p.Kept = n.OwnTx(id)
		f, _ := n.Mempool().Fate(id)
		// if it was confirmed after the snapshot, it was in the mempool at that time
		p.Pooled = n.Mempool().Has(id) || f.Reason == mempool.Confirmed
	})
	return p, err
}

func (l ledger) Tx(id chain.Hash) (*chain.Tx, error) {
	if tx := read(l.d, func(n *node.Node) *chain.Tx { return recall(n, id) }); tx != nil {
		return tx, nil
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

// recall returns a transaction that the node has in memory, or nil.
func recall(n *node.Node, id chain.Hash) *chain.Tx {
	tx, ok := n.Mempool().RecallTx(id)
	if !ok {
		tx, _ = n.OwnTx(id)
	}
	return tx.Tx()
}

func (l ledger) Coin(in chain.Input) (c txstate.Coin, err error) {
	spenders, err := l.now.Spenders(in.Prev)
	if err != nil {
		return c, err
	}
	for _, by := range spenders {
		if _, confirmed, err := confirmedAt(l.now, by); err != nil || confirmed {
			return txstate.Coin{Spender: &by, Confirmed: true}, err
		}
	}
	coins, err := l.now.Coins([]chain.OutPoint{in.Prev})
	if err != nil {
		return c, err
	}
	err = l.d.loop.callReadOnly(l.d.life, func(chain.Time) {
		n := l.d.loop.node
		if by, spent := n.Mempool().Spender(in.Prev); spent {
			c.Spender = &by
		}
		c.Immature = coins[0] != nil && !l.d.p.Mature(*coins[0], n.Best().Height+1)
	})
	return c, err
}

func (l ledger) Behind() bool {
	return read(l.d, func(n *node.Node) bool {
		_, behind := n.Syncing()
		return behind
	})
}

// Owns returns false, because a node does not know its users' wallets.
func (ledger) Owns(chain.Address) bool { return false }
