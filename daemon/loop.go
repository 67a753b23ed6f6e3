package daemon

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/daemon/recorder"
	"cairn/netsync"
	"cairn/node"
	"cairn/store"
)

// ErrStopped is returned once the node is shutting down.
var ErrStopped = errors.New("the node is stopping")

// loop is the event loop. Its goroutine owns the node, and runs the functions that other goroutines send to it.
type loop struct {
	// processes messages from peers, the miner and users; either the node itself, or a wrapper that simulates Byzantine
	// behaviour
	player node.Behaviour

	node *node.Node       // accessed only in the event loop
	sync *netsync.Machine // runs the sync protocol with the peers; accessed only in the event loop

	calls chan func(now chain.Time)
	looks chan func(now chain.Time) // functions that only read the node's state, and can therefore run even during a commit
	ended chan struct{}
	time  monotonicClock
	steps steps

	mu    sync.Mutex
	moved chan struct{} // closed when the best chain changes, and then replaced
}

// newLoop returns a loop without a node. The caller must set the node before it calls run.
func newLoop(clock func() time.Time) *loop {
	return &loop{
		time:  monotonicClock{clock: clock, start: time.Now(), set: time.Duration(clock().UnixMilli()) * time.Millisecond},
		calls: make(chan func(chain.Time), 256), looks: make(chan func(chain.Time), 256),
		ended: make(chan struct{}), moved: make(chan struct{}),
	}
}

// run runs the functions that are sent to the event loop, until ctx ends. It runs none afterwards, because a node
// that has failed must not make any more decisions.
func (l *loop) run(ctx context.Context) {
	defer close(l.ended)
	for {
		select {
		case <-ctx.Done():
			return
		case call := <-l.calls:
			if ctx.Err() != nil {
				return
			}
			l.runTimedCall(call)
		case look := <-l.looks:
			l.runTimedCall(look)
		}
	}
}

// runTimedCall runs a function in the event loop and records its duration.
func (l *loop) runTimedCall(call func(chain.Time)) {
	began := time.Now()
	call(l.now())
	end := time.Now()
	l.steps.recordCall(end.Sub(began), end)
}

// serveReadsDuring calls a function in another goroutine, and returns its error. Until the function returns, the event
// loop continues with functions that only read. It must be called in the event loop, and the function must not
// access the node.
func (l *loop) serveReadsDuring(work func() error) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	for {
		select {
		case err := <-done:
			return err
		case look := <-l.looks:
			look(l.now())
		}
	}
}

// loopStore is the node's store. While a commit waits for the disk, the event loop still runs functions that only
// read. They then read the state before the commit, which is consistent with the node's state in memory. During
// a long reorganisation, they read the state before its first commit; see longreorg.go.
type loopStore struct {
	chainReader // reads from the disk or, during a commit, from a snapshot taken before it; owned by the event loop
	disk        *freezableStore
	loop        *loop
	room        func() error    // returns an error if the disk is too full for a commit
	closes      <-chan struct{} // closed when the node is shutting down
	record      *recorder.Recorder
	log         *slog.Logger
	saveMempool func()
}

// A chainReader provides the read operations of node.Store.
type chainReader interface {
	Tip() (node.Entry, error)
	Entry(chain.Hash) (node.Entry, error)
	At(height uint64) (chain.Hash, error)
	Recent(n int) ([]node.Entry, error)
	Body(chain.Hash) (chain.CheckedBlock, error)
	Diff(chain.CheckedBlock) (chain.Diff, error)
	Coins([]chain.OutPoint) ([]*chain.Coin, error)
}

// Commit writes the steps, and returns once they are on disk.
func (s *loopStore) Commit(steps ...node.Step) error {
	if err := s.write(func() error { return s.disk.Commit(steps...) }); err != nil {
		return err
	}
	s.record.Committed(steps)
	return nil
}

// write calls a function that writes to the disk, and runs the functions that only read in the meantime.
func (s *loopStore) write(f func() error) error {
	return s.withSnapshot(func() error {
		return s.loop.serveReadsDuring(func() error { return s.writeWhenDiskHasRoom(f) })
	})
}

// withSnapshot calls f. Until f returns, the node reads the state that other readers of the store see now.
func (s *loopStore) withSnapshot(f func() error) error {
	before, err := s.disk.Reader()
	if err != nil {
		return err
	}
	s.chainReader = before
	defer func() {
		s.chainReader = s.disk
		before.Close()
	}()
	return f()
}

// writeWhenDiskHasRoom calls write. If the disk is too full, it waits until there is enough space, and then tries
// again. During that time, the event loop only runs functions that read.
func (s *loopStore) writeWhenDiskHasRoom(write func() error) error {
	retry := time.NewTicker(time.Second)
	defer retry.Stop()
	for {
		err := write()
		if _, full := errors.AsType[*store.FullError](err); !full {
			return err
		}
		s.log.Warn("the node waits for free disk space, and continues when there is enough", "err", err)
		for err != nil {
			select {
			case <-s.closes:
				return ErrStopped
			case <-retry.C:
				err = s.room()
			}
		}
	}
}

// now returns the node's time.
func (l *loop) now() chain.Time {
	now := l.time.now(time.Now())
	if l.node != nil {
		l.node.ClockBehind(l.time.leadOverWallClock())
	}
	return now
}

// callAndWait runs f in the event loop and waits until f has returned. An error means that f has not run and never
// will. The error is ErrStopped or, if ctx ended before f started, the cause of ctx.
func (l *loop) callAndWait(ctx context.Context, f func(now chain.Time)) error {
	return l.enqueueAndWait(ctx, l.calls, f)
}

// read runs f in the event loop and returns its result. If the node has stopped, read returns the zero value. f must
// not change the node's state.
func read[T any](d *Daemon, f func(*node.Node) T) (result T) {
	_ = d.loop.callReadOnly(d.life, func(chain.Time) { result = f(d.loop.node) })
	return result
}

// callReadOnly runs f in the event loop and waits until f has returned. Unlike callAndWait, it does not wait for a
// commit to finish. f must not change the node's state.
func (l *loop) callReadOnly(ctx context.Context, f func(now chain.Time)) error {
	return l.enqueueAndWait(ctx, l.looks, f)
}

func (l *loop) enqueueAndWait(ctx context.Context, line chan<- func(chain.Time), f func(now chain.Time)) (err error) {
	// set by the event loop when it starts f, or by the caller when it gives up, whichever happens first
	var taken atomic.Bool
	done := make(chan struct{})
	call := func(now chain.Time) {
		if !taken.Swap(true) {
			defer close(done)
			f(now)
		}
	}
	select {
	case line <- call:
	case <-l.ended:
		return ErrStopped
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	select {
	case <-done:
		return nil
	case <-l.ended:
		err = ErrStopped
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if !taken.Swap(true) {
		return err
	}
	<-done // f has already started
	return nil
}

// Moved returns a channel that is closed when the best chain changes. To miss no change, call Moved before reading
// the chain.
func (l *loop) Moved() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.moved
}

func (l *loop) wakeWaiters() {
	l.mu.Lock()
	defer l.mu.Unlock()
	close(l.moved)
	l.moved = make(chan struct{})
}
