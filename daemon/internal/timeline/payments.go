package timeline

import (
	"cairn/chain"
	"cairn/mempool"
	"cairn/rpc"
)

// queueTxs adds payments to a queue. They are recorded once the oldest payment in the queue has waited for noteWait, or
// earlier if they are needed. During an initial sync, this saves work, because most of the queued payments are
// discarded before they are recorded (see dropOldTxs).
func (c *Timeline) queueTxs(ids []chain.Hash, now chain.Time) {
	if len(c.aside) > 0 && now-c.aside[0].seen > noteWait {
		c.recordQueuedTxs()
	}
	if len(ids) == 0 {
		return
	}
	c.aside = append(c.aside, txRecords{ids, now})
	if c.waiting += len(ids); c.waiting >= 2*keptTxs {
		c.dropOldTxs()
	}
}

// dropOldTxs frees memory during an initial sync. It discards all recorded payments, and the oldest queued ones. At
// least keptTxs payments remain in the queue.
func (c *Timeline) dropOldTxs() {
	first := c.txs.nextSeq()
	for c.waiting-len(c.aside[0].ids) >= keptTxs {
		first += uint64(len(c.aside[0].ids))
		c.waiting -= len(c.aside[0].ids)
		c.aside = c.aside[1:]
	}
	c.txs.list, c.txs.first = nil, first
	clear(c.seen)
}

// recordQueuedTxs records the queued payments. The caller must hold mu.
func (c *Timeline) recordQueuedTxs() {
	for _, some := range c.aside {
		for _, id := range some.ids {
			c.recordTxArrival(id, some.seen)
		}
	}
	c.aside, c.waiting = nil, 0
}

// TxArrival returns when a payment arrived. If that was not recorded, known is false.
func (c *Timeline) TxArrival(id chain.Hash) (at chain.Time, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.txArrivalTime(id)
}

// txArrivalTime is TxArrival for a caller that holds mu.
func (c *Timeline) txArrivalTime(id chain.Hash) (at chain.Time, known bool) {
	c.recordQueuedTxs()
	at = c.seen[id]
	return at, at != 0
}

func (c *Timeline) recordTxArrival(id chain.Hash, now chain.Time) {
	if _, known := c.seen[id]; known {
		return
	}
	c.seen[id] = now
	if gone, full := c.txs.add(txRecord{id, now}); full {
		delete(c.seen, gone.ID)
	}
}

// RecordPaymentArrivals records the payments that the given events contain. Their arrival time must be the time at
// which the events were collected. With a later time, a block could seem to have arrived before its payments.
func (c *Timeline) RecordPaymentArrivals(now chain.Time, events []rpc.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range events {
		if tx, ok := e.Value.(rpc.TxEvent); ok {
			c.recordTxEvent(tx, now)
			c.recordConflict(tx)
		}
	}
}

// recordTxEvent records the payment of an event. Unless the event adds it to the mempool for the first time, the node
// has had it before, so its arrival time is either recorded or unknown.
func (c *Timeline) recordTxEvent(e rpc.TxEvent, now chain.Time) {
	if e.Reason == string(mempool.Added) {
		c.queueTxs([]chain.Hash{e.ID}, now)
		return
	}
	if _, known := c.txArrivalTime(e.ID); !known {
		c.recordTxArrival(e.ID, now) // so that watchers learn of it
		c.seen[e.ID] = 0
	}
}

// recordConflict records that a payment has lost to another one, if the event says so. It omits the payment's
// descendants, whose events follow and name the same winner.
func (c *Timeline) recordConflict(e rpc.TxEvent) {
	if e.By == nil {
		return
	}
	if list := c.conflicts.list; len(list) > 0 && list[len(list)-1].By == *e.By {
		return
	}
	c.conflicts.add(rpc.TimelineConflict{ID: e.ID, By: *e.By})
}
