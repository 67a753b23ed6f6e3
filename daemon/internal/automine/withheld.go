package automine

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// keyWithheld names the value that contains the ids of the withheld payments.
const keyWithheld = "daemon/withheld"

// withheld contains the ids of the payments that automatic blocks leave out.
type withheld idSet

// add withholds further payments. After a crash before the write, the next start mines them.
func (w withheld) add(s Store, ids []chain.Hash) error {
	if len(ids) == 0 {
		return nil
	}
	for _, id := range ids {
		w[id] = true
	}
	if err := saveIDs(s, keyWithheld, w); err != nil {
		return fmt.Errorf("record the dropped payments: %w", err)
	}
	return nil
}

// forgetSettled deletes the payments that the node no longer tries to confirm.
func (w withheld) forgetSettled(n *node.Node) {
	maps.DeleteFunc(w, func(id chain.Hash, _ bool) bool {
		_, kept := n.OwnTx(id)
		return !kept && !n.Mempool().Has(id)
	})
}

// leaveOut returns a template like b, without the withheld payments and their descendants.
func (w withheld) leaveOut(b *chain.Block, p *chain.Params, n *node.Node, pay chain.Address) *chain.Block {
	if len(w) == 0 {
		return b
	}
	var txs []chain.CheckedTx
	omitted, room := maps.Clone(w), node.TemplateRoom(p)
	spendsOmitted := func(in chain.Input) bool { return omitted[in.Prev.Tx] }
	for _, tx := range n.Mempool().Select(math.MaxInt) {
		if omitted[tx.ID()] || slices.ContainsFunc(tx.Tx().Inputs, spendsOmitted) || tx.Size() > room {
			omitted[tx.ID()] = true
			continue
		}
		txs, room = append(txs, tx), room-tx.Size()
	}
	return node.NewTemplate(p, n.Best(), b.Header.Time, rand.Uint64(), pay, txs)
}
