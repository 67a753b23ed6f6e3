package daemon

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/mempool"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

// timelineCursor contains the sequence numbers of the next records that a client gets.
type timelineCursor struct{ blocks, moves, txs, conflicts uint64 }

// cursorFormat follows the timeline's life in the text of a cursor.
const cursorFormat = ".%d.%d.%d.%d"

// parseCursor returns the position of a cursor. If the cursor is invalid, or the client has missed records that it
// needs, whole is true, and the position is that of the oldest records. The caller must hold mu.
func (c *timeline) parseCursor(text string, needsAllTxs bool) (at timelineCursor, whole bool) {
	_, err := fmt.Sscanf(text, c.life+cursorFormat, &at.blocks, &at.moves, &at.txs, &at.conflicts)
	missedTxs := needsAllTxs && !c.txs.hasAllFrom(at.txs)
	if err != nil || missedTxs || !c.blocks.hasAllFrom(at.blocks) || !c.moves.hasAllFrom(at.moves) {
		return timelineCursor{c.blocks.first, c.moves.first, c.txs.first, c.conflicts.first}, true
	}
	return at, false
}

// Timeline returns the blocks, payments and tip changes that were recorded since an earlier call, which returned the
// given cursor.
func (r nodeBackend) Timeline(cursor string) (rpc.Timeline, error) {
	t := r.timelineSince(cursor, true)
	t.Conflicts = nil
	return t, nil
}

// timelineSince returns all records since a cursor. If needsAllTxs is false, it counts the payments that are no longer
// recorded as omitted, instead of returning the whole timeline.
func (r nodeBackend) timelineSince(cursor string, needsAllTxs bool) rpc.Timeline {
	c := r.d.timeline
	t := rpc.Timeline{Now: int64(r.d.now())}
	c.mu.Lock()
	c.recordQueuedTxs()
	from, whole := c.parseCursor(cursor, needsAllTxs)
	t.Cursor = fmt.Sprintf(c.life+cursorFormat, c.blocks.nextSeq(), c.moves.nextSeq(), c.txs.nextSeq(), c.conflicts.nextSeq())
	t.Whole, t.First, t.Omitted = whole, from.blocks, int(c.txs.first-min(from.txs, c.txs.first))
	t.Conflicts = c.conflicts.copyLatest(from.conflicts, keptConflicts)
	blocks, moves, txs := c.blocks.copyFrom(from.blocks), c.moves.copyFrom(from.moves), c.txs.copyLatest(from.txs, keptTxs)
	tips := make([]int64, len(moves))
	for i, m := range moves {
		tips[i] = c.blockSeq(m.Tip)
	}
	c.mu.Unlock() // unlock early, because the event loop needs this lock, and the rest takes some time
	for _, n := range blocks {
		t.Blocks = append(t.Blocks, rpc.TimelineBlock{ID: n.ID, Prev: n.Prev, Height: n.Height, Time: n.Time, Seen: int64(n.Seen)})
	}
	for _, n := range txs {
		t.Txs = append(t.Txs, rpc.TimelineTx{ID: n.ID, Seen: int64(n.Seen)})
	}
	r.addNodesWithMoves(&t, moves, tips)
	if t.Whole {
		t.Labels = r.d.cfg.Labels
	}
	return t
}

// AddressLabels returns the labels of addresses, by address.
func (r nodeBackend) AddressLabels() map[string]rpc.Label {
	if r.d.cfg.AllLabels == nil {
		return nil
	}
	return r.d.cfg.AllLabels()
}

// blockSeq returns the sequence number of a block, or −1 if the timeline does not contain the block. The caller must
// hold mu.
func (c *timeline) blockSeq(id chain.Hash) int64 {
	if number, known := c.numbers[id]; known {
		return int64(number)
	}
	return -1
}

