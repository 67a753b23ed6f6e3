package rpc

import (
	"context"

	"cairn/chain"
)

// Balance is the value of a wallet's coins. It ignores the coins that an unconfirmed payment spends. The change from
// that payment is a separate coin, which counts as unconfirmed.
type Balance struct {
	Confirmed   Amount `json:"confirmed"`   // value of the coins that can be spent now
	Immature    Amount `json:"immature"`    // value of the rewards that need more confirmations before they can be spent
	Unconfirmed Amount `json:"unconfirmed"` // value of the coins from payments that are not in a block yet
	Total       Amount `json:"total"`       // sum of these three
}

// WalletBalance is the balance of one node's wallet.
type WalletBalance struct {
	Name    string   `json:"name"`              // name of the node that owns the wallet
	Balance *Balance `json:"balance"`           // null if it is unknown
	Unknown string   `json:"unknown,omitempty"` // why it is unknown, in a few words, such as "no wallet"
}

// WalletBalances is the result of getwalletbalances.
type WalletBalances struct {
	Tip     chain.Hash      `json:"tip"`     // the tip at which the balances were read
	Height  uint64          `json:"height"`  // height of that tip
	Wallets []WalletBalance `json:"wallets"` // in the same order on each of the user's nodes
}

// BalanceReader returns the result of getwalletbalances. It is called concurrently, and may call the server.
type BalanceReader func(context.Context) (*WalletBalances, error)

func balanceMethods() []method {
	return []method{
		blocking(define("getwalletbalances", "Returns the balances of the wallets of the user's nodes on this network, or of the lab's, "+
			"according to this node's chain and mempool. It reads only their public keys.", getWalletBalances)),
	}
}

func getWalletBalances(c *call) (*WalletBalances, error) {
	if c.balances == nil {
		return nil, Errorf(Misc, "this node knows no wallets: getaddresssummary returns the coins of an address")
	}
	return c.balances(c.ctx)
}
