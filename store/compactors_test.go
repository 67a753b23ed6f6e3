package store

import (
	"context"
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"

	"cairn/chain/chaintest"
)

// openSmall opens a database with small memory tables, and without compactors.
func openSmall(t *testing.T) *badger.DB {
	db, err := badger.Open(onDemandOptions(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil).
		WithMemTableSize(1 << 20).WithValueThreshold(1 << 16).WithNumLevelZeroTables(2).WithCompression(options.None)))
	do(t, err)
	t.Cleanup(func() { do(t, db.Close()) })
	return db
}

func fillMemtables(t *testing.T, db *badger.DB, tables int) {
	for i := range 21 * tables {
		do(t, db.Update(func(txn *badger.Txn) error { return txn.Set([]byte{1, byte(i)}, make([]byte, 50_000)) }))
	}
	synctest.Wait()
}

func TestCompactorsRunOnlyWhileCompactionIsDueAndTablesAreVerified(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, log, verdicts := openSmall(t), &badgerLog{}, make(chan error)
		var paused atomic.Bool
		pause := func(*badger.DB) func() {
			paused.Store(true)
			return func() { paused.Store(false) }
		}
		verify := func(ctx context.Context) error {
			select {
			case err := <-verdicts:
				return err
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		wantPaused := func(want bool, when string) {
			time.Sleep(2 * compactionCheckInterval)
			if paused.Load() != want || log.failure() != nil {
				t.Errorf("%s: paused is %v, and the failure is %v", when, paused.Load(), log.failure())
			}
		}
		end := compactOnDemand(db, pause, verify, log)
		wantPaused(true, "empty")
		fillMemtables(t, db, 4)
		wantPaused(true, "verifying")
		end() // neither this nor the next start waits for the verification
		wantPaused(true, "ended while verifying")
		end = compactOnDemand(db, pause, verify, log)
		verdicts <- syscall.EMFILE
		wantPaused(true, "out of files")
		verdicts <- nil
		wantPaused(false, "verified")
		do(t, db.Flatten(1))
		wantPaused(true, "compacted")
		end()
		wantPaused(true, "ended")
	})
}

func TestBacklogHoldsWritesUntilCompactionOrFailure(t *testing.T) {
	for _, failure := range []error{nil, &DamageError{}} {
		synctest.Test(t, func(t *testing.T) {
			d := *openBadger(t, chaintest.Easy(), t.TempDir()).files
			d.db, d.log = openSmall(t), &badgerLog{}
			fillMemtables(t, d.db, maxBacklog-1)
			do(t, d.awaitWritable())
			fillMemtables(t, d.db, 2*maxBacklog) // beyond Badger's own limit
			result := make(chan error, 1)
			go func() { result <- d.awaitWritable() }()
			time.Sleep(time.Second)
			if len(result) > 0 {
				t.Error("the write does not wait")
			}
			if failure == nil {
				do(t, d.db.Flatten(1))
			} else {
				d.log.fail(failure)
			}
			if err := <-result; !errors.Is(err, failure) {
				t.Errorf("got %v, want %v", err, failure)
			}
		})
	}
}

func TestBacklogFailsWritesIfTablesCannotBeVerified(t *testing.T) {
	for tables, want := range map[int]error{maxBacklog - 1: nil, 2 * maxBacklog: syscall.EMFILE} {
		synctest.Test(t, func(t *testing.T) {
			db, log := openSmall(t), &badgerLog{}
			fillMemtables(t, db, tables)
			pause := func(*badger.DB) func() {
				return func() { t.Error("the compactors resume without a verification") }
			}
			end := compactOnDemand(db, pause, func(context.Context) error { return syscall.EMFILE }, log)
			defer end()
			synctest.Wait()
			if err := log.failure(); !errors.Is(err, want) {
				t.Errorf("with %d tables, the failure is %v, want %v", tables, err, want)
			}
		})
	}
}
