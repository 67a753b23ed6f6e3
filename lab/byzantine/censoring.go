package byzantine

import (
	"slices"

	"cairn/chain"
	"cairn/converge/txstate"
	"cairn/node"
)

// censoring is the behaviour of a node that neither relays a victim's payments nor includes them in its blocks.
type censoring struct {
	honest
	victim Victim
}

func (c *censoring) censors(tx *chain.Tx) bool {
	return slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return slices.Contains(c.victim.Owns, in.Owner) })
}

// Tx ignores payments of the victim that arrive from peers, so that the node does not relay them.
func (c *censoring) Tx(now chain.Time, from node.Peer, tx chain.CheckedTx) (node.Outcome, error) {
	if from != node.Self && c.censors(tx.Tx()) {
		c.recordDeviation("did not relay a payment of its victim")
		return node.Outcome{Disposition: node.Ignore, Why: node.ErrFull}, nil
	}
	return c.Node.Tx(now, from, tx)
}

// Template returns a block template without the victim's payments, and without any payments that depend on them.
func (c *censoring) Template(now chain.Time, pay chain.Address) (*chain.Block, error) {
	b, err := c.Node.Template(now, pay)
	if err != nil || !slices.ContainsFunc(b.Txs, c.censors) {
		return b, err
	}
	c.recordDeviation("left a payment of its victim out of its block")
	left := map[chain.Hash]bool{}
	var kept []*chain.Tx
	var fees chain.Amount
	for _, tx := range b.Txs {
		if c.censors(tx) || slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return left[in.Prev.Tx] }) {
			left[tx.ID()] = true
			fees += txstate.Fee(tx)
			continue
		}
		kept = append(kept, tx)
	}
	b.Txs = kept
	b.Coinbase.Outputs[0].Value -= fees
	b.Header.Root, _ = chain.MerkleRoot(b.Leaves())
	return b, nil
}
