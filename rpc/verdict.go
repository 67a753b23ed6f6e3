package rpc

import (
	"cairn/converge"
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
	node := func(o Opinion, fresh bool) verdict.Node {
		n := verdict.Node{Row: converge.Row{Name: label(o.Peer), Fresh: fresh}, Against: o.Against}
		if o.Depth != nil {
			n.Depth = converge.Depth{N: *o.Depth, Known: true}
		}
		return n
	}
	f.Nodes = append(f.Nodes, node(a.Self, true))
	for _, o := range a.Peers {
		switch {
		case o.Counted:
			f.Nodes = append(f.Nodes, node(o, o.Recent()))
		case o.Distant:
			f.Distant = append(f.Distant, node(o, o.Recent()))
		}
	}
	return f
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
