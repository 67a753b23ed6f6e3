package chain

import (
	"cmp"
	"encoding/binary"
	"slices"
)

// spends states, for each input of a block, whether the spent coin comes from the same block or from an earlier one.
// This does not depend on the UTXO set, so it is computed when the block is checked. For a block from DecodeTrusted,
// spendIndex computes it on demand.
type spends struct {
	needs       []OutPoint // outpoints of those spent coins that come from earlier blocks, in the order of the inputs
	doubleSpent []bool     // by index in needs: whether an earlier input spends the same coin; nil if there are no double spends
	needOrder   []int32    // indices of all elements of needs, sorted by outpoint
	// for each input, the index of the earlier transaction in this block that created the coin; -1 if the coin is from an
	// earlier block
	makers []int32
	// for each transaction, the index of its first output among all outputs of the block; the last element is the total
	// number of outputs
	firstOutput []int32
	leafOrder   []int32 // indices of the block's transactions, sorted by id
}

// spendsOf computes the spends of a block. leaves are the ids of all transactions, sorted contains the indices of the
// leaves in the order of their ids, and txs are the transactions after the coinbase.
func spendsOf(leaves []Hash, sorted []int32, cb *Coinbase, txs []CheckedTx) *spends {
	f := &spends{firstOutput: make([]int32, 2+len(txs)), leafOrder: sorted}
	f.firstOutput[1] = int32(len(cb.Outputs))
	inputs := 0
	for i, t := range txs {
		inputs += len(t.tx.Inputs)
		f.firstOutput[2+i] = f.firstOutput[1+i] + int32(len(t.tx.Outputs))
	}
	f.findInBlockParents(txs, inputs, func(id Hash) int {
		at, ok := slices.BinarySearchFunc(sorted, id, func(i int32, id Hash) int { return leaves[i].Compare(id) })
		if !ok {
			return -1
		}
		return int(sorted[at])
	})
	f.needOrder = order(len(f.needs), func(i int) OutPoint { return f.needs[i] })
	f.markDoubleSpends()
	return f
}

// findInBlockParents determines, for each input, which earlier transaction in the block created the spent coin, if any.
// It finds transactions by their ids with the function maker, which returns a transaction's index, or -1 if the block
// does not contain it. Index 0 is the coinbase: transactions in the same block can spend it if the network has no
// coinbase maturity.
func (s *spends) findInBlockParents(txs []CheckedTx, inputs int, maker func(Hash) int) {
	s.needs = make([]OutPoint, 0, inputs)
	s.makers = make([]int32, 0, inputs)
	for i, t := range txs {
		for k := range t.tx.Inputs {
			prev := t.tx.Inputs[k].Prev
			by := maker(prev.Tx)
			if by >= 1+i { // a transaction cannot spend its own outputs or those of later transactions
				by = -1
			}
			if by < 0 {
				s.needs = append(s.needs, prev)
			}
			s.makers = append(s.makers, int32(by))
		}
	}
}

// markDoubleSpends fills doubleSpent. It uses needOrder, in which the indices of equal outpoints are adjacent.
func (s *spends) markDoubleSpends() {
	for i := 1; i < len(s.needOrder); i++ {
		if s.needs[s.needOrder[i]] != s.needs[s.needOrder[i-1]] {
			continue
		}
		if s.doubleSpent == nil {
			s.doubleSpent = make([]bool, len(s.needs))
		}
		s.doubleSpent[s.needOrder[i]] = true
	}
}

// orderOf returns the indices of the given ids, sorted by id. Equal ids keep their order.
func orderOf(ids []Hash) []int32 {
	return order(len(ids), func(i int) OutPoint { return OutPoint{Tx: ids[i]} })
}

// order returns the numbers from 0 to n−1, sorted by outpoint. The given function returns the outpoint for a number.
// Numbers with equal outpoints keep their order.
func order(n int, at func(int) OutPoint) []int32 {
	type ranked struct {
		head uint64 // the first bytes of the outpoint, which are nearly always sufficient for the comparison
		at   int32
	}
	list := make([]ranked, n)
	for i := range list {
		o := at(i)
		list[i] = ranked{binary.BigEndian.Uint64(o.Tx[:]), int32(i)}
	}
	slices.SortFunc(list, func(a, b ranked) int {
		if a.head != b.head {
			return cmp.Compare(a.head, b.head)
		}
		return cmp.Or(at(int(a.at)).Compare(at(int(b.at))), cmp.Compare(a.at, b.at))
	})
	positions := make([]int32, n)
	for i := range list {
		positions[i] = list[i].at
	}
	return positions
}