// addNodesWithMoves adds this node, the members of the census, all other nodes that have changed their tip, and these
// changes. For each change, tips contains the sequence number of the new tip.
func (r nodeBackend) addNodesWithMoves(t *rpc.Timeline, moves []moveRecord, tips []int64) {
	moved := map[node.Peer]bool{}
	for _, m := range moves {
		moved[m.Who] = true
	}
	delete(moved, node.Self)
	self := rpc.TimelineNode{ID: p2p.Name(r.d.net.ID()), Agent: r.d.cfg.Network.Agent, Connected: true, Counted: true}
	self.Hashrate = r.d.statedHashRate()
	t.Nodes = append([]rpc.TimelineNode{self}, r.d.census.timelineNodes(moved)...)
	index := map[node.Peer]int{node.Self: 0}
	for i, n := range t.Nodes {
		index[parsePeerName(n.ID)] = i
	}
	for i, m := range moves {
		if at, known := index[m.Who]; known { // unknown only while the node is stopping
			t.Moves = append(t.Moves, rpc.TimelineMove{int64(m.At), int64(at), tips[i]})
		}
	}
}

// Depths returns how deep a transaction is buried below each of the given tips. These may include tips that no node
// follows any more.
func (r nodeBackend) Depths(id chain.Hash, tips []chain.Hash) (rpc.TxDepths, error) {
	now, err := r.d.cfg.Store.Reader()
	if err != nil {
		return rpc.TxDepths{}, err
	}
	defer now.Close()
	s, err := r.d.findTxAndConflicts(now, id, tips...)
	if err != nil {
		return rpc.TxDepths{}, err
	}
	out := rpc.TxDepths{ID: id, Blocks: s.w.Blocks, Depths: make([]*int64, len(tips))}
	err = r.d.loop.callReadOnly(r.d.life, func(chain.Time) {
		for i, tip := range tips {
			d := s.depth(r.d.loop.node, tip)
			out.Depths[i] = number(d)
			if d.Known && d.N == converge.Off {
				out.Conflict = hashOrNil(d.By)
			}
		}
	})
	r.d.timeline.mu.Lock()
	defer r.d.timeline.mu.Unlock()
	at, _ := r.d.timeline.txArrivalTime(id)
	out.Seen = int64(at)
	return out, err
}

// ReorgRecords returns the recorded reorganisations, newest first.
func (r nodeBackend) ReorgRecords() []rpc.ReorgRecord {
	past, _ := r.d.reorgRecords()
	slices.Reverse(past)
	return past
}

// Past returns when a block or transaction first arrived, and from which peer. If a transaction left the mempool,
// Past also returns the reason. If a block is invalid, Past says so.
func (r nodeBackend) Past(id chain.Hash) (p rpc.Past) {
	_ = r.d.loop.callReadOnly(r.d.life, func(chain.Time) {
		n := r.d.loop.node
		p.Invalid = n.Invalid(id)
		if s, ok := n.Sight(id); ok && s.Time > r.d.loadedAt {
			p.Seen = sighting(s)
		}
		if f, ok := n.Mempool().Fate(id); ok {
			p.Left = &rpc.StoryFate{At: int64(f.Time), TxFate: fatesOf([]mempool.Fate{f})[0]}
		}
	})
	if p.Seen != nil {
		return p
	}
	r.d.timeline.mu.Lock()
	defer r.d.timeline.mu.Unlock()
	if at, ok := r.d.timeline.txArrivalTime(id); ok { // the transaction arrived in a block, so no peer is recorded
		p.Seen = &rpc.Sighting{At: int64(at)}
	}
	return p
}

func sighting(s node.Sight) *rpc.Sighting {
	t := &rpc.Sighting{At: int64(s.Time), Own: s.From == node.Self}
	if !t.Own {
		t.From = p2p.Name(s.From)
	}
	return t
}

// Limits on the search for a transaction's milestones. A milestone is the time at which the transaction reached a
// certain depth on all nodes, or on more than half of them.
const (
	milestones  = 6
	mostReplays = 64 // maximum number of different tips to examine among those that nodes adopted after the transaction had arrived

	// maximum number of tip changes to examine from before the transaction's arrival, which show the tip of each node at
	// that time
	mostBack = 256
)

