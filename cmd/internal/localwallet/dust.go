package localwallet

import (
	"cairn/chain"
	"cairn/wallet"
)

// UsualFeeRate applies if the node has no estimate. It is in grains per 1000 bytes, and twice the minimum relay fee.
const UsualFeeRate = 2000

// IsDust reports whether a coin is worth no more than the fee of spending it.
func IsDust(value, rate chain.Amount) bool {
	return wallet.DustIn([]chain.Coin{{Value: value}}, rate).Coins > 0
}

// IsUsualDust reports whether a coin is not worth the usual fee of spending it.
func IsUsualDust(value chain.Amount) bool { return IsDust(value, UsualFeeRate) }
