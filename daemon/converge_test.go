package daemon_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/test/testenv"
)

func (tn *testNode) txAgreement(tx chain.Hash) rpc.Agreement {
	tn.t.Helper()
	a, err := tn.Node.TxAgreement(tx)
	if err != nil {
		tn.t.Fatal(err)
	}
	return a
}

// opinion returns what a node knows about one peer's view of a transaction.
func (tn *testNode) opinion(tx chain.Hash, peer string) (rpc.Agreement, rpc.Opinion) {
	tn.t.Helper()
	a := tn.txAgreement(tx)
	for _, o := range a.Peers {
		if o.Peer == peer {
			return a, o
		}
	}
	return a, rpc.Opinion{}
}

func is(depth *int64, want int64) bool { return depth != nil && *depth == want }

// A peer follows a tip that this node does not know, and serves no headers.
func TestDepthIsUnknownForPeerOnUnknownTip(t *testing.T) {
	p := chain.Regtest()
	l := chaintest.Open(p)
	secret := l.Grow(3, "secret", chaintest.Address(1))[2]
	b, crook := startLiar(t, p)
	crook.bend(only(edit(func(a *node.Answer) {
		a.Hello.Tip.Header, a.Hello.Tip.Height, a.Hello.Tip.Work = secret.Header(), 3, l.State.Work
		a.Hello.Tip.Counter += 1 << 40 // its later claims by gossip are older
	}), node.WantHello))
	a := b.startPeer()
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	a.generate(2)
	until(t, "a hears b's claim", func() bool {
		_, o := a.opinion(tx.ID(), b.Backend.Network.Local().ID)
		return o.Tip != nil && *o.Tip == secret.ID()
	})
	all, o := a.opinion(tx.ID(), b.Backend.Network.Local().ID)
	if !is(all.Self.Depth, 2) || o.Depth != nil || !o.Counted || all.All != nil || all.Quorum != nil || all.Counted != 2 {
		t.Errorf("a sees %+v", all)
	}
}

// Of three persistent peers, one was never connected and one disconnects. Both count as not having the payment,
// until they are removed.
func TestOfflinePersistentPeersCountTowardAgreement(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chain.Regtest()
	const nobody = "/ip4/127.0.0.1/tcp/1"
	b, c := start(t, p), start(t, p)
	cfg := config(t, p, b, c)
	cfg.Network.Peers = append(cfg.Network.Peers, nobody)
	a := startWith(t, cfg)
	linked(t, 2, a)
	linked(t, 1, b, c)
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	a.generate(1)
	until(t, "three of four have the payment", func() bool {
		got, err := a.Node.TxAgreement(tx.ID())
		return err == nil && got.Counted == 4 && got.All == nil && is(got.Quorum, 1) && len(got.Reached) == 1
	})
	if got, err := a.Node.TxAgreement(tx.ID()); err != nil || got.Reached[0].All != nil || got.Reached[0].Quorum == nil {
		t.Errorf("times at which the nodes had the payment: %+v, %v", got.Reached, err)
	}
	if _, o := a.opinion(tx.ID(), nobody); !o.Counted || o.Connected || o.Depth != nil {
		t.Errorf("the peer that never connected is reported as %+v", o)
	}
	for _, peer := range a.peers() {
		if !peer.Named {
			t.Errorf("peer %+v counts, but is not persistent", peer)
		}
	}
	if p := b.peers()[0]; p.Named {
		t.Errorf("b has no persistent peer, but counts %+v", p)
	}

	name := c.Backend.Network.Local().ID
	c.online(false)
	until(t, "c is gone", func() bool {
		_, o := a.opinion(tx.ID(), name) // the census hears of it later than the list of peers
		return len(a.peers()) == 1 && !o.Connected
	})
	if got, o := a.opinion(tx.ID(), name); got.Counted != 4 || !o.Counted || o.Agent == "" {
		t.Errorf("a persistent peer that is down: %+v in %+v", o, got)
	}
	for _, addr := range []string{nobody, cfg.Network.Peers[1]} {
		a.forgetNode(addr)
	}
	until(t, "two are left, and agree", func() bool {
		got, err := a.Node.TxAgreement(tx.ID())
		return err == nil && got.Counted == 2 && is(got.All, 1)
	})
}

func TestDepthQueryFindsBlocksAndRejectsUnknownIDs(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	ids := a.generate(4)
	for i, id := range ids {
		if got, err := a.Node.BlockAgreement(id); err != nil || !is(got.All, int64(4-i)) || got.Reason == "" {
			t.Errorf("block %d: %+v, %v", i+1, got, err)
		}
	}
	for name, ask := range map[string]func(chain.Hash) (rpc.Agreement, error){
		"a transaction": a.Node.TxAgreement,
		"a block":       a.Node.BlockAgreement,
	} {
		if _, err := ask(chain.Hash{1}); !errors.Is(err, node.ErrUnknown) {
			t.Errorf("unknown %s: %v", name, err)
		}
	}
	// The transaction of the genesis block is in every branch.
	if got, err := a.Node.TxAgreement(p.Genesis.Coinbase.ID()); err != nil || !is(got.All, 5) {
		t.Errorf("the genesis' coinbase: %+v, %v", got, err)
	}
}

