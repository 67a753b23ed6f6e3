package stall

import (
	"fmt"

	"cairn/internal/english"
)

// Fork says what would happen to this node's chain if a stopped node with a heavier one were started.
type Fork struct {
	Undone   uint64 `json:"undone"`             // number of this node's blocks that the other chain is not known to have
	Exact    bool   `json:"exact,omitempty"`    // whether the other chain is known to lack all of them
	Rejected bool   `json:"rejected,omitempty"` // whether this node rejects the other chain, so that only its peers may adopt it
}

// costOfStart returns a clause on what starting a neighbour with a heavier chain undoes, and on the alternative. It
// returns "" if nothing is undone.
func (f Facts) costOfStart(n Neighbour) (clause string) {
	fork := f.Trouble[n.ID].Fork
	if fork == nil {
		return ""
	}
	switch blocks := english.PluralInWords(int(fork.Undone), "block", "blocks"); {
	case fork.Rejected:
		clause = "; this node rejects that chain, but other nodes may adopt it"
	case fork.Undone == 0:
		return ""
	case fork.Exact:
		clause = fmt.Sprintf(", which undoes %s of this node", blocks)
	default:
		clause = fmt.Sprintf(", which may undo up to %s of this node", blocks)
	}
	return fmt.Sprintf("%s; if you no longer need its chain, run %s instead", clause, command(n.Reset))
}

// costOfVotes returns a clause on what starting a neighbour without a heavier chain can undo, or "". A final block
// outranks work, and a node's note does not name its final block.
func (f Facts) costOfVotes() string {
	if f.Unfinal == 0 {
		return ""
	}
	return fmt.Sprintf(", which may undo up to %s of this node if the validators have chosen another branch",
		english.PluralInWords(int(f.Unfinal), "block", "blocks"))
}
