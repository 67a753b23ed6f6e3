package chain

import (
	"crypto/sha256"
	"slices"

	"cairn/chain/schnorr"
)

// CheckedTx is a transaction that satisfies all rules that do not depend on the chain. It is created by CheckTxs,
// CheckTx, CheckEach and CheckNamed, which check these rules, and by DecodeTrusted, which reads blocks that were
// checked before they were saved.
type CheckedTx struct {
	tx   *Tx
	id   Hash
	size int
	fee  Amount
}

// Tx returns the transaction, which must not be modified.
func (c CheckedTx) Tx() *Tx { return c.tx }

// ID returns the transaction's id.
func (c CheckedTx) ID() Hash { return c.id }

// Size returns the size of the encoded transaction in bytes.
func (c CheckedTx) Size() int { return c.size }

// Fee returns the total value of the inputs minus that of the outputs, in grains. It is based on the values that the
// inputs state. The signatures cover these values, and Connect compares them with the spent coins.
func (c CheckedTx) Fee() Amount { return c.fee }

// CheckTxs checks transactions, including their signatures, against all rules that do not depend on the chain. If any
// of them are invalid, it returns the error of the first one. All signatures are verified as one batch, which is
// faster than verifying them one by one. CheckTxs is safe for concurrent use: to use several cores, split the
// transactions into one batch per core.
func CheckTxs(p *Params, txs []*Tx) ([]CheckedTx, error) { return CheckNamed(p, Names(txs)) }

// CheckNamed is like CheckTxs, for transactions whose ids are already known.
func CheckNamed(p *Params, txs []NamedTx) ([]CheckedTx, error) {
	out := make([]CheckedTx, 0, len(txs))
	var first error
	for _, t := range txs {
		c, err := checkFields(t)
		if err != nil {
			first = err
			break
		}
		out = append(out, c)
	}
	if err := checkSignatures(p, out); err != nil {
		first = err // this error comes first, because out contains only transactions before the one that failed above
	}
	if first != nil {
		return nil, first
	}
	return out, nil
}

// CheckTx is like CheckTxs, for a single transaction.
func CheckTx(p *Params, t *Tx) (CheckedTx, error) {
	c, err := CheckTxs(p, []*Tx{t})
	if err != nil {
		return CheckedTx{}, err
	}
	return c[0], nil
}

// CheckEach returns what CheckTx returns for each of the transactions. It first verifies all signatures as one batch.
// If that fails, it verifies each transaction separately and does not bisect the batch, so that any number of forged
// signatures adds at most the cost of one batch to that of CheckTx.
func CheckEach(p *Params, txs []*Tx) ([]CheckedTx, []error) {
	checked, errs := make([]CheckedTx, len(txs)), make([]error, len(txs))
	wellFormed := make([]CheckedTx, 0, len(txs))
	for i, t := range Names(txs) {
		checked[i], errs[i] = checkFields(t)
		if errs[i] == nil {
			wellFormed = append(wellFormed, checked[i])
		}
	}
	if len(wellFormed) > 1 && schnorr.VerifyBatch(signaturesOf(p, wellFormed)) {
		return checked, errs
	}
	for i := range checked {
		if errs[i] == nil {
			errs[i] = checkSignatures(p, checked[i:i+1])
		}
		if errs[i] != nil {
			checked[i] = CheckedTx{}
		}
	}
	return checked, errs
}

