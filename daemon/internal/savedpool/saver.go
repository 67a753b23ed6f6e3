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
	"cairn/node"
	"cairn/node/mempool"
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
func (sv *Saver) Run() {
	every := time.NewTicker(saveEvery)
	defer every.Stop()
	for {
		// only one slot is checked at a time, so that new payments do not have to wait for all of them
		var lock chansync.Semaphore
		if sv.unchecked > 0 {
			lock = sv.lock
		}
		select {
		case <-sv.life.Done():
			sv.lock <- struct{}{} // never released: no payment may be written once Close has returned
			sv.cfg.Loop.DoAfterStop(sv.saveAtShutdown)
			return
		case done := <-sv.saveNow:
			done <- sv.saveMempool()
		case <-sv.slotNow:
			sv.assignSlots()
		case lock <- struct{}{}:
			sv.clearSlotIfSettled()
			if sv.unchecked <= 0 {
				sv.exclusions.Reset()
			}
			lock.Release()
		case <-every.C:
			sv.unchecked = maxValues // clearSlotIfSettled reduces it to the number of slots
			sv.assignSlots()
			_ = sv.saveMempool()
		}
	}
}

func (sv *Saver) saveAtShutdown(t eventloop.Turn) {
	if seq := t.Pool().Seq(); seq != sv.seq.Load() {
		_ = sv.writeMempool(entriesToSave(t.Node()), seq) // logs its errors
	}
}

// Checkpoint writes the mempool and the rescued payments, before and after a long reorganisation.
func (sv *Saver) Checkpoint(t eventloop.Turn) {
	all, seq, rescued := entriesToSave(t.Node()), t.Pool().Seq(), t.Node().TakeRescued()
	_ = t.ServeLooksDuring(func() error {
		sv.queueForSlots(rescued)
		return sv.writeMempool(all, seq) // logs its errors
	})
}

// Save writes the mempool's file now, if it is outdated.
func (sv *Saver) Save(ctx context.Context) error {
	done := make(chan error, 1)
	select {
	case sv.saveNow <- done:
	case <-sv.life.Done():
		return eventloop.ErrStopped
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	select {
	case err := <-done:
		return err
	case <-sv.life.Done():
		return eventloop.ErrStopped
	}
}

// Flush writes the queued payments and the mempool, for a caller that does not call Run.
func (sv *Saver) Flush() error {
	sv.assignSlots()
	return sv.saveMempool()
}

func (sv *Saver) saveMempool() error {
	var all []mempool.Entry
	var seq uint64
	err := sv.cfg.Loop.Do(func(t eventloop.Turn) {
		if seq = t.Node().Mempool().Seq(); seq != sv.seq.Load() {
			all = entriesToSave(t.Node())
		}
	})
	if err == nil && seq != sv.seq.Load() {
		err = sv.writeMempool(all, seq)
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
func (sv *Saver) writeMempool(all []mempool.Entry, seq uint64) error {
	sv.file.Lock()
	defer sv.file.Unlock()
	if seq < sv.seq.Load() { // a newer state was written in the meantime
		return nil
	}
	var raw []byte
	for _, e := range all {
		raw = appendSavedTx(raw, e.Tx, e.Own)
	}
	for _, tx := range sv.unslotted {
		raw = appendSavedTx(raw, tx, true)
	}
	err := sv.cfg.Store.WriteFile(store.MempoolFile, sealSaved(raw))
	for err == nil && sv.oldValues > 0 {
		if err = sv.cfg.Store.Put(fmt.Sprintf(keyPool, sv.oldValues-1), nil); err == nil {
			sv.oldValues--
		}
	}
	if err != nil {
		sv.cfg.Log.Warn("the mempool was not written to disk", "err", err)
		return err
	}
	sv.seq.Store(seq)
	return nil
}
