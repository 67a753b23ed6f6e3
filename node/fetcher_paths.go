package node

import "slices"

// wantedHeads returns the heads of the branches whose missing bodies the node wants, heaviest first.
func (f *fetcher) wantedHeads() []*entry {
	var heads []*entry
	if len(f.longBranches) > 0 {
		heads = f.provenHeads()
	}
	for _, e := range f.tree.heads {
		if f.branches.wantsBodies(e) {
			heads = append(heads, e)
		}
	}
	for id := range f.paths {
		if e := f.tree.m[id]; e == nil || e.head == 0 && !slices.Contains(heads, e) {
			delete(f.paths, id)
		}
	}
	slices.SortFunc(heads, heaviestFirst)
	return slices.Compact(heads)
}

// incompletePath returns the incomplete blocks of the branch that ends at head, oldest first. It caches the first ones,
// so that the initial sync does not walk the whole branch for each block.
func (f *fetcher) incompletePath(head *entry) ([]*entry, error) {
	path := withoutComplete(f.paths[head.id()])
	if len(path) < maxInFlight && (len(path) == 0 || path[len(path)-1] != head) {
		var err error
		if path, err = f.findIncompleteBlocks(head); err != nil {
			return nil, err
		}
		if len(path) > maxPath {
			path = slices.Clone(path[:maxPath])
		}
	}
	set(&f.paths, head.id(), path)
	return path, nil
}

// inheritCachedPath moves the cached path from e's parent to e, the new head of the branch.
func (f *fetcher) inheritCachedPath(e *entry) {
	path, ok := f.paths[e.parentID()]
	if !ok {
		return
	}
	delete(f.paths, e.parentID())
	if len(path) < maxPath && len(path) > 0 && path[len(path)-1].id() == e.parentID() {
		path = append(path, e)
	}
	set(&f.paths, e.id(), path)
}

func withoutComplete(path []*entry) []*entry {
	for len(path) > 0 && path[0].hasAllBodies() {
		path = path[1:]
	}
	return path
}

func (f *fetcher) findIncompleteBlocks(head *entry) (path []*entry, err error) {
	for e := head; !e.hasAllBodies(); {
		path = append(path, e)
		if e, err = f.tree.requireEntry(e.parentID()); err != nil {
			return nil, err
		}
	}
	slices.Reverse(path)
	return path, nil
}

// completeHeight returns the height of the last complete block on the branch that ends at e.
func (f *fetcher) completeHeight(e *entry) uint64 {
	if path := withoutComplete(f.paths[e.id()]); len(path) > 0 { // this saves a walk past all headers that are ahead
		e = path[0]
	}
	for !e.hasAllBodies() {
		parent := f.tree.m[e.parentID()]
		if parent == nil { // only complete entries leave the memory before their children
			return e.State.Height - 1
		}
		e = parent
	}
	return e.State.Height
}
