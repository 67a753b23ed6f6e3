package tui

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sort"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// Limits of the timeline. They bound the memory of a screen that stays open for days.
const (
	keptBlocks = 1 << 15
	keptMoves  = 1 << 13 // for each node
	meanOver   = 20      // maximum number of intervals over which the average block interval is computed

	clockTolerance = 500 * time.Millisecond // smaller differences between a node's clock and ours are ignored
)

// block is a block on any branch. It never changes, so scenes can share it with the timeline.
type block = rpc.TimelineBlock

// move records that a node changed its tip. The tip is nil while it is unknown.
type move struct {
	at  time.Time
	tip *block
}

// timeline merges the results of gettimeline from one or more nodes. Its times are those of this machine's clock.
type timeline struct {
	blocks map[chain.Hash]*block
	order  []*block          // the same blocks, in the order of their arrival
	moves  map[string][]move // by the key of the node, oldest first
	feeds  map[string]*feed  // by the key of the queried node
	heard  map[string]bool   // the nodes whose current tips the selected node knows; empty in a lab

	silentAt map[string]time.Time // when the selected node last stopped hearing each node; empty in a lab

	skips map[chain.Hash]chain.Hash // the nearest known ancestor of a block whose parent is missing
}

// feed is the state of the calls of gettimeline to one node.
type feed struct {
	cursor  string
	numbers map[int64]*block // the node refers to blocks by number
	tip     *block           // the node's own tip; while a lab's node is silent, the last one that is known
}

// fetch requests a node's timeline since the last answer, with at most about so many payments, and the traffic.
func (f *feed) fetch(ctx context.Context, node *rpc.Client, txs int) (*rpc.Timeline, error) {
	return nodeclient.Call[*rpc.Timeline](ctx, node, "gettimeline", f.cursor, txs)
}

// fetchAll is like fetch, but returns all payments, and no traffic.
func (f *feed) fetchAll(ctx context.Context, node *rpc.Client) (*rpc.Timeline, error) {
	return nodeclient.Call[*rpc.Timeline](ctx, node, "gettimeline", f.cursor)
}

func newTimeline() *timeline {
	return &timeline{
		blocks: map[chain.Hash]*block{}, moves: map[string][]move{}, feeds: map[string]*feed{}, heard: map[string]bool{},
		silentAt: map[string]time.Time{}, skips: map[chain.Hash]chain.Hash{},
	}
}

func (t *timeline) feedOf(key string) *feed {
	if t.feeds[key] == nil {
		t.feeds[key] = &feed{numbers: map[int64]*block{}}
	}
	return t.feeds[key]
}

// cursorOf returns the cursor of a node's feed, or "" if it has none.
func (t *timeline) cursorOf(key string) string {
	if f := t.feeds[key]; f != nil {
		return f.cursor
	}
	return ""
}

// roundTrip has the times at which a request was sent, and at which its answer arrived.
type roundTrip struct{ asked, answered time.Time }

// clockOf returns a function that converts the times in a node's answer to this machine's clock. The node has read its
// clock at some time during the round trip, so a slow answer proves no difference.
func clockOf(u *rpc.Timeline, trip roundTrip) func(int64) time.Time {
	half := trip.answered.Sub(trip.asked) / 2
	ahead := time.UnixMilli(u.Now).Sub(trip.asked.Add(half))
	if ahead.Abs() < half+clockTolerance {
		ahead = 0
	}
	return func(ms int64) time.Time { return time.UnixMilli(ms).Add(-ahead) }
}

