package store

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"cairn/chain"
	"cairn/store/readcount"
)

// flushLimits contains the limits of the write-back cache: the memory use of unflushed changes in bytes, and the
// number of blocks that must be read again after a crash. If one of them is not positive, there is no cache. A commit
// first waits until the cache is within its limits. The commit's own changes may then exceed them.
type flushLimits struct {
	bytes  int64
	blocks int
}

func (f flushLimits) isDisabled() bool { return f.bytes <= 0 || f.blocks <= 0 }

// isHalfFull reports whether a layer has reached half of a limit. It is then frozen, and further changes go to a new
// layer.
func (f flushLimits) isHalfFull(l *dirtyLayer) bool {
	return 2*l.weight >= f.bytes || 2*l.blockCount() >= f.blocks
}

// writeBack is the write-back cache of a chainDB. It contains the index changes of committed blocks until they are
// flushed to disk. All fields are guarded by chainDB.writing.
type writeBack struct {
	limits      flushLimits
	layers      []*dirtyLayer // at most one frozen layer, followed by the active layer
	flushing    bool          // whether the oldest layer is being written to disk
	flushEnded  sync.Cond     // signalled at the end of each flush
	flushTarget chain.Hash    // value of keyFlushTarget in the database; zero if there is none
	failure     error         // reason why the store can no longer write; nil if it can
	reported    bool          // whether a caller has already received the error in the field failure

	stats flushTracker

	flusher *flusher // flushes the cache in the background; nil if commits flush it
}

// activeLayer returns the layer to which new changes are added, or nil if there is none.
func (b *writeBack) activeLayer() *dirtyLayer {
	if n := len(b.layers); n > 0 && !b.layers[n-1].frozen {
		return b.layers[n-1]
	}
	return nil
}

// unflushedState returns the state of the cache for planning a commit.
func (b *writeBack) unflushedState() *unflushedState {
	s := &unflushedState{filterOf: b.filterOf, flushing: len(b.layers) > 0 && b.layers[0].frozen}
	if l := b.activeLayer(); l != nil {
		s.active = len(l.connected)
	}
	return s
}

// filterOf returns the filter of a block if the block is in the cache.
func (b *writeBack) filterOf(id chain.Hash) (*blockFilter, bool) {
	for _, l := range b.layers {
		if names, ok := l.filters[id]; ok {
			return names, true
		}
	}
	return nil, false
}

// recordMoves adds the moves of a commit to the active layer. If one of them disconnects a block, it first replaces
// the layer by a clone, because snapshots still use the previous one.
func (b *writeBack) recordMoves(moves []move) {
	if len(moves) == 0 {
		return
	}
	l, off := b.activeLayer(), slices.ContainsFunc(moves, func(m move) bool { return m.kind == disconnected })
	switch {
	case l == nil:
		l = newDirtyLayer(moves[0].tip)
		b.layers = append(b.layers, l)
	case off:
		l.applyPending()
		l = l.clone()
		b.layers[len(b.layers)-1] = l
	}
	if !off {
		l.addLazily(moves)
		return
	}
	for _, m := range moves {
		l.addMove(m)
	}
}

// refreshSnapshot creates a new latest snapshot of the disk and the unflushed changes.
func (db *chainDB) refreshSnapshot() error {
	s, end := db.kv.hold()
	if len(db.layers) > 0 {
		tip, err := tipOf(s)
		if err != nil {
			end()
			return db.fail(fmt.Errorf("what was written cannot be read: %w", err))
		}
		s = &overlaySnapshot{snapshot: s, layers: db.layerViews(tip.State.Height)}
	}
	if readcount.Enabled.Load() {
		s = countedSnapshot{s}
	}
	db.stats.setUnflushed(db.layers)
	db.latest.replace(&sharedSnapshot{snapshot: s, end: end})
	return nil
}

// waitForCacheRoom waits until the write-back cache is within its limits.
func (db *chainDB) waitForCacheRoom() error {
	if db.countUnflushedBlocks() > logFrom && len(db.layers) > 1 && db.limits.isHalfFull(db.layers[1]) {
		db.logf(slog.LevelInfo, "waiting for the indexes of %d earlier blocks", db.layers[0].blockCount())
	}
	for len(db.layers) > 1 && db.limits.isHalfFull(db.layers[1]) && db.failure == nil {
		if err := db.flushOldestOrWait(); err != nil {
			return cmp.Or(db.writeFailure(), err)
		}
	}
	return db.writeFailure()
}

