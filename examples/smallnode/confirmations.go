package main

import (
	"fmt"
	"log"
)

// confirmations returns how deep a block is in the chain that ends at tip: 1 if it is the tip, 2 if it has one block on
// top, and so on. A payment has the confirmations of its block.
//
// To undo the block, a rival branch must outdo the work of all these blocks. That often happens to one confirmation,
// when two miners find a block at once. It hardly ever happens to six, unless the network was split, or an attacker has
// a large share of the mining. So no payment is ever certain, but each new block makes it safer.
func confirmations(b, tip *block) uint64 {
	return tip.Height - b.Height + 1
}

// usualDepth is the number of confirmations that a payee usually waits for.
const usualDepth = 6

// logNewTip logs how the best chain has changed since the last call. It is not part of addBlock, so that a sync of many
// blocks can call it only once, at its end.
func (n *node) logNewTip() {
	n.mu.Lock()
	defer n.mu.Unlock()
	oldTip, tip := n.loggedTip, n.tree.tip()
	if tip == oldTip {
		return
	}
	n.loggedTip = tip

	// If the old tip has left the best chain, the blocks of its branch have lost their confirmations.
	fork, undone := n.tree.branchTo(oldTip)
	if len(undone) > 0 {
		log.Printf("fork after block %d: the old branch, up to block %d, is undone", fork.Height, oldTip.Height)
	}
	for _, b := range undone {
		if len(b.payments) > 0 {
			log.Printf("  %s: confirmations drop from %d to 0", describe(b), confirmations(b, oldTip))
		}
	}

	log.Printf("the tip is block %d %s", tip.Height, tip.ID.Short())
	for b := tip; b != nil && confirmations(b, tip) <= usualDepth; b = b.parent {
		if len(b.payments) > 0 {
			log.Printf("  %s: confirmations %d", describe(b), confirmations(b, tip))
		}
	}
}

// describe names a block that has payments. Like cairn, it shows the last eight digits of a payment's id.
func describe(b *block) string {
	text := fmt.Sprintf("block %d with payment %s", b.Height, b.payments[0].ID().Short())
	if others := len(b.payments) - 1; others > 0 {
		text += fmt.Sprintf(" and %d more", others)
	}
	return text
}
