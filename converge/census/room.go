package census

import (
	"cmp"

	"cairn/node"
)

const (
	// MaxRecords is the maximum number of records, apart from those of connected peers and Others.
	MaxRecords = 512

	// Others stands for all vanished peers for which there is no room. Forgetting them instead would let an attacker
	// with many identities end a wait.
	Others node.Peer = "others"
)

// recordOf returns the record of a node, and creates it if necessary. It returns nil if there is no room.
func (c *Census) recordOf(p node.Peer) *Record {
	if c.records[p] == nil && c.makeRoomFor(p) {
		c.records[p] = &Record{State: Forgotten}
	}
	return c.records[p]
}

// makeRoomFor reports whether a node can have a new record.
func (c *Census) makeRoomFor(p node.Peer) bool {
	switch {
	case len(c.records) < MaxRecords:
		return true
	case c.evict():
		return true
	}
	return c.isPinned(p)
}

// isPinned reports whether a node always has a record. Only the user and the limit on connections make it so, so such
// nodes are few.
func (c *Census) isPinned(p node.Peer) bool { return c.isConnected(p) || c.isNamed(p) || c.isLocal(p) }

// evict removes the oldest record that is not needed for a verdict, and reports whether there was one.
func (c *Census) evict() bool {
	var oldest node.Peer
	for p, r := range c.records {
		if r.State == Active || c.isPinned(p) {
			continue
		}
		if oldest == "" || cmp.Or(cmp.Compare(r.Heard, c.records[oldest].Heard), cmp.Compare(p, oldest)) < 0 {
			oldest = p
		}
	}
	delete(c.records, oldest)
	return oldest != ""
}

// mergeIfFull replaces a record by Others if there is no room for it.
func (c *Census) mergeIfFull(p node.Peer) {
	switch {
	case len(c.records) <= MaxRecords:
		return
	case c.isPinned(p):
		return
	case c.evict():
		return
	}
	r, others := c.records[p], c.lookUp(Others)
	delete(c.records, p)
	if others.State == Active && others.Absent < r.Absent { // Others already lasts longer than this record would
		return
	}
	c.records[Others] = &Record{Heard: r.Heard, Absent: r.Absent}
}
