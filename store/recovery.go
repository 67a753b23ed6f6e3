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

func (w chainPath) len() int { return len(w.disconnect) + len(w.connect) }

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
func (b *chainDB) recoverUnflushed() error {
	b.writing.Lock()
	defer b.writing.Unlock()
	from, first, second, aside, err := b.findUnflushedBlocks()
	if err != nil {
		return err
	}
	if b.readOnly != nil && first.len() > 0 && len(second.disconnect) > 0 {
		return b.readOnly // the interrupted flush may have written keys that must now be deleted, which is impossible in a read-only database
	}
	f := recovery{chainDB: b, within: b.limits, tip: from, all: first.len() + second.len() + len(aside)}
	if f.within.isDisabled() {
		f.within = defaultFlushLimits
	}
	if f.all > 0 {
		b.logf(slog.LevelInfo, "the last run ended before the indexes of %d blocks were written: deriving them again", f.all)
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
func (b *chainDB) findUnflushedBlocks() (from chain.Hash, first, second chainPath, aside []chain.Hash, err error) {
	err = b.viewLatest(func(s snapshot) error {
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
				b.flushTarget = ends[i]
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
func (f *recovery) flushAll() error {
	if f.readOnly != nil {
		return f.refreshSnapshot()
	}
	return f.chainDB.flushAll()
}

// endInterruptedFlush flushes the changes up to the flush target, and then deletes the target.
func (f *recovery) endInterruptedFlush() error {
	if f.readOnly != nil {
		return nil
	}
	if err := f.flushAll(); err != nil || f.flushTarget == (chain.Hash{}) {
		return err
	}
	change := newBatch() // delete the target, which still exists because it was not the tip of any flushed layer
	change.remove(keyFlushTarget)
	f.flushTarget = chain.Hash{}
	return f.writeAndRefresh(change)
}

func (f *recovery) replay(w chainPath) error {
	for _, b := range w.disconnect {
		if err := f.replayBlock(b, disconnected); err != nil {
			return err
		}
	}
	for _, b := range w.connect {
		if err := f.replayBlock(b, connected); err != nil {
			return err
		}
	}
	return nil
}

// replayBlock adds the index changes of a stored block to the active layer. If the layer is full, replayBlock flushes
// it.
func (f *recovery) replayBlock(due unflushedBlock, kind moveKind) error {
	m := move{kind: kind, block: due, tip: due.id, fresh: true}
	if err := f.viewLatest(func(s snapshot) error { return m.loadBlockAndChanges(s) }); err != nil {
		return err
	}
	l := f.activeLayer()
	if l == nil {
		l = newDirtyLayer(f.tip)
		l.recovered = true
		f.layers = append(f.layers, l)
	}
	if kind == sideBranch {
		m.tip = l.tip
	}
	l.addMove(m)
	f.tip = l.tip
	if f.done++; f.done < f.all && !f.within.isHalfFull(l) {
		return nil
	}
	if err := f.flushAll(); err != nil {
		return err
	}
	f.logf(slog.LevelInfo, "derived the indexes of %d of %d blocks again", f.done, f.all)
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
