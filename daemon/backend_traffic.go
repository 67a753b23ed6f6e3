package daemon

import (
	"math"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/rpc"
	"cairn/store"
)

// maxOwnSearch is the number of the newest payments among which limitedTimeline searches for the user's own. It bounds
// the time that the call takes in the event loop.
const maxOwnSearch = 4096

// limitedTimeline is Timeline for a limited number of transactions.
func (nb nodeBackend) limitedTimeline(cursor string, most int) (rpc.Timeline, error) {
	t, err := nb.timelineSince(cursor, false)
	if err != nil {
		return t, err
	}
	nb.markOwnTxs(t.Txs[max(0, len(t.Txs)-maxOwnSearch):])
	kept := newestAndOwn(t.Txs, most)
	t.Omitted += len(t.Txs) - len(kept)
	t.Txs, t.Conflicts = kept, t.Conflicts[max(0, len(t.Conflicts)-most):]
	traffic, err := nb.traffic()
	t.Traffic = &traffic
	if t.Whole && t.Omitted == 0 { // otherwise newer payments fill the list
		t.Earlier = newestAndOwn(append(nb.earlierTxs(t.Blocks), nb.restoredTxs(t.Txs)...), most)
		t.Undone = newestAndOwn(nb.undoneTxs(&t), most)
		nb.backdateTxs(t.Earlier, t.Undone)
	}
	return t, err
}

// backdateTxs lowers the time of each payment to the timestamp of the first block on any branch that contains it. That
// is the best estimate of its arrival, which is not stored. If the store cannot be read, the times stay as they are.
func (nb nodeBackend) backdateTxs(lists ...[]rpc.TimelineTx) {
	now, err := nb.d.cfg.Store.Reader()
	if err != nil {
		return
	}
	defer now.Close()
	for _, txs := range lists {
		for i := range txs {
			txs[i].Seen = min(txs[i].Seen, firstBlockTime(now, txs[i].ID))
		}
	}
}

// firstBlockTime returns the lowest timestamp of the readable blocks that contain a payment, in milliseconds, or
// math.MaxInt64 if there are none.
func firstBlockTime(now *store.Reader, tx chain.Hash) int64 {
	first := int64(math.MaxInt64)
	blocks, _ := now.TxBlocks(tx)
	for _, id := range blocks {
		if e, err := now.Entry(id); err == nil {
			first = min(first, int64(e.Header.Time)*1000)
		}
	}
	return first
}

// earlierTxs returns the newest payments in those of the blocks that were stored before the node started, and are on
// the best chain. It skips blocks that cannot be read, so that the screens of a damaged node still open.
func (nb nodeBackend) earlierTxs(blocks []rpc.TimelineBlock) (txs []rpc.TimelineTx) {
	now, err := nb.d.cfg.Store.Reader()
	if err != nil {
		return nil
	}
	defer now.Close()
	var bodies []*chain.Tx
	for _, b := range slices.Backward(blocks) {
		if b.Seen != 0 || len(txs) >= maxOwnSearch {
			continue
		}
		seen := min(int64(b.Time)*1000, int64(nb.d.loadedAt)) // blocks that are mined in a burst have future times
		for _, tx := range slices.Backward(confirmedTxs(now, b)) {
			txs, bodies = append(txs, rpc.TimelineTx{ID: tx.ID(), Seen: seen}), append(bodies, tx.Tx())
		}
	}
	nb.d.timeline.MarkOwn(nb.AddressLabels(), txs, bodies)
	slices.Reverse(txs)
	return txs
}

// restoredTxs returns payments that wait in the mempool, but are not among the arrivals since the start.
func (nb nodeBackend) restoredTxs(arrivals []rpc.TimelineTx) []rpc.TimelineTx {
	arrived := map[chain.Hash]bool{}
	for _, tx := range arrivals {
		arrived[tx.ID] = true
	}
	txs := query(nb.backend, func(v eventloop.View) (list []rpc.TimelineTx) {
		for id := range v.Pool().AllIDs() {
			if len(list) == maxOwnSearch {
				break
			}
			if !arrived[id] {
				list = append(list, rpc.TimelineTx{ID: id, Seen: int64(nb.d.loadedAt)})
			}
		}
		return list
	})
	nb.markOwnTxs(txs)
	return txs
}

