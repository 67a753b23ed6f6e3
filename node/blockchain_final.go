package node

import (
	"errors"

	"cairn/chain"
)

// These errors say why Finalize or Invalidate did nothing.
var (
	ErrConflict = errors.New("it conflicts with a final block")
	ErrFinal    = errors.New("it is final")
)

// finalBlock is the part of a blockchain that concerns finality. The blockchain knows nothing about votes.
type finalBlock struct {
	chain.State
	sought chain.Hash // final block that is being downloaded; zero if there is none
}

// finalize makes a block final, and moves the tip to the heaviest branch that contains it. If the block or one of its
// ancestors is missing, the block is pending until the next call. If the block cannot become final, finalize sets
// out.Why.
func (bc *blockchain) finalize(now chain.Time, id chain.Hash, out *Outcome) (pending bool, err error) {
	if bc.final == nil {
		bc.final = &finalBlock{State: bc.p.GenesisState()}
	}
	bc.final.sought = chain.Hash{}
	e, err := bc.tree.get(id)
	switch {
	case err != nil:
		return false, err
	case e != nil && !bc.containsFinalBlock(e):
		out.Disposition, out.Why = Ignore, ErrConflict
		return false, bc.tree.err
	case e != nil && !e.valid(): // votes override neither the rules nor the user
		out.Disposition, out.Why = Ignore, ErrRuledOut
		return false, nil
	case e == nil || !e.hasAllBodies():
		bc.final.sought = id
		return true, nil
	}
	return false, bc.adoptFinalBlock(now, e, out)
}

// adoptFinalBlock makes a complete block final, unless a block on the way to it turns out to be invalid.
func (bc *blockchain) adoptFinalBlock(now chain.Time, e *entry, out *Outcome) error {
	best, err := bc.tree.isOnBestChain(e)
	if err != nil {
		return err
	}
	before := bc.final.State
	bc.final.State = e.State
	if best {
		return nil
	}
	if err := bc.loadEntriesFromHeight(e.State.Height); err != nil {
		return err
	}
	if e, err = bc.tree.requireEntry(e.id()); err != nil {
		return err
	}
	for moved := false; !moved && e.valid(); { // if a block was invalid, the loop tries the next branch
		if moved, err = bc.moveTip(now, bc.heaviestValid(e), out); err != nil {
			return err
		}
	}
	if !e.valid() {
		bc.final.State = before
	}
	return bc.reapplyForkChoice(now, out)
}

// containsFinalBlock reports whether the branch that ends at e contains the final block. The fork choice ignores other
// branches. They are not invalid: the node still stores them, to explain what happened to their payments.
func (bc *blockchain) containsFinalBlock(e *entry) bool {
	return bc.final == nil || bc.tree.descendsFrom(e, bc.final.State)
}

// isFinal reports whether e is the final block or one of its ancestors.
func (bc *blockchain) isFinal(e *entry) bool {
	return bc.final != nil && e.State.Height <= bc.final.Height && bc.tree.descendsFrom(bc.tip, e.State)
}

// pendingFinalBlock returns the id of the final block that is being downloaded, or zero if there is none.
func (bc *blockchain) pendingFinalBlock() chain.Hash {
	if bc.final == nil {
		return chain.Hash{}
	}
	return bc.final.sought
}

// isFetchingFinalBlock reports whether a final block is being downloaded.
func (bc *blockchain) isFetchingFinalBlock() bool {
	return bc.final != nil && bc.final.sought != chain.Hash{}
}

// lacksFinalHeader reports whether a final block is being downloaded, and its header has not arrived yet.
func (bc *blockchain) lacksFinalHeader() bool {
	return bc.isFetchingFinalBlock() && bc.tree.m[bc.final.sought] == nil
}

// leadsToPendingFinal reports whether the branch that ends at e contains the final block that is being downloaded.
func (bc *blockchain) leadsToPendingFinal(e *entry) bool {
	if !bc.isFetchingFinalBlock() {
		return false
	}
	sought := bc.tree.m[bc.final.sought]
	return sought != nil && bc.tree.descendsFrom(e, sought.State)
}
