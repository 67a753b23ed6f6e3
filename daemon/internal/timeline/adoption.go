package timeline

import (
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
)

// recordAdoptions records which blocks of this node's best chain have now been adopted by more than half of the nodes,
// or by all of them.
func (tl *Timeline) recordAdoptions(now chain.Time, n eventloop.Chain, counted []node.Peer, tips map[node.Peer]chain.Hash) {
	best := n.Best()
	shared := []uint64{best.Height} // for each node that counts towards agreement, the height up to which its chain is the same as ours
	known := map[chain.Hash]uint64{}
	for _, who := range counted {
		shared = append(shared, converge.SharedHeight(n, best, tips[who], known))
	}
	slices.Sort(shared)
	slices.Reverse(shared)
	tl.markAdoptedUpTo(n, best.ID, shared[len(shared)/2], func(b *blockRecord) *chain.Time { return &b.Quorum }, now)
	tl.markAdoptedUpTo(n, best.ID, shared[len(shared)-1], func(b *blockRecord) *chain.Time { return &b.All }, now)
}

// markAdoptedUpTo records that more than half of the nodes, or all of them, have adopted the block at the given height.
// They have then adopted its ancestors as well. The given function selects the field for the time:
// Quorum or All. markAdoptedUpTo stops at the first block that already has a time in this field.
func (tl *Timeline) markAdoptedUpTo(
	n eventloop.Chain, best chain.Hash, height uint64, when func(*blockRecord) *chain.Time, now chain.Time,
) {
	id, ok := n.Ancestor(best, height)
	for ok {
		b := tl.blockRecord(id)
		if b == nil {
			return
		}
		t := when(b)
		if *t != 0 {
			return
		}
		*t = now
		if b.Seen != 0 {
			tl.agree(t == &b.Quorum, now-b.Seen)
		}
		id = b.Prev
	}
}