// The ancestors of an unconfirmed payment go back to the genesis block, through more blocks than one search may
// read. A peer that claims to be at the genesis block does not cause a search through them, since there is no
// branch that could rule out the payment.
func TestDepthSkipsAncestorSearchWithoutFork(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		var once sync.Once
		var first node.TipClaim
		v := newVirtual(t, p) // in real time, the claim could expire during the test
		_, sleeper := v.joinLiar()
		sleeper.bend(only(edit(func(a *node.Answer) { // it repeats its first claim, and later claims by gossip are older
			once.Do(func() { first = a.Hello.Tip; first.Counter += 1 << 40 })
			a.Hello.Tip = first
		}), node.WantHello))
		a := v.join(nil)
		until(t, "a knows b's claim", func() bool { return len(a.peers()) == 1 && a.peers()[0].Tip != nil })
		coin := chaintest.Funds(p, 0)
		for range 100 {
			tx := payAll(p, coin, 0, 1000, 0)
			a.submit(tx)
			a.generate(1)
			coin = chaintest.Outs(tx, a.tip().Height)[0]
		}
		last := payAll(p, coin, 0, 1000, 0)
		a.submit(last)
		got, err := a.Node.TxAgreement(last.ID())
		if err != nil || !is(got.Self.Depth, 0) || !is(got.All, 0) || got.Peers[0].Height != 0 {
			t.Errorf("the unconfirmed payment is reported as %+v (%v)", got, err)
		}
		// A replacement with a higher fee removes the payment, and the reason is reported.
		better := payAll(p, coin, 0, 9000, 0)
		a.submit(better)
		got, err = a.Node.TxAgreement(last.ID())
		if err != nil || !is(got.Self.Depth, 0) || got.Reason == "" {
			t.Errorf("the replaced payment is reported as %+v (%v)", got, err)
		}
		a.generate(1)
		got, err = a.Node.TxAgreement(last.ID())
		if err != nil || !is(got.Self.Depth, -1) || got.Conflict == nil || *got.Conflict != better.ID() {
			t.Errorf("the ruled out payment is reported as %+v (%v)", got, err)
		}
	})
}

// deaf is a Handler that ignores all gossip.
type deaf struct{ p2p.Handler }

func (deaf) GossipTx(context.Context, node.Peer, *chain.Tx) node.Disposition { return node.Ignore }
func (deaf) GossipBlock(context.Context, node.Peer, *chain.CompactBlock) node.Disposition {
	return node.Ignore
}

func (deaf) GossipTip(context.Context, node.Peer, node.TipClaim, []byte) node.Disposition {
	return node.Ignore
}
func (deaf) GossipReport(context.Context, node.Peer, []byte) node.Disposition { return node.Ignore }
func (deaf) GossipVotes(context.Context, node.Peer, []byte) node.Disposition  { return node.Ignore }

// observer is a peer that is connected, but sends and answers nothing.
type observer struct{ deaf }

func (observer) Joined(node.Peer)                          {}
func (observer) Settled(node.Peer)                         {}
func (observer) Left(node.Peer, bool)                      {}
func (observer) Goodbye(node.TipClaim, []byte)             {}
func (observer) SwitchingOff(node.Peer)                    {}
func (observer) Banned(node.Peer, string, time.Duration)   {}
func (observer) Reports(context.Context) ([]byte, error)   { return nil, nil }
func (observer) Offers(node.Peer, []byte) node.Disposition { return node.Ignore }
func (observer) Missed(node.Peer)                          {}
func (observer) Answer(context.Context, node.Peer, node.Request) (node.Answer, error) {
	return node.Answer{}, errors.New("only watching")
}

// A peer that never claims a tip is listed. It counts for the agreement of all nodes only if it is a persistent
// peer.
func TestAgreementIgnoresPeersWithoutTip(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p).Network
	cfg.Genesis, cfg.MaxBlock = p.GenesisID(), p.MaxBlock
	silent, err := p2p.New(t.Context(), cfg, observer{})
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	_, a := startPair(t, config(t, p))
	if err := silent.Connect(t.Context(), a.addr()); err != nil {
		t.Fatal(err)
	}
	name := p2p.Name(silent.ID())
	until(t, "a has both peers", func() bool { return len(a.peers()) == 2 })
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	a.generate(2)
	until(t, "all nodes that count agree", func() bool {
		all, _ := a.opinion(tx.ID(), name)
		return is(all.All, 2) && all.Counted == 2
	})
	if _, o := a.opinion(tx.ID(), name); o.Peer != name || !o.Connected || o.Counted {
		t.Errorf("the observer is shown as %+v", o)
	}
	for _, n := range a.timeline("").Nodes {
		if n.Counted == (n.ID == name) {
			t.Errorf("in the timeline: %+v", n)
		}
	}
	if err := a.Daemon.Network().AddPersistent(silent.Addrs()[0]); err != nil {
		t.Fatal(err)
	}
	if all, o := a.opinion(tx.ID(), name); !o.Counted || all.All != nil || all.Counted != 3 {
		t.Errorf("a named observer is shown as %+v, %+v", o, all)
	}
}
