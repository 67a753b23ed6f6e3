package regtest

import (
	"context"
	"fmt"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/internal/reorg"
	"cairn/rpc"
	"cairn/wallet"
)

// ReorgOptions selects the undone payments that Reorg does not mine again. The zero value selects none.
type ReorgOptions struct {
	Drop        []chain.Hash // payments that return to the mempool
	DoubleSpend []chain.Hash // payments from the node's wallet whose coins are paid back to it
	Rivals      []*chain.Tx  // signed payments that replace those that spend the same coins
}

// Reorg undoes the newest depth blocks by mining a heavier branch, like the RPC method generatereorg.
func (n *Node) Reorg(ctx context.Context, depth int, o ReorgOptions) (*rpc.GeneratedReorg, error) {
	client := n.Client()
	var rivals []rpc.Hex
	for _, id := range o.DoubleSpend {
		tx, err := n.signRefund(ctx, client, id)
		if err != nil {
			return nil, fmt.Errorf("double-spend %v: %w", id, err)
		}
		rivals = append(rivals, tx.Bytes())
	}
	for _, tx := range o.Rivals {
		rivals = append(rivals, tx.Bytes())
	}
	var result *rpc.GeneratedReorg
	err := client.Call(ctx, "generatereorg", &result, depth, o.Drop, rivals)
	return result, err
}

// signRefund returns a rival of a payment, which pays its coins to the first change address of the node's wallet.
func (n *Node) signRefund(ctx context.Context, client *rpc.Client, id chain.Hash) (*chain.Tx, error) {
	var raw rpc.Hex
	if err := client.Call(ctx, "getrawtransaction", &raw, id); err != nil {
		return nil, err
	}
	original, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, err
	}
	w, err := wallet.Open(n.path(datadir.Wallet))
	if err != nil {
		return nil, err
	}
	back, err := w.Address(wallet.Change, 0)
	if err != nil {
		return nil, err
	}
	keys, err := w.Unlock("")
	if err != nil {
		return nil, err
	}
	rival := reorg.Refund(original, back)
	return rival, keys.Sign(rival, n.params.GenesisID())
}
