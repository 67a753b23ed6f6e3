package timeline

import (
	"fmt"
	"maps"

	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/rpcvalue"
	"cairn/node"
	"cairn/rpc"
)

// timelineCursor contains the sequence numbers of the next records that a client gets.
type timelineCursor struct{ blocks, moves, txs, conflicts uint64 }

// cursorFormat follows the timeline's life in the text of a cursor.
const cursorFormat = ".%d.%d.%d.%d"

// parseCursor returns the position of a cursor. If the cursor is invalid, or the client has missed records that it
// needs, whole is true, and the position is that of the oldest records. The caller must hold mu.
func (tl *Timeline) parseCursor(text string, needsAllTxs bool) (at timelineCursor, whole bool) {
	_, err := fmt.Sscanf(text, tl.life+cursorFormat, &at.blocks, &at.moves, &at.txs, &at.conflicts)
	missedTxs := needsAllTxs && !tl.txs.hasAllFrom(at.txs)
	if err != nil || missedTxs || !tl.blocks.hasAllFrom(at.blocks) || !tl.moves.hasAllFrom(at.moves) {
		return timelineCursor{tl.blocks.first, tl.moves.first, tl.txs.first, tl.conflicts.first}, true
	}
	return at, false
}

// A NodeLister describes this node, followed by the members of the census, and by the rest of the given nodes.
type NodeLister func(moved map[node.Peer]bool) ([]rpc.TimelineNode, error)

// Since returns all records since a cursor. If needsAllTxs is false, it counts the payments that are no longer
// recorded as omitted, instead of returning the whole timeline.
func (tl *Timeline) Since(cursor string, needsAllTxs bool, nodes NodeLister, loop *eventloop.Loop) (t rpc.Timeline, err error) {
	tl.mu.Lock()
	tl.recordQueuedTxs()
	from, whole := tl.parseCursor(cursor, needsAllTxs)
	t.Cursor = fmt.Sprintf(tl.life+cursorFormat, tl.blocks.nextSeq(), tl.moves.nextSeq(), tl.txs.nextSeq(), tl.conflicts.nextSeq())
	t.Whole, t.First, t.Omitted = whole, from.blocks, int(tl.txs.first-min(from.txs, tl.txs.first))
	t.Conflicts = tl.conflicts.copyLatest(from.conflicts, keptConflicts)
	blocks, moves, txs := tl.blocks.copyFrom(from.blocks), tl.moves.copyFrom(from.moves), tl.txs.copyLatest(from.txs, keptTxs)
	tips := make([]int64, len(moves))
	for i, m := range moves {
		tips[i] = tl.blockSeq(m.Tip)
	}
	tipOf := maps.Clone(tl.tipOf)
	tl.mu.Unlock() // unlock early, because the event loop needs this lock, and the rest takes some time
	for _, n := range blocks {
		t.Blocks = append(t.Blocks, rpc.TimelineBlock{ID: n.ID, Prev: n.Prev, Height: n.Height, Time: n.Time, Seen: int64(n.Seen)})
	}
	for _, n := range txs {
		t.Txs = append(t.Txs, rpc.TimelineTx{ID: n.ID, Seen: int64(n.Seen)})
	}
	if err := addNodesWithMoves(&t, nodes, moves, tips); err != nil {
		return t, err
	}
	for i := range t.Nodes {
		_, t.Nodes[i].Heard = tipOf[rpcvalue.ParsePeerName(t.Nodes[i].ID)]
	}
	own := tipOf[node.Self]
	if unlinked := tl.unlinkedTips(own, t.Nodes, moves); len(unlinked) > 0 {
		t.Lineages, err = eventloop.Read(loop, func(v eventloop.View) []rpc.Lineage { return lineages(v.Chain(), own, unlinked) })
	}
	return t, err
}

// blockSeq returns the sequence number of a block, or −1 if the timeline does not contain the block. The caller must
// hold mu.
func (tl *Timeline) blockSeq(id chain.Hash) int64 {
	if number, known := tl.numbers[id]; known {
		return int64(number)
	}
	return -1
}

// addNodesWithMoves adds this node, the members of the census, all other nodes that have changed their tip, and these
// changes. For each change, tips contains the sequence number of the new tip.
func addNodesWithMoves(t *rpc.Timeline, nodes NodeLister, moves []Move, tips []int64) (err error) {
	moved := map[node.Peer]bool{}
	for _, m := range moves {
		moved[m.Who] = true
	}
	delete(moved, node.Self)
	if t.Nodes, err = nodes(moved); err != nil {
		return err
	}
	index := map[node.Peer]int{node.Self: 0}
	for i, n := range t.Nodes {
		index[rpcvalue.ParsePeerName(n.ID)] = i
	}
	for i, m := range moves {
		t.Moves = append(t.Moves, rpc.TimelineMove{int64(m.At), int64(index[m.Who]), tips[i]})
	}
	return nil
}