// addDepthMilestones determines when the transaction reached each depth on all nodes, and on more than half of them. If
// a reorganisation has reduced the depth again, the time is omitted.
func (a nodeBackend) addDepthMilestones(s *conflictSearch, id chain.Hash, v *view) error {
	since, moves := a.d.timeline.tipChangesSinceTx(id)
	if since == 0 {
		return nil
	}
	v.out.Seen, v.out.SinceSeen = new(int64(since)), seconds(a.d.now()-since)
	depths := map[chain.Hash]converge.Depth{{}: {}}
	err := a.d.loop.callReadOnly(a.d.life, func(chain.Time) {
		for _, m := range moves {
			if _, known := depths[m.Tip]; !known {
				// mark the tip as searched, so that the depth of a transaction that is not on its branch is 0, and not unknown;
				// conflicts on that branch make no difference here
				s.tips[m.Tip] = true
				depths[m.Tip] = s.depth(a.d.loop.node, m.Tip)
			}
		}
	})
	if err != nil {
		return err
	}
	p := replay(moves, since, append(a.d.census.countedPeers(), node.Self), depths)
	p.updateDepthTimes(0, v.rows) // remove the depths that the transaction no longer has
	v.out.Reached = p.milestonesSince(since)
	return nil
}

// tipChangesSinceTx returns when a transaction arrived, or 0 if that is unknown. It also returns the tip changes since
// that time, and up to mostBack earlier ones.
func (c *timeline) tipChangesSinceTx(id chain.Hash) (since chain.Time, moves []moveRecord) {
	c.mu.Lock()
	defer c.mu.Unlock()
	since, known := c.txArrivalTime(id)
	if !known {
		return 0, nil
	}
	list := c.moves.list
	first, _ := slices.BinarySearchFunc(list, since, func(m moveRecord, at chain.Time) int { return cmp.Compare(m.At, at) })
	tips := map[chain.Hash]bool{}
	end := first
	for end < len(list) && len(tips) <= mostReplays {
		tips[list[end].Tip] = true
		end++
	}
	return since, slices.Clone(list[max(0, first-mostBack):end])
}

// progress contains the time at which a transaction reached each depth on all nodes, and on more than half of them.
// The time is 0 if the transaction does not have that depth now.
type progress struct{ all, quorum [milestones + 1]chain.Time }

// updateDepthTimes updates the progress. Its arguments are a time, and the transaction's depth on each node at that
// time. If the time is 0, it only removes the times of lost depths. A depth is lost when a node switches to another
// branch, but not when a node stops reporting its tip.
func (p *progress) updateDepthTimes(at chain.Time, rows []converge.Row) {
	for d := int64(1); d <= milestones; d++ {
		lost := slices.ContainsFunc(rows, func(r converge.Row) bool { return r.Depth.Known && r.Depth.N < d })
		updateTime(&p.all[d], at, converge.Agreed(rows, d, converge.All).Yes, lost)
		updateTime(&p.quorum[d], at, converge.Agreed(rows, d, converge.Quorum).Yes, lost)
	}
}

func updateTime(when *chain.Time, at chain.Time, reached, lost bool) {
	switch {
	case reached && *when == 0:
		*when = at
	case !reached && lost:
		*when = 0
	}
}

// milestonesSince returns the milestones. since is the time at which the transaction arrived, and the times of the
// milestones are relative to it.
func (p *progress) milestonesSince(since chain.Time) (list []rpc.Milestone) {
	for d := 1; d <= milestones && p.all[d]+p.quorum[d] > 0; d++ {
		list = append(list, rpc.Milestone{Depth: d, All: secondsAfter(p.all[d], since), Quorum: secondsAfter(p.quorum[d], since)})
	}
	return list
}

// replay determines from recorded tip changes when a transaction reached each depth.
func replay(moves []moveRecord, since chain.Time, who []node.Peer, depths map[chain.Hash]converge.Depth) *progress {
	p := &progress{}
	follows := map[node.Peer]chain.Hash{}
	for i, m := range moves {
		follows[m.Who] = m.Tip
		if m.At < since || i+1 < len(moves) && moves[i+1].At == m.At {
			continue
		}
		rows := make([]converge.Row, len(who))
		for j, name := range who {
			rows[j] = converge.Row{Fresh: true, Depth: depths[follows[name]]}
		}
		p.updateDepthTimes(m.At, rows)
	}
	return p
}

func secondsAfter(at, since chain.Time) *rpc.Seconds {
	if at == 0 {
		return nil
	}
	return new(seconds(at - since))
}
