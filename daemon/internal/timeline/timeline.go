package timeline

import (
	"crypto/rand"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/node/timeouts"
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

// A Timeline exists only in memory, so it is empty when the node starts. It is safe for concurrent use.
type Timeline struct {
	p    *chain.Params
	life string // random id, which is new at each start of the node; part of every cursor

	agree func(quorum bool, after chain.Time)

	own     ownAddresses
	counter paymentCounter

	mu        sync.Mutex // guards the fields below; never held during I/O, except to read headers
	blocks    ring[blockRecord]
	numbers   map[chain.Hash]uint64 // sequence numbers of the recorded blocks, by block id
	moves     ring[Move]
	txs       ring[txRecord]
	conflicts ring[rpc.TimelineConflict]
	seen      map[chain.Hash]chain.Time // arrival times of the recorded transactions; 0 if unknown
	aside     []txRecords               // payments that have arrived but are not recorded yet, oldest first
	waiting   int                       // number of payments that have arrived but are not recorded yet
	tipOf     map[node.Peer]chain.Hash  // current tip of each peer
	leaves    chain.Time                // time of the last search for blocks on side branches
}

// blockRecord records when a block reached this node, more than half of the nodes, and all nodes. The census
// decides which nodes count.
type blockRecord struct {
	ID, Prev chain.Hash
	Height   uint64
	Time     uint32     // timestamp in the header, in Unix seconds
	Seen     chain.Time // when the block arrived at this node; 0 if that was before the node started
	All      chain.Time // when the last of the nodes adopted the block; 0 if some have not
	Quorum   chain.Time // when more than half of the nodes had adopted the block; 0 if fewer have

	linked bool // whether recordBranch has recorded its ancestors; a claimed or relayed block can arrive before them
}

// Move records that a node switched to another tip.
type Move struct {
	At  chain.Time
	Who node.Peer  // the node that switched; node.Self is this node
	Tip chain.Hash // zero if the node's tip is no longer known, because it has claimed none recently

	from chain.Hash // the previous value of Tip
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

// New returns an empty timeline. It calls agree when more than half of the nodes have adopted a block, and again when
// all have, with the time since the block arrived at this node.
func New(p *chain.Params, agree func(quorum bool, after chain.Time)) *Timeline {
	return &Timeline{
		p:    p,
		life: strings.ToLower(rand.Text()[:8]), agree: agree,
		blocks: ring[blockRecord]{most: keptBlocks}, moves: ring[Move]{most: keptMoves}, txs: ring[txRecord]{most: keptTxs},
		conflicts: ring[rpc.TimelineConflict]{most: keptConflicts},
		numbers:   map[chain.Hash]uint64{}, seen: map[chain.Hash]chain.Time{}, tipOf: map[node.Peer]chain.Hash{},
	}
}

// RecordStoredBlocks records the blocks that were in the store when the node started. Their arrival times are unknown.
func (tl *Timeline) RecordStoredBlocks(n eventloop.Chain) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	tl.recordBranch(n, n.Best().ID, 0, firstLook)
	tl.recordSideBranches(n, 0)
}

// RecordChanges records new blocks and tip changes. claims lacks those that a peer made
// before it disconnected, so the timeline shows a split at once. counted lists the peers that count towards agreement.
func (tl *Timeline) RecordChanges(now chain.Time, n eventloop.Chain, claims []node.Claim, counted []node.Peer) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	tl.recordBranch(n, n.Best().ID, now, longestGap)
	if now-tl.leaves >= leavesWait {
		tl.leaves = now
		tl.recordSideBranches(n, now)
	}
	moved := tl.recordTipChange(now, node.Self, n.Best().ID)
	tips := RecentTips(claims, now)
	heard := maps.Clone(tips)
	for _, claim := range claims {
		tl.recordClaimedBlock(now, n, claim)
		if tl.isOverdue(now, n, claim) {
			delete(heard, claim.Peer)
		}
	}
	for who, tip := range heard {
		moved = tl.recordTipChange(now, who, tip) || moved
	}
	for who := range tl.tipOf {
		if _, fresh := heard[who]; !fresh && who != node.Self {
			moved = tl.recordTipChange(now, who, chain.Hash{}) || moved
			delete(tl.tipOf, who)
		}
	}
	if moved {
		tl.recordAdoptions(now, n, counted, tips)
	}
}

// recordClaimedBlock records a peer's tip, if the node has its header or the header is plausible.
func (tl *Timeline) recordClaimedBlock(now chain.Time, n eventloop.Chain, claim node.Claim) {
	if tl.blockRecord(claim.ID) != nil {
		return
	}
	h, height := claim.Header, claim.Height
	if _, known := n.Entry(claim.ID); !known && !tl.plausibleHeader(h, n.Best()) {
		return
	}
	if parent, ok := n.Entry(h.Prev); ok { // the claim's height may be false
		height = parent.State.Height + 1
	}
	tl.appendBlockRecord(blockRecord{ID: claim.ID, Prev: h.Prev, Height: height, Time: h.Time, Seen: now})
}

