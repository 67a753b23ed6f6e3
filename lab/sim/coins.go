package sim

import (
	"slices"

	"cairn/chain"
)

// coinLives contains the coins of all branches.
type coinLives map[chain.OutPoint]coinLife

// coinLife contains the block that created a coin, and the block that spent it. The coin is unspent on each branch that
// contains the first block, but not the second one. If further blocks on other branches created or spent the coin, they
// are in a list that begins with the field also. Elements of this list can lack one of the two blocks.
type coinLife struct {
	in   *block      // block that created the coin
	coin *chain.Coin // nil if this block is packed
	by   *block      // block that spent the coin
	also *coinLife
}

// recordBlockDiff adds the coins that a block creates and spends.
func (c coinLives) recordBlockDiff(b *block, d chain.Diff) {
	for i := range d.Created {
		coin := &d.Created[i]
		life := coinLife{in: b, coin: coin}
		if old, known := c[coin.OutPoint]; known {
			life.also = &old
		}
		c[coin.OutPoint] = life
	}
	for i := range d.Spent {
		life := c[d.Spent[i].OutPoint]
		if life.by != nil {
			life = coinLife{also: new(life)}
		}
		life.by = b
		c[d.Spent[i].OutPoint] = life
	}
}

func (l *coinLife) isSpentOnBranch(tip *block) bool {
	for ; l != nil; l = l.also {
		if l.by != nil && tip.descendsFrom(l.by) {
			return true
		}
	}
	return false
}

// coinCreatedOnBranch returns the coin if the branch that ends in tip created it, and nil otherwise. at is the coin's
// outpoint.
func (l *coinLife) coinCreatedOnBranch(tip *block, at chain.OutPoint) *chain.Coin {
	for ; l != nil; l = l.also {
		if l.in == nil || !tip.descendsFrom(l.in) {
			continue
		}
		if l.coin != nil {
			return l.coin
		}
		created := l.in.contents().step.Diff.Created
		return &created[slices.IndexFunc(created, func(c chain.Coin) bool { return c.OutPoint == at })]
	}
	return nil
}

// creatingBlock returns a block that created the coin at an outpoint.
func (c coinLives) creatingBlock(at chain.OutPoint) *block {
	life := c[at]
	l := &life
	for l.in == nil {
		l = l.also
	}
	return l.in
}

func (l *coinLife) spendingBlocks() (blocks []*block) {
	for ; l != nil; l = l.also {
		if l.by != nil {
			blocks = append(blocks, l.by)
		}
	}
	return blocks
}

// dropCoinReferences removes the references to the coins that a block created, before the block is packed.
func (c coinLives) dropCoinReferences(b *block, created []chain.Coin) {
	for i := range created {
		life := c[created[i].OutPoint]
		for l := &life; l != nil; l = l.also {
			if l.in == b {
				l.coin = nil
			}
		}
		c[created[i].OutPoint] = life
	}
}

// hasUnspentCoin reports whether a running host has a coin on its best chain or in its mempool, and no payment that
// spends it.
func (h *host) hasUnspentCoin(at chain.OutPoint) bool {
	pool := h.node.Mempool()
	if _, isSpent := pool.Spender(at); isSpent {
		return false
	}
	_, isUnconfirmed := pool.Coin(at)
	return isUnconfirmed || h.disk.world.unspentCoinOnBranch(h.disk.tip, at) != nil
}
