package daemon

import (
	"slices"
	"time"

	"cairn/chain"
	"cairn/daemon/recorder"
	"cairn/mempool"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

const (
	newsDelay = 20 * time.Millisecond // how long to wait for further events, so that they are published together
	maxNews   = 500                   // maximum number of blocks that are published at a time; also applies to mempool changes
	maxWalk   = 10_000                // maximum number of blocks to go back in search of the last published tip
)

// eventPublisher converts new entries in the node's journals to events. Only its own goroutine accesses its fields,
// directly or in functions that run in the event loop.
type eventPublisher struct {
	tip     chain.Hash // tip of the best chain after the last published event
	reorgs  uint64     // number of the next reorganisation to publish
	changes uint64     // number of the next mempool change to publish
	claims  map[node.Peer]chain.Hash
	lived   []node.Reorg // new reorganisations that nextEvents found in its last call
	record  *recorder.Recorder

	finality []rpc.Event // changes of finality that are not published yet; owned by the event loop
}

func newEventPublisher(n *node.Node) eventPublisher {
	_, next := n.Reorgs(0)
	return eventPublisher{tip: n.Best().ID, reorgs: next, changes: n.Mempool().Seq(), claims: map[node.Peer]chain.Hash{}}
}

// publishEvents sends the node's events to all clients of /events.
func (d *Daemon) publishEvents() {
	for d.awaitSignal(d.eventsPending, newsDelay) {
		var list []rpc.Event
		var more bool
		var at chain.Time
		var gone, fresh []reorgRecord
		updateCensus := d.census.prepareUpdate()
		err := d.loop.callAndWait(d.life, func(now chain.Time) {
			at = now
			claims := updateCensus(now)
			list, more = d.events.nextEvents(d.loop.node, claims)
			d.timeline.recordChanges(now, d.loop.node, claims, d.census.all.Counted())
			gone, fresh = d.reorgs.addNew(d.events.lived)
		})
		if err != nil {
			return
		}
		for _, r := range d.events.lived {
			d.logReorg(&r)
		}
		d.timeline.recordPaymentArrivals(at, list)
		d.writeReorgs(gone, fresh)
		d.counters.countEvents(list)
		d.feed.Tell(list...)
		if more {
			signal(d.eventsPending)
		}
	}
}

func (d *Daemon) logReorg(r *node.Reorg) {
	d.log.Info("switched to another branch", "undone", r.Depth(), "applied", r.Length(), "above", r.Fork.Height)
	if r.NoRoom > 0 {
		d.log.Warn("the old branch had more payments than the node can keep: `cairn wallet history` shows which of yours are undone",
			"dropped", r.NoRoom)
	}
}

// nextEvents returns the new events, and reports whether there are more for a later call. Events for blocks precede
// those for finality and the mempool, which refer to these blocks. If there are too many blocks for one call, the other
// events follow in a later one.
func (h *eventPublisher) nextEvents(n *node.Node, claims []node.Claim) (list []rpc.Event, more bool) {
	list = h.reorgEvents(n, list)
	list, more = h.blockEvents(n, list)
	if more {
		return list, true
	}
	list, h.finality = append(list, h.finality...), nil
	changes, next, gap := n.Mempool().Since(h.changes, maxNews)
	h.changes = next
	if gap {
		list = append(list, gapOf("the mempool changed faster than its events could be published: read it again"))
	}
	for _, c := range changes {
		list = append(list, changeOf(c))
		h.record.Pool(&c, n.Mempool().Tx)
	}
	return h.tipEvents(claims, list), next < n.Mempool().Seq()
}

func gapOf(why string) rpc.Event {
	return rpc.Event{Name: rpc.EventGap, Value: rpc.GapEvent{Why: why}}
}

// reorgEvents adds events for new reorganisations. Each of them is preceded by events for the blocks that were
// connected or disconnected up to then. If the blocks since the last published event are no longer known, reorgEvents
// adds only the reorganisation, and blockEvents adds the events for blocks.
func (h *eventPublisher) reorgEvents(n *node.Node, list []rpc.Event) []rpc.Event {
	reorgs, next := n.Reorgs(h.reorgs)
	h.reorgs, h.lived = next, reorgs
	for _, r := range reorgs {
		if len(r.Undone) < r.Depth() || len(r.Applied) < r.Length() {
			list = append(list, gapOf("a reorganisation replaced too many blocks to list: read the chain again"))
			h.tip = r.To.ID
		} else if way, ok := h.blocksSinceLastTip(n, r.From.ID); ok {
			list = blockEvents(n, list, rpc.EventConnected, way)
			list = blockEvents(n, list, rpc.EventDisconnected, r.Undone)
			list = blockEvents(n, list, rpc.EventConnected, r.Applied)
			h.tip = r.To.ID
		}
		list = append(list, rpc.Event{Name: rpc.EventReorg, Value: reorgOf(r)})
	}
	return list
}

// blocksSinceLastTip returns the blocks after the last published tip, up to and including the given block, oldest
// first. If the published tip is not an ancestor of that block, or is too far back, ok is false.
func (h *eventPublisher) blocksSinceLastTip(n *node.Node, to chain.Hash) (way []chain.Hash, ok bool) {
	for at := to; len(way) < maxWalk; {
		if at == h.tip {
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
func (h *eventPublisher) blockEvents(n *node.Node, list []rpc.Event) ([]rpc.Event, bool) {
	if h.tip == n.Best().ID {
		return list, false
	}
	move, err := n.Since(h.tip, maxNews)
	if err != nil {
		h.tip = n.Best().ID
		return append(list, gapOf("the blocks between the last event and the best chain are no longer known: read it again")), false
	}
	list = blockEvents(n, list, rpc.EventDisconnected, move.Undone)
	list = blockEvents(n, list, rpc.EventConnected, move.Applied)
	h.tip = move.Tip.ID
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
func (h *eventPublisher) tipEvents(claims []node.Claim, list []rpc.Event) []rpc.Event {
	for _, c := range claims {
		if h.claims[c.Peer] != c.ID {
			h.claims[c.Peer] = c.ID
			list = append(list, rpc.Event{Name: rpc.EventTip, Value: rpc.TipEvent{Peer: p2p.Name(c.Peer), ID: c.ID, Height: c.Height}})
		}
	}
	if len(h.claims) > len(claims) { // some claims have expired
		clear(h.claims)
		for _, c := range claims {
			h.claims[c.Peer] = c.ID
		}
	}
	return list
}

func reorgOf(r node.Reorg) rpc.ReorgEvent {
	e := rpc.ReorgEvent{
		Depth: r.Depth(), Ancestor: rpc.BlockName{ID: r.Fork.ID, Height: r.Fork.Height},
		Undone: r.Undone, Applied: r.Applied,
	}
	if e.Applied == nil {
		// not nil, so that it becomes [] in JSON; it is empty if the operator invalidated a branch and no blocks replaced it
		e.Applied = []chain.Hash{}
	}
	e.Txs = fatesOf(r.Fates[:min(len(r.Fates), rpc.MaxFates)])
	e.More = r.OmittedFates + len(r.Fates) - len(e.Txs)
	return e
}

func fatesOf(fates []mempool.Fate) []rpc.TxFate {
	list := []rpc.TxFate{}
	for _, f := range fates {
		fate := rpc.TxFate{ID: f.Tx.ID(), Fate: string(f.Reason), By: hashOrNil(f.By), Block: hashOrNil(f.Block)}
		if f.Why != nil {
			fate.Why = f.Why.Error()
		}
		list = append(list, fate)
	}
	return list
}

func changeOf(c mempool.Change) rpc.Event {
	name := rpc.EventRemoved
	if c.Reason == mempool.Added || c.Reason == mempool.Returned {
		name = rpc.EventAccepted
	}
	return rpc.Event{Name: name, Value: rpc.TxEvent{
		ID: c.ID, Size: c.Bytes, Fee: rpc.Amount(c.Fee), Reason: string(c.Reason), By: hashOrNil(c.By), Block: hashOrNil(c.Block),
	}}
}

// hashOrNil returns a pointer to id, or nil if id is zero.
func hashOrNil(id chain.Hash) *chain.Hash {
	if id == (chain.Hash{}) {
		return nil
	}
	return &id
}
