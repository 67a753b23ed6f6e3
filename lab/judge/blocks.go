package judge

import (
	"cmp"
	"iter"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/lab/internal/skiplist"
)

// block is a block that at least one node stored. If several nodes stored it, they share one value of this type.
type block struct {
	id       chain.Hash
	root     bool   // whether this is the genesis block
	parent   *block // nil for the genesis block, and until linkBlocks has run
	skip     *block // a more distant ancestor, which speeds up the search for ancestors (see skiplist.Height)
	height   uint64
	header   chain.Header
	raw      []byte
	found    int64         // when the first node stored the block, in Unix milliseconds
	miner    chain.Address // address that the coinbase pays, from which the block's finder is derived
	reward   chain.Amount  // amount that the coinbase pays
	txs      []chain.Hash  // ids of the payments in the block, without the coinbase
	state    chain.State   // chain state after this block, set by validateBlocks
	invalid  error         // consensus rule that this block or one of its ancestors violates; nil if the block is valid
	children []*block      // sorted by id
}

// tree contains the blocks of all branches, and indexes of the payments in them.
type tree struct {
	params     *chain.Params
	check      func([]chain.NamedTx) ([]chain.CheckedTx, error)
	validated  func(chain.Hash) Block // see Judge.Block; nil if blocks must be decoded and validated
	genesis    *block
	blocks     map[chain.Hash]*block
	found      []*block                        // all blocks except the genesis block, sorted by the time at which they were found
	blocksWith map[chain.Hash][]chain.Hash     // for each payment and reward, the blocks that contain it
	spends     map[chain.OutPoint][]chain.Hash // for each coin, the payments that spend it
	inputs     map[chain.Hash][]chain.OutPoint // for each payment, the coins that it spends

	checked map[chain.Hash]error          // cached results of checkPayment
	where   map[chain.Hash]converge.Where // cached results of locatePayment
}

func newTree(p *chain.Params) *tree {
	root := &block{id: p.GenesisID(), root: true, header: p.Genesis.Header, state: p.GenesisState()}
	return &tree{
		params: p, genesis: root,
		check:      func(txs []chain.NamedTx) ([]chain.CheckedTx, error) { return chain.CheckNamed(p, txs) },
		blocks:     map[chain.Hash]*block{root.id: root},
		blocksWith: map[chain.Hash][]chain.Hash{}, spends: map[chain.OutPoint][]chain.Hash{}, inputs: map[chain.Hash][]chain.OutPoint{},
		checked: map[chain.Hash]error{}, where: map[chain.Hash]converge.Where{},
	}
}

// addBlock adds a block, with the time at which a node recorded it. If several nodes recorded the block,
// the tree keeps the earliest time.
func (t *tree) addBlock(id chain.Hash, raw []byte, now int64) {
	if b := t.blocks[id]; b != nil {
		b.found = min(b.found, now)
		return
	}
	t.blocks[id] = &block{id: id, raw: raw, found: now}
}

// linkBlocks decodes all blocks, and connects those that descend from the genesis block to their parents.
func (t *tree) linkBlocks() {
	for _, b := range t.blocks {
		if b == t.genesis {
			continue
		}
		t.found = append(t.found, b)
		if !t.decodeBlock(b) {
			b.invalid = chain.Malformed.Err()
			continue
		}
		if parent := t.blocks[b.header.Prev]; parent != nil {
			parent.children = append(parent.children, b)
		}
	}
	t.setAncestors()
	slices.SortFunc(t.found, byFound)
}

// decodeBlock reads the contents of a block, and indexes its payments. It returns false if the encoded block is
// malformed.
func (t *tree) decodeBlock(b *block) bool {
	if t.validated != nil {
		known := t.validated(b.id)
		b.header, b.miner, b.state = known.Header, known.Miner, known.State
		for _, tx := range known.Txs {
			t.indexPaymentInBlock(b, tx.ID(), tx.Tx())
		}
		return true
	}
	body, err := chain.DecodeBlock(b.raw)
	if err != nil || body.ID() != b.id {
		return false
	}
	b.header = body.Header
	reward := body.Coinbase.ID()
	t.blocksWith[reward] = append(t.blocksWith[reward], b.id)
	if len(body.Coinbase.Outputs) > 0 {
		b.miner = body.Coinbase.Outputs[0].To
	}
	for _, out := range body.Coinbase.Outputs {
		b.reward += out.Value
	}
	for _, tx := range body.Txs {
		t.indexPaymentInBlock(b, tx.ID(), tx)
	}
	return true
}

func (t *tree) indexPaymentInBlock(b *block, id chain.Hash, tx *chain.Tx) {
	t.indexInputs(id, tx)
	b.txs = append(b.txs, id)
	t.blocksWith[id] = append(t.blocksWith[id], b.id)
}

func (t *tree) blocksFoundIn(s span) []*block {
	return partDuring(t.found, s, func(b *block) int64 { return b.found })
}

func (t *tree) setAncestors() {
	for todo := []*block{t.genesis}; len(todo) > 0; {
		b := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		slices.SortFunc(b.children, func(a, b *block) int { return a.id.Compare(b.id) })
		for _, kid := range b.children {
			kid.parent, kid.height = b, b.height+1
			kid.skip = b.ancestorAt(skiplist.Height(kid.height))
			todo = append(todo, kid)
		}
	}
}

