package savedpool

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"cairn/chain"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/store"
)

// Load adds the saved transactions to the mempool when the node starts.
func (sv *Saver) Load(t eventloop.Turn, self node.Peer) error {
	n := t.Node()
	all, err := sv.readMempoolFile()
	if err != nil {
		return err
	}
	pool, err := sv.readSavedTxsFromStore(keyPool)
	if err != nil {
		return err
	}
	own, err := sv.readSavedTxsFromStore(keyOwn)
	if err != nil {
		return err
	}
	sv.oldValues = len(pool)
	for _, list := range pool {
		all = append(all, list...)
	}
	sv.unchecked = len(own)
	for i, list := range own {
		var ids []chain.Hash
		for _, k := range list {
			ids = append(ids, k.tx.ID())
		}
		sv.fillSlot(i, slot{ids: ids})
		all = append(all, list...)
	}
	sv.queueForSlots(sv.withoutSlot(all))
	if err := sv.restoreSavedTxs(n, self, all); err != nil {
		return err
	}
	if rescued := n.TakeRescued(); len(rescued) > 0 { // a final block has forced a long reorganisation in node.New
		sv.queueForSlots(rescued)
		_ = sv.writeMempool(entriesToSave(n), n.Mempool().Seq()) // logs its errors
	}
	return nil
}

// withoutSlot returns the own payments that only the mempool's file contains.
func (sv *Saver) withoutSlot(all []savedTx) (txs []chain.CheckedTx) {
	own := slices.DeleteFunc(slices.Clone(all), func(k savedTx) bool { return !k.own || sv.saved[k.tx.ID()] })
	for _, k := range sv.filterValidSavedTxs(own) {
		txs = append(txs, k.tx)
	}
	return txs
}

// restoreSavedTxs submits the unconfirmed transactions to the node, and makes it adopt the confirmed own payments.
func (sv *Saver) restoreSavedTxs(n *node.Node, self node.Peer, all []savedTx) error {
	all, confirmed, err := sv.splitConfirmed(all)
	for _, k := range confirmed {
		if k.own {
			n.Adopt(k.tx.ID())
		}
	}
	if err != nil || len(all) == 0 {
		return err
	}
	err = sv.resubmitSavedTxs(n, self, all)
	sv.cfg.Log.Info("restored the mempool", "kept", len(all), "waiting", n.Mempool().Len())
	return err
}

// readMempoolFile returns the transactions in the mempool's file. If the file does not exist, there are none.
func (sv *Saver) readMempoolFile() ([]savedTx, error) {
	raw, err := sv.cfg.Store.ReadFile(store.MempoolFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the mempool of the last run: %w", err)
	}
	list := sv.decodeSavedTxsOrWarn(store.MempoolFile, raw)
	for i := range list {
		list[i].yields = true
	}
	return list, nil
}

// decodeSavedTxsOrWarn is like decodeSaved, but if the data is damaged, it logs a warning and returns nil.
func (sv *Saver) decodeSavedTxsOrWarn(name string, raw []byte) []savedTx {
	list, err := decodeSaved(raw)
	if err != nil {
		sv.cfg.Log.Warn("saved payments are damaged, so the node starts without them", "value", name, "err", err)
	}
	return list
}

// maxGap is the number of consecutive missing values after which no further one is expected.
const maxGap = 256

// readSavedTxsFromStore reads numbered values. It treats those that the repair of a damaged database has lost as empty.
func (sv *Saver) readSavedTxsFromStore(key string) (values [][]savedTx, err error) {
	for i := 0; i < min(len(values)+maxGap, maxValues); i++ {
		raw, ok, err := sv.cfg.Store.Get(fmt.Sprintf(key, i))
		if err != nil {
			return nil, fmt.Errorf("read the saved payments: %w", err)
		}
		if !ok {
			continue
		}
		values = append(values, make([][]savedTx, i-len(values))...)
		values = append(values, sv.decodeSavedTxsOrWarn(fmt.Sprintf(key, i), raw))
	}
	return values, nil
}

// splitConfirmed separates the transactions that can return to the mempool from those that are in the best chain.
func (sv *Saver) splitConfirmed(all []savedTx) (left, confirmed []savedTx, err error) {
	if len(all) == 0 {
		return nil, nil, nil
	}
	s, err := sv.cfg.Loop.Reader()
	if err != nil {
		return nil, nil, err
	}
	defer s.Close()
	for _, k := range all {
		switch _, in, err := conflicts.ConfirmedAt(s, k.tx.ID()); {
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
func (sv *Saver) resubmitSavedTxs(n *node.Node, self node.Peer, all []savedTx) error {
	now := sv.cfg.Loop.Clock().WallTime()
	checked := sv.filterValidSavedTxs(all)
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
			came = came || out.Disposition == node.Accept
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

func (sv *Saver) filterValidSavedTxs(all []savedTx) (sound []recheckedTx) {
	for part := range slices.Chunk(all, checkBatch) {
		txs := make([]*chain.Tx, len(part))
		for i := range part {
			txs[i] = part[i].tx
		}
		checked, errs := chain.CheckEach(sv.cfg.Params, txs)
		for i, k := range part {
			if errs[i] == nil {
				sound = append(sound, recheckedTx{checked[i], k.own, k.yields})
			}
		}
	}
	return sound
}
