package store

import (
	"encoding/binary"
	"slices"

	"cairn/chain"
)

// A flush sorts its keys, because Badger inserts a key faster if it is next to the previous one. The transactions of
// a flush are small, because a commit may have to wait until one ends.
const (
	flushSorted = 100_000 // maximum number of keys that are sorted at once
	// maximum number of entries in a transaction; it is low because Badger writes the entries of one transaction in random
	// order
	flushEntries = 5_000
	flushBytes   = 2 << 20 // maximum number of bytes in a transaction
)

// writeAllButLastBatch writes the keys of a frozen layer, except for the last batch, which it returns. The caller must
// write that batch together with the flush marker.
func (db *chainDB) writeAllButLastBatch(l *dirtyLayer) (rest *batch, err error) {
	l.applyPending()
	room := db.kv.batchLimit()
	s := &batchWriter{kv: db.kv, next: newBatch(), limit: batchSize{
		min(room.entries, flushEntries) - 2, // leave room for the flush marker and the flush target, which the caller adds to the last batch
		min(room.bytes, flushBytes) - entrySize(keyFlushed, keyTip) - 32 - entrySize(keyFlushTarget, nil),
	}}
	for _, kind := range []byte{kindOwned, kindCoin} {
		if err := s.writeCoins(l, kind); err != nil {
			return nil, err
		}
	}
	if err := db.viewLatest(func(now snapshot) error { return s.writeHistoryAndIndexes(now, l) }); err != nil {
		return nil, err
	}
	if err := s.flush(); err != nil {
		return nil, err
	}
	for _, b := range l.unindexed { // delete the marks only now, after the blocks' index keys have been written
		if b.marked {
			s.pairs = append(s.pairs, keyValue{key: keyUnindexed(b.id)})
		}
	}
	err = s.flush() // flush may replace s.next
	return s.next, err
}

// A batchWriter writes entries in transactions of limited size.
type batchWriter struct {
	kv    kvStore
	limit batchSize
	pairs []keyValue // entries that are not sorted and written yet
	next  *batch     // database transaction to which the next entries are added
}

// flush sorts the added entries, and writes them in full transactions. The remaining entries stay in w.next.
func (w *batchWriter) flush() error {
	slices.SortFunc(w.pairs, keyValue.compare)
	for _, p := range w.pairs {
		one := batchSize{1, entrySize(p.key, p.value)}
		weight := w.next.weight.plus(one)
		if !weight.fits(w.limit) && len(w.next.run) > 0 {
			if err := w.kv.write(w.next); err != nil {
				return err
			}
			w.next = newBatch()
			weight = one
		}
		w.next.run, w.next.weight = append(w.next.run, p), weight
	}
	w.pairs = w.pairs[:0]
	return nil
}

func (w *batchWriter) add(p keyValue) error {
	w.pairs = append(w.pairs, p)
	if len(w.pairs) < flushSorted {
		return nil
	}
	return w.flush()
}

// writeCoins writes the coin changes of a layer to one of the two coin indexes: kindCoin or kindOwned. To save
// memory, it sorts and writes them in several parts. It skips coins that are the same as before the layer, such as
// those that were created and spent in it. In a recovered layer, it writes all coins, because some of the changes may
// be on disk.
func (w *batchWriter) writeCoins(l *dirtyLayer, kind byte) error {
	parts := 1 + l.coins.count/flushSorted
	for part := range parts {
		for _, r := range l.coins.records() {
			if r.unchanged() && !l.recovered || r.keyFraction(kind)*parts>>16 != part {
				continue
			}
			p := coinKeyValue(kind, r.coin(r.OutPoint))
			if !r.unspent() {
				p.value = nil
			}
			w.pairs = append(w.pairs, p)
		}
		if err := w.flush(); err != nil {
			return err
		}
	}
	return nil
}

// keyFraction returns the position of a coin's key among all possible keys of its kind, as a number from 0 to 65,535.
func (r *coinRecord) keyFraction(kind byte) int {
	return int(binary.BigEndian.Uint16(r.keyStart(kind)))
}

// writeHistoryAndIndexes writes the history entries and the entries in the transaction and spend indexes for the blocks
// in a layer. It derives them from the block bodies, which it reads from disk.
func (w *batchWriter) writeHistoryAndIndexes(now snapshot, l *dirtyLayer) error {
	off, due := map[uint64]chain.Hash{}, map[chain.Hash]bool{}
	for _, b := range l.disconnected {
		off[b.height] = b.id
	}
	for _, b := range l.unindexed {
		due[b.id] = true
	}
	for _, on := range l.connected {
		b, err := bodyOf(now, on.id)
		if err == nil && due[on.id] {
			err = w.writeTxAndSpendIndex(b)
			delete(due, on.id)
		}
		if err == nil {
			err = w.writeHistory(now, off, historyItems(b, on.height), on.height, l.recovered)
		}
		if err != nil {
			return err
		}
	}
	for height := range off {
		if err := w.writeHistory(now, off, nil, height, l.recovered); err != nil {
			return err
		}
	}
	return w.indexStoredBlocks(now, due)
}

// writeHistory updates the history at one height. It deletes the items of the block that was disconnected at this
// height, and writes those of the connected block. The parameter off contains the disconnected blocks by height;
// writeHistory removes the one at this height from it. The parameter on contains the items of the connected block. An
// item that both blocks have in common is already on disk, and is written only if again is set.
func (w *batchWriter) writeHistory(
	now snapshot, off map[uint64]chain.Hash, on map[historyKey]HistoryItem, height uint64, again bool,
) error {
	var was map[historyKey]HistoryItem
	if id, ok := off[height]; ok {
		b, err := bodyOf(now, id)
		if err != nil {
			return err
		}
		was = historyItems(b, height)
		delete(off, height)
	}
	for key, item := range on {
		old, there := was[key]
		delete(was, key)
		if there && old == item && !again {
			continue
		}
		if err := w.add(keyValue{keyHistory(key.owner, key.at), encodeItem(item)}); err != nil {
			return err
		}
	}
	for key := range was {
		if err := w.add(keyValue{key: keyHistory(key.owner, key.at)}); err != nil {
			return err
		}
	}
	return nil
}

// writeTxAndSpendIndex writes the entries of a block in the transaction and spend indexes.
func (w *batchWriter) writeTxAndSpendIndex(b chain.CheckedBlock) error {
	for _, key := range bodyKeys(b) {
		if err := w.add(keyValue{key, []byte{}}); err != nil {
			return err
		}
	}
	return nil
}

func (w *batchWriter) indexStoredBlocks(now snapshot, ids map[chain.Hash]bool) error {
	for id := range ids {
		b, err := bodyOf(now, id)
		if err == nil {
			err = w.writeTxAndSpendIndex(b)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
