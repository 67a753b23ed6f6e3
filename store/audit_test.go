package store

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// lived is a store with a past: side branches and a reorganisation.
func lived(t *testing.T, s testStore, p *chain.Params) *model {
	t.Helper()
	w := newModel(p, 5)
	grow(t, w, 6, s)
	fork := w.tip.parent.parent
	b1 := w.grow(fork)
	commit(t, s, w.aside(b1))
	b2 := w.grow(b1)
	commit(t, s, w.aside(b2))
	b3 := w.grow(b2)
	commit(t, s, w.aside(b3))
	commit(t, s, w.reorganise(b3)...)
	c := w.grow(fork)
	commit(t, s, w.aside(c))
	commit(t, s, w.extend(w.grow(w.tip)))
	if err := s.Put("somebody/else", []byte("kept")); err != nil {
		t.Fatal(err)
	}
	return w
}

// livedFolder returns the folder of a closed store after lived, its model, and its keys.
func livedFolder(t *testing.T, p *chain.Params) (dir string, w *model, keys map[string]string) {
	t.Helper()
	dir = t.TempDir()
	s := openBadger(t, p, dir)
	w = lived(t, s, p)
	keys = flushedKeys(t, s.chainDB)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return dir, w, keys
}

// audit looks through a store, and lists what is wrong.
func audit(t testing.TB, b *chainDB) []string {
	t.Helper()
	a := b.Audit()
	for raw, err := range a.Blocks() {
		if err != nil {
			t.Fatal(err)
		}
		body, broken := chain.DecodeTrusted(raw.ID, raw.Bytes)
		a.Hold(raw, body, broken)
	}
	if err := a.Finish(); err != nil {
		t.Fatal(err)
	}
	list, _ := a.Faults()
	return list
}

// wantSound fails the test if an audit finds a fault.
func wantSound(t *testing.T, b *chainDB) {
	t.Helper()
	if list := audit(t, b); len(list) > 0 {
		t.Fatalf("the audit finds faults: %v", list)
	}
}

// The audit finds every missing, changed or extra key.
func TestAuditFindsMissingChangedAndExtraKeys(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chaintest.Easy()
	s := NewMemory(p)
	w := lived(t, s, p)
	commit(t, s, w.condemn(w.order[len(w.order)-2])) // beside the best chain
	wantSound(t, s.chainDB)
	sound := flushedKeys(t, s.chainDB)
	spoil := func(what, key string, value []byte) {
		t.Helper()
		spoilt := newBatch()
		spoilt.recordChange(key, change{value: value})
		tamper(t, s.chainDB, spoilt)
		if list := audit(t, s.chainDB); len(list) == 0 {
			t.Errorf("%s: key %q: nothing is found", what, key)
		}
		mend := newBatch()
		mend.remove([]byte(key))
		if old, there := sound[key]; there {
			mend.put([]byte(key), []byte(old))
		}
		tamper(t, s.chainDB, mend)
	}
	for _, key := range slices.Sorted(maps.Keys(sound)) {
		if key[0] == kindNamed {
			continue
		}
		value := []byte(sound[key])
		if best := key[0] != kindDiff || onBest(t, s, key); best {
			spoil("missing", key, nil)
		}
		spoil("longer", key, append(slices.Clone(value), 0))
		for i := range value {
			bent := slices.Clone(value)
			bent[i] ^= 1
			if i%23 == int(key[len(key)-1])%23 { // some bytes of each will do
				spoil("bent", key, bent)
			}
		}
		other := []byte(key)
		other[len(other)-1] ^= 1
		if _, there := sound[string(other)]; !there && key[0] != kindTip {
			spoil("without a reason", string(other), value)
		}
	}
	spoil("of no kind", "z", []byte{1})
	wantSound(t, s.chainDB)
	sameDisks(t, flushedKeys(t, s.chainDB), sound)
}

// onBest tells whether a key of a block is of one on the best chain.
func onBest(t *testing.T, s testStore, key string) bool {
	t.Helper()
	id := chain.Hash([]byte(key[1:]))
	e, err := s.Entry(id)
	if err != nil {
		t.Fatal(err)
	}
	at, err := s.At(e.State.Height)
	return err == nil && at == id
}

// The audit finds flipped bits that Badger's reads would miss: in a body in the value log, and in a table
// that is too large to be read completely by Open.
func TestAuditFindsFlippedBit(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	large, small := flippedIn(t, p, dir)
	t.Run("older value log", func(t *testing.T) { // Open itself checks the newest
		at := copied(t, dir)
		do(t, openBadger(t, p, at).Close())
		flip(t, at, "*.vlog", large)
		s := openBadger(t, p, at)
		id := chain.SumHash(large[:chain.HeaderSize])
		_, err := s.Body(id)
		if err == nil || !strings.Contains(err.Error(), "cairn db verify") || chain.KindOf(err) != "" {
			t.Errorf("reading the body: %v", err)
		}
		if list := audit(t, s.chainDB); len(list) != 1 || !strings.Contains(list[0], id.String()) {
			t.Errorf("found %v", list)
		}
	})
	t.Run("table", func(t *testing.T) {
		at := copied(t, dir)
		flip(t, at, "*.sst", small)
		c := Config{Dir: at, Params: p}
		if err := CheckFiles(c); err == nil || !strings.Contains(err.Error(), ".sst") {
			t.Errorf("found %v", err)
		}
	})
	if err := CheckFiles(Config{Dir: dir, Params: p}); err != nil {
		t.Error(err)
	}
}

// If a table is corrupted while the node runs, keys seem to be missing. The store reports the corruption, and
// no block is marked invalid.
func TestCorruptTableDoesNotInvalidateBlocks(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	_, small := flippedIn(t, p, dir)
	s := openBadger(t, p, dir)
	tip, err := s.Tip()
	if err != nil {
		t.Fatal(err)
	}
	condemned := func(name string) node.Step {
		b := chaintest.Block(p, tip.State, chaintest.Plan{Name: name})
		e := node.Entry{Header: b.Header, State: chaintest.After(p, tip.State, b), Status: node.Condemned}
		return node.Step{Tip: tip.State.ID, Entries: []node.Entry{e}}
	}
	commit(t, s, condemned("while all is well"))
	flip(t, dir, "*.sst", small)
	step := condemned("then")
	if err := s.Commit(step); !errors.As(err, new(*DamageError)) || !strings.Contains(err.Error(), "cairn db") {
		t.Errorf("condemning a block: %v", err)
	}
	_, err = s.Entry(step.Entries[0].State.ID)
	unknown(t, "a condemned entry", err)
}
