package sim

import (
	"fmt"

	"cairn/chain"
)

// trackOrphan handles a block that arrived before its parent. In runs of Check, it makes sure that the node
// connects the block once the parent has arrived.
func (h *host) trackOrphan(block chain.Header) {
	if h.n.tear == nil {
		return
	}
	if h.orphans == nil {
		h.orphans = map[chain.Hash]int32{}
	}
	if h.orphans[block.Prev] == h.life {
		h.n.chains++
	}
	h.orphans[block.ID()] = h.life
	h.checkOrphanConnects(block, false)
}

// checkOrphanConnects checks that the node connects an orphan block in time: within a second after the parent has
// arrived and the orphan's timestamp has passed. due is true if both conditions were already met one second ago.
func (h *host) checkOrphanConnects(block chain.Header, due bool) {
	life := h.life
	h.n.scheduleAfter(1000, func() {
		if h.life != life || !h.up {
			return
		}
		if _, here := h.node.Entry(block.ID()); here {
			return
		}
		parent, here := h.node.Entry(block.Prev)
		switch {
		case h.paused || !here || int64(block.Time) > h.now().Seconds():
			h.checkOrphanConnects(block, false)
		case !due:
			h.checkOrphanConnects(block, true)
		case parent.State.Height+3 >= h.disk.tip.height(): // a node may ignore an orphan block whose parent is more than 3 blocks below its tip
			h.n.skipped = append(h.n.skipped, fmt.Sprintf("%s forgot block %s, which came before its parent", h.Name, block.ID().Short()))
		}
	})
}
