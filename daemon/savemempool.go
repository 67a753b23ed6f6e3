package daemon

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"slices"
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
	saveNow   chan chan error // requests to write the mempool; each is a channel for the result, with a buffer of one
	oldValues int             // number of database values in which an older version saved the mempool; owned by runMempoolSaver
	seq       uint64          // sequence number of the last mempool change that the file includes; owned by runMempoolSaver
	unchecked int             // number of slots that runMempoolSaver has yet to check, from the last to the first

	lock     semaphore // guards the fields below; not a mutex, because it is held while waiting for the event loop
	slots    []slot
	nextSlot int // last slot that findFreePaymentSlot looked at
	saved    map[chain.Hash]bool
}

// slot describes one of the numbered database values that contain the user's own payments.
type slot struct {
	ids []chain.Hash
	due uint64 // height of the best chain before which findFreePaymentSlot does not look at the slot
}

func newMempoolSaver() mempoolSaver {
	return mempoolSaver{saveNow: make(chan chan error), lock: make(semaphore, 1), saved: map[chain.Hash]bool{}}
}

// runMempoolSaver writes the mempool to disk periodically, and once more when the node stops.
func (d *Daemon) runMempoolSaver() {
	every := time.NewTicker(saveEvery)
	defer every.Stop()
	for {
		// only one slot is checked at a time, so that new payments do not have to wait for all of them
		var lock semaphore
		if d.saver.unchecked > 0 {
			lock = d.saver.lock
		}
		select {
		case <-d.life.Done():
			d.saver.lock <- struct{}{} // never released: no payment may be written once Close has returned
			<-d.loop.ended             // once the event loop has ended, this goroutine may access the node
			if d.Err() == nil {
				if p := d.loop.node.Mempool(); p.Seq() != d.saver.seq {
					_ = d.writeMempool(entriesToSave(d.loop.node), p.Seq())
				}
			}
			return
		case done := <-d.saver.saveNow:
			done <- d.saveMempool()
		case lock <- struct{}{}:
			d.clearSlotIfSettled()
			lock.release()
		case <-every.C:
			d.saver.unchecked = maxValues // clearSlotIfSettled reduces it to the number of slots
			_ = d.saveMempool()
		}
	}
}

func (d *Daemon) saveMempool() error {
	var all []mempool.Entry
	var seq uint64
	err := d.loop.callAndWait(d.life, func(chain.Time) {
		if seq = d.loop.node.Mempool().Seq(); seq != d.saver.seq {
			all = entriesToSave(d.loop.node)
		}
	})
	if err == nil && seq != d.saver.seq {
		err = d.writeMempool(all, seq)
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
func (d *Daemon) writeMempool(all []mempool.Entry, seq uint64) error {
	var raw []byte
	for _, e := range all {
		raw = appendSavedTx(raw, e.Tx, e.Own)
	}
	err := d.cfg.Store.WriteFile(store.MempoolFile, sealSaved(raw))
	for err == nil && d.saver.oldValues > 0 {
		if err = d.cfg.Store.Put(fmt.Sprintf(keyPool, d.saver.oldValues-1), nil); err == nil {
			d.saver.oldValues--
		}
	}
	if err != nil {
		d.log.Warn("the mempool was not written to disk", "err", err)
		return err
	}
	d.saver.seq = seq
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
func (d *Daemon) loadMempool(n *node.Node, self node.Peer) error {
	all, err := d.readMempoolFile()
	if err != nil {
		return err
	}
	pool, err := d.readSavedTxsFromStore(keyPool)
	if err != nil {
		return err
	}
	own, err := d.readSavedTxsFromStore(keyOwn)
	if err != nil {
		return err
	}
	d.saver.oldValues = len(pool)
	for _, list := range pool {
		all = append(all, list...)
	}
	d.saver.unchecked = len(own)
	for i, list := range own {
		var ids []chain.Hash
		for _, k := range list {
			ids = append(ids, k.tx.ID())
		}
		d.saver.fillSlot(i, slot{ids: ids})
		all = append(all, list...)
	}
	all, confirmed, err := d.splitConfirmed(all)
	for _, k := range confirmed {
		if k.own {
			n.Adopt(k.tx.ID())
		}
	}
	if err != nil || len(all) == 0 {
		return err
	}
	err = d.resubmitSavedTxs(n, self, all)
	d.log.Info("restored the mempool", "kept", len(all), "waiting", n.Mempool().Len())
	return err
}

// readMempoolFile returns the transactions in the mempool's file. If the file does not exist, there are none.
func (d *Daemon) readMempoolFile() ([]savedTx, error) {
	raw, err := d.cfg.Store.ReadFile(store.MempoolFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the mempool of the last run: %w", err)
	}
	list := d.decodeSavedTxsOrWarn(store.MempoolFile, raw)
	for i := range list {
		list[i].yields = true
	}
	return list, nil
}

// decodeSavedTxsOrWarn is like decodeSaved, but if the data is damaged, it logs a warning and returns nil.
func (d *Daemon) decodeSavedTxsOrWarn(name string, raw []byte) []savedTx {
	list, err := decodeSaved(raw)
	if err != nil {
		d.log.Warn("saved payments are damaged, so the node starts without them", "value", name, "err", err)
	}
	return list
}

func (d *Daemon) readSavedTxsFromStore(key string) (values [][]savedTx, err error) {
	for i := range maxValues {
		raw, ok, err := d.cfg.Store.Get(fmt.Sprintf(key, i))
		if err != nil {
			return nil, fmt.Errorf("read the saved payments: %w", err)
		}
		if !ok {
			break
		}
		values = append(values, d.decodeSavedTxsOrWarn(fmt.Sprintf(key, i), raw))
	}
	return values, nil
}

// splitConfirmed separates the transactions that can return to the mempool from those that are in the best chain.
func (d *Daemon) splitConfirmed(all []savedTx) (left, confirmed []savedTx, err error) {
	if len(all) == 0 {
		return nil, nil, nil
	}
	s, err := d.cfg.Store.Reader()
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

// resubmitSavedTxs submits saved transactions to the node. A transaction may come before its parent, so those with a missing
// parent are submitted again after the others.
func (d *Daemon) resubmitSavedTxs(n *node.Node, self node.Peer, all []savedTx) error {
	now := chain.Time(d.cfg.Clock().UnixMilli())
	checked := d.filterValidSavedTxs(all)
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

func (d *Daemon) filterValidSavedTxs(all []savedTx) (sound []recheckedTx) {
	for part := range slices.Chunk(all, maxGroup) {
		txs := make([]*chain.Tx, len(part))
		for i := range part {
			txs[i] = part[i].tx
		}
		checked, errs := chain.CheckEach(d.p, txs)
		for i, k := range part {
			if errs[i] == nil {
				sound = append(sound, recheckedTx{checked[i], k.own, k.yields})
			}
		}
	}
	return sound
}
