package node

import (
	"cmp"
	"slices"

	"cairn/chain"
)

// heaviestHeader returns the entry with the most work, whether or not its body has arrived. Among entries with the same
// work, it prefers the tip, and then the entry with the lowest id.
func (bc *blockchain) heaviestHeader() *entry {
	best := bc.tip
	for _, e := range bc.tree.heads {
		if (e.heavier(best) || best != bc.tip && !best.heavier(e) && e.id().Compare(best.id()) < 0) && bc.containsFinalBlock(e) {
			best = e
		}
	}
	return best
}

// highestWinningHeader returns the greatest height among the incomplete branches that beat the tip, if there are any.
func (bc *blockchain) highestWinningHeader() (height uint64, found bool) {
	for _, e := range bc.tree.heads {
		if e.State.Beats(bc.tip.State) && bc.containsFinalBlock(e) {
			found = true
			height = max(height, e.State.Height)
		}
	}
	return height, found
}

// wantsBodies reports whether to download the missing bodies of the branch that ends at e. This is the case if the
// branch has more work than ours or contains a final block, or if it is not too far behind ours and there is room for
// side branches.
func (bc *blockchain) wantsBodies(e *entry) bool {
	return e.heavier(bc.tip) || !bc.tooFarBehind(e) && !bc.side.isFull() || bc.leadsToPendingFinal(e)
}

// isBranchWorthFetching reports whether a branch with the given work is not too far behind ours.
func (bc *blockchain) isBranchWorthFetching(w chain.Work) bool {
	return w.Plus(bc.tip.State.Bits.Work().Times(maxBehind)).Cmp(bc.tip.State.Work) > 0
}

// leaves implements Node.Leaves.
func (bc *blockchain) leaves() []Entry {
	var list []Entry
	for id, e := range bc.tree.leaves {
		if id != bc.tip.id() {
			list = append(list, e.exported())
		}
	}
	slices.SortFunc(list, func(a, b Entry) int {
		return cmp.Or(b.State.Work.Cmp(a.State.Work), a.State.ID.Compare(b.State.ID))
	})
	return slices.Insert(list, 0, bc.tip.snapshot())
}

// sideBranchTips returns the tips of side branches, heaviest first. The node lists them in its hello. Peers that were
// disconnected while other nodes followed these branches can then request them.
func (bc *blockchain) sideBranchTips() []chain.Hash {
	var ends []*entry
	for _, e := range bc.tree.leaves {
		if e.hasAllBodies() && e.stored && e != bc.tip && !bc.tooFarBehind(e) {
			ends = append(ends, e)
		}
	}
	slices.SortFunc(ends, heaviestFirst)
	var ids []chain.Hash
	for _, e := range ends[:min(len(ends), MaxEnds)] {
		ids = append(ids, e.id())
	}
	return ids
}

func (bc *blockchain) filterCompleteBlocks(ids []chain.Hash) ([]chain.Hash, error) {
	var list []chain.Hash
	for _, id := range ids[:min(len(ids), MaxBodies)] {
		e, err := bc.tree.get(id)
		if err != nil {
			return nil, err
		}
		if e != nil && e.stored && e.hasAllBodies() {
			list = append(list, id)
		}
	}
	return list, nil
}

// since implements Node.Since.
func (bc *blockchain) since(last chain.Hash, most int) (Move, error) {
	e, err := bc.tree.get(last)
	if err != nil {
		return Move{}, err
	}
	if e == nil || !e.hasAllBodies() {
		return Move{}, ErrUnknown
	}
	var m Move
	for {
		best, err := bc.tree.isOnBestChain(e)
		if err != nil {
			return Move{}, err
		}
		if best {
			break
		}
		m.Undone = append(m.Undone, e.id())
		if e, err = bc.tree.requireEntry(e.parentID()); err != nil {
			return Move{}, err
		}
	}
	err = bc.listAppliedBlocks(&m, e, most)
	return m, err
}

func (bc *blockchain) listAppliedBlocks(m *Move, at *entry, most int) error {
	for at.State.Height < bc.tip.State.Height && (most < 1 || len(m.Applied) < most) {
		id, err := bc.store.At(at.State.Height + 1)
		if err != nil {
			return err
		}
		if at, err = bc.tree.requireEntry(id); err != nil {
			return err
		}
		m.Applied = append(m.Applied, id)
	}
	m.Tip, m.More = at.State, at.id() != bc.tip.id()
	return nil
}
