package sim

import (
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/node/mempool"
)

// maxFilled is the maximum total size of the full blocks in a run, in bytes. They stay in memory with all their coins.
const maxFilled = 100_000_000

// Sizes in bytes for the payments that fill a block.
const (
	maxFiller  = mempool.DefaultMaxTxSize // the largest payment that a mempool accepts, unless blocks are smaller
	outputSize = 40
	longCount  = 2 // bytes by which the encoded number of outputs or payments can grow
)

// padBlockWithPayments adds large payments to a template, until the block has almost the maximum size. No other node
// has seen them, so every node must download them before it can relay the block.
//
// The payments spend the reward that matures with this block, which no earlier block of the branch can have spent. Each
// reward has one output for each payment, because mempools refuse large payments that depend on each other.
func (p *play) padBlockWithPayments(b *chain.Block) error {
	cb, parts := b.Coinbase, chain.Amount((p.params.MaxBlock+maxFiller-1)/maxFiller)
	reward := cb.Outputs[0]
	cb.Outputs = slices.Repeat([]chain.Output{{Value: reward.Value / parts, To: reward.To}}, int(parts))
	cb.Outputs[0].Value += reward.Value % parts
	room := p.params.MaxBlock - len(b.Bytes()) - longCount
	for _, coin := range p.maturingCoins(b) {
		tx := filler(coin, min(room, maxFiller, mempool.BlockRoom(p.params)), b.Header.Root)
		if tx == nil {
			break
		}
		if err := p.signAsOwner(tx); err != nil {
			return err
		}
		b.Txs, room = append(b.Txs, tx), room-tx.Size()
		cb.Outputs[0].Value += chain.Amount(tx.Size())
	}
	b.Header.Root, _ = chain.MerkleRoot(b.Leaves())
	return nil
}

// maturingCoins returns the coins of the reward that matures with a block. It omits those that the block already
// spends, because its miner has received payments of a competing block.
func (p *play) maturingCoins(b *chain.Block) (coins []chain.Coin) {
	if b.Coinbase.Height <= p.params.Maturity {
		return nil
	}
	reward := p.n.world.blocks[b.Header.Prev].ancestorAt(b.Coinbase.Height - p.params.Maturity).contents().body.Block().Coinbase
	for i := range reward.Outputs {
		coin := reward.Out(reward.ID(), i)
		if !slices.ContainsFunc(b.Txs, func(tx *chain.Tx) bool { return tx.Inputs[0].Prev == coin.OutPoint }) {
			coins = append(coins, coin)
		}
	}
	return coins
}

// filler returns an unsigned payment of almost the given size, or nil if no payment is that small. It splits a coin
// into many, which the owner keeps, and pays the minimum relay fee of one grain per byte. The memo distinguishes it
// from the payments of other miners.
func filler(coin chain.Coin, size int, memo chain.Hash) *chain.Tx {
	tx := &chain.Tx{Inputs: []chain.Input{{Prev: coin.OutPoint, Value: coin.Value, Owner: coin.Owner}}, Memo: memo[:]}
	outputs := (size - tx.Size() - longCount) / outputSize
	if outputs < 1 {
		return nil
	}
	tx.Outputs = slices.Repeat([]chain.Output{{Value: 1, To: coin.Owner}}, outputs)
	tx.Outputs[0].Value += coin.Value - chain.Amount(outputs+tx.Size())
	return tx
}

// signAsOwner signs a payment that spends one node's block reward.
func (p *play) signAsOwner(tx *chain.Tx) error {
	key, err := keyOf(p.seed, slices.IndexFunc(p.n.hosts, func(h *host) bool { return h.Pay == tx.Inputs[0].Owner }))
	if err != nil {
		return err
	}
	return tx.Sign(p.params.GenesisID(), map[chain.Address]schnorr.PrivateKey{tx.Inputs[0].Owner: key})
}
