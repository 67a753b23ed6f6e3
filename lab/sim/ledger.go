package sim

import (
	"fmt"
	"math/big"
	"slices"

	"cairn/chain"
)

// ledger replays a chain with a second, deliberately simple implementation of the consensus rules. It uses the
// encodings of package chain, but none of its rules, because a wrong rule there would mislead both the nodes and the
// judge.
type ledger struct {
	coins    map[chain.OutPoint]ledgerCoin
	maturity uint64
	supply   *big.Int // sum of all coins, in grains
	allowed  *big.Int // upper limit of supply: the genesis coins and all subsidies, in grains
}

type ledgerCoin struct {
	value    chain.Amount
	owner    chain.Address
	height   uint64
	coinbase bool
}

// The block subsidy is 50 CRN, and is halved every 2,102,400 blocks.
const (
	firstReward  = 50 * 100_000_000
	rewardHalves = 2_102_400
)

func newLedger(p *chain.Params) *ledger {
	l := &ledger{coins: map[chain.OutPoint]ledgerCoin{}, maturity: p.Maturity}
	l.supply = l.addCoins(p.Genesis.Coinbase.ID(), p.Genesis.Coinbase.Outputs, 0, true)
	l.allowed = new(big.Int).Set(l.supply)
	return l
}

// addCoins adds the outputs of a payment or coinbase, and returns their sum.
func (l *ledger) addCoins(tx chain.Hash, outputs []chain.Output, height uint64, coinbase bool) *big.Int {
	sum := new(big.Int)
	for i, o := range outputs {
		l.coins[chain.OutPoint{Tx: tx, Index: uint32(i)}] = ledgerCoin{o.Value, o.To, height, coinbase}
		sum.Add(sum, new(big.Int).SetUint64(uint64(o.Value)))
	}
	return sum
}

// applyBlock applies a block to the ledger. It returns an error if the block breaks a rule.
func (l *ledger) applyBlock(b *chain.Block, height uint64) error {
	fees := new(big.Int)
	for _, tx := range b.Txs {
		if err := l.applyTx(tx, height, fees); err != nil {
			return fmt.Errorf("payment %s: %w", tx.ID().Short(), err)
		}
	}
	reward := new(big.Int).SetUint64(firstReward >> (height / rewardHalves))
	l.allowed.Add(l.allowed, reward)
	paid := l.addCoins(b.Coinbase.ID(), b.Coinbase.Outputs, height, true)
	if paid.Cmp(new(big.Int).Add(reward, fees)) > 0 {
		return fmt.Errorf("the miner takes %v grains, and %v are due", paid, new(big.Int).Add(reward, fees))
	}
	l.supply.Add(l.supply, paid)
	if l.supply.Cmp(l.allowed) > 0 {
		return fmt.Errorf("%v grains exist, and %v may", l.supply, l.allowed)
	}
	return nil
}

func (l *ledger) applyTx(tx *chain.Tx, height uint64, fees *big.Int) error {
	in := new(big.Int)
	for i := range tx.Inputs {
		from := &tx.Inputs[i]
		coin, there := l.coins[from.Prev]
		switch {
		case !there:
			return fmt.Errorf("spends %v, which does not exist or was spent", from.Prev)
		case coin.coinbase && height < coin.height+l.maturity:
			return fmt.Errorf("spends the reward of block %d in block %d", coin.height, height)
		case coin.value != from.Value || coin.owner != from.Owner:
			return fmt.Errorf("says of %v what is not so", from.Prev)
		}
		in.Add(in, new(big.Int).SetUint64(uint64(coin.value)))
		delete(l.coins, from.Prev)
	}
	out := l.addCoins(tx.ID(), tx.Outputs, height, false)
	if in.Cmp(out) < 0 {
		return fmt.Errorf("pays %v grains with %v", out, in)
	}
	fee := new(big.Int).Sub(in, out)
	fees.Add(fees, fee)
	l.supply.Sub(l.supply, fee)
	return nil
}

// weights caches the total work of chains, by their last block. The work of a single block is 2²⁵⁶ / (target + 1),
// computed from the bits in its header.
type weights map[*block]*big.Int

func (w weights) totalWork(tip *block) *big.Int {
	var above []*block // blocks whose total work is not cached yet
	for ; tip != nil && w[tip] == nil; tip = tip.parent {
		above = append(above, tip)
	}
	sum := new(big.Int)
	if tip != nil {
		sum = w[tip]
	}
	for _, b := range slices.Backward(above) {
		sum = new(big.Int).Add(sum, hashes(uint32(b.entry.Header.Bits)))
		w[b] = sum
	}
	return sum
}

// hashes returns the average number of hashes needed to find a block with the given difficulty bits.
func hashes(bits uint32) *big.Int {
	target := big.NewInt(int64(bits & 0x7fffff))
	if size := int(bits >> 24); size > 3 {
		target.Lsh(target, uint(8*(size-3)))
	} else {
		target.Rsh(target, uint(8*(3-size)))
	}
	return new(big.Int).Div(new(big.Int).Lsh(big.NewInt(1), 256), target.Add(target, big.NewInt(1)))
}
