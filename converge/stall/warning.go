package stall

import (
	"cmp"
	"slices"
)

// Warning is a problem that a node's operator should know of, whether or not it holds anything up.
type Warning struct {
	Text  string
	Cause string // variant, or else code, of the cause whose sentence is Text; "" if there is none
	Peer  string // the peer that it is about, as in Cause.Peers; "" if there is none
}

// Covers reports whether a cause repeats a warning, or is about the same peer. The cause may be nil.
func (c *Cause) Covers(w Warning) bool {
	return c != nil && (w.Cause == cmp.Or(c.Variant, c.Code) || slices.Contains(c.Peers, w.Peer))
}
