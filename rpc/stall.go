package rpc

import (
	"time"

	"cairn/chain"
	"cairn/converge/census"
	"cairn/converge/stall"
	"cairn/converge/verdict"
)

// Stall is the main reason why a node, or the wait for a payment, makes no progress. Its fields are Code, which is
// stable; Text, one sentence; Commands, which remove the cause; and Peers, the ids of the nodes that it is about.
type Stall = stall.Cause

// Warning is a problem that a node's operator should know of.
type Warning = stall.Warning

// Conditions is what a node observes about itself, its chain and its peers in order to find the cause of a stall.
type Conditions = stall.Conditions

// Neighbour describes another node of the same user on this computer, which the advice in a Stall can refer to.
type Neighbour = stall.Neighbour

// StallOfNode returns the main reason why the node as a whole makes no progress, or nil if there is none.
func (info *ConvergenceInfo) StallOfNode() *Stall { return info.findStall(info.stallFacts()) }

// StallOfWait returns the main reason why the transaction or block does not reach a goal, or nil if there is none. If
// the wait has timed out, milder causes count too.
func (info *ConvergenceInfo) StallOfWait(goal verdict.Goal, timedOut bool) *Stall {
	f := info.stallFacts()
	f.Subject, f.Goal, f.TimedOut = &info.ID, goal, timedOut
	return info.findStall(f)
}

// StallOfDelivery returns the main reason why a transaction or block may not have reached the node, or nil if there is
// none. info must describe the tip.
func (info *ConvergenceInfo) StallOfDelivery(timedOut bool) *Stall {
	f := info.stallFacts()
	f.Unseen, f.TimedOut = true, timedOut
	return info.findStall(f)
}

// StallOfBlocks returns the main reason why the node's chain will not grow by some blocks, or nil if there is none.
// info must describe the tip.
func (info *ConvergenceInfo) StallOfBlocks(blocks int64) *Stall {
	return info.StallOfWait(verdict.Goal{Depth: 1 + blocks, Who: 1}, true)
}

// findStall escapes the sentence, because it may contain text from peers. Its commands have no flags, but the caller
// gets those of the node's own cause, with which it can select the node on that node's computer.
func (info *ConvergenceInfo) findStall(f stall.Facts) *Stall {
	s := stall.Of(f)
	if s == nil {
		return nil
	}
	s.Text = Clean(s.Text)
	if info.Stall != nil {
		s.NodeFlags = info.Stall.NodeFlags
	}
	return s
}

func (info *ConvergenceInfo) stallFacts() stall.Facts {
	f := stall.Facts{Depths: info.Facts(func(id string) string { return id }), Goal: verdict.Usual}
	if info.Conditions != nil {
		f.Conditions = *info.Conditions
	}
	names := info.names()
	f.Name = names[info.Self.Peer]
	for _, o := range info.Peers {
		switch {
		case o.Counted, o.Distant:
			f.Peers = append(f.Peers, stall.Peer{
				ID: o.Peer, Name: names[o.Peer], Connected: o.Connected, Missing: o.Missing(), Fresh: o.Recent(),
				Distant: o.Distant, Age: int64(time.Duration(o.Age).Seconds()), Height: o.Height, WorkHeight: o.WorkHeight, Rate: o.Hashrate,
				Heavier: o.countsAs(census.Heavier), Finalized: o.countsAs(census.Finalized), Unfetched: o.countsAs(census.Unfetched),
				Relayed: f.Trouble[o.Peer].Relayed,
			})
		case o.Connected:
			f.Ignored++
		}
	}
	return f
}

// Diagnose returns the fields Stall and SharedHeight of a node's Status at a tip.
func Diagnose(n Node, tip chain.Hash) (cause *Stall, sharedHeight *uint64, err error) {
	conditions, err := n.Conditions(tip)
	if err != nil {
		return nil, nil, err
	}
	info, err := agreement(tip, KindBlock, n.BlockAgreement)
	if err != nil {
		return nil, nil, err
	}
	info.Conditions = conditions
	if info.Basis != nil && info.Basis.Isolated {
		sharedHeight = &info.Basis.SharedHeight
	}
	return info.StallOfNode(), sharedHeight, nil
}

// explainMissingBody replaces the error for a block without a body, if the node has dropped the body as invalid.
func (c *call) explainMissingBody(id chain.Hash, err error) error {
	if why := c.Node.WhyInvalid(id); why != "" {
		return Errorf(Misc, "Block is invalid: %s", Clean(why))
	}
	return err
}
