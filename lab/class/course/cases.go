package course

import (
	"crypto/sha256"
	"math/big"
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
)

// blockCase is an unusual block. Valid ones catch nodes that are too strict.
type blockCase struct {
	breaks chain.Kind // the first rule that package chain finds broken, or valid
	note   string
	change func(d *draft)
}

const (
	valid chain.Kind = ""

	minusOne chain.Amount = 1<<64 - 1 // for a program that reads values with a sign
)

var headerCases = []blockCase{
	{valid, "miners may change the version bits 1fffe000", func(d *draft) { d.Header.Version |= chain.RollingBits }},
	{chain.BadVersion, "the version is not 1", func(d *draft) { d.Header.Version += 2 << d.rand.IntN(12) }},
	{chain.BadVersion, "the version is 0", func(d *draft) { d.Header.Version = 0 }},
	{chain.BadVersion, "one of the three highest bits of the version is set", func(d *draft) {
		d.Header.Version |= 1 << (29 + d.rand.IntN(3))
	}},
	{chain.TooOld, "the block is one second older than its parent", func(d *draft) { d.Header.Time = d.parent.state.Time - 1 }},
	{chain.BadBits, "the block meets an easier target than the required one", func(d *draft) {
		d.Header.Bits = 0x2000ffff + chain.Bits(d.rand.IntN(1<<20))
	}},
	{chain.BadBits, "the block meets a harder target than the required one", func(d *draft) {
		d.Header.Bits -= 1 + chain.Bits(d.rand.IntN(99))
	}},
	{chain.HighHash, "the id is only a little above the target", func(d *draft) {
		target, _ := d.Header.Bits.Target()
		near, _ := (d.Header.Bits + d.Header.Bits&0xffffff/8).Target()
		d.wins = func(id chain.Hash) bool { return near.Met(id) && !target.Met(id) }
	}},
	{chain.HighHash, "the highest bit of the id is set: read it without a sign", func(d *draft) {
		d.wins = func(id chain.Hash) bool { return id[len(id)-1] >= 0x80 }
	}},
}

var bodyCases = []blockCase{
	{valid, "the block has 3 transactions: the merkle tree repeats the last id", func(d *draft) { d.addValidPayments(2) }},
	{valid, "the block has 6 transactions: the second level of the merkle tree repeats its last hash", func(d *draft) {
		d.addValidPayments(5)
	}},
	{valid, "a payment has more than 252 outputs, so their number is a varint of three bytes", func(d *draft) {
		d.addPayments(d.newLargePayment(d.takeSpendableCoin(), 251+d.rand.IntN(30)))
	}},
	{valid, "a payment has no fee", func(d *draft) { d.addAlteredPayment(withoutFee) }},
	{valid, "the coinbase pays less than it could", func(d *draft) { d.Coinbase.Outputs[0].Value /= 2 }},
	{valid, "the coinbase has no outputs", func(d *draft) { d.Coinbase.Outputs = nil }},
	{valid, "the block has exactly max_block bytes, a varint of three bytes, and a memo in its coinbase", func(d *draft) {
		d.padToSize(d.tree.params.MaxBlock)
	}},
	{chain.BadLength, "the block is one byte too large", func(d *draft) { d.padToSize(d.tree.params.MaxBlock + 1) }},
	{chain.BadRoot, "the merkle root is wrong in one bit", func(d *draft) { d.rooted = func() { d.Header.Root[d.rand.IntN(32)] ^= 1 } }},
	{chain.Mutated, "a payment appears twice", func(d *draft) {
		d.addValidPayments(2)
		d.addPayments(d.Txs[len(d.Txs)-2])
	}},
	{chain.BadHeight, "the coinbase names the height of the parent", func(d *draft) { d.Coinbase.Height-- }},
	{chain.BadHeight, "the coinbase names a height that is one too large", func(d *draft) { d.Coinbase.Height++ }},
	{chain.BadReward, "a second output of the coinbase pays one grain too much", func(d *draft) { d.addCoinbaseOutputs(1) }},
	{chain.ZeroOutput, "an output of the coinbase is 0", func(d *draft) { d.addCoinbaseOutputs(0) }},
	{chain.TooLarge, "the sum of the coinbase's outputs overflows 64 bits", func(d *draft) { d.addCoinbaseOutputs(1<<63-1, 1<<63-1, 2) }},
	{chain.TooLarge, "an output of the coinbase has its highest bit set: read it without a sign", func(d *draft) {
		d.addCoinbaseOutputs(minusOne, 1)
	}},
	{chain.Malformed, "a byte follows the last transaction", func(d *draft) {
		d.encode = func(raw []byte) []byte { return append(raw, 0) }
	}},
	{chain.Malformed, "the last byte of the block is missing", func(d *draft) {
		d.encode = func(raw []byte) []byte { return raw[:len(raw)-1] }
	}},
	{chain.Malformed, "the coinbase begins with the byte 1", func(d *draft) { d.setCoinbaseKind(1) }},
	{chain.Malformed, "the coinbase begins with the byte 3", func(d *draft) { d.setCoinbaseKind(3) }},
	{chain.NoOutputs, "a payment has no outputs", func(d *draft) { d.addAlteredPayment(func(tx *chain.Tx) { tx.Outputs = nil }) }},
	{chain.ZeroOutput, "an output of a payment is 0", func(d *draft) { d.addAlteredPayment(func(tx *chain.Tx) { tx.Outputs[1].Value = 0 }) }},
	{chain.BelowOut, "a payment pays one grain more than it spends", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) { tx.Outputs[1].Value = tx.Inputs[0].Value - tx.Outputs[0].Value + 1 })
	}},
	{chain.TooLarge, "the sum of a payment's outputs overflows 64 bits", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) { tx.Outputs = append(tx.Outputs, outputs(1<<63-1, 1<<63-1, 2)...) })
	}},
	{chain.TooLarge, "an output of a payment has its highest bit set: read it without a sign", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) { tx.Outputs = append(tx.Outputs, outputs(minusOne, 1)...) })
	}},
	{chain.LooseCoinbase, "the block has a second coinbase", func(d *draft) {
		second := d.newDraft(d.parent).Coinbase
		d.rooted = func() { d.Header.Root, _ = chain.MerkleRoot(append(d.Leaves(), second.ID())) }
		d.encode = func(raw []byte) []byte {
			raw[chain.HeaderSize]++
			return second.Append(raw)
		}
	}},
}

