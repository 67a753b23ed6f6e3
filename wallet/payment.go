package wallet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/converge/txstate"
	"cairn/internal/english"
	"cairn/node/mempool"
)

// MaxSize is the maximum size in bytes of a transaction that Build creates. Mempools do not accept larger ones.
// The limit is lower on a network whose blocks have less room.
const MaxSize = mempool.DefaultMaxTxSize

// MaxFeeRate is the maximum fee rate that Build accepts, in grains per 1000 bytes. A rate above 1 CRN per byte must
// be a mistake.
const MaxFeeRate = 1000 * chain.CRN

var errNoParams = errors.New("wallet: Params is nil: set it to the rules of the network, such as chain.Dev()")

// inputSize is the size of an input in bytes.
var inputSize = chain.TxSize(1, 0, 0) - chain.TxSize(0, 0, 0)

// Request describes a payment, and lists the coins that can be used for it.
type Request struct {
	Params  *chain.Params  // rules of the network; required
	Coins   []chain.Coin   // confirmed coins owned by the wallet, in any order; Build skips immature ones
	Height  uint64         // height of the next block, which is the first one that can contain the payment
	To      []chain.Output // outputs to create, without change
	All     bool           // send all coins, minus the fee, to the only output in To, whose value must be 0
	Change  chain.Address  // address that receives the change
	FeeRate chain.Amount   // fee rate in grains per 1000 bytes; the fee is rounded up
	Memo    []byte         // memo of the transaction; at most chain.MaxMemo bytes
	Draw    uint64         // random number that determines the position of the change output, so that others cannot recognise it

	// Unlisted is the value of further spendable coins, if Coins already has more than one transaction can spend.
	Unlisted chain.Amount

	// AncestorFee is added to the fee, so that miners also take the unconfirmed payments that created the coins (child
	// pays for parent). BuildAll adds it to its first payment.
	AncestorFee chain.Amount

	// FewestInputs forbids the further input with which Build may avoid a young reward. Set it if the payment would
	// otherwise exceed a limit on its fee, or on its size together with unconfirmed ancestors.
	FewestInputs bool
}

// maxSize returns the size in bytes of the largest transaction that the network's mempools accept.
func (r *Request) maxSize() int { return mempool.Config{}.ForNetwork(r.Params).MaxTxSize }

// Summary describes a transaction. All amounts are in grains.
type Summary struct {
	Sent   chain.Amount // total value of the requested outputs
	Change chain.Amount // value returned to the wallet; 0 if there is no change output
	Fee    chain.Amount // fee for the miner
	Inputs int          // number of coins spent
	Size   int          // size of the transaction in bytes
	Dust   Dust         // if Request.All is set, the coins that are not spent because the fee would exceed their value
}

// ErrNotEnough is wrapped by *NotEnough, so that errors.Is can match it.
var ErrNotEnough = errors.New("not enough coins")

// ErrTooManyCoins is wrapped by the error for a payment that needs more coins than fit into one transaction.
var ErrTooManyCoins = errors.New("too many coins for one transaction")

// NotEnough is returned if the coins do not cover a payment. All amounts are in grains.
type NotEnough struct {
	Have     chain.Amount // value of the coins that can be spent now
	Need     chain.Amount // total value of the payment and its fee
	Immature chain.Amount // value of the coins that cannot be spent yet, without dust
	Wait     uint64       // number of blocks until the first immature coin can be spent
	Until    uint64       // height at which the first immature coin can be spent
	Dust     Dust         // coins that are worth no more than the fee of spending them

	ImmatureFee chain.Amount // amount by which Need grows if the payment spends the immature coins too
}

// WaitingHelps reports whether the payment can be made once the immature coins are mature.
func (e *NotEnough) WaitingHelps() bool {
	return e.Immature > 0 && e.Immature >= e.Need-min(e.Need, e.Have)+e.ImmatureFee
}

