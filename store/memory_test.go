package store

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// After random writes, every kind of read matches a sorted map. Earlier snapshots do not change.
func TestInMemoryTreeBehavesLikeSortedMap(t *testing.T) {
	const seed = 9
	t.Logf("seed %d", seed)
	rnd := rand.New(rand.NewPCG(seed, seed))
	tr, naive := &tree{}, map[string]string{}
	for range 60 {
		before, then := tr.snapshot(), maps.Clone(naive)
		b := newBatch()
		for range 20 {
			key := randomKey(rnd)
			if rnd.IntN(3) == 0 {
				b.remove([]byte(key))
				delete(naive, key)
			} else {
				value := randomKey(rnd)
				b.put([]byte(key), []byte(value))
				naive[key] = value
			}
		}
		if err := tr.write(b); err != nil {
			t.Fatal(err)
		}
		compareTree(t, rnd, tr.snapshot(), naive)
		compareTree(t, rnd, before, then)
	}
}

func randomKey(rnd *rand.Rand) string {
	key := make([]byte, rnd.IntN(4))
	for i := range key {
		key[i] = []byte{0, 'a', 'b', 0xff}[rnd.IntN(4)]
	}
	return string(key)
}

func compareTree(t *testing.T, rnd *rand.Rand, root *treeSnapshot, naive map[string]string) {
	t.Helper()
	size := 0
	for key, value := range naive {
		size += len(key) + len(value)
	}
	if root.size != int64(size) {
		t.Fatalf("the size is %d, want %d", root.size, size)
	}
	prefix := randomKey(rnd)
	s := span{prefix: []byte(prefix), backward: rnd.IntN(2) == 0}
	if rnd.IntN(2) == 0 {
		s.from = []byte(prefix + randomKey(rnd))
	}
	var want, got []string
	for key, value := range naive {
		if v, err := root.get([]byte(key)); err != nil || string(v) != value {
			t.Fatalf("%q: got %q, want %q (%v)", key, v, value, err)
		}
		before := s.from != nil && key < string(s.from) && !s.backward
		behind := s.from != nil && key > string(s.from) && s.backward
		if strings.HasPrefix(key, prefix) && !before && !behind {
			want = append(want, key)
		}
	}
	slices.Sort(want)
	if s.backward {
		slices.Reverse(want)
	}
	_ = root.each(s, func(key, value []byte) error {
		got = append(got, string(key))
		if naive[string(key)] != string(value) {
			t.Fatalf("%q: got %q, want %q", key, value, naive[string(key)])
		}
		return nil
	})
	if !slices.Equal(got, want) {
		t.Fatalf("%+v: got %q, want %q", s, got, want)
	}
}
