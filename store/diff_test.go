package store

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testfile"
)

// encodeWhole is how formats up to 3 wrote a diff.
func encodeWhole(d chain.Diff) (b []byte) {
	for _, list := range [][]chain.Coin{d.Spent, d.Created} {
		b = chain.AppendVarint(b, uint64(len(list)))
		for _, c := range list {
			b = append(appendCoin(appendOutPoint(b, c.OutPoint), c), c.Owner[:]...)
		}
	}
	return b
}

// ofFormat3 are the changes that make a store's diffs what a program of format 3 writes.
func ofFormat3(t *testing.T, s testStore, all map[string]string) *batch {
	t.Helper()
	change := newBatch()
	for key, raw := range all {
		if key[0] != kindDiff {
			continue
		}
		b, err := s.Body(chain.Hash([]byte(key[1:])))
		if err != nil {
			t.Fatal(err)
		}
		d, err := decodeDiff(b, []byte(raw))
		if err != nil {
			t.Fatal(err)
		}
		change.put([]byte(key), encodeWhole(d))
	}
	return change
}

// The golden file was written by a version that used format 3, and must be read exactly.
func TestFormat3GoldenFileIsStillReadable(t *testing.T) {
	text := testfile.Read(t, "testdata/format3.golden")
	s := smallChain(t)
	want := dump(t, s.kv)
	change := ofFormat3(t, s, want)
	tamper(t, s.chainDB, change)
	lines := strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n")
	whole := slices.Index(lines, "what of it is there while the block's keys are due")
	have := map[string]string{}
	for _, line := range lines[1:whole] {
		key, value, _ := strings.Cut(line[2:], " = ")
		have[line[:1]+string(testfile.Hex(t, key))] = string(testfile.Hex(t, value))
	}
	sameDisks(t, dump(t, s.kv), have)
	diffs := 0
	for key, value := range have {
		if key[0] != kindDiff {
			continue
		}
		diffs++
		id := chain.Hash([]byte(key[1:]))
		b, err := s.Body(id)
		if err != nil {
			t.Fatal(err)
		}
		d, err := decodeDiff(b, []byte(value))
		if err != nil || string(encodeDiff(id, d)) != want[key] {
			t.Errorf("the diff of %v is read as %v (%v)", id, d, err)
		}
	}
	if diffs != 2 {
		t.Errorf("%d diffs", diffs)
	}
}

// In a store with blocks in format 3, they can still be disconnected, reconnected, audited and reindexed.
func TestFormat3UndoDataStaysUsable(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	s := openBadger(t, p, dir)
	w := lived(t, s, p)
	change := ofFormat3(t, s, flushedKeys(t, s.chainDB))
	tamper(t, s.chainDB, change)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	rewrite(t, dir, 3, p)
	s = openBadger(t, p, dir)
	w.compare(t, s)
	wantSound(t, s.chainDB)
	for range 30 {
		commit(t, s, w.act()...)
		w.compare(t, s)
	}
	wantSound(t, s.chainDB)
	left := map[bool]int{}
	for key, raw := range flushedKeys(t, s.chainDB) {
		if key[0] == kindDiff {
			left[hasCurrentFormat([]byte(raw))]++
		}
	}
	if left[true] == 0 || left[false] == 0 {
		t.Errorf("nothing was tried: %v", left)
	}
}

// Any corruption of a diff is detected, with or without its block.
func TestCorruptUndoDataIsDetected(t *testing.T) {
	s := NewMemory(chaintest.Easy())
	w := lived(t, s, s.params)
	all := flushedKeys(t, s.chainDB)
	spends := 0
	for _, o := range w.best() {
		raw := []byte(all[string(keyDiff(o.id()))])
		spends += len(o.diff.Spent)
		found := func(what string, bent []byte) {
			t.Helper()
			_, err := decodeDiff(o.body, bent)
			if alone := soundDiff(o.id(), bent); err == nil || alone == nil || !strings.Contains(err.Error(), "cairn db verify") {
				t.Errorf("%s: %v, %v", what, err, alone)
			}
		}
		for i := range 8 * len(raw) {
			bent := slices.Clone(raw)
			bent[i/8] ^= 1 << (i % 8)
			found("a bit", bent)
		}
		for n := range raw {
			found("the end", raw[:n])
		}
		found("more", append(slices.Clone(raw), 0))
		for id := range maps.Keys(w.stones) {
			if id != o.id() && soundDiff(id, raw) == nil {
				t.Errorf("the diff of %v passes for that of %v", o.id(), id)
			}
		}
	}
	if spends < 5 {
		t.Error("nothing was tried")
	}
}
