package judge

import (
	"cmp"
	"iter"
	"slices"
	"sort"

	"cairn/chain"
	"cairn/converge"
)

// block is a block that at least one node stored. If several nodes stored it, they share one value of this type.
type block struct {
	id      chain.Hash
	root    bool   // whether this is the genesis block
	parent  *block // nil for the genesis block, and until the method link has run
	skip    *block // a more distant ancestor, which speeds up the search for ancestors (see skipHeight)
	height  uint64
	header  chain.Header
	raw     []byte
	found   int64         // when the first node stored the block, in Unix milliseconds
	miner   chain.Address // address that the coinbase pays, from which the block's finder is derived
	reward  chain.Amount  // amount that the coinbase pays
	txs     []chain.Hash  // ids of the payments in the block, without the coinbase
	state   chain.State   // chain state after this block, set by replay
	invalid error         // consensus rule that this block or one of its ancestors violates; nil if the block is valid
	kids    []*block      // child blocks, sorted by id
}

// tree contains the blocks of all branches, and indexes of the payments in them.
type tree struct {
	params  *chain.Params
	check   func([]chain.NamedTx) ([]chain.CheckedTx, error)
	valid   func(chain.Hash) Block // see Judge.Block; nil if blocks must be decoded and validated
	genesis *block
	blocks  map[chain.Hash]*block
	found   []*block                        // all blocks except the genesis block, sorted by the time at which they were found
	holds   map[chain.Hash][]chain.Hash     // for each payment, the blocks that contain it
	spends  map[chain.OutPoint][]chain.Hash // for each coin, the payments that spend it
	inputs  map[chain.Hash][]chain.OutPoint // for each payment, the coins that it spends

	checked   map[chain.Hash]error               // cached results of checkPayment
	conflicts map[chain.Hash][]converge.Conflict // cached results of conflictsOf
}

func newTree(p *chain.Params) *tree {
	root := &block{id: p.GenesisID(), root: true, header: p.Genesis.Header, state: p.GenesisState()}
	return &tree{
		params: p, genesis: root,
		check:  func(txs []chain.NamedTx) ([]chain.CheckedTx, error) { return chain.CheckNamed(p, txs) },
		blocks: map[chain.Hash]*block{root.id: root},
		holds:  map[chain.Hash][]chain.Hash{}, spends: map[chain.OutPoint][]chain.Hash{}, inputs: map[chain.Hash][]chain.OutPoint{},
		checked: map[chain.Hash]error{}, conflicts: map[chain.Hash][]converge.Conflict{},
	}
}

// t.add(id, raw, now) adds a block, with the time at which a node recorded it. If several nodes recorded the block,
// the tree keeps the earliest time.
func (t *tree) add(id chain.Hash, raw []byte, now int64) {
	if b := t.blocks[id]; b != nil {
		b.found = min(b.found, now)
		return
	}
	t.blocks[id] = &block{id: id, raw: raw, found: now}
}

// link decodes all blocks, and connects those that descend from the genesis block to their parents.
func (t *tree) link() {
	for _, b := range t.blocks {
		if b == t.genesis {
			continue
		}
		if !t.read(b) {
			b.invalid = chain.Malformed.Err()
			continue
		}
		if parent := t.blocks[b.header.Prev]; parent != nil {
			parent.kids = append(parent.kids, b)
		}
	}
	t.grow()
	for _, b := range t.blocks {
		if b != t.genesis {
			t.found = append(t.found, b)
		}
	}
	slices.SortFunc(t.found, byFound)
}

// read reads the contents of a block, and indexes its payments. It returns false if the encoded block is malformed.
func (t *tree) read(b *block) bool {
	if t.valid != nil {
		known := t.valid(b.id)
		b.header, b.miner, b.state = known.Header, known.Miner, known.State
		for _, tx := range known.Txs {
			t.hold(b, tx.ID(), tx.Tx())
		}
		return true
	}
	body, err := chain.DecodeBlock(b.raw)
	if err != nil || body.ID() != b.id {
		return false
	}
	b.header = body.Header
	if len(body.Coinbase.Outputs) > 0 {
		b.miner = body.Coinbase.Outputs[0].To
	}
	for _, out := range body.Coinbase.Outputs {
		b.reward += out.Value
	}
	for _, tx := range body.Txs {
		t.hold(b, tx.ID(), tx)
	}
	return true
}

// hold indexes a payment that is in the block b.
func (t *tree) hold(b *block, id chain.Hash, tx *chain.Tx) {
	t.payment(id, tx)
	b.txs = append(b.txs, id)
	t.holds[id] = append(t.holds[id], b.id)
}

// foundIn returns the blocks that were found during a period.
func (t *tree) foundIn(s span) []*block {
	after := func(time int64) int {
		return sort.Search(len(t.found), func(i int) bool { return t.found[i].found >= time })
	}
	return t.found[after(s.from):max(after(s.from), after(s.to))]
}

