package sim

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// maxOpen is the number of blocks that a World keeps decoded if it packs old blocks. Reorganisations and nodes that
// synchronise can still use packed blocks, but must decode them each time.
const maxOpen = 256

// trackAndPackOldest adds a new block to the list of blocks that are not packed, and packs the oldest one if there are
// too many.
func (w *World) trackAndPackOldest(b *block) {
	w.open = append(w.open, b)
	if len(w.open) > maxOpen {
		w.packBlock(w.open[0])
		w.open[0] = nil // let the garbage collector free the block's contents
		w.open = w.open[1:]
	}
}

// packBlock replaces the contents of a block by their encoding, which needs about a fifth of the memory.
func (w *World) packBlock(b *block) {
	c := b.full
	if b.connected {
		for _, tx := range c.body.Txs() {
			delete(w.txs, tx.ID()) // paymentByID finds it in the block
		}
		w.coins.dropCoinReferences(b, c.step.Diff.Created)
	}
	b.raw, b.births, b.full = c.body.Raw(), birthsOf(c.step.Diff), nil
}

func birthsOf(d chain.Diff) []chain.Birth {
	births := make([]chain.Birth, len(d.Spent))
	for i := range births {
		births[i] = d.Spent[i].Birth()
	}
	return births
}

// contents returns the block's contents. If the block is packed, it decodes them.
func (b *block) contents() *contents {
	if b.full != nil {
		return b.full
	}
	body, err := chain.DecodeTrusted(b.id, b.raw)
	if err != nil {
		panic(fmt.Sprintf("packed block %s: %v", b.id.Short(), err)) // cannot happen, because packBlock encoded it
	}
	c := &contents{body: body, announcement: body.Announce()}
	if b.connected {
		d, err := body.Effect(b.births)
		if err != nil {
			panic(fmt.Sprintf("coins of packed block %s: %v", b.id.Short(), err))
		}
		c.setConnectStep(b, d)
	}
	return c
}

// setConnectStep sets the step that connects the block b, which changes the UTXO set by d.
func (c *contents) setConnectStep(b *block, d chain.Diff) {
	c.step = node.Step{Entries: []node.Entry{b.entry}, Bodies: []chain.CheckedBlock{c.body}, Tip: b.id, Diff: d}
}

// paymentByID returns a payment that any host has accepted.
func (w *World) paymentByID(id chain.Hash) chain.CheckedTx {
	if tx, known := w.txs[id]; known {
		return tx
	}
	txs := w.coins.creatingBlock(chain.OutPoint{Tx: id}).contents().body.Txs()
	return txs[slices.IndexFunc(txs, func(tx chain.CheckedTx) bool { return tx.ID() == id })]
}
