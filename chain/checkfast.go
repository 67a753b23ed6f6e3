package chain

import (
	"slices"

	"cairn/chain/schnorr"
)

// These functions apply the rules of check.go with less work: they verify signatures in batches, or skip what an
// earlier step has already checked.

// CheckTxs is like CheckTx, for several transactions. If any of them are invalid, it returns the error of the first
// one. All signatures are verified as one batch, which is faster than verifying them one by one. CheckTxs is safe for
// concurrent use: to use several cores, split the transactions into one batch per core.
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

// CheckAnnouncement checks the proof of work, the coinbase and the merkle root of an announcement. Forging an
// announcement therefore takes as much work as mining a block with the target that its header claims.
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
		if txs[i], err = checkAmounts(t); err != nil {
			return CheckedBlock{}, err
		}
	}
	return b.withTxs(txs), nil
}
