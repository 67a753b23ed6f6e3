package store

import (
	"bytes"
	"maps"
	"math"
	"sync"
	"sync/atomic"

	"github.com/tidwall/btree"

	"cairn/chain"
)

// Memory is a store in memory, for simulated networks and tests. It is returned by NewMemory.
type Memory struct {
	*chainDB
	*memoryFiles
}

// NewMemory returns a store that contains only the genesis block of p.
func NewMemory(p *chain.Params) *Memory { return newMemory(p, &tree{}, nil) }

// Clone returns an independent copy of the store, or nil if m is nil. Its cost does not grow with the chain, because
// both stores share the data that neither has changed.
func (m *Memory) Clone() *Memory {
	if m == nil {
		return nil
	}
	m.writing.Lock()
	defer m.writing.Unlock()
	m.memoryFiles.mu.Lock()
	defer m.memoryFiles.mu.Unlock()
	t := &tree{}
	t.latest.Store(m.kv.(*tree).snapshot().clone())
	return newMemory(m.params, t, maps.Clone(m.all))
}

// Size returns the number of bytes in the keys and values of the database.
func (m *Memory) Size() int64 { return m.kv.(*tree).snapshot().size }

func newMemory(p *chain.Params, t *tree, files map[string][]byte) *Memory {
	b, err := newChainDB(p, t, flushLimits{})
	if err != nil {
		panic(err) // only an invalid genesis block causes an error, and NewParams has checked the block
	}
	return &Memory{b, &memoryFiles{all: files}}
}

// tree is a key-value store in memory. Its snapshots are copy-on-write.
type tree struct {
	mu     sync.Mutex
	latest atomic.Pointer[treeSnapshot] // latest snapshot; nil until the first write
}

// treeDegree is a quarter of the library's default, because every write copies the nodes that it changes.
const treeDegree = 8

type treeSnapshot struct {
	btree.Map[string, []byte]
	size int64 // bytes in all keys and values
}

func (t *tree) batchLimit() batchSize { return batchSize{math.MaxInt64, math.MaxInt64} }

func (t *tree) verify() error { return nil }

func (t *tree) syncDrive() error { return nil }

func (t *tree) close() error { return nil }

func (t *tree) snapshot() *treeSnapshot {
	if s := t.latest.Load(); s != nil {
		return s
	}
	return &treeSnapshot{Map: *btree.NewMap[string, []byte](treeDegree)}
}

func (t *tree) view(f func(snapshot) error) error { return f(t.snapshot()) }

func (t *tree) hold() (snapshot, func()) { return t.snapshot(), func() {} }

func (t *tree) write(b *batch) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	next := t.snapshot().clone()
	_ = b.each(func(key, value []byte) error {
		next.change(string(key), value)
		return nil
	})
	t.latest.Store(next)
	return nil
}

func (s *treeSnapshot) clone() *treeSnapshot { return &treeSnapshot{*s.Copy(), s.size} }

// change sets the value of a key, or deletes the key if the value is nil.
func (s *treeSnapshot) change(key string, value []byte) {
	var old []byte
	var existed bool
	if value == nil {
		old, existed = s.Delete(key)
	} else {
		old, existed = s.Set(key, value)
		s.size += int64(len(key) + len(value))
	}
	if existed {
		s.size -= int64(len(key) + len(old))
	}
}

func (s *treeSnapshot) get(key []byte) ([]byte, error) {
	value, _ := s.Get(string(key))
	return value, nil
}

func (s *treeSnapshot) each(keys span, f func(key, value []byte) error) (err error) {
	low, high := keys.bounds()
	see := func(key string, value []byte) bool {
		if key < low || key > high {
			return false
		}
		err = f([]byte(key), value)
		return err == nil
	}
	if keys.backward {
		s.Descend(high, see)
	} else {
		s.Ascend(low, see)
	}
	return err
}

// bounds returns the lowest and the highest key that an iteration over the span can visit.
func (s span) bounds() (low, high string) {
	low, high = string(s.prefix), string(s.prefix)+string(beyond)
	switch {
	case s.from == nil:
	case s.backward:
		high = string(s.from)
	default:
		low = string(s.from)
	}
	return low, high
}

// beyond is appended to a prefix to get a key that is greater than every key with that prefix. It is longer than any
// key.
var beyond = bytes.Repeat([]byte{0xff}, 512)