// undoneTxs returns the payments that were undone within the blocks of a timeline before the node started, and that the
// timeline does not list yet. They are ordered by their reorganisations, oldest first.
func (nb nodeBackend) undoneTxs(t *rpc.Timeline) (txs []rpc.TimelineTx) {
	lowest := uint64(math.MaxUint64)
	for _, b := range t.Blocks {
		lowest = min(lowest, b.Height)
	}
	listed := map[chain.Hash]bool{}
	for _, tx := range slices.Concat(t.Earlier, t.Txs) {
		listed[tx.ID] = true
	}
	for _, r := range slices.Backward(nb.ReorgRecords()) {
		if r.At > int64(nb.d.loadedAt) || max(r.From.Height, r.To.Height) < lowest {
			continue
		}
		for _, fate := range r.Txs {
			if !listed[fate.ID] {
				listed[fate.ID] = true
				txs = append(txs, rpc.TimelineTx{ID: fate.ID, Seen: r.At})
			}
		}
	}
	return txs
}

// confirmedTxs returns the payments of a block, or none if it is not on the best chain or cannot be read.
func confirmedTxs(now *store.Reader, b rpc.TimelineBlock) []chain.CheckedTx {
	if id, err := now.At(b.Height); err != nil || id != b.ID {
		return nil
	}
	body, err := now.Body(b.ID)
	if err != nil {
		return nil
	}
	return body.Txs()
}

// newestAndOwn returns the given number of the last payments, preceded by as many earlier ones of the user.
func newestAndOwn(txs []rpc.TimelineTx, most int) []rpc.TimelineTx {
	older := max(0, len(txs)-most)
	own := slices.DeleteFunc(slices.Clone(txs[:older]), func(tx rpc.TimelineTx) bool { return !tx.Own })
	return slices.Concat(own[max(0, len(own)-most):], txs[older:])
}

// markOwnTxs marks the payments from or to the user's wallet, among those that the mempool remembers.
func (nb nodeBackend) markOwnTxs(txs []rpc.TimelineTx) {
	if len(txs) == 0 {
		return
	}
	bodies := query(nb.backend, func(v eventloop.View) (list []*chain.Tx) {
		for _, tx := range txs {
			list = append(list, conflicts.Recall(v, tx.ID))
		}
		return list
	})
	nb.d.timeline.MarkOwn(nb.AddressLabels(), txs, bodies)
}

// traffic counts the payments by how far they have come.
func (nb nodeBackend) traffic() (t rpc.Traffic, err error) {
	now, err := nb.d.cfg.Store.Reader()
	if err != nil {
		return t, err
	}
	defer now.Close()
	tip, err := now.Tip()
	if err != nil {
		return t, err
	}
	var deep uint64
	err = nb.d.census.Look(func(v eventloop.View) {
		nb.d.timeline.RecordTip(v.Now(), v.Chain(), tip.State.ID)
		t.Waiting, deep = v.Pool().Len(), nb.d.confirmedHeight(v, tip.State)
	})
	if err != nil {
		return t, err
	}
	t.Confirmed, t.Confirming, err = nb.d.timeline.CountPayments(now, tip.State, deep)
	return t, err
}

// confirmedHeight returns the height of the last block below a tip that has the usual depth on all counted nodes, or 0
// if there is none.
func (d *Daemon) confirmedHeight(v eventloop.View, tip chain.State) uint64 {
	shared, lowestTip := tip.Height, tip.Height
	known := map[chain.Hash]uint64{}
	for _, m := range d.census.In(v).Members(v.Now()) {
		if !m.Counted {
			continue
		}
		shared = min(shared, max(m.Fork.SharedHeight, converge.SharedHeight(v.Chain(), tip, m.Tip, known)))
		if e, ok := v.Chain().Entry(m.Tip); ok { // the claim's height may be false
			m.Height = e.State.Height
		}
		lowestTip = min(lowestTip, m.Height)
	}
	if before, isolated := d.viewpoint(v, tip).SharedBeforeIsolation(); isolated {
		lowestTip = min(lowestTip, before)
	}
	if lowestTip < verdict.UsualDepth {
		return 0
	}
	return min(shared, lowestTip+1-verdict.UsualDepth)
}
