package store

import (
	"context"
	"slices"
	"time"

	"github.com/dgraph-io/badger/v4"
)

// compactionCheckInterval is the interval at which a store checks whether a compaction is due. Writes stall only once
// ten further memory tables have been flushed.
const compactionCheckInterval = 5 * time.Second

// compactOnDemand lets Badger's compactors run only while they have work; see Config.PauseCompactors. The returned
// function must be called before the database is closed. It waits for a compaction in progress.
func compactOnDemand(db *badger.DB, pause func(*badger.DB) (resume func())) (end func()) {
	if pause == nil {
		return func() {}
	}
	await := func(ctx context.Context, due bool) bool {
		for {
			select {
			case <-ctx.Done():
				return false
			case <-time.After(compactionCheckInterval):
			}
			if slices.ContainsFunc(db.Levels(), func(l badger.LevelInfo) bool { return l.Score >= 1 }) == due {
				return true
			}
		}
	}
	return runInBackground(func(ctx context.Context) {
		for await(ctx, false) {
			resume := pause(db)
			await(ctx, true)
			resume()
		}
	})
}
