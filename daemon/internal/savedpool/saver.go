package savedpool

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/mempool"
	"cairn/node"
	"cairn/store"
)

const (
	keyOwn  = "daemon/own/%d"
	keyPool = "daemon/pool/%d" // key of the database values in which older versions saved the mempool, before there was a file for it

	saveEvery = 10 * time.Minute // time between two writes of the mempool's file

	// size in bytes at which a value is full; Badger would store larger values in its value log, which never shrinks
	maxValue = 32 << 10

	maxValues   = 1 << 16 // maximum number of database values for each of the two keys above
	savedFormat = 1
	checkBatch  = 256 // number of saved transactions whose signatures are verified together
	reuseDepth  = 100 // number of blocks after which a confirmed payment no longer has to be on disk, so that its slot can be reused
)

// Store keeps the slots and the file.
type Store interface {
	Get(name string) (value []byte, ok bool, err error)
	Put(name string, value []byte) error
	ReadFile(name string) ([]byte, error)
	WriteFile(name string, data []byte) error
}

// Config configures a Saver. All fields are required.
type Config struct {
	Params    *chain.Params
	Store     Store
	Loop      *eventloop.Loop
	Conflicts conflicts.Finder
	Resubmit  func(chain.CheckedTx) // submits a payment of the user again, and relays it
	Log       *slog.Logger
}

// Saver writes the mempool to disk.
type Saver struct {
	cfg  Config
	life context.Context

	saveNow   chan chan error // requests to write the mempool; each is a channel for the result, with a buffer of one
	slotNow   chan struct{}   // signals that unslotted has grown
	unchecked int             // number of slots that Run has yet to check, from the last to the first

	// guards the mempool's file and the next three fields; the event loop writes the file too, after a long reorganisation
	file      sync.Mutex
	unslotted []chain.CheckedTx // own payments that wait for a slot; until then, the file contains them
	oldValues int               // number of database values in which an older version saved the mempool
	seq       atomic.Uint64     // sequence number of the last mempool change that the file includes; may be read without the lock

	lock     chansync.Semaphore // guards the fields below; not a mutex, because it is held while waiting for the event loop
	slots    []slot
	maxSlots int
	nextSlot int // last slot that findFreePaymentSlot looked at
	saved    map[chain.Hash]bool

	exclusions *conflicts.Series // reset when Run has checked all slots
}

// slot describes one of the numbered database values that contain the user's own payments.
type slot struct {
	ids []chain.Hash
	due uint64 // height of the best chain before which findFreePaymentSlot does not look at the slot
}

// New returns a saver for a node that runs until life ends. The caller must call Load, and then Run.
func New(life context.Context, cfg Config) *Saver {
	return &Saver{
		cfg: cfg, life: life, exclusions: cfg.Conflicts.NewSeries(),
		saveNow: make(chan chan error), slotNow: make(chan struct{}, 1),
		lock: make(chansync.Semaphore, 1), saved: map[chain.Hash]bool{}, maxSlots: maxValues,
	}
}

// Run writes the mempool to disk periodically, and once more when the node stops.
func (m *Saver) Run() {
	every := time.NewTicker(saveEvery)
	defer every.Stop()
	for {
		// only one slot is checked at a time, so that new payments do not have to wait for all of them
		var lock chansync.Semaphore
		if m.unchecked > 0 {
			lock = m.lock
		}
		select {
		case <-m.life.Done():
			m.lock <- struct{}{} // never released: no payment may be written once Close has returned
			m.cfg.Loop.DoAfterStop(m.saveAtShutdown)
			return
		case done := <-m.saveNow:
			done <- m.saveMempool()
		case <-m.slotNow:
			m.assignSlots()
		case lock <- struct{}{}:
			m.clearSlotIfSettled()
			if m.unchecked <= 0 {
				m.exclusions.Reset()
			}
			lock.Release()
		case <-every.C:
			m.unchecked = maxValues // clearSlotIfSettled reduces it to the number of slots
			m.assignSlots()
			_ = m.saveMempool()
		}
	}
}

func (m *Saver) saveAtShutdown(t eventloop.Turn) {
	if seq := t.Pool().Seq(); seq != m.seq.Load() {
		_ = m.writeMempool(entriesToSave(t.Node()), seq) // logs its errors
	}
}

// Checkpoint writes the mempool and the rescued payments, before and after a long reorganisation.
func (m *Saver) Checkpoint(t eventloop.Turn) {
	all, seq, rescued := entriesToSave(t.Node()), t.Pool().Seq(), t.Node().TakeRescued()
	_ = t.ServeLooksDuring(func() error {
		m.queueForSlots(rescued)
		return m.writeMempool(all, seq) // logs its errors
	})
}

// Save writes the mempool's file now, if it is outdated.
func (m *Saver) Save(ctx context.Context) error {
	done := make(chan error, 1)
	select {
	case m.saveNow <- done:
	case <-m.life.Done():
		return eventloop.ErrStopped
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	select {
	case err := <-done:
		return err
	case <-m.life.Done():
		return eventloop.ErrStopped
	}
}

// Flush writes the queued payments and the mempool, for a caller that does not call Run.
func (m *Saver) Flush() error {
	m.assignSlots()
	return m.saveMempool()
}

func (m *Saver) saveMempool() error {
	var all []mempool.Entry
	var seq uint64
	err := m.cfg.Loop.Do(func(t eventloop.Turn) {
		if seq = t.Node().Mempool().Seq(); seq != m.seq.Load() {
			all = entriesToSave(t.Node())
		}
	})
	if err == nil && seq != m.seq.Load() {
		err = m.writeMempool(all, seq)
	}
	return err
}

// entriesToSave returns the content of the mempool's file: the mempool, followed by the user's payments that are kept
// out of it by other transactions. Without this order, such a payment could replace its rival at the next start.
func entriesToSave(n *node.Node) []mempool.Entry {
	all := n.Mempool().All()
	for _, tx := range n.OwnTxs() {
		if !n.Awaits(tx.ID()) {
			all = append(all, mempool.Entry{Tx: tx, Own: true})
		}
	}
	return all
}

// writeMempool replaces the mempool's file. It also deletes the database values in which an older version saved the
// mempool. It deletes the last value first, so that the others are still numbered consecutively after a crash.
func (m *Saver) writeMempool(all []mempool.Entry, seq uint64) error {
	m.file.Lock()
	defer m.file.Unlock()
	if seq < m.seq.Load() { // a newer state was written in the meantime
		return nil
	}
	var raw []byte
	for _, e := range all {
		raw = appendSavedTx(raw, e.Tx, e.Own)
	}
	for _, tx := range m.unslotted {
		raw = appendSavedTx(raw, tx, true)
	}
	err := m.cfg.Store.WriteFile(store.MempoolFile, sealSaved(raw))
	for err == nil && m.oldValues > 0 {
		if err = m.cfg.Store.Put(fmt.Sprintf(keyPool, m.oldValues-1), nil); err == nil {
			m.oldValues--
		}
	}
	if err != nil {
		m.cfg.Log.Warn("the mempool was not written to disk", "err", err)
		return err
	}
	m.seq.Store(seq)
	return nil
}
