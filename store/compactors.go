package store

import (
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/dgraph-io/badger/v4"
)

// A compaction takes a block with a wrong checksum for the end of its table, and then deletes the table, with all the
// keys after that block. So the compactors are paused from the open to the close, except for rounds that follow a
// verification of all tables. See Config.PauseCompactors.

const (
	numCompactors = 2

	// compactionCheckInterval is the interval at which a store checks whether a compaction is due.
	compactionCheckInterval = 5 * time.Second

	// maxBacklog is the size of level 0, in memory tables, at which writes wait for a compaction.
	maxBacklog = 10
)

// compactOnDemand lets Badger's compactors run only while they have work, and only after verify has succeeded. If it
// finds damage, the database fails. The returned function must be called before the database is closed. It cancels a
// verification, but waits for a compaction in progress.
func compactOnDemand(db *badger.DB, pause func(*badger.DB) func(), verify func(context.Context) error, log *badgerLog) (end func()) {
	if pause == nil || db.Opts().ReadOnly {
		return func() {}
	}
	resume := pause(db)
	enableCompactors(db)
	return runInBackground(func(ctx context.Context) {
		for ; ctx.Err() == nil; awaitNextCheck(ctx) {
			if !isCompactionDue(db) {
				continue
			}
			switch err := verify(ctx); {
			case errors.As(err, new(*DamageError)):
				log.fail(err)
				return
			case ctx.Err() != nil:
				return
			case err != nil && hasBacklog(db): // the writes would otherwise wait for as long as the error lasts
				log.fail(err)
				return
			case err != nil: // the system may have run out of a resource for a moment
				log.Warningf("the compaction waits, because a table cannot be verified: %v", err)
				continue
			}
			resume()
			for ctx.Err() == nil && isCompactionDue(db) {
				awaitNextCheck(ctx)
			}
			resume = pause(db)
		}
	})
}

func awaitNextCheck(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(compactionCheckInterval):
	}
}

func isCompactionDue(db *badger.DB) bool {
	return slices.ContainsFunc(db.Levels(), func(l badger.LevelInfo) bool { return l.Score >= 1 })
}

// hasBacklog reports whether writes must wait for a compaction.
func hasBacklog(db *badger.DB) bool {
	level := db.Levels()[0]
	return level.Score >= 1 && level.Size >= maxBacklog*db.Opts().MemTableSize
}

// onDemandOptions adapts the options of a database for compactOnDemand.
//
// The database opens without compactors, because they would begin before badger.Open returns. And hasBacklog replaces
// Badger's limit for level 0, at which a write would wait forever once damage has ended the compactions.
func onDemandOptions(o badger.Options) badger.Options {
	if privateOptions(new(badger.DB)) != nil {
		o = o.WithNumCompactors(0)
	}
	return o.WithNumLevelZeroTablesStall(math.MaxInt32)
}

// enableCompactors sets the number of compactors that a paused database starts when it resumes. Badger's goroutines
// may copy the options at the same time, but none of them uses this number.
//
//go:norace
func enableCompactors(db *badger.DB) {
	if o := privateOptions(db); o != nil {
		o.NumCompactors = numCompactors
	}
}

// privateOptions returns the options inside a database, or nil if this version of Badger keeps them elsewhere.
func privateOptions(db *badger.DB) *badger.Options {
	field := reflect.ValueOf(db).Elem().FieldByName("opt")
	if !field.IsValid() || field.Type() != reflect.TypeFor[badger.Options]() {
		return nil
	}
	return (*badger.Options)(field.Addr().UnsafePointer())
}
