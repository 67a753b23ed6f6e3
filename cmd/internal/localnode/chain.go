package localnode

import "cairn/store/chainnote"

// Chain is what a node notes about its best chain for the user's other nodes.
type Chain = chainnote.Note

// ReadChain returns the node's note, as chainnote.Read does.
func (n Node) ReadChain() (c Chain, known bool) { return chainnote.Read(n.Dir) }

// HasOthers implements notekeeper.Owner.
func (n Node) HasOthers() bool { return len(List().Except(n.Dir)) > 0 }

// AnnounceChange implements notekeeper.Owner.
func (Node) AnnounceChange() { Announce() }

// HasClassChain reports whether the node's chain, whose note is c, is that of a class. Unlike ClassOf, it outlasts the
// flags, and decides only which of the user's nodes connect automatically. --invite in a --data-dir counts only
// until the node has noted blocks; from then on, the note decides. Otherwise, the backup of an inviting home would look
// like a class, because it is in a --data-dir too.
func (n Node) HasClassChain(c Chain) bool {
	return c.Class || n.Last.Role.Join != "" || c.Height == 0 && n.MakesClass()
}