// add merges a node's answer. If hearsay is true, it also records what the node has heard of its peers' tips.
func (t *timeline) add(key string, u *rpc.Timeline, trip roundTrip, hearsay bool) {
	f, local := t.feedOf(key), clockOf(u, trip)
	f.cursor = u.Cursor
	if u.Whole {
		clear(f.numbers)
	}
	if u.Whole && hearsay { // the node has restarted
		clear(t.heard)
	}
	for i := range u.Blocks {
		number := int64(u.First) + int64(i)
		f.numbers[number] = t.addBlock(u.Blocks[i])
		delete(f.numbers, number-keptMoves)
	}
	for _, l := range u.Lineages {
		t.addLineage(l)
	}
	for _, m := range u.Moves {
		at, tip := local(m[0]), f.numbers[m[2]]
		switch {
		case m[1] == 0:
			f.tip = tip
			t.setTip(key, at, tip)
		case hearsay && m[1] > 0 && m[1] < int64(len(u.Nodes)):
			t.addHearsay(rpc.Clean(u.Nodes[m[1]].ID), at, tip)
		}
	}
	if hearsay {
		t.addStatedTips(u.Nodes, trip.answered)
	}
	t.setTip(key, trip.answered, f.tip) // the node may have been silent until now
}

// addStatedTips adds the tips of the peers that are heard, but whose last moves or blocks are no longer recorded.
func (t *timeline) addStatedTips(nodes []rpc.TimelineNode, now time.Time) {
	for _, n := range nodes {
		if peer := rpc.Clean(n.ID); n.Heard && n.Tip != nil && !t.heard[peer] {
			t.addHearsay(peer, now, t.claimedBlock(*n.Tip, n.Height))
			delete(t.silentAt, peer)
		}
	}
}

// addHearsay records the tip that a peer has claimed, unless that peer is queried itself. Claims arrive later than its
// own moves, so a mixture would contain reorganisations that never happened.
func (t *timeline) addHearsay(peer string, at time.Time, tip *block) {
	if tip == nil {
		delete(t.heard, peer)
		t.silentAt[peer] = at
	} else {
		t.heard[peer] = true
	}
	if t.feeds[peer] == nil {
		t.setTip(peer, at, tip)
	}
}

// claimedBlock returns a tip that a peer has claimed. If the timeline lacks it, only its id and height are known.
func (t *timeline) claimedBlock(id chain.Hash, height uint64) *block {
	return cmp.Or(t.blocks[id], &block{ID: id, Height: height})
}

// heardMoves returns the moves of a peer in a node's answer, which has been added. It omits tips without a known
// parent, which the peer may have invented.
func (t *timeline) heardMoves(key string, u *rpc.Timeline, trip roundTrip, peer int) (moves []move) {
	local := clockOf(u, trip)
	for _, m := range u.Moves {
		tip := t.feedOf(key).numbers[m[2]]
		if m[1] != int64(peer) || tip == nil {
			continue
		}
		if tip.Height == 0 || t.parent(tip) != nil {
			moves = append(moves, move{local(m[0]), tip})
		}
	}
	return moves
}

func (t *timeline) addBlock(b block) *block {
	if parent := t.blocks[b.Prev]; parent != nil {
		b.Height = parent.Height + 1 // the height may be that in a peer's claim
	}
	switch known := t.blocks[b.ID]; {
	case known == nil:
		t.blocks[b.ID], t.order = &b, append(t.order, &b)
	case known.Prev != b.Prev: // a lineage has named it, without its parent
		t.blocks[b.ID] = &b
	}
	if len(t.order) > keptBlocks {
		delete(t.blocks, t.order[0].ID)
		delete(t.skips, t.order[0].ID)
		t.order = t.order[1:]
	}
	return cmp.Or(t.blocks[b.ID], &b)
}

// setTip records a node's tip. It ignores moves before the last one, which a restarted node reports again.
func (t *timeline) setTip(key string, at time.Time, tip *block) {
	list := t.moves[key]
	if n := len(list); n > 0 && (list[n-1].tip == tip || at.Before(list[n-1].at)) {
		return
	}
	t.moves[key] = append(list[max(0, len(list)-keptMoves):], move{at, tip})
}

