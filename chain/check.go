package chain

import (
	"crypto/sha256"

	"cairn/chain/schnorr"
)

// CheckHeader checks a header against the rules that do not depend on the chain: the version must be valid, the proof
// of work must be sufficient, and the target must not be easier than the network allows. ConnectHeader checks that
// the target is exactly the required one.
func CheckHeader(p *Params, h Header) error {
	if h.Version&^RollingBits != HeaderVersion {
		return broken(BadVersion, "%08x, expected %08x but for the bits %08x", h.Version, HeaderVersion, RollingBits)
	}
	target, ok := h.Bits.Target()
	easiest, _ := p.Easiest.Target()
	if !ok || target.Cmp(easiest) > 0 {
		return broken(BadBits, "%v is not a valid target, or easier than %v", h.Bits, p.Easiest)
	}
	if !p.hasValidWork(h, target) {
		return broken(HighHash, "%v is above the target of %v", h.ID(), h.Bits)
	}
	return nil
}

// hasValidWork compares the hash of the header with its target, unless Params.Proof replaces that check.
func (p *Params) hasValidWork(h Header, t Target) bool {
	if p.Proof != nil {
		return p.Proof(h)
	}
	return t.Met(h.ID())
}

// CheckTx checks a transaction, including its signatures, against all rules that do not depend on the chain.
func CheckTx(p *Params, t *Tx) (CheckedTx, error) {
	c, err := checkFields(Name(t))
	if err != nil {
		return CheckedTx{}, err
	}
	if err := checkSignatures(p, []CheckedTx{c}); err != nil {
		return CheckedTx{}, err
	}
	return c, nil
}

// checkFields performs all checks of CheckTx except for the signatures. Every payment passes through it, on its
// own or in a block, so a new rule belongs here unless it needs the chain.
func checkFields(named NamedTx) (CheckedTx, error) {
	c, err := checkAmounts(named)
	if err != nil {
		return CheckedTx{}, err
	}
	if len(c.tx.Memo) > MaxMemo {
		return CheckedTx{}, broken(Malformed, "memo of %d bytes, allowed %d", len(c.tx.Memo), MaxMemo)
	}
	return c, nil
}

// checkAmounts checks that a transaction creates no money, and computes its fee.
func checkAmounts(named NamedTx) (CheckedTx, error) {
	t, none := named.tx, CheckedTx{}
	if len(t.Inputs) == 0 {
		return none, broken(NoInputs, "a transaction spends at least one coin")
	}
	if len(t.Outputs) == 0 {
		return none, broken(NoOutputs, "a transaction makes at least one output")
	}
	in, err := sumDistinctInputs(t.Inputs)
	if err != nil {
		return none, err
	}
	out, err := sumOutputs(t.Outputs)
	if err != nil {
		return none, err
	}
	if in < out {
		return none, broken(BelowOut, "inputs are %v, outputs %v", in, out)
	}
	return CheckedTx{tx: t, id: named.id, size: t.Size(), fee: in - out}, nil
}

// sumDistinctInputs returns the total value of the inputs. Two inputs must not spend the same coin, because its value
// would count twice.
func sumDistinctInputs(ins []Input) (sum Amount, err error) {
	seen := make(map[OutPoint]bool, len(ins))
	for i := range ins {
		in := &ins[i]
		if seen[in.Prev] {
			return 0, broken(RepeatedInput, "%v twice", in.Prev)
		}
		seen[in.Prev] = true
		var ok bool
		if sum, ok = sum.Plus(in.Value); !ok {
			return 0, broken(TooLarge, "inputs sum up to more than %v", MaxAmount)
		}
	}
	return sum, nil
}

func sumOutputs(outs []Output) (sum Amount, err error) {
	for i, o := range outs {
		if o.Value == 0 {
			return 0, broken(ZeroOutput, "output %d is 0", i)
		}
		var ok bool
		if sum, ok = sum.Plus(o.Value); !ok {
			return 0, broken(TooLarge, "outputs sum up to more than %v", MaxAmount)
		}
	}
	return sum, nil
}

