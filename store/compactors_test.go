package store

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dgraph-io/badger/v4"
)

func TestCompactorsRunOnlyWhileCompactionIsDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, err := badger.Open(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil).WithNumCompactors(0).
			WithMemTableSize(1 << 20).WithValueThreshold(1 << 16).WithNumLevelZeroTables(2))
		do(t, err)
		defer db.Close()
		var paused atomic.Bool
		end := compactOnDemand(db, func(*badger.DB) func() {
			paused.Store(true)
			return func() { paused.Store(false) }
		})
		wantPaused := func(want bool, when string) {
			time.Sleep(2 * compactionCheckInterval)
			if paused.Load() != want {
				t.Errorf("%s: paused is %v", when, !want)
			}
		}
		wantPaused(true, "empty")
		for i := range 100 {
			do(t, db.Update(func(txn *badger.Txn) error { return txn.Set([]byte{1, byte(i)}, make([]byte, 50_000)) }))
		}
		wantPaused(false, "several tables in level 0")
		do(t, db.Flatten(1))
		wantPaused(true, "compacted")
		end()
		wantPaused(false, "ended")
	})
}
