package marks

import "slices"

// An index maps keys to ascending positions in a list. Rows can match only if they share a key, so a search compares a
// row with a few candidates instead of the whole class.
type index map[string][]int

// newIndex indexes all elements of a list.
func newIndex[T any](list []T, keys func(T) []string) index {
	x := index{}
	for i, element := range list {
		x.add(keys(element), i)
	}
	return x
}

func (idx index) add(keys []string, position int) {
	for _, key := range keys {
		if at, found := slices.BinarySearch(idx[key], position); !found {
			idx[key] = slices.Insert(idx[key], at, position)
		}
	}
}

// first returns the lowest position that has one of the keys and matches, or -1.
func (idx index) first(keys []string, matches func(position int) bool) int {
	lowest := -1
	for _, key := range keys {
		candidates := idx[key]
		if lowest >= 0 {
			end, _ := slices.BinarySearch(candidates, lowest)
			candidates = candidates[:end]
		}
		if i := slices.IndexFunc(candidates, matches); i >= 0 {
			lowest = candidates[i]
		}
	}
	return lowest
}

// all returns the positions that have one of the keys.
func (idx index) all(keys []string) (positions []int) {
	for _, key := range keys {
		positions = append(positions, idx[key]...)
	}
	slices.Sort(positions)
	return slices.Compact(positions)
}
