package regtest

import (
	"context"
	"fmt"

	"cairn/chain"
	"cairn/internal/reorg"
	"cairn/rpc"
)

// ReorgOptions selects the undone payments that Reorg does not mine again. The zero value selects none.
type ReorgOptions struct {
	Drop        []chain.Hash // payments that return to the mempool
	DoubleSpend []chain.Hash // payments from the node's wallet whose coins are paid back to it
	Rivals      []*chain.Tx  // signed payments that replace those that spend the same coins
}

// Reorg undoes the newest depth blocks by mining a heavier branch, like the RPC method generatereorg.
func (n *Node) Reorg(ctx context.Context, depth int, o ReorgOptions) (*rpc.GeneratedReorg, error) {
	var rivals []rpc.Hex
	for _, id := range o.DoubleSpend {
		tx, err := n.signRefund(ctx, id)
		if err != nil {
			return nil, fmt.Errorf("double-spend %v: %w", id, err)
		}
		rivals = append(rivals, tx.Bytes())
	}
	for _, tx := range o.Rivals {
		rivals = append(rivals, tx.Bytes())
	}
	var result *rpc.GeneratedReorg
	err := n.client.Call(ctx, "generatereorg", &result, depth, o.Drop, rivals)
	return result, err
}

// signRefund returns a rival of a payment, which pays its coins to the first change address of the node's wallet.
func (n *Node) signRefund(ctx context.Context, id chain.Hash) (*chain.Tx, error) {
	var raw rpc.Hex
	if err := n.client.Call(ctx, "getrawtransaction", &raw, id); err != nil {
		return nil, err
	}
	original, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, err
	}
	p, err := n.openPayer()
	if err != nil {
		return nil, err
	}
	rival := reorg.Refund(original, p.change)
	return rival, p.sign(rival)
}
