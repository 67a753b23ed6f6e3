package walletview

import (
	"context"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// fetchHeld requests the payments that the node will add to its mempool when it can.
func fetchHeld(ctx context.Context, node *rpc.Client) (held []*chain.Tx, _ error) {
	list, err := nodeclient.Call[[]rpc.HeldTx](ctx, node, "getheldtransactions")
	if err != nil {
		return nil, err
	}
	for _, h := range list {
		tx, err := chain.DecodeTx(h.Hex)
		if err != nil {
			return nil, err
		}
		held = append(held, tx)
	}
	return held, nil
}

// countHeld makes the held payments count like those in the mempool. It first lists the old rewards of the addresses
// from which they spend unlisted coins.
func (v *View) countHeld(ctx context.Context) error {
	owners := v.applyHeld()
	if len(owners) == 0 {
		return nil
	}
	for _, a := range v.allAddresses() {
		if !owners[a.key] || a.rewards.Count == 0 {
			continue
		}
		if err := v.queryAddresses(ctx, []*address{a}, a.rewards.Count); err != nil {
			return err
		}
	}
	v.applyHeld()
	return nil
}

// applyHeld adds the outputs of the held payments to Coins, and marks the coins that they spend. It returns the owners
// of the spent coins that are not in Coins.
func (v *View) applyHeld() (unlisted map[chain.Address]bool) {
	if len(v.held) == 0 || v.ignoresHeld {
		return nil
	}
	v.Coins = slices.DeleteFunc(v.Coins, func(c Coin) bool { return c.Held })
	index, unlisted := map[chain.OutPoint]int{}, map[chain.Address]bool{}
	for i, c := range v.Coins {
		index[c.OutPoint] = i
	}
	for _, tx := range v.held {
		id := tx.ID()
		for _, in := range tx.Inputs {
			if i, listed := index[in.Prev]; listed {
				v.Coins[i].SpentBy = &id
			} else {
				unlisted[in.Owner] = true
			}
		}
		for i := range tx.Outputs {
			c := tx.Out(id, i, 0)
			if _, listed := index[c.OutPoint]; !listed && v.Owns(c.Owner) { // it is listed if it has just entered the mempool
				index[c.OutPoint] = len(v.Coins)
				v.Coins = append(v.Coins, Coin{Coin: c, Held: true})
			}
		}
	}
	return unlisted
}
