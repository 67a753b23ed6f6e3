//go:build unix

package crash_test

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
)

// fee exceeds any node's minimum for a payment with one input, in grains.
const fee = 20_000

// A payer spends the prefunded coins in separate lanes. Each payment spends the previous one of its lane, so payments
// never conflict. A payment is submitted until it is acknowledged, and must not be lost afterwards.
type payer struct {
	p     *chain.Params
	lanes []lane
	acked map[chain.Hash]*chain.Tx
}

type lane struct {
	owner int        // the coin's owner, as a number for chaintest.Key
	coin  chain.Coin // what the next payment spends
	open  *chain.Tx  // submitted, but not acknowledged yet
}

// newPayer splits each prefunded coin into pieces. The caller must submit the returned transactions first.
func newPayer(p *chain.Params, pieces int) (y *payer, cuts []*chain.Tx) {
	y = &payer{p: p, acked: map[chain.Hash]*chain.Tx{}}
	cutFee := fee * chain.Amount(1+pieces/100)
	for i := range 10 {
		coin := chaintest.Funds(p, i)
		var outs []chain.Output
		for range pieces - 1 {
			outs = append(outs, chain.Output{Value: (coin.Value - cutFee) / chain.Amount(pieces), To: coin.Owner})
		}
		tx := chaintest.Pay(p, coin, chaintest.Key(i), cutFee, outs...)
		for _, c := range chaintest.Outs(tx, 0) {
			y.lanes = append(y.lanes, lane{owner: i, coin: c})
		}
		cuts = append(cuts, tx)
	}
	return y, cuts
}

// fund submits the transactions from newPayer.
func (y *payer) fund(to *peer, cuts []*chain.Tx) {
	to.t.Helper()
	for _, tx := range cuts {
		ask[any](to, "sendrawtransaction", hexOf(tx))
		y.acked[tx.ID()] = tx
	}
}

// lost returns the acknowledged payments that are neither in a node's mempool nor confirmed.
func (y *payer) lost(on *peer) (ids []chain.Hash) {
	on.t.Helper()
	waits := ask[[]chain.Hash](on, "getrawmempool")
	now := replay(on.t, on)
	for id := range y.acked {
		if !now.txs[id] && !slices.Contains(waits, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// next returns the lane's unacknowledged payment, or a new one.
func (y *payer) next(i int) *chain.Tx {
	l := &y.lanes[i]
	if l.open == nil {
		l.open = chaintest.Pay(y.p, l.coin, chaintest.Key(l.owner), fee)
	}
	return l.open
}

// offer submits the lane's payment. If the node refuses it as already confirmed, the lane continues without an
// acknowledgement.
func (y *payer) offer(i int, to *peer) error {
	tx := y.next(i)
	err := to.try("sendrawtransaction", nil, hexOf(tx))
	var e *rpc.Error
	known := errors.As(err, &e) && e.Code == rpc.TxInChain
	if err != nil && !known {
		return err
	}
	if !known {
		y.acked[tx.ID()] = tx
	}
	l, outs := &y.lanes[i], chaintest.Outs(tx, 0)
	l.coin, l.open = outs[len(outs)-1], nil
	return nil
}
