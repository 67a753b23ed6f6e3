package store

import (
	"bytes"
	"math"
	"slices"
	"sync"
)

// An overlaySnapshot combines a snapshot of the disk with the changes that were not flushed when it was taken. If
// both contain a key, the unflushed value takes precedence.
type overlaySnapshot struct {
	snapshot
	layers []layerView // unflushed layers, oldest first
}

// A layerView is the state that a layer had when a snapshot was taken. The layer may have received more changes since
// then.
type layerView struct {
	*dirtyLayer
	disconnected, connected, unindexed []unflushedBlock
	// height of the snapshot's tip; higher blocks were added to the layer later, and the snapshot ignores their changes
	top uint64
}

// layerViews returns the views of all layers for a snapshot whose tip is at height top.
func (b *writeBack) layerViews(top uint64) []layerView {
	list := make([]layerView, len(b.layers))
	for i, l := range b.layers {
		list[i] = layerView{dirtyLayer: l, disconnected: l.disconnected, connected: l.connected, unindexed: l.unindexed, top: math.MaxUint64}
	}
	list[len(list)-1].top = top
	return list
}

func (snap *overlaySnapshot) get(key []byte) ([]byte, error) {
	switch {
	case !isDerived(key[0]):
		return snap.snapshot.get(key)
	case key[0] == kindCoin:
		return snap.encodedCoin(key)
	}
	more := snap.unflushedEntries(span{prefix: key})
	for {
		due, err := more()
		if err != nil {
			return nil, err
		}
		if len(due) == 0 {
			return snap.snapshot.get(key)
		}
		for _, p := range due {
			if bytes.Equal(p.key, key) {
				return p.value, nil
			}
		}
	}
}

func (snap *overlaySnapshot) encodedCoin(key []byte) ([]byte, error) {
	o := readOutPoint(key[1:])
	for _, v := range slices.Backward(snap.layers) {
		if c, there, known := v.coinAtHeight(o, v.top); there {
			return encodeCoin(c), nil
		} else if known {
			return nil, nil
		}
	}
	return snap.snapshot.get(key)
}

// each calls f for the unflushed entries and those on disk, merged in the order of the span.
func (snap *overlaySnapshot) each(s span, f func(key, value []byte) error) error {
	if !isDerived(s.prefix[0]) {
		return snap.snapshot.each(s, f)
	}
	w := mergeIterator{span: s, next: snap.unflushedEntries(s), f: f}
	if err := snap.snapshot.each(s, w.mergeDiskEntry); err != nil {
		return err
	}
	_, err := w.emitUpTo(nil)
	return err
}

// compareKeys compares two keys. In a backward span, the greater key comes first.
func (s span) compareKeys(a, b []byte) int {
	if s.backward {
		a, b = b, a
	}
	return bytes.Compare(a, b)
}

// A mergeIterator merges unflushed entries into an iteration over the entries on disk.
type mergeIterator struct {
	span
	next      entrySource
	unflushed []keyValue // entries from the source that are not emitted yet
	f         func(key, value []byte) error
}

func (it *mergeIterator) mergeDiskEntry(key, value []byte) error {
	replaced, err := it.emitUpTo(key)
	if err != nil || replaced {
		return err
	}
	return it.f(key, value)
}

// emitUpTo emits the unflushed entries up to and including the given key, or all remaining ones if the key is nil. It
// reports whether one of them has the given key. If so, that entry replaces the one on disk.
func (it *mergeIterator) emitUpTo(key []byte) (due bool, err error) {
	for {
		if len(it.unflushed) == 0 {
			if it.unflushed, err = it.next(); err != nil || len(it.unflushed) == 0 {
				return false, err
			}
		}
		next, c := it.unflushed[0], -1
		if key != nil {
			c = it.compareKeys(next.key, key)
		}
		if c > 0 {
			return false, nil
		}
		it.unflushed = it.unflushed[1:]
		if err := it.emit(next); err != nil || c == 0 {
			return c == 0, err
		}
	}
}

func (it *mergeIterator) emit(p keyValue) error {
	switch {
	case p.value == nil:
		return nil
	case it.span.keys:
		p.value = nil
	}
	return it.f(p.key, p.value)
}

// latestSnapshot contains the latest snapshot, which all readers share.
type latestSnapshot struct {
	mu      sync.Mutex
	current *sharedSnapshot // the latest snapshot; guarded by mu
}

// A sharedSnapshot is a snapshot that counts its users. It is released when it has no users any more.
type sharedSnapshot struct {
	snapshot
	end   func()
	users int // number of users; guarded by latestSnapshot.mu
}

// replace makes h the latest snapshot and releases the previous one. If h is nil, there is no latest snapshot any more.
func (s *latestSnapshot) replace(h *sharedSnapshot) {
	s.mu.Lock()
	old := s.current
	s.current = h
	if h != nil {
		h.users++
	}
	s.mu.Unlock()
	if old != nil {
		s.release(old)
	}
}

// acquire returns the latest snapshot. The caller must release it.
func (s *latestSnapshot) acquire() *sharedSnapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current.users++
	return s.current
}

func (s *latestSnapshot) release(h *sharedSnapshot) {
	s.mu.Lock()
	h.users--
	last := h.users == 0
	s.mu.Unlock()
	if last {
		h.end()
	}
}
