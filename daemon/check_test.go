package daemon_test

import (
	"context"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// b has received the payments but not the blocks, so it verifies no signature again when it fetches them. c has
// received nothing. Time is virtual, because c would also verify the answer to a request that it repeats after a delay.
func TestSignaturesAreVerifiedOnce(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		net := newVirtual(t, p)
		a, b := net.pair()
		const n = 6
		for i := range n {
			a.submit(pay(p, i, 1000, i+1))
		}
		until(t, "b has heard all", func() bool { return b.Node.PoolInfo().Count == n })
		b.online(false)
		linked(t, 0, a, b)
		a.generate(3)
		if v := a.Verified(); v != 0 {
			t.Errorf("a checked the signatures of %d transactions again that were in its pool", v)
		}
		b.online(true)
		until(t, "b catches up", sameTip(a, b))
		if v := b.Verified(); v != 0 {
			t.Errorf("b checked the signatures of %d transactions again that were in its pool", v)
		}
		c := net.join(dialling(a))
		until(t, "c catches up", sameTip(a, c))
		if v := c.Verified(); v != n {
			t.Errorf("c checked the signatures of %d transactions, the chain has %d", v, n)
		}
	})
}

// Of five blocks in one answer, the fourth contains a payment with an invalid signature, and the fifth builds on
// it. Their proof of work is valid, so the peer that serves them is not at fault.
func TestBlockWithBadSignatureIsRejectedWithinBatch(t *testing.T) {
	p := chain.Regtest()
	a, crook := startLiar(t, p)
	a.generate(1)
	good := chaintest.Open(p)
	var blocks []*chain.Block
	for i := range 5 {
		tx := pay(p, i, 1000, i+1)
		if i == 3 {
			tx.Inputs[0].Sig[40] ^= 1
		}
		b := chaintest.Block(p, good.State, chaintest.Plan{Name: "crook", Pay: chaintest.Address(1), Txs: []*chain.Tx{tx}})
		good.State = chaintest.After(p, good.State, b)
		blocks = append(blocks, b)
	}
	crook.bend(serving(p, good.State, blocks))
	b := start(t, p, a)
	until(t, "b condemns the fourth block, and so the fifth", func() bool { return b.branch(blocks[4].ID()).Status == node.Condemned })
	until(t, "b follows the three before it", func() bool { return b.tip().ID == blocks[2].ID() })
	b.wantNoBlame()
}

// serving makes a peer claim and serve a chain that is not its own.
func serving(p *chain.Params, end chain.State, blocks []*chain.Block) answerFunc {
	return func(_ context.Context, q node.Request, a node.Answer) (node.Answer, error) {
		switch q.Want {
		case node.WantHello:
			a.Hello.Tip.Header, a.Hello.Tip.Height, a.Hello.Tip.Work = blocks[len(blocks)-1].Header, end.Height, end.Work
		case node.WantHeaders:
			a.Headers = nil
			for _, b := range blocks {
				a.Headers = append(a.Headers, b.Header)
			}
		case node.WantBodies:
			a.Blocks = nil
			for _, id := range q.IDs {
				for _, b := range blocks {
					if b.ID() == id {
						a.Blocks = append(a.Blocks, b.Bytes())
					}
				}
			}
		}
		return a, nil
	}
}
