package netsync_test

import (
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p/netsync"
)

// traitor publishes nothing that it accepts, claims a tip that it does not have, serves no transactions, and sends
// forged messages to one peer.
type traitor struct {
	*node.Node
	say []node.Message
}

func (t *traitor) Block(now chain.Time, from node.Peer, bs ...chain.CheckedBlock) (node.Outcome, error) {
	out, err := t.Node.Block(now, from, bs...)
	out.Quiet, out.Say = true, t.say
	return out, err
}

func (t *traitor) Tx(now chain.Time, from node.Peer, tx chain.CheckedTx) (node.Outcome, error) {
	out, err := t.Node.Tx(now, from, tx)
	out.Quiet = true
	return out, err
}

func (t *traitor) OurTip(chain.Time) node.TipClaim { return node.TipClaim{Height: 1 << 20} }

func (t *traitor) OurHello(now chain.Time) node.Hello {
	h := t.Node.OurHello(now)
	h.Tip = t.OurTip(now)
	return h
}

func (*traitor) Share(chain.Time, node.Peer, node.Request, []*chain.Tx) []*chain.Tx { return nil }

func TestByzantineNodeCanForgeCensorAndWithholdMessages(t *testing.T) {
	crook := &traitor{}
	b := newHarness(t, func(c *netsync.Config) {
		crook.Node = c.Node
		c.Behaviour = crook
	})
	for range b.p.Maturity {
		b.mineOn(b.n.Best(), 0)
	}
	height := b.n.Best().Height
	forged := chaintest.Pay(b.p, chaintest.Funds(b.p, 1), chaintest.Key(1), 1000)
	forged.Inputs[0].Sig[3] ^= 1
	crook.say = []node.Message{{To: []node.Peer{"a"}, Tx: forged}}

	b.do(b.m.Joined(b.now, "a"))
	if asks := take[*netsync.Ask](b); len(asks) != 1 || asks[0].Request.Hello.Tip.Height != 1<<20 {
		t.Error("its hello claims the honest node's tip")
	}
	tx := chaintest.CheckTx(b.p, chaintest.Pay(b.p, chaintest.Funds(b.p, 0), chaintest.Key(0), 1000))
	out, actions, err := b.m.SubmitTx(b.now, tx)
	b.do(actions, err)
	if out.Disposition != node.Accept || !b.n.Mempool().Has(tx.ID()) || len(take[netsync.PublishTx](b)) != 0 {
		t.Errorf("a withheld payment was published, or is not in the pool: %v", out.Why)
	}
	var disposition node.Outcome
	heard := chaintest.CheckTx(b.p, chaintest.Pay(b.p, chaintest.Funds(b.p, 3), chaintest.Key(3), 1000))
	b.do(b.m.GossipTx(b.now, &netsync.Message{From: "a", Judge: func(out node.Outcome) { disposition = out }}, heard))
	for _, j := range take[netsync.Judged](b) {
		j.Message.Judge(j.Outcome)
	}
	if disposition.Disposition != node.Ignore || !b.n.Mempool().Has(heard.ID()) {
		t.Error("a censored payment was relayed, or is not in the pool")
	}
	block := chaintest.Block(b.p, b.n.Best(), chaintest.Plan{})
	out, actions, err = b.m.SubmitBlock(b.now, chaintest.Check(b.p, block))
	b.do(actions, err)
	if out.Disposition != node.Accept || b.n.Best().Height != height+1 || len(take[netsync.PublishBlock](b)) != 0 {
		t.Error("a withheld block was published, or is not the tip")
	}
	if said := take[netsync.PublishRaw](b); len(said) != 1 || said[0].Message.Tx != forged || len(said[0].Message.To) != 1 {
		t.Errorf("published messages: %v", said)
	}
	b.pass(50)
	if claims := take[netsync.PublishTip](b); len(claims) != 1 || claims[0].Claim.Height != 1<<20 {
		t.Errorf("published claims: %v", claims)
	}
	b.m.Keep(&chain.Block{Header: block.Header, Coinbase: block.Coinbase, Txs: []*chain.Tx{forged}})
	q := node.Request{Want: node.WantTxs, IDs: []chain.Hash{block.ID()}, Index: []uint32{0}}
	actions, shared := b.m.Share(b.now, "a", q, func([]*chain.Tx) {})
	b.do(actions, nil)
	if !shared || len(take[netsync.Reply](b)[0].Txs) != 0 {
		t.Error("withheld transactions were served")
	}
}
