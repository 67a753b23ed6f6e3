package store

import (
	"bytes"
	"cmp"
	"errors"
)

// A kvStore is an ordered key-value store. badgerKV implements it on disk, and tree in memory.
type kvStore interface {
	// view calls f with a snapshot that is valid until f returns.
	view(f func(snapshot) error) error
	// hold returns a snapshot that several goroutines may read. The caller must call end exactly once, when no
	// goroutine reads the snapshot any more.
	hold() (s snapshot, end func())
	// write applies a batch atomically. The changes have reached the drive when write returns nil.
	write(*batch) error
	// syncDrive makes all writes durable that may still be in the drive's own cache.
	syncDrive() error
	// verify returns an error if a file of the database is damaged. It reads all of them.
	verify() error
	// batchLimit returns the maximum size of a batch.
	batchLimit() batchSize
	close() error
}

type snapshot interface {
	// get returns the value of a key, or nil if the key does not exist. The caller may keep the value, but must not
	// modify it.
	get(key []byte) ([]byte, error)
	// each calls f for every key of the span in order. If f returns an error, each stops and returns it. f must not
	// keep the slices.
	each(s span, f func(key, value []byte) error) error
}

// A span is a range of keys that have a common prefix.
type span struct {
	prefix   []byte
	from     []byte // first key to visit; nil means the whole span
	backward bool   // whether to visit the keys in descending order
	keys     bool   // whether to visit only keys; all values are then nil
}

// batchSize is the size of a batch as Badger counts it.
type batchSize struct{ entries, bytes int64 }

func (s batchSize) plus(o batchSize) batchSize {
	return batchSize{s.entries + o.entries, s.bytes + o.bytes}
}

func (s batchSize) fits(room batchSize) bool {
	return s.entries <= room.entries && s.bytes <= room.bytes
}

// A batch is a set of changes that are written atomically. It contains only the last change to each key.
type batch struct {
	changes map[string]change
	run     []keyValue // additional entries, each with a different key; only flushes use them
	weight  batchSize
}

type change struct {
	value []byte // new value; nil deletes the key
	fresh bool   // whether this change creates the key, so that deleting it again in the same batch cancels the change
}

func newBatch() *batch { return &batch{changes: map[string]change{}} }

// put sets the value of a key that may already exist.
func (b *batch) put(key, value []byte) {
	b.recordChange(string(key), change{value: nonNil(value)})
}

// putNew sets the value of a key that does not exist yet. If the same batch later removes the key, the two changes
// cancel each other out.
func (b *batch) putNew(key, value []byte) {
	b.recordChange(string(key), change{value: nonNil(value), fresh: true})
}

// remove deletes an existing key.
func (b *batch) remove(key []byte) { b.recordChange(string(key), change{}) }

// each calls f for every change in the batch. If the value is nil, the change deletes the key.
func (b *batch) each(f func(key, value []byte) error) error {
	for _, p := range b.run {
		if err := f(p.key, p.value); err != nil {
			return err
		}
	}
	return b.eachChangeExceptRun(f)
}

// eachChangeExceptRun is like each, but skips the additional entries in the field run.
func (b *batch) eachChangeExceptRun(f func(key, value []byte) error) error {
	for key, c := range b.changes {
		if err := f([]byte(key), c.value); err != nil {
			return err
		}
	}
	return nil
}

// checkWritten returns an error unless the snapshot contains the changes of the batch. It does not check the additional
// entries in the field run.
func (b *batch) checkWritten(s snapshot) error {
	for key, c := range b.changes {
		value, err := s.get([]byte(key))
		if err != nil || !bytes.Equal(value, c.value) || (value == nil) != (c.value == nil) {
			return cmp.Or(err, errors.New("not written"))
		}
	}
	return nil
}

// nonNil returns value or, if it is nil, an empty slice, because a nil value would delete the key.
func nonNil(value []byte) []byte {
	if value == nil {
		return []byte{}
	}
	return value
}

func (b *batch) recordChange(key string, c change) {
	old, known := b.changes[key]
	if known {
		c.fresh = old.fresh
		b.weight = b.weight.plus(batchSize{-1, -entrySize(key, old.value)})
	}
	if c.fresh && c.value == nil {
		delete(b.changes, key)
		return
	}
	b.changes[key] = c
	b.weight = b.weight.plus(batchSize{1, entrySize(key, c.value)})
}

// merge adds the changes of a later batch to b.
func (b *batch) merge(later *batch) {
	for key, c := range later.changes {
		b.recordChange(key, c)
	}
}

// valueThreshold is the minimum size in bytes of values that Badger stores in its value log. The LSM tree then
// contains only pointers to them. This applies to large block bodies and diffs.
const valueThreshold = 64 << 10

// entrySize returns the size of an entry in bytes as Badger counts it: the key, the value or a 12-byte pointer to it,
// 2 bytes of flags, and 10 bytes for the version.
func entrySize[K string | []byte](key K, value []byte) int64 {
	n := len(value)
	if n >= valueThreshold {
		n = 12
	}
	return int64(len(key) + n + 2 + 10)
}
