package store

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"cairn/chain/chaintest"
	"cairn/node"
)

// sameSpans reads keys that begin alike, from some key up or down.
func sameSpans(t *testing.T, rnd *rand.Rand, b *chainDB, want map[string]string) {
	t.Helper()
	sorted := slices.Sorted(maps.Keys(want))
	for range 20 {
		key := sorted[rnd.IntN(len(sorted))]
		length := []int{1, 9, ownerBytes, ownerBytes + 5, len(key)}[rnd.IntN(5)]
		s := span{prefix: []byte(key[:min(len(key), length)]), backward: rnd.IntN(2) == 0}
		var keys []string
		for _, k := range sorted {
			if strings.HasPrefix(k, string(s.prefix)) {
				keys = append(keys, k)
			}
		}
		n := rnd.IntN(len(keys))
		if rnd.IntN(2) == 0 {
			s.from = []byte(keys[n])
			if s.backward {
				keys = keys[:n+1]
			} else {
				keys = keys[n:]
			}
		}
		if s.backward {
			slices.Reverse(keys)
		}
		sameSpan(t, b, s, keys, want)
	}
}

func sameSpan(t *testing.T, b *chainDB, s span, keys []string, want map[string]string) {
	t.Helper()
	var got []string
	if err := b.viewLatest(func(now snapshot) error {
		return now.each(s, func(key, value []byte) error {
			got = append(got, string(key))
			if string(value) != want[string(key)] {
				t.Errorf("key %q: got %x, want %x", key, value, want[string(key)])
			}
			return nil
		})
	}); err != nil {
		t.Fatal(err)
	}
	got = slices.DeleteFunc(got, isWriteBackKey)
	if keys = slices.DeleteFunc(keys, isWriteBackKey); !slices.Equal(got, keys) {
		t.Fatalf("prefix %q from %q, backward %v:\n got %q\nwant %q", s.prefix, s.from, s.backward, got, keys)
	}
}

// A query reads only the unflushed blocks that contribute to its result, so repeated requests for a page do
// not read all of them.
func TestQueriesReadOnlyNeededUnflushedBlocks(t *testing.T) {
	const blocks = 60
	s, _ := openGated(t, 130, idle)
	w, _ := growing(t, s, blocks)
	r := reader(t, s)
	defer r.Close()
	under := &bodyCounter{snapshot: r.hold.snapshot.(*overlaySnapshot).snapshot}
	r.hold.snapshot.(*overlaySnapshot).snapshot = under
	reads := func(what string, most int, ask func() error) {
		t.Helper()
		under.bodies = 0
		if err := ask(); err != nil {
			t.Errorf("%s: %v", what, err)
		}
		if under.bodies > most {
			t.Errorf("%s: %d bodies are read, %d suffice", what, under.bodies, most)
		}
	}
	for a := range 10 {
		owner := chaintest.Address(a)
		for _, below := range []Place{node.Newest, {Height: blocks / 2}, {Height: 3}} {
			reads("a page of history", 5, func() error {
				page, err := r.History(owner, below, 5)
				if err == nil && len(page) < 5 && below == node.Newest {
					err = errors.New("it does not stand in many blocks")
				}
				return err
			})
		}
	}
	for _, o := range w.best()[1:] {
		for _, tx := range o.body.Txs() {
			for _, in := range tx.Tx().Inputs {
				reads("spenders", 1, func() error { _, err := r.Spenders(in.Prev); return err })
			}
		}
	}
}

// A scan of a snapshot returns exactly its coins while blocks are connected and disconnected.
func TestCoinScanIsConsistentDuringCommits(t *testing.T) {
	s, _ := openGated(t, 130, idle)
	w, _ := growing(t, s, 30)
	r := reader(t, s)
	defer r.Close()
	want, err := r.SetInfo(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	done := make(chan struct{})
	all.Go(func() {
		for again := true; again; {
			select {
			case <-done:
				again = false
			default:
			}
			if got, err := r.SetInfo(t.Context()); err != nil || got != want {
				t.Errorf("got %+v (%v), want %+v", got, err, want)
			}
		}
	})
	for range 100 {
		commit(t, s, w.act()...)
	}
	close(done)
	all.Wait()
	w.compare(t, s)
}
