package chain

import (
	"fmt"
	"maps"
	"slices"
)

// Time is Unix time in milliseconds. Timestamps in headers are in whole seconds.
type Time int64

// Seconds returns the time in whole seconds, the unit used in headers.
func (t Time) Seconds() int64 { return int64(t) / 1000 }

// State contains everything about a chain that is needed to check the next block, except for the UTXO set.
type State struct {
	Height uint64 // height of the last block; 0 for the genesis block
	ID     Hash   // id of the last block
	Work   Work   // total work of the chain, which the fork choice compares
	Bits   Bits   // target of the last block
	Time   uint32 // timestamp of the last block, in Unix seconds
	Gap    uint32 // time in seconds between the last block and its parent, which affects the next target
}

// Beats reports whether a node whose best chain ends at tip should switch to the chain that ends at s. It should if
// that chain has more work, and the difference is at least half of the work of its last block. Without this margin,
// two branches of the same length would rarely tie: the one with the earlier timestamps would have slightly more
// work, because short gaps raise the difficulty. Miners could then profit from withholding blocks.
func (s State) Beats(tip State) bool {
	return s.Work.Cmp(tip.Work) > 0 && s.Work.Minus(tip.Work).Times(2).Cmp(s.Bits.Work()) >= 0
}

// Coin is an unspent output (UTXO).
type Coin struct {
	OutPoint
	Value    Amount
	Owner    Address
	Height   uint64 // height of the block that created the coin
	Coinbase bool
}

// String returns the coin's outpoint and its value in CRN.
func (c Coin) String() string { return fmt.Sprintf("%v (%v CRN)", c.OutPoint, c.Value) }

// Mature reports whether a block at the given height may spend the coin.
func (p *Params) Mature(c Coin, height uint64) bool {
	return !c.Coinbase || height >= c.Height+p.Maturity
}

// Coins is a set of coins, indexed by outpoint.
type Coins map[OutPoint]Coin

// Find returns the coins at the given outpoints, in the same order, with nil for each coin that is not in the set.
func (cs Coins) Find(want []OutPoint) []*Coin {
	found := make([]*Coin, len(want))
	for i, o := range want {
		if c, ok := cs[o]; ok {
			found[i] = &c
		}
	}
	return found
}

// Diff contains the changes that one or more blocks make to the UTXO set. A coin that is created and then spent is in
// neither list.
type Diff struct{ Spent, Created []Coin }

// Inverse returns the diff that undoes d.
func (d Diff) Inverse() Diff { return Diff{Spent: d.Created, Created: d.Spent} }

// Then returns the combined changes of d followed by e.
func (d Diff) Then(e Diff) Diff {
	created := make(Coins, len(d.Created)+len(e.Created))
	spent := make(Coins, len(d.Spent)+len(e.Spent))
	for _, step := range []Diff{d, e} {
		step.dropTransientCoins(created, spent)
	}
	return Diff{Spent: sorted(spent), Created: sorted(created)}
}

func (d Diff) dropTransientCoins(created, spent Coins) {
	for _, c := range d.Spent {
		if _, ours := created[c.OutPoint]; ours {
			delete(created, c.OutPoint)
		} else {
			spent[c.OutPoint] = c
		}
	}
	for _, c := range d.Created {
		if old, back := spent[c.OutPoint]; back && old == c {
			delete(spent, c.OutPoint)
		} else {
			created[c.OutPoint] = c
		}
	}
}

// sorted returns the coins sorted by outpoint, so that equal sets have equal results.
func sorted(m Coins) []Coin {
	list := slices.AppendSeq(make([]Coin, 0, len(m)), maps.Values(m))
	slices.SortFunc(list, func(a, b Coin) int { return a.OutPoint.Compare(b.OutPoint) })
	return list
}

// Apply applies the diff to the coins in place.
func (cs Coins) Apply(d Diff) {
	for _, c := range d.Spent {
		delete(cs, c.OutPoint)
	}
	for _, c := range d.Created {
		cs[c.OutPoint] = c
	}
}
