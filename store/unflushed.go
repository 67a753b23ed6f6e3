package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"cairn/chain"
)

// An entrySource returns the next unflushed entries of a span, in the order of the span. After the last one, it
// returns none. If an entry's value is nil, the key is deleted. The source derives entries only when it is called,
// because most queries end early.
type entrySource func() ([]keyValue, error)

// unflushedEntries returns a source for the unflushed entries of a span. The changes of coins are in memory. The
// source derives all other entries from unflushed blocks.
func (snap *overlaySnapshot) unflushedEntries(s span) entrySource {
	switch s.prefix[0] {
	case kindCoin, kindOwned:
		return snap.unflushedCoins(s)
	case kindHistory:
		return snap.unflushedHistory(s)
	case kindTx:
		return s.singleBatchSource(snap.unflushedTxs)
	default:
		return s.singleBatchSource(snap.unflushedSpends)
	}
}

// singleBatchSource returns a source that returns all entries of the span at its first call, and none after that. It
// gets them from the function derive.
func (s span) singleBatchSource(derive func(prefix []byte, note func(key, value []byte)) error) entrySource {
	done := false
	return func() ([]keyValue, error) {
		if done {
			return nil, nil
		}
		done = true
		return s.collectSortedEntries(derive)
	}
}

// collectSortedEntries collects the entries that the function derive passes to its callback. It returns those in the
// span, sorted by key. If a key occurs several times, the last value counts.
func (s span) collectSortedEntries(derive func(prefix []byte, note func(key, value []byte)) error) ([]keyValue, error) {
	changes := map[string][]byte{}
	low, high := s.bounds()
	err := derive(s.prefix[1:], func(key, value []byte) {
		if !bytes.HasPrefix(key, s.prefix) {
			return
		}
		if k := string(key); low <= k && k <= high {
			changes[k] = value
		}
	})
	pairs := make([]keyValue, 0, len(changes))
	for key, value := range changes {
		pairs = append(pairs, keyValue{[]byte(key), value})
	}
	slices.SortFunc(pairs, func(a, b keyValue) int { return s.compareKeys(a.key, b.key) })
	return pairs, err
}

// unflushedTxs finds the unflushed entries in the transaction index whose transaction id begins with the given
// prefix, and passes them to the function note. It does not have to read block bodies.
func (snap *overlaySnapshot) unflushedTxs(prefix []byte, note func(key, value []byte)) error {
	prefix = prefix[:min(len(prefix), len(chain.Hash{}))]
	for _, v := range snap.layers {
		for _, due := range v.unindexed {
			if !due.mayContain(prefix) {
				continue
			}
			for _, id := range due.filter.txsWithPrefix(prefix) {
				note(keyTx(id, due.id), []byte{})
			}
		}
	}
	return nil
}

// unflushedSpends finds the unflushed entries in the spend index whose outpoint begins with the given prefix, and
// passes them to the function note. It reads the blocks that may contain such entries, on all branches.
func (snap *overlaySnapshot) unflushedSpends(prefix []byte, note func(key, value []byte)) error {
	prefix = prefix[:min(len(prefix), outPointBytes)]
	for _, v := range snap.layers {
		for _, due := range v.unindexed {
			if len(prefix) == outPointBytes && !due.filter.hasKeyStart(outPointHash(readOutPoint(prefix))) {
				continue
			}
			b, err := blockOf(snap.snapshot, due.id)
			if err != nil {
				return err
			}
			for _, t := range b.Txs {
				spends(t, due.id, prefix, note)
			}
		}
	}
	return nil
}

func spends(t *chain.Tx, block chain.Hash, prefix []byte, note func(key, value []byte)) {
	var id chain.Hash
	for i := range t.Inputs {
		o := t.Inputs[i].Prev
		if !bytes.HasPrefix(keysSpend(o)[1:], prefix) {
			continue
		}
		if id == (chain.Hash{}) {
			id = t.ID()
		}
		note(keySpend(o, id, block), []byte{})
	}
}

// blockOf reads a stored block. It does not hash the transactions, because queries need only a few of their ids.
func blockOf(s snapshot, id chain.Hash) (*chain.Block, error) {
	raw, err := find(s, keyBody(id))
	if err != nil {
		return nil, err
	}
	b, err := chain.DecodeBlock(raw)
	if err != nil {
		return nil, damaged("body", id, err)
	}
	return b, nil
}

// A historyBlock is a connected or disconnected block whose changes to the history of addresses have not been flushed
// yet.
type historyBlock struct {
	unflushedBlock
	disconnected bool
}

