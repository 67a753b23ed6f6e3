package daemon

import (
	"crypto/rand"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/mempool"
	"cairn/node"
	"cairn/rpc"
)

// Limits of the timeline. In a small network, they are sufficient for several hours.
const (
	keptBlocks    = 1 << 14
	keptMoves     = 1 << 16
	keptTxs       = 1 << 14
	keptConflicts = 1 << 8
	firstLook     = 500            // maximum number of blocks that a search goes back from a tip
	longestGap    = keptBlocks / 4 // the same for the best chain of a running node, so that long forks are recorded whole
	leavesWait    = 1000           // minimum time in milliseconds between two searches for blocks on side branches

	noteWait = 10_000 // time in milliseconds for which payments are queued before they are recorded
)

// timeline records when blocks and payments arrived, and which tips the nodes followed. The number of confirmations
// that a payment has on a node depends only on the payment and the node's tip, so these records suffice to
// reconstruct past states of the network. The timeline exists only in memory, so it is empty when the node starts.
type timeline struct {
	p    *chain.Params
	life string // random id, which is new at each start of the node; part of every cursor

	// called when more than half of the nodes have adopted a block, and again when all have, with the time since the block
	// arrived at this node
	agree func(quorum bool, after chain.Time)

	own ownAddresses

	mu        sync.Mutex // guards the fields below; never held during I/O, except to read headers
	blocks    ring[blockRecord]
	numbers   map[chain.Hash]uint64 // sequence numbers of the recorded blocks, by block id
	moves     ring[moveRecord]
	txs       ring[txRecord]
	conflicts ring[rpc.TimelineConflict]
	seen      map[chain.Hash]chain.Time // arrival times of the recorded transactions; 0 if unknown
	aside     []txRecords               // payments that have arrived but are not recorded yet, oldest first
	waiting   int                       // number of payments that have arrived but are not recorded yet
	follows   map[node.Peer]chain.Hash  // current tip of each peer
	leaves    chain.Time                // time of the last search for blocks on side branches
}

// blockRecord records when a block reached this node, more than half of the nodes, and all nodes. The method
// census.members decides which nodes count.
type blockRecord struct {
	ID, Prev chain.Hash
	Height   uint64
	Time     uint32     // timestamp in the header, in Unix seconds
	Seen     chain.Time // when the block arrived at this node; 0 if that was before the node started
	All      chain.Time // when the last of the nodes adopted the block; 0 if some have not
	Quorum   chain.Time // when more than half of the nodes had adopted the block; 0 if fewer have

	Payments *int // number of payments in this block and its recorded ancestors; nil until paymentsUpTo has counted them
}

// moveRecord records that a node switched to another tip.
type moveRecord struct {
	At  chain.Time
	Who node.Peer  // the node that switched; node.Self is this node
	Tip chain.Hash // zero if the node's tip is no longer known, because it has claimed none recently
}

type txRecord struct {
	ID   chain.Hash
	Seen chain.Time
}

// txRecords are payments that arrived at the same time.
type txRecords struct {
	ids  []chain.Hash // may be shared with a block announcement, so they must not be modified
	seen chain.Time
}

func newTimeline(p *chain.Params) *timeline {
	return &timeline{
		p:    p,
		life: strings.ToLower(rand.Text()[:8]), agree: func(bool, chain.Time) {},
		blocks: ring[blockRecord]{most: keptBlocks}, moves: ring[moveRecord]{most: keptMoves}, txs: ring[txRecord]{most: keptTxs},
		conflicts: ring[rpc.TimelineConflict]{most: keptConflicts},
		numbers:   map[chain.Hash]uint64{}, seen: map[chain.Hash]chain.Time{}, follows: map[node.Peer]chain.Hash{},
	}
}

// ring keeps the most recent elements of a sequence, up to a maximum number.
type ring[T any] struct {
	list  []T
	first uint64 // sequence number of list[0]
	most  int
}

func (r *ring[T]) nextSeq() uint64 { return r.first + uint64(len(r.list)) }

