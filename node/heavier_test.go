package node_test

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
	"cairn/test/testenv"
)

// The tests of this file have branches whose heights say nothing about their work. Unless stated otherwise, they use
// the default limits, and therefore skip the checks of harness after each block.

// slowGap is a gap between blocks, in seconds, after which the difficulty of chaintest.Retargeting falls steeply.
const slowGap = 62

// line is a chain from the genesis on.
type line struct {
	p      *chain.Params
	blocks []chain.CheckedBlock
	end    chain.State
}

func newLine(p *chain.Params) line { return line{p: p, end: p.GenesisState()} }

// grown returns a longer line. Lines that grow with different names fork.
func (l line) grown(name string, count int, gap int64) line {
	l.blocks = slices.Clip(l.blocks)
	for range count {
		b := chaintest.Block(l.p, l.end, chaintest.Plan{Name: name, Gap: gap})
		l.blocks = append(l.blocks, chaintest.Check(l.p, b))
		l.end = chaintest.After(l.p, l.end, b)
	}
	return l
}

// at returns the id of the block at a height.
func (l line) at(height int) chain.Hash { return l.blocks[height-1].ID() }

// longLight returns a line that is higher than the window, and lighter than ten blocks at the first difficulty.
func longLight(p *chain.Params) line { return newLine(p).grown("l", 25, slowGap).grown("l", 2100, 0) }

// tiedBelow returns a short line that has less work than another, but so little less that the other does not beat it.
func tiedBelow(t *testing.T, other line) line {
	l := newLine(other.p).grown("h", 1, 0)
	for other.end.Beats(l.end) {
		next := l.grown("h", 1, 0)
		if next.end.Work.Plus(chain.NextBits(l.p, next.end).Work().Times(3)).Cmp(other.end.Work) > 0 {
			next = l.grown("h", 1, slowGap) // approach the other line's work with ever easier blocks
		}
		l = next
	}
	if l.end.Work.Cmp(other.end.Work) >= 0 {
		t.Fatal("the short line has overtaken the other")
	}
	return l
}

// longReorgDisk is an Isolator that can crash before it records a long reorg.
type longReorgDisk struct {
	*store.Memory
	err   error // result of BeginReorg
	begun int
}

func (d *longReorgDisk) BeginReorg(node.PendingReorg) error {
	d.begun++
	return d.err
}

func (d *longReorgDisk) Yield() error    { return nil }
func (d *longReorgDisk) EndReorg() error { return nil }

// loneNode is a node that meets one peer at a time.
type loneNode struct {
	*node.Node
	t    testing.TB
	cfg  node.Config
	disk *longReorgDisk
	now  chain.Time

	headerRequests int
	lostRequests   []int // values of headerRequests at which a request fails
}

func newLoneNode(t testing.TB, p *chain.Params) *loneNode {
	n := &loneNode{t: t, disk: &longReorgDisk{Memory: store.NewMemory(p)}, now: startTime(p)}
	n.cfg = node.Config{Params: p, Store: n.disk, Peer: "me", PoolEvery: -1}
	n.restart()
	return n
}

func (n *loneNode) restart() {
	n.t.Helper()
	if n.Node != nil {
		n.cfg.RuledOut = n.RuledOut()
	}
	var err error
	if n.Node, err = node.New(n.now, n.cfg); err != nil {
		n.t.Fatal(err)
	}
	n.must(n.Tick(n.now))
}

func (n *loneNode) must(out node.Outcome, err error) node.Outcome {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
	return out
}

func (n *loneNode) follows(want line) {
	n.t.Helper()
	if got := n.Best(); got != want.end {
		n.t.Fatalf("the tip has height %d and work %v, want %d and %v", got.Height, got.Work.Big(), want.end.Height, want.end.Work.Big())
	}
}

// meet is like tryMeet, but expects no error.
func (n *loneNode) meet(l line, seconds int) {
	n.t.Helper()
	n.must(node.Outcome{}, n.tryMeet(l, seconds))
}

// tryMeet connects a peer that follows l. It answers all requests, and then stays for the given time.
func (n *loneNode) tryMeet(l line, seconds int) error {
	defer n.Left(n.now, "peer")
	heights := map[chain.Hash]int{l.p.GenesisID(): 0}
	for i, b := range l.blocks {
		heights[b.ID()] = i + 1
	}
	claim := node.TipClaim{Peer: "peer", Header: l.blocks[len(l.blocks)-1].Header(), Height: l.end.Height, Work: l.end.Work, Counter: 1}
	out, err := n.Hello(n.now, "peer", node.Hello{Genesis: l.p.GenesisID(), Time: n.now, Tip: claim})
	for asks := out.Ask; err == nil; asks = append(asks, out.Ask...) {
		n.now++
		switch {
		case len(asks) > 0:
			out, err = n.serve(l, heights, asks[0].Request)
			asks = asks[1:]
		case seconds <= 0:
			return nil
		default:
			n.now += 10_000
			seconds -= 10
			claim.Counter++
			asks = n.must(n.Tip(n.now, "peer", claim)).Ask
			out, err = n.Tick(n.now)
		}
	}
	return err
}

