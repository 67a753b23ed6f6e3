package course

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
)

// builder creates random valid blocks and payments, which cases then change.
type builder struct {
	tree   *tree
	rand   *rand.Rand
	keys   map[chain.Address]schnorr.PrivateKey
	owners []chain.Address // the keys of the map keys, in a fixed order
}

func newBuilder(t *tree, r *rand.Rand, keys ...schnorr.PrivateKey) *builder {
	u := &builder{tree: t, rand: r, keys: map[chain.Address]schnorr.PrivateKey{}}
	for _, k := range keys {
		u.keys[k.Public()] = k.Unchecked()
		u.owners = append(u.owners, k.Public())
	}
	return u
}

func pick[T any](r *rand.Rand, list []T) T { return list[r.IntN(len(list))] }

func shuffled[T any](r *rand.Rand, list []T) []T {
	list = slices.Clone(list)
	r.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

func randomBytes(r *rand.Rand, n int) (b []byte) {
	for len(b) < n {
		b = binary.LittleEndian.AppendUint64(b, r.Uint64())
	}
	return b[:n]
}

// spendableCoins returns the builder's coins that a child of parent can spend, in random order. It omits small ones.
func (bld *builder) spendableCoins(parent *block) (list []chain.Coin) {
	for b := parent; b != nil; b = b.parent {
		for _, c := range b.diff.Created {
			usable := slices.Contains(bld.owners, c.Owner) && c.Value > chain.CRN/100
			if usable && bld.tree.params.Mature(c, parent.state.Height+1) && parent.unspentCoin(c.OutPoint) != nil {
				list = append(list, c)
			}
		}
	}
	return shuffled(bld.rand, list)
}

// newPayment returns a signed payment with two outputs and a fee.
func (bld *builder) newPayment(coins ...chain.Coin) *chain.Tx {
	tx := &chain.Tx{Memo: randomBytes(bld.rand, bld.rand.IntN(9))}
	var sum chain.Amount
	for _, c := range coins {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
		sum += c.Value
	}
	fee := chain.Amount(1000 + bld.rand.IntN(9000))
	tx.Outputs = []chain.Output{{Value: sum / 2, To: pick(bld.rand, bld.owners)}, {Value: sum - sum/2 - fee, To: pick(bld.rand, bld.owners)}}
	return bld.sign(tx)
}

// newLargePayment returns a payment with the given number of further outputs.
func (bld *builder) newLargePayment(c chain.Coin, outputs int) *chain.Tx {
	tx := bld.newPayment(c)
	tx.Outputs[0].Value -= chain.Amount(outputs)
	tx.Outputs = append(tx.Outputs, slices.Repeat([]chain.Output{{Value: 1, To: c.Owner}}, outputs)...)
	return bld.sign(tx)
}

// newPaymentOfSize returns a payment of exactly the given number of bytes.
func (bld *builder) newPaymentOfSize(c chain.Coin, size int) *chain.Tx {
	const emptyPayment, output = 240, 40 // upper bounds in bytes
	tx := bld.newLargePayment(c, (size-emptyPayment)/output)
	tx.Memo = append(tx.Memo, randomBytes(bld.rand, size-tx.Size())...)
	return bld.sign(tx)
}

func (bld *builder) sign(tx *chain.Tx) *chain.Tx {
	_ = tx.Sign(bld.tree.params.GenesisID(), bld.keys) // the builder spends only coins whose keys it has
	return tx
}

// firstCoin returns the first coin that tx creates.
func firstCoin(tx *chain.Tx) chain.Coin { return tx.Out(tx.ID(), 0, 0) }

// draft is a block that has no merkle root and no nonce yet.
type draft struct {
	*builder
	*chain.Block
	parent *block
	unused []chain.Coin            // coins that the block can still spend; nil until the first call of takeSpendableCoin
	wins   func(chain.Hash) bool   // replaces the proof of work; may be nil
	rooted func()                  // called once the merkle root is set; may be nil
	encode func(raw []byte) []byte // changes the encoded block; may be nil
}

// newDraft returns a valid child of parent.
func (bld *builder) newDraft(parent *block, txs ...*chain.Tx) *draft {
	p, height := bld.tree.params, parent.state.Height+1
	header := chain.Header{
		Version: chain.HeaderVersion, Prev: parent.id, Time: parent.state.Time + uint32(p.Spacing), Bits: chain.NextBits(p, parent.state),
	}
	coinbase := &chain.Coinbase{
		Height: height, Outputs: []chain.Output{{Value: p.Subsidy(height), To: pick(bld.rand, bld.owners)}},
		Extra: randomBytes(bld.rand, chain.MinCoinbase-4+bld.rand.IntN(9)), // long enough for a coinbase without outputs
	}
	d := &draft{builder: bld, parent: parent, Block: &chain.Block{Header: header, Coinbase: coinbase}}
	d.addPayments(txs...)
	return d
}

// addPayments appends payments, and adds their fees to the coinbase.
func (d *draft) addPayments(txs ...*chain.Tx) {
	for _, tx := range txs {
		d.Txs = append(d.Txs, tx)
		for _, in := range tx.Inputs {
			d.Coinbase.Outputs[0].Value += in.Value
		}
		for _, out := range tx.Outputs {
			d.Coinbase.Outputs[0].Value -= out.Value
		}
	}
}

// takeSpendableCoin returns a coin that the block can spend, and that no earlier call has returned.
func (d *draft) takeSpendableCoin() (c chain.Coin) {
	if d.unused == nil {
		d.unused = slices.DeleteFunc(d.spendableCoins(d.parent), func(c chain.Coin) bool {
			return slices.ContainsFunc(d.Txs, func(tx *chain.Tx) bool { return tx.Inputs[0].Prev == c.OutPoint })
		})
	}
	c, d.unused = d.unused[0], d.unused[1:]
	return c
}

func (d *draft) addValidPayments(n int) {
	for range n {
		d.addPayments(d.newPayment(d.takeSpendableCoin()))
	}
}

// addAlteredPayment appends a payment that is signed after the given function has changed it.
func (d *draft) addAlteredPayment(change func(tx *chain.Tx)) {
	tx := d.newPayment(d.takeSpendableCoin())
	change(tx)
	d.addPayments(d.sign(tx))
}

// padToSize adds a payment and a memo, so that the block has exactly the given size.
func (d *draft) padToSize(size int) {
	d.Coinbase.Memo = randomBytes(d.rand, 1+d.rand.IntN(chain.MaxMemo))
	d.addPayments(d.newPaymentOfSize(d.takeSpendableCoin(), size-len(d.Bytes())))
}

// fundAndDraftSpend adds a payment to the given owner, and returns an unsigned payment that spends the new coin.
func (d *draft) fundAndDraftSpend(owner chain.Address) *chain.Tx {
	d.addAlteredPayment(func(tx *chain.Tx) { tx.Outputs[0].To = owner })
	c := firstCoin(d.lastPayment())
	return &chain.Tx{Inputs: []chain.Input{{Prev: c.OutPoint, Value: c.Value, Owner: owner}}, Outputs: []chain.Output{{Value: c.Value}}}
}

func (d *draft) lastPayment() *chain.Tx { return d.Txs[len(d.Txs)-1] }

// ancestorRewardCoin returns the coin of the coinbase that is the given number of blocks before d.
func (d *draft) ancestorRewardCoin(back uint64) chain.Coin {
	return d.parent.ancestor(int(back) - 1).rewardCoin()
}

// mineAndAddToTree sets the merkle root and the nonce, and adds the block to the tree.
func (d *draft) mineAndAddToTree() *block {
	d.Header.Root, _ = chain.MerkleRoot(d.Leaves())
	if d.rooted != nil {
		d.rooted()
	}
	if d.wins == nil {
		target, _ := d.Header.Bits.Target()
		d.wins = target.Met
	}
	d.Header.Nonce = d.rand.Uint32()
	for !d.wins(d.ID()) {
		d.Header.Nonce++
	}
	raw := d.Bytes()
	if d.encode != nil {
		raw = d.encode(raw)
	}
	b := d.tree.add(raw)
	d.tree.connect(b, d.parent)
	return b
}

// buildBlocksOn returns n valid blocks on top of parent, oldest first. If gaps are given, each block has one of them.
func (bld *builder) buildBlocksOn(parent *block, n int, gaps ...uint32) (list []*block) {
	for range n {
		d := bld.newDraft(parent)
		if len(gaps) > 0 {
			d.Header.Time = parent.state.Time + pick(bld.rand, gaps)
		}
		parent = d.mineAndAddToTree()
		list = append(list, parent)
	}
	return list
}

// buildBranchFrom returns first, followed by n valid blocks on top of it.
func (bld *builder) buildBranchFrom(first *block, n int) []*block {
	return append([]*block{first}, bld.buildBlocksOn(first, n)...)
}
