package stall

import (
	"cmp"
	"fmt"
	"slices"
)

// Future describes a best block whose time is further ahead of the node's clock than the rules allow. Either a clock
// was ahead when the node accepted the block, or the node's clock is behind now.
type Future struct {
	Wait       int64 `json:"wait"`                 // seconds until a block can follow it
	Genesis    bool  `json:"genesis,omitempty"`    // whether even the genesis block is in the future
	Validators bool  `json:"validators,omitempty"` // whether the network has validators, so that the chain cannot be reset
}

const correctClock = "if this node's clock is behind, correct it; otherwise wait"

// String returns the sentence of the cause, which is also the node's warning.
func (f *Future) String() string {
	text := fmt.Sprintf("the best block is in the future, so no block can follow it for %s: %s", duration(f.Wait), correctClock)
	switch {
	case f.Genesis: // a reset would keep that block
		return text + ", or create a new network, because even the genesis block is in the future"
	case f.Validators:
		return text
	}
	return text + ", or see \"Blocks in the future\" in `cairn help troubleshooting`"
}

// inBestBlock returns the cause if the best block is in the future. It suggests no reset, because this node may have
// the only copy of the chain.
//
// The cause replaces the symptom that it explains, which may be nil. A paused miner keeps its code, on which scripts
// rely.
func (f Facts) inBestBlock(symptom *Cause) *Cause {
	switch {
	case f.Future == nil:
		return nil
	case symptom != nil && symptom.Code == MinerPaused:
		return newCause(MinerPaused, "%s", f.Future).as(FutureTip)
	}
	return newCause(Clock, "%s", f.Future).as(FutureTip)
}

// futureBranch returns the cause if this node does not accept the heavier branch of some peers yet. Neither a restart
// nor a dismissal helps: that branch wins once its time has come, unless this node's chain has overtaken it.
func (f Facts) futureBranch(apart group) *Cause {
	g := apart.where(func(p Peer) bool { return f.Trouble[p.ID].Heavier && f.Trouble[p.ID].Future > 0 })
	if len(g) == 0 {
		return nil
	}
	latest := slices.MaxFunc(g, func(a, b Peer) int { return cmp.Compare(f.Trouble[a.ID].Future, f.Trouble[b.ID].Future) })
	return newCause(PeerClock, "the best block of %s is in the future, so this node cannot accept it for %s: %s",
		g, duration(f.Trouble[latest.ID].Future), correctClock).as(FutureBranch)
}