// unflushedHistory returns a source for the unflushed history entries of a span. The source reads blocks in the order
// of their heights. Blocks at the same height are read in the order in which they were connected or disconnected.
func (snap *overlaySnapshot) unflushedHistory(s span) entrySource {
	list := snap.historyBlocks(s)
	slices.SortStableFunc(list, func(a, b historyBlock) int {
		if s.backward {
			a, b = b, a
		}
		return cmp.Compare(a.height, b.height)
	})
	return func() ([]keyValue, error) {
		for len(list) > 0 {
			n := 1
			for n < len(list) && (list[n].height == list[0].height || len(s.prefix) < ownerBytes) {
				n++
			}
			now := list[:n]
			list = list[n:]
			pairs, err := s.collectSortedEntries(func(prefix []byte, note func(key, value []byte)) error {
				return snap.historyChanges(now, prefix, note)
			})
			if err != nil || len(pairs) > 0 {
				return pairs, err
			}
		}
		return nil, nil
	}
}

// ownerBytes is the length of the prefix that all history keys of an owner have in common. If the prefix of a span is
// shorter, it matches several owners, and the keys are not sorted by height.
const ownerBytes = 1 + len(chain.Address{})

// historyBlocks returns the blocks that may change history entries in a span, layer by layer.
func (snap *overlaySnapshot) historyBlocks(s span) (list []historyBlock) {
	low, high := s.bounds()
	add := func(blocks []unflushedBlock, off bool) {
		for _, due := range blocks {
			if len(s.prefix) >= ownerBytes {
				first := string(binary.BigEndian.AppendUint64(bytes.Clone(s.prefix[:ownerBytes]), due.height))
				if last := first + "\xff\xff\xff\xff"; last < low || high < first {
					continue
				}
			}
			if due.mayContain(s.prefix[1:]) {
				list = append(list, historyBlock{due, off})
			}
		}
	}
	for _, v := range snap.layers {
		add(v.disconnected, true)
		add(v.connected, false)
	}
	return list
}

// historyChanges finds the history entries that the given blocks add or delete, and passes them to the function note.
// It omits transactions that involve no address with the given prefix. It reads the blocks from disk.
func (snap *overlaySnapshot) historyChanges(blocks []historyBlock, prefix []byte, note func(key, value []byte)) error {
	for _, due := range blocks {
		b, err := blockOf(snap.snapshot, due.id)
		if err != nil {
			return err
		}
		for key, item := range historyItemsFor(b, due.height, prefix) {
			value := encodeItem(item)
			if due.disconnected {
				value = nil
			}
			note(keyHistory(key.owner, key.at), value)
		}
	}
	return nil
}

// unflushedCoins returns a source for the coin changes in a span, up to the snapshot's height. It sorts references to
// the coin records instead of keys, because they need only a tenth of the memory.
func (snap *overlaySnapshot) unflushedCoins(s span) entrySource {
	from, to := s.bounds()
	low, high := []byte(from), []byte(to)
	list, last := snap.coinRefs(s), []byte(nil)
	pairs := make([]keyValue, 0, min(len(list), chunkRecords))
	return func() ([]keyValue, error) {
		pairs = pairs[:0] // the slice can be reused, because the caller no longer needs the entries from the previous call
		for len(list) > 0 && len(pairs) < chunkRecords {
			v := snap.layers[list[0].layer]
			p := v.coinEntryAt(s.prefix[0], list[0].at, v.top)
			list = list[1:]
			if bytes.Compare(p.key, low) >= 0 && bytes.Compare(p.key, high) <= 0 && !bytes.Equal(p.key, last) {
				pairs, last = append(pairs, p), p.key
			}
		}
		return pairs, nil
	}
}

// A coinRef is a reference to a coin record in a layer.
type coinRef struct {
	start uint64 // first 8 bytes of the coin's key after the kind
	layer int32
	at    uint32 // number of the coin record in the layer
}

// coinRefs returns references to the records of coins whose keys may be in a span, in the order of the span. If
// several layers change the same coin, the newest change comes first.
func (snap *overlaySnapshot) coinRefs(s span) (list []coinRef) {
	kind := s.prefix[0]
	known := make([]coinChanges, len(snap.layers))
	for i, v := range snap.layers {
		if kind == kindOwned && !v.mayContain(s.prefix[1:]) {
			continue
		}
		known[i] = v.copyCoinRecords()
		for at, r := range known[i].records() {
			if r.keyMayHavePrefix(s.prefix) {
				list = append(list, coinRef{keyStart(r.keyStart(kind)), int32(i), at})
			}
		}
	}
	slices.SortFunc(list, func(a, b coinRef) int {
		c := cmp.Compare(a.start, b.start)
		if c == 0 {
			c = known[a.layer].recordAt(a.at).compare(known[b.layer].recordAt(b.at), kind)
		}
		if s.backward {
			c = -c
		}
		return cmp.Or(c, cmp.Compare(b.layer, a.layer))
	})
	return list
}

// mayContain reports whether the connected and disconnected blocks in the layer may have changed coins whose keys
// begin with a prefix. The prefix does not include the kind of key.
func (v layerView) mayContain(prefix []byte) bool {
	touches := func(due unflushedBlock) bool { return due.mayContain(prefix) }
	return slices.ContainsFunc(v.disconnected, touches) || slices.ContainsFunc(v.connected, touches)
}
