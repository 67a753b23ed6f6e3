package daemon_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/x/simlibp2p"
	"github.com/marcopolo/simnet"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/p2p"
	"cairn/test/testproc"
)

// virtual is a network of complete nodes (network, loop, node, and a store in memory) on simulated links and in
// virtual time. Only mining is left out.
type virtual struct {
	*testing.T
	p     *chain.Params
	r     *rand.Rand
	net   *simnet.Simnet
	nodes []*testNode
	names int          // number of nodes ever started
	down  atomic.Bool  // whether all packets are lost
	slow  atomic.Int64 // additional delay of all packets, as a time.Duration

	stall atomic.Pointer[linkStall] // the latest one, or nil
}

// A linkStall holds back the packets for one node, and then delivers them all at once.
type linkStall struct {
	address string // of the node, as IP:PORT
	end     time.Time
}

const (
	linkDelay = 50 * time.Millisecond // one way
	linkRate  = 20 * simlibp2p.OneMbps
	dials     = 4 // number of nodes that each node dials
)

// numberFromEnv returns the value of an environment variable, or fallback if it is not set.
func numberFromEnv(t testing.TB, name string, fallback, least int) int {
	s := cmp.Or(os.Getenv(name), strconv.Itoa(fallback))
	n, err := strconv.Atoi(s)
	if err != nil || n < least {
		t.Fatalf("%s=%q is not a number of at least %d", name, s, least)
	}
	return n
}

func virtualNodes(t *testing.T) int { return numberFromEnv(t, "CAIRN_VIRTUAL_NODES", 20, 8) }

func newVirtual(t *testing.T, p *chain.Params) *virtual {
	if testproc.RaceDetector() && runtime.GOMAXPROCS(0) > 1 {
		t.Fatal("the race detector would crash now and then: use inBubble instead of synctest.Test")
	}
	v := &virtual{T: t, p: p, r: rand.New(rand.NewPCG(1, 5))}
	v.net = &simnet.Simnet{LatencyFunc: v.latency, Logger: slog.New(slog.DiscardHandler)}
	v.net.Start()
	t.Cleanup(v.close)
	return v
}

func (v *virtual) latency(p *simnet.Packet) time.Duration {
	if v.down.Load() {
		return 1000 * time.Hour
	}
	delay := linkDelay + time.Duration(v.slow.Load())
	if s := v.stall.Load(); s != nil && s.address == p.To.String() {
		return max(delay, time.Until(s.end))
	}
	return delay
}

// stallUntil lets a node receive nothing until the given time.
func (v *virtual) stallUntil(n *testNode, end time.Time) {
	parts := strings.Split(n.addr(), "/") // /ip4/IP/udp/PORT/…
	v.stall.Store(&linkStall{address: parts[2] + ":" + parts[4], end: end})
}

func (v *virtual) close() {
	for _, n := range v.nodes {
		n.Close()
	}
	v.net.Close()
}

// join starts a node that dials some of the existing ones.
func (v *virtual) join(between func(daemon.Config) daemon.Config) *testNode {
	v.Helper()
	cfg := config(v.T, v.p)
	cfg.Network.Listen = []string{fmt.Sprintf("/ip4/%s/udp/8000/quic-v1", simnet.IntToPublicIPv4(v.names))}
	v.names++
	for _, i := range v.r.Perm(len(v.nodes))[:min(dials, len(v.nodes))] {
		cfg.Network.Peers = append(cfg.Network.Peers, v.nodes[i].addr())
	}
	cfg.Open, cfg.Clock = v.open, v.clock
	if between != nil {
		cfg = between(cfg)
	}
	p := startWith(v.T, cfg)
	v.nodes = append(v.nodes, p)
	return p
}

// pair is like startPair, in virtual time.
func (v *virtual) pair() (a, b *testNode) {
	v.Helper()
	a, b = v.join(nil), v.join(nil)
	linked(v.T, 1, a, b)
	return a, b
}

// dialling is an argument to join that replaces the randomly chosen peers.
func dialling(peers ...*testNode) func(daemon.Config) daemon.Config {
	return func(cfg daemon.Config) daemon.Config {
		cfg.Network.Peers = nil
		for _, p := range peers {
			cfg.Network.Peers = append(cfg.Network.Peers, p.addr())
		}
		return cfg
	}
}

// clock returns the virtual time. That starts in the year 2000, so it is shifted to follow the genesis block.
func (v *virtual) clock() time.Time {
	return time.Now().AddDate(int(v.p.Genesis.Header.Time/(365*24*3600))-29, 0, 0)
}

// open creates a host with its own links.
func (v *virtual) open(ctx context.Context, c p2p.Config, h p2p.Handler) (*p2p.Network, error) {
	on, err := v.newHost(c, linkRate)
	if err != nil {
		return nil, err
	}
	return p2p.NewOn(ctx, c, on, h)
}

