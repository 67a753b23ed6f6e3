package daemon

import (
	"cmp"
	"sync"

	"cairn/chain"
	"cairn/node"
	"cairn/store"
)

// loadInterruptedReorg returns the long reorganisation that the last run did not finish, or nil.
func (d *Daemon) loadInterruptedReorg() (*node.PendingReorg, error) {
	p, err := store.ReadPendingReorg(d.cfg.Store)
	if p != nil {
		d.log.Info("the last run ended during a long reorganisation: returning to the old chain, to start it again")
	}
	return p, err
}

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

// ForkHeight implements rpc.ForkFinder. It searches in short steps, between which the event loop does other work.
func (m *moment) ForkHeight(id chain.Hash) (height uint64, err error) {
	at := chain.State{ID: id}
	for found := false; !found && err == nil; {
		stopped := m.d.loop.callReadOnly(m.d.life, func(chain.Time) { at, found, err = m.d.loop.node.TowardFork(at.ID) })
		err = cmp.Or(stopped, err)
	}
	return at.Height, err
}

// BeginReorg implements node.Isolator. It saves the mempool, which the reorganisation is about to take apart.
func (s *loopStore) BeginReorg(p node.PendingReorg) error {
	s.log.Info("a long reorganisation begins: until it ends, queries see the old chain, and new payments and blocks wait")
	s.saveMempool()
	if err := s.write(func() error { return store.WritePendingReorg(s.disk, &p) }); err != nil {
		return err
	}
	s.record.HoldMoves()
	return s.disk.freeze()
}

// Yield implements node.Isolator. It runs the waiting functions that only read. If the node is shutting down, it ends
// the reorganisation with ErrStopped, and the next start repeats it.
func (s *loopStore) Yield() error {
	select {
	case <-s.closes:
		return ErrStopped
	default:
	}
	return s.withSnapshot(func() error {
		for range len(s.loop.looks) {
			look := <-s.loop.looks
			look(s.loop.now())
		}
		return nil
	})
}

// EndReorg implements node.Isolator. If the program crashes before the record is deleted, the next start repeats the
// reorganisation, and with it returns the payments of the old branch to the mempool again.
func (s *loopStore) EndReorg() error {
	s.disk.unfreeze()
	s.record.ReleaseMoves()
	s.saveMempool()
	return s.write(func() error { return store.WritePendingReorg(s.disk, nil) })
}

// saveMempoolInLoop writes the mempool and the rescued payments to disk, and the unpublished reorganisations, through
// which wallets find the other undone payments. It runs in the event loop. While the node starts, it does nothing,
// because the mempool of the last run is not loaded yet.
func (d *Daemon) saveMempoolInLoop() {
	if d.saver == nil {
		return
	}
	n := d.loop.node
	all, seq, rescued := entriesToSave(n), n.Mempool().Seq(), n.TakeRescued()
	untold, _ := n.Reorgs(d.events.reorgs)
	records := d.reorgs.preview(untold)
	_ = d.loop.serveReadsDuring(func() error {
		d.writeReorgs(records, records) // their slots may still contain older records
		d.saver.queueForSlots(rescued)
		return d.saver.writeMempool(all, seq) // logs its errors
	})
}

// watchSideBranches warns once if the node has stopped storing stale blocks. A long fork exceeds that limit only until
// the node has switched to the new branch.
func (d *Daemon) watchSideBranches(logged *bool) {
	full := !*logged && read(d, func(n *node.Node) bool {
		_, syncing := n.Syncing()
		return n.SideBranchesFull() && !syncing
	})
	if full {
		*logged = true
		d.log.Warn("the node has stored 1 GiB of stale blocks since its start, and downloads no more of them: " +
			"it still follows the heaviest chain, but `cairn explain` misses conflicts in new stale blocks until you restart it")
	}
}
