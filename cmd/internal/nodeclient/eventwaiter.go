package nodeclient

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

const (
	followRetry = 3 * time.Second // time between two attempts to subscribe to a node's events
	// eventGap is the time between an event and the next query, so that a burst of events causes only one query.
	eventGap = 100 * time.Millisecond
)

// EventWaiter waits until one of several nodes reports an event. With it, the caller need not poll the nodes so
// often. A nil EventWaiter receives no events, and waits only for the polling interval.
type EventWaiter struct {
	news      chan struct{} // receives a value for each event; has a buffer of one, so that several events wake the caller only once
	nodes     int32
	following atomic.Int32 // number of nodes that are currently sending their events
}

// WaitForEvents subscribes to the events of the given nodes. To unsubscribe, call the returned function.
func WaitForEvents(ctx context.Context, nodes ...func() (*rpc.Client, error)) (b *EventWaiter, down func()) {
	ctx, stop := context.WithCancel(ctx)
	b = &EventWaiter{news: make(chan struct{}, 1), nodes: int32(len(nodes))}
	var all sync.WaitGroup
	for _, dial := range nodes {
		all.Go(func() { b.followNodeEvents(ctx, dial) })
	}
	return b, func() {
		stop()
		all.Wait()
	}
}

// followNodeEvents follows the events of one node. Whenever the connection is lost, it subscribes again. It
// ignores errors, because the caller still polls a node whose events cannot be received.
func (w *EventWaiter) followNodeEvents(ctx context.Context, dial func() (*rpc.Client, error)) {
	for ok := true; ok; ok = cmdutil.Sleep(ctx, followRetry) {
		node, err := dial()
		if err != nil {
			continue
		}
		greeted := false
		_ = node.FollowLatest(ctx, eventGap, func(rpc.StreamEvent) {
			if !greeted {
				greeted = true
				w.following.Add(1)
			}
			w.notify()
		})
		if greeted {
			w.following.Add(-1)
			w.notify() // wake the caller, so that it notices if the node has stopped
		}
	}
}

func (w *EventWaiter) notify() {
	select {
	case w.news <- struct{}{}:
	default:
	}
}

// Wait waits for the next event, but no longer than the polling interval. There are two such intervals: the second,
// longer one applies while all nodes are sending their events, and the first one at other times. If ctx ends first,
// Wait returns false.
func (w *EventWaiter) Wait(ctx context.Context, often, seldom time.Duration) bool {
	if w == nil {
		return cmdutil.Sleep(ctx, often)
	}
	if w.following.Load() == w.nodes {
		often = seldom
	}
	select {
	case <-ctx.Done():
		return false
	case <-time.After(often):
		return true
	case <-w.news:
		return cmdutil.Sleep(ctx, eventGap)
	}
}
