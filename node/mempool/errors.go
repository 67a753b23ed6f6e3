package mempool

import (
	"fmt"

	"cairn/chain"
)

// Kinds of errors, named as in Bitcoin Core. None of them means that a peer misbehaves, because the mempools of
// honest peers can have other contents and other limits.
const (
	Known  chain.Kind = "txn-already-in-mempool"
	TooBig chain.Kind = "tx-size"               // the transaction is larger than Config.MaxTxSize
	LowFee chain.Kind = "min relay fee not met" // the fee rate is below Config.MinFeeRate
	// the fee rate is below Pool.MinRate, which is higher because the pool was full recently
	LowPoolFee chain.Kind = "mempool min fee not met"
	// a transaction in the pool spends the same coin and pays at least the same fee
	Conflict chain.Kind = "txn-mempool-conflict"
	// the transaction pays more than the conflicting ones, but not enough to replace them
	LowReplacement  chain.Kind = "insufficient fee"
	TooManyReplaced chain.Kind = "too many potential replacements" // the transaction would replace more than MaxReplaced transactions
	SpendsConflict  chain.Kind = "bad-txns-spends-conflicting-tx"  // the transaction spends an output of a transaction that it would replace
	// the transaction has too many or too large unconfirmed ancestors, or one of them would have too many or too large
	// descendants
	LongChain chain.Kind = "too-long-mempool-chain"
	// the pool is full, and all transactions in it pay at least the same fee rate
	Full chain.Kind = "mempool full"
)

// Kinds returns all kinds of errors defined in this package.
func Kinds() []chain.Kind {
	return []chain.Kind{
		Known, TooBig, LowFee, LowPoolFee, Conflict, LowReplacement, TooManyReplaced, SpendsConflict, LongChain, Full,
	}
}

func refused(k chain.Kind, format string, args ...any) error {
	return &chain.RuleError{Kind: k, Detail: fmt.Sprintf(format, args...)}
}
