package savedpool

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
)

// SaveOwnPayments writes payments by the node's own user to disk, in as few database values as possible. height is that
// of the best chain. It returns the number of payments before the first one that could not be written.
func (sv *Saver) SaveOwnPayments(txs []chain.CheckedTx, height uint64) (saved int, err error) {
	if sv.lock.Acquire(sv.life) != nil {
		return 0, eventloop.ErrStopped
	}
	defer sv.lock.Release()
	for saved < len(txs) {
		var raw []byte
		var ids []chain.Hash
		end := saved
		for ; end < len(txs) && len(raw) < maxValue; end++ {
			if tx := txs[end]; !sv.saved[tx.ID()] && !slices.Contains(ids, tx.ID()) {
				raw, ids = appendSavedTx(raw, tx, true), append(ids, tx.ID())
			}
		}
		if err := sv.writePaymentSlot(raw, ids, height); err != nil {
			return saved, fmt.Errorf("the payment is in the mempool, but not on disk: %w", err)
		}
		saved = end
	}
	return saved, nil
}

// queueForSlots makes Run save own payments that no user is waiting for. The event loop cannot write slots itself,
// because the holder of sv.lock may be waiting for the loop.
func (sv *Saver) queueForSlots(txs []chain.CheckedTx) {
	sv.file.Lock()
	defer sv.file.Unlock()
	sv.unslotted = append(sv.unslotted, txs...)
	chansync.Signal(sv.slotNow)
}

// assignSlots writes the queued payments to slots. After a crash, the next start finds them in the mempool's file, and
// queues them again.
func (sv *Saver) assignSlots() {
	sv.file.Lock()
	txs := sv.unslotted
	sv.file.Unlock()
	if len(txs) == 0 {
		return
	}
	var height uint64
	if sv.cfg.Loop.Do(func(t eventloop.Turn) { height = t.Node().Best().Height }) != nil {
		return
	}
	saved, err := sv.SaveOwnPayments(txs, height)
	if err != nil && sv.life.Err() == nil {
		sv.cfg.Log.Warn("payments from disconnected blocks were not written to the database; the node tries again later", "err", err)
	}
	sv.file.Lock()
	defer sv.file.Unlock()
	sv.unslotted = slices.Clone(sv.unslotted[saved:])
}

// writePaymentSlot writes encoded payments to a free slot. height is that of the best chain.
func (sv *Saver) writePaymentSlot(raw []byte, ids []chain.Hash, height uint64) error {
	if len(ids) == 0 {
		return nil
	}
	i, err := sv.findFreePaymentSlot(height)
	if err != nil {
		return err
	}
	if err := sv.cfg.Store.Put(fmt.Sprintf(keyOwn, i), sealSaved(raw)); err != nil {
		return err
	}
	sv.fillSlot(i, slot{ids, height + reuseDepth})
	return nil
}

// fillSlot records the new content of slot i.
func (sv *Saver) fillSlot(i int, s slot) {
	if i == len(sv.slots) {
		sv.slots = append(sv.slots, slot{})
	}
	for _, id := range sv.slots[i].ids {
		delete(sv.saved, id)
	}
	sv.slots[i] = s
	for _, id := range s.ids {
		sv.saved[id] = true
	}
}

// slotTries is the number of slots that findFreePaymentSlot checks before it adds one.
const slotTries = 8

// findFreePaymentSlot returns a slot for a new value. It looks for a slot whose payments are all settled, but checks
// only a few unless no slot can be added. If it finds none, it returns a new slot. Only blocks settle payments, so it
// skips slots that are not due at the given height of the best chain.
func (sv *Saver) findFreePaymentSlot(height uint64) (int, error) {
	full, tries := len(sv.slots) >= sv.maxSlots, len(sv.slots)
	if !full {
		tries = min(tries, slotTries)
	}
	for range tries {
		sv.nextSlot = (sv.nextSlot + 1) % len(sv.slots)
		if height < sv.slots[sv.nextSlot].due {
			continue
		}
		state, err := sv.refreshSlotState(sv.nextSlot)
		if err != nil || state == slotSettled {
			return sv.nextSlot, err
		}
		sv.slots[sv.nextSlot].due = height + 1
	}
	if full {
		return 0, fmt.Errorf("the node already keeps %d submissions until they are %d blocks deep: "+
			"wait for further blocks, or submit payments in batches", sv.maxSlots, reuseDepth)
	}
	return len(sv.slots), nil
}

