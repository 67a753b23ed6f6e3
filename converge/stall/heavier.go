package stall

import (
	"fmt"

	"cairn/internal/english"
)

// Fork says what starting a stopped node would do to this node's chain, if the stopped node's chain can win.
type Fork struct {
	Undone   uint64 `json:"undone"`             // number of this node's blocks that the other chain is not known to have
	Exact    bool   `json:"exact,omitempty"`    // whether the other chain is known to lack all of them
	Rejected bool   `json:"rejected,omitempty"` // whether this node rejects the other chain, so that only its peers may adopt it
}

// costOfStart returns a clause on what starting a neighbour with a heavier chain undoes, and on the alternative. It
// returns "" if nothing is undone.
func (f Facts) costOfStart(n Neighbour) string {
	clause := f.describeFork(n)
	if clause == "" {
		return ""
	}
	return fmt.Sprintf("%s; if you no longer need its chain, run %s instead", clause, command(n.Reset))
}

// describeFork returns a clause that says which blocks this node would undo if the neighbour were started, or "".
func (f Facts) describeFork(n Neighbour) string {
	fork := f.Trouble[n.ID].Fork
	if fork == nil {
		return ""
	}
	switch blocks := english.PluralInWords(int(fork.Undone), "block", "blocks"); {
	case fork.Rejected:
		return "; this node rejects that chain, but other nodes may adopt it"
	case fork.Undone == 0:
		return ""
	case fork.Exact:
		return fmt.Sprintf(", which undoes %s of this node", blocks)
	default:
		return fmt.Sprintf(", which may undo up to %s of this node", blocks)
	}
}

// costOfVotes returns a clause on what starting any other neighbour can undo, or "". A note shows neither the votes
// that are not final yet, nor those that an earlier version has counted.
func (f Facts) costOfVotes() string {
	if f.Unfinal == 0 {
		return ""
	}
	return fmt.Sprintf(", which may undo up to %s of this node if the validators have chosen another branch",
		english.PluralInWords(int(f.Unfinal), "block", "blocks"))
}
