package finality

// ClaimedFinal returns the height of the highest block that a message shows as final, or 0. It checks no signature, so
// the result says only what the sender claims about its own chain.
func (c *Committee) ClaimedFinal(raw []byte) (height uint64) {
	m, err := c.Decode(raw)
	if err != nil {
		return 0
	}
	for _, p := range c.findFinalityProofs(m.list) {
		height = max(height, p.finalLink().Height)
	}
	return height
}
