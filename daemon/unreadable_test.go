package daemon_test

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/store"
)

var errRot = errors.New("the checksum is wrong")

// unreadableStore is a store that cannot read some bodies.
type unreadableStore struct {
	*store.Memory
	mu   sync.Mutex
	lost map[chain.Hash]bool // guarded by mu
}

func (s *unreadableStore) BodyBytes(id chain.Hash) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lost[id] {
		return nil, errRot
	}
	return s.Memory.BodyBytes(id)
}

func (s *unreadableStore) rot(ids ...chain.Hash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.lost)
	for _, id := range ids {
		s.lost[id] = true
	}
}

// The disk has lost a block that a new node requests. The new node gets all other blocks, and that one from
// another peer. The first node continues and warns its operator. It stops once many blocks are lost.
func TestNodeWarnsAndServesOtherBlocksIfOneIsUnreadable(t *testing.T) {
	p := chain.Regtest()
	disk := &unreadableStore{Memory: store.NewMemory(p), lost: map[chain.Hash]bool{}}
	a := startOn(t, p, disk)
	ids := a.generate(40)
	whole := start(t, p, a)
	until(t, "a second node has it all", sameTip(a, whole))
	disk.rot(ids[10])

	fresh := start(t, p, a)
	until(t, "the newcomer has what is whole", func() bool { return fresh.tip().Height == 10 })
	until(t, "the node warns", func() bool {
		w := a.warnings()
		return len(w) == 1 && strings.Contains(w[0], "1 blocks cannot be read from disk") && strings.Contains(w[0], "cairn db verify")
	})
	fresh.connect(whole)
	until(t, "and then the rest", sameTip(a, fresh))
	fresh.wantNoBlame()
	a.generate(1)
	until(t, "it continues as before", func() bool { return fresh.tip().Height == 41 })
	disk.rot()
	another := start(t, p, a)
	until(t, "the disk gives it back", sameTip(a, another))
	if w := a.warnings(); len(w) != 0 || a.Err() != nil {
		t.Errorf("warnings %q, stopped with %v", w, a.Err())
	}

	disk.rot(ids[:20]...)
	start(t, p, a)
	finish(t, "with many lost it stops", func() { <-a.Done() })
	if err := a.Err(); !errors.Is(err, errRot) || !strings.Contains(err.Error(), "can no longer be read") {
		t.Errorf("it stopped with %v", err)
	}
}

// lostHeaderStore is a store from which the node cannot read one header.
type lostHeaderStore struct {
	*store.Memory
	lost chain.Hash
}

func (s lostHeaderStore) Entry(id chain.Hash) (node.Entry, error) {
	if id == s.lost {
		return node.Entry{}, errRot
	}
	return s.Memory.Entry(id)
}

func TestUnreadableHeaderStopsNodeInsteadOfCountingAsUnknown(t *testing.T) {
	p, lost := chain.Regtest(), chain.Hash{1}
	a := startOn(t, p, lostHeaderStore{store.NewMemory(p), lost})
	now := a.snapshot()
	defer now.Close()
	if _, err := now.Entry(lost); !errors.Is(err, errRot) {
		t.Errorf("the query returns %v", err)
	}
	if err := a.Err(); !errors.Is(err, errRot) {
		t.Errorf("the node has stopped with %v", err)
	}
}