// newHost creates a host whose links have the given bits per second.
func (v *virtual) newHost(c p2p.Config, rate int, more ...libp2p.Option) (host.Host, error) {
	link := simnet.LinkSettings{BitsPerSecond: rate}
	return libp2p.New(
		libp2p.ChainOptions(more...),
		libp2p.Identity(c.Key), libp2p.UserAgent(c.Agent), libp2p.NoListenAddrs,
		simlibp2p.QUICSimnet(v.net, simnet.NodeBiDiLinkSettings{Downlink: link, Uplink: link}),
		libp2p.DisableIdentifyAddressDiscovery(), libp2p.DisableRelay(), libp2p.DisableMetrics(),
		libp2p.ConnectionManager(connmgr.NullConnMgr{}),
		libp2p.ResourceManager(&network.NullResourceManager{}), libp2p.UDPBlackHoleSuccessCounter(nil), // as p2p.New does
	)
}

// within waits until the condition holds, and returns the virtual time that this took.
func (v *virtual) within(most time.Duration, what string, holds func() bool) time.Duration {
	v.Helper()
	start := time.Now()
	for !holds() {
		if time.Since(start) > most {
			for i, n := range v.nodes {
				v.Logf("node %d: height %d, %d peers, %d payments", i, n.tip().Height, len(n.peers()), n.Node.PoolInfo().Count)
			}
			v.Fatalf("not within %v: %s", most, what)
		}
		time.Sleep(5 * time.Millisecond)
	}
	return time.Since(start)
}

func all(nodes []*testNode, holds func(*testNode) bool) func() bool {
	return func() bool {
		return !slices.ContainsFunc(nodes, func(p *testNode) bool { return !holds(p) })
	}
}

// meet waits until all nodes have peers and the gossip mesh exists.
func (v *virtual) meet() {
	v.Helper()
	v.within(time.Minute, "all nodes have peers", all(v.nodes, func(p *testNode) bool { return p.Gossiping() >= 2 }))
	time.Sleep(5 * time.Second)
}

// reach waits until half, and until nearly all of the nodes follow a block.
func (v *virtual) reach(id chain.Hash) (half, most time.Duration) {
	v.Helper()
	count := func() (n int) {
		for _, p := range v.nodes {
			if p.tip().ID == id {
				n++
			}
		}
		return n
	}
	half = v.within(time.Minute, "half of them have the block", func() bool { return count() >= halfOf(len(v.nodes)) })
	rest := v.within(time.Minute, "nearly all of them have the block", func() bool { return count() >= nearlyAllOf(len(v.nodes)) })
	return half, half + rest
}

// part separates the nodes before i from the others, or reconnects them.
func (v *virtual) part(i int, apart bool) {
	for _, a := range v.nodes[:i] {
		for _, b := range v.nodes[i:] {
			for _, pair := range [][2]*testNode{{a, b}, {b, a}} {
				net, peer := pair[0].Daemon.Network(), p2p.Name(pair[1].self)
				var err error
				if apart {
					err = net.Ban(peer, time.Now().Add(24*time.Hour))
				} else {
					err = net.Unban(peer)
				}
				if err != nil {
					v.Fatal(err)
				}
			}
		}
	}
}

// Blocks and payments reach all nodes. A network agrees again after a split, with a fifth of its nodes lying, and
// while nodes join and leave.
func TestVirtualNetworkConvergesDespitePartitionAndChurn(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many nodes with libp2p")
	}
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		for n := virtualNodes(t); len(v.nodes) < n; {
			v.join(nil)
		}
		v.meet()
		v.payAndSpread()
		v.partAndHeal()
		v.comeAndGo()
		v.lie()
	})
}

func (v *virtual) payAndSpread() {
	for i := range 8 {
		v.nodes[i].submit(pay(v.p, i, 1000, i+1))
	}
	took := v.within(time.Minute, "all nodes have the payments", all(v.nodes, func(p *testNode) bool { return p.Node.PoolInfo().Count == 8 }))
	half, most := v.reach(v.nodes[0].generate(1)[0])
	v.Logf("8 payments reached all nodes in %v, and their block reached half of the nodes in %v and 99 %% in %v", took, half, most)
	if most > 60*linkDelay { // gossip repairs missing messages once a second
		v.Errorf("a block takes %v over links of %v", most, linkDelay)
	}
	v.within(time.Minute, "no payment waits", all(v.nodes, func(p *testNode) bool { return p.Node.PoolInfo().Count == 0 }))
}

func (v *virtual) partAndHeal() {
	border := len(v.nodes) / 3
	few, many := v.nodes[:border], v.nodes[border:]
	v.part(border, true)
	time.Sleep(5 * time.Second)
	few[0].generate(2)
	many[0].generate(5)
	v.within(time.Minute, "each side agrees", func() bool { return sameTip(few...)() && sameTip(many...)() })
	if few[0].tip().ID == many[0].tip().ID {
		v.Fatal("a block crossed the border: the test proves nothing")
	}
	heavier := many[0].tip()
	v.part(border, false)
	took := v.within(5*time.Minute, "all agree after the heal", all(v.nodes, func(p *testNode) bool { return p.tip() == heavier }))
	v.Logf("%v after the heal all agree", took)
}

