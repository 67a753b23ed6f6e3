package censuskeeper

import (
	"maps"

	"cairn/chain"
	"cairn/converge/neighbour"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/rpcvalue"
)

// readFolders reads the folders of the user's other nodes. It runs outside the event loop, which must not wait for the
// disk, and returns a function that applies the result in the loop.
func (k *Keeper) readFolders() func(eventloop.View) {
	if k.cfg.Folders == nil {
		return func(eventloop.View) {}
	}
	list := k.cfg.Folders()
	var contenders []neighbour.Folder
	if !list.IsEmpty() {
		_ = k.cfg.Loop.Look(func(v eventloop.View) { // if the loop has ended, it will not call the result either
			k.In(v).SetLocal(list, rpcvalue.ParsePeerName)
			contenders = k.In(v).Contenders()
		})
	}
	noted := k.readBlocks(contenders)
	return func(v eventloop.View) {
		isVoid := v.Votes() != nil && (v.Votes().Halted() || v.Votes().Betrayed())
		k.In(v).SetLocal(list, rpcvalue.ParsePeerName)
		k.In(v).CompareChains(v.Chain(), !isVoid, noted)
	}
}

// readBlocks returns the noted blocks of some folders, by their tips. After an error, their chains are unknown.
func (k *Keeper) readBlocks(folders []neighbour.Folder) map[chain.Hash]neighbour.Blocks {
	if len(folders) == 0 {
		return nil
	}
	r, err := k.cfg.Store.Reader()
	if err != nil {
		return nil
	}
	defer r.Close()
	tip, err := r.Tip()
	if err != nil {
		return nil
	}
	noted := map[chain.Hash]neighbour.Blocks{}
	for _, f := range folders {
		if noted[f.Tip] == nil {
			noted[f.Tip] = neighbour.Blocks{}
		}
		if f.Blocks != nil { // two folders with one tip may have noted different blocks
			maps.Copy(noted[f.Tip], f.Blocks(min(tip.State.Height, f.Height), r.At))
		}
	}
	return noted
}