// writeFailure returns the reason why the store can no longer write, or nil if it can.
func (b *writeBack) writeFailure() error {
	b.reported = b.reported || b.failure != nil
	return b.failure
}

// Settle flushes the write-back cache. When it returns nil, the indexes on disk are complete. Calling it is rarely
// necessary, because the cache is also flushed shortly after the last commit.
func (db *chainDB) Settle() error {
	return db.whileOpen(func() error {
		db.writing.Lock()
		defer db.writing.Unlock()
		return db.flushAll()
	})
}

// flushAll flushes all layers. It then deletes the flush marker if the marker names the tip.
func (db *chainDB) flushAll() error {
	for len(db.layers) > 0 && db.failure == nil {
		if err := db.flushOldestOrWait(); err != nil {
			return cmp.Or(db.writeFailure(), err)
		}
	}
	if db.failure == nil {
		if err := db.failUnlessFull(db.removeStaleMarker()); err != nil {
			return cmp.Or(db.writeFailure(), err)
		}
	}
	return db.writeFailure()
}

// removeStaleMarker deletes the flush marker if the marker names the tip and nothing is unflushed. A crash can leave
// such a marker after the marked block was disconnected and connected again. It would prevent the next marker from
// being written.
func (db *chainDB) removeStaleMarker() error {
	marked, tip, err := db.readFlushMarkerAndTip()
	if none := (chain.Hash{}); err != nil || marked == none || marked != tip || db.flushTarget != none {
		return err
	}
	change := newBatch()
	change.remove(keyFlushed)
	return db.writeAndRefresh(change)
}

// flushOldestOrWait flushes the oldest layer. If a flush is already running, it waits for its end instead.
func (db *chainDB) flushOldestOrWait() error {
	if db.flushing {
		db.flushEnded.Wait()
		return nil
	}
	return db.flushOldest(func(write func()) { write() })
}

// flushAlongsideCommits flushes the oldest layer. Blocks can be committed during the flush.
func (db *chainDB) flushAlongsideCommits() error {
	db.writing.Lock()
	defer db.writing.Unlock()
	if db.flushing || len(db.layers) == 0 || db.failure != nil {
		return db.failure
	}
	return db.flushOldest(func(write func()) {
		db.writing.Unlock()
		defer db.writing.Lock()
		write()
	})
}

// flushOldest flushes the oldest layer. It writes the flush target, then the keys in several transactions, and
// finally the flush marker. If a crash happens in between, the old marker remains. Recovery then derives the keys of
// all blocks on the path from the marker through the target to the tip, which corrects every key.
//
// Only the first and the last transaction need the lock chainDB.writing. The others are written by a function that
// flushOldest passes to the function aside. aside must call it, and may release the lock meanwhile. Blocks in the
// layer may therefore be disconnected during the flush.
func (db *chainDB) flushOldest(aside func(write func())) (err error) {
	defer func(began time.Time) { db.stats.recordFlush(began, err) }(time.Now())
	if err = db.writeFlushTarget(db.layers[0]); err == nil {
		err = db.freezeAndFlush(db.layers[0], aside)
	}
	return db.failUnlessFull(err)
}

// failUnlessFull records the error of a failed flush. From then on, the store refuses to write. If the disk is full,
// it does not record the error, because the flush will be repeated.
func (db *chainDB) failUnlessFull(err error) error {
	if full := (*FullError)(nil); err == nil || errors.As(err, &full) {
		return err
	}
	return db.fail(fmt.Errorf("flush the indexes: %w", err))
}

// fail records the reason why the store can no longer write, and closes the channel that Broken returns. If a reason
// is already recorded, fail does nothing. It returns the recorded reason.
func (db *chainDB) fail(why error) error {
	if db.failure == nil {
		db.failure = why
		db.logf(slog.LevelError, "%v", why)
		db.markBroken(why)
	}
	return db.failure
}

