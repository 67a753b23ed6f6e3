package daemon

import (
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/reorglog"
	"cairn/daemon/internal/rpcvalue"
	"cairn/daemon/internal/timeline"
	"cairn/mempool"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

// Timeline returns the blocks, payments and tip changes that were recorded since an earlier call, which returned the
// given cursor.
func (r nodeBackend) Timeline(cursor string) (rpc.Timeline, error) {
	t, err := r.timelineSince(cursor, true)
	t.Conflicts = nil
	return t, err
}

// timelineSince adds the time and the labels to the result of timeline.Timeline.Since.
func (r nodeBackend) timelineSince(cursor string, needsAllTxs bool) (rpc.Timeline, error) {
	now := r.d.now()
	t, err := r.d.timeline.Since(cursor, needsAllTxs, r.listNodes, r.d.loop)
	t.Now = int64(now)
	if t.Whole {
		t.Labels = r.d.cfg.Labels
	}
	return t, err
}

func (r nodeBackend) listNodes(moved map[node.Peer]bool) ([]rpc.TimelineNode, error) {
	self := rpc.TimelineNode{ID: p2p.Name(r.d.net.ID()), Agent: r.d.cfg.Network.Agent, Connected: true, Counted: true}
	self.Hashrate = r.d.statedHashRate()
	others, err := r.d.census.TimelineNodes(moved)
	return append([]rpc.TimelineNode{self}, others...), err
}

// AddressLabels returns the labels of addresses, by address.
func (r nodeBackend) AddressLabels() map[string]rpc.Label {
	if r.d.cfg.AllLabels == nil {
		return nil
	}
	return r.d.cfg.AllLabels()
}

// Depths returns how deep a transaction is buried below each of the given tips. These may include tips that no node
// follows any more.
func (r nodeBackend) Depths(id chain.Hash, tips []chain.Hash) (rpc.TxDepths, error) {
	now, err := r.d.cfg.Store.Reader()
	if err != nil {
		return rpc.TxDepths{}, err
	}
	defer now.Close()
	s, err := r.d.conflicts.Find(now, id, tips...)
	if err != nil {
		return rpc.TxDepths{}, err
	}
	out := rpc.TxDepths{ID: id, Blocks: s.Where.Blocks, Depths: make([]*int64, len(tips))}
	err = r.d.loop.Look(func(v eventloop.View) {
		for i, tip := range tips {
			d := s.Depth(v.Chain(), tip)
			out.Depths[i] = number(d)
			if d.Known && d.N == converge.Off {
				out.Conflict = rpcvalue.HashOrNil(d.By)
			}
		}
	})
	at, _ := r.d.timeline.TxArrival(id)
	out.Seen = int64(at)
	return out, err
}

// ReorgRecords returns the recorded reorganisations, newest first.
func (r nodeBackend) ReorgRecords() []rpc.ReorgRecord {
	past, err := r.d.reorgs.Records()
	r.report(err)
	slices.Reverse(past)
	return past
}

// Past returns when a block or transaction first arrived, and from which peer. If a transaction left the mempool,
// Past also returns the reason. If a block is invalid, Past says so.
func (r nodeBackend) Past(id chain.Hash) (p rpc.Past) {
	r.look(func(v eventloop.View) {
		n := v.Chain()
		p.Invalid = n.Invalid(id)
		if s, ok := n.Sight(id); ok && s.Time > r.d.loadedAt {
			p.Seen = sighting(s)
		}
		if f, ok := v.Pool().Fate(id); ok {
			p.Left = &rpc.StoryFate{At: int64(f.Time), TxFate: reorglog.Fates([]mempool.Fate{f})[0]}
		}
	})
	if p.Seen != nil {
		return p
	}
	if at, ok := r.d.timeline.TxArrival(id); ok { // the transaction arrived in a block, so no peer is recorded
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

// addDepthMilestones determines when the transaction reached each depth on all nodes, and on more than half of them. If
// a reorganisation has reduced the depth again, the time is omitted.
func (a nodeBackend) addDepthMilestones(s *conflicts.Search, id chain.Hash, report *depthReport) error {
	since, moves := a.d.timeline.TipChangesSinceTx(id)
	if since == 0 {
		return nil
	}
	report.out.Seen, report.out.SinceSeen = new(int64(since)), rpcvalue.Seconds(a.d.now()-since)
	depths := map[chain.Hash]converge.Depth{{}: {}}
	err := a.d.loop.Look(func(v eventloop.View) {
		for _, m := range moves {
			if _, known := depths[m.Tip]; !known {
				depths[m.Tip] = s.Confirmations(v.Chain(), m.Tip)
			}
		}
	})
	if err != nil {
		return err
	}
	counted, err := a.d.census.CountedPeers()
	report.out.Reached = timeline.Milestones(since, moves, append(counted, node.Self), depths, report.rows)
	return err
}
