package daemon_test

import (
	"context"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// A peer's mempool is full of large payments that spend nonexistent coins. The victim still receives honest
// payments, and blames no peer, because honest nodes can have different chains.
func TestOrphanTransactionFloodDoesNotBlockValidPayments(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chain.Regtest()
	bent, crook := startLiar(t, p)
	var void []*chain.Tx
	for i := range 40 {
		void = append(void, fromNothing(p, 200, byte(i)))
	}
	crook.bend(func(_ context.Context, q node.Request, a node.Answer) (node.Answer, error) {
		switch q.Want {
		case node.WantPool:
			a.IDs = nil
			for _, tx := range void {
				a.IDs = append(a.IDs, tx.ID())
			}
		case node.WantPoolTxs:
			a.Txs = void
		}
		return a, nil
	})
	var seen atomic.Int64
	cfg := config(t, p, bent)
	cfg.Behaviour = func(n *node.Node) node.Behaviour { return &signatureCounter{Node: n, signatures: &seen} }
	victim := startWith(t, cfg)
	until(t, "it looked at the pool", func() bool { return crook.count(node.WantPoolTxs) > 0 && seen.Load() > 1000 })
	honest := start(t, p, victim)
	honest.submit(pay(p, 0, 1000, 1))
	until(t, "honest payments are heard", func() bool { return victim.Node.PoolInfo().Count == 1 })
	victim.wantNoBlame()
}

// signatureCounter counts the signatures of the payments that reach a node.
type signatureCounter struct {
	*node.Node
	signatures *atomic.Int64
}

func (c *signatureCounter) Tx(now chain.Time, from node.Peer, tx chain.CheckedTx) (node.Outcome, error) {
	c.signatures.Add(int64(len(tx.Tx().Inputs)))
	return c.Node.Tx(now, from, tx)
}

// fromNothing returns a payment of nonexistent coins with valid signatures.
func fromNothing(p *chain.Params, inputs int, mark byte) *chain.Tx {
	tx := &chain.Tx{Outputs: []chain.Output{{Value: 1, To: chaintest.Address(1)}}, Memo: []byte{mark}}
	for i := range inputs {
		tx.Inputs = append(tx.Inputs,
			chain.Input{Prev: chain.OutPoint{Tx: chain.Hash{mark, 1}, Index: uint32(i)}, Value: 1000, Owner: chaintest.Address(1)})
	}
	return chaintest.Sign(p, tx, chaintest.Key(1))
}