func (n *loneNode) serve(l line, heights map[chain.Hash]int, q node.Request) (node.Outcome, error) {
	if q.Want == node.WantBodies {
		var bodies []chain.CheckedBlock
		for _, id := range q.IDs {
			if height, ok := heights[id]; ok {
				bodies = append(bodies, l.blocks[height-1])
			}
		}
		return n.Block(n.now, "peer", bodies...)
	}
	if n.headerRequests++; slices.Contains(n.lostRequests, n.headerRequests) {
		return n.Failed(n.now, "peer", q)
	}
	shared := slices.IndexFunc(q.Locator, func(id chain.Hash) bool { return heights[id] > 0 || id == l.p.GenesisID() })
	rest := l.blocks[heights[q.Locator[shared]]:]
	var hs []chain.Header
	for _, b := range rest[:min(len(rest), node.MaxHeaders)] {
		hs = append(hs, b.Header())
	}
	return n.Headers(n.now, "peer", hs)
}

// 0 ─ a1 … a9 ─ a10 (invalidated) … a2100
func TestPreferKeepsTipBelowMuchHigherBranch(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Easy()
	low := newLine(p).grown("a", 9, 0)
	high := low.grown("a", 2091, 0)
	n := newLoneNode(t, p)
	n.meet(high, 0)
	n.must(n.Invalidate(n.now, high.at(10)))
	n.restart()
	n.must(n.Prefer(n.now, low.end.ID))
	n.follows(low)
}

// 0 ─ l1 … l2125
// └── h1 … h10
func TestClaimRecoversReorgThatCrashedBeforeItsRecord(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Retargeting()
	heavy := newLine(p).grown("h", 10, 0)
	n := newLoneNode(t, p)
	n.meet(longLight(p), 0)
	n.disk.err = errDisk
	if err := n.tryMeet(heavy, 0); !errors.Is(err, errDisk) {
		t.Fatalf("the reorg has not crashed: %v", err)
	}
	n.disk.err = nil
	n.restart()
	n.meet(heavy, 0)
	n.follows(heavy)
}

// After a restart, the node has forgotten which of its stored blocks build on the invalidated one.
func TestClaimsOfInvalidatedBlocksBeginNoReorg(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Retargeting()
	light, heavy := longLight(p), newLine(p).grown("h", 30, 0)
	n := newLoneNode(t, p)
	n.meet(light, 0)
	n.meet(heavy, 0)
	n.must(n.Invalidate(n.now, heavy.at(1)))
	n.restart()
	begun := n.disk.begun
	n.meet(heavy, 30)
	n.follows(light)
	if n.disk.begun > begun {
		t.Errorf("the claims have begun %d long reorgs", n.disk.begun-begun)
	}
}

// 0 ─ l1 … l25 ─ n1 … n2100
// └── h1 … h20                 heavier than l25, and lighter than n2100
func TestInvalidateAndReconsiderFindHeavierBranchAtLowerHeight(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Retargeting()
	short, stem := newLine(p).grown("h", 20, 0), newLine(p).grown("l", 25, 12)
	long := stem.grown("n", 2100, 0)
	for name, plain := range map[string]bool{"scanner": false, "plain store": true} {
		t.Run(name, func(t *testing.T) {
			n := newLoneNode(t, p)
			if plain {
				n.cfg.Store = struct{ node.Store }{n.disk}
				n.restart()
			}
			n.meet(short, 0)
			n.meet(long, 0)
			n.restart()
			n.must(n.Invalidate(n.now, long.at(26)))
			n.follows(short)

			n.must(n.Invalidate(n.now, short.at(1)))
			n.follows(stem)
			n.restart()
			n.must(n.Reconsider(n.now, short.at(20)))
			n.follows(short)
		})
	}
}

// l1 ─ l2 … l2126
// └─── m2 … m30     heavier than l2126
func TestReconsiderFindsBranchBelowItsBlock(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Retargeting()
	stem := newLine(p).grown("l", 1, 0)
	light, heavy := stem.grown("l", 25, slowGap).grown("l", 2100, 0), stem.grown("m", 29, 0)
	n := newLoneNode(t, p)
	n.meet(light, 0)
	n.meet(heavy, 0)
	n.must(n.Invalidate(n.now, stem.end.ID))
	n.restart()
	n.must(n.Reconsider(n.now, light.end.ID))
	n.follows(heavy)
}