// comeAndGo replaces every fifth node by a new one while blocks are found.
func (v *virtual) comeAndGo() {
	for range len(v.nodes) / 5 {
		i := v.r.IntN(len(v.nodes))
		v.nodes[i].Close()
		v.nodes = slices.Delete(v.nodes, i, i+1)
		v.join(nil)
		v.nodes[v.r.IntN(len(v.nodes))].generate(1)
	}
	high := func() (h uint64) {
		for _, p := range v.nodes {
			h = max(h, p.tip().Height)
		}
		return h
	}
	took := v.within(5*time.Minute, "all are equally high while nodes come and go", all(v.nodes, func(p *testNode) bool {
		return p.tip().Height == high()
	}))
	v.nodes[0].generate(1) // there may be two blocks at the same height
	took += v.within(time.Minute, "all agree", sameTip(v.nodes...))
	v.Logf("%v after the last came all agree", took)
}

// lie adds one liar for every four nodes, whose answers are useless, and one new honest node.
func (v *virtual) lie() {
	honest := slices.Clone(v.nodes)
	kinds := []string{"other blocks", "other transactions under the header", "no headers", "silence", "a refusal"}
	for i := range len(honest) / 4 {
		crook := &liar{}
		crook.bend(lies(v.p)[kinds[i%len(kinds)]].told())
		v.join(crook.amid)
	}
	honest = append(honest, v.join(nil))
	v.nodes[0].generate(3)
	took := v.within(10*time.Minute, "the honest agree among liars", sameTip(honest...))
	v.Logf("among liars the honest agree in %v", took)
}

// TestVirtualNetworkMeasuresLargeBlockPropagation measures the announcement of a block of 2,000 payments, when all
// nodes have received the payments and when none has. It takes minutes and runs only with CAIRN_VIRTUAL_NODES=100.
func TestVirtualNetworkMeasuresLargeBlockPropagation(t *testing.T) {
	if os.Getenv("CAIRN_VIRTUAL_NODES") == "" {
		t.Skip("needs CAIRN_VIRTUAL_NODES=100")
	}
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		for n := virtualNodes(t); len(v.nodes) < n; {
			v.join(nil)
		}
		v.meet()
		warm, cold := v.payments(2000)
		for _, tx := range warm {
			v.nodes[0].submit(tx)
		}
		took := v.within(time.Hour, "all nodes have the payments", all(v.nodes, func(p *testNode) bool {
			return p.Node.PoolInfo().Count == len(warm)
		}))
		v.Logf("%d payments reach %d nodes in %v", len(warm), len(v.nodes), took)
		v.announce("warm", warm)
		v.announce("cold", cold)
	})
}

// announce spreads a block, and reports the ratio to the shortest paths: those of its compact block, and those of
// the whole block, which nodes without the payments need as well.
func (v *virtual) announce(pools string, txs []*chain.Tx) {
	v.Helper()
	time.Sleep(20 * time.Second) // until all earlier messages have been sent
	b := chaintest.Block(v.p, v.nodes[0].tip(), chaintest.Plan{Gap: -1, Pay: chaintest.Address(0), Txs: txs})
	size := len(b.Announce().Brief(2 * len(b.Txs)).Bytes())
	whole := size
	v.nodes[0].submitBlock(b)
	half, most := v.reach(b.ID())
	for _, tx := range b.Txs {
		whole += tx.Size()
	}
	var nodes []*p2p.Network
	for _, n := range v.nodes {
		nodes = append(nodes, n.Daemon.Network())
	}
	v.Logf("pools %s: half of the nodes in %v, 99 %% in %v; one way takes %v", pools, half, most, linkDelay)
	for _, bytes := range []int{size, whole} {
		half, most := bound(nodes, 0, bytes)
		v.Logf("pools %s: %d bytes need %v and %v on the shortest paths", pools, bytes, half, most)
	}
}

// payments returns two lists of n payments, none of which spends an output of another.
func (v *virtual) payments(n int) (warm, cold []*chain.Tx) {
	v.Helper()
	each := 2 * n / 10
	var fan, all []*chain.Tx
	for i, c := range v.p.GenesisCoins().Created {
		var outs []chain.Output
		for range each {
			outs = append(outs, chain.Output{Value: c.Value / chain.Amount(each+1), To: chaintest.Address(i)})
		}
		tx := chaintest.Pay(v.p, c, chaintest.Key(i), c.Value/1000, outs...)
		fan = append(fan, tx)
		for _, coin := range chaintest.Outs(tx, 1)[:each] {
			all = append(all, chaintest.Pay(v.p, coin, chaintest.Key(i), 1000, chain.Output{Value: coin.Value / 2, To: chaintest.Address(i)}))
		}
	}
	v.surprise(v.nodes[0], fan)
	v.within(time.Hour, "all nodes have the coins", sameTip(v.nodes...))
	return all[:n], all[n:]
}
