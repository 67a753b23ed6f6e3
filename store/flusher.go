package store

import (
	"context"
	"time"
)

// A flusher flushes the write-back cache in a separate goroutine, shortly after the last commit, or immediately if a
// layer is full.
type flusher struct {
	db    *chainDB
	moved chan struct{} // receives a signal after each commit; has a buffer of one
	full  chan struct{} // receives a signal when a layer is full; has a buffer of one
	stop  func()
}

const (
	// time without a commit after which the cache is flushed; it is longer than the verification of several full blocks
	flushPause = 2 * time.Second
	flushRetry = 5 * time.Second // time between a failed flush and the next attempt
)

func startFlusher(b *chainDB) *flusher {
	f := &flusher{db: b, moved: make(chan struct{}, 1), full: make(chan struct{}, 1)}
	f.stop = runInBackground(f.run)
	return f
}

func (f *flusher) run(ctx context.Context) {
	pause := time.NewTimer(flushPause)
	defer pause.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-f.moved:
			pause.Reset(flushPause)
			continue
		case <-f.full:
		case <-pause.C:
		}
		if f.db.flushAlongsideCommits() != nil { // if the flush failed, but not because of a full disk, the next commit returns the error
			pause.Reset(flushRetry)
		}
	}
}

// signal sends a signal to c, unless an earlier signal is still pending.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
