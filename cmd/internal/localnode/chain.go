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
