package timeline

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/daemon/internal/rpcvalue"
	"cairn/node"
	"cairn/rpc"
)

// Limits on the search for a transaction's milestones. A milestone is the time at which the transaction reached a
// certain depth on all nodes, or on more than half of them.
const (
	milestones  = 6
	mostReplays = 64 // maximum number of different tips to examine among those that nodes adopted after the transaction had arrived

	// maximum number of tip changes to examine from before the transaction's arrival, which show the tip of each node at
	// that time
	mostBack = 256
)

// TipChangesSinceTx returns when a transaction arrived, or 0 if that is unknown. It also returns the tip changes since
// that time, and up to mostBack earlier ones.
func (tl *Timeline) TipChangesSinceTx(id chain.Hash) (since chain.Time, moves []Move) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	since, known := tl.txArrivalTime(id)
	if !known {
		return 0, nil
	}
	list := tl.moves.list
	first, _ := slices.BinarySearchFunc(list, since, func(m Move, at chain.Time) int { return cmp.Compare(m.At, at) })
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

// Milestones determines from the results of TipChangesSinceTx when a transaction reached each depth on the given nodes.
// depths contains its depth below each tip. Depths that it no longer has in the current rows are omitted.
func Milestones(
	since chain.Time, moves []Move, who []node.Peer, depths map[chain.Hash]converge.Depth, current []converge.Row,
) []rpc.Milestone {
	p := &progress{}
	tipOf := map[node.Peer]chain.Hash{}
	for i, m := range moves {
		tipOf[m.Who] = m.Tip
		if m.At < since || i+1 < len(moves) && moves[i+1].At == m.At {
			continue
		}
		rows := make([]converge.Row, len(who))
		for j, name := range who {
			rows[j] = converge.Row{Fresh: true, Depth: depths[tipOf[name]]}
		}
		p.updateDepthTimes(m.At, rows)
	}
	p.updateDepthTimes(0, current)
	return p.milestonesSince(since)
}

func secondsAfter(at, since chain.Time) *rpc.Seconds {
	if at == 0 {
		return nil
	}
	return new(rpcvalue.Seconds(at - since))
}
