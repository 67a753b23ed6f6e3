package daemon_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
	"cairn/test/testproc"
)

// libp2p's bandwidth meter keeps one goroutine for the whole process.
var sweepers = []goleak.Option{
	goleak.IgnoreTopFunction("github.com/libp2p/go-flow-metrics.(*sweeper).runActive"),
	goleak.IgnoreTopFunction("github.com/libp2p/go-flow-metrics.(*sweeper).run"), // while there is no traffic
}

func TestMain(m *testing.M) { goleak.VerifyTestMain(m, sweepers...) }

// inBubble runs a test in virtual time.
var inBubble = testproc.InBubble

// patience limits how long a test waits for a condition. Only a failing test waits for the whole time.
const patience = 60 * time.Second

// testNode is a real node on loopback with a store in memory.
type testNode struct {
	*daemon.Daemon
	rpc.Backend
	t    *testing.T
	cfg  daemon.Config
	log  *testproc.Buffer
	self node.Peer
}

func config(t testing.TB, p *chain.Params, peers ...*testNode) daemon.Config {
	t.Helper()
	key, err := p2p.NewKey()
	if err != nil {
		t.Fatal(err)
	}
	cfg := daemon.Config{
		Params: p, Store: store.NewMemory(p), Pay: new(chaintest.Address(9)), Threads: 1,
		Network: p2p.Config{Key: key, Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Agent: "cairn/test"},
	}
	return dialling(peers...)(cfg)
}

// newDaemon starts a daemon that the caller must close.
func newDaemon(t testing.TB, cfg daemon.Config) *daemon.Daemon {
	t.Helper()
	d, err := daemon.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func startWith(t *testing.T, cfg daemon.Config) *testNode {
	t.Helper()
	log := new(testproc.Buffer)
	cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
	d := newDaemon(t, cfg)
	t.Cleanup(d.Close)
	return &testNode{d, d.Backend(), t, cfg, log, d.Network().ID()}
}

func start(t *testing.T, p *chain.Params, peers ...*testNode) *testNode {
	t.Helper()
	return startWith(t, config(t, p, peers...))
}

func startOn(t *testing.T, p *chain.Params, s daemon.Store) *testNode {
	t.Helper()
	cfg := config(t, p)
	cfg.Store = s
	return startWith(t, cfg)
}

// startPair starts a node and a peer.
func startPair(t *testing.T, cfg daemon.Config) (a, b *testNode) {
	t.Helper()
	a = startWith(t, cfg)
	return a, a.startPeer()
}

// startPeer starts a node that dials tn, and waits until the two are linked.
func (tn *testNode) startPeer() *testNode {
	tn.t.Helper()
	peer := start(tn.t, tn.Params, tn)
	linked(tn.t, 1, tn, peer)
	return peer
}

// restart closes the node if it still runs, and returns a new one with the same configuration and store.
func (tn *testNode) restart() *testNode {
	tn.t.Helper()
	tn.Close()
	return startWith(tn.t, tn.cfg)
}

// openStore opens a store on disk that the caller must close.
func openStore(t testing.TB, p *chain.Params, dir string) *store.Badger {
	t.Helper()
	s, err := store.Open(store.Config{Dir: dir, Params: p})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func closeStore(t testing.TB, s *store.Badger) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// badger opens a store on disk until the test ends.
func badger(t testing.TB, p *chain.Params, dir string) *store.Badger {
	t.Helper()
	s := openStore(t, p, dir)
	t.Cleanup(func() { closeStore(t, s) })
	return s
}

// faults returns the number of faults of peers that the node has logged.
func (tn *testNode) faults() int { return strings.Count(tn.log.String(), "a peer breaks the rules") }

// moves returns the number of switches to another branch that the node has logged.
func (tn *testNode) moves() int { return strings.Count(tn.log.String(), "switched to another branch") }

// until waits until the condition holds.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	deadline := time.After(patience)
	look := time.NewTicker(5 * time.Millisecond)
	defer look.Stop()
	for !holds() {
		select {
		case <-look.C:
		case <-deadline:
			t.Fatalf("waited %v in vain: %s", patience, what)
		}
	}
}

// finish waits for work that must end.
func finish(t *testing.T, what string, work func()) {
	t.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		work()
	}()
	select {
	case <-done:
	case <-time.After(patience):
		t.Fatalf("waited %v in vain: %s", patience, what)
	}
}

func (tn *testNode) addr() string { return tn.Daemon.Network().Addrs()[0] }

func (tn *testNode) peers() []rpc.Peer { return tn.Backend.Network.Peers() }

// snapshot returns a snapshot of the chain that the caller must close.
func (tn *testNode) snapshot() rpc.Snapshot {
	tn.t.Helper()
	s, err := tn.Open()
	if err != nil {
		tn.t.Fatal(err)
	}
	return s
}

