package automine

import "cairn/chain"

// Store keeps sets of payments, so that they survive a restart, and belong to a saved state.
type Store interface {
	Get(name string) (value []byte, ok bool, err error)
	Put(name string, value []byte) error
}

// idSet is a set of payments. Its stored form is their ids, one after the other.
type idSet = map[chain.Hash]bool

func loadIDs(s Store, name string) (idSet, error) {
	raw, _, err := s.Get(name)
	ids, size := idSet{}, len(chain.Hash{})
	for ; len(raw) >= size; raw = raw[size:] {
		ids[chain.Hash(raw)] = true
	}
	return ids, err
}

func saveIDs(s Store, name string, ids idSet) error {
	var raw []byte
	for id := range ids {
		raw = append(raw, id[:]...)
	}
	return s.Put(name, raw)
}
