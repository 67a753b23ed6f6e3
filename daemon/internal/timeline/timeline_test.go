package timeline

import (
	"encoding/binary"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
)

const testTime chain.Time = 1_900_000_000_000

func newNode(t *testing.T, p *chain.Params, s node.Store) *node.Node {
	t.Helper()
	n, err := node.New(testTime, node.Config{Params: p, Store: s, Peer: "me"})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// extend gives a node a child of the block at, and returns its entry.
func extend(t *testing.T, n *node.Node, at chain.State, name string) node.Entry {
	t.Helper()
	b := chaintest.Check(n.Params(), chaintest.Block(n.Params(), at, chaintest.Plan{Name: name}))
	if _, err := n.Block(testTime, "peer", b); err != nil {
		t.Fatal(err)
	}
	e, _ := n.Entry(b.ID())
	return e
}

// The timeline records a claimed tip before its block arrives, but only if it has proof of work. Otherwise a
// single peer could fill the timeline with invented tips.
func TestTimelineIgnoresTipsWithoutProofOfWork(t *testing.T) {
	p := chain.Regtest()
	n := newNode(t, p, store.NewMemory(p))
	c := newTimeline(p)
	c.RecordStoredBlocks(n)
	mined := chaintest.Block(p, p.GenesisState(), chaintest.Plan{}).Header
	hard := mined
	hard.Bits = 0x1d00ffff
	lazy := mined
	for ; chain.CheckHeader(p, lazy) == nil; lazy.Nonce++ {
	}
	bent := mined
	bent.Bits = 0
	for i, h := range []chain.Header{hard, lazy, bent, mined} {
		at := testTime + chain.Time(i)
		if _, err := n.Tip(at, "liar", node.TipClaim{Peer: "liar", Header: h, Height: 7, Counter: uint64(i + 1)}); err != nil {
			t.Fatal(err)
		}
		c.RecordChanges(at, n, n.Claims(), nil)
	}
	if list := c.blocks.list; len(list) != 2 || list[1].ID != mined.ID() {
		t.Errorf("noted: %+v", list)
	}
}

// CountPayments keeps its totals, so a gap below the tip would make them too low for good.
func TestRecordTipFillsGapBelowClaimedBlock(t *testing.T) {
	p := chain.Regtest()
	n := newNode(t, p, store.NewMemory(p))
	c := newTimeline(p)
	c.RecordStoredBlocks(n)
	first := extend(t, n, p.GenesisState(), "first")
	tip := extend(t, n, first.State, "tip")
	c.appendBlockRecord(blockRecord{ID: tip.State.ID, Prev: first.State.ID, Height: 2})
	c.RecordTip(testTime, n, tip.State.ID)
	if base := c.baseOf(tip.State); base.height != 0 {
		t.Errorf("the count would begin above block %d, want 0", base.height)
	}
}

// countingTree counts the look-ups of ancestors of the best chain.
type countingTree struct {
	*store.Memory
	asked int
}

func (c *countingTree) At(height uint64) (chain.Hash, error) {
	c.asked++
	return c.Memory.At(height)
}

// Peers that follow a long side branch cost no more look-ups than a single one, whatever their number and their
// tips.
func TestPeersOnSameBranchShareBlockLookups(t *testing.T) {
	p := chain.Regtest()
	const long, peers = 60, 40
	s := &countingTree{Memory: store.NewMemory(p)}
	n := newNode(t, p, s)
	grow := func(name string, length int) (hs []chain.Header) {
		for at := p.GenesisState(); len(hs) < length; {
			e := extend(t, n, at, name)
			hs, at = append(hs, e.Header), e.State
		}
		return hs
	}
	grow("ours", long+1)
	side := grow("theirs", long)
	c := newTimeline(p)
	c.RecordStoredBlocks(n)
	var counted []node.Peer
	asks := func(claims int) int {
		for i := range claims {
			who := node.Peer(rune('A' + i))
			counted = append(counted, who)
			claim := node.TipClaim{Peer: who, Header: side[long-1-i%long], Counter: uint64(len(counted))}
			if _, err := n.Tip(testTime, who, claim); err != nil {
				t.Fatal(err)
			}
		}
		before := s.asked
		c.RecordChanges(testTime, n, n.Claims(), counted)
		return s.asked - before
	}
	one := asks(1)
	if all := asks(peers); all > 3*one {
		t.Errorf("one follower costs %d look-ups, %d followers cost %d", one, peers, all)
	}
}

// Payments are recorded only when they are needed. Those that newer ones displace before that are never recorded,
// and the result is the same.
func TestTimelineRecordsPaymentsLazily(t *testing.T) {
	c := newTimeline(chain.Regtest())
	const some = 1000
	id := func(i int) (h chain.Hash) {
		binary.BigEndian.PutUint64(h[:], uint64(i))
		return h
	}
	put := func(now chain.Time, from, to int) {
		for ; from < to; from += some {
			var ids []chain.Hash
			for i := from; i < min(from+some, to); i++ {
				ids = append(ids, id(i))
			}
			c.queueTxs(ids, now)
		}
	}
	put(1, 0, 5)
	put(2, 3, 7)
	for i, want := range []chain.Time{1, 1, 1, 1, 1, 2, 2} {
		if at, known := c.txArrivalTime(id(i)); !known || at != want {
			t.Errorf("payment %d came at %d, %v: want %d", i, at, known, want)
		}
	}
	before := c.txs.nextSeq()
	put(3, 10_000, 10_000+5*keptTxs) // more than are kept
	if len(c.aside) > 2*keptTxs/some+1 || len(c.seen) != 0 {
		t.Errorf("%d groups are queued, %d payments are recorded", len(c.aside), len(c.seen))
	}
	for i, want := range map[int]bool{0: false, 10_000: false, 10_000 + 4*keptTxs: true, 10_000 + 5*keptTxs - 1: true} {
		if _, known := c.txArrivalTime(id(i)); known != want {
			t.Errorf("payment %d is known: %v, want %v", i, known, want)
		}
	}
	if n := c.txs.nextSeq() - before; n != 5*keptTxs {
		t.Errorf("%d payments were counted", n)
	}
	if len(c.seen) != len(c.txs.list) || len(c.seen) != keptTxs {
		t.Errorf("%d payments are recorded, %d listed", len(c.seen), len(c.txs.list))
	}
	put(4, 1, 2)
	c.queueTxs(nil, 4+noteWait+1) // time passes
	if _, noted := c.seen[id(1)]; !noted {
		t.Error("the payment was not recorded after the maximum delay")
	}
}

func newTimeline(p *chain.Params) *Timeline { return New(p, func(bool, chain.Time) {}) }