// add appends an element. If this makes the ring too long, add removes the oldest element and returns it.
func (r *ring[T]) add(v T) (gone T, full bool) {
	r.list = append(r.list, v)
	if full = len(r.list) > r.most; full {
		gone, r.list = r.list[0], r.list[1:]
		r.first++
	}
	return gone, full
}

// hasAllFrom reports whether the ring still contains all elements from the given sequence number onwards.
func (r *ring[T]) hasAllFrom(seq uint64) bool { return seq >= r.first && seq <= r.nextSeq() }

// copyFrom returns a copy of these elements. It requires hasAllFrom(seq).
func (r *ring[T]) copyFrom(seq uint64) []T { return slices.Clone(r.list[seq-r.first:]) }

// copyLatest returns a copy of the last elements from a sequence number onwards, up to the given number.
func (r *ring[T]) copyLatest(seq uint64, most int) []T {
	end := r.nextSeq()
	return r.copyFrom(max(min(seq, end), r.first, end-min(end, uint64(most))))
}

// recordStoredBlocks records the blocks that were in the store when the node started. Their arrival times are unknown.
func (c *timeline) recordStoredBlocks(n *node.Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recordBranch(n, n.Best().ID, 0, firstLook)
	c.recordSideBranches(n, 0)
}

// recordChanges records new blocks and tip changes. It runs in the event loop. claims lacks those that a peer made
// before it disconnected, so the timeline shows a split at once. counted lists the peers that count towards agreement.
func (c *timeline) recordChanges(now chain.Time, n *node.Node, claims []node.Claim, counted []node.Peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recordBranch(n, n.Best().ID, now, longestGap)
	if now-c.leaves >= leavesWait {
		c.leaves = now
		c.recordSideBranches(n, now)
	}
	moved := c.recordTipChange(now, node.Self, n.Best().ID)
	for _, claim := range claims {
		_, known := c.numbers[claim.ID]
		if h := claim.Header; !known && c.plausibleHeader(h, n.Best()) {
			height := claim.Height
			if parent, ok := n.Entry(h.Prev); ok { // the claim's height may be false
				height = parent.State.Height + 1
			}
			c.appendBlockRecord(blockRecord{ID: claim.ID, Prev: h.Prev, Height: height, Time: h.Time, Seen: now})
		}
	}
	tips := recentTips(claims, now)
	for who, tip := range tips {
		moved = c.recordTipChange(now, who, tip) || moved
	}
	for who := range c.follows {
		if _, fresh := tips[who]; !fresh && who != node.Self {
			moved = c.recordTipChange(now, who, chain.Hash{}) || moved
			delete(c.follows, who)
		}
	}
	if moved {
		c.recordAdoptions(now, n, counted, tips)
	}
}

// plausibleHeader reports whether a block probably exists, given the header that a peer claims as its tip. To prevent
// false claims from filling the timeline, the header must have a valid proof of work, with at least a sixteenth of the
// best block's difficulty.
func (c *timeline) plausibleHeader(h chain.Header, best chain.State) bool {
	return chain.CheckHeader(c.p, h) == nil && h.Bits.Work().Times(16).Cmp(best.Bits.Work()) >= 0
}

// recentTips returns the tip of each peer that claimed one recently.
func recentTips(claims []node.Claim, now chain.Time) map[node.Peer]chain.Hash {
	tips := make(map[node.Peer]chain.Hash, len(claims))
	for _, c := range claims {
		if isRecent(now, c.Made) {
			tips[c.Peer] = c.ID
		}
	}
	return tips
}

func isRecent(now, at chain.Time) bool {
	return time.Duration(now-at)*time.Millisecond < converge.Fresh
}

// addBlock adds a block and its payments to the timeline, unless they are already there.
func (c *timeline) addBlock(now chain.Time, a *chain.Announcement) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.appendBlockRecord(blockRecord{ID: a.Header.ID(), Prev: a.Header.Prev, Height: a.Coinbase.Height, Time: a.Header.Time, Seen: now})
	c.queueTxs(a.IDs, now)
}

