package daemon_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/test/testenv"
)

// liar sits between a network and a node, and modifies what the node receives and answers. Unset functions modify
// nothing.
type liar struct {
	p2p.Handler
	deafTx, deafTip bool // drop this kind of gossip

	mu     sync.Mutex
	answer answerFunc        // guarded by mu
	asked  map[node.Want]int // guarded by mu
}

// An answerFunc receives a request and the node's true answer, and returns the answer to send.
type answerFunc func(context.Context, node.Request, node.Answer) (node.Answer, error)

func refuse(context.Context, node.Request, node.Answer) (node.Answer, error) {
	return node.Answer{}, errors.New("not today")
}

func sendNothing(context.Context, node.Request, node.Answer) (node.Answer, error) {
	return node.Answer{}, nil
}

func staySilent(ctx context.Context, _ node.Request, _ node.Answer) (node.Answer, error) {
	<-ctx.Done()
	return node.Answer{}, ctx.Err()
}

// edit sends the true answer after a change.
func edit(change func(*node.Answer)) answerFunc {
	return func(_ context.Context, _ node.Request, a node.Answer) (node.Answer, error) {
		change(&a)
		return a, nil
	}
}

// only applies f to some kinds of request, and answers the others truthfully.
func only(f answerFunc, wants ...node.Want) answerFunc {
	return func(ctx context.Context, q node.Request, a node.Answer) (node.Answer, error) {
		if !slices.Contains(wants, q.Want) {
			return a, nil
		}
		return f(ctx, q, a)
	}
}

func (l *liar) GossipTx(ctx context.Context, from node.Peer, tx *chain.Tx) node.Disposition {
	if l.deafTx {
		return node.Ignore
	}
	return l.Handler.GossipTx(ctx, from, tx)
}

func (l *liar) GossipTip(ctx context.Context, from node.Peer, c node.TipClaim, sig []byte) node.Disposition {
	if l.deafTip {
		return node.Ignore
	}
	return l.Handler.GossipTip(ctx, from, c, sig)
}

func (l *liar) Answer(ctx context.Context, from node.Peer, q node.Request) (node.Answer, error) {
	a, err := l.Handler.Answer(ctx, from, q)
	l.mu.Lock()
	l.asked[q.Want]++
	bend := l.answer
	l.mu.Unlock()
	if err != nil || bend == nil {
		return a, err
	}
	return bend(ctx, q, a)
}

// bend sets the function that modifies answers, and resets the counters.
func (l *liar) bend(f answerFunc) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.answer = f
	clear(l.asked)
}

func (l *liar) count(w node.Want) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.asked[w]
}

// startLiar starts a node behind a liar that modifies nothing yet.
func startLiar(t *testing.T, p *chain.Params) (*testNode, *liar) {
	t.Helper()
	l := &liar{}
	return startWith(t, l.amid(config(t, p))), l
}

// joinLiar is like startLiar, in virtual time. Tests that count requests need that: in real time, a node repeats a
// request whose reply is delayed by 100 ms.
func (v *virtual) joinLiar() (*testNode, *liar) {
	v.Helper()
	l := &liar{}
	return v.join(func(cfg daemon.Config) daemon.Config { return l.amid(dialling()(cfg)) }), l
}

// amid inserts the liar between a node and its network.
func (l *liar) amid(cfg daemon.Config) daemon.Config {
	l.asked = map[node.Want]int{}
	open := cfg.Open
	if open == nil {
		open = p2p.New
	}
	cfg.Open = func(ctx context.Context, c p2p.Config, h p2p.Handler) (*p2p.Network, error) {
		l.Handler = h
		return open(ctx, c, l)
	}
	return cfg
}

// A lie modifies the answer to one kind of request.
type lie struct {
	about  node.Want
	tell   answerFunc
	blamed bool
}

