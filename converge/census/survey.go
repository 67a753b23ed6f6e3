package census

import (
	"cairn/chain"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/node/timeouts"
)

// A Survey is what a node knows about one payment or block on all nodes. Viewpoint.Survey takes it, and the answer to
// getconvergence carries it to commands.
type Survey struct {
	Self   Reading
	Others []Reading
	Basis  verdict.Basis
}

// A Reading describes the payment or block on one node. Its fields are as in Member and verdict.Node.
type Reading struct {
	Name             string
	Counted, Distant bool
	Reason           Reason

	HasTip     bool
	Age        chain.Time // of its last claim; 0 if it has made none
	Height     uint64
	WorkHeight *uint64

	Depth   converge.Depth
	Against int64

	Rate          *uint64
	Pace, MinPace uint64
}

// IsRecent reports whether the node's tip is recent. Otherwise, the node is silent, and the tip is the last one it had.
func (r Reading) IsRecent() bool {
	return r.HasTip && !r.Reason.IsNoted() && r.Age < timeouts.ClaimFresh
}

// Facts returns the input of a verdict.
func (s Survey) Facts() verdict.Facts {
	f := verdict.Facts{Nodes: []verdict.Node{s.Self.node()}, Basis: s.Basis}
	f.Nodes[0].Fresh = true
	for _, r := range s.Others {
		switch {
		case r.Counted:
			f.Nodes = append(f.Nodes, r.node())
		case r.Distant:
			f.Distant = append(f.Distant, r.node())
		}
	}
	return f
}

func (r Reading) node() verdict.Node {
	return verdict.Node{
		Row:     converge.Row{Name: r.Name, Fresh: r.IsRecent(), Depth: r.Depth},
		Against: r.Against, Height: r.Height, WorkHeight: r.WorkHeight, Rate: r.Rate, Pace: r.Pace, MinPace: r.MinPace,
		Heavier: r.Reason == Heavier, Finalized: r.Reason == Finalized, LongAgo: r.Age >= timeouts.Absence,
	}
}