// queueTxs adds payments to a queue. They are recorded once the oldest payment in the queue has waited for noteWait, or
// earlier if they are needed. During an initial sync, this saves work, because most of the queued payments are
// discarded before they are recorded (see dropOldTxs).
func (c *timeline) queueTxs(ids []chain.Hash, now chain.Time) {
	if len(c.aside) > 0 && now-c.aside[0].seen > noteWait {
		c.recordQueuedTxs()
	}
	if len(ids) == 0 {
		return
	}
	c.aside = append(c.aside, txRecords{ids, now})
	if c.waiting += len(ids); c.waiting >= 2*keptTxs {
		c.dropOldTxs()
	}
}

// dropOldTxs frees memory during an initial sync. It discards all recorded payments, and the oldest queued ones. At
// least keptTxs payments remain in the queue.
func (c *timeline) dropOldTxs() {
	first := c.txs.nextSeq()
	for c.waiting-len(c.aside[0].ids) >= keptTxs {
		first += uint64(len(c.aside[0].ids))
		c.waiting -= len(c.aside[0].ids)
		c.aside = c.aside[1:]
	}
	c.txs.list, c.txs.first = nil, first
	clear(c.seen)
}

// recordQueuedTxs records the queued payments. The caller must hold mu.
func (c *timeline) recordQueuedTxs() {
	for _, some := range c.aside {
		for _, id := range some.ids {
			c.recordTxArrival(id, some.seen)
		}
	}
	c.aside, c.waiting = nil, 0
}

// txArrivalTime returns when a payment arrived. If that was not recorded, known is false. The caller must hold mu.
func (c *timeline) txArrivalTime(id chain.Hash) (at chain.Time, known bool) {
	c.recordQueuedTxs()
	at = c.seen[id]
	return at, at != 0
}

func (c *timeline) recordTxArrival(id chain.Hash, now chain.Time) {
	if _, known := c.seen[id]; known {
		return
	}
	c.seen[id] = now
	if gone, full := c.txs.add(txRecord{id, now}); full {
		delete(c.seen, gone.ID)
	}
}

func (c *timeline) appendBlockRecord(b blockRecord) {
	if _, known := c.numbers[b.ID]; known {
		return
	}
	c.numbers[b.ID] = c.blocks.nextSeq()
	if gone, full := c.blocks.add(b); full {
		delete(c.numbers, gone.ID)
	}
}

func (c *timeline) recordTipChange(now chain.Time, who node.Peer, tip chain.Hash) bool {
	if at, known := c.follows[who]; known && at == tip {
		return false
	}
	c.follows[who] = tip
	c.moves.add(moveRecord{now, who, tip})
	return true
}

// recordBranch records the blocks of the branch with the given tip. It starts at the tip, and stops at the first block
// that is already recorded, or after the given number of blocks.
func (c *timeline) recordBranch(n *node.Node, tip chain.Hash, now chain.Time, most int) {
	var way []blockRecord
	for id := tip; len(way) < most; {
		e, ok := n.Entry(id)
		if _, known := c.numbers[id]; known || !ok {
			break
		}
		way = append(way, blockRecord{ID: id, Prev: e.Header.Prev, Height: e.State.Height, Time: e.State.Time, Seen: now})
		id = e.Header.Prev
	}
	for _, b := range slices.Backward(way) {
		c.appendBlockRecord(b)
	}
}

// recordSideBranches adds the blocks of recent side branches to the timeline.
func (c *timeline) recordSideBranches(n *node.Node, now chain.Time) {
	for _, e := range n.Leaves() {
		if n.Best().Height-min(n.Best().Height, e.State.Height) < keptBlocks/4 {
			c.recordBranch(n, e.State.ID, now, firstLook)
		}
	}
}