// isOverdue reports whether a peer has fallen behind in work, and has not repeated its claim in time. This reveals a
// cut that leaves the connection open.
func (tl *Timeline) isOverdue(now chain.Time, n eventloop.Chain, claim node.Claim) bool {
	best := n.Best()
	if now-claim.Made < timeouts.ClaimOverdue(chain.Time(tl.p.Spacing*1000)) || best.Height < timeouts.OverdueLag {
		return false
	}
	id, _ := n.At(best.Height - timeouts.OverdueLag)
	ours, _ := n.Entry(id)
	theirs, known := n.Entry(claim.ID)
	return known && theirs.State.Work.Cmp(ours.State.Work) <= 0
}

// plausibleHeader reports whether a block probably exists, given the header that a peer claims as its tip. To prevent
// false claims from filling the timeline, the header must have a valid proof of work, with at least a sixteenth of the
// best block's difficulty.
func (tl *Timeline) plausibleHeader(h chain.Header, best chain.State) bool {
	return chain.CheckHeader(tl.p, h) == nil && h.Bits.Work().Times(16).Cmp(best.Bits.Work()) >= 0
}

// RecentTips returns the tip of each peer that claimed one recently.
func RecentTips(claims []node.Claim, now chain.Time) map[node.Peer]chain.Hash {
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

// AddBlock adds a block and its payments to the timeline, unless they are already there.
func (tl *Timeline) AddBlock(now chain.Time, a *chain.Announcement) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	tl.appendBlockRecord(blockRecord{ID: a.Header.ID(), Prev: a.Header.Prev, Height: a.Coinbase.Height, Time: a.Header.Time, Seen: now})
	tl.queueTxs(a.IDs, now)
}

func (tl *Timeline) appendBlockRecord(b blockRecord) {
	if _, known := tl.numbers[b.ID]; known {
		return
	}
	tl.numbers[b.ID] = tl.blocks.nextSeq()
	if gone, full := tl.blocks.add(b); full {
		delete(tl.numbers, gone.ID)
	}
}

func (tl *Timeline) recordTipChange(now chain.Time, who node.Peer, tip chain.Hash) bool {
	if at, known := tl.tipOf[who]; known && at == tip {
		return false
	}
	tl.moves.add(Move{now, who, tip, tl.tipOf[who]})
	tl.tipOf[who] = tip
	return true
}

// recordBranch records the blocks of the branch with the given tip. It starts at the tip, and stops at the first block
// that it has recorded before, or after the given number of blocks.
func (tl *Timeline) recordBranch(n eventloop.Chain, tip chain.Hash, now chain.Time, most int) {
	var way []blockRecord
	for id := tip; len(way) < most; {
		e, ok := n.Entry(id)
		if b := tl.blockRecord(id); !ok || b != nil && b.linked {
			break
		}
		way = append(way, blockRecord{ID: id, Prev: e.Header.Prev, Height: e.State.Height, Time: e.State.Time, Seen: now})
		id = e.Header.Prev
	}
	for _, b := range slices.Backward(way) {
		tl.appendBlockRecord(b)
		tl.blockRecord(b.ID).linked = true
	}
}

// recordSideBranches adds the blocks of recent side branches to the timeline.
func (tl *Timeline) recordSideBranches(n eventloop.Chain, now chain.Time) {
	for _, e := range n.Leaves() {
		if n.Best().Height-min(n.Best().Height, e.State.Height) < keptBlocks/4 {
			tl.recordBranch(n, e.State.ID, now, firstLook)
		}
	}
}

// RecordTip records a branch whose events may not be published yet.
func (tl *Timeline) RecordTip(now chain.Time, n eventloop.Chain, tip chain.Hash) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	tl.recordBranch(n, tip, now, longestGap)
}

// blockRecord returns nil if the block is not recorded. The caller must hold mu.
func (tl *Timeline) blockRecord(id chain.Hash) *blockRecord {
	if number, known := tl.numbers[id]; known {
		return &tl.blocks.list[number-tl.blocks.first]
	}
	return nil
}

// Limit lowers the number of blocks, tip changes and payments that the timeline keeps, so that tests can reach it. It
// returns a function that counts the entries in the indexes.
func (tl *Timeline) Limit(most int) (indexed func() int) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	tl.blocks.most, tl.moves.most, tl.txs.most = most, most, most
	return func() int {
		tl.mu.Lock()
		defer tl.mu.Unlock()
		return len(tl.numbers) + len(tl.seen)
	}
}
