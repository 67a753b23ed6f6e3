package regtest

import (
	"context"
	"errors"

	"cairn/chain"
	"cairn/node/mempool"
	"cairn/rpc"
)

// coinList contains coins that no payment known to the node spends.
type coinList struct {
	confirmed, unconfirmed []chain.Coin
	next                   uint64 // height of the next block
}

func (p *payer) listCoins(ctx context.Context, addresses []chain.Address) (list coinList, err error) {
	// The order matters: a held payment may enter the mempool meanwhile, and no reward may be above the height.
	var held []rpc.HeldTx
	var height uint64
	found := make([][]rpc.Coin, len(addresses))
	calls := []rpc.BatchCall{{Method: "getheldtransactions", Out: &held}}
	for i, a := range addresses {
		calls = append(calls, rpc.BatchCall{Method: "getaddresscoins", Params: []any{p.params.FormatAddress(a), 0}, Out: &found[i]})
	}
	calls = append(calls, rpc.BatchCall{Method: "getblockcount", Out: &height})
	if err := p.callAll(ctx, calls); err != nil {
		return list, err
	}
	reserved, err := inputsOf(held)
	if err != nil {
		return list, err
	}
	list.next = height + 1
	for i, owner := range addresses {
		for _, c := range found[i] {
			at := chain.OutPoint{Tx: c.Tx, Index: c.Index}
			coin := chain.Coin{OutPoint: at, Value: chain.Amount(c.Amount), Owner: owner, Height: c.Height, Coinbase: c.Coinbase}
			switch {
			case c.SpentBy != nil, reserved[at]:
			case c.Confirmations > 0:
				list.confirmed = append(list.confirmed, coin)
			default:
				coin.Height = list.next // or wallet.Build would take it for the oldest coin
				list.unconfirmed = append(list.unconfirmed, coin)
			}
		}
	}
	return list, nil
}

// callAll makes a batch of calls, and returns the first error.
func (p *payer) callAll(ctx context.Context, calls []rpc.BatchCall) error {
	if err := p.client.CallBatch(ctx, calls); err != nil {
		return err
	}
	for _, c := range calls {
		if c.Err != nil {
			return c.Err
		}
	}
	return nil
}

// inputsOf returns the coins that the payments spend.
func inputsOf(payments []rpc.HeldTx) (map[chain.OutPoint]bool, error) {
	spent := map[chain.OutPoint]bool{}
	for _, h := range payments {
		tx, err := chain.DecodeTx(h.Hex)
		if err != nil {
			return nil, err
		}
		for _, in := range tx.Inputs {
			spent[in.Prev] = true
		}
	}
	return spent, nil
}

// splitByChainLength divides unconfirmed coins into those whose chain of payments in the mempool has room for another
// one, and those whose chain is full.
func (p *payer) splitByChainLength(ctx context.Context, coins []chain.Coin) (extensible, full []chain.Coin, err error) {
	calls, entries := make([]rpc.BatchCall, len(coins)), make([]rpc.PoolEntry, len(coins))
	for i, c := range coins {
		calls[i] = rpc.BatchCall{Method: "getmempoolentry", Params: []any{c.Tx}, Out: &entries[i]}
	}
	if err := p.client.CallBatch(ctx, calls); err != nil {
		return nil, nil, err
	}
	for i, c := range coins {
		switch err := calls[i].Err; {
		case errors.Is(err, rpc.NotFound.Err()): // a block has just confirmed the coin
			extensible = append(extensible, c)
		case err != nil:
			return nil, nil, err
		case entries[i].AncestorCount < mempool.DefaultMaxAncestors:
			extensible = append(extensible, c)
		default:
			full = append(full, c)
		}
	}
	return extensible, full, nil
}
