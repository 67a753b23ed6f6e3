package classmate

import "cairn/chain"

// MaxTraced is the maximum number of earlier payments that TraceChange looks up for one payment.
const MaxTraced = 100

// TraceChange returns the addresses in a payment that seem to be a classmate's change, and maps each to the address
// that this classmate offers. Suppose that a payment spends only her coins, and has several outputs. If all outputs but
// one pay offered addresses, the remaining one is taken for her change. This is a guess, because she may have paid
// somebody outside the class instead.
//
// find returns an earlier payment, or nil for a reward or an unknown id.
func TraceChange(tx *chain.Tx, offered map[chain.Address]bool, find func(chain.Hash) *chain.Tx) map[chain.Address]chain.Address {
	t := tracer{offered: offered, find: find, left: MaxTraced}
	owners := map[chain.Address]chain.Address{}
	var payer chain.Address
	hasOnePayer := true
	for i, in := range tx.Inputs {
		owner, known := t.ownerOf(in)
		if known && !offered[in.Owner] {
			owners[in.Owner] = owner
		}
		if !known || i > 0 && owner != payer {
			hasOnePayer = false
		}
		payer = owner
	}
	if change, ok := t.changeOf(tx); ok && hasOnePayer {
		owners[tx.Outputs[change].To] = payer
	}
	return owners
}

// A tracer follows coins back to an offered address.
type tracer struct {
	offered map[chain.Address]bool
	find    func(chain.Hash) *chain.Tx
	left    int // number of calls of find that remain
}

// ownerOf returns the offered address of the classmate whose coin an input spends.
func (t *tracer) ownerOf(in chain.Input) (owner chain.Address, known bool) {
	if t.offered[in.Owner] {
		return in.Owner, true
	}
	if t.left == 0 {
		return owner, false
	}
	t.left--
	parent := t.find(in.Prev.Tx)
	if parent == nil {
		return owner, false
	}
	change, ok := t.changeOf(parent)
	if !ok || change != in.Prev.Index || parent.Outputs[change].To != in.Owner { // an unchecked input can claim any owner
		return owner, false
	}
	return t.payerOf(parent)
}

// payerOf returns the offered address of the classmate who owns all coins that a payment spends.
func (t *tracer) payerOf(tx *chain.Tx) (payer chain.Address, known bool) {
	for i, in := range tx.Inputs {
		owner, ok := t.ownerOf(in)
		if !ok || i > 0 && owner != payer {
			return payer, false
		}
		payer = owner
	}
	return payer, true
}

// changeOf returns the index of the only output, among several, whose address no node offers.
func (t *tracer) changeOf(tx *chain.Tx) (index uint32, ok bool) {
	others := 0
	for i, o := range tx.Outputs {
		if !t.offered[o.To] {
			index, others = uint32(i), others+1
		}
	}
	return index, others == 1 && len(tx.Outputs) > 1
}
