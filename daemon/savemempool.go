package daemon

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/mempool"
	"cairn/node"
	"cairn/store"
)

// The mempool is saved to disk, so that it survives restarts. When the node's own user submits a payment, the node
// writes it to the database before it confirms the submission. The keys of these database values are numbered
// consecutively. The whole mempool is written to a separate file, periodically and at shutdown. After a restart, the
// node checks all of these transactions again, as if they came from peers.
const (
	keyOwn  = "daemon/own/%d"
	keyPool = "daemon/pool/%d" // key of the database values in which older versions saved the mempool, before there was a file for it

	saveEvery = 10 * time.Minute // time between two writes of the mempool's file

	// size in bytes at which a value is full; Badger would store larger values in its value log, which never shrinks
	maxValue = 32 << 10

	maxValues   = 1 << 16 // maximum number of database values for each of the two keys above
	savedFormat = 1
	reuseDepth  = 100 // number of blocks after which a confirmed payment no longer has to be on disk, so that its slot can be reused
)

var errDamaged = errors.New("its checksum or format is wrong")

// savedTx is a transaction that was read from disk.
type savedTx struct {
	tx     *chain.Tx
	own    bool
	yields bool // whether the transaction must not replace another one in the mempool
}

// mempoolSaver writes the mempool to disk.
type mempoolSaver struct {
	p      *chain.Params
	store  *freezableStore
	loop   *loop
	log    *slog.Logger
	life   context.Context
	daemon interface {
		Err() error
		callAndRunActions(call)
		findTxAndConflicts(*store.Reader, chain.Hash, ...chain.Hash) (*conflictSearch, error)
	}

	saveNow   chan chan error // requests to write the mempool; each is a channel for the result, with a buffer of one
	slotNow   chan struct{}   // signals that unslotted has grown
	unchecked int             // number of slots that run has yet to check, from the last to the first

	// guards the mempool's file and the next three fields; the event loop writes the file too, after a long reorganisation
	file      sync.Mutex
	unslotted []chain.CheckedTx // own payments that wait for a slot; until then, the file contains them
	oldValues int               // number of database values in which an older version saved the mempool
	seq       atomic.Uint64     // sequence number of the last mempool change that the file includes; may be read without the lock

	lock     semaphore // guards the fields below; not a mutex, because it is held while waiting for the event loop
	slots    []slot
	maxSlots int
	nextSlot int // last slot that findFreePaymentSlot looked at
	saved    map[chain.Hash]bool
}

// slot describes one of the numbered database values that contain the user's own payments.
type slot struct {
	ids []chain.Hash
	due uint64 // height of the best chain before which findFreePaymentSlot does not look at the slot
}

func newMempoolSaver(d *Daemon, l *loop) *mempoolSaver {
	return &mempoolSaver{
		p: d.p, store: d.disk, loop: l, log: d.log, life: d.life, daemon: d,
		saveNow: make(chan chan error), slotNow: make(chan struct{}, 1),
		lock: make(semaphore, 1), saved: map[chain.Hash]bool{}, maxSlots: maxValues,
	}
}

// run writes the mempool to disk periodically, and once more when the node stops.
func (m *mempoolSaver) run() {
	every := time.NewTicker(saveEvery)
	defer every.Stop()
	for {
		// only one slot is checked at a time, so that new payments do not have to wait for all of them
		var lock semaphore
		if m.unchecked > 0 {
			lock = m.lock
		}
		select {
		case <-m.life.Done():
			m.lock <- struct{}{}                              // never released: no payment may be written once Close has returned
			<-m.loop.ended                                    // once the event loop has ended, this goroutine may access the node
			if m.daemon.Err() == nil && !m.store.isFrozen() { // in the middle of a long reorganisation, the mempool is incomplete
				if p := m.loop.node.Mempool(); p.Seq() != m.seq.Load() {
					_ = m.writeMempool(entriesToSave(m.loop.node), p.Seq())
				}
			}
			return
		case done := <-m.saveNow:
			done <- m.saveMempool()
		case <-m.slotNow:
			m.assignSlots()
		case lock <- struct{}{}:
			m.clearSlotIfSettled()
			lock.release()
		case <-every.C:
			m.unchecked = maxValues // clearSlotIfSettled reduces it to the number of slots
			m.assignSlots()
			_ = m.saveMempool()
		}
	}
}

