package classmate

import "cairn/chain"

// MaxTraced is the maximum number of earlier transactions that TracePayment looks up for one payment.
const MaxTraced = 100

// Origin is the transaction that has created a coin. One field is set, or none if the transaction is unknown.
type Origin struct {
	Payment  *chain.Tx
	Coinbase *chain.Coinbase
}

// Owners maps addresses that no node offers to the offered address of the classmate who seems to own them.
type Owners map[chain.Address]chain.Address

// TracePayment returns the addresses in a payment that seem to have a classmate's rewards or change. Suppose that a
// payment spends only her coins, and has several outputs. If all outputs but one pay offered addresses, the remaining
// one is taken for her change. This is a guess, because she may have paid somebody outside the class instead.
func TracePayment(tx *chain.Tx, offered map[chain.Address]bool, find func(chain.Hash) Origin) Owners {
	t := tracer{offered: offered, find: find, left: MaxTraced}
	owners := Owners{}
	var payer chain.Address
	hasOnePayer := true
	for i, in := range tx.Inputs {
		owner, known := t.ownerOf(in, owners)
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

// TraceCoinbase returns the addresses that a coinbase pays, if its mark is an offered address.
func TraceCoinbase(cb *chain.Coinbase, offered map[chain.Address]bool) Owners {
	miner, ok := MarkOf(cb)
	if !ok || !offered[miner] {
		return nil
	}
	owners := Owners{}
	for _, o := range cb.Outputs {
		if !offered[o.To] {
			owners[o.To] = miner
		}
	}
	return owners
}

// A tracer follows coins back to an offered address, or to a mark.
type tracer struct {
	offered map[chain.Address]bool
	find    func(chain.Hash) Origin
	left    int // number of calls of find that remain
}

// ownerOf returns the offered address of the classmate whose coin an input spends. traced collects the results for the
// inputs of one payment, which may spend hundreds of rewards from one address.
func (t *tracer) ownerOf(in chain.Input, traced Owners) (owner chain.Address, known bool) {
	if t.offered[in.Owner] {
		return in.Owner, true
	}
	if owner, known = traced[in.Owner]; known {
		return owner, true
	}
	if owner, known = t.ownerByOrigin(in); known {
		traced[in.Owner] = owner
	}
	return owner, known
}

// ownerByOrigin looks up the transaction that has created an input's coin, and returns its miner or payer.
func (t *tracer) ownerByOrigin(in chain.Input) (owner chain.Address, known bool) {
	if t.left == 0 {
		return owner, false
	}
	t.left--
	switch origin := t.find(in.Prev.Tx); {
	case origin.Coinbase != nil:
		owner, known = TraceCoinbase(origin.Coinbase, t.offered)[in.Owner]
		return owner, known
	case origin.Payment != nil && t.spendsChange(in, origin.Payment):
		return t.payerOf(origin.Payment)
	}
	return owner, false
}

func (t *tracer) spendsChange(in chain.Input, parent *chain.Tx) bool {
	change, ok := t.changeOf(parent)
	return ok && change == in.Prev.Index && parent.Outputs[change].To == in.Owner // an unchecked input can claim any owner
}

// payerOf returns the offered address of the classmate who owns all coins that a payment spends.
func (t *tracer) payerOf(tx *chain.Tx) (payer chain.Address, known bool) {
	traced := Owners{}
	for i, in := range tx.Inputs {
		owner, ok := t.ownerOf(in, traced)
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
