package eventloop

import (
	"errors"
	"time"

	"cairn/chain"
	"cairn/node"
	"cairn/store"
)

// Store is the storage that a Loop needs.
type Store interface {
	node.Store
	Reader() (*store.Reader, error)
	Get(name string) (value []byte, ok bool, err error)
	Put(name string, value []byte) error
}

// loopStore is the node's store. While a commit waits for the disk, the event loop still runs functions that only
// read. They then read the state before the commit, which is consistent with the node's state in memory. During
// a long reorganisation, they read the state before its first commit; see longreorg.go.
type loopStore struct {
	chainReader // reads from the disk or, during a commit, from a snapshot taken before it
	loop        *Loop
}

// A chainReader provides the read operations of node.Store.
type chainReader interface {
	Tip() (node.Entry, error)
	Entry(chain.Hash) (node.Entry, error)
	At(height uint64) (chain.Hash, error)
	Recent(n int) ([]node.Entry, error)
	Body(chain.Hash) (chain.CheckedBlock, error)
	Diff(chain.CheckedBlock) (chain.Diff, error)
	Coins([]chain.OutPoint) ([]*chain.Coin, error)
}

var _ node.Scanner = (*loopStore)(nil)

// ScanRecent implements node.Scanner.
func (s *loopStore) ScanRecent(n int, visit func(node.Entry)) error {
	r, err := s.loop.disk.Reader()
	if err != nil {
		return err
	}
	defer r.Close()
	return r.ScanRecent(n, visit)
}

// Heavier implements node.Scanner.
func (s *loopStore) Heavier(than chain.Work) ([]node.Entry, error) {
	r, err := s.loop.disk.Reader()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return r.Heavier(than)
}

// Commit writes the steps, and returns once they are on disk.
func (s *loopStore) Commit(steps ...node.Step) error {
	for i := range steps {
		steps[i].SyncLater = s.loop.syncsLater
	}
	if err := s.write(func() error { return s.commitTimed(steps) }); err != nil {
		return err
	}
	s.loop.cfg.Record.Committed(steps)
	s.loop.cfg.Stored(steps)
	return nil
}

func (s *loopStore) commitTimed(steps []node.Step) error {
	defer s.loop.cfg.Committed(time.Now())
	return s.loop.disk.Commit(steps...)
}

// write calls a function that writes to the disk, and runs the functions that only read in the meantime.
func (s *loopStore) write(f func() error) error {
	return s.withSnapshot(func() error {
		return s.loop.serveReadsDuring(func() error { return s.writeWhenDiskHasRoom(f) })
	})
}

// withSnapshot calls f. Until f returns, the node reads the state that other readers of the store see now.
func (s *loopStore) withSnapshot(f func() error) error {
	before, err := s.loop.disk.Reader()
	if err != nil {
		return err
	}
	s.chainReader = before
	defer func() {
		s.chainReader = s.loop.disk
		before.Close()
	}()
	return f()
}

// writeWhenDiskHasRoom calls write. If the disk is too full, it waits until there is enough space, and then tries
// again. During that time, the event loop only runs functions that read.
func (s *loopStore) writeWhenDiskHasRoom(write func() error) error {
	retry := time.NewTicker(time.Second)
	defer retry.Stop()
	for {
		err := write()
		if _, full := errors.AsType[*store.FullError](err); !full {
			return err
		}
		s.loop.cfg.Log.Warn("the node waits for free disk space, and continues when there is enough", "err", err)
		for err != nil {
			select {
			case <-s.loop.cfg.Closing:
				return ErrStopped
			case <-retry.C:
				err = s.loop.cfg.CheckDiskSpace()
			}
		}
	}
}
