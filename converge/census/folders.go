package census

import (
	"cmp"
	"slices"

	"cairn/converge/neighbour"
	"cairn/node"
	"cairn/node/timeouts"
)

// wouldConnect reports whether the node p, started from the folder f, would connect to this node. Only such folders
// count, so that the nodes of other scripts and projects do not hold up this one.
func (c *Census) wouldConnect(p node.Peer, f neighbour.Folder) bool {
	switch r := c.lookUp(p); {
	case p == c.self: // two nodes with one key never connect
		return false
	case f.Relation == neighbour.Linked, f.Relation == neighbour.Dials:
		return true
	case c.isNamed(p) && f.Relation != neighbour.Copy:
		return true
	case f.Relation == neighbour.KeptApart:
		return c.isConnected(p)
	case c.hasCopies(p): // copies share an id, so our record may be of another copy
		return r.hasMet(f)
	default:
		return r.Heard != 0 || f.Relation == neighbour.Remembered
	}
}

// hasCopies reports whether the folder of a node, or that of this one, has been copied.
func (c *Census) hasCopies(p node.Peer) bool { return len(c.local[p]) > 1 || c.isLocal(c.self) }

// connecting returns the folders of a node that would connect.
func (c *Census) connecting(p node.Peer) (folders []neighbour.Folder) {
	for _, f := range c.local[p] {
		if c.wouldConnect(p, f) {
			folders = append(folders, f)
		}
	}
	return folders
}

// folderOf returns the folder in which the node p runs or ran last, among those that would connect. If there is none,
// it returns the zero Folder, which describes a node that was killed without a note.
func (c *Census) folderOf(p node.Peer) (f neighbour.Folder, found bool) {
	folders := c.connecting(p)
	if len(folders) == 0 {
		return f, false
	}
	if i := slices.IndexFunc(folders, isRunning); i >= 0 {
		return folders[i], true
	}
	return slices.MaxFunc(folders, func(a, b neighbour.Folder) int { return cmp.Compare(a.NotedAt, b.NotedAt) }), true
}

func isRunning(f neighbour.Folder) bool { return f.State == neighbour.Running }

// shownFolder returns the folder that represents the node p in verdicts and advice, or the zero Folder.
func (c *Census) shownFolder(p node.Peer) neighbour.Folder {
	if f, found := c.rivalOf(p); found {
		return f
	}
	f, _ := c.folderOf(p)
	return f
}

// isAtRest reports whether the folders of the node p prove that it is not mining a branch that could reach this node.
// Whether it said goodbye, was cut off or has timed out then does not matter.
func (c *Census) isAtRest(p node.Peer) bool {
	switch f, found := c.folderOf(p); {
	case c.isConnected(p): // it runs, so a stopped folder with its id is only a copy
		return false
	case found:
		return f.State == neighbour.Stopped
	case !c.isLocal(p), c.lookUp(p).Heard == 0:
		return false
	}
	return !slices.ContainsFunc(c.local[p], func(f neighbour.Folder) bool { return c.mayContinue(c.lookUp(p), f) })
}

// mayContinue reports whether the node of the record r may have gone on mining in the folder f, which is not known to
// connect to this node.
func (c *Census) mayContinue(r *Record, f neighbour.Folder) bool {
	switch {
	case f.Relation == neighbour.KeptApart:
		return false
	case isRunning(f):
		return true
	case f.Relation == neighbour.Copy && f.StartedAt > r.Heard: // another test has started this copy since we heard the node
		return false
	}
	return f.State == neighbour.Killed || c.outranks(f)
}

// Strangers returns the folders that advice must not name, by neighbour.Folder.Pair, because they are only copies of a
// node's folder. A running copy is still worth connecting to while the node's real folder is unknown.
func (c *Census) Strangers() map[string]bool {
	strangers := map[string]bool{}
	for p, folders := range c.local {
		if !c.hasCopies(p) {
			continue
		}
		shown := c.shownFolder(p).Pair
		for _, f := range folders {
			if f.Pair != shown && (!isRunning(f) || shown != "") {
				strangers[f.Pair] = true
			}
		}
	}
	return strangers
}

// hasMet reports whether this node, from its present folder, has met the record's node while that ran in the folder f.
func (r *Record) hasMet(f neighbour.Folder) bool {
	return f.Pair == r.Folder || slices.Contains(r.EarlierFolders, f.Pair)
}

// isMeeting reports whether the last claim of the node p is recent and direct enough to show in which folder p runs.
func (c *Census) isMeeting(p node.Peer, r *Record) bool {
	switch {
	case r.restored:
		return false
	case c.isConnected(p):
		return true
	case r.Hearsay, c.updated-r.Heard >= timeouts.Claim:
		return false
	}
	return !slices.ContainsFunc(c.local[p], r.hasMet) // if it was just killed, a running copy must not take its place
}

// recordMeeting records the folder of a node, if exactly one can have made its last claim.
func (c *Census) recordMeeting(p node.Peer, r *Record) {
	if !c.isMeeting(p, r) {
		return
	}
	possible := slices.DeleteFunc(slices.Clone(c.local[p]), func(f neighbour.Folder) bool { return !isRunning(f) && f.NotedAt < r.Heard })
	if len(possible) > 1 { // tests may run in parallel
		possible = slices.DeleteFunc(possible, func(f neighbour.Folder) bool { return f.Tip != r.Tip })
	}
	if len(possible) != 1 || r.hasMet(possible[0]) {
		return
	}
	var earlier []string // only those that still exist, so that the list stays short
	for _, f := range c.local[p] {
		if r.hasMet(f) {
			earlier = append(earlier, f.Pair)
		}
	}
	r.Folder, r.EarlierFolders = possible[0].Pair, earlier
}
