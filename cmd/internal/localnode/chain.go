package localnode

import "cairn/internal/chainnote"

// Chain is what a node notes about its best chain for the user's other nodes.
type Chain = chainnote.Note

// ReadChain returns the node's note, as chainnote.Read does.
func (n Node) ReadChain() (c Chain, known bool) { return chainnote.Read(n.Dir) }

// HasOthers implements notekeeper.Owner.
func (n Node) HasOthers() bool { return len(List().Except(n.Dir)) > 0 }

// AnnounceChange implements notekeeper.Owner.
func (Node) AnnounceChange() { Announce() }

// IsInClass reports whether the node, with its note c, belongs to a class. An invitation decides only until the node
// has noted blocks, because the backup of a node that invites from a usual folder is elsewhere too.
func (n Node) IsInClass(c Chain) bool {
	return c.Class || n.Last.Role.Join != "" || c.Height == 0 && n.MakesClass()
}
