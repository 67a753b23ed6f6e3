package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"cairn/chain"
	"cairn/node"
)

// ErrClosed is returned by the methods that read or write the database, after Close has been called. Stats, Why and
// Close do not return it.
var ErrClosed = errors.New("the store is closed")

// MaxNamed is the maximum size in bytes of a value that Put stores.
const MaxNamed = 1 << 20

// chainDB is the common implementation of Badger and Memory. It stores the entries of the block tree, block bodies,
// the UTXO set of the best chain, undo data and indexes in a key-value store. The index changes of the newest blocks
// are written later (see writeBack), because they can be derived from the blocks.
type chainDB struct {
	queries
	writeBack
	kv      kvStore
	params  *chain.Params
	latest  latestSnapshot
	writing sync.Mutex   // held during every write, so that there is only one at a time
	open    sync.RWMutex // read-locked during every call, so that Close can wait until all calls have ended
	closed  bool         // whether Close has been called; guarded by the mutex open
	readers readers
	log     func(slog.Level, string) // receives log messages; may be nil

	broken     context.Context // cancelled when the store can no longer write; context.Cause returns the reason
	markBroken context.CancelCauseFunc

	readOnly error // describes the full disk if the database was opened read-only because of it; otherwise nil; guarded by the mutex open
}

// newChainDB opens the chain in a key-value store. If the store is empty, it writes the genesis block. It also
// recovers the index changes that were not flushed before a crash.
func newChainDB(p *chain.Params, d kvStore, g flushLimits) (*chainDB, error) {
	b, err := openChainDB(p, d, g)
	if err == nil {
		err = b.recoverUnflushed()
	}
	if err != nil {
		return nil, err
	}
	return b, nil
}

// openChainDB is like newChainDB, but does not recover index changes. The caller must call recoverUnflushed before
// the first query.
func openChainDB(p *chain.Params, d kvStore, g flushLimits) (*chainDB, error) {
	b := &chainDB{kv: d, params: p, writeBack: writeBack{limits: g}}
	b.broken, b.markBroken = context.WithCancelCause(context.Background())
	b.flushEnded.L = &b.writing
	b.queries = queries{func(f func(snapshot) error) error {
		return b.whileOpen(func() error { return b.viewLatest(f) })
	}}
	if err := b.refreshSnapshot(); err != nil {
		return nil, err
	}
	id, err := b.At(0)
	switch {
	case errors.Is(err, node.ErrUnknown):
		err = b.writeGenesis()
	case err == nil && id != p.GenesisID():
		err = &GenesisError{Have: id, Want: p.GenesisID()}
	}
	if err != nil {
		b.latest.replace(nil)
		return nil, err
	}
	return b, nil
}

// viewLatest calls f with the latest snapshot.
func (db *chainDB) viewLatest(f func(snapshot) error) error {
	h := db.latest.acquire()
	defer db.latest.release(h)
	return f(h.snapshot)
}

func (db *chainDB) logf(level slog.Level, format string, args ...any) {
	if db.log != nil {
		db.log(level, fmt.Sprintf(format, args...))
	}
}

// writeGenesis writes the genesis block in one transaction. If a crash interrupts it, the store is still empty, and
// the next open writes the genesis block again.
func (db *chainDB) writeGenesis() error {
	genesis, err := chain.DecodeTrusted(db.params.GenesisID(), db.params.Genesis.Bytes())
	if err != nil {
		return fmt.Errorf("the genesis of %s: %w", db.params.Name, err)
	}
	s := db.params.GenesisState()
	e := node.Entry{Header: genesis.Header(), State: s, Status: node.Complete}
	p := newPlan(&treeSnapshot{}, db.kv.batchLimit())
	p.step = newBatch()
	p.bodies[s.ID] = genesis
	if err := p.addEntry(e, s.ID); err != nil {
		return err
	}
	if err := p.writeTip(s, chain.Hash{}, db.params.GenesisCoins()); err != nil {
		return err
	}
	return db.writeAndRefresh(p.step)
}

