package rpc

import (
	"errors"
	"strings"

	"cairn/chain"
	"cairn/node/finality"
)

// finalizer returns nil if the network has no validators.
func (b *Backend) finalizer() Votes {
	if b.Params.Validators == nil {
		return nil
	}
	return b.Node
}

func finalityMethods() []method {
	return []method{
		define("getevidence", "Returns the signed votes that prove the final block and convict traitors, "+
			"as a file for `cairn finality verify`. It fails on a network without validators.", getEvidence),
		define("resumevoting", "Lets a validator that may have lost votes vote again without proof that this is safe. "+
			"Call it only if too few other validators are left for that proof, and after connecting the node to all nodes that still run. "+
			"If one of them is missing and has later votes, the validator may be convicted. "+
			"It also lets a validator vote whose folder is a copy of one whose node was not stopped: call it only if that node is gone for good.",
			resumeVoting),
	}
}

func getEvidence(c *call) (finality.Evidence, error) {
	if f := c.finalizer(); f != nil {
		return f.Evidence()
	}
	return finality.Evidence{}, Errorf(Misc, "Network %s has no validators, so there are no votes", c.Params.Name)
}

func resumeVoting(c *call) (any, error) {
	f := c.finalizer()
	if f == nil {
		return nil, Errorf(Misc, "Network %s has no validators, so there are no votes", c.Params.Name)
	}
	err := f.ResumeVoting()
	if errors.Is(err, finality.ErrNotListening) || errors.Is(err, finality.ErrTwin) {
		return nil, Errorf(Misc, "Nothing was changed, because %v", err)
	}
	return nil, err
}

// FinalityInfo summarises finality on this node. Its fields are absent on a network without validators.
type FinalityInfo struct {
	FinalHeight *uint64 `json:"final_height,omitempty"` // height up to which the best chain is final
	// why finality is stalled or has halted, and which validators are convicted or not voting; absent if all is well
	FinalityNote string `json:"finality_note,omitempty"`
	// whether two conflicting blocks are final, so that other nodes may contradict this one
	Halted bool `json:"finality_halted,omitempty"`
}

// IsFinal reports whether the best chain's block at this height is final.
func (f FinalityInfo) IsFinal(height uint64) bool {
	return f.FinalHeight != nil && height <= *f.FinalHeight
}

// finalityStatus returns the state of the votes, which is nil on a network without validators, and its summary.
func (c *call) finalityStatus(v *view) (*finality.Status, FinalityInfo) {
	f := c.finalizer()
	if f == nil {
		return nil, FinalityInfo{}
	}
	s, info := f.Finality(), FinalityInfo{FinalHeight: v.final}
	if s != nil {
		info.FinalityNote, info.Halted = finalityNote(s), s.Rival != nil
	}
	return s, info
}

func finalityNote(s *finality.Status) string {
	if s.Rival != nil {
		return "finality has halted: " + s.Stall // the sentence names the traitors
	}
	var parts []string
	if s.Stall != "" {
		parts = append(parts, "finality is stalled: "+s.Stall)
	}
	for _, c := range s.Convicted {
		parts = append(parts, c.Validator+" is convicted: it "+c.Why)
	}
	return strings.Join(append(parts, s.Absences()...), "; ")
}

// isFinal reports whether a block or transaction is final, given its depth below a tip of the best chain. It returns
// nil on a network without validators.
func (v *view) isFinal(tip uint64, depth int64) *bool {
	if v.final == nil {
		return nil
	}
	return new(depth > 0 && tip+1-uint64(depth) <= *v.final)
}

// forkUndoesFinalBlock reports whether a branch that leaves the best chain after this height lacks a final block.
func (v *view) forkUndoesFinalBlock(fork uint64) bool { return v.final != nil && fork < *v.final }

// FinalityEvent reports a change of finality on this node.
type FinalityEvent struct {
	Kind string `json:"kind"` // final, stall, convicted or conflict
	// for final, the block that became final with all its ancestors; for conflict, the final block that contradicts ours
	ID        *chain.Hash `json:"hash,omitempty"`
	Height    uint64      `json:"height,omitempty"`    // height of that block
	Validator string      `json:"validator,omitempty"` // for convicted, the name of the traitor
	Why       string      `json:"why,omitempty"`       // for stall and convicted, the reason; absent if a stall has ended
}
