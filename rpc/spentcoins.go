package rpc

import (
	"errors"
	"fmt"
	"hash/maphash"

	"cairn/chain"
)

// spentCoins checks that the changes of consecutive blocks, newest first, can be undone: each coin that a block has
// created must be either unspent, or spent by exactly one later block.
//
// It lists a spent coin until it reaches the block that created it. Once the list is full, it only adds the coin's
// checksum to a sum, and subtracts it there. So it needs bounded memory for any number of blocks.
type spentCoins struct {
	unspent func([]chain.OutPoint) ([]*chain.Coin, error) // reads the UTXO set
	lowest  uint64                                        // height of the last block that will be undone
	room    int                                           // maximum length of listed

	seed     maphash.Seed
	listed   map[chain.OutPoint]uint64 // checksum of each coin
	unlisted int                       // number of coins in sum
	sum      uint64
}

func newSpentCoins(v *view, lowest uint64) *spentCoins {
	return &spentCoins{unspent: v.Coins, lowest: lowest, room: v.maxCoins, seed: maphash.MakeSeed(), listed: map[chain.OutPoint]uint64{}}
}

// undo checks the changes of the block at the given height.
func (s *spentCoins) undo(d chain.Diff, height uint64) error {
	found, err := s.unspent(points(d.Created))
	if err != nil {
		return err
	}
	for i, c := range d.Created {
		if !s.undoCreation(c, found[i]) {
			return fmt.Errorf("the coin %v that it created is missing or different", c.OutPoint)
		}
	}
	if found, err = s.unspent(points(d.Spent)); err != nil {
		return err
	}
	for i, c := range d.Spent {
		if _, twice := s.listed[c.OutPoint]; twice || found[i] != nil {
			return fmt.Errorf("the coin %v that it spent is still unspent", c.OutPoint)
		}
		if c.Height >= height {
			return fmt.Errorf("the coin %v that it spent is not from an earlier block", c.OutPoint)
		}
		s.add(c)
	}
	return nil
}

func (s *spentCoins) add(c chain.Coin) {
	switch {
	case len(s.listed) < s.room:
		s.listed[c.OutPoint] = maphash.Comparable(s.seed, c)
	case c.Height >= s.lowest:
		s.unlisted++
		s.sum += maphash.Comparable(s.seed, c)
	}
}

// undoCreation reports whether a created coin is accounted for. unspent is its entry in the UTXO set, or nil.
func (s *spentCoins) undoCreation(c chain.Coin, unspent *chain.Coin) bool {
	if unspent != nil {
		return *unspent == c
	}
	checksum := maphash.Comparable(s.seed, c)
	if spent, ok := s.listed[c.OutPoint]; ok {
		delete(s.listed, c.OutPoint)
		return spent == checksum
	}
	s.unlisted--
	s.sum -= checksum
	return s.unlisted >= 0
}

// finish must be called after the last block.
func (s *spentCoins) finish() error {
	if s.unlisted != 0 || s.sum != 0 {
		return errors.New("the coins that the blocks spent differ from those that earlier blocks created")
	}
	return nil
}
