package neighbourhood

import (
	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/internal/chainnote"
	"cairn/internal/neighbour"
)

// OnSameChain returns the folders whose nodes connect to the node self automatically, or have its block 1. Only their
// wallets are read on its chain, and only on their chains is its wallet read: the nodes of another project, or of a
// class, would report that there are no coins.
func OnSameChain(self localnode.Node, list *neighbour.List) (folders []neighbour.Folder) {
	own, _ := self.ReadChain() // without a note, block 1 is unknown
	for f := range list.All() {
		switch {
		case f.Relation == neighbour.Apart:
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

// beginsWith reports whether a folder's chain has the given block 1, which is zero if it is unknown.
func beginsWith(f neighbour.Folder, first chain.Hash) bool {
	if first == (chain.Hash{}) || f.Height == 0 {
		return false
	}
	note, _ := chainnote.Read(f.Dir)
	return note.First == first
}