// checkFields performs all checks of CheckTxs except for the signatures.
func checkFields(named NamedTx) (CheckedTx, error) {
	t, none := named.tx, CheckedTx{}
	if len(t.Inputs) == 0 {
		return none, broken(NoInputs, "a transaction spends at least one coin")
	}
	if len(t.Outputs) == 0 {
		return none, broken(NoOutputs, "a transaction makes at least one output")
	}
	if len(t.Memo) > MaxMemo {
		return none, broken(Malformed, "memo of %d bytes, allowed %d", len(t.Memo), MaxMemo)
	}
	in, err := sumInputs(t.Inputs)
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

func sumInputs(ins []Input) (sum Amount, err error) {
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

func checkSignatures(p *Params, txs []CheckedTx) error {
	bad := schnorr.FirstFalse(signaturesOf(p, txs))
	for _, t := range txs {
		if n := len(t.tx.Inputs); bad >= n {
			bad -= n
		} else if bad >= 0 {
			return broken(BadSignature, "input %d of %v", bad, t.id)
		}
	}
	return nil
}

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

func (p *Params) hasValidWork(h Header, t Target) bool {
	if p.Proof != nil {
		return p.Proof(h)
	}
	return t.Met(h.ID())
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

// CheckedBlock is a block that satisfies all rules that do not depend on the chain. It is created by CheckBlock,
// CheckBody and CheckFilled, which check these rules, and by DecodeTrusted, which reads blocks that were checked before
// they were saved.
type CheckedBlock struct {
	raw    RawBlock // the encoding from which the block was decoded; nil if the block was assembled from its parts
	id     Hash
	cbID   Hash
	block  *Block
	txs    []CheckedTx
	size   int
	spends *spends // nil if the block was created by DecodeTrusted; the method spendIndex then computes it when needed
}

// ID returns the block's id.
func (b CheckedBlock) ID() Hash { return b.id }

// Header returns the block's header.
func (b CheckedBlock) Header() Header { return b.block.Header }

// Block returns the block, which must not be modified.
func (b CheckedBlock) Block() *Block { return b.block }

// Raw returns the block's encoding, which must not be modified.
func (b CheckedBlock) Raw() RawBlock {
	if b.raw != nil {
		return b.raw
	}
	return b.block.Append(make([]byte, 0, b.size))
}

// Txs returns the transactions after the coinbase.
func (b CheckedBlock) Txs() []CheckedTx { return b.txs }

// CoinbaseID returns the id of the coinbase.
func (b CheckedBlock) CoinbaseID() Hash { return b.cbID }

// Size returns the size of the encoded block in bytes.
func (b CheckedBlock) Size() int { return b.size }

// CheckBlock checks a block against all rules that do not depend on the chain. The block consists of the header h,
// the coinbase cb and the transactions txs, whose signatures are not verified again.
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

// CheckBody is like CheckBlock, but for a Body, whose merkle root has already been checked. txs are the same
// transactions as in the body, in the same order. CheckBody changes txs to refer to the body's copies of the
// transactions. These are adjacent in memory, and therefore faster to access than copies from a mempool.
func CheckBody(p *Params, body Body, txs []CheckedTx) (CheckedBlock, error) {
	if err := CheckHeader(p, body.block.Header); err != nil {
		return CheckedBlock{}, err
	}
	if !slices.EqualFunc(body.txs, txs, func(n NamedTx, c CheckedTx) bool { return n.id == c.id }) {
		return CheckedBlock{}, broken(BadRoot, "these are the transactions of another block")
	}
	if err := checkCoinbase(body.block.Coinbase); err != nil {
		return CheckedBlock{}, err
	}
	return body.withTxs(txs).checkSizeAndAddSpends(p, body.leaves, body.sorted)
}

// CheckFilled is like CheckBlock, but for an announced block, whose header, merkle root and coinbase have already
// been checked. txs are the announced transactions, in the same order.
func CheckFilled(p *Params, a CheckedAnnouncement, txs []CheckedTx) (CheckedBlock, error) {
	if !slices.EqualFunc(a.a.IDs, txs, func(id Hash, c CheckedTx) bool { return id == c.id }) {
		return CheckedBlock{}, broken(BadRoot, "these are the transactions of another block")
	}
	b := assemble(a.a.Header, a.id, a.a.Coinbase, txs)
	leaves := b.merkleLeaves()
	return b.checkSizeAndAddSpends(p, leaves, orderOf(leaves))
}

// withTxs returns the body as a CheckedBlock. txs are the body's transactions after they have been checked, in the
// same order. withTxs changes txs to refer to the body's copies of the transactions (see CheckBody).
func (b Body) withTxs(txs []CheckedTx) CheckedBlock {
	for i := range txs {
		txs[i].tx = b.txs[i].tx
	}
	return CheckedBlock{raw: b.raw, id: b.id, cbID: b.leaves[0], block: b.block, txs: txs, size: len(b.raw)}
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

func assemble(h Header, id Hash, cb *Coinbase, txs []CheckedTx) CheckedBlock {
	b := CheckedBlock{
		id: id, cbID: cb.ID(), txs: txs,
		block: &Block{Header: h, Coinbase: cb, Txs: make([]*Tx, len(txs))},
		size:  HeaderSize + VarintSize(uint64(1+len(txs))) + len(cb.Bytes()),
	}
	for i, t := range txs {
		b.block.Txs[i] = t.tx
		b.size += t.size
	}
	return b
}

func (b CheckedBlock) merkleLeaves() []Hash {
	ids := make([]Hash, 0, 1+len(b.txs))
	ids = append(ids, b.cbID)
	for _, t := range b.txs {
		ids = append(ids, t.id)
	}
	return ids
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

// CheckedAnnouncement is an announcement whose proof of work, coinbase and merkle root are valid. Only
// CheckAnnouncement and CheckedBlock.Announce create a CheckedAnnouncement.
type CheckedAnnouncement struct {
	id Hash
	a  *Announcement
}

// ID returns the announced block's id.
func (c CheckedAnnouncement) ID() Hash { return c.id }

// Announcement returns the announcement, which must not be modified.
func (c CheckedAnnouncement) Announcement() *Announcement { return c.a }

// CheckAnnouncement checks the proof of work, the coinbase and the merkle root of an announcement. Forging an
// announcement therefore takes as much work as mining a block.
func CheckAnnouncement(p *Params, a *Announcement) (CheckedAnnouncement, error) {
	if err := CheckHeader(p, a.Header); err != nil {
		return CheckedAnnouncement{}, err
	}
	leaves := append([]Hash{a.Coinbase.ID()}, a.IDs...)
	if err := CheckRoot(a.Header, leaves); err != nil {
		return CheckedAnnouncement{}, err
	}
	if err := checkCoinbase(a.Coinbase); err != nil {
		return CheckedAnnouncement{}, err
	}
	return CheckedAnnouncement{id: a.Header.ID(), a: a}, nil
}

// Announce returns the block's announcement.
func (b CheckedBlock) Announce() CheckedAnnouncement {
	a := &Announcement{Header: b.block.Header, Coinbase: b.block.Coinbase, IDs: b.merkleLeaves()[1:]}
	return CheckedAnnouncement{id: b.id, a: a}
}

// DecodeTrusted decodes a block that the node's own store saved under the given id. Blocks are checked before they are
// saved, so DecodeTrusted does not verify the signatures again. To detect corruption on disk, it compares the id with
// the header, and the merkle root with the transactions. Only stores may call it.
func DecodeTrusted(id Hash, raw []byte) (CheckedBlock, error) {
	b, err := ReadBody(raw)
	if err != nil {
		return CheckedBlock{}, err
	}
	if b.id != id {
		return CheckedBlock{}, broken(BadRoot, "the header hashes to %v", b.id)
	}
	txs := make([]CheckedTx, len(b.txs))
	for i, t := range b.txs {
		if txs[i], err = checkFields(t); err != nil {
			return CheckedBlock{}, err
		}
	}
	return b.withTxs(txs), nil
}