// Error returns a message with the available and the required amount. It advises waiting for immature coins only if
// they make up the difference.
func (e *NotEnough) Error() string {
	s := fmt.Sprintf("%v: %v CRN can be spent, %v CRN are needed with the fee", ErrNotEnough, e.Have.Text(), e.Need.Text())
	switch {
	case e.Immature == 0:
	case !e.WaitingHelps():
		s += fmt.Sprintf("; %v CRN more are immature, which is not enough either: send less", e.Immature.Text())
	default:
		s += fmt.Sprintf("; %v CRN more are immature, the first of them for %s: wait for those",
			e.Immature.Text(), english.Plural(e.Wait, "more block", "more blocks"))
	}
	if e.Dust.Coins > 0 {
		s += fmt.Sprintf("; left out: %v", e.Dust)
	}
	return s
}

// Unwrap returns ErrNotEnough.
func (e *NotEnough) Unwrap() error { return ErrNotEnough }

// Build selects coins for a payment and returns the unsigned transaction. The fee is exact, because all signatures
// have the same length. Build omits the change output if spending it would cost at least its value; the excess then
// goes to the miner. It prefers coins that need no change, if they cost at most 420 grains more than the largest coins.
// In place of rewards, which a fork can undo, it takes the oldest coins that are enough. If the newest reward is less
// than BuriedDepth deep, it spends one coin more where that makes it older. Build is a pure function: equal requests
// result in equal transactions. If the coins are not sufficient, the error is a *NotEnough.
func Build(r Request) (*chain.Tx, Summary, error) {
	due, err := r.validateAndSumOutputs()
	if err != nil {
		return nil, Summary{}, err
	}
	usable, unspendable := r.spendableCoinsByValue()
	coins, err := r.selectCoins(usable, due)
	if short, ok := errors.AsType[*NotEnough](err); ok {
		r.addUnspendable(short, unspendable)
	}
	if err != nil {
		return nil, Summary{}, err
	}
	tx, change := r.buildTx(coins)
	sum := summarize(tx, change)
	if r.All {
		sum.Dust = unspendable.Dust
	}
	return tx, sum, nil
}

// addUnspendable adds the details about immature coins and dust to the error short.
func (r *Request) addUnspendable(short *NotEnough, unspendable NotEnough) {
	short.Dust = unspendable.Dust
	short.Immature, short.ImmatureFee = unspendable.Immature, unspendable.ImmatureFee
	short.Wait, short.Until = unspendable.Wait, unspendable.Until
	if short.Have == 0 { // Need already includes the fee for one input
		short.ImmatureFee -= min(short.ImmatureFee, r.feeForSize(inputSize))
	}
}

// validateAndSumOutputs returns an error if the request is invalid, regardless of the available coins. Otherwise, it
// returns the sum of the outputs and AncestorFee.
func (r *Request) validateAndSumOutputs() (due chain.Amount, err error) {
	switch {
	case r.Params == nil:
		return 0, errNoParams
	case len(r.To) == 0:
		return 0, errors.New("a payment needs at least one output")
	case r.All && len(r.To) != 1:
		return 0, fmt.Errorf("all coins can only be sent to one address, not to %d", len(r.To))
	case r.All && r.To[0].Value != 0:
		return 0, errors.New("give an amount or send all coins, not both")
	case len(r.Memo) > chain.MaxMemo:
		return 0, fmt.Errorf("a memo of %d bytes is too long: %d are allowed", len(r.Memo), chain.MaxMemo)
	case r.FeeRate > MaxFeeRate:
		return 0, fmt.Errorf("a fee rate of %d grains per 1000 bytes is above %d: give a lower one", r.FeeRate, MaxFeeRate)
	case r.txSize(1, len(r.To)+1) > r.maxSize():
		return 0, fmt.Errorf("%d outputs do not fit into one transaction, which has room for at most %d: make several payments",
			len(r.To), r.maxOutputs())
	}
	return r.sumOutputs()
}

// maxOutputs returns the maximum number of outputs beside one input and the change.
func (r *Request) maxOutputs() int {
	return sort.Search(r.maxSize(), func(n int) bool { return r.txSize(1, n+2) > r.maxSize() })
}