// clearSlotIfSettled checks the last slot that is still unchecked. If all payments in the slot are settled, it empties
// the slot, so that the node does not read them at the next start. It deletes the slot only if no other slot follows,
// because slots are numbered consecutively.
func (sv *Saver) clearSlotIfSettled() {
	sv.unchecked = min(sv.unchecked, len(sv.slots)) - 1
	i := sv.unchecked
	if i < 0 {
		return
	}
	s, err := sv.refreshSlotState(i)
	if err == nil && s == slotAbsent {
		if err = sv.resubmitSlot(i); err == nil {
			s, err = sv.refreshSlotState(i)
		}
	}
	last := i == len(sv.slots)-1
	if err != nil || s == slotNeeded || len(sv.slots[i].ids) == 0 && !last {
		return // ignore read errors, because they are reported when the data is needed
	}
	value := sealSaved(nil)
	if last {
		value = nil
	}
	if err := sv.cfg.Store.Put(fmt.Sprintf(keyOwn, i), value); err != nil {
		sv.cfg.Log.Warn("settled payments were not deleted from disk", "err", err)
		sv.unchecked = 0
		return
	}
	sv.fillSlot(i, slot{})
	if last {
		sv.slots = sv.slots[:i]
	}
}

// slotState says whether a slot contains payments that must stay on disk.
type slotState int

const (
	// no payment needs to stay on disk: each is deeply buried in the chain, or conflicts with a transaction that is
	slotSettled slotState = iota

	// some payments are neither in the chain nor in the mempool, but the node may accept them if they are submitted again
	slotAbsent

	slotNeeded // some payments are unconfirmed, or have so few confirmations that a reorganisation could undo them
)

// refreshSlotState returns the state of a slot, and makes the node forget the settled payments in it.
func (sv *Saver) refreshSlotState(i int) (slotState, error) {
	state := slotSettled
	for _, id := range slices.Backward(sv.slots[i].ids) { // children first
		one, err := sv.refreshPaymentState(id)
		if err != nil || one == slotNeeded {
			return slotNeeded, err
		}
		state = max(state, one)
	}
	return state, nil
}

// refreshPaymentState is like refreshSlotState, for a slot with only the given payment. A payment stays on disk as long
// as the node keeps one of its children, because the state of the child depends on it.
func (sv *Saver) refreshPaymentState(id chain.Hash) (slotState, error) {
	var pooled, kept, parent bool
	var best, reorgs uint64
	err := sv.cfg.Loop.Do(func(t eventloop.Turn) {
		n := t.Node()
		pooled, best, reorgs = n.Mempool().Has(id), n.Best().Height, n.ReorgStats().Count
		if _, kept = n.OwnTx(id); kept {
			parent = slices.ContainsFunc(n.OwnTxs(), func(tx chain.CheckedTx) bool {
				return slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool { return in.Prev.Tx == id })
			})
		}
	})
	if err != nil || pooled || parent {
		return slotNeeded, err
	}
	height, decided, err := sv.paymentDecisionHeight(id, kept)
	switch {
	case err != nil:
		return slotNeeded, err
	case decided && best >= height+reuseDepth:
		return sv.forgetPayment(id, reorgs)
	case decided, kept:
		return slotNeeded, nil
	}
	return slotAbsent, nil
}

// forgetPayment makes the node forget a payment that was settled after the given number of reorganisations. If another
// one has happened since, it may have disconnected the payment, so the slot is still needed.
func (sv *Saver) forgetPayment(id chain.Hash, reorgs uint64) (slotState, error) {
	state := slotNeeded
	err := sv.cfg.Loop.Do(func(t eventloop.Turn) {
		if t.Node().ReorgStats().Count == reorgs {
			t.Node().Forget(id)
			state = slotSettled
		}
	})
	return state, err
}

// paymentDecisionHeight returns the height at which the best chain contains a payment. If the node keeps the payment
// outside the mempool, it returns the height of a transaction that rules it out instead, or of a stale reward from
// which it descends. If there is neither, ok is false.
func (sv *Saver) paymentDecisionHeight(id chain.Hash, kept bool) (height uint64, ok bool, err error) {
	now, err := sv.cfg.Loop.Reader()
	if err != nil {
		return 0, false, err
	}
	defer now.Close()
	if !kept {
		return conflicts.ConfirmedAt(now, id)
	}
	return sv.exclusions.ExcludedAt(now, id)
}

// resubmitSlot submits the payments in a slot to the node again, in the same way as after a restart.
func (sv *Saver) resubmitSlot(i int) error {
	raw, _, err := sv.cfg.Store.Get(fmt.Sprintf(keyOwn, i))
	if err != nil {
		return err
	}
	list, _, err := sv.splitConfirmed(sv.decodeSavedTxsOrWarn(fmt.Sprintf(keyOwn, i), raw))
	if err != nil {
		return err
	}
	for _, k := range sv.filterValidSavedTxs(list) {
		sv.cfg.Resubmit(k.tx)
	}
	return nil
}

// LimitSlots lowers the number of database values for the user's payments, so that tests can reach it.
func (sv *Saver) LimitSlots(most int) {
	sv.lock <- struct{}{}
	defer sv.lock.Release()
	sv.maxSlots = most
}
