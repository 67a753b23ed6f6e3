package node

import (
	"errors"
	"slices"

	"cairn/chain"
)

const (
	dense    = 10             // number of consecutive blocks with which a locator begins
	farthest = 2 * MaxHeaders // number of blocks for which a locator follows a branch without bodies, before it continues on the best chain
)

// locator returns ids of blocks on the branch that ends at e, newest first and with growing distances. If the branch
// lacks many bodies, the locator continues along our best chain instead, because at that distance only the fork point
// matters.
func (bc *blockchain) locator(e *entry) ([]chain.Hash, error) {
	ids := []chain.Hash{e.id()}
	top := e.State.Height
	for step := uint64(1); e.State.Height > 0 && len(ids) < MaxLocator-1; {
		below := e.State.Height - min(step, e.State.Height)
		if !e.hasAllBodies() && top-below > farthest {
			e, below = bc.tip, min(below, bc.tip.State.Height)
		}
		var err error
		if e, err = bc.tree.ancestor(e, below); err != nil {
			return nil, err
		}
		ids = append(ids, e.id())
		if len(ids) > dense {
			step *= 2
		}
	}
	if e.State.Height > 0 {
		ids = append(ids, bc.p.GenesisID())
	}
	return ids, nil
}

// headersAfter returns headers of the branch that ends at toward. If some of that branch's bodies are missing, it
// uses the best chain instead. It starts after the last block that the chosen branch and the locator have in common.
// Peers also request the headers of side branches, to find out which transactions are confirmed there. If the search
// for the common block takes too many steps, headersAfter uses the best chain; a repeated request continues the
// search.
func (bc *blockchain) headersAfter(locator []chain.Hash, toward chain.Hash) (BlockRange, []chain.Header, error) {
	end, err := bc.tree.get(toward)
	if err != nil {
		return BlockRange{}, nil, err
	}
	if end == nil || !end.hasAllBodies() { // use the best chain instead, because a long branch without bodies may be worthless
		end = bc.tip
	}
	way, hs, err := bc.headersTo(end, locator)
	if errors.Is(err, errFar) {
		return bc.headersTo(bc.tip, locator)
	}
	return way, hs, err
}

// headersTo returns headers of the branch whose tip is end. They start after the newest block that both the branch
// and the locator contain. If the first of these headers are not in memory, way names them, and hs contains only the
// others. The error is errFar or comes from the store.
func (bc *blockchain) headersTo(end *entry, locator []chain.Hash) (way BlockRange, hs []chain.Header, err error) {
	start, err := bc.findLocatorFork(locator, bc.tree.newWalk(end, maxWalk))
	if err != nil {
		return way, nil, err
	}
	last := bc.tree.newWalk(end, maxWalk)
	if err := last.descendTo(start.State.Height + MaxHeaders); err != nil {
		return way, nil, err
	}
	for id := last.at.id(); id != start.id(); {
		e := bc.tree.m[id]
		if e == nil {
			way = BlockRange{start.id(), id}
			break
		}
		hs = append(hs, e.Header)
		id = e.parentID()
	}
	slices.Reverse(hs)
	return way, hs, nil
}

// findLocatorFork returns the first block in a locator that is on the branch of the given walk. If there is none, it
// returns the genesis. Locators list the highest block first; ids in the wrong order are skipped.
func (bc *blockchain) findLocatorFork(locator []chain.Hash, down *walk) (*entry, error) {
	for _, id := range locator[:min(len(locator), MaxLocator)] {
		e, err := bc.tree.get(id)
		if err != nil {
			return nil, err
		}
		if e == nil || e.State.Height > down.at.State.Height {
			continue
		}
		if err := down.descendTo(e.State.Height); err != nil {
			return nil, err
		}
		if down.at.id() == id {
			return e, nil
		}
	}
	return bc.tree.requireEntry(bc.p.GenesisID())
}