var coinCases = []blockCase{
	{valid, "a payment spends two coins", func(d *draft) { d.addPayments(d.newPayment(d.takeSpendableCoin(), d.takeSpendableCoin())) }},
	{valid, "a payment spends a coin that an earlier payment of the same block created", func(d *draft) {
		d.addValidPayments(1)
		d.addPayments(d.newPayment(firstCoin(d.lastPayment())))
	}},
	{valid, "two payments spend different outputs of the same transaction", func(d *draft) {
		tx := d.newPayment(d.takeSpendableCoin())
		d.addPayments(tx, d.newPayment(tx.Out(tx.ID(), 1, 0)), d.newPayment(firstCoin(tx)))
	}},
	{valid, "a payment spends a coinbase exactly `maturity` blocks after its own", func(d *draft) {
		d.addPayments(d.newPayment(d.ancestorRewardCoin(d.tree.params.Maturity)))
	}},
	{chain.ImmatureCoin, "a payment spends a coinbase one block too early", func(d *draft) {
		d.addPayments(d.newPayment(d.ancestorRewardCoin(d.tree.params.Maturity - 1)))
	}},
	{chain.MissingCoin, "a payment spends an output that its transaction does not have", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) { tx.Inputs[0].Prev.Index += 1 << 16 })
	}},
	{chain.MissingCoin, "a payment spends a coin that the parent block has spent", func(d *draft) {
		d.addPayments(d.newPayment(d.parent.diff.Spent[0]))
	}},
	{chain.MissingCoin, "the second input of a payment spends a coin that the parent block has spent", func(d *draft) {
		d.addPayments(d.newPayment(d.takeSpendableCoin(), d.parent.diff.Spent[0]))
	}},
	{chain.MissingCoin, "two payments in the block spend the same coin", func(d *draft) {
		c := d.takeSpendableCoin()
		d.addPayments(d.newPayment(c), d.newPayment(c))
	}},
	{chain.MissingCoin, "two payments in the block spend a coin that the same block has created", func(d *draft) {
		tx := d.newPayment(d.takeSpendableCoin())
		d.addPayments(tx, d.newPayment(firstCoin(tx)), d.newPayment(firstCoin(tx)))
	}},
	{chain.MissingCoin, "a payment comes before the payment that creates its coin", func(d *draft) {
		tx := d.newPayment(d.takeSpendableCoin())
		d.addPayments(d.newPayment(firstCoin(tx)), tx)
	}},
	{chain.RepeatedInput, "two inputs of one payment spend the same coin", func(d *draft) {
		c := d.takeSpendableCoin()
		d.addPayments(d.newPayment(c, d.takeSpendableCoin(), c))
	}},
	{chain.Mismatch, "an input states a higher value than its coin has", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) { tx.Inputs[0].Value++ })
	}},
	{chain.Mismatch, "an input states a lower value than its coin has", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) { tx.Inputs[0].Value-- })
	}},
	{chain.Mismatch, "a thief names itself as the owner of a coin, and signs with its own key", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) {
			tx.Inputs[0].Owner = d.owners[(slices.Index(d.owners, tx.Inputs[0].Owner)+1)%len(d.owners)]
		})
	}},
}