func (m *mempoolSaver) saveMempool() error {
	var all []mempool.Entry
	var seq uint64
	err := m.loop.callAndWait(m.life, func(chain.Time) {
		if seq = m.loop.node.Mempool().Seq(); seq != m.seq.Load() {
			all = entriesToSave(m.loop.node)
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
func (m *mempoolSaver) writeMempool(all []mempool.Entry, seq uint64) error {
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
	err := m.store.WriteFile(store.MempoolFile, sealSaved(raw))
	for err == nil && m.oldValues > 0 {
		if err = m.store.Put(fmt.Sprintf(keyPool, m.oldValues-1), nil); err == nil {
			m.oldValues--
		}
	}
	if err != nil {
		m.log.Warn("the mempool was not written to disk", "err", err)
		return err
	}
	m.seq.Store(seq)
	return nil
}

func appendSavedTx(b []byte, tx chain.CheckedTx, own bool) []byte {
	flag := byte(0)
	if own {
		flag = 1
	}
	b = binary.AppendUvarint(append(b, flag), uint64(tx.Size()))
	return tx.Tx().Append(b)
}

// sealSaved adds a header with the format version and a checksum to encoded transactions.
func sealSaved(b []byte) []byte {
	head := binary.BigEndian.AppendUint32([]byte{savedFormat}, crc32.ChecksumIEEE(b))
	return append(head, b...)
}

// decodeSaved decodes the transactions in a database value or the mempool's file. If the checksum or any transaction
// is wrong, it returns an error.
func decodeSaved(b []byte) (list []savedTx, err error) {
	if len(b) < 5 || b[0] != savedFormat || binary.BigEndian.Uint32(b[1:5]) != crc32.ChecksumIEEE(b[5:]) {
		return nil, errDamaged
	}
	for b = b[5:]; len(b) > 0; {
		size, n := binary.Uvarint(b[1:])
		if b[0] > 1 || n <= 0 || size > uint64(len(b)-1-n) {
			return nil, errDamaged
		}
		end := 1 + n + int(size)
		tx, err := chain.DecodeTx(b[1+n : end])
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errDamaged, err)
		}
		list = append(list, savedTx{tx: tx, own: b[0] == 1})
		b = b[end:]
	}
	return list, nil
}

// loadMempool adds the saved transactions to the mempool when the node starts.
func (m *mempoolSaver) loadMempool(n *node.Node, self node.Peer) error {
	all, err := m.readMempoolFile()
	if err != nil {
		return err
	}
	pool, err := m.readSavedTxsFromStore(keyPool)
	if err != nil {
		return err
	}
	own, err := m.readSavedTxsFromStore(keyOwn)
	if err != nil {
		return err
	}
	m.oldValues = len(pool)
	for _, list := range pool {
		all = append(all, list...)
	}
	m.unchecked = len(own)
	for i, list := range own {
		var ids []chain.Hash
		for _, k := range list {
			ids = append(ids, k.tx.ID())
		}
		m.fillSlot(i, slot{ids: ids})
		all = append(all, list...)
	}
	m.queueForSlots(m.withoutSlot(all))
	if err := m.restoreSavedTxs(n, self, all); err != nil {
		return err
	}
	if rescued := n.TakeRescued(); len(rescued) > 0 { // a final block has forced a long reorganisation in node.New
		m.queueForSlots(rescued)
		_ = m.writeMempool(entriesToSave(n), n.Mempool().Seq()) // logs its errors
	}
	return nil
}

// withoutSlot returns the own payments that only the mempool's file contains.
func (m *mempoolSaver) withoutSlot(all []savedTx) (txs []chain.CheckedTx) {
	own := slices.DeleteFunc(slices.Clone(all), func(k savedTx) bool { return !k.own || m.saved[k.tx.ID()] })
	for _, k := range m.filterValidSavedTxs(own) {
		txs = append(txs, k.tx)
	}
	return txs
}

// restoreSavedTxs submits the unconfirmed transactions to the node, and makes it adopt the confirmed own payments.
func (m *mempoolSaver) restoreSavedTxs(n *node.Node, self node.Peer, all []savedTx) error {
	all, confirmed, err := m.splitConfirmed(all)
	for _, k := range confirmed {
		if k.own {
			n.Adopt(k.tx.ID())
		}
	}
	if err != nil || len(all) == 0 {
		return err
	}
	err = m.resubmitSavedTxs(n, self, all)
	m.log.Info("restored the mempool", "kept", len(all), "waiting", n.Mempool().Len())
	return err
}

// readMempoolFile returns the transactions in the mempool's file. If the file does not exist, there are none.
func (m *mempoolSaver) readMempoolFile() ([]savedTx, error) {
	raw, err := m.store.ReadFile(store.MempoolFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the mempool of the last run: %w", err)
	}
	list := m.decodeSavedTxsOrWarn(store.MempoolFile, raw)
	for i := range list {
		list[i].yields = true
	}
	return list, nil
}

// decodeSavedTxsOrWarn is like decodeSaved, but if the data is damaged, it logs a warning and returns nil.
func (m *mempoolSaver) decodeSavedTxsOrWarn(name string, raw []byte) []savedTx {
	list, err := decodeSaved(raw)
	if err != nil {
		m.log.Warn("saved payments are damaged, so the node starts without them", "value", name, "err", err)
	}
	return list
}

func (m *mempoolSaver) readSavedTxsFromStore(key string) (values [][]savedTx, err error) {
	for i := range maxValues {
		raw, ok, err := m.store.Get(fmt.Sprintf(key, i))
		if err != nil {
			return nil, fmt.Errorf("read the saved payments: %w", err)
		}
		if !ok {
			break
		}
		values = append(values, m.decodeSavedTxsOrWarn(fmt.Sprintf(key, i), raw))
	}
	return values, nil
}

// splitConfirmed separates the transactions that can return to the mempool from those that are in the best chain.
func (m *mempoolSaver) splitConfirmed(all []savedTx) (left, confirmed []savedTx, err error) {
	if len(all) == 0 {
		return nil, nil, nil
	}
	s, err := m.store.Reader()
	if err != nil {
		return nil, nil, err
	}
	defer s.Close()
	for _, k := range all {
		switch _, in, err := confirmedAt(s, k.tx.ID()); {
		case err != nil:
			return nil, nil, fmt.Errorf("look up the saved payments in the chain: %w", err)
		case in:
			confirmed = append(confirmed, k)
		default:
			left = append(left, k)
		}
	}
	return left, confirmed, nil
}

// resubmitSavedTxs submits saved transactions to the node. A transaction may come before its parent, so those with a
// missing parent are submitted again after the others.
func (m *mempoolSaver) resubmitSavedTxs(n *node.Node, self node.Peer, all []savedTx) error {
	now := chain.Time(m.loop.time.clock().UnixMilli())
	checked := m.filterValidSavedTxs(all)
	for came := true; came && len(checked) > 0; {
		came = false
		var again []recheckedTx
		for _, k := range checked {
			if k.own && k.yields {
				n.Keep(k.tx) // Resubmit does not let a kept payment replace another one
			}
			take := func() (node.Outcome, error) { return n.Tx(now, self, k.tx) }
			if k.own {
				take = func() (node.Outcome, error) { return n.Resubmit(now, k.tx) }
			}
			out, err := take()
			if err != nil {
				return fmt.Errorf("restore the mempool: %w", err)
			}
			came = came || out.Verdict == node.Accept
			if chain.KindOf(out.Why) == chain.MissingCoin {
				again = append(again, k)
			}
		}
		checked = again
	}
	return nil
}

// recheckedTx is a saved transaction that turned out to be valid.
type recheckedTx struct {
	tx          chain.CheckedTx
	own, yields bool // as in savedTx
}

func (m *mempoolSaver) filterValidSavedTxs(all []savedTx) (sound []recheckedTx) {
	for part := range slices.Chunk(all, maxGroup) {
		txs := make([]*chain.Tx, len(part))
		for i := range part {
			txs[i] = part[i].tx
		}
		checked, errs := chain.CheckEach(m.p, txs)
		for i, k := range part {
			if errs[i] == nil {
				sound = append(sound, recheckedTx{checked[i], k.own, k.yields})
			}
		}
	}
	return sound
}
