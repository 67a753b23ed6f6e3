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
	creators    []int32    // for each input, the index of the earlier transaction that created its coin, or notInBlock
	// for each transaction, the index of its first output among all outputs of the block; the last element is the total
	// number of outputs
	firstOutput []int32
	txOrder     []int32 // indices of the block's transactions, sorted by id
}

// Special values for the index of a transaction in its block.
const (
	coinbaseIndex = 0
	notInBlock    = -1 // the coin must come from an earlier block
)

// spendsOf computes the spends of a block. leaves are the ids of all transactions, sorted contains the indices of the
// leaves in the order of their ids, and txs are the transactions after the coinbase.
func spendsOf(leaves []Hash, sorted []int32, cb *Coinbase, txs []CheckedTx) *spends {
	s := &spends{firstOutput: make([]int32, 2+len(txs)), txOrder: sorted}
	s.firstOutput[1] = int32(len(cb.Outputs))
	inputs := 0
	for i, t := range txs {
		inputs += len(t.tx.Inputs)
		s.firstOutput[2+i] = s.firstOutput[1+i] + int32(len(t.tx.Outputs))
	}
	s.findCreators(txs, inputs, func(id Hash) int {
		at, ok := slices.BinarySearchFunc(sorted, id, func(i int32, id Hash) int { return leaves[i].Compare(id) })
		if !ok {
			return notInBlock
		}
		return int(sorted[at])
	})
	s.needOrder = order(len(s.needs), func(i int) OutPoint { return s.needs[i] })
	s.markDoubleSpends()
	return s
}

// findCreators fills creators and needs. The function indexOf returns the index of the transaction with the given id,
// or notInBlock. The coinbase can be a creator too, because a network without coinbase maturity allows that.
func (s *spends) findCreators(txs []CheckedTx, inputs int, indexOf func(Hash) int) {
	s.needs = make([]OutPoint, 0, inputs)
	s.creators = make([]int32, 0, inputs)
	for i, t := range txs {
		for k := range t.tx.Inputs {
			prev := t.tx.Inputs[k].Prev
			creator := indexOf(prev.Tx)
			if creator >= 1+i { // a transaction cannot spend its own outputs or those of later transactions
				creator = notInBlock
			}
			if creator == notInBlock {
				s.needs = append(s.needs, prev)
			}
			s.creators = append(s.creators, int32(creator))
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
