package conflicts

import (
	"cmp"
	"errors"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/txstate"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/store"
)

// ledger implements txstate.Ledger with a snapshot of the store, and the node's current mempool.
type ledger struct {
	query
	loop   *eventloop.Loop
	params *chain.Params

	txs     map[chain.Hash]*chain.Tx // the transactions of the blocks that have been read; nil for a coinbase
	txBytes int                      // size of these blocks
	pool    poolFacts
	lacksTx bool // whether a transaction was neither in a block nor in the node's memory

	rewardHeights map[chain.Hash]uint64 // for the coinbases of the blocks that have been read
}

// query is the part of a ledger that lasts for one question.
type query struct {
	now     *store.Reader
	budget  txstate.Budget
	blocks  map[chain.Hash][]chain.Hash // results of TxBlocks
	stopped error                       // why Behind had no answer
}

func newQuery(now *store.Reader) query { return query{now: now, blocks: map[chain.Hash][]chain.Hash{}} }

func (f Finder) newLedger(now *store.Reader) *ledger {
	return &ledger{
		query: newQuery(now), loop: f.loop, params: f.params,
		txs: map[chain.Hash]*chain.Tx{}, pool: newPoolFacts(), rewardHeights: map[chain.Hash]uint64{},
	}
}

// State returns the state of a transaction.
func (f Finder) State(now *store.Reader, id chain.Hash) (txstate.State, error) {
	tip, err := now.Tip()
	if err != nil {
		return txstate.State{}, err
	}
	l := &cutoff{ledger: f.newLedger(now), own: tip.State.ID, open: []chain.Hash{tip.State.ID}}
	state, err := txstate.NewSearch(l).State(id)
	return state, cmp.Or(err, l.stopped)
}

// blocksOf returns the blocks that contain a transaction.
func (q *query) blocksOf(id chain.Hash) (blocks []chain.Hash, err error) {
	blocks, known := q.blocks[id]
	if !known {
		blocks, err = q.now.TxBlocks(id)
		q.blocks[id] = blocks
	}
	return blocks, err
}

// confirmedAt is like ConfirmedAt.
func (q *query) confirmedAt(id chain.Hash) (height uint64, ok bool, err error) {
	blocks, err := q.blocksOf(id)
	if err != nil {
		return 0, false, err
	}
	return heightOnBestChain(q.now, blocks)
}

func (l *ledger) Place(id chain.Hash) (p txstate.Place, err error) {
	if _, p.Confirmed, err = l.confirmedAt(id); err != nil || p.Confirmed {
		return p, err
	}
	p.Abandoned = len(l.blocks[id]) > 0
	err = l.loop.Look(func(v eventloop.View) {
		_, p.Kept = v.Chain().OwnTx(id)
		f, _ := v.Pool().Fate(id)
		// if it was confirmed after the snapshot, it was in the mempool at that time
		p.Pooled = v.Pool().Has(id) || f.Reason == mempool.Confirmed
	})
	l.pool.contains[id] = p.Pooled
	return p, err
}

func (l *ledger) Examine(id chain.Hash) (*chain.Tx, error) { return l.budget.Examine(id, l.Tx) }

func (l *ledger) Tx(id chain.Hash) (*chain.Tx, error) {
	if tx, isRead := l.txs[id]; isRead {
		return tx, nil
	}
	tx, err := eventloop.Read(l.loop, func(v eventloop.View) *chain.Tx { return Recall(v, id) })
	if tx != nil || err != nil {
		return tx, err
	}
	blocks, err := l.blocksOf(id)
	if err != nil || len(blocks) == 0 {
		l.lacksTx = true
		return nil, err
	}
	err = l.readBlock(blocks[0])
	return l.txs[id], err
}

func (l *ledger) readBlock(id chain.Hash) error {
	b, err := l.budget.Read(id, l.now.Body)
	if err != nil {
		return err
	}
	l.txBytes += b.Size()
	l.txs[b.CoinbaseID()] = nil
	l.rewardHeights[b.CoinbaseID()] = uint64(b.Block().Coinbase.Height)
	for _, tx := range b.Txs() {
		l.txs[tx.ID()] = tx.Tx()
	}
	return nil
}

func (l *ledger) dropTxs() {
	l.txs = map[chain.Hash]*chain.Tx{}
	l.txBytes = 0
}

// rewardOf describes a transaction that has been located and examined in this query, if it is a coinbase.
func (l *ledger) rewardOf(id chain.Hash) (r reward, isReward bool) {
	height, isReward := l.rewardHeights[id]
	return reward{height, l.blocks[id]}, isReward
}

// Weigh returns txstate.Decisive, or 0 for a reward whose block builds on the tip.
func (l *ledger) Weigh(e txstate.Exclusion) (int64, error) {
	if !e.IsReward {
		return txstate.Decisive, nil
	}
	blocks, err := l.blocksOf(e.Tx)
	if err != nil {
		return 0, err
	}
	tip, err := l.now.Tip()
	if err != nil {
		return 0, err
	}
	return eventloop.Read(l.loop, func(v eventloop.View) int64 {
		for _, b := range blocks {
			if converge.OfBlock(v.Chain(), tip.State.ID, b).N != converge.Off {
				return 0
			}
		}
		return txstate.Decisive
	})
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
		if _, confirmed, err := l.confirmedAt(by); err != nil || confirmed {
			return txstate.Coin{Spender: &by, Confirmed: true}, err
		}
	}
	coins, err := l.now.Coins([]chain.OutPoint{in.Prev})
	if err != nil {
		return c, err
	}
	err = l.loop.Look(func(v eventloop.View) {
		by, spent := v.Pool().Spender(in.Prev)
		if spent {
			c.Spender = &by
		}
		l.pool.spenders[in.Prev] = by
		c.Immature = coins[0] != nil && !l.params.Mature(*coins[0], v.Chain().Best().Height+1)
	})
	return c, err
}

func (l *ledger) Behind() (behind bool) {
	l.stopped = l.loop.Look(func(v eventloop.View) { _, behind = v.Chain().Syncing() })
	return behind
}

// Owns returns false, because a node does not know its users' wallets.
func (*ledger) Owns(chain.Address) bool { return false }

// ConfirmedAt returns the height at which the best chain contains a transaction. If the best chain does not contain
// it, ok is false.
func ConfirmedAt(s *store.Reader, tx chain.Hash) (height uint64, ok bool, err error) {
	blocks, err := s.TxBlocks(tx)
	if err != nil {
		return 0, false, err
	}
	return heightOnBestChain(s, blocks)
}

// heightOnBestChain returns the height of the first of the blocks that the best chain contains.
func heightOnBestChain(s *store.Reader, blocks []chain.Hash) (height uint64, ok bool, err error) {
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
	return 0, false, nil
}

// IsOnBestChain reports whether the best chain contains a block.
func IsOnBestChain(s *store.Reader, e node.Entry) (bool, error) {
	id, err := s.At(e.State.Height)
	if errors.Is(err, node.ErrUnknown) {
		return false, nil
	}
	return id == e.State.ID, err
}
