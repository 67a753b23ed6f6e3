package rpc

import (
	"context"

	"cairn/chain"
)

// Balance is the value of a wallet's coins. It ignores the coins that a waiting payment spends. The change from
// that payment is a separate coin, which counts as waiting.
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

	Purse *Amount     `json:"purse,omitempty"` // in a scenario, value of the coins outside the wallet from which it pays
	Sum   *BalanceSum `json:"sum,omitempty"`   // only with the parameter since; absent if too much has happened since then
}

// BalanceSum explains the value of a wallet and its purse: start + got − paid − fees + mined = total. Like a balance,
// it includes the payments that are not in a block yet.
type BalanceSum struct {
	Since uint64 `json:"since"` // height of the block at which the sum starts
	Start Amount `json:"start"` // value at that block
	Got   Amount `json:"got"`   // payments from others since then
	Paid  Amount `json:"paid"`  // payments to others, without change and fees
	Fees  Amount `json:"fees"`  // fees of its own payments
	Mined Amount `json:"mined"` // rewards, with the fees that they collect
	Total Amount `json:"total"` // value now
}

// WalletBalances is the result of getwalletbalances.
type WalletBalances struct {
	Tip     chain.Hash      `json:"tip"`     // the tip at which the balances were read
	Height  uint64          `json:"height"`  // height of that tip
	Wallets []WalletBalance `json:"wallets"` // in the same order on each of the user's nodes
}

// BalanceReader returns the result of getwalletbalances, whose parameter since is nil if it was not given. It is called
// concurrently, and may call the server.
type BalanceReader func(ctx context.Context, since *uint64) (*WalletBalances, error)

func balanceMethods() []method {
	return []method{
		blocking(define("getwalletbalances", "Returns the balances of the wallets of the user's nodes on this network, or of the lab's, "+
			"according to this node's chain and mempool. It reads only their public keys.", getWalletBalances,
			param{name: "since", kind: number, optional: true, doc: "height from which each balance is explained as a sum"})),
	}
}

func getWalletBalances(c *call) (*WalletBalances, error) {
	if c.balances == nil {
		return nil, Errorf(Misc, "this node knows no wallets: getaddresssummary returns the coins of an address")
	}
	if c.args[0] == nil {
		return c.balances(c.ctx, nil)
	}
	since := arg[int64](c, 0)
	if since < 0 {
		return nil, Errorf(InvalidParameter, "since must be a height of 0 or more")
	}
	return c.balances(c.ctx, new(uint64(since)))
}
