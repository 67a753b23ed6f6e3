package wallet

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/converge/txstate"
)

// Replacement describes how to replace a transaction that is in the mempool.
type Replacement struct {
	Tx      *chain.Tx    // transaction to replace; this wallet must own all of its inputs
	Back    int          // index of the change output of Tx; negative if there is none
	Cancel  bool         // whether to cancel the payment: its value then goes to Change, and the original outputs are omitted
	Leaving chain.Amount // total fees of all transactions that will be replaced, including Tx and its descendants
	// fee rate that mempools require for the replacement's own size, in addition to the replaced fees (BIP125, rule 4); in
	// grains per 1000 bytes
	Step    chain.Amount
	FeeRate chain.Amount // requested fee rate in grains per 1000 bytes; raised if it is too low for a replacement

	// AncestorFee is added to the fee that FeeRate asks for; see Request.AncestorFee.
	AncestorFee chain.Amount

	// FewestInputs forbids a further input that only avoids a young reward; see Request.FewestInputs.
	FewestInputs bool

	Coins  []chain.Coin  // more coins owned by the wallet, which are spent if the change is not sufficient; must not include outputs of Tx
	Params *chain.Params // rules of the network; required
	Height uint64        // height of the next block, which is the first one that can contain the replacement
	Change chain.Address // address that receives the change if Tx has no change output, and the whole value if Cancel is set
	Draw   uint64        // random number that determines the position of a new change output; not used if Tx has one, whose position is kept
}

// Replace returns an unsigned transaction that replaces another one in the mempool. The new transaction spends the
// same coins, so only one of the two can be confirmed. Unless Cancel is set, it has the same outputs, and the higher
// fee is taken from the change, then from as few more coins as possible. Like Build, it spends one more if that avoids
// a young reward. The fee is at least the minimum that mempools accept, which is the sum of all replaced fees plus Step
// for its own size (BIP125, rules 3 and 4). The fee rate is higher than that of the old transaction. If the coins are
// not sufficient, the error is a *NotEnough.
func Replace(r Replacement) (*chain.Tx, Summary, error) {
	if r.Params == nil {
		return nil, Summary{}, errNoParams
	}
	if r.FeeRate > MaxFeeRate || r.Step > MaxFeeRate {
		return nil, Summary{},
			fmt.Errorf("a fee rate of %d grains per 1000 bytes is above %d: give a lower one", max(r.FeeRate, r.Step), MaxFeeRate)
	}
	if r.AncestorFee > chain.MaxAmount {
		return nil, Summary{}, fmt.Errorf("the fee for the ancestors is above %v CRN, more than a transaction can hold", chain.MaxAmount)
	}
	if !schnorr.IsPublicKey(r.Change) {
		return nil, Summary{}, fmt.Errorf("the change address %v is not a valid key: the coins could never be spent", r.Change)
	}
	base := r.toRequest()
	usable, later := base.spendableCoinsByValue()
	id := r.Tx.ID()
	usable = slices.DeleteFunc(base.coinsWorthSpending(usable), func(c chain.Coin) bool { return c.Tx == id || r.spends(c.OutPoint) })
	old, ok := inputs(r.Tx)
	if !ok {
		return nil, Summary{}, errors.New("the inputs of the transaction to replace overflow")
	}
	isEnough := func(more []chain.Coin) bool {
		_, _, ok := r.buildTx(&base, slices.Concat(old, more))
		return ok
	}
	for n := range len(usable) + 1 {
		if base.txSize(len(old)+n, len(base.To)+1) > base.maxSize() {
			return nil, Summary{}, fmt.Errorf("a replacement would need more coins than fit into one transaction of %d bytes: "+
				"wait until the payment is in a block, or cancel it", base.maxSize())
		}
		if isEnough(usable[:n]) {
			tx, change, _ := r.buildTx(&base, slices.Concat(old, base.avoidYoungRewards(usable, n, len(old), isEnough)))
			return tx, summarize(tx, change), nil
		}
	}
	return nil, Summary{}, r.notEnoughError(&base, append(old, usable...), later)
}