var signatureCases = []blockCase{
	{valid, "a payment has five inputs, whose owners all sign the same digest", func(d *draft) {
		d.addPayments(d.newPayment(d.takeSpendableCoin(), d.takeSpendableCoin(), d.takeSpendableCoin(),
			d.takeSpendableCoin(), d.takeSpendableCoin()))
	}},
	{chain.BadSignature, "one bit of a signature is wrong, and a valid payment follows", func(d *draft) {
		d.addValidPayments(1)
		d.lastPayment().Inputs[0].Sig[d.rand.IntN(64)] ^= 1
		d.addValidPayments(1)
	}},
	{chain.BadSignature, "the first of two inputs has a signature of zeros", func(d *draft) {
		d.addPayments(d.newPayment(d.takeSpendableCoin(), d.takeSpendableCoin()))
		d.lastPayment().Inputs[0].Sig = [64]byte{}
	}},
	{chain.BadSignature, "two inputs have the same owner, and only the first has a valid signature", func(d *draft) {
		d.addAlteredPayment(func(tx *chain.Tx) { tx.Outputs[1].To = tx.Outputs[0].To })
		tx := d.lastPayment()
		d.addPayments(d.newPayment(firstCoin(tx), tx.Out(tx.ID(), 1, 0)))
		d.lastPayment().Inputs[1].Sig[40] ^= 1
	}},
	{chain.BadSignature, "the receiver was changed after signing", func(d *draft) {
		d.addValidPayments(1)
		d.lastPayment().Outputs[0].To[0]++
	}},
	{chain.BadSignature, "a payment reuses the signature of its owner's previous payment", func(d *draft) {
		d.addPayments(d.sign(d.fundAndDraftSpend(d.owners[0])))
		d.addPayments(d.fundAndDraftSpend(d.owners[0]))
		d.lastPayment().Inputs[0].Sig = d.Txs[len(d.Txs)-3].Inputs[0].Sig
	}},
	{chain.BadSignature, "the payment was signed for another genesis block", func(d *draft) {
		d.addValidPayments(1)
		_ = d.lastPayment().Sign(d.parent.id, d.keys) // the builder has the key
	}},
	{chain.BadSignature, "the owner of a coin is not a point on the curve (BIP340: lift_x fails)", func(d *draft) {
		d.addPayments(d.fundAndDraftSpend(chain.Address{}))
		d.lastPayment().Inputs[0].Sig = d.Txs[len(d.Txs)-2].Inputs[0].Sig
	}},
	{chain.BadSignature, "a signature fits, but its point R has an odd y (BIP340)", signWithOddNonce},
}

func outputs(values ...chain.Amount) (list []chain.Output) {
	for _, v := range values {
		list = append(list, chain.Output{Value: v})
	}
	return list
}

func withDamagedSignature(tx *chain.Tx) *chain.Tx {
	damaged := &chain.Tx{Inputs: slices.Clone(tx.Inputs), Outputs: tx.Outputs, Memo: tx.Memo}
	damaged.Inputs[0].Sig[41] ^= 1
	return damaged
}

func withoutFee(tx *chain.Tx) { tx.Outputs = outputs(tx.Inputs[0].Value) }

func (d *draft) addCoinbaseOutputs(values ...chain.Amount) {
	d.Coinbase.Outputs = append(d.Coinbase.Outputs, outputs(values...)...)
}

// setCoinbaseKind replaces the first byte of the coinbase, also for the merkle root.
func (d *draft) setCoinbaseKind(kind byte) {
	coinbase := append([]byte{kind}, d.Coinbase.Bytes()[1:]...)
	d.rooted = func() {
		d.Header.Root, _ = chain.MerkleRoot(append([]chain.Hash{chain.SumHash(coinbase)}, d.Leaves()[1:]...))
	}
	d.encode = func(raw []byte) []byte {
		raw[chain.HeaderSize+1] = kind
		return raw
	}
}

// signWithOddNonce adds a payment that is signed with the private key 1 and the nonce −1. So both points have the x of
// the generator, whose y is even, and s is the challenge minus 1.
func signWithOddNonce(d *draft) {
	key, _ := schnorr.NewPrivateKey([32]byte{31: 1}) // 1 is a valid key
	x := key.Public()
	tx := d.fundAndDraftSpend(x)
	tag, digest := sha256.Sum256([]byte("BIP0340/challenge")), tx.SigHash(d.tree.genesis.id)
	challenge := sha256.Sum256(slices.Concat(tag[:], tag[:], x[:], x[:], digest[:]))
	s := new(big.Int).SetBytes(challenge[:])
	copy(tx.Inputs[0].Sig[:], x[:])
	s.Sub(s, big.NewInt(1)).FillBytes(tx.Inputs[0].Sig[32:])
	d.addPayments(tx)
}
