package regtest

import (
	"context"
	"fmt"

	"cairn/chain"
	"cairn/miner/reorg"
	"cairn/rpc"
)

// ReorgOptions selects the undone payments that Reorg does not mine again. The zero value selects none.
type ReorgOptions struct {
	Drop        []chain.Hash // payments that return to the mempool
	DoubleSpend []chain.Hash // payments from the node's wallet whose coins are paid back to it
	Rivals      []*chain.Tx  // signed payments that replace those that spend the same coins
}

// Reorg undoes the newest depth blocks by mining a heavier branch, like the RPC method generatereorg. It fails if a
// payment in Drop or DoubleSpend has more than depth confirmations.
func (n *Node) Reorg(ctx context.Context, depth int, o ReorgOptions) (*rpc.GeneratedReorg, error) {
	var rivals []rpc.Hex
	var targets []reorg.Target
	for _, id := range o.DoubleSpend {
		target, rival, err := n.signRefund(ctx, id)
		if err != nil {
			return nil, fmt.Errorf("double-spend %v: %w", id, err)
		}
		targets, rivals = append(targets, target), append(rivals, rival.Bytes())
	}
	for _, tx := range o.Rivals {
		rivals = append(rivals, tx.Bytes())
	}
	var result *rpc.GeneratedReorg
	err := n.client.Call(ctx, "generatereorg", &result, depth, reorg.WithTargets(o.Drop, targets), rivals)
	return result, err
}

// signRefund returns a payment, and a rival that pays its coins to the first change address of the node's wallet.
func (n *Node) signRefund(ctx context.Context, id chain.Hash) (reorg.Target, *chain.Tx, error) {
	target, err := reorg.FetchTarget(ctx, n.client, id)
	if err != nil {
		return target, nil, err
	}
	p, err := n.openPayer()
	if err != nil {
		return target, nil, err
	}
	rival := reorg.Refund(target.Tx, p.change)
	return target, rival, p.sign(rival)
}
