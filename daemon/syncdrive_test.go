package daemon_test

import (
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/store"
)

// cachingStore counts the steps that wait in the drive's cache, as on macOS.
type cachingStore struct {
	*store.Memory
	cached atomic.Int64
	synced atomic.Int64 // number of steps for which the last call of SyncDrive was needed
}

func (s *cachingStore) Commit(steps ...node.Step) error {
	for _, step := range steps {
		if step.SyncLater {
			s.cached.Add(1)
		} else {
			s.cached.Store(0)
		}
	}
	return s.Memory.Commit(steps...)
}

func (s *cachingStore) SyncDrive() error {
	s.synced.Store(s.cached.Swap(0))
	return s.Memory.SyncDrive()
}

func TestGenerateSyncsDriveOnceAndOtherCommitsAtOnce(t *testing.T) {
	p := chain.Regtest()
	s := &cachingStore{Memory: store.NewMemory(p)}
	a := startOn(t, p, s)
	ids := a.generate(5)
	if s.cached.Load() != 0 || s.synced.Load() < 5 {
		t.Errorf("%d steps are not durable, and the last sync covered %d", s.cached.Load(), s.synced.Load())
	}
	if err := a.Node.Invalidate(t.Context(), ids[4]); err != nil || s.cached.Load() != 0 {
		t.Errorf("%d steps of a later call are not durable: %v", s.cached.Load(), err)
	}
}
