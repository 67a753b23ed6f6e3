package neighbourhood

import (
	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/converge/neighbour"
	"cairn/store/chainnote"
)

// OnSameChain returns the folders whose nodes connect to the node self automatically, or have the same block 1. A
// wallet's balance is read only on such a node, because a node of another project or of a class would report no coins.
func OnSameChain(self localnode.Node, list *neighbour.List) (folders []neighbour.Folder) {
	own, _ := self.ReadChain() // without a note, block 1 is unknown
	for f := range list.All() {
		switch {
		case f.Relation == neighbour.KeptApart:
			continue
		case self.Kind == localnode.InLab: // a lab has one chain, and keeps no notes
		case f.Relation == neighbour.Linked, f.Relation == neighbour.Dials, f.Relation == neighbour.Remembered:
		case !beginsWith(f, own.First):
			continue
		}
		folders = append(folders, f)
	}
	return folders
}

// beginsWith reports whether a folder's chain has the given block 1. A zero id means that block 1 is unknown.
func beginsWith(f neighbour.Folder, first chain.Hash) bool {
	if first == (chain.Hash{}) || f.Height == 0 {
		return false
	}
	note, _ := chainnote.Read(f.Dir)
	return note.First == first
}
