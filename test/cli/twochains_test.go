//go:build unix

package cli_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// twoChains is a network in which height is not work. Two chains leave its genesis block:
//
//	height          1  2  3  4   5   6   7 …
//	work of light   1  2  3  4   5   6   7
//	work of heavy   1  2  4  8  16  24  32
//
// Each slice is indexed by height.
type twoChains struct {
	*user
	network      []string // flags that select the network
	light, heavy []*chain.Block
}

// newTwoChains builds both chains, up to the given heights.
func newTwoChains(u *user, light, heavy int) *twoChains {
	const easiest = 0x207fffff
	born := time.Now().Unix() - 2*int64(max(light, heavy)) // no block is in the future
	p := chain.DevLike("uneven", chain.NewGenesis(uint32(born), easiest, "two chains", chain.PrefundedOutputs()))
	p.HalfLife = p.Spacing // a block without a gap doubles the difficulty
	for target, _ := chain.Bits(easiest).Target(); !target.Met(p.Genesis.ID()); {
		p.Genesis.Header.Nonce++
	}
	p, err := chain.NewParams(p)
	u.must(err)
	text, err := json.Marshal(p)
	u.must(err)
	testfile.Write(u, u.path("uneven.json"), text)
	return &twoChains{
		user: u, network: []string{"--network-file", u.path("uneven.json")},
		light: buildChain(p, "light", light), heavy: buildChain(p, "heavy", heavy, 2, 3, 4),
	}
}

// buildChain returns a chain whose blocks keep the network's spacing, except that those at some heights follow at once.
func buildChain(p *chain.Params, name string, height int, atOnce ...int) []*chain.Block {
	blocks, tip := []*chain.Block{p.Genesis}, p.GenesisState()
	for len(blocks) <= height {
		plan := chaintest.Plan{Name: name, Pay: chaintest.Address(0)}
		if slices.Contains(atOnce, len(blocks)) {
			plan.Gap = -1
		}
		b := chaintest.Block(p, tip, plan)
		blocks = append(blocks, b)
		tip = chaintest.After(p, tip, b)
	}
	return blocks
}

// startNode starts a node that does not mine, and connects it to the given ones.
func (c *twoChains) startNode(name string, peers ...*node) *node {
	flags := slices.Concat([]string{"--discover", "none"}, c.network)
	for _, peer := range peers {
		flags = append(flags, "--peer", peer.address())
	}
	n := c.newNode(c.path(name))
	n.start(flags...)
	return n
}

// follow submits the blocks of a chain up to a height, and waits until the last one is the node's tip.
func (n *node) follow(blocks []*chain.Block, height int) {
	n.Helper()
	for part := range slices.Chunk(blocks[1:height+1], 100) {
		var calls []any
		for _, b := range part {
			calls = append(calls, testproc.Request("submitblock", hex.EncodeToString(b.Append(nil))))
		}
		n.must(n.Client().Post(n.Context(), calls, new(any)))
	}
	n.until(fmt.Sprint("block ", height, " is the tip"), func() bool { return n.tip() == blocks[height].ID().String() })
}

// awaitPeer waits until what the node knows about its only peer meets a condition.
func (n *node) awaitPeer(what string, holds func(rpc.Opinion) bool) {
	n.Helper()
	n.until(what, func() bool {
		peers := testproc.Ask[rpc.ConvergenceInfo](n, "getconvergence").Peers
		return len(peers) == 1 && holds(peers[0])
	})
}

// startAbandoned returns a node whose only peer did not mine, followed a chain up to a height, and has been killed.
func (c *twoChains) startAbandoned(name string, blocks []*chain.Block, height int) *node {
	n := c.startNode(name)
	peer := c.startNode(name+"-peer", n)
	peer.follow(blocks, height)
	n.awaitPeer("the peer has stated its tip and its hash rate", func(o rpc.Opinion) bool {
		return o.Height == uint64(height) && o.Hashrate != nil
	})
	n.follow(blocks, height)
	peer.Stop(os.Kill)
	return n
}

