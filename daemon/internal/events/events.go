package events

import (
	"slices"

	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/reorglog"
	"cairn/daemon/internal/rpcvalue"
	"cairn/daemon/recorder"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/p2p"
	"cairn/p2p/netsync"
	"cairn/rpc"
)

const (
	maxNews = 500    // maximum number of blocks that are published at a time; also applies to mempool changes
	maxWalk = 10_000 // maximum number of blocks to go back in search of the last published tip
)

// A Cursor remembers how far the events have been published.
type Cursor struct {
	tip     chain.Hash // tip of the best chain after the last published event
	changes uint64     // number of the next mempool change to publish
	claims  map[node.Peer]chain.Hash
	record  *recorder.Recorder

	finality []rpc.Event // changes of finality that are not published yet
}

// NewCursor returns a cursor at the node's present state. It writes changes of the mempool to record, which may be nil.
func NewCursor(v eventloop.View, record *recorder.Recorder) *Cursor {
	return &Cursor{tip: v.Chain().Best().ID, changes: v.Pool().Seq(), claims: map[node.Peer]chain.Hash{}, record: record}
}

// AddFinality queues a change of finality, for which the node has no journal.
func (cur *Cursor) AddFinality(_ eventloop.View, a netsync.FinalityChanged) {
	cur.finality = append(cur.finality, rpc.Event{Name: rpc.EventFinality, Value: rpc.FinalityEvent{
		Kind: a.Kind, ID: rpcvalue.HashOrNil(a.Block), Height: a.Height, Validator: a.Validator, Why: a.Why,
	}})
}

// Next returns the new events, and reports whether there are more for a later call. Events for blocks precede
// those for finality and the mempool, which refer to these blocks. If there are too many blocks for one call, the other
// events follow in a later one.
func (cur *Cursor) Next(t eventloop.Turn, reorgs []node.Reorg, claims []node.Claim) (list []rpc.Event, more bool) {
	n := t.Node()
	list = cur.reorgEvents(n, reorgs)
	list, more = cur.blockEvents(n, list)
	if more {
		return list, true
	}
	list, cur.finality = append(list, cur.finality...), nil
	changes, next, gap := n.Mempool().Since(cur.changes, maxNews)
	cur.changes = next
	if gap {
		list = append(list, gapOf("the mempool changed faster than its events could be published: read it again"))
	}
	for _, c := range changes {
		list = append(list, changeOf(c))
		cur.record.Pool(&c, n.Mempool().Tx)
	}
	return cur.tipEvents(claims, list), next < n.Mempool().Seq()
}

func gapOf(why string) rpc.Event {
	return rpc.Event{Name: rpc.EventGap, Value: rpc.GapEvent{Why: why}}
}

// reorgEvents adds events for new reorganisations. Each of them is preceded by events for the blocks that were
// connected or disconnected up to then. If the blocks since the last published event are no longer known, reorgEvents
// adds only the reorganisation, and blockEvents adds the events for blocks.
func (cur *Cursor) reorgEvents(n *node.Node, reorgs []node.Reorg) (list []rpc.Event) {
	for _, r := range reorgs {
		if len(r.Undone) < r.Depth() || len(r.Applied) < r.Length() {
			list = append(list, gapOf("a reorganisation replaced too many blocks to list: read the chain again"))
			cur.tip = r.To.ID
		} else if way, ok := cur.blocksSinceLastTip(n, r.From.ID); ok {
			list = blockEvents(n, list, rpc.EventConnected, way)
			list = blockEvents(n, list, rpc.EventDisconnected, r.Undone)
			list = blockEvents(n, list, rpc.EventConnected, r.Applied)
			cur.tip = r.To.ID
		}
		list = append(list, rpc.Event{Name: rpc.EventReorg, Value: reorglog.Event(r)})
	}
	return list
}

// blocksSinceLastTip returns the blocks after the last published tip, up to and including the given block, oldest
// first. If the published tip is not an ancestor of that block, or is too far back, ok is false.
func (cur *Cursor) blocksSinceLastTip(n *node.Node, to chain.Hash) (way []chain.Hash, ok bool) {
	for at := to; len(way) < maxWalk; {
		if at == cur.tip {
			slices.Reverse(way)
			return way, true
		}
		e, ok := n.Entry(at)
		if !ok || e.State.Height == 0 {
			return nil, false
		}
		way, at = append(way, at), e.Header.Prev
	}
	return nil, false
}

// blockEvents adds events for the blocks that were disconnected or connected since the last published event.
func (cur *Cursor) blockEvents(n *node.Node, list []rpc.Event) ([]rpc.Event, bool) {
	if cur.tip == n.Best().ID {
		return list, false
	}
	move, err := n.Since(cur.tip, maxNews)
	if err != nil {
		cur.tip = n.Best().ID
		return append(list, gapOf("the blocks between the last event and the best chain are no longer known: read it again")), false
	}
	list = blockEvents(n, list, rpc.EventDisconnected, move.Undone)
	list = blockEvents(n, list, rpc.EventConnected, move.Applied)
	cur.tip = move.Tip.ID
	return list, move.More
}

func blockEvents(n *node.Node, list []rpc.Event, name string, ids []chain.Hash) []rpc.Event {
	for _, id := range ids {
		if e, ok := n.Entry(id); ok {
			list = append(list,
				rpc.Event{Name: name, Value: rpc.BlockEvent{ID: id, Height: e.State.Height, Prev: e.Header.Prev, Time: e.State.Time}})
		}
	}
	return list
}

// tipEvents adds an event for each peer whose claimed tip has changed since the last call.
func (cur *Cursor) tipEvents(claims []node.Claim, list []rpc.Event) []rpc.Event {
	for _, c := range claims {
		if cur.claims[c.Peer] != c.ID {
			cur.claims[c.Peer] = c.ID
			list = append(list, rpc.Event{Name: rpc.EventTip, Value: rpc.TipEvent{Peer: p2p.Name(c.Peer), ID: c.ID, Height: c.Height}})
		}
	}
	if len(cur.claims) > len(claims) { // some claims have expired
		clear(cur.claims)
		for _, c := range claims {
			cur.claims[c.Peer] = c.ID
		}
	}
	return list
}

func changeOf(c mempool.Change) rpc.Event {
	name := rpc.EventRemoved
	if c.Reason == mempool.Added || c.Reason == mempool.Returned {
		name = rpc.EventAccepted
	}
	return rpc.Event{Name: name, Value: rpc.TxEvent{
		ID: c.ID, Size: c.Bytes, Fee: rpc.Amount(c.Fee), Reason: string(c.Reason),
		By: rpcvalue.HashOrNil(c.By), Block: rpcvalue.HashOrNil(c.Block),
	}}
}
