package localnode

import "cmp"

// Height returns the height of the heaviest chain that the nodes have noted. The chain of a running node may be a
// little longer.
func (nodes Nodes) Height() uint64 {
	var best Chain
	for _, n := range nodes {
		if c, _ := n.ReadChain(); cmp.Or(c.Work.Cmp(best.Work), cmp.Compare(c.Height, best.Height)) > 0 {
			best = c
		}
	}
	return best.Height
}
