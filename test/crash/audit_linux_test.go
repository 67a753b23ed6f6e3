//go:build linux && amd64

package crash_test

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
	"cairn/test/testpeer"
)

// contents is what a data directory holds, after it has been checked against its block bodies.
type contents struct {
	*testpeer.Chain                           // the best chain
	entries         map[chain.Hash]node.Entry // all stored blocks, on any branch
}

// audit checks a copy of a data directory, because opening it may repair it. It connects the bodies again from the
// genesis block, and fills a second store with only these blocks. Both stores must then have the same keys and values.
func audit(t *testing.T, p *chain.Params, dir string) *contents {
	t.Helper()
	copied, again := copyOf(t, dir), filepath.Join(t.TempDir(), "again")
	was := openStore(t, p, copied)
	f := readStore(t, p, was)
	rebuilt := openStore(t, p, again)
	f.refill(t, rebuilt)
	for _, s := range []*store.Badger{was, rebuilt} {
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	have, want := dump(t, copied), dump(t, again)
	f.ignoreSideBranchDiffs(have, want)
	sameKeys(t, have, want)
	return f
}

// ignoreSideBranchDiffs removes the undo data of blocks on side branches. In the rebuilt store, they were never on the
// best chain.
func (c *contents) ignoreSideBranchDiffs(have, want map[string][]byte) {
	for key := range have {
		if _, there := want[key]; there || key[0] != 'd' || len(key) != 1+32 {
			continue
		}
		if e, known := c.entries[chain.Hash([]byte(key[1:]))]; known && e.Status == node.Complete {
			delete(have, key)
		}
	}
}

// copyOf returns a temporary copy of a folder.
func copyOf(t *testing.T, dir string) string {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "copy")
	if err := copyFolder(copied, dir); err != nil {
		t.Fatal(err)
	}
	return copied
}

func openStore(t *testing.T, p *chain.Params, dir string) *store.Badger {
	t.Helper()
	files := sizes(dir)
	s, err := store.Open(store.Config{Dir: dir, Params: p, Beside: []string{"*"}})
	if err != nil {
		t.Fatalf("%v\n%s", err, files)
	}
	return s
}

// sizes lists the files of a folder with their sizes.
func sizes(dir string) string {
	var list strings.Builder
	for _, name := range filesOf(dir) {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil {
			fmt.Fprintf(&list, "%12d %s\n", info.Size(), name)
		}
	}
	return list.String()
}

func readStore(t *testing.T, p *chain.Params, s *store.Badger) *contents {
	t.Helper()
	f := &contents{Chain: testpeer.NewChain(p), entries: map[chain.Hash]node.Entry{}}
	list, err := s.Recent(1 << 30)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range list {
		f.entries[e.State.ID] = e
	}
	tip, err := s.Tip()
	if err != nil {
		t.Fatal(err)
	}
	for h := uint64(1); h <= tip.State.Height; h++ {
		id, err := s.At(h)
		if err != nil {
			t.Fatal(err)
		}
		raw, err := s.BodyBytes(id)
		if err != nil {
			t.Fatalf("body of %v at height %d: %v", id, h, err)
		}
		f.Connect(t, raw)
	}
	if f.State != tip.State {
		t.Fatalf("replay ends at %+v, the tip is %+v", f.State, tip.State)
	}
	for id := range f.entries {
		f.body(t, s, id)
		if f.entries[id].Status != node.Complete {
			t.Errorf("entry %v has status %d", id, f.entries[id].Status)
		}
	}
	return f
}

// body reads a block, and validates it as if it came from a peer.
func (c *contents) body(t *testing.T, s *store.Badger, id chain.Hash) chain.CheckedBlock {
	t.Helper()
	raw, err := s.BodyBytes(id)
	if err != nil {
		t.Fatalf("body of %v: %v", id, err)
	}
	if id == c.Params.GenesisID() {
		return chain.CheckedBlock{}
	}
	b, err := testpeer.CheckBlock(c.Params, raw)
	if err != nil || b.ID() != id {
		t.Fatalf("body of %v is %v, %v", id, b.ID(), err)
	}
	c.Bodies[id] = b
	return b
}

// refill commits the best chain, and then the side branches.
func (c *contents) refill(t *testing.T, s *store.Badger) {
	t.Helper()
	l := chaintest.Open(c.Params)
	best := map[chain.Hash]bool{l.State.ID: true}
	for _, b := range c.Blocks {
		best[b.ID()] = true
		diff := l.Connect(b)
		c.commit(t, s, node.Step{Entries: []node.Entry{c.entries[b.ID()]}, Bodies: []chain.CheckedBlock{b}, Tip: b.ID(), Diff: diff})
	}
	side := slices.SortedFunc(maps.Values(c.entries), func(a, b node.Entry) int { return int(a.State.Height) - int(b.State.Height) })
	for _, e := range side {
		if id := e.State.ID; !best[id] {
			c.commit(t, s, node.Step{Entries: []node.Entry{e}, Bodies: []chain.CheckedBlock{c.Bodies[id]}, Tip: l.State.ID})
		}
	}
}

func (c *contents) commit(t *testing.T, s *store.Badger, step node.Step) {
	t.Helper()
	if err := s.Commit(step); err != nil {
		t.Fatal(err)
	}
}

// dump reads all keys and values, except the named records of other packages.
func dump(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	// The memtable is as large as the node's, because Badger replays a leftover log into it.
	db, err := badger.Open(badger.DefaultOptions(filepath.Join(dir,
		"chain")).WithMemTableSize(64 << 20).WithLogger(nil).WithMetricsEnabled(false))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	all := map[string][]byte{}
	err = db.View(func(txn *badger.Txn) error {
		it := txn.NewIterator(badger.DefaultIteratorOptions)
		defer it.Close()
		for it.Rewind(); it.Valid(); it.Next() {
			key := it.Item().KeyCopy(nil)
			if key[0] == 'u' {
				continue
			}
			value, err := it.Item().ValueCopy(nil)
			if err != nil {
				return err
			}
			all[string(key)] = value
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func sameKeys(t *testing.T, got, want map[string][]byte) {
	t.Helper()
	wrong := 0
	for _, key := range sortedUnion(slices.Collect(maps.Keys(got)), slices.Collect(maps.Keys(want))) {
		g, has := got[key]
		w, wants := want[key]
		if has == wants && bytes.Equal(g, w) {
			continue
		}
		if wrong++; wrong <= 5 {
			t.Errorf("key %q %x: there %v (%d bytes), should be %v (%d bytes)", key[0], key[1:], has, len(g), wants, len(w))
		}
	}
	if wrong > 0 {
		t.Fatalf("%d of %d keys do not match the block bodies", wrong, len(want))
	}
}
