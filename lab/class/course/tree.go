package course

import (
	"slices"

	"cairn/chain"
)

// block is a sequence of bytes that was sent as a block. Several of them can have the same id, but only one is valid.
type block struct {
	id      chain.Hash
	raw     []byte
	header  chain.Header
	body    chain.CheckedBlock
	invalid error       // the rule that the block breaks; nil if it is valid, or cannot be checked without its parent
	parent  *block      // nil until the block is connected
	state   chain.State // also set for an invalid block, so that it can be drawn and extended
	diff    chain.Diff
	note    string // what a script tests with this block; may be ""
}

// tree contains all blocks of a run, with the verdicts of package chain.
type tree struct {
	params  *chain.Params
	genesis *block
	copies  map[chain.Hash]*block // by the hash of all bytes
}

func newTree(p *chain.Params) *tree {
	t := &tree{params: p, copies: map[chain.Hash]*block{}}
	t.genesis = t.add(p.Genesis.Bytes())
	t.genesis.state, t.genesis.diff = p.GenesisState(), p.GenesisCoins()
	return t
}

// add returns the block with the given bytes, checked against the rules that do not depend on the chain.
func (t *tree) add(raw []byte) *block {
	key := chain.SumHash(raw)
	if b := t.copies[key]; b != nil {
		return b
	}
	b := &block{id: chain.RawBlock(raw).ID(), raw: raw}
	b.header = chain.ReadHeader(chain.NewReader(raw))
	b.body, b.invalid = t.parseAndCheckBlock(raw)
	t.copies[key] = b
	return b
}

func (t *tree) parseAndCheckBlock(raw []byte) (chain.CheckedBlock, error) {
	body, err := chain.ReadBody(raw)
	if err != nil {
		return chain.CheckedBlock{}, err
	}
	txs, err := chain.CheckNamed(t.params, body.Txs())
	if err != nil {
		return chain.CheckedBlock{}, err
	}
	return chain.CheckBody(t.params, body, txs)
}

// connect checks b against the rules that depend on its branch.
func (t *tree) connect(b, parent *block) {
	if b.parent != nil {
		return
	}
	b.parent = parent
	if b.invalid == nil && parent.invalid != nil {
		b.invalid = chain.BadParent.Err()
	}
	if b.invalid == nil {
		var found []*chain.Coin
		for _, at := range b.body.Needs() {
			found = append(found, parent.unspentCoin(at))
		}
		b.state, b.diff, b.invalid = chain.Connect(t.params, parent.state, b.body, found)
	}
	if b.invalid != nil {
		h := b.header
		b.state = chain.State{Height: parent.state.Height + 1, ID: b.id, Bits: h.Bits, Time: h.Time, Work: parent.state.Work.Plus(h.Bits.Work())}
	}
}

// connected reports whether b is linked to the genesis block, so that it has a height.
func (t *tree) connected(b *block) bool { return b.parent != nil || b == t.genesis }

// unspentCoin returns the coin at an outpoint if it is unspent after b, and nil otherwise.
func (b *block) unspentCoin(at chain.OutPoint) *chain.Coin {
	is := func(c chain.Coin) bool { return c.OutPoint == at }
	for ; b != nil && !slices.ContainsFunc(b.diff.Spent, is); b = b.parent {
		if i := slices.IndexFunc(b.diff.Created, is); i >= 0 {
			return &b.diff.Created[i]
		}
	}
	return nil
}

// ancestor returns the block that is n blocks before b, or the genesis block if there is none.
func (b *block) ancestor(n int) *block {
	for ; n > 0 && b.parent != nil; n-- {
		b = b.parent
	}
	return b
}

// rewardCoin returns the first coin of a valid block's coinbase.
func (b *block) rewardCoin() chain.Coin { return b.body.Block().Coinbase.Out(b.body.CoinbaseID(), 0) }

// fork returns the last common ancestor of two connected blocks, and the blocks from there to each, oldest first.
func fork(a, b *block) (common *block, toA, toB []*block) {
	for a != b {
		if a.state.Height >= b.state.Height {
			a, toA = a.parent, append(toA, a)
		} else {
			b, toB = b.parent, append(toB, b)
		}
	}
	slices.Reverse(toA)
	slices.Reverse(toB)
	return a, toA, toB
}

// view contains the blocks that one node has received.
type view struct {
	tree    *tree
	all     map[chain.Hash]*block   // all blocks; of several with the same id, the valid one
	valid   map[chain.Hash]*block   // valid blocks whose ancestors were all received
	orphans map[chain.Hash][]*block // by the id of the parent
	best    *block                  // the first of the valid blocks with the most work
}

func newView(t *tree) *view {
	g := t.genesis
	return &view{
		tree: t, all: map[chain.Hash]*block{g.id: g}, valid: map[chain.Hash]*block{g.id: g},
		orphans: map[chain.Hash][]*block{}, best: g,
	}
}

// add adds a block, and returns the blocks that have become valid.
func (v *view) add(b *block) (added []*block) {
	if old := v.all[b.id]; old != nil && (old.invalid == nil || old == b) {
		return nil
	}
	v.all[b.id] = b
	if v.valid[b.header.Prev] == nil {
		v.orphans[b.header.Prev] = append(v.orphans[b.header.Prev], b)
		return nil
	}
	for todo := []*block{b}; len(todo) > 0; todo = todo[1:] {
		next := todo[0]
		v.tree.connect(next, v.valid[next.header.Prev])
		if next.invalid != nil {
			continue
		}
		v.valid[next.id], added = next, append(added, next)
		if next.state.Work.Cmp(v.best.state.Work) > 0 {
			v.best = next
		}
		todo = append(todo, v.orphans[next.id]...)
		delete(v.orphans, next.id)
	}
	return added
}

// oldestInvalidOrOrphan returns the oldest block on b's branch that was received but is not valid. It is either invalid
// or an orphan.
func (v *view) oldestInvalidOrOrphan(b *block) *block {
	for v.valid[b.header.Prev] == nil && v.all[b.header.Prev] != nil {
		b = v.all[b.header.Prev]
	}
	return b
}
