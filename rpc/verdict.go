package rpc

import (
	"time"

	"cairn/converge"
	"cairn/internal/timeouts"
	"cairn/internal/verdict"
)

// Verdict says whether a transaction or block is confirmed, final or ruled out, and gives its risk.
type Verdict = verdict.Verdict

// Basis describes the block of the best chain that confirms or excludes a transaction or block.
type Basis = verdict.Basis

// Facts returns the input of a verdict. label returns the name under which the verdict mentions a peer.
func (a *Agreement) Facts(label func(peer string) string) verdict.Facts {
	var f verdict.Facts
	if a.Basis != nil {
		f.Basis = *a.Basis
	}
	f.Nodes = append(f.Nodes, a.Self.node(label, true))
	for _, o := range a.Peers {
		switch {
		case o.Counted:
			f.Nodes = append(f.Nodes, o.node(label, o.Recent()))
		case o.Distant:
			f.Distant = append(f.Distant, o.node(label, o.Recent()))
		}
	}
	return f
}

func (o Opinion) node(label func(peer string) string, fresh bool) verdict.Node {
	n := verdict.Node{
		Row:     converge.Row{Name: label(o.Peer), Fresh: fresh},
		Against: o.Against, Height: o.Height, Rate: o.Hashrate, Pace: o.Pace, MinPace: o.MinPace,
		LongAgo: o.Age >= Seconds(time.Duration(timeouts.Absence)*time.Millisecond),
	}
	if o.Depth != nil {
		n.Depth = converge.Depth{N: *o.Depth, Known: true}
	}
	return n
}

// MissingShare returns the share of the hash rate that the missing and silent nodes have. ok is false if it is unknown,
// or too large for any risk to be known.
func (a *Agreement) MissingShare() (share float64, ok bool) {
	away, present := []verdict.Node{}, []verdict.Node{a.Self.node(Clean, true)}
	for _, o := range a.Peers {
		switch {
		case !o.Counted && !o.Distant:
		case o.Missing() || !o.Recent():
			away = append(away, o.node(Clean, false))
		default:
			present = append(present, o.node(Clean, true))
		}
	}
	return verdict.AwayShare(away, present)
}

// finalityIsVoid reports whether the node has proof that final blocks cannot be trusted.
func (c *call) finalityIsVoid() bool {
	f := c.finalizer()
	if f == nil {
		return false
	}
	s := f.Finality()
	return s != nil && Basis{Halted: s.Rival != nil, Betrayed: s.Betrayed()}.Void()
}
