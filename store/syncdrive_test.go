package store

import (
	"errors"
	"testing"

	"cairn/chain/chaintest"
)

// cachingDrive keeps writes in its cache until syncDrive, as on macOS.
type cachingDrive struct {
	kvStore
	cached  int   // number of writes that a power failure would lose
	failure error // returned by syncDrive
}

func (d *cachingDrive) write(b *batch) error {
	d.cached++
	return d.kvStore.write(b)
}

func (d *cachingDrive) syncDrive() error {
	if d.failure == nil {
		d.cached = 0
	}
	return d.failure
}

func TestCommitAndPutLeaveNothingInDrivesCache(t *testing.T) {
	drive := &cachingDrive{kvStore: &tree{}}
	s := openWithWriteBack(t, chaintest.Easy(), drive, idle)
	w := newModel(chaintest.Easy(), 1)
	expectCached := func(after string, want bool) {
		t.Helper()
		if (drive.cached > 0) != want {
			t.Errorf("after %s, the drive caches %d writes", after, drive.cached)
		}
	}
	commit(t, s, w.extend(w.grow(w.tip)))
	expectCached("Commit", false)
	do(t, s.Put("a", []byte("b")))
	expectCached("Put", false)

	later := w.extend(w.grow(w.tip))
	later.SyncLater = true
	commit(t, s, later)
	expectCached("a step with SyncLater", true)
	do(t, s.SyncDrive())
	expectCached("SyncDrive", false)

	drive.failure = errors.New("the drive has failed")
	for _, err := range []error{s.Commit(w.extend(w.grow(w.tip))), s.Put("a", nil), s.SyncDrive()} {
		if !errors.Is(err, drive.failure) {
			t.Errorf("got %v, although the sync has failed", err)
		}
	}
}