func lies(p *chain.Params) map[string]lie {
	other := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Name: "another", Pay: chaintest.Address(3)})
	return map[string]lie{
		"other blocks": {node.WantBodies, edit(func(a *node.Answer) {
			a.Blocks[0] = other.Bytes()
		}), true},
		"other transactions under the header": {node.WantBodies, func(_ context.Context, _ node.Request, a node.Answer) (node.Answer, error) {
			bent, err := chain.DecodeBlock(a.Blocks[0])
			if err == nil {
				bent.Coinbase.Memo = []byte("bent")
				a.Blocks[0] = bent.Bytes()
			}
			return a, err
		}, true},
		"a block that cannot be read": {node.WantBodies, edit(func(a *node.Answer) {
			a.Blocks[0] = slices.Clone(a.Blocks[0])
			a.Blocks[0][chain.HeaderSize+1]++ // the coinbase's version
		}), true},
		"the same block twice": {node.WantBodies, edit(func(a *node.Answer) {
			a.Blocks[len(a.Blocks)-1] = a.Blocks[0]
		}), true},
		"headers without work": {node.WantHeaders, edit(func(a *node.Answer) {
			limit, _ := chain.Bits(0x207fffff).Target()
			for limit.Met(a.Headers[0].ID()) {
				a.Headers[0].Nonce++
			}
		}), true},
		"headers that are too early": {node.WantHeaders, edit(func(a *node.Answer) {
			early := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Name: "early"})
			early.Header.Time = p.GenesisState().Time - 1
			a.Headers = []chain.Header{chaintest.Seal(p, early).Header}
		}), true},
		"no blocks": {node.WantBodies, sendNothing, false},
		"only one block": {node.WantBodies, edit(func(a *node.Answer) {
			a.Blocks = a.Blocks[:1]
		}), false},
		"no headers": {node.WantHeaders, sendNothing, false},
		"a refusal":  {node.WantBodies, refuse, false},
		"silence":    {node.WantBodies, staySilent, false},
		"more transactions than were asked for": {node.WantPoolTxs, edit(func(a *node.Answer) {
			a.Txs[0] = pay(p, 5, 999, 6)
		}), true},
		"a forged transaction": {node.WantPoolTxs, edit(func(a *node.Answer) {
			bent := *a.Txs[0]
			bent.Memo = []byte("bent")
			a.Txs[0] = &bent
		}), true},
	}
}

// A node first knows one peer, which lies in one kind of answer, and then an honest one. It blames the liar only
// for answers that no honest peer gives, and it ends on the honest chain. The test uses virtual time, because the
// node waits longer after each failed request.
func TestSyncReachesHonestChainDespiteLyingPeer(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chain.Regtest()
	for name, l := range lies(p) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			inBubble(t, func(t *testing.T) { hearLies(newVirtual(t, p), l) })
		})
	}
}

func hearLies(v *virtual, l lie) {
	honest := v.join(nil)
	crook := &liar{}
	bent := v.join(crook.amid) // the modified node knows the honest one
	linked(v.T, 1, honest, bent)
	honest.submit(pay(v.p, 0, 1000, 1))
	until(v.T, "the liar has the payment", func() bool { return bent.Node.PoolInfo().Count == 1 })
	honest.generate(40)
	honest.submit(pay(v.p, 1, 1000, 2))
	until(v.T, "the liar has the chain and a payment", func() bool { return sameTip(honest, bent)() && bent.Node.PoolInfo().Count == 1 })
	crook.bend(l.told())

	victim := v.join(dialling(bent))
	until(v.T, "the liar lied", func() bool { return crook.count(l.about) > 0 })
	victim.connect(honest)
	v.within(10*patience, "the victim has the honest chain", sameTip(honest, victim)) // the node waits longer after each refusal
	until(v.T, "and the honest pool", func() bool { return victim.Node.PoolInfo().Count == 1 })
	if l.blamed {
		until(v.T, "the liar is blamed", func() bool { return victim.faults() > 0 })
	} else {
		victim.wantNoBlame()
	}
	if victim.Err() != nil {
		v.Errorf("the victim stopped: %v", victim.Err())
	}
}

func TestDishonestPeerIsBanned(t *testing.T) {
	p := chain.Regtest()
	bent, crook := startLiar(t, p)
	bent.generate(200)
	crook.bend(lies(p)["other blocks"].told())
	victim := start(t, p)
	if err := bent.Backend.Network.AddNode(victim.addr()); err != nil {
		t.Fatal(err)
	}
	until(t, "the liar is blamed often enough", func() bool { return victim.faults() >= 5 })
	until(t, "and cut off", func() bool { return len(victim.peers()) == 0 })
	list := victim.Backend.Network.Bans()
	if len(list) != 1 || list[0].Address != p2p.Name(bent.self) || list[0].Reason == "" {
		t.Fatalf("bans: %+v", list)
	}
	for whom, code := range map[string]rpc.Code{list[0].Address: rpc.AlreadyAdded, "nobody": rpc.InvalidSubnet} {
		if err := victim.Backend.Network.Ban(whom, time.Now().Add(time.Hour)); !errors.Is(err, code.Err()) {
			t.Errorf("ban %s: %v", whom, err)
		}
	}
	if err := victim.Backend.Network.Unban("192.0.2.1"); !errors.Is(err, rpc.InvalidSubnet.Err()) {
		t.Errorf("lifting a ban that does not exist: %v", err)
	}
	crook.bend(nil)
	if err := victim.Backend.Network.Unban(list[0].Address); err != nil {
		t.Fatal(err)
	}
	until(t, "forgiven, it is a peer again", func() bool { return len(victim.peers()) == 1 })
}

