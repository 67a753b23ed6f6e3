package localnode

// Height returns the greatest height that the nodes have noted. The chain of a running node may be a little longer.
func (nodes Nodes) Height() (height uint64) {
	for _, n := range nodes {
		c, _ := n.ReadChain()
		height = max(height, c.Height)
	}
	return height
}
