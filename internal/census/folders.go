package census

import (
	"slices"

	"cairn/internal/timeouts"
	"cairn/node"
)

// folders returns all folders that have the node's id.
func (n LocalNode) folders() []LocalNode { return append([]LocalNode{n}, n.Copies...) }

// metFolder returns the folder in which a node ran when this node last met it from its own present folder.
func (c *Census) metFolder(p node.Peer) (n LocalNode, found bool) {
	for _, n := range c.local[p].folders() {
		if n.Folder == c.lookUp(p).Folder {
			return n, true
		}
	}
	return LocalNode{}, false
}

// folderOf returns the folder that describes a node, or an empty one. A copy of a folder has the same id and the same
// records. So if either node has been copied, only a meeting shows that the two folders belong together.
func (c *Census) folderOf(p node.Peer) LocalNode {
	n := c.local[p]
	if len(n.Copies) > 0 || c.isLocal(c.self) {
		n, _ = c.metFolder(p)
	}
	return n
}

// Strangers returns the values of Folder that advice must not take for their nodes: the copies that folderOf does not
// believe. A copy that runs may still be worth connecting to, unless the node's real folder is known.
func (c *Census) Strangers() map[string]bool {
	strangers := map[string]bool{}
	for p, first := range c.local {
		believed := c.folderOf(p).Folder
		for _, n := range first.folders() {
			if n.Folder != believed && (!n.Running || believed != "") {
				strangers[n.Folder] = true
			}
		}
	}
	return strangers
}

// isMeeting reports whether a node's last claim can show in which folder it runs.
func (c *Census) isMeeting(p node.Peer) bool {
	switch r := c.lookUp(p); {
	case r.restored:
		return false
	case c.isConnected(p):
		return true
	case r.Hearsay, c.updated-r.Heard >= timeouts.Claim:
		return false
	}
	_, found := c.metFolder(p)
	return !found // its node may just have been killed, so a copy that still runs must not replace a known folder
}

// recordMeeting records the folder of a node, if exactly one can have made its last claim.
func (c *Census) recordMeeting(p node.Peer, r *Record) {
	if !c.isMeeting(p) {
		return
	}
	possible := slices.DeleteFunc(c.local[p].folders(), func(n LocalNode) bool { return !n.Running && n.NotedAt < r.Heard })
	if len(possible) > 1 { // tests may run in parallel
		possible = slices.DeleteFunc(possible, func(n LocalNode) bool { return n.Tip != r.Tip })
	}
	if len(possible) == 1 {
		r.Folder = possible[0].Folder
	}
}
