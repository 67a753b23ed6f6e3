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

// SharedHeight returns the height up to which the node's noted chain is known to equal another one, which ends at the
// given height.
func (n Node) SharedHeight(height uint64, at chainnote.BlockAt) (shared uint64) {
	c, _ := n.ReadChain()
	for h, noted := range c.Blocks(n.Dir, height, at) {
		if id, err := at(min(h, height)); err == nil && chainnote.ShortID(id[:]) == noted {
			shared = max(shared, h)
		}
	}
	return shared
}