// recordAdoptions records which blocks of this node's best chain have now been adopted by more than half of the nodes,
// or by all of them.
func (c *timeline) recordAdoptions(now chain.Time, n *node.Node, counted []node.Peer, tips map[node.Peer]chain.Hash) {
	best := n.Best()
	shared := []uint64{best.Height} // for each node that counts towards agreement, the height up to which its chain is the same as ours
	known := map[chain.Hash]uint64{}
	for _, who := range counted {
		shared = append(shared, sharedHeight(n, best, tips[who], known))
	}
	slices.Sort(shared)
	slices.Reverse(shared)
	c.markAdoptedUpTo(n, best.ID, shared[len(shared)/2], func(b *blockRecord) *chain.Time { return &b.Quorum }, now)
	c.markAdoptedUpTo(n, best.ID, shared[len(shared)-1], func(b *blockRecord) *chain.Time { return &b.All }, now)
}

// sharedHeight returns the height up to which our best chain and the chain that ends in tip are the same, or 0 if
// that is unknown. It caches the results in the given map, because many peers may follow the same branch, and each
// step of the search can require a disk read.
func sharedHeight(n *node.Node, best chain.State, tip chain.Hash, known map[chain.Hash]uint64) (height uint64) {
	var way []chain.Hash
	for len(way) < firstLook {
		if h, ok := known[tip]; ok {
			height = h
			break
		}
		e, ok := n.Entry(tip)
		if !ok {
			break
		}
		if at, ok := n.Ancestor(best.ID, e.State.Height); ok && at == tip {
			height = e.State.Height
			break
		}
		way, tip = append(way, tip), e.Header.Prev
	}
	// the search reached its limit: cache the result only for the tip, because a search that starts at an ancestor may
	// succeed
	if len(way) == firstLook {
		way = way[:1]
	}
	for _, id := range way {
		known[id] = height
	}
	return height
}

// markAdoptedUpTo records that more than half of the nodes, or all of them, have adopted the block at the given height.
// They have then adopted its ancestors as well. The given function selects the field for the time:
// Quorum or All. markAdoptedUpTo stops at the first block that already has a time in this field.
func (c *timeline) markAdoptedUpTo(n *node.Node, best chain.Hash, height uint64, when func(*blockRecord) *chain.Time, now chain.Time) {
	id, ok := n.Ancestor(best, height)
	for ok {
		b := c.blockRecord(id)
		if b == nil {
			return
		}
		t := when(b)
		if *t != 0 {
			return
		}
		*t = now
		if b.Seen != 0 {
			c.agree(t == &b.Quorum, now-b.Seen)
		}
		id = b.Prev
	}
}

// recordPaymentArrivals records the payments that the given events contain. Their arrival time must be the time at
// which the events were collected. With a later time, a block could seem to have arrived before its payments.
func (c *timeline) recordPaymentArrivals(now chain.Time, events []rpc.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range events {
		if tx, ok := e.Value.(rpc.TxEvent); ok {
			c.recordTxEvent(tx, now)
			c.recordConflict(tx)
		}
	}
}

// recordTxEvent records the payment of an event. Unless the event adds it to the mempool for the first time, the node
// has had it before, so its arrival time is either recorded or unknown.
func (c *timeline) recordTxEvent(e rpc.TxEvent, now chain.Time) {
	if e.Reason == string(mempool.Added) {
		c.queueTxs([]chain.Hash{e.ID}, now)
		return
	}
	if _, known := c.txArrivalTime(e.ID); !known {
		c.recordTxArrival(e.ID, now) // so that watchers learn of it
		c.seen[e.ID] = 0
	}
}

// recordConflict records that a payment has lost to another one, if the event says so. It omits the payment's
// descendants, whose events follow and name the same winner.
func (c *timeline) recordConflict(e rpc.TxEvent) {
	if e.By == nil {
		return
	}
	if list := c.conflicts.list; len(list) > 0 && list[len(list)-1].By == *e.By {
		return
	}
	c.conflicts.add(rpc.TimelineConflict{ID: e.ID, By: *e.By})
}
