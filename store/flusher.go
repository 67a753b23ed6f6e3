package store

import "time"

// A flusher flushes the write-back cache in a separate goroutine, shortly after the last commit, or immediately if a
// layer is full.
type flusher struct {
	book       *chainDB
	moved      chan struct{} // receives a signal after each commit; has a buffer of one
	full       chan struct{} // receives a signal when a layer is full; has a buffer of one
	quit, done chan struct{}
}

const (
	// time without a commit after which the cache is flushed; it is longer than the verification of several full blocks
	flushPause = 2 * time.Second
	flushRetry = 5 * time.Second // time between a failed flush and the next attempt
)

func startFlusher(b *chainDB) *flusher {
	f := &flusher{
		book: b, moved: make(chan struct{}, 1), full: make(chan struct{}, 1),
		quit: make(chan struct{}), done: make(chan struct{}),
	}
	go f.run()
	return f
}

func (f *flusher) run() {
	defer close(f.done)
	pause := time.NewTimer(flushPause)
	defer pause.Stop()
	for {
		select {
		case <-f.quit:
			return
		case <-f.moved:
			pause.Reset(flushPause)
			continue
		case <-f.full:
		case <-pause.C:
		}
		if f.book.flushAlongsideCommits() != nil { // if the flush failed, but not because of a full disk, the next commit returns the error
			pause.Reset(flushRetry)
		}
	}
}

func (f *flusher) stop() {
	close(f.quit)
	<-f.done
}

// signal sends a signal to c, unless an earlier signal is still pending.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
