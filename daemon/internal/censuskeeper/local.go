package censuskeeper

import (
	"maps"

	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/internal/census"
	"cairn/store"
)

// readLocalNodes reads the user's other nodes from the disk, which the event loop must not wait for. The event loop
// calls the result.
func (k *Keeper) readLocalNodes() func(eventloop.View) {
	if k.cfg.LocalNodes == nil {
		return func(eventloop.View) {}
	}
	nodes := k.cfg.LocalNodes()
	var heavier []census.LocalNode
	if len(nodes) > 0 {
		_ = k.cfg.Loop.Look(func(v eventloop.View) { // if the loop has ended, it will not call the result either
			k.In(v).SetLocal(nodes)
			heavier = k.In(v).HeavierChains()
		})
	}
	noted := k.readBlocks(heavier)
	return func(v eventloop.View) {
		isVoid := v.Votes() != nil && (v.Votes().Halted() || v.Votes().Betrayed())
		k.In(v).SetLocal(nodes)
		k.In(v).CompareChains(v.Chain(), !isVoid, noted)
	}
}

// readBlocks returns the noted blocks of some nodes, by their tips. After an error, their chains are unknown.
func (k *Keeper) readBlocks(nodes []census.LocalNode) map[chain.Hash]census.NotedBlocks {
	if len(nodes) == 0 {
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
	noted := map[chain.Hash]census.NotedBlocks{}
	for _, n := range nodes {
		if noted[n.Tip] == nil {
			noted[n.Tip] = census.NotedBlocks{}
		}
		maps.Copy(noted[n.Tip], blocksOf(n, r, min(tip.State.Height, n.Height))) // of two nodes with one tip, one may know more
	}
	return noted
}

func blocksOf(n census.LocalNode, r *store.Reader, height uint64) census.NotedBlocks {
	if n.Blocks != nil {
		return n.Blocks(height, r.At)
	}
	if n.SharedHeight == nil {
		return nil
	}
	height = n.SharedHeight(height, r.At)
	id, err := r.At(height)
	if err != nil {
		return nil
	}
	return census.NotedBlocks{height: [8]byte(id[:])}
}