// expectVerdict checks the outcome of a block's verdict, followed by its risk if it has one.
func (n *node) expectVerdict(b *chain.Block, want string) {
	n.Helper()
	v := testproc.Ask[rpc.ConvergenceInfo](n, "getconvergence", b.ID()).Verdict
	got := v.Outcome
	if v.Risk != nil {
		got += fmt.Sprintf(", risk %.2g", *v.Risk)
	}
	if got != want {
		n.Errorf("at height %d, the verdict on block %d is %q, want %q: %s", n.height(), b.Coinbase.Height, got, want, v.Remark())
	}
}

func TestVerdictMeasuresHeadStartInWork(t *testing.T) {
	c := newTwoChains(newSlowUser(t, "waits until peers count as silent"), 40, 14)
	ann := c.startAbandoned("ann", c.light, 40) // has the work of heavy block 8
	ben := c.startAbandoned("ben", c.heavy, 5)  // has the work of light block 16
	for _, n := range []*node{ann, ben} {
		n.awaitPeer("the peer is silent", func(o rpc.Opinion) bool { return !o.Recent() })
	}

	ann.follow(c.heavy, 13)
	ann.expectVerdict(c.heavy[1], "not yet, risk 0.0018")
	ann.expectVerdict(c.light[1], "not yet")
	ann.follow(c.heavy, 14)
	ann.expectVerdict(c.heavy[9], "confirmed, risk 0.00059")
	ann.expectVerdict(c.light[1], "ruled out")
	ann.expect("wait "+c.heavy[9].ID().String(), exitOK)

	ben.follow(c.light, 18)
	ben.expectVerdict(c.light[13], "not yet, risk 0.056")
	ben.expectVerdict(c.heavy[1], "not yet")
	ben.expect("wait --timeout 3s "+c.light[13].ID().String(), exitUnknown, "10 confirmations are needed instead of 6")
	ben.follow(c.light, 22)
	ben.expectVerdict(c.light[13], "confirmed, risk 0.00059")
	ben.expectVerdict(c.heavy[1], "ruled out")

	for n, want := range map[*node]string{ann: "8", ben: "16"} {
		if got := toJSON(t, testproc.Ask[rpc.Timeline](n, "gettimeline").Nodes[1].WorkHeight); got != want {
			t.Errorf("the page is told of the work height %s, want %s", got, want)
		}
	}
}

func TestDismissedPeerCountsAgainOnShorterChain(t *testing.T) {
	c := newTwoChains(newSlowUser(t, "runs real nodes"), 40, 9)
	ann := c.startNode("ann")
	ben := c.startNode("ben", ann)
	ben.follow(c.light, 40)
	ann.follow(c.light, 40)
	ben.run("rpc", "invalidateblock", c.light[30].ID().String())
	ann.awaitPeer("ben is stuck", func(o rpc.Opinion) bool { return o.Height == 29 })
	ann.run("peers", "dismiss", ben.status().ID)
	ann.awaitPeer("ben is dismissed", func(o rpc.Opinion) bool { return !o.Counted })

	ann.follow(c.heavy, 9)
	ann.awaitPeer("ben counts again", func(o rpc.Opinion) bool { return o.Counted })
}

func TestRiskCountsStaleBlocksAfterLargeFall(t *testing.T) {
	const fall = 3000
	c := newTwoChains(newSlowUser(t, "submits thousands of blocks"), fall, fall/8+4)
	n := c.startNode("ann")
	n.follow(c.light, fall)
	n.follow(c.heavy, fall/8+4)
	n.expect("risk --adversary 10%", exitOK, fmt.Sprint("stale blocks: ", fall, ","), "!no node answers")
}

// The heavy chain ends further below the light one than a starting node looks.
func TestImportSwitchesToShorterHeavierChain(t *testing.T) {
	const light, heavy = 2400, 2400/8 + 4
	c := newTwoChains(newSlowUser(t, "imports thousands of blocks"), light, heavy)
	for i, blocks := range [][]*chain.Block{c.light, c.heavy} {
		name, height := fmt.Sprint("source", i), len(blocks)-1
		source, file := c.startNode(name), c.path(name+".cairn")
		source.follow(blocks, height)
		source.process.Stop(os.Kill)
		db := func(command, dir string) testproc.Result {
			return c.try(slices.Concat([]string{"db", command, file, "--data-dir", dir}, c.network)...)
		}
		db("export", c.path(name)).Expect(t, 0)
		db("import", c.path("ann")).Expect(t, 0, blocks[height].ID().String())
	}
}
