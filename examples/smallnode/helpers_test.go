package main

import (
	"context"
	"io"
	"log"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/p2p"
	"cairn/rpc"
	realstore "cairn/store"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

const (
	// asProgram is the variable that makes the test binary run main, so that the race detector watches the program too.
	asProgram = "TEST_RUN_SMALLNODE"
	// hangAfter is the variable with a text, after which the program's log blocks for ever.
	hangAfter = "TEST_HANG_AFTER"
)

type hangingLog struct{ lastWords string }

func (l hangingLog) Write(line []byte) (int, error) {
	n, err := os.Stderr.Write(line)
	if strings.Contains(string(line), l.lastWords) {
		select {}
	}
	return n, err
}

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		if text := os.Getenv(hangAfter); text != "" {
			log.SetOutput(hangingLog{text})
		}
		main()
		return
	}
	log.SetFlags(0)
	log.SetOutput(io.Discard)
	os.Exit(testenv.Run(m))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// easyRules returns a network like dev, but a block takes two hashes at first. Its genesis block is a day old.
func easyRules(t *testing.T) *chain.Params {
	t.Helper()
	genesis := chain.NewGenesis(uint32(time.Now().Unix())-86_400, 0x207fffff, "easy", chain.PrefundedOutputs())
	rules := chain.DevLike("easy", genesis)
	rules.Maturity = 0
	chaintest.Mine(rules, genesis)
	rules, err := chain.NewParams(rules)
	check(t, err)
	return rules
}

// pay returns a payment of a prefunded coin. Payments of one owner conflict with each other.
func pay(rules *chain.Params, owner, payee int) *chain.Tx {
	output := chain.Output{Value: chain.CRN, To: chaintest.Address(payee)}
	return chaintest.Pay(rules, chaintest.Funds(rules, owner), chaintest.Key(owner), 1000, output)
}

// payOn returns a payment that spends the change of another one.
func payOn(rules *chain.Params, parent *chain.Tx, owner int) *chain.Tx {
	coins := chaintest.Outs(parent, 0)
	return chaintest.Pay(rules, coins[len(coins)-1], chaintest.Key(owner), 1000)
}

// fullBlock returns a child of the genesis block with the largest allowed size. Its one payment creates thousands of
// coins.
func fullBlock(t *testing.T, rules *chain.Params) *chain.Block {
	const outputBytes = 40
	outputs := slices.Repeat([]chain.Output{{Value: chain.CRN / 100, To: chaintest.Address(0)}}, (rules.MaxBlock-400)/outputBytes)
	split := chaintest.Pay(rules, chaintest.Funds(rules, 0), chaintest.Key(0), 1000, outputs...)
	b := chaintest.Next(rules, rules.GenesisState(), chaintest.Address(9), split)
	b.Coinbase.Memo = make([]byte, rules.MaxBlock-len(b.Bytes()))
	if size := len(chaintest.Seal(rules, b).Bytes()); size != rules.MaxBlock {
		t.Fatalf("the block has %d bytes", size)
	}
	return b
}

// openTestNode opens a node in a new folder, and closes it at the end of the test.
func openTestNode(t *testing.T, rules *chain.Params) *node {
	t.Helper()
	n, err := openNode(rules, t.TempDir())
	check(t, err)
	t.Cleanup(func() { n.close() })
	return n
}

// grow adds a child of parent to a node, and returns it. Children of one parent need different names.
func grow(t *testing.T, n *node, parent *block, name string, txs ...*chain.Tx) *block {
	t.Helper()
	b := chaintest.Block(n.rules, parent.State, chaintest.Plan{Name: name, Pay: chaintest.Address(9), Txs: txs})
	check(t, n.addBlock(b))
	return n.block(b.ID())
}

// openTestNetwork returns a node that serves peers, but runs none of the loops of run. So it gets news only by gossip.
func openTestNetwork(t *testing.T, rules *chain.Params, args ...string) *network {
	t.Helper()
	opts, err := parseOptions(args)
	check(t, err)
	n, err := openNetwork(openTestNode(t, rules), opts)
	check(t, err)
	t.Cleanup(func() { n.host.Close() })
	return n
}

func addressOf(n *network) string {
	return n.host.Addrs()[0].String() + "/p2p/" + n.host.ID().String()
}

// logged returns what f logs. Only tests that are not parallel may call it.
func logged(f func()) string {
	var out testproc.Buffer
	log.SetOutput(&out)
	defer log.SetOutput(io.Discard)
	f()
	return out.String()
}

// A realNode is a node of Cairn in this process. It connects only to the peers that a test names.
type realNode struct {
	*daemon.Daemon
	t    *testing.T
	disk *realstore.Memory
}

func startRealNode(t *testing.T, rules *chain.Params) *realNode {
	t.Helper()
	key, err := p2p.NewKey()
	check(t, err)
	disk := realstore.NewMemory(rules)
	d, err := daemon.New(daemon.Config{Params: rules, Store: disk, Network: p2p.Config{Key: key, Listen: []string{"/ip4/127.0.0.1/tcp/0"}}})
	check(t, err)
	t.Cleanup(d.Close)
	t.Cleanup(func() {
		if bans := d.Network().Bans(); len(bans) > 0 {
			t.Errorf("a real node has banned %+v", bans)
		}
	})
	return &realNode{Daemon: d, t: t, disk: disk}
}

func (r *realNode) address() string { return r.Network().Addrs()[0] }

func (r *realNode) tip() chain.State {
	r.t.Helper()
	tip, err := r.disk.Tip()
	check(r.t, err)
	return tip.State
}

func (r *realNode) mine(blocks int) chain.State {
	r.t.Helper()
	_, err := r.Backend().Node.Generate(context.Background(), blocks, chaintest.Address(9), 0)
	check(r.t, err)
	return r.tip()
}

func (r *realNode) submit(tx *chain.Tx) {
	r.t.Helper()
	check(r.t, r.Backend().Node.SubmitTxs(context.Background(), []*chain.Tx{tx})[0])
}

func (r *realNode) awaitPayment(tx *chain.Tx) {
	r.t.Helper()
	testproc.Until(r.t, "a real node has the payment", func() bool {
		_, waits := r.Backend().Node.PoolTx(tx.ID())
		return waits
	})
}

func (r *realNode) awaitTip(id chain.Hash) {
	r.t.Helper()
	testproc.Until(r.t, "a real node follows "+id.Short(), func() bool { return r.tip().ID == id })
}

// opinion returns what the node knows about the one with the given address. It returns nil if that
// node plays no part in its verdicts.
func (r *realNode) opinion(address string) *rpc.Opinion {
	r.t.Helper()
	agreement, err := r.Backend().Node.BlockAgreement(r.tip().ID)
	check(r.t, err)
	i := slices.IndexFunc(agreement.Peers, func(o rpc.Opinion) bool { return strings.HasSuffix(address, o.Peer) })
	if i < 0 {
		return nil
	}
	return &agreement.Peers[i]
}