// writeAndRefresh writes a batch, and makes it visible to queries.
func (db *chainDB) writeAndRefresh(change *batch) error {
	if err := db.kv.write(change); err != nil {
		return err
	}
	return db.refreshSnapshot()
}

// Commit writes steps in order. They are durable when Commit returns nil, unless all have SyncLater. If the error wraps
// ErrLogic, nothing was written. Commit merges the steps into their net effect and writes it in one transaction. If
// that is impossible because the effect is too large, Commit uses several transactions, and never splits a step between
// them. A crash or an error between two of them leaves a shorter, but valid chain.
func (db *chainDB) Commit(steps ...node.Step) error {
	return db.whileOpen(func() error {
		db.writing.Lock()
		defer db.writing.Unlock()
		if err := db.commit(steps); err != nil {
			return fmt.Errorf("commit: %w", err)
		}
		return nil
	})
}

func (db *chainDB) commit(steps []node.Step) error {
	behind, err := db.cacheStateForCommit(steps)
	if err != nil {
		return err
	}
	p, err := db.planCommit(steps, behind)
	if err == nil && db.condemnsNewBranch(steps) {
		// A condemned block stays condemned, and if a damaged table lacks a coin, a valid block that spends it seems invalid.
		err = db.kv.verify()
	}
	if err != nil {
		return err
	}
	n, err := db.write(p.batches)
	if err == nil && slices.ContainsFunc(steps, func(s node.Step) bool { return !s.SyncLater }) {
		err = db.kv.syncDrive()
	}
	if n > 0 {
		db.recordMoves(p.moves[:p.movesUpTo[n-1]])
	}
	err = cmp.Or(err, db.refreshSnapshot())
	db.scheduleFlush()
	return err
}

// write writes batches until one fails, and returns how many are on disk. They may include the failed one, because a
// write can take effect and still return an error.
func (db *chainDB) write(batches []*batch) (n int, err error) {
	for i, batch := range batches {
		if err = db.kv.write(batch); err == nil {
			continue
		}
		if db.kv.view(batch.checkWritten) == nil {
			i++
		}
		if full := (*FullError)(nil); i > 0 && errors.As(err, &full) {
			err = errors.New(full.Error()) // return only the text, because callers take a *FullError to mean that nothing was written
		}
		err = fmt.Errorf("transaction %d of %d: %w", min(i+1, len(batches)), len(batches), err)
		return i, err
	}
	return len(batches), nil
}

// cacheStateForCommit returns the state of the write-back cache for planning a commit. It returns nil if the commit
// must write all index changes itself: either there is no cache, or the commit condemns a block whose index changes are
// not flushed. In the latter case, it first flushes the cache, so that the commit can delete the block's index
// entries.
func (db *chainDB) cacheStateForCommit(steps []node.Step) (*unflushedState, error) {
	if db.limits.isDisabled() {
		return nil, db.writeFailure()
	}
	if err := db.waitForCacheRoom(); err != nil {
		return nil, err
	}
	if db.condemnsUnflushed(steps) {
		return nil, db.flushAll()
	}
	return db.unflushedState(), nil
}

// condemnsUnflushed reports whether a commit with the given steps condemns a block that has unflushed index changes,
// or would have some after the commit.
func (db *chainDB) condemnsUnflushed(steps []node.Step) bool {
	bodies, undo := map[chain.Hash]bool{}, false
	for _, s := range steps {
		undo = undo || s.Undo // disconnecting a block adds unflushed index changes
		for _, body := range s.Bodies {
			bodies[body.ID()] = true
		}
	}
	return slices.ContainsFunc(condemnedBlocks(steps), func(id chain.Hash) bool {
		_, unflushed := db.filterOf(id)
		return unflushed || undo || bodies[id]
	})
}

