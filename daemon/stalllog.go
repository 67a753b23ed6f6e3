package daemon

import (
	"log/slog"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/daemon/internal/eventloop"
	"cairn/rpc"
)

// stallLookEvery is the time between two looks for a stall.
const stallLookEvery = 10 * time.Second

// watchStalls looks for what `cairn status` shows as "held up", until the node stops. It has a goroutine of its own,
// because the diagnosis may wait for the disk and for other nodes.
func (d *Daemon) watchStalls(l *stallLog) {
	t := time.NewTicker(stallLookEvery)
	defer t.Stop()
	for {
		select {
		case <-d.closing:
			return
		case <-d.life.Done():
			return
		case <-t.C:
		}
		if cause, err := d.findStall(); err == nil { // a failed look does not end a stall
			l.observe(time.Now(), cause)
		}
	}
}

func (d *Daemon) findStall() (*stall.Cause, error) {
	tip, err := eventloop.Read(d.loop, func(v eventloop.View) chain.Hash { return v.Chain().Best().ID })
	if err != nil {
		return nil, err
	}
	cause, _, err := rpc.Diagnose(nodeBackend{backend{d: d}}, tip)
	return cause, err
}

// stallLog logs when a stall begins, changes its cause, and ends. It waits until two looks agree, so that it ignores
// what lasts only a moment.
type stallLog struct {
	log    *slog.Logger
	logged atomic.Pointer[stall.Cause] // nil unless the node is held up; any goroutine may read it

	last  *stall.Cause // result of the last look
	since time.Time    // when the stall was first logged, with whatever cause
}

// observe takes the result of a look, which is nil if the node is not held up.
func (l *stallLog) observe(now time.Time, cause *stall.Cause) {
	logged := l.logged.Load()
	isSteady := cause.Same(l.last)
	l.last = cause
	if !isSteady || cause.Same(logged) {
		return
	}
	l.logged.Store(cause)
	if logged == nil {
		l.since = now
	}
	switch {
	case cause == nil:
		l.log.Info("no longer held up", "after", now.Sub(l.since).Round(time.Second).String())
	case cause.IsFault():
		l.log.Warn("held up", "code", cause.Code, "why", cause.Text)
	default:
		l.log.Info("held up", "code", cause.Code)
	}
}