func (tn *testNode) tip() chain.State {
	tn.t.Helper()
	s := tn.snapshot()
	defer s.Close()
	e, err := s.Tip()
	if err != nil {
		tn.t.Fatal(err)
	}
	return e.State
}

func (tn *testNode) generate(n int) []chain.Hash {
	tn.t.Helper()
	ids, err := tn.Node.Generate(context.Background(), n, chaintest.Address(9), 0)
	if err != nil {
		tn.t.Fatal(err)
	}
	return ids
}

// submitTx submits a single payment, and returns why it was rejected.
func (tn *testNode) submitTx(ctx context.Context, tx *chain.Tx) error {
	return tn.Node.SubmitTxs(ctx, []*chain.Tx{tx})[0]
}

func (tn *testNode) submit(tx *chain.Tx) {
	tn.t.Helper()
	if err := tn.submitTx(context.Background(), tx); err != nil {
		tn.t.Fatal(err)
	}
}

func (tn *testNode) submitBlock(b *chain.Block) {
	tn.t.Helper()
	if err := tn.Node.SubmitBlock(tn.t.Context(), b); err != nil {
		tn.t.Fatal(err)
	}
}

func (tn *testNode) invalidate(id chain.Hash) {
	tn.t.Helper()
	if err := tn.Node.Invalidate(tn.t.Context(), id); err != nil {
		tn.t.Fatal(err)
	}
}

func (tn *testNode) reconsider(id chain.Hash) {
	tn.t.Helper()
	if err := tn.Node.Reconsider(tn.t.Context(), id); err != nil {
		tn.t.Fatal(err)
	}
}

func (tn *testNode) savePool() {
	tn.t.Helper()
	if _, err := tn.Control.SavePool(tn.t.Context()); err != nil {
		tn.t.Fatal(err)
	}
}

func (tn *testNode) connect(to *testNode) {
	tn.t.Helper()
	if err := tn.Daemon.Network().Connect(tn.t.Context(), to.addr()); err != nil {
		tn.t.Fatal(err)
	}
}

func (tn *testNode) forgetNode(addr string) {
	tn.t.Helper()
	if err := tn.Backend.Network.ForgetNode(addr); err != nil {
		tn.t.Fatal(err)
	}
}

func (tn *testNode) wantNoBlame() {
	tn.t.Helper()
	if n := tn.faults(); n != 0 {
		tn.t.Errorf("the node blamed a peer %d times", n)
	}
}

func (tn *testNode) online(on bool) {
	tn.t.Helper()
	if err := tn.Backend.Network.SetActive(context.Background(), on); err != nil {
		tn.t.Fatal(err)
	}
}

// linked waits until each node is connected to the given number of peers and receives their gossip.
func linked(t *testing.T, n int, players ...*testNode) {
	t.Helper()
	until(t, "the nodes are linked", all(players, func(p *testNode) bool { return len(p.peers()) == n && p.Gossiping() == n }))
}

func pay(p *chain.Params, from int, fee chain.Amount, to int) *chain.Tx {
	return payAll(p, chaintest.Funds(p, from), from, fee, to)
}

func payAll(p *chain.Params, coin chain.Coin, from int, fee chain.Amount, to int) *chain.Tx {
	return chaintest.Pay(p, coin, chaintest.Key(from), fee, chain.Output{Value: coin.Value - fee, To: chaintest.Address(to)})
}

func sameTip(players ...*testNode) func() bool {
	return all(players, func(p *testNode) bool { return p.tip() == players[0].tip() })
}

// hard returns a network on which the test finds no blocks.
func hard(t testing.TB) *chain.Params {
	t.Helper()
	p := chain.DevLike("hard", chain.NewGenesis(uint32(time.Now().Unix()), 0x1900ffff, "a test", chain.PrefundedOutputs()))
	p.Maturity = 1
	p.Proof = func(chain.Header) bool { return true } // accepts the genesis block; miners only check the target
	return checked(t, p)
}

// quick returns a network on which finding a block takes some milliseconds.
func quick(t *testing.T) *chain.Params {
	t.Helper()
	g := chain.NewGenesis(uint32(time.Now().Unix()), 0x1f7fffff, "a test", chain.PrefundedOutputs())
	for limit, _ := g.Header.Bits.Target(); !limit.Met(g.ID()); {
		g.Header.Nonce++
	}
	return checked(t, chain.DevLike("quick", g))
}

func checked(t testing.TB, p *chain.Params) *chain.Params {
	t.Helper()
	p, err := chain.NewParams(p)
	if err != nil {
		t.Fatal(err)
	}
	return p
}