// b5 ─ a6 ─ a7
// ├─── c6 ─ c7                   slightly lighter than a7
// └─── x6 (invalidated) … x330   far more entries than fit into the tree
func TestPreferSwitchesToLighterTieBesideInvalidatedBranch(t *testing.T) {
	p := chaintest.Retargeting()
	stem := newLine(p).grown("b", 5, 0)
	first, second := stem.grown("a", 2, 0), stem.grown("c", 1, p.Spacing+1).grown("c", 1, 0)
	long := stem.grown("x", 25, slowGap).grown("x", 300, 0)
	next := second.grown("c", 1, 0)
	if first.end.Work.Cmp(second.end.Work) <= 0 {
		t.Fatal("the second branch is not lighter")
	}
	n := newLoneNode(t, p)
	n.cfg.Window = 5
	n.cfg.LimitEntries(100)
	n.restart()
	for _, l := range []line{first, second, long} {
		n.must(n.Block(n.now, node.Self, l.blocks...))
	}
	n.must(n.Invalidate(n.now, long.at(6)))
	n.restart()
	n.follows(first)
	n.must(n.Prefer(n.now, second.end.ID))
	n.follows(second)
	n.must(n.Block(n.now, node.Self, next.blocks[7]))
	n.follows(next)
}

// The peer's 17th answer ends less than half a block above our work, and more than MaxAhead blocks above our height.
func TestSyncContinuesAfterAnswerThatEndsInTie(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Retargeting()
	tied := newLine(p).grown("l", 8, slowGap).grown("l", 17*node.MaxHeaders-8, 0)
	long := tied.grown("l", 3000, 0)
	n := newLoneNode(t, p)
	n.meet(tiedBelow(t, tied), 0)
	n.meet(long, 50)
	n.follows(long)
}

// The peer's first answer ends less than half a block above our work, and two later requests are lost.
func TestSyncContinuesAfterLostRequestsBehindTie(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Retargeting()
	tied := newLine(p).grown("l", 4, slowGap).grown("l", node.MaxHeaders-4, 0)
	long := tied.grown("l", 500, 0)
	n := newLoneNode(t, p)
	n.meet(tiedBelow(t, tied), 0)
	n.lostRequests = []int{n.headerRequests + 2, n.headerRequests + 4}
	n.meet(long, 600)
	n.follows(long)
}

// fillWithStaleBlocks lets a peer offer the given number of cheap branches, which together have little work.
func (n *loneNode) fillWithStaleBlocks(branches, length int) {
	easy := newLine(n.Params()).grown("l", 25, slowGap)
	for i := range branches {
		stale := easy.grown(fmt.Sprint("s", i), length, 0)
		n.meet(stale, 0)
		for _, b := range stale.blocks[25:] { // the headers of a branch are discarded unless they fit as a whole
			if !n.Holds(b.ID()) {
				n.must(n.Announced(n.now, "peer", b.Announce()))
			}
		}
	}
}

var fullTree = flag.Bool("full-tree", false, "fill a tree of the default size in TestStaleBlocksLeaveRoomForBestChain")

func TestStaleBlocksLeaveRoomForBestChain(t *testing.T) {
	entries, branches, length := 600, 10, 70
	if *fullTree {
		entries, branches, length = node.MaxEntries, 133, 1975
	}
	p := chaintest.Retargeting()
	best := newLine(p).grown("h", 100, 0)
	n := newLoneNode(t, p)
	n.Most(entries)
	n.meet(best, 0)
	n.fillWithStaleBlocks(branches, length)
	best = best.grown("h", 1, 0)
	n.meet(best, 0)
	n.follows(best)

	n.cfg.LimitEntries(entries)
	n.restart()
	if n.InMemory() > entries {
		t.Errorf("the start has loaded %d entries", n.InMemory())
	}
	best = best.grown("h", 1, 0)
	n.must(n.Block(n.now, node.Self, best.blocks[len(best.blocks)-1]))
	n.follows(best)
}

// A peer fills a small tree with the headers of a heavier branch, and withholds their bodies.
func TestHeavierHeadersLeaveRoomForBestChain(t *testing.T) {
	p := chaintest.Easy()
	n := newLoneNode(t, p)
	n.Most(100)
	n.must(n.Headers(n.now, "peer", chainOf(p, 200)))
	best := newLine(p).grown("a", 3, 0)
	n.must(n.Block(n.now, "other", best.blocks...))
	n.follows(best)
	if n.InMemory() > 100 {
		t.Errorf("%d entries in memory", n.InMemory())
	}
}

// A deep invalidation or final block loads more entries than fit into the tree, which is smaller than the default.
func TestLoadedBlocksLeaveRoomForBestChain(t *testing.T) {
	p := chaintest.Easy()
	long, short := newLine(p).grown("l", 200, 0), newLine(p).grown("s", 5, 0)
	next := short.grown("s", 1, 0)
	leave := func(how func(n *loneNode) (node.Outcome, error)) *loneNode {
		n := newLoneNode(t, p)
		n.cfg.Window = 5
		n.restart()
		n.meet(short, 0)
		n.meet(long, 0)
		n.Most(100)
		n.must(how(n))
		n.must(n.Block(n.now, node.Self, next.blocks[5]))
		n.follows(next)
		return n
	}
	leave(func(n *loneNode) (node.Outcome, error) { return n.Finalize(n.now, node.Self, short.end.ID) })
	n := leave(func(n *loneNode) (node.Outcome, error) { return n.Invalidate(n.now, long.at(1)) })
	n.must(n.Reconsider(n.now, long.at(1)))
	n.follows(long)
}
