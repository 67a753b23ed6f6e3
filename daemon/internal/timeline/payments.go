package timeline

import (
	"cairn/chain"
	"cairn/node/mempool"
	"cairn/rpc"
)

// queueTxs adds payments to a queue. They are recorded once the oldest payment in the queue has waited for noteWait, or
// earlier if they are needed. During an initial sync, this saves work, because most of the queued payments are
// discarded before they are recorded (see dropOldTxs).
func (tl *Timeline) queueTxs(ids []chain.Hash, now chain.Time) {
	if len(tl.aside) > 0 && now-tl.aside[0].seen > noteWait {
		tl.recordQueuedTxs()
	}
	if len(ids) == 0 {
		return
	}
	tl.aside = append(tl.aside, txRecords{ids, now})
	if tl.waiting += len(ids); tl.waiting >= 2*keptTxs {
		tl.dropOldTxs()
	}
}

// dropOldTxs frees memory during an initial sync. It discards all recorded payments, and the oldest queued ones. At
// least keptTxs payments remain in the queue.
func (tl *Timeline) dropOldTxs() {
	first := tl.txs.nextSeq()
	for tl.waiting-len(tl.aside[0].ids) >= keptTxs {
		first += uint64(len(tl.aside[0].ids))
		tl.waiting -= len(tl.aside[0].ids)
		tl.aside = tl.aside[1:]
	}
	tl.txs.list, tl.txs.first = nil, first
	clear(tl.seen)
}

// recordQueuedTxs records the queued payments. The caller must hold mu.
func (tl *Timeline) recordQueuedTxs() {
	for _, some := range tl.aside {
		for _, id := range some.ids {
			tl.recordTxArrival(id, some.seen)
		}
	}
	tl.aside, tl.waiting = nil, 0
}

// TxArrival returns when a payment arrived. If that was not recorded, known is false.
func (tl *Timeline) TxArrival(id chain.Hash) (at chain.Time, known bool) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	return tl.txArrivalTime(id)
}

// txArrivalTime is TxArrival for a caller that holds mu.
func (tl *Timeline) txArrivalTime(id chain.Hash) (at chain.Time, known bool) {
	tl.recordQueuedTxs()
	at = tl.seen[id]
	return at, at != 0
}

func (tl *Timeline) recordTxArrival(id chain.Hash, now chain.Time) {
	if _, known := tl.seen[id]; known {
		return
	}
	tl.seen[id] = now
	if gone, full := tl.txs.add(txRecord{id, now}); full {
		delete(tl.seen, gone.ID)
	}
}

// RecordPaymentArrivals records the payments that the given events contain. Their arrival time must be the time at
// which the events were collected. With a later time, a block could seem to have arrived before its payments.
func (tl *Timeline) RecordPaymentArrivals(now chain.Time, events []rpc.Event) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	for _, e := range events {
		if tx, ok := e.Value.(rpc.TxEvent); ok {
			tl.recordTxEvent(tx, now)
			tl.recordConflict(tx)
		}
	}
}

// recordTxEvent records the payment of an event. Unless the event adds it to the mempool for the first time, the node
// has had it before, so its arrival time is either recorded or unknown.
func (tl *Timeline) recordTxEvent(e rpc.TxEvent, now chain.Time) {
	if e.Reason == string(mempool.Added) {
		tl.queueTxs([]chain.Hash{e.ID}, now)
		return
	}
	if _, known := tl.txArrivalTime(e.ID); !known {
		tl.recordTxArrival(e.ID, now) // so that watchers learn of it
		tl.seen[e.ID] = 0
	}
}

// recordConflict records that a payment has lost to another one, if the event says so. It omits the payment's
// descendants, whose events follow and name the same winner.
func (tl *Timeline) recordConflict(e rpc.TxEvent) {
	if e.By == nil {
		return
	}
	if list := tl.conflicts.list; len(list) > 0 && list[len(list)-1].By == *e.By {
		return
	}
	tl.conflicts.add(rpc.TimelineConflict{ID: e.ID, By: *e.By})
}
