package daemon_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

var errDisk = errors.New("the disk is gone")

// failingStore is a store whose commits fail once the test wants them to.
type failingStore struct {
	*store.Memory
	why   error
	fail  atomic.Bool
	tries atomic.Int64 // number of commits since then
}

func (f *failingStore) Commit(steps ...node.Step) error {
	if f.fail.Load() {
		f.tries.Add(1)
		return f.why
	}
	return f.Memory.Commit(steps...)
}

// The disk fails while peers, a miner and users call the node.
func TestStoreFailureStopsNode(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	cfg := config(t, p, a)
	disk := &failingStore{Memory: store.NewMemory(p), why: errDisk}
	cfg.Store = disk
	b := startWith(t, cfg)
	linked(t, 1, a, b)
	a.generate(2)
	until(t, "b follows", sameTip(a, b))

	disk.fail.Store(true)
	a.generate(20)
	finish(t, "b stops", func() { <-b.Done() })
	if err := b.Err(); !errors.Is(err, errDisk) {
		t.Errorf("b stopped with %v, want %v", err, errDisk)
	}
	if _, err := b.Node.Generate(t.Context(), 1, chaintest.Address(9), 0); err == nil {
		t.Error("a stopped node mined blocks")
	}
	if err := b.submitTx(t.Context(), pay(p, 0, 1000, 1)); err == nil {
		t.Error("a stopped node accepted a payment")
	}
	finish(t, "b closes", b.Close)
	b.wantNoBlame()
	if n := disk.tries.Load(); n != 1 {
		t.Errorf("b tried %d more commits after the first failure", n-1)
	}
	if a.Err() != nil || a.tip().Height != 22 {
		t.Errorf("the failure affected a: %v at height %d", a.Err(), a.tip().Height)
	}
}

var errLogic = errors.New("the logic is broken")

// failingBehaviour is a Behaviour whose Answer or Tick returns an error.
type failingBehaviour struct {
	node.Behaviour
	answer, tick bool
}

func (b failingBehaviour) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	if b.answer {
		return node.Answer{}, errLogic
	}
	return b.Behaviour.Answer(now, from, q)
}

func (b failingBehaviour) Tick(now chain.Time) (node.Outcome, error) {
	if b.tick {
		return node.Outcome{}, errLogic
	}
	return b.Behaviour.Tick(now)
}

func TestFailureInByzantineBehaviourCodeStopsNode(t *testing.T) {
	p := chain.Regtest()
	for name, flaw := range map[string]failingBehaviour{"in an answer": {answer: true}, "in time": {tick: true}} {
		t.Run(name, func(t *testing.T) {
			a := start(t, p)
			cfg := config(t, p, a)
			cfg.Behaviour = func(n *node.Node) node.Behaviour {
				flaw.Behaviour = n
				return flaw
			}
			b := startWith(t, cfg)
			finish(t, "b stops", func() { <-b.Done() })
			if err := b.Err(); !errors.Is(err, errLogic) || !strings.Contains(err.Error(), "the node stopped") {
				t.Errorf("b stopped with %v", err)
			}
			if w := b.warnings(); len(w) != 1 || !strings.Contains(w[0], errLogic.Error()) {
				t.Errorf("b warns of %q", w)
			}
		})
	}
}

// Two nodes are closed while they mine, pay and answer queries.
func TestNodesCloseCleanlyUnderLoad(t *testing.T) {
	before := goleak.IgnoreCurrent()
	p := quick(t)
	a, b := startPair(t, config(t, p))
	var users sync.WaitGroup
	end := make(chan struct{})
	for i, n := range []*testNode{a, b, a, b} {
		if err := n.Node.StartMining(t.Context(), 2); err != nil {
			t.Fatal(err)
		}
		tx := pay(p, i, 1000, 9)
		users.Go(func() {
			for {
				select {
				case <-end:
					return
				default:
					bother(n, tx)
				}
			}
		})
	}
	until(t, "blocks flow", func() bool { return a.tip().Height > 5 && b.tip().Height > 5 })
	var closing sync.WaitGroup
	for _, n := range []*testNode{a, b, a} {
		closing.Go(n.Close)
	}
	finish(t, "both close", closing.Wait)
	close(end)
	finish(t, "no user waits for ever", users.Wait)
	if a.Err() != nil || b.Err() != nil {
		t.Errorf("Close left an error: %v, %v", a.Err(), b.Err())
	}
	goleak.VerifyNone(t, append(sweepers, before)...)
}

