package node_test

import (
	"fmt"
	"maps"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// blockTree contains all blocks of TestModel, whether or not a node has them.
type blockTree struct {
	all  []*modelBlock // in the order of their creation; the first is the genesis
	byID map[chain.Hash]*modelBlock
}

type modelBlock struct {
	name    string // its number and height, as in b17@5
	body    chain.CheckedBlock
	state   chain.State
	parent  *modelBlock
	invalid bool        // whether it or an ancestor breaks a rule
	coins   chain.Coins // UTXO set after it; nil if it is invalid
}

func newBlockTree(p *chain.Params) *blockTree {
	genesis := &modelBlock{name: "genesis", state: p.GenesisState(), coins: chain.Coins{}}
	genesis.coins.Apply(p.GenesisCoins())
	return &blockTree{all: []*modelBlock{genesis}, byID: map[chain.Hash]*modelBlock{genesis.state.ID: genesis}}
}

// branchHas reports whether b or one of its ancestors matches.
func (b *modelBlock) branchHas(match func(*modelBlock) bool) bool {
	for ; b != nil; b = b.parent {
		if match(b) {
			return true
		}
	}
	return false
}

func (b *modelBlock) descendsFrom(ancestor *modelBlock) bool {
	return b.branchHas(func(a *modelBlock) bool { return a == ancestor })
}

type blockPlan struct {
	level  int // difficulty toward which the block's timestamp steers; see model.anyLevel
	txs    []*chain.Tx
	greedy bool // whether the coinbase pays one grain too much
}

// build adds a child of parent to the tree.
func (m *model) build(parent *modelBlock, plan blockPlan) *modelBlock {
	name := fmt.Sprintf("b%d@%d", len(m.all), parent.state.Height+1)
	gap := m.gapToward(plan.level, parent.state)
	block := chaintest.Block(m.p, parent.state, chaintest.Plan{Name: name, Gap: gap, Pay: chaintest.Address(9), Txs: plan.txs})
	if plan.greedy {
		block.Coinbase.Outputs[0].Value++
		chaintest.Seal(m.p, block)
	}
	b := &modelBlock{
		name: name, body: chaintest.Check(m.p, block), state: chaintest.After(m.p, parent.state, block),
		parent: parent, invalid: parent.invalid || plan.greedy,
	}
	if !b.invalid {
		_, diff, err := chain.Connect(m.p, parent.state, b.body, parent.coins.Find(b.body.Needs()))
		if err != nil {
			m.Fatalf("the template of %s is invalid: %v", name, err)
		}
		b.coins = maps.Clone(parent.coins)
		b.coins.Apply(diff)
	}
	m.all = append(m.all, b)
	m.byID[b.state.ID] = b
	m.Logf("%s on %s has work %v, invalid %v", name, parent.name, b.state.Work.Big(), b.invalid)
	return b
}

// gapToward returns the chaintest.Plan.Gap that moves the difficulty toward a level, or varies it there.
func (m *model) gapToward(level int, parent chain.State) int64 {
	switch bits := chain.NextBits(m.p, parent).Work().Big().BitLen(); {
	case bits > level+1:
		return m.p.Spacing + m.p.HalfLife
	case bits < level:
		return -1
	}
	return []int64{0, 0, 0, 1, 3}[m.r.IntN(5)]
}