// told tells the lie in every answer of its kind that is not empty.
func (l lie) told() answerFunc {
	return func(ctx context.Context, q node.Request, a node.Answer) (node.Answer, error) {
		if q.Want != l.about || len(a.Blocks)+len(a.Headers)+len(a.Txs) == 0 {
			return a, nil
		}
		return l.tell(ctx, q, a)
	}
}

// A failed hello is repeated.
func TestFailedHandshakeIsRetried(t *testing.T) {
	p := chain.Regtest()
	a, crook := startLiar(t, p)
	a.generate(3)
	crook.bend(func(_ context.Context, q node.Request, answer node.Answer) (node.Answer, error) {
		if q.Want == node.WantHello && crook.count(node.WantHello) == 1 {
			return node.Answer{}, errors.New("too early in the morning")
		}
		return answer, nil
	})
	b := start(t, p, a)
	until(t, "b has a's chain", sameTip(a, b))
	if crook.count(node.WantHello) < 2 {
		t.Error("the first hello was sufficient, so the test proves nothing")
	}
}

// delayedHandler receives no gossip, and no Settled calls, until it is released.
type delayedHandler struct {
	deaf
	settled chan node.Peer
}

func (h delayedHandler) Settled(p node.Peer) { h.settled <- p }

// A new node catches up before it receives gossip, and then gets what was published in between.
func TestSyncStartsBeforeGossip(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	a.generate(3)
	l := delayedHandler{settled: make(chan node.Peer, 1)}
	cfg := config(t, p, a)
	cfg.Open = func(ctx context.Context, c p2p.Config, h p2p.Handler) (*p2p.Network, error) {
		l.Handler = h
		return p2p.New(ctx, c, l)
	}
	b := startWith(t, cfg)
	until(t, "b has a's chain", sameTip(a, b))
	if b.Gossiping() != 0 {
		t.Error("the node waited for gossip, so the test proves nothing")
	}
	a.generate(1)
	l.Handler.Settled(<-l.settled)
	until(t, "b has a's block", sameTip(a, b))
}

// hidePool makes a node's mempool look empty to its peers.
var hidePool = only(edit(func(a *node.Answer) { a.IDs = nil }), node.WantPool)

// A node receives the announcement of a block of which it lacks one transaction. It requests only that
// transaction, not the block.
func TestMissingTransactionIsRequested(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		v := newVirtual(t, p)
		a, miser := v.joinLiar()
		miser.bend(hidePool)
		listener := &liar{deafTx: true, deafTip: true}
		b := v.join(listener.amid)
		linked(t, 1, a, b)
		// Each node repeats its hello once the other has settled. A hello that named the new block would make b download it.
		until(t, "both said hello twice", func() bool {
			return miser.count(node.WantHello) >= 2 && listener.count(node.WantHello) >= 2 && miser.count(node.WantPool) > 0 &&
				listener.count(node.WantPool) > 0
		})
		both := []*chain.Tx{pay(p, 0, 1000, 1), pay(p, 1, 1000, 2)}
		a.submit(both[0])
		b.submit(both[0])
		a.submit(both[1])
		a.generate(1)
		until(t, "b follows", func() bool { return b.tip().Height == 1 && sameTip(a, b)() })
		for want, times := range map[node.Want]int{node.WantAnnouncement: 0, node.WantTxs: 1, node.WantBodies: 0} {
			if n := miser.count(want); n != times {
				t.Errorf("b sent request %d %d times, want %d", want, n, times)
			}
		}
	})
}

// A miner announces a block that contains a payment with an invalid signature. The block is condemned, but the
// peers that announced and served it are not blamed, because the merkle root matches.
func TestInvalidBodyDoesNotPenaliseRelayingPeers(t *testing.T) {
	p := chain.Regtest()
	forged := pay(p, 0, 1000, 1)
	forged.Inputs[0].Sig[3] ^= 1
	bad := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Name: "bad", Pay: chaintest.Address(1), Txs: []*chain.Tx{forged}})
	a, crook := startLiar(t, p)
	crook.bend(func(_ context.Context, q node.Request, answer node.Answer) (node.Answer, error) {
		switch {
		case q.Want == node.WantTxs && q.IDs[0] == bad.ID():
			answer.Txs = []*chain.Tx{forged}
		case q.Want == node.WantAnnouncement && q.IDs[0] == bad.ID():
			answer.Announcement = bad.Announce()
		}
		return answer, nil
	})
	b := a.startPeer()
	if err := a.Daemon.Network().PublishBlock(bad.Announce().Brief(1)); err != nil {
		t.Fatal(err)
	}
	until(t, "b condemns the block", func() bool { return b.branch(bad.ID()).Status == node.Condemned })
	a.generate(1)
	until(t, "b follows the good block", func() bool { return b.tip().Height == 1 && sameTip(a, b)() })
	b.wantNoBlame()
}