// keepOnly forgets the tips of all other nodes, unless they have moved recently and may thus be about to count.
func (t *timeline) keepOnly(nodes []sceneNode, now time.Time) {
	maps.DeleteFunc(t.moves, func(key string, list []move) bool {
		return now.Sub(list[len(list)-1].at) > time.Hour && !slices.ContainsFunc(nodes, func(n sceneNode) bool { return n.Key == key })
	})
	maps.DeleteFunc(t.silentAt, func(key string, _ time.Time) bool { return t.moves[key] == nil })
}

// movesSince returns a node's moves from the given time on, preceded by the one that was in force then.
func (t *timeline) movesSince(key string, since time.Time) []move {
	list := t.moves[key]
	after := sort.Search(len(list), func(i int) bool { return list[i].at.After(since) })
	return list[max(0, after-1):]
}

// lastKnownTip returns the latest tip that a node is known to have had up to the given time, or nil.
func (t *timeline) lastKnownTip(key string, until time.Time) *block {
	for _, m := range slices.Backward(t.moves[key]) {
		if m.tip != nil && !m.at.After(until) {
			return m.tip
		}
	}
	return nil
}

// turns returns the moves of a node that a chart needs, so that no peak is lost: the last one in each period, and those
// before and after each change of branches. Between these, a depth only moves in one direction.
func (t *timeline) turns(key string, since time.Time, period time.Duration) (list []move) {
	moves := t.movesSince(key, since)
	for i, m := range moves {
		isPassed := i > 0 && i+1 < len(moves) && m.at.Truncate(period).Equal(moves[i+1].at.Truncate(period))
		if !isPassed || !t.extends(m.tip, moves[i-1].tip) || !t.extends(moves[i+1].tip, m.tip) {
			list = append(list, m)
		}
	}
	return list
}

// extends reports whether a tip builds on an earlier one. Either may be nil.
func (t *timeline) extends(tip, earlier *block) bool {
	return tip != nil && earlier != nil && t.contains(tip, earlier)
}

// parent returns nil if the timeline lacks the block's parent.
func (t *timeline) parent(b *block) *block {
	if p := t.blocks[b.Prev]; p != nil && p.Height < b.Height {
		return p
	}
	return nil
}

// forkPoint returns the last common block of two branches, or nil if it is unknown.
func (t *timeline) forkPoint(a, b *block) *block {
	var aboveA, aboveB *block
	for a != nil && b != nil && a.ID != b.ID {
		if a.Height >= b.Height {
			aboveA, a = a, t.below(a)
		} else {
			aboveB, b = b, t.below(b)
		}
	}
	switch {
	case a == nil, b == nil:
		return nil
	case aboveA != nil && aboveB != nil && max(aboveA.Height, aboveB.Height) > a.Height+1:
		return nil // they may share some of the missing blocks too
	}
	return a
}

// Header implements converge.Tree, for the depths of blocks.
func (t *timeline) Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool) {
	if b := t.blocks[id]; b != nil {
		return b.Prev, b.Height, false, true
	}
	return parent, 0, false, false
}

// Ancestor implements converge.Tree.
func (t *timeline) Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool) {
	b := t.blocks[tip]
	for b != nil && b.Height > height {
		if b = t.below(b); b != nil && b.Height < height {
			return chain.Hash{}, false
		}
	}
	if b == nil {
		return chain.Hash{}, false
	}
	return b.ID, true
}

// meanInterval returns the average time between the latest blocks of a branch, or 0 if it has fewer than two. It
// excludes the genesis block, which can be much older than the next one, and blocks that only a lineage has named.
func (t *timeline) meanInterval(tip *block) time.Duration {
	first, n := tip, 0
	for p := t.parent(tip); p != nil && p.Prev != (chain.Hash{}) && n < meanOver; p = t.parent(p) {
		first = p
		n++
	}
	return time.Duration(max(0, int64(tip.Time)-int64(first.Time))) * time.Second / time.Duration(max(n, 1))
}