// checkSignatures verifies the signature of every input. The error names the first input whose signature is invalid.
func checkSignatures(p *Params, txs []CheckedTx) error {
	bad := schnorr.FirstFalse(signaturesOf(p, txs))
	if bad < 0 {
		return nil
	}
	// bad is an index into the inputs of all transactions, so skip the transactions before it.
	for bad >= len(txs[0].tx.Inputs) {
		bad -= len(txs[0].tx.Inputs)
		txs = txs[1:]
	}
	return broken(BadSignature, "input %d of %v", bad, txs[0].id)
}

// signaturesOf returns the signatures of all inputs, in order.
func signaturesOf(p *Params, txs []CheckedTx) []schnorr.Signed {
	count := 0
	for _, t := range txs {
		count += len(t.tx.Inputs)
	}
	all := make([]schnorr.Signed, 0, count)
	var signed []byte
	for _, t := range txs {
		signed = t.tx.appendSigHashData(signed[:0], p.genesisID)
		digest := sha256.Sum256(signed)
		for i := range t.tx.Inputs {
			in := &t.tx.Inputs[i]
			all = append(all, schnorr.Signed{Key: in.Owner, Digest: digest, Sig: in.Sig})
		}
	}
	return all
}

// CheckBlock checks a block against all rules that do not depend on the chain. It does not verify signatures again.
// Blocks from peers take CheckBody or CheckFilled instead, so a new rule for all blocks belongs in Connect.
func CheckBlock(p *Params, h Header, cb *Coinbase, txs []CheckedTx) (CheckedBlock, error) {
	if err := CheckHeader(p, h); err != nil {
		return CheckedBlock{}, err
	}
	b := assemble(h, h.ID(), cb, txs)
	leaves := b.merkleLeaves()
	sorted, err := checkRoot(h, leaves)
	if err != nil {
		return CheckedBlock{}, err
	}
	if err := checkCoinbase(cb); err != nil {
		return CheckedBlock{}, err
	}
	return b.checkSizeAndAddSpends(p, leaves, sorted)
}

// CheckRoot checks that the leaves, which are the ids of the block's transactions starting with the coinbase, match
// the merkle root in the header. An error means that the peer that sent the leaves is at fault, not that the block id
// is invalid.
func CheckRoot(h Header, leaves []Hash) error {
	_, err := checkRoot(h, leaves)
	return err
}

// checkRoot implements CheckRoot. It sorts the leaves to find duplicates, and returns their order as a list of
// indices, so that callers need not sort them again.
func checkRoot(h Header, leaves []Hash) (sorted []int32, err error) {
	sorted = orderOf(leaves)
	for i := 1; i < len(sorted); i++ {
		if id := leaves[sorted[i]]; id == leaves[sorted[i-1]] {
			return nil, broken(Mutated, "%v twice", id)
		}
	}
	root, ok := MerkleRoot(leaves)
	if !ok {
		return nil, broken(Mutated, "the merkle tree has a twin")
	}
	if root != h.Root {
		return nil, broken(BadRoot, "transactions hash to %v, header says %v", root, h.Root)
	}
	return sorted, nil
}

func checkCoinbase(cb *Coinbase) error {
	if len(cb.Extra) > MaxExtra || len(cb.Memo) > MaxMemo {
		return broken(Malformed, "extra of %d or memo of %d bytes is too long", len(cb.Extra), len(cb.Memo))
	}
	n := len(cb.Bytes())
	if n == nodeSize { // these bytes may be two hashes from the merkle tree of the valid body (CVE-2017-12842)
		return broken(Mutated, "a coinbase of %d bytes may be an inner node of the merkle tree", n)
	}
	if n < MinCoinbase || n > MaxCoinbase {
		return broken(BadCoinbase, "%d bytes, allowed %d to %d", n, MinCoinbase, MaxCoinbase)
	}
	_, err := sumOutputs(cb.Outputs)
	return err
}

// checkSizeAndAddSpends is the last step of checking a block. It returns an error if the block is too large. Otherwise
// it computes the block's spends, and returns the block with them.
func (b CheckedBlock) checkSizeAndAddSpends(p *Params, leaves []Hash, sorted []int32) (CheckedBlock, error) {
	if b.size > p.MaxBlock {
		return CheckedBlock{}, broken(BadLength, "%d bytes, allowed %d", b.size, p.MaxBlock)
	}
	b.spends = spendsOf(leaves, sorted, b.block.Coinbase, b.txs)
	return b, nil
}
