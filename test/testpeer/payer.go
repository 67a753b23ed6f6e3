package testpeer

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/test/testproc"
)

// Fee exceeds any node's minimum for a payment with one input, in grains.
const Fee = 20_000

// A Payer spends the prefunded coins in separate lanes. Each payment spends the previous one of its lane, so payments
// never conflict. A payment is submitted until it is acknowledged, and must not be lost afterwards.
type Payer struct {
	p     *chain.Params
	Lanes []Lane
	Acked map[chain.Hash]*chain.Tx
}

// A Lane is a sequence of payments.
type Lane struct {
	Owner int        // the coin's owner, as a number for chaintest.Key
	Coin  chain.Coin // what the next payment spends
	open  *chain.Tx  // submitted, but not acknowledged yet
}

// NewPayer splits each prefunded coin into pieces. The caller must submit the returned transactions first.
func NewPayer(p *chain.Params, pieces int) (y *Payer, cuts []*chain.Tx) {
	y = &Payer{p: p, Acked: map[chain.Hash]*chain.Tx{}}
	cutFee := Fee * chain.Amount(1+pieces/100)
	for i := range 10 {
		coin := chaintest.Funds(p, i)
		var outs []chain.Output
		for range pieces - 1 {
			outs = append(outs, chain.Output{Value: (coin.Value - cutFee) / chain.Amount(pieces), To: coin.Owner})
		}
		tx := chaintest.Pay(p, coin, chaintest.Key(i), cutFee, outs...)
		for _, c := range chaintest.Outs(tx, 0) {
			y.Lanes = append(y.Lanes, Lane{Owner: i, Coin: c})
		}
		cuts = append(cuts, tx)
	}
	return y, cuts
}

// Fund submits the transactions from NewPayer.
func (p *Payer) Fund(to *testproc.Node, cuts []*chain.Tx) {
	to.T.Helper()
	for _, tx := range cuts {
		testproc.Ask[any](to, "sendrawtransaction", Hex(tx))
		p.Acked[tx.ID()] = tx
	}
}

// Lost returns the acknowledged payments that are neither in a node's mempool nor confirmed.
func (p *Payer) Lost(on *testproc.Node) (ids []chain.Hash) {
	on.T.Helper()
	waits := testproc.Ask[[]chain.Hash](on, "getrawmempool")
	now := Replay(on)
	for id := range p.Acked {
		if !now.Txs[id] && !slices.Contains(waits, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// next returns the lane's unacknowledged payment, or a new one.
func (p *Payer) next(i int) *chain.Tx {
	l := &p.Lanes[i]
	if l.open == nil {
		l.open = chaintest.Pay(p.p, l.Coin, chaintest.Key(l.Owner), Fee)
	}
	return l.open
}

// Offer submits the lane's payment. If the node refuses it as already confirmed, the lane continues without an
// acknowledgement.
func (p *Payer) Offer(i int, to *testproc.Node) error {
	tx := p.next(i)
	err := to.Call("sendrawtransaction", nil, Hex(tx))
	var e *testproc.RPCError
	known := errors.As(err, &e) && rpc.Code(e.Code) == rpc.TxInChain
	if err != nil && !known {
		return err
	}
	if !known {
		p.Acked[tx.ID()] = tx
	}
	l, outs := &p.Lanes[i], chaintest.Outs(tx, 0)
	l.Coin, l.open = outs[len(outs)-1], nil
	return nil
}