func (t *tree) indexInputs(id chain.Hash, tx *chain.Tx) {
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

func (b *block) reachesGenesis() bool { return b != nil && (b.parent != nil || b.root) }

// ancestorAt returns the ancestor of b at the given height. It returns b itself at b's own height, and nil above it.
func (b *block) ancestorAt(height uint64) *block {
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

// branchContains reports whether other is b or one of its ancestors.
func (b *block) branchContains(other *block) bool {
	return other != nil && b.ancestorAt(other.height) == other
}

func commonAncestor(a, b *block) *block {
	h := min(a.height, b.height)
	for a, b = a.ancestorAt(h), b.ancestorAt(h); a != b; {
		if a.skip != b.skip {
			a, b = a.skip, b.skip
		} else {
			a, b = a.parent, b.parent
		}
	}
	return a
}

// ancestorsFoundSince yields b and its ancestors, newest first, as long as they were found at the given time or later.
// b may be nil.
func (b *block) ancestorsFoundSince(time int64) iter.Seq[*block] {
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
	if b := t.blocks[id]; b.reachesGenesis() {
		return b.header.Prev, b.height, true, true
	}
	return chain.Hash{}, 0, false, false
}

// Ancestor implements converge.Tree.
func (t *tree) Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool) {
	return t.blocks[tip].ancestorAt(height).id, true
}

// paymentDepth returns the depth of a payment on the branch that ends in tip, as converge.OfTx defines it. It returns 0
// if tip is nil.
func (t *tree) paymentDepth(tip *block, payment chain.Hash) int64 {
	if tip == nil {
		return 0
	}
	return converge.OfTx(t, tip.id, t.locatePayment(payment)).N
}

// locatePayment returns the blocks, on all branches, that decide the depth of a payment: those with the payment, with a
// rival of it or of one of its ancestors, and with a reward that it needs. All payments must have been indexed.
func (t *tree) locatePayment(payment chain.Hash) converge.Where {
	w, cached := t.where[payment]
	if cached {
		return w
	}
	w.Blocks, w.Rewards = t.blocksWith[payment], t.spentRewards(payment)
	for _, coin := range t.inputs[payment] {
		parent := t.locatePayment(coin.Tx)
		w.Conflicts, w.Rewards = append(w.Conflicts, parent.Conflicts...), append(w.Rewards, parent.Rewards...)
		for _, rival := range t.spends[coin] {
			for _, b := range t.blocksWith[rival] {
				if rival != payment {
					w.Conflicts = append(w.Conflicts, converge.Conflict{Block: b, By: rival})
				}
			}
		}
	}
	slices.SortFunc(w.Conflicts, func(a, b converge.Conflict) int { return a.Block.Compare(b.Block) })
	w.Conflicts = slices.CompactFunc(w.Conflicts, func(a, b converge.Conflict) bool { return a.Block == b.Block })
	w.Rewards = t.latestRewards(w.Rewards)
	t.where[payment] = w
	return w
}

// latestRewards omits each reward that precedes another one on its branch, because a branch that excludes a block also
// excludes its descendants. Otherwise, the lists of a chain of payments would grow with its length.
func (t *tree) latestRewards(rewards [][]chain.Hash) (latest [][]chain.Hash) {
	slices.SortFunc(rewards, func(a, b []chain.Hash) int { return cmp.Compare(t.blocks[b[0]].height, t.blocks[a[0]].height) })
	for _, reward := range rewards {
		if !slices.ContainsFunc(latest, func(later []chain.Hash) bool { return t.allDescendFrom(later, reward) }) {
			latest = append(latest, reward)
		}
	}
	return latest
}

// allDescendFrom reports whether the branch of each tip contains one of the given blocks.
func (t *tree) allDescendFrom(tips, blocks []chain.Hash) bool {
	for _, tip := range tips {
		if !slices.ContainsFunc(blocks, func(b chain.Hash) bool { return t.blocks[tip].branchContains(t.blocks[b]) }) {
			return false
		}
	}
	return true
}

// spentRewards returns, for each block reward that a payment spends, the blocks that contain the reward.
func (t *tree) spentRewards(payment chain.Hash) (rewards [][]chain.Hash) {
	for _, coin := range t.inputs[payment] {
		if blocks := t.blocksWith[coin.Tx]; len(blocks) > 0 && len(t.inputs[coin.Tx]) == 0 {
			rewards = append(rewards, slices.SortedFunc(slices.Values(blocks), chain.Hash.Compare))
		}
	}
	return rewards
}

// checkPayment decodes, indexes and checks a payment. It caches the result, because many nodes record the same payment.
func (t *tree) checkPayment(raw []byte) error {
	id := chain.SumHash(raw)
	if err, known := t.checked[id]; known {
		return err
	}
	tx, err := chain.DecodeTx(raw)
	if err == nil {
		t.indexInputs(id, tx)
		_, err = t.check([]chain.NamedTx{chain.Name(tx)})
	}
	t.checked[id] = err
	return err
}

// byFound compares blocks, to sort them by the time at which they were found, then by height and id.
func byFound(a, b *block) int {
	return cmp.Or(cmp.Compare(a.found, b.found), cmp.Compare(a.height, b.height), a.id.Compare(b.id))
}
