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
	"cairn/node"
	"cairn/node/mempool"
	"cairn/p2p"
	"cairn/rpc"
)

// Timeline returns the blocks, payments and tip changes that were recorded since an earlier call, which returned the
// given cursor.
func (nb nodeBackend) Timeline(cursor string, txs int) (rpc.Timeline, error) {
	if txs != rpc.AllTxs {
		return nb.limitedTimeline(cursor, txs)
	}
	t, err := nb.timelineSince(cursor, true)
	t.Conflicts = nil
	return t, err
}

// timelineSince adds the time and the labels to the result of timeline.Timeline.Since.
func (nb nodeBackend) timelineSince(cursor string, needsAllTxs bool) (rpc.Timeline, error) {
	now := nb.d.now()
	t, err := nb.d.timeline.Since(cursor, needsAllTxs, nb.listNodes, nb.d.loop)
	t.Now = int64(now)
	if t.Whole {
		t.Labels = nb.d.cfg.Labels
	}
	return t, err
}

func (nb nodeBackend) listNodes(moved map[node.Peer]bool) ([]rpc.TimelineNode, error) {
	self := rpc.TimelineNode{ID: p2p.Name(nb.d.net.ID()), Agent: nb.d.cfg.Network.Agent, Connected: true, Counted: true}
	self.Hashrate = nb.d.statedHashRate()
	others, err := nb.d.census.TimelineNodes(moved)
	return append([]rpc.TimelineNode{self}, others...), err
}

// AddressLabels returns the labels of addresses, by address.
func (nb nodeBackend) AddressLabels() map[string]rpc.Label {
	if nb.d.cfg.AllLabels == nil {
		return nil
	}
	return nb.d.cfg.AllLabels()
}

// Depths returns how deep a transaction is buried below each of the given tips. These may include tips that no node
// follows any more.
func (nb nodeBackend) Depths(id chain.Hash, tips []chain.Hash) (rpc.TxDepths, error) {
	now, err := nb.d.cfg.Store.Reader()
	if err != nil {
		return rpc.TxDepths{}, err
	}
	defer now.Close()
	s, err := nb.d.conflicts.Find(now, id, tips...)
	if err != nil {
		return rpc.TxDepths{}, err
	}
	out := rpc.TxDepths{ID: id, Blocks: s.Where.Blocks, Depths: make([]*int64, len(tips))}
	err = nb.d.loop.Look(func(v eventloop.View) {
		for i, tip := range tips {
			d := s.Depth(v.Chain(), tip)
			out.Depths[i] = number(d)
			if d.Known && d.N == converge.Off {
				out.Conflict = rpcvalue.HashOrNil(d.By)
			}
		}
	})
	at, _ := nb.d.timeline.TxArrival(id)
	out.Seen = int64(at)
	return out, err
}

// ReorgRecords returns the recorded reorganisations, newest first.
func (nb nodeBackend) ReorgRecords() []rpc.ReorgRecord {
	past, err := nb.d.reorgs.Records()
	nb.report(err)
	slices.Reverse(past)
	return past
}

// Past returns when a block or transaction first arrived, and from which peer. If a transaction left the mempool,
// Past also returns the reason. If a block is invalid, Past says so.
func (nb nodeBackend) Past(id chain.Hash) (p rpc.Past) {
	nb.look(func(v eventloop.View) {
		n := v.Chain()
		p.Invalid = n.Invalid(id)
		if s, ok := n.Sight(id); ok && s.Time > nb.d.loadedAt {
			p.Seen = sighting(s)
		}
		if f, ok := v.Pool().Fate(id); ok {
			p.Left = &rpc.StoryFate{At: int64(f.Time), TxFate: reorglog.Fates([]mempool.Fate{f})[0]}
		}
	})
	if p.Seen != nil {
		return p
	}
	if at, ok := nb.d.timeline.TxArrival(id); ok { // the transaction arrived in a block, so no peer is recorded
		p.Seen = &rpc.Sighting{At: int64(at)}
	}
	return p
}

// IDsInMemory implements rpc.Observer.
func (nb nodeBackend) IDsInMemory(match func(chain.Hash) bool) (ids []chain.Hash) {
	nb.look(func(v eventloop.View) {
		v.Chain().EachID(func(id chain.Hash) {
			if match(id) {
				ids = append(ids, id)
			}
		})
	})
	return ids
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
func (nb nodeBackend) addDepthMilestones(s *conflicts.Search, id chain.Hash, report *depthReport) error {
	since, moves := nb.d.timeline.TipChangesSinceTx(id)
	if since == 0 {
		return nil
	}
	report.out.Seen, report.out.SinceSeen = new(int64(since)), rpcvalue.Seconds(nb.d.now()-since)
	depths := map[chain.Hash]converge.Depth{{}: {}}
	err := nb.d.loop.Look(func(v eventloop.View) {
		for _, m := range moves {
			if _, known := depths[m.Tip]; !known {
				depths[m.Tip] = s.Confirmations(v.Chain(), m.Tip)
			}
		}
	})
	if err != nil {
		return err
	}
	counted, err := nb.d.census.CountedPeers()
	report.out.Reached = timeline.Milestones(since, moves, append(counted, node.Self), depths, report.rows)
	return err
}
