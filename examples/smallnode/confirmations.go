package main

import (
	"fmt"
	"log"
)

// confirmations returns how deep a block is in the chain that ends at tip: 1 if it is the tip, 2 if it has one block on
// top, and so on. A payment has the confirmations of its block.
//
// To undo the block, a rival branch must outdo the work of all these blocks. One confirmation can be lost by chance,
// when two miners find a block at the same time. Six are hardly ever lost, unless the network was split, or an attacker
// has a large share of the mining. So no payment is ever certain, but each new block makes it safer.
func confirmations(b, tip *block) uint64 {
	return tip.Height - b.Height + 1
}

// logNewTip logs how the best chain has changed since the last call. It is not part of addBlock, so that a sync of many
// blocks is logged as one change, without the history in between.
func (n *node) logNewTip() {
	n.mu.Lock()
	defer n.mu.Unlock()
	oldTip, tip := n.loggedTip, n.tree.tip()
	if tip == oldTip {
		return
	}
	if !n.tree.onBestChain(oldTip) {
		logLostConfirmations(n.tree, oldTip)
	}
	logConfirmations(tip)
	n.loggedTip = tip
}

// logConfirmations lets the user watch payments sink into the chain, down to the usual depth of six blocks.
func logConfirmations(tip *block) {
	log.Printf("the tip is block %d %s", tip.Height, tip.ID.Short())
	for b := tip; b != nil && confirmations(b, tip) <= 6; b = b.parent {
		if len(b.payments) > 0 {
			log.Printf("  %s: confirmations %d", describe(b), confirmations(b, tip))
		}
	}
}

// logLostConfirmations shows that confirmations belong to a branch: once another one wins, they are gone.
func logLostConfirmations(t *tree, oldTip *block) {
	fork, undone := t.branchTo(oldTip)
	log.Printf("fork after block %d: the old branch, up to block %d, is undone", fork.Height, oldTip.Height)
	for _, b := range undone {
		if len(b.payments) > 0 {
			log.Printf("  %s: confirmations drop from %d to 0", describe(b), confirmations(b, oldTip))
		}
	}
}

// describe names a block that has payments. It shows the last eight digits of an id, as the real node does.
func describe(b *block) string {
	text := fmt.Sprintf("block %d with payment %s", b.Height, b.payments[0].ID().Short())
	if others := len(b.payments) - 1; others > 0 {
		text += fmt.Sprintf(" and %d more", others)
	}
	return text
}
