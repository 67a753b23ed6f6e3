package eventloop

import (
	"sync"

	"cairn/node"
	"cairn/store"
)

// freezableStore is a Store whose readers can be held at one state of the chain, while commits continue.
type freezableStore struct {
	Store
	mu     sync.Mutex
	frozen *store.Reader // state that new readers see; nil means the latest; guarded by mu
}

// Reader returns a reader of the frozen state, or of the latest one if the store is not frozen.
func (s *freezableStore) Reader() (*store.Reader, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.frozen != nil {
		return s.frozen.Clone()
	}
	return s.Store.Reader()
}

func (s *freezableStore) freeze() (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frozen, err = s.Store.Reader()
	return err
}

func (s *freezableStore) isFrozen() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.frozen != nil
}

func (s *freezableStore) unfreeze() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.frozen != nil {
		s.frozen.Close()
		s.frozen = nil
	}
}

// Reader returns a snapshot of the chain. During a long reorganisation, that is the old chain, which a View sees too.
// It may be called from any goroutine.
func (l *Loop) Reader() (*store.Reader, error) { return l.disk.Reader() }

var _ node.Isolator = (*loopStore)(nil)

// BeginReorg implements node.Isolator. It saves the mempool, which the reorganisation is about to take apart.
func (s *loopStore) BeginReorg(p node.PendingReorg) error {
	s.loop.cfg.Log.Info("a long reorganisation begins: new payments and blocks wait")
	s.loop.checkpoint(Turn{s.loop.view()})
	if err := s.write(func() error { return store.WritePendingReorg(s.loop.disk, &p) }); err != nil {
		return err
	}
	s.loop.cfg.Record.HoldMoves()
	return s.loop.disk.freeze()
}

// Yield implements node.Isolator. It runs the waiting functions that only read. If the node is shutting down, it ends
// the reorganisation with ErrStopped, and the next start repeats it.
//
// The loop then still runs turns, although the store is half moved. That is safe only because netsync.Machine keeps the
// error as its fault, and from then on passes nothing to the node.
func (s *loopStore) Yield() error {
	select {
	case <-s.loop.cfg.Closing:
		return ErrStopped
	default:
	}
	return s.withSnapshot(func() error {
		for range len(s.loop.looks) {
			look := <-s.loop.looks
			look(s.loop.view())
		}
		return nil
	})
}

// EndReorg implements node.Isolator. If the program crashes before the record is deleted, the next start repeats the
// reorganisation, and with it returns the payments of the old branch to the mempool again.
func (s *loopStore) EndReorg() error {
	s.loop.disk.unfreeze()
	s.loop.cfg.Record.ReleaseMoves()
	s.loop.checkpoint(Turn{s.loop.view()})
	return s.write(func() error { return store.WritePendingReorg(s.loop.disk, nil) })
}