// grow sets the parent, height and skip pointer of each block that descends from the genesis block.
func (t *tree) grow() {
	for todo := []*block{t.genesis}; len(todo) > 0; {
		b := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		slices.SortFunc(b.kids, func(a, b *block) int { return a.id.Compare(b.id) })
		for _, kid := range b.kids {
			kid.parent, kid.height = b, b.height+1
			kid.skip = b.at(skipHeight(kid.height))
			todo = append(todo, kid)
		}
	}
}

// payment indexes the coins that the transaction with the given id spends.
func (t *tree) payment(id chain.Hash, tx *chain.Tx) {
	if _, known := t.inputs[id]; known {
		return
	}
	coins := make([]chain.OutPoint, len(tx.Inputs))
	for i := range tx.Inputs {
		coins[i] = tx.Inputs[i].Prev
		t.spends[coins[i]] = append(t.spends[coins[i]], id)
	}
	t.inputs[id] = coins
}

// b.known() reports whether b is the genesis block or descends from it.
func (b *block) known() bool { return b != nil && (b.parent != nil || b.root) }

// skipHeight returns the height of the ancestor to which the skip pointer of a block at this height leads. As in
// Bitcoin Core's block index, it clears the lowest bits of the height, so that the search for an ancestor takes a
// logarithmic number of steps.
func skipHeight(height uint64) uint64 {
	if height < 2 {
		return 0
	}
	low := func(n uint64) uint64 { return n & (n - 1) }
	if height&1 == 1 {
		return low(low(height-1)) + 1
	}
	return low(height)
}

// b.at(height) returns the ancestor of b at the given height. It returns b itself at b's own height, and nil above
// it.
func (b *block) at(height uint64) *block {
	if b == nil || height > b.height {
		return nil
	}
	for b.height > height {
		if b.skip != nil && b.skip.height >= height {
			b = b.skip
		} else {
			b = b.parent
		}
	}
	return b
}

// b.has(other) reports whether other is b or one of its ancestors.
func (b *block) has(other *block) bool { return other != nil && b.at(other.height) == other }

// fork returns the last common ancestor of a and b.
func fork(a, b *block) *block {
	h := min(a.height, b.height)
	for a, b = a.at(h), b.at(h); a != b; {
		if a.skip != b.skip {
			a, b = a.skip, b.skip
		} else {
			a, b = a.parent, b.parent
		}
	}
	return a
}

// foundSince yields b and its ancestors, newest first, as long as they were found at the given time or later. b may be
// nil.
func (b *block) foundSince(time int64) iter.Seq[*block] {
	return func(yield func(*block) bool) {
		for at := b; at != nil && !at.root && at.found >= time; at = at.parent {
			if !yield(at) {
				return
			}
		}
	}
}

// Header implements converge.Tree.
func (t *tree) Header(id chain.Hash) (parent chain.Hash, height uint64, complete, ok bool) {
	if b := t.blocks[id]; b.known() {
		return b.header.Prev, b.height, true, true
	}
	return chain.Hash{}, 0, false, false
}

// Ancestor implements converge.Tree.
func (t *tree) Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool) {
	return t.blocks[tip].at(height).id, true
}

// depth returns the depth of a payment on the branch that ends in tip, as converge.OfTx defines it. It returns 0 if tip
// is nil.
func (t *tree) depth(tip *block, payment chain.Hash) int64 {
	if tip == nil {
		return 0
	}
	return converge.OfTx(t, tip.id, converge.Where{Blocks: t.holds[payment], Conflicts: t.conflictsOf(payment)}).N
}

// conflictsOf returns the confirmed payments, on all branches, that spend the same coin as a payment or as one of its
// ancestors. All payments must have been indexed.
func (t *tree) conflictsOf(payment chain.Hash) []converge.Conflict {
	list, cached := t.conflicts[payment]
	if cached {
		return list
	}
	for _, coin := range t.inputs[payment] {
		list = append(list, t.conflictsOf(coin.Tx)...)
		for _, rival := range t.spends[coin] {
			for _, b := range t.holds[rival] {
				if rival != payment {
					list = append(list, converge.Conflict{Block: b, By: rival})
				}
			}
		}
	}
	slices.SortFunc(list, func(a, b converge.Conflict) int { return a.Block.Compare(b.Block) })
	t.conflicts[payment] = slices.CompactFunc(list, func(a, b converge.Conflict) bool { return a.Block == b.Block })
	return t.conflicts[payment]
}

// checkPayment decodes, indexes and checks a payment. It caches the result, because many nodes record the same payment.
func (t *tree) checkPayment(raw []byte) error {
	id := chain.SumHash(raw)
	if err, known := t.checked[id]; known {
		return err
	}
	tx, err := chain.DecodeTx(raw)
	if err == nil {
		t.payment(id, tx)
		_, err = t.check([]chain.NamedTx{chain.Name(tx)})
	}
	t.checked[id] = err
	return err
}

// byFound compares blocks, to sort them by the time at which they were found, then by height and id.
func byFound(a, b *block) int {
	return cmp.Or(cmp.Compare(a.found, b.found), cmp.Compare(a.height, b.height), a.id.Compare(b.id))
}