// toRequest returns a Request for the outputs of the replacement, without the change.
func (r *Replacement) toRequest() Request {
	base := Request{
		Params: r.Params, Coins: r.Coins, Height: r.Height, Change: r.Change,
		FeeRate: r.FeeRate, Memo: r.Tx.Memo, Draw: r.Draw, FewestInputs: r.FewestInputs,
	}
	if r.Cancel {
		base.Memo = nil
		return base
	}
	base.To = slices.Clone(r.Tx.Outputs)
	if r.hasChange() {
		base.To = slices.Delete(base.To, r.Back, r.Back+1)
		base.Change = r.Tx.Outputs[r.Back].To
		base.Draw = uint64(len(base.To) - r.Back) // keep the position of the change output
	}
	return base
}

func (r *Replacement) hasChange() bool { return r.Back >= 0 && r.Back < len(r.Tx.Outputs) }

func (r *Replacement) spends(o chain.OutPoint) bool {
	return slices.ContainsFunc(r.Tx.Inputs, func(in chain.Input) bool { return in.Prev == o })
}

// inputs returns the coins that a transaction spends, as described by its inputs. If the sum of their values
// overflows, ok is false.
func inputs(tx *chain.Tx) (coins []chain.Coin, ok bool) {
	var sum chain.Amount
	for _, in := range tx.Inputs {
		if sum, ok = sum.Plus(in.Value); !ok {
			return nil, false
		}
		coins = append(coins, chain.Coin{OutPoint: in.Prev, Value: in.Value, Owner: in.Owner})
	}
	return coins, ok
}

// buildTx returns a replacement that spends the given coins. It has a change output if that is worth more than the
// fee of spending it. If the coins are not sufficient, ok is false.
func (r *Replacement) buildTx(base *Request, coins []chain.Coin) (tx *chain.Tx, change chain.Amount, ok bool) {
	rest, ok := base.leftForFeeAndChange(coins)
	if !ok {
		return nil, 0, false
	}
	tx = base.buildTxWithoutChange(coins)
	if fee := r.minFee(base.txSize(len(coins), len(base.To)+1)); rest > fee && (rest-fee > base.feeForSize(inputSize) || len(base.To) == 0) {
		change = rest - fee
		tx.Outputs = slices.Insert(tx.Outputs, base.changeIndex(), chain.Output{Value: change, To: base.Change})
		return tx, change, true
	}
	return tx, 0, len(base.To) > 0 && rest >= r.minFee(tx.Size())
}

// leftForFeeAndChange returns how much of the coins' value remains for the fee and the change. If the coins do not
// cover the outputs, ok is false.
func (r *Request) leftForFeeAndChange(coins []chain.Coin) (rest chain.Amount, ok bool) {
	var due chain.Amount
	for _, c := range coins {
		if rest, ok = rest.Plus(c.Value); !ok {
			return 0, false
		}
	}
	for _, o := range r.To {
		if due, ok = due.Plus(o.Value); !ok {
			return 0, false
		}
	}
	return rest - min(rest, due), rest >= due
}

// buildTxWithoutChange returns a transaction that spends the given coins and has the requested outputs, but no change
// output.
func (r *Request) buildTxWithoutChange(coins []chain.Coin) *chain.Tx {
	tx := &chain.Tx{Outputs: slices.Clone(r.To), Memo: slices.Clone(r.Memo)}
	for _, c := range coins {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
	}
	return tx
}

// minFee returns the minimum fee of a replacement of the given size. The fee satisfies the requested fee rate and the
// rules of mempools. It also gives the replacement a higher fee rate than the old transaction has.
func (r *Replacement) minFee(size int) chain.Amount {
	step := Request{FeeRate: r.Step}
	wish := Request{FeeRate: r.FeeRate}
	fee := max(r.Leaving+step.feeForSize(size), wish.feeForSize(size)+r.AncestorFee)
	// old fee × new size / old size; the product can have up to 128 bits
	high, low := bits.Mul64(uint64(txstate.Fee(r.Tx)), uint64(size))
	if high < uint64(r.Tx.Size()) {
		same, _ := bits.Div64(high, low, uint64(r.Tx.Size()))
		fee = max(fee, chain.Amount(same)+1)
	}
	return fee
}

// notEnoughError returns a *NotEnough for a replacement that the given coins do not cover.
func (r *Replacement) notEnoughError(base *Request, coins []chain.Coin, later NotEnough) error {
	short := later
	for _, c := range coins {
		short.Have, _ = short.Have.Plus(c.Value)
	}
	for _, o := range base.To {
		short.Need += o.Value
	}
	short.Need += max(r.minFee(base.txSize(len(coins), max(len(base.To), 1))), 1)
	return &short
}
