package netsync_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p/netsync"
)

// poolPeer is a peer whose answers contain at most two transactions of its mempool.
type poolPeer struct {
	*harness
	pool        []*chain.Tx
	interrupted bool // whether a short answer ends with an error
}

func newPoolPeer(t *testing.T, interrupted bool) *poolPeer {
	b := newHarness(t, func(cfg *netsync.Config) { cfg.RecoverTxs = true })
	b.do(b.m.Met(b.now, "peer"))
	p := &poolPeer{harness: b, interrupted: interrupted}
	p.serve(5) // until both requests after the handshake are over
	return p
}

// serve answers all requests for some seconds, and returns how many transactions it has sent.
func (p *poolPeer) serve(seconds int) (sent int) {
	for range seconds {
		p.pass(1000)
		p.do(p.m.Tick(p.now))
		for asks := take[*netsync.Ask](p.harness); len(asks) > 0; asks = take[*netsync.Ask](p.harness) {
			for _, a := range asks {
				got, err := p.reply(a.Request)
				sent += len(got.Txs)
				p.answer(a, got, err)
			}
		}
	}
	return sent
}

func (p *poolPeer) reply(q node.Request) (a node.Answer, err error) {
	switch q.Want {
	case node.WantHello:
		return p.hello(), nil
	case node.WantPool:
		for _, tx := range p.pool {
			a.IDs = append(a.IDs, tx.ID())
		}
	case node.WantPoolTxs:
		for _, id := range q.IDs[:min(len(q.IDs), 2)] {
			a.Txs = append(a.Txs, p.pool[slices.IndexFunc(p.pool, func(tx *chain.Tx) bool { return tx.ID() == id })])
		}
		if p.interrupted && len(a.Txs) < len(q.IDs) {
			a.Interrupted = true
			return a, netsync.ErrGone
		}
	}
	return a, nil
}

// awaitPoll serves until the next periodic request for the mempool.
func (p *poolPeer) awaitPoll() {
	p.Helper()
	for range 60 {
		if p.serve(1) > 0 {
			return
		}
	}
	p.Fatal("the node downloads nothing")
}

func (p *poolPeer) spend(coin chain.Coin, fee chain.Amount) *chain.Tx {
	return chaintest.Pay(p.p, coin, chaintest.Key(0), fee, chain.Output{Value: coin.Value - fee, To: chaintest.Address(0)})
}

// unknownCoinPayments returns payments whose coins the node has never seen.
func (p *poolPeer) unknownCoinPayments(count int) (txs []*chain.Tx) {
	for i := range count {
		coin := chain.Coin{OutPoint: chain.OutPoint{Tx: chain.Hash{1, byte(i)}}, Value: chain.CRN, Owner: chaintest.Address(0)}
		txs = append(txs, p.spend(coin, 1000))
	}
	return txs
}

func TestShortAnswersOfRefusedTxsAreRepeatedOnlyPeriodically(t *testing.T) {
	for _, interrupted := range []bool{false, true} {
		p := newPoolPeer(t, interrupted)
		p.pool = p.unknownCoinPayments(5)
		p.serve(60)
		if sent := p.serve(60); sent != 4 {
			t.Errorf("interrupted %v: %d transactions in a minute, want two answers of two", interrupted, sent)
		}
	}
}

func TestTxBehindRefusedOnesArrivesWithinSeconds(t *testing.T) {
	for _, interrupted := range []bool{false, true} {
		p := newPoolPeer(t, interrupted)
		p.p.Maturity = 0
		valid := p.spend(chaintest.Funds(p.p, 0), 1000)
		p.pool = append(p.unknownCoinPayments(2), valid)
		p.awaitPoll()
		p.serve(6)
		if !p.n.Mempool().Has(valid.ID()) {
			t.Errorf("interrupted %v: the valid payment has not arrived", interrupted)
		}
	}
}

func TestRefusedTxsArriveWithinSecondsOnceOneIsAdmitted(t *testing.T) {
	const rewards = 5
	p := newPoolPeer(t, false)
	p.p.Maturity = 2 * rewards
	for range rewards {
		p.pool = append(p.pool, p.spend(p.mine(), 1000))
	}
	p.serve(60)
	if count := p.n.Mempool().Len(); count != 0 {
		t.Fatalf("%d immature rewards are spent: the test proves nothing", count)
	}
	for range p.p.Maturity {
		p.mine()
	}
	p.awaitPoll()
	p.serve(11)
	if count := p.n.Mempool().Len(); count != rewards {
		t.Errorf("%d of %d payments have arrived", count, rewards)
	}
}

// mine adds a block, and returns its reward.
func (p *poolPeer) mine() chain.Coin {
	p.Helper()
	b := chaintest.Next(p.p, p.n.Best(), chaintest.Address(0))
	if _, err := p.n.Block(p.now, node.Self, chaintest.Check(p.p, b)); err != nil {
		p.Fatal(err)
	}
	return chain.Coin{OutPoint: chain.OutPoint{Tx: b.Coinbase.ID()}, Value: b.Coinbase.Outputs[0].Value, Owner: chaintest.Address(0)}
}