// bother sends all kinds of queries to a node and ignores the answers.
func bother(n *testNode, tx *chain.Tx) {
	_ = n.submitTx(context.Background(), tx)
	_ = n.Node.TryTxs(context.Background(), []*chain.Tx{tx})
	_, _ = n.Node.TxAgreement(tx.ID())
	_, _ = n.Node.Generate(context.Background(), 1, chaintest.Address(8), 10)
	n.peers()
	n.Node.PoolTxs()
	n.warnings()
	n.Backend.Network.Local()
	if s, err := n.Open(); err == nil {
		_, _ = s.Tips()
		_, _ = s.Owned(chaintest.Address(0))
		s.Close()
	}
}

func TestNewCleansUpAfterErrors(t *testing.T) {
	before := goleak.IgnoreCurrent()
	p := chain.Regtest()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, port, _ := net.SplitHostPort(taken.Addr().String())
	disk := store.NewMemory(p)
	if err := disk.Close(); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func(*daemon.Config){
		"no params":       func(c *daemon.Config) { c.Params = nil },
		"no store":        func(c *daemon.Config) { c.Store = nil },
		"no key":          func(c *daemon.Config) { c.Network.Key = nil },
		"a closed store":  func(c *daemon.Config) { c.Store = disk },
		"no such threads": func(c *daemon.Config) { c.Threads = -1 },
		"a taken port":    func(c *daemon.Config) { c.Network.Listen = []string{"/ip4/127.0.0.1/tcp/" + port} },
		"a bad peer":      func(c *daemon.Config) { c.Network.Peers = []string{"nowhere"} },
		"no network": func(c *daemon.Config) {
			c.Open = func(context.Context, p2p.Config, p2p.Handler) (*p2p.Network, error) { return nil, errDisk }
		},
	} {
		cfg := config(t, p)
		spoil(&cfg)
		if d, err := daemon.New(cfg); err == nil {
			t.Errorf("%s: it started", name)
			d.Close()
		}
	}
	goleak.VerifyNone(t, append(sweepers, before)...)
}

// A peer calls a node before New has set its network, and again after New has failed.
func TestNodeToleratesPeerRequestsDuringStartup(t *testing.T) {
	p := chain.Regtest()
	for _, fails := range []bool{false, true} {
		cfg := config(t, p)
		cfg.Open = func(ctx context.Context, c p2p.Config, h p2p.Handler) (*p2p.Network, error) {
			h.Joined("early")
			plan := chaintest.Plan{Txs: []*chain.Tx{pay(p, 2, 1000, 3)}} // will be requested
			h.GossipBlock(ctx, "early", chaintest.Block(p, p.GenesisState(), plan).Announce().Brief(1))
			h.GossipTx(ctx, "early", pay(p, 0, 1000, 1))
			if fails {
				return nil, errDisk
			}
			return p2p.New(ctx, c, h)
		}
		d, err := daemon.New(cfg)
		if fails != (err != nil) {
			t.Fatalf("got error %v", err)
		}
		if err == nil {
			finish(t, "it closes", d.Close)
		}
	}
}

func TestRestartedNodeResumesFromStoredChain(t *testing.T) {
	p := chain.Regtest()
	dir := t.TempDir()
	disk := openStore(t, p, dir)
	cfg := config(t, p)
	cfg.Store = disk
	a := startWith(t, cfg)
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	a.generate(5)
	was := a.tip()
	a.Close()
	closeStore(t, disk)

	cfg.Store = badger(t, p, dir)
	a = startWith(t, cfg)
	if got := a.tip(); got != was {
		t.Fatalf("it comes back at %+v, was at %+v", got, was)
	}
	agreed, err := a.Node.TxAgreement(tx.ID())
	if err != nil || !is(agreed.All, 5) {
		t.Errorf("the payment is %+v deep (%v), want 5", agreed, err)
	}
	a.generate(1)
	b := start(t, p, a)
	until(t, "b has the chain of both lives", func() bool { return b.tip().Height == 6 && sameTip(a, b)() })
}

// Several methods of the backend cannot return an error. Their zero values must not reach a client as answers.
func TestStoppedNodeAnswersCallsWithItsError(t *testing.T) {
	p := chain.Regtest()
	n, tx := start(t, p), pay(p, 0, 500, 1)
	n.submit(tx)
	client := rpc.Dial(n.serve().Addr(), rpc.Password(rpcUser, rpcPassword))
	calls := map[string][]any{
		"getrawmempool": nil, "getmempoolinfo": nil, "getmempoolentry": {tx.ID()}, "getrawtransaction": {tx.ID()},
		"getpeerinfo": nil, "getreorgs": nil, "gettimeline": nil,
	}
	for method, params := range calls {
		if err := client.Call(t.Context(), method, new(any), params...); err != nil {
			t.Errorf("%s on the running node: %v", method, err)
		}
	}
	n.Close()
	for method, params := range calls {
		if err := client.Call(t.Context(), method, new(any), params...); err == nil || !strings.Contains(err.Error(), "is stopping") {
			t.Errorf("%s on the stopped node: %v", method, err)
		}
	}
}
