package byzantine

import (
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/node"
)

// silence is the delay, in milliseconds, of an answer that a node wants to withhold. No peer waits that long.
const silence = 3_600_000

// usualFee is a fee that every node accepts, in grains.
const usualFee = 10_000

// withholding is the behaviour of a node that announces its blocks, but withholds their contents. Each block contains
// a payment that no other node knows, and the node does not answer requests for it. Without such a payment, other
// nodes could reconstruct the block from the announcement alone.
type withholding struct {
	honest
	purse Purse
	kept  map[chain.Hash]bool // blocks whose contents are withheld
	made  uint64
	own   map[chain.Hash]bool // txids of the withheld payments; Answer hides them, because a reorganisation can return them to the mempool
}

func newWithholding(h honest, p Role) role {
	return &withholding{honest: h, purse: p.Purse, kept: map[chain.Hash]bool{}, own: map[chain.Hash]bool{}}
}

// Template returns a block template with an additional payment, which no other node knows.
func (w *withholding) Template(now chain.Time, pay chain.Address) (*chain.Block, error) {
	b, err := w.Node.Template(now, pay)
	if err != nil {
		return b, err
	}
	if slices.ContainsFunc(b.Txs, func(tx *chain.Tx) bool { return w.own[tx.ID()] }) {
		return b, nil
	}
	if tx := w.newSelfPayment(now); tx != nil {
		w.own[tx.ID()] = true
		b.Txs = append(slices.Clone(b.Txs), tx)
		b.Header.Root, _ = chain.MerkleRoot(b.Leaves())
	}
	return b, nil
}

// newSelfPayment creates a payment from the node to itself that is valid in the next block. It returns nil if no coin
// is available.
func (w *withholding) newSelfPayment(now chain.Time) *chain.Tx {
	w.made++
	for _, coin := range w.purse.Coins {
		tx := w.purse.newPayment(w.Params(), coin, chain.Output{Value: chain.Amount(w.made%1000) + 1, To: w.purse.Key.Public()}, usualFee)
		checked, err := chain.CheckTx(w.Params(), tx)
		if err == nil && w.TryInOrder(now, []chain.CheckedTx{checked})[0] == nil {
			return tx
		}
	}
	return nil
}

// Block remembers the node's own blocks, whose contents are to be withheld.
func (w *withholding) Block(now chain.Time, from node.Peer, bs ...chain.CheckedBlock) (node.Outcome, error) {
	if from == node.Self {
		for _, b := range bs {
			w.kept[b.ID()] = true
		}
	}
	return w.Node.Block(now, from, bs...)
}

// Answer answers requests for the headers of the node's own blocks, but withholds their contents.
func (w *withholding) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	if q.Want != node.WantHeaders && slices.ContainsFunc(q.IDs, func(id chain.Hash) bool { return w.kept[id] }) {
		w.recordDeviation("withheld the contents of its block")
		return node.Answer{After: silence}, nil
	}
	a, err := w.Node.Answer(now, from, q)
	a.IDs = slices.DeleteFunc(a.IDs, func(id chain.Hash) bool { return w.own[id] })
	return a, err
}

// Share withholds the transactions of the node's own blocks from peers. Drivers call it for requests that they can
// serve without calling Answer.
func (w *withholding) Share(_ chain.Time, _ node.Peer, q node.Request, txs []*chain.Tx) []*chain.Tx {
	if slices.ContainsFunc(q.IDs, func(id chain.Hash) bool { return w.kept[id] }) {
		return nil
	}
	return txs
}

// newPayment creates a payment that spends coin and has the given output. The change goes to the coin's owner.
func (p *Purse) newPayment(params *chain.Params, coin chain.Coin, to chain.Output, fee chain.Amount) *chain.Tx {
	tx := &chain.Tx{
		Inputs:  []chain.Input{{Prev: coin.OutPoint, Value: coin.Value, Owner: coin.Owner}},
		Outputs: []chain.Output{to, {Value: coin.Value - to.Value - fee, To: coin.Owner}},
	}
	if key, found := p.keyOf(coin.Owner); found { // otherwise, the payment is invalid
		_ = tx.Sign(params.GenesisID(), map[chain.Address]schnorr.PrivateKey{coin.Owner: key})
	}
	return tx
}
