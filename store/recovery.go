package store

import (
	"errors"
	"log/slog"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// A chainPath describes how to get from one tip to another. It contains the blocks to disconnect, newest first, and
// then the blocks to connect.
type chainPath struct{ disconnect, connect []unflushedBlock }

func (p chainPath) len() int { return len(p.disconnect) + len(p.connect) }

// pathBetween returns the path between two stored blocks.
func pathBetween(s snapshot, from, to chain.Hash) (w chainPath, err error) {
	a, err := entryOf(s, from)
	if err != nil {
		return w, damaged("mark", from, err)
	}
	b, err := entryOf(s, to)
	for err == nil && a.State.ID != b.State.ID {
		if a.State.Height >= b.State.Height {
			w.disconnect = append(w.disconnect, unflushedBlock{id: a.State.ID, height: a.State.Height})
			a, err = entryOf(s, a.Header.Prev)
		} else {
			w.connect = append(w.connect, unflushedBlock{id: b.State.ID, height: b.State.Height})
			b, err = entryOf(s, b.Header.Prev)
		}
	}
	if errors.Is(err, node.ErrUnknown) {
		err = damaged("mark", from, errors.New("blocks between it and the tip are missing"))
	}
	slices.Reverse(w.connect)
	return w, err
}

// recovery derives the index changes that were not flushed before a crash. It reads them from the stored blocks.
type recovery struct {
	*chainDB
	within    flushLimits
	tip       chain.Hash // tip after the last replayed block
	done, all int        // number of replayed blocks, and number of all blocks to replay
}

// recoverUnflushed derives the unflushed changes from the blocks on disk. It first replays the path from the flush
// marker to the target of an interrupted flush, and then the path from there to the tip. Finally, it indexes blocks
// on side branches.
func (db *chainDB) recoverUnflushed() error {
	db.writing.Lock()
	defer db.writing.Unlock()
	from, first, second, aside, err := db.findUnflushedBlocks()
	if err != nil {
		return err
	}
	if db.readOnly != nil && first.len() > 0 && len(second.disconnect) > 0 {
		return db.readOnly // the interrupted flush may have written keys that must now be deleted, which is impossible in a read-only database
	}
	f := recovery{chainDB: db, within: db.limits, tip: from, all: first.len() + second.len() + len(aside)}
	if f.within.isDisabled() {
		f.within = defaultFlushLimits
	}
	if f.all > 0 {
		db.logf(slog.LevelInfo, "deriving the unwritten indexes of %d blocks", f.all)
	}
	if err = f.replay(first); err == nil {
		err = f.endInterruptedFlush()
	}
	if err == nil {
		err = f.replay(second)
	}
	for _, id := range aside {
		if err == nil {
			err = f.replayBlock(unflushedBlock{id: id}, sideBranch)
		}
	}
	if err != nil {
		return err
	}
	return f.flushAll()
}

// findUnflushedBlocks returns the blocks whose index changes were not flushed before a crash: those on the path from
// the flush marker to the flush target, those on the path from there to the tip, and other blocks that lack transaction
// and spend indexes. It also returns the flush marker, from.
func (db *chainDB) findUnflushedBlocks() (from chain.Hash, first, second chainPath, aside []chain.Hash, err error) {
	err = db.viewLatest(func(s snapshot) error {
		ends := make([]chain.Hash, 3)
		for i, key := range [][]byte{keyTip, keyFlushed, keyFlushTarget} {
			raw, err := s.get(key)
			if err != nil {
				return err
			}
			copy(ends[i][:], raw)
			if raw == nil {
				ends[i] = ends[0]
			} else if i == 2 {
				db.flushTarget = ends[i]
			}
		}
		tip, toward := ends[0], ends[2]
		from = ends[1]
		if first, err = pathBetween(s, from, toward); err != nil {
			return err
		}
		if second, err = pathBetween(s, toward, tip); err != nil {
			return err
		}
		return s.each(span{prefix: []byte{kindUnindexed}, keys: true}, func(key, _ []byte) error {
			aside = append(aside, chain.Hash(key[1:]))
			return nil
		})
	})
	return from, first, second, aside, err
}

// flushAll flushes the derived changes. If the database is read-only, they stay in memory.
func (r *recovery) flushAll() error {
	if r.readOnly != nil {
		return r.refreshSnapshot()
	}
	return r.chainDB.flushAll()
}

// endInterruptedFlush flushes the changes up to the flush target, and then deletes the target.
func (r *recovery) endInterruptedFlush() error {
	if r.readOnly != nil {
		return nil
	}
	if err := r.flushAll(); err != nil || r.flushTarget == (chain.Hash{}) {
		return err
	}
	change := newBatch() // delete the target, which still exists because it was not the tip of any flushed layer
	change.remove(keyFlushTarget)
	r.flushTarget = chain.Hash{}
	return r.writeAndRefresh(change)
}

func (r *recovery) replay(w chainPath) error {
	for _, b := range w.disconnect {
		if err := r.replayBlock(b, disconnected); err != nil {
			return err
		}
	}
	for _, b := range w.connect {
		if err := r.replayBlock(b, connected); err != nil {
			return err
		}
	}
	return nil
}

// replayBlock adds the index changes of a stored block to the active layer. If the layer is full, replayBlock flushes
// it.
func (r *recovery) replayBlock(due unflushedBlock, kind moveKind) error {
	m := move{kind: kind, block: due, tip: due.id, fresh: true}
	if err := r.viewLatest(func(s snapshot) error { return m.loadBlockAndChanges(s) }); err != nil {
		return err
	}
	l := r.activeLayer()
	if l == nil {
		l = newDirtyLayer(r.tip)
		l.recovered = true
		r.layers = append(r.layers, l)
	}
	if kind == sideBranch {
		m.tip = l.tip
	}
	l.addMove(m)
	r.tip = l.tip
	if r.done++; r.done < r.all && !r.within.isHalfFull(l) {
		return nil
	}
	if err := r.flushAll(); err != nil {
		return err
	}
	r.logf(slog.LevelInfo, "derived the indexes of %d of %d blocks again", r.done, r.all)
	return nil
}

// loadBlockAndChanges reads the stored block of a move, and derives the changes that the move makes.
func (m *move) loadBlockAndChanges(s snapshot) error {
	b, err := bodyOf(s, m.block.id)
	if err != nil {
		return err
	}
	m.block.filter = newBlockFilter(b)
	if m.kind == sideBranch {
		return nil
	}
	m.diff, err = diffOf(s, b)
	if m.kind == disconnected {
		m.diff, m.tip = m.diff.Inverse(), b.Header().Prev
	}
	return err
}
