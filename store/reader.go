package store

import "sync"

// Reader runs queries on one snapshot of a store, so that their results are consistent with each other. It is safe
// for concurrent use. Close a Reader soon, because the database cannot delete old versions while it is open.
type Reader struct {
	queries
	db   *chainDB
	hold *sharedSnapshot // the snapshot that the queries use; nil after Close; guarded by busy
	busy sync.RWMutex
}

// Reader returns a Reader for the latest snapshot. The caller must close it.
func (db *chainDB) Reader() (*Reader, error) {
	r := &Reader{db: db}
	r.queries = queries{r.withSnapshot}
	if err := db.whileOpen(func() error {
		r.hold = db.latest.acquire()
		db.readers.add(r)
		return nil
	}); err != nil {
		return nil, err
	}
	return r, nil
}

// Clone returns another Reader for the same snapshot. The caller must close it.
func (r *Reader) Clone() (*Reader, error) {
	c := &Reader{db: r.db}
	c.queries = queries{c.withSnapshot}
	if err := r.withSnapshot(func(snapshot) error {
		c.hold = r.hold
		r.db.latest.share(c.hold)
		r.db.readers.add(c)
		return nil
	}); err != nil {
		return nil, err
	}
	return c, nil
}

// share adds a user to a snapshot that has one already. That user must release it.
func (s *latestSnapshot) share(h *sharedSnapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	h.users++
}

func (r *Reader) withSnapshot(f func(snapshot) error) error {
	return r.db.whileOpen(func() error {
		r.busy.RLock()
		defer r.busy.RUnlock()
		if r.hold == nil {
			return ErrClosed
		}
		return f(r.hold.snapshot)
	})
}

// Close waits for calls in progress and releases the snapshot. Later calls return ErrClosed. If the Reader or the
// store is already closed, Close does nothing.
func (r *Reader) Close() {
	_ = r.db.whileOpen(func() error {
		r.releaseSnapshot()
		r.db.readers.drop(r)
		return nil
	})
}

func (r *Reader) releaseSnapshot() {
	r.busy.Lock()
	defer r.busy.Unlock()
	if r.hold != nil {
		r.db.latest.release(r.hold)
		r.hold = nil
	}
}

// readers contains all open Readers. Their snapshots must be released before the database is closed.
type readers struct {
	mu  sync.Mutex
	all map[*Reader]struct{} // all open Readers; guarded by mu
}

func (rs *readers) add(r *Reader) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if rs.all == nil {
		rs.all = map[*Reader]struct{}{}
	}
	rs.all[r] = struct{}{}
}

func (rs *readers) drop(r *Reader) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	delete(rs.all, r)
}

// releaseSnapshots releases the snapshots of all Readers, before the database is closed or reopened. No call of a
// Reader may be in progress.
func (rs *readers) releaseSnapshots() {
	for r := range rs.all {
		r.releaseSnapshot()
	}
}

// renewSnapshots gives all Readers the latest snapshot. Its content is the same as that of their previous one.
func (rs *readers) renewSnapshots(s *latestSnapshot) {
	for r := range rs.all {
		r.hold = s.acquire()
	}
}
