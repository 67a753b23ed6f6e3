package daemon

import (
	"time"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/reorglog"
	"cairn/rpc"
)

const newsDelay = 20 * time.Millisecond // how long to wait for further events, so that they are published together

// publishEvents sends the node's events to all clients of /events, and to the parts that record them.
func (d *Daemon) publishEvents() {
	defer d.loop.DoAfterStop(func(t eventloop.Turn) { d.reorgs.Write(d.reorgs.Collect(t)) }) // those of the last newsDelay
	for chansync.Await(d.life, d.eventsPending, newsDelay) {
		var list []rpc.Event
		var more bool
		var at chain.Time
		var batch reorglog.Batch
		updateCensus := d.census.PrepareUpdate()
		err := d.loop.Do(func(t eventloop.Turn) {
			at, batch = t.Now(), d.reorgs.Collect(t)
			claims := updateCensus(t.View())
			list, more = d.events.Next(t, batch.Reorgs, claims)
			d.timeline.RecordChanges(at, t.Chain(), claims, d.census.In(t.View()).Counted())
		})
		if err != nil {
			return
		}
		d.timeline.RecordPaymentArrivals(at, list)
		d.reorgs.Write(batch)
		d.metrics.CountEvents(list)
		d.feed.Tell(list...)
		if more {
			chansync.Signal(d.eventsPending)
		}
	}
}