// condemnsNewBranch reports whether the steps condemn a block whose parent is not condemned before it. Only such a
// decision depends on the coins.
func (db *chainDB) condemnsNewBranch(steps []node.Step) bool {
	var previous chain.Hash
	for _, id := range condemnedBlocks(steps) {
		var e, parent node.Entry
		err := db.viewLatest(func(s snapshot) (err error) {
			if e, err = entryOf(s, id); err == nil {
				parent, err = entryOf(s, e.Header.Prev)
			}
			return err
		})
		if err != nil || parent.Status != node.Condemned && parent.State.ID != previous {
			return true
		}
		previous = id
	}
	return false
}

func condemnedBlocks(steps []node.Step) (ids []chain.Hash) {
	for _, s := range steps {
		ids = append(ids, s.Condemned...)
		for _, e := range s.Entries {
			if e.Status == node.Condemned {
				ids = append(ids, e.State.ID)
			}
		}
	}
	return ids
}

func (db *chainDB) planCommit(steps []node.Step, cache *unflushedState) (p *plan, err error) {
	err = db.viewLatest(func(s snapshot) error {
		p = newPlan(s, db.kv.batchLimit())
		p.unflushed = cache
		for i, step := range steps {
			if err := p.addStep(step); err != nil {
				return fmt.Errorf("step %d of %d: %w", i+1, len(steps), err)
			}
		}
		return nil
	})
	return p, err
}

// Put stores a value of at most MaxNamed bytes under a name. The value is durable when Put returns nil. A nil value
// deletes the name. Each package that uses Put has its own prefix for names.
func (db *chainDB) Put(name string, value []byte) error {
	if len(value) > MaxNamed {
		return fmt.Errorf("%q: %d bytes, allowed %d", name, len(value), MaxNamed)
	}
	change := newBatch()
	if value == nil {
		change.remove(keyNamed(name))
	} else {
		change.put(keyNamed(name), value)
	}
	return db.whileOpen(func() error {
		db.writing.Lock()
		defer db.writing.Unlock()
		if err := db.writeAndRefresh(change); err != nil {
			return err
		}
		return db.kv.syncDrive()
	})
}

// SyncDrive makes the steps durable that were committed with SyncLater.
func (db *chainDB) SyncDrive() error { return db.whileOpen(db.kv.syncDrive) }

// Broken returns a channel that is closed when the store can no longer write. This happens if a flush or a background
// task of the database fails, or if the data folder is gone. The method Why returns the reason. Without this channel,
// the failure would only be noticed at the next commit, which may be hours later.
func (db *chainDB) Broken() <-chan struct{} { return db.broken.Done() }

// Why returns the reason why the store can no longer write, or nil if it can.
func (db *chainDB) Why() error {
	why := context.Cause(db.broken)
	if why != nil {
		db.writing.Lock()
		defer db.writing.Unlock()
		db.reported = true // the caller gets the error now, so Close does not return it again
	}
	return why
}

// Close waits for calls in progress, closes all Readers, flushes the write-back cache and closes the database. If the
// disk is full, it does not flush, and the next open recovers the changes. Further calls of Close do nothing.
func (db *chainDB) Close() error {
	db.open.Lock()
	defer db.open.Unlock()
	if db.closed {
		return nil
	}
	db.closed = true
	db.readers.releaseSnapshots()
	err := db.stopWriteBack()
	db.latest.replace(nil)
	closed := db.kv.close()
	db.writing.Lock()
	defer db.writing.Unlock()
	if db.reported && errors.Is(closed, context.Cause(db.broken)) {
		closed = nil
	}
	return errors.Join(err, closed)
}

// whileOpen calls f unless the store is closed. f must not call whileOpen again: if Close is already waiting for the
// outer call, the inner call would wait for Close.
func (db *chainDB) whileOpen(f func() error) error {
	db.open.RLock()
	defer db.open.RUnlock()
	if db.closed {
		return ErrClosed
	}
	return f()
}
