package rpc

import (
	"slices"

	"cairn/chain"
)

func changeMethods() []method {
	return []method{
		define("getchangedaddresses", "Returns the addresses whose coins may differ from those at an earlier tip: "+
			"the senders and recipients in the mempool, and in all blocks that lie between that tip and the current one. "+
			"The result is null if these contain too many inputs and outputs. A wallet then needs to query only these of its addresses.",
			getChangedAddresses,
			param{name: "blockhash", kind: id, doc: "id of the earlier tip, which may be on a side branch by now"},
			param{name: "limit", kind: number, optional: true, doc: "maximum number of inputs and outputs to read; default and maximum 100000"},
			param{
				name: "addresses", kind: addresses, optional: true,
				doc: "look up only these addresses in the mempool, whose size then does not matter",
			}),
	}
}

// maxChanges is the maximum number of inputs and outputs that getchangedaddresses reads.
const maxChanges = 100_000

// changes collects the addresses in inputs and outputs.
type changes struct {
	addresses map[chain.Address]bool
	left      int64 // number of inputs and outputs that may still be read; negative if the limit was exceeded
}

func getChangedAddresses(c *call) ([]string, error) {
	found := changes{map[chain.Address]bool{}, argOr(c, 1, int64(maxChanges))}
	if found.left < 0 || found.left > maxChanges {
		return nil, Errorf(InvalidParameter, "limit must be between 0 and %d", maxChanges)
	}
	// read the mempool before taking the snapshot: a transaction that is confirmed in between is then in the snapshot
	switch {
	case c.args[2] != nil:
		for _, a := range arg[[]chain.Address](c, 2) {
			if len(c.Node.PoolTxsOf(a)) > 0 {
				found.addresses[a] = true
			}
		}
	case int64(c.Node.PoolInfo().Count) > found.left:
		return nil, nil
	default:
		for _, e := range c.Node.PoolTxs() {
			found.addTxAddresses(e.Tx.Tx())
		}
	}
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	if err := found.addBlocksSinceTip(v, arg[chain.Hash](c, 0)); err != nil || found.left < 0 {
		return nil, err
	}
	texts := []string{}
	for a := range found.addresses {
		texts = append(texts, c.Params.FormatAddress(a))
	}
	slices.Sort(texts)
	return texts, nil
}

// addBlocksSinceTip adds the blocks on the path from an earlier tip to the current one, without their common ancestor.
func (c *changes) addBlocksSinceTip(v *view, since chain.Hash) error {
	earlier, err := v.blockEntryByID(since)
	if err != nil {
		return err
	}
	high, low := v.tip, earlier
	for high.State.ID != low.State.ID && c.left >= 0 {
		if high.State.Height < low.State.Height {
			high, low = low, high
		}
		if high.State.Height-low.State.Height > uint64(c.left) { // every block has an output
			c.left = -1
			return nil
		}
		b, err := v.body(high.State.ID)
		if err != nil {
			return err
		}
		c.addTxAddresses(&chain.Tx{Outputs: b.Block().Coinbase.Outputs})
		for _, tx := range b.Txs() {
			c.addTxAddresses(tx.Tx())
		}
		if high, err = v.Entry(high.Header.Prev); err != nil {
			return err
		}
	}
	return nil
}

func (c *changes) addTxAddresses(tx *chain.Tx) {
	c.left -= int64(max(1, len(tx.Inputs)+len(tx.Outputs)))
	for i := range tx.Inputs {
		c.addresses[tx.Inputs[i].Owner] = true
	}
	for _, o := range tx.Outputs {
		c.addresses[o.To] = true
	}
}
