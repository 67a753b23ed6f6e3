package daemon_test

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/rpc"
)

func (tn *testNode) timeline(cursor string) rpc.Timeline {
	tn.t.Helper()
	t, err := tn.Node.Timeline(cursor, rpc.AllTxs)
	if err != nil {
		tn.t.Fatal(err)
	}
	return t
}

// depths returns the depths of a transaction, with −2 for unknown.
func (tn *testNode) depths(id chain.Hash, tips ...chain.Hash) (list []int64) {
	tn.t.Helper()
	d, err := tn.Node.Depths(id, tips)
	if err != nil {
		tn.t.Fatal(err)
	}
	for _, n := range d.Depths {
		if n == nil {
			n = new(int64(-2))
		}
		list = append(list, *n)
	}
	return list
}

// follows returns the number of the block that a node follows according to the timeline: −1 if it is unknown, and
// −2 if the timeline does not mention the node.
func (tn *testNode) follows(name string) int64 {
	t, last := tn.timeline(""), int64(-2)
	for _, m := range t.Moves {
		if t.Nodes[m[1]].ID == name {
			last = m[2]
		}
	}
	return last
}

// When a connection ends, the timeline immediately shows a move to no known block. After the peer reconnects, its
// tip is known again.
func TestTimelineRecordsLostPeerConnection(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	a.generate(1)
	name := a.timeline("").Nodes[1].ID
	until(t, "a knows b's tip", func() bool { return a.follows(name) == 1 })
	b.online(false)
	until(t, "a no longer knows it", func() bool { return a.follows(name) == -1 })
	for _, n := range a.timeline("").Nodes {
		if n.Agent == "" {
			t.Errorf("the user agent of %s is missing", n.ID)
		}
	}
	b.online(true)
	until(t, "a knows it again", func() bool { return a.follows(name) == 1 })
}

// The same coin is spent on both sides of a split:
//
//	g ── a1 (pay) ── a2
//	 └── b1 (other) ── b2 ── b3
//
// After the heal, the past is still available, and the depths under old tips are unchanged.
func TestTimelineKeepsHistoryAfterReorg(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	a.generate(1)
	until(t, "both hold it", sameTip(a, b))
	until(t, "the first block is noted", func() bool { return len(a.timeline("").Blocks) == 2 })
	first := a.timeline("")
	if !first.Whole || len(first.Nodes) != 2 {
		t.Fatalf("the beginning: %+v", first)
	}
	b.online(false)
	until(t, "a has dismissed b", func() bool { return len(dismiss(a, "")) == 1 })
	mine, other := pay(p, 0, 1000, 1), pay(p, 0, 1000, 2)
	a.submit(mine)
	b.submit(other)
	as, bs := a.generate(2), b.generate(3)
	until(t, "a's own reach", func() bool { return a.reached(mine.ID(), 2) })
	before := a.depths(mine.ID(), as...)
	b.online(true)
	until(t, "both hold the heavier one", sameTip(a, b))

	if !slices.Equal(before, []int64{1, 2}) || !slices.Equal(a.depths(mine.ID(), as...), before) {
		t.Errorf("depths under old tips changed: %v, %v", before, a.depths(mine.ID(), as...))
	}
	if got := a.depths(mine.ID(), bs...); !slices.Equal(got, []int64{-1, -1, -1}) {
		t.Errorf("depths under the winning branch: %v", got)
	}
	if got := a.depths(other.ID(), append(bs, as...)...); !slices.Equal(got, []int64{1, 2, 3, -1, -1}) {
		t.Errorf("depths of the other payment: %v", got)
	}
	reorgs := a.Node.ReorgRecords()
	if len(reorgs) != 1 || reorgs[0].Depth != 2 || reorgs[0].At == 0 || reorgs[0].WonWork.Cmp(reorgs[0].LostWork) <= 0 {
		t.Errorf("reorganisations: %+v", reorgs)
	}
	until(t, "all have the other three deep", func() bool { return a.reached(other.ID(), 3) })
	if a.reached(mine.ID(), 1) {
		t.Error("an undone depth counts as reached")
	}

	news := a.timeline(first.Cursor)
	for _, n := range news.Blocks {
		if n.ID == first.Blocks[0].ID {
			t.Error("the timeline repeats earlier blocks")
		}
	}
	for _, id := range append(as, bs...) {
		if !slices.ContainsFunc(news.Blocks, func(b rpc.TimelineBlock) bool { return b.ID == id && b.Seen != 0 }) {
			t.Errorf("block %v is missing", id)
		}
	}
	if news.Whole || len(news.Moves) < 3 || len(news.Txs) != 2 {
		t.Errorf("whole %v, moves %v, transactions %v", news.Whole, news.Moves, news.Txs)
	}
	if again := a.timeline("another.1.2.3"); !again.Whole {
		t.Error("accepted a cursor from before the restart")
	}
}

// reached reports whether every counted node has a transaction at the given depth.
func (tn *testNode) reached(id chain.Hash, depth int) bool {
	tn.t.Helper()
	a := tn.txAgreement(id)
	return len(a.Reached) >= depth && a.Reached[depth-1].All != nil && a.Seen != nil
}
