package walletview

import (
	"cairn/chain"
	"cairn/rpc"
)

// NamedPayments returns the entries' payments by id, with the names that the node has for their addresses. The node
// decodes those that it has forgotten. If it cannot, they have no names.
func (l *Ledger) NamedPayments(entries []*Entry) map[chain.Hash]*rpc.Tx {
	named := map[chain.Hash]*rpc.Tx{}
	var calls []rpc.BatchCall
	for _, e := range entries {
		if e.Payment == nil {
			continue
		}
		tx := rpc.Describe(l.view.Params, e.Payment)
		if told := l.fetched[e.Tx]; told != nil && len(told.Inputs) > 0 {
			tx = told
		} else {
			calls = append(calls, rpc.BatchCall{Method: "decoderawtransaction", Params: []any{tx.Hex, false, true}, Out: tx})
		}
		named[e.Tx] = tx
	}
	_ = l.view.Node.CallBatch(l.ctx, calls) // a failed call leaves its payment unchanged
	return named
}

// DropForeignOwnLabels removes rpc.OwnLabel from the addresses outside this wallet. The node gives that label to its
// own wallet, which may be another person's.
func (v *View) DropForeignOwnLabels(tx *rpc.Tx) {
	isForeign := func(address string) bool {
		a, err := v.Params.ParseAddress(address)
		return err != nil || !v.Owns(a)
	}
	for i, in := range tx.Inputs {
		if in.Label == rpc.OwnLabel && isForeign(in.Address) {
			tx.Inputs[i].Label = ""
		}
	}
	for i, o := range tx.Outputs {
		if o.Label == rpc.OwnLabel && isForeign(o.Script.Address) {
			tx.Outputs[i].Label = ""
		}
	}
}