func (r *Request) sumOutputs() (due chain.Amount, err error) {
	due = r.AncestorFee
	for i, o := range r.To {
		var ok bool
		if o.Value == 0 && !r.All {
			return 0, fmt.Errorf("output %d pays nothing: give an amount above 0", i)
		}
		if due, ok = due.Plus(o.Value); !ok {
			return 0, fmt.Errorf("the payment is above %v CRN, more than a transaction can hold", chain.MaxAmount)
		}
		if !schnorr.IsPublicKey(o.To) {
			return 0, fmt.Errorf("output %d pays to %v, which is not a valid key: the coins could never be spent", i, o.To)
		}
	}
	if !r.All && !schnorr.IsPublicKey(r.Change) {
		return 0, fmt.Errorf("the change address %v is not a valid key: the coins could never be spent", r.Change)
	}
	return due, nil
}

// spendableCoinsByValue returns the coins that can be spent now, without duplicates and sorted by value, largest first.
// It also returns a NotEnough that describes the immature coins and the dust.
func (r *Request) spendableCoinsByValue() (usable []chain.Coin, unspendable NotEnough) {
	coins := distinct(r.Coins)
	for _, c := range coins {
		matureAt := c.Height + r.Params.Maturity
		if !c.Coinbase || matureAt <= r.Height {
			usable = append(usable, c)
			continue
		}
		if !r.isWorthSpending(c) {
			continue
		}
		unspendable.ImmatureFee += r.feeForSize(inputSize)
		if wait := matureAt - r.Height; unspendable.Immature == 0 || wait < unspendable.Wait {
			unspendable.Wait, unspendable.Until = wait, matureAt
		}
		if sum, ok := unspendable.Immature.Plus(c.Value); ok {
			unspendable.Immature = sum
		}
	}
	unspendable.Dust = DustIn(coins, r.FeeRate)
	return usable, unspendable
}

func distinct(coins []chain.Coin) []chain.Coin {
	coins = slices.Clone(coins)
	slices.SortFunc(coins, func(a, b chain.Coin) int {
		return cmp.Or(cmp.Compare(b.Value, a.Value), a.OutPoint.Compare(b.OutPoint))
	})
	return slices.CompactFunc(coins, func(a, b chain.Coin) bool { return a.OutPoint == b.OutPoint })
}

// buildTx returns a transaction that spends the given coins. It also returns the value of the transaction's change
// output, or 0 if there is none.
func (r *Request) buildTx(coins []chain.Coin) (tx *chain.Tx, change chain.Amount) {
	tx = r.buildTxWithoutChange(coins)
	rest, _ := r.leftForFeeAndChange(coins) // always succeeds, because the coins cover the payment
	rest -= r.AncestorFee
	if r.All {
		tx.Outputs[0].Value = rest - r.feeForSize(tx.Size())
		return tx, 0
	}
	fee := r.feeForSize(r.txSize(len(coins), len(r.To)+1))
	if rest <= fee+r.feeForSize(inputSize) {
		return tx, 0 // the fee of spending the change would be at least its value
	}
	change = rest - fee
	tx.Outputs = slices.Insert(tx.Outputs, r.changeIndex(), chain.Output{Value: change, To: r.Change})
	return tx, change
}

// changeIndex returns the position of the change output among the outputs.
func (r *Request) changeIndex() int {
	n := uint64(len(r.To))
	return int(n - r.Draw%(n+1))
}

func summarize(tx *chain.Tx, change chain.Amount) Summary {
	s := Summary{Change: change, Fee: txstate.Fee(tx), Inputs: len(tx.Inputs), Size: tx.Size()}
	for _, o := range tx.Outputs {
		s.Sent += o.Value
	}
	s.Sent -= change
	return s
}

// feeForSize returns the fee for a transaction of the given size in bytes.
func (r *Request) feeForSize(size int) chain.Amount {
	const unit = 1000 // number of bytes to which a fee rate refers
	return (r.FeeRate*chain.Amount(size) + unit - 1) / unit
}

func (r *Request) txSize(inputs, outputs int) int {
	return chain.TxSize(inputs, outputs, len(r.Memo))
}
