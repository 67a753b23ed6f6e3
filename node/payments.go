package node

import (
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// payments holds the transactions that are not on the best chain: the mempool, and those that wait outside it. The
// blockchain calls it whenever the tip moves (payments_reorg.go, payments_longreorg.go).
//
// Between two calls of a Node, these invariants hold:
//
//   - The transactions in the mempool are valid on top of the tip, and no two of them spend the same coin.
//   - An own payment that has left the mempool unconfirmed is in own, until the driver calls Node.Forget.
//   - shown is nil.
type payments struct {
	unconfirmed
	orphans []orphanTx          // transactions from peers that spend an unknown coin
	adopted map[chain.Hash]bool // payments by our own users that the mempool may not remember as such
	tip     tipReader
	store   Store

	params    *chain.Params
	limits    *limits
	firstSeen *firstSeen
	shown     *unconfirmed      // what queries see while a long reorg updates the mempool; otherwise nil
	rescued   []chain.CheckedTx // result of the next call of Node.TakeRescued
}

// unconfirmed is the part of payments that queries can read.
type unconfirmed struct {
	pool *mempool.Pool
	own  []chain.CheckedTx // payments by our own users that are neither confirmed nor in the mempool
}

// tipReader is what payments needs to know about the blockchain.
type tipReader interface{ best() chain.State }

func newPayments(now chain.Time, cfg *Config, tip tipReader, seen *firstSeen) payments {
	pool := mempool.New(cfg.Pool)
	pool.Expire(now) // sets the mempool's clock: transactions that a reorg returns before the first Tick get this time
	return payments{
		unconfirmed: unconfirmed{pool: pool},
		tip:         tip, store: cfg.Store, params: cfg.Params, limits: cfg.limits, firstSeen: seen,
	}
}

// accept adds tx to the mempool, along with the transactions that have been waiting for it. If the mempool refuses tx,
// accept sets out's disposition.
func (p *payments) accept(now chain.Time, from Peer, tx chain.CheckedTx, out *Outcome) error {
	err := p.addToMempool(now, from, tx, out)
	if err == nil {
		return p.admitOrphanTxs(now, map[chain.Hash]bool{tx.ID(): true}, out)
	}
	if chain.KindOf(err) == chain.MissingCoin && from != Self { // only orphans from peers are kept; our own users get an error instead
		p.keepOrphanTx(from, tx)
	}
	return out.setDispositionFromError(err)
}

// addToMempool checks tx against the coins of the best chain and the mempool, and adds it to the mempool. The error is
// either a reason to refuse tx or an internal error.
func (p *payments) addToMempool(now chain.Time, from Peer, tx chain.CheckedTx, out *Outcome) error {
	if from != Self && p.pool.Has(tx.ID()) { // if our user repeats a transaction, Add must still mark it as own
		return ErrKnown
	}
	if p.isConfirmed(tx.ID()) {
		return ErrKnown
	}
	found, err := p.checkTxInputs(p.pool, p.tip.best(), tx)
	if err != nil {
		return err
	}
	_, kept := p.findOwn(tx.ID()) // whether tx is our user's, and has been waiting outside the mempool
	own := from == Self || kept   // our user's payment remains own if it comes back from a peer
	// If other transactions in the mempool spend the same coins, Add either refuses tx or replaces them.
	replaced, err := p.pool.Add(now, tx, own)
	// Whatever the result, the node must not lose own payments that have left the mempool, such as those that tx has
	// just replaced or evicted.
	p.keepRemovedOwnTxs()
	if err != nil {
		return err
	}
	p.pool.Learn(tx, found) // saves reading the coins again when a block confirms tx
	out.Fees = true
	if kept {
		p.removeOwnTx(tx.ID())
	} else {
		p.firstSeen.record(tx.ID(), now, from)
	}
	return p.retryOwnTxsAfterReplace(now, replaced, out)
}

// isConfirmed reports whether the mempool remembers that a block has confirmed a transaction. It forgets old ones.
func (p *payments) isConfirmed(id chain.Hash) bool {
	f, ok := p.pool.Fate(id)
	return ok && f.Reason == mempool.Confirmed
}

// checkTxInputs checks tx against the coins at tip and the outputs of the pool's transactions. It returns the coins
// that tx spends, in the order of its inputs. It leaves conflicts with the pool's transactions to Pool.Add.
func (p *payments) checkTxInputs(pool *mempool.Pool, tip chain.State, tx chain.CheckedTx) ([]*chain.Coin, error) {
	want := make([]chain.OutPoint, len(tx.Tx().Inputs))
	for i := range want {
		want[i] = tx.Tx().Inputs[i].Prev
	}
	found, err := p.findCoins(want, pool.Coin)
	if err != nil {
		return nil, err
	}
	_, err = chain.Admit(p.params, tip, tx, found)
	return found, err
}

// recallCoins returns those of the wanted coins that are unspent at the tip. It reads them from the store unless the
// mempool has cached them.
func (p *payments) recallCoins(want []chain.OutPoint) ([]*chain.Coin, error) {
	if p.pool.Len() == 0 {
		return p.store.Coins(want)
	}
	return p.findCoins(want, p.pool.Recall)
}

// coinsExist reports whether each coin that tx spends is unspent on the best chain, or is an output of a transaction in
// the mempool or in the given set.
func (p *payments) coinsExist(tx chain.CheckedTx, parents map[chain.Hash]bool) (bool, error) {
	var want []chain.OutPoint
	for _, in := range tx.Tx().Inputs {
		if !parents[in.Prev.Tx] {
			want = append(want, in.Prev)
		}
	}
	found, err := p.findCoins(want, p.pool.Coin)
	return !slices.Contains(found, nil), err
}

// findCoins returns the wanted coins. It looks up each one with the given function first, and reads the remaining
// ones from the store.
func (p *payments) findCoins(want []chain.OutPoint, known func(chain.OutPoint) (chain.Coin, bool)) ([]*chain.Coin, error) {
	found := make([]*chain.Coin, len(want))
	coins := make([]chain.Coin, len(want)) // one allocation for all known coins
	var rest []chain.OutPoint
	for i, o := range want {
		var ok bool
		if coins[i], ok = known(o); ok {
			found[i] = &coins[i]
		} else {
			rest = append(rest, o)
		}
	}
	if len(rest) == 0 {
		return found, nil
	}
	stored, err := p.store.Coins(rest)
	if err != nil {
		return nil, err
	}
	for i := range found {
		if found[i] == nil {
			found[i], stored = stored[0], stored[1:]
		}
	}
	return found, nil
}

// findLacking compares the ids in another mempool with ours. It returns the ids of unknown transactions, and the
// transactions that have left our mempool but may enter it again.
func (p *payments) findLacking(ids []chain.Hash) (unknown []chain.Hash, removed []chain.CheckedTx) {
	for _, id := range ids {
		if p.pool.Has(id) {
			continue
		}
		switch f, known := p.pool.Fate(id); {
		case !known:
			unknown = append(unknown, id)
		case f.Reason != mempool.Confirmed && f.Reason != mempool.Expired && len(removed) < maxOwnTries && !p.hasMempoolConflict(f.Tx):
			removed = append(removed, f.Tx)
		}
	}
	return unknown, removed
}

// readmitRemovedTxs tries to add transactions that left the mempool and that a peer still has. The reason for their
// removal, such as a conflicting block or a full mempool, may be gone. The mempool remembers them, so they need no
// download.
func (p *payments) readmitRemovedTxs(now chain.Time, from Peer, txs []chain.CheckedTx, out *Outcome) error {
	arrived := map[chain.Hash]bool{}
	for _, tx := range txs {
		switch err := p.addToMempool(now, from, tx, out); {
		case err == nil:
			out.Relay, arrived[tx.ID()] = append(out.Relay, tx), true
		case isInternal(err):
			return err
		}
	}
	return p.admitOrphanTxs(now, arrived, out)
}
