package store

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"cairn/chain/chaintest"
)

// The store stops writing below the free space that the database needs, opens read-only below the space that
// a node needs, and continues once space is available.
func TestStoreStopsWritingOnLowDiskSpaceAndResumes(t *testing.T) {
	needReadOnlyMode(t)
	p, dir := chaintest.Easy(), t.TempDir()
	var left atomic.Int64
	left.Store(LeastRoom)
	c := Config{Dir: dir, Params: p, Free: func(at string) (uint64, error) {
		if at != dir {
			t.Errorf("asked about %s", at)
		}
		return uint64(left.Load()), nil
	}}
	s, w := openWith(t, c), newModel(p, 3)
	commit(t, s, w.extend(w.grow(w.tip)))
	left.Add(-1)
	if !isFull(t, s.Room()) {
		t.Error("it sees room")
	}
	left.Store(keptRoom)
	commit(t, s, w.extend(w.grow(w.tip)))
	w.compare(t, s)
	held := visibleKeys(t, s.chainDB)
	left.Add(-1)
	next := w.extend(w.grow(w.tip))
	if err := s.Commit(next); !isFull(t, err) {
		t.Errorf("a block is written: %v", err)
	}
	if err := s.Put("name", []byte("value")); !isFull(t, err) {
		t.Errorf("a value is written: %v", err)
	}
	sameDisks(t, visibleKeys(t, s.chainDB), held)

	left.Store(LeastRoom)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	left.Add(-1)
	s = openWith(t, c)
	sameDisks(t, visibleKeys(t, s.chainDB), held)
	before := reader(t, s)
	if err := s.Put("name", []byte("value")); !isFull(t, err) || !isFull(t, s.Room()) {
		t.Errorf("a value is written: %v", err)
	}
	left.Store(LeastRoom)
	if err := s.Room(); err != nil {
		t.Errorf("it does not go on: %v", err)
	}
	commit(t, s, next)
	w.compare(t, s)
	tip, err := s.Tip()
	if old, err2 := before.Tip(); err != nil || err2 != nil || old.State.Height >= tip.State.Height {
		t.Errorf("the reader from before sees height %d of %d: %v, %v", old.State.Height, tip.State.Height, err, err2)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(Config{Dir: t.TempDir(), Params: p, Free: func(string) (uint64, error) { return LeastRoom - 1, nil }}); !isFull(t, err) {
		t.Errorf("a new store is begun: %v", err)
	}
}

// A node that was killed on a full disk can start there. All acknowledged data is readable, and is indexed
// once space is available.
func TestCrashedStoreOpensOnFullDiskWithoutDataLoss(t *testing.T) {
	needReadOnlyMode(t)
	p := chaintest.Easy()
	dir := filepath.Join(t.TempDir(), "Course [2027]") // as a pattern, it does not match itself
	if err := os.Rename(killedFolder(t), dir); err != nil {
		t.Fatal(err)
	}
	left := uint64(0)
	s := openWith(t, Config{Dir: dir, Params: p, Free: func(string) (uint64, error) { return left, nil }})
	w := load(t, p, s, 0)
	w.compare(t, s)
	if err := s.WriteFile(CensusFile, []byte("[]")); err != nil {
		t.Errorf("the census is not saved: %v", err)
	}
	left = LeastRoom
	if err := s.Room(); err != nil {
		t.Fatal(err)
	}
	w.compare(t, s)
	if err := s.Settle(); err != nil {
		t.Fatal(err)
	}
	wantSound(t, s.chainDB)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	w.compare(t, openBadger(t, p, dir))
}

// Rebuild starts or resumes only if there is space for the remaining data, so that it does not fail after an
// hour with a full disk.
func TestRebuildChecksFreeSpace(t *testing.T) {
	p := chaintest.Easy()
	dir, w, _ := livedFolder(t, p)
	old := files(t, filepath.Join(dir, databaseFolder))
	left := uint64(LeastRoom)
	c := Config{Dir: dir, Params: p, Free: func(string) (uint64, error) { return left, nil }}
	_, err := StartRebuild(c)
	var full *FullError
	if !errors.As(err, &full) || !strings.Contains(err.Error(), "a new database does not fit") {
		t.Fatalf("it begins: %v", err)
	}
	bodies := uint64(0)
	for _, o := range w.order {
		bodies += uint64(o.body.Size())
	}
	if more := full.Least - LeastRoom; more < bodies || more > 20*bodies {
		t.Errorf("needs %d bytes more, for %d of bodies", more, bodies)
	}
	sameFiles(t, filepath.Join(dir, databaseFolder), old)
	left = full.Least
	r, err := StartRebuild(c)
	if err != nil {
		t.Fatal(err)
	}
	copyBlocks(t, r, 1<<30)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	left = LeastRoom
	if r, err = StartRebuild(c); err != nil {
		t.Fatal(err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
}

func isFull(t *testing.T, err error) bool {
	t.Helper()
	var full *FullError
	return errors.As(err, &full) && strings.Contains(err.Error(), full.Dir) && strings.Contains(err.Error(), "make room")
}

func TestFreeSpaceIsReportedOnlyForExistingFolder(t *testing.T) {
	n, err := free(t.TempDir())
	if err != nil || n == 0 {
		t.Errorf("%d bytes, %v", n, err)
	}
	if _, err := free(t.TempDir() + "/missing"); err == nil {
		t.Error("a folder that is not there has room")
	}
}

// The reported size is the disk usage that a user sees.
func TestStatsReportDiskUsage(t *testing.T) {
	p := chaintest.Easy()
	s := openBadger(t, p, t.TempDir())
	before := s.Stats()
	if before.TreeBytes == 0 {
		t.Error("the tree takes nothing")
	}
	if err := s.Put("large", bytes.Repeat([]byte("dear"), valueThreshold)); err != nil {
		t.Fatal(err)
	}
	if more := s.Stats().LogBytes - before.LogBytes; more < 4*valueThreshold || more > 1<<20 {
		t.Errorf("a value of %d bytes takes %d in the value log", 4*valueThreshold, more)
	}
}

func needReadOnlyMode(t *testing.T) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("Badger has no read-only mode on Windows")
	}
}