// freezeAndFlush freezes a layer and writes it to disk. For most of that time, it does not hold the lock
// chainDB.writing. The flush target must already be on disk.
func (db *chainDB) freezeAndFlush(l *dirtyLayer, aside func(write func())) (err error) {
	l.frozen, db.flushing = true, true
	var rest *batch
	aside(func() { rest, err = db.writeAllButLastBatch(l) })
	if err == nil {
		err = db.finishFlush(l, rest)
	}
	db.flushing = false
	db.flushEnded.Broadcast()
	return err
}

// writeFlushTarget writes the flush target: the tip of the layer that is about to be flushed. Without it, recovery
// would miss keys of blocks that are disconnected before the flush marker moves. If the database still contains the
// target of an interrupted flush, writeFlushTarget writes nothing.
func (db *chainDB) writeFlushTarget(l *dirtyLayer) error {
	if !l.changesTip() || db.flushTarget != (chain.Hash{}) {
		return nil
	}
	change := newBatch()
	change.put(keyFlushTarget, l.tip[:])
	if err := db.kv.write(change); err != nil {
		return err
	}
	db.flushTarget = l.tip
	return nil
}

// finishFlush writes the last keys of a layer, together with the flush marker.
func (db *chainDB) finishFlush(l *dirtyLayer, rest *batch) error {
	marked, tip, err := db.readFlushMarkerAndTip()
	if err != nil {
		return err
	}
	none := chain.Hash{}
	arrived := db.flushTarget == l.tip
	switch {
	case marked == none:
	case tip == l.tip && (arrived || db.flushTarget == none):
		rest.remove(keyFlushed)
	default:
		rest.put(keyFlushed, l.tip[:])
	}
	if arrived {
		rest.remove(keyFlushTarget)
	}
	if err := db.kv.write(rest); err != nil {
		return err
	}
	if arrived {
		db.flushTarget = none
	}
	db.layers = db.layers[1:]
	return db.refreshSnapshot()
}

// readFlushMarkerAndTip returns the flush marker and the tip. If there is no marker, both are zero.
func (db *chainDB) readFlushMarkerAndTip() (marked, tip chain.Hash, err error) {
	err = db.viewLatest(func(s snapshot) error {
		raw, err := s.get(keyFlushed)
		copy(marked[:], raw)
		if err != nil || raw == nil {
			return err
		}
		raw, err = find(s, keyTip)
		copy(tip[:], raw)
		return err
	})
	return marked, tip, err
}

// scheduleFlush sends a signal to the flusher. If there is no flusher, it flushes the oldest layer itself, provided
// that the layer is full. If the disk is full, the flush is repeated later.
func (db *chainDB) scheduleFlush() {
	if len(db.layers) == 0 {
		return
	}
	newest := db.layers[len(db.layers)-1]
	switch full := !newest.frozen && db.limits.isHalfFull(newest); {
	case db.flusher == nil && db.limits.isHalfFull(db.layers[0]):
		_ = db.flushOldestOrWait() // ignore the error: if the store can no longer write, the next commit returns it
	case db.flusher != nil && full:
		signal(db.flusher.full)
	case db.flusher != nil:
		signal(db.flusher.moved)
	}
}

// logFrom is the number of unflushed blocks above which the log mentions that a call has to wait for a flush.
const logFrom = 100

func (b *writeBack) countUnflushedBlocks() (n int) {
	for _, l := range b.layers {
		n += l.blockCount()
	}
	return n
}

// stopWriteBack stops the flusher and flushes the cache.
func (db *chainDB) stopWriteBack() error {
	if db.flusher != nil {
		db.flusher.stop()
	}
	db.writing.Lock()
	defer db.writing.Unlock()
	switch {
	case db.readOnly != nil: // the changes cannot be written now, but the next open recovers them
		return nil
	case db.reported:
		return nil
	case db.failure != nil: // a background flush has failed, and no caller has received the error yet
		return db.failure
	}
	if n := db.countUnflushedBlocks(); n > logFrom {
		db.logf(slog.LevelInfo, "writing the indexes of the last %d blocks", n)
	}
	err := db.flushAll()
	if full := (*FullError)(nil); errors.As(err, &full) {
		return nil
	}
	return err
}
