package eventloop

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"cairn/daemon/internal/chansync"
	"cairn/node"
	"cairn/node/finality"
	"cairn/p2p/netsync"
)

// ErrStopped is returned once the node is shutting down.
var ErrStopped = errors.New("the node is stopping")

// A Recorder writes commits to the history of a node.
type Recorder interface {
	Committed([]node.Step)
	HoldMoves()    // called when a long reorganisation begins
	ReleaseMoves() // called when it ends
}

// Config configures a Loop. All fields are required.
type Config struct {
	Store          Store
	Clock          func() time.Time
	CheckDiskSpace func() error          // returns an error if the disk is too full for a commit
	Closing        <-chan struct{}       // once closed, ends a long reorganisation, and a commit that waits for disk space
	Committed      func(began time.Time) // called after each commit
	Stored         func([]node.Step)     // called in the loop after each successful commit
	Fail           func(error)           // stops the node; called when a query could not read the store
	Record         Recorder
	Log            *slog.Logger
}

// Loop is the event loop. Its methods are safe for concurrent use, once Open has returned.
type Loop struct {
	cfg   Config
	life  context.Context
	disk  *freezableStore
	clock Clock
	steps steps

	node       *node.Node
	chain      chainView // of node
	player     node.Behaviour
	sync       *netsync.Machine
	gadget     *finality.Gadget
	checkpoint func(Turn)
	syncsLater bool // see Turn.SyncLater

	turns     chan func(View)
	looks     chan func(View)
	ended     chan struct{}
	afterStop sync.Mutex // held by the goroutine that accesses the state after the loop has ended

	moved chansync.Broadcast // notified when the best chain changes
}

// New returns a loop that stops when life ends. The cause is ErrStopped, unless the node has failed. The caller must
// call Open, and then Run.
func New(life context.Context, cfg Config) *Loop {
	return &Loop{
		cfg: cfg, life: life, disk: &freezableStore{Store: cfg.Store}, checkpoint: func(Turn) {},
		clock: Clock{clock: cfg.Clock, start: time.Now(), set: time.Duration(cfg.Clock().UnixMilli()) * time.Millisecond},
		turns: make(chan func(View), 256), looks: make(chan func(View), 256),
		ended: make(chan struct{}),
	}
}

// Run runs the functions that are sent to the event loop, until the node stops. It runs none afterwards, because a
// node that has failed must not make any more decisions.
func (l *Loop) Run() {
	defer close(l.ended)
	for {
		select {
		case <-l.life.Done():
			return
		case call := <-l.turns:
			if l.life.Err() != nil {
				return
			}
			l.runTimedCall(call)
			l.chain.endTurn()
		case look := <-l.looks:
			l.runTimedCall(look)
		}
	}
}

// runTimedCall runs a function in the event loop and records its duration.
func (l *Loop) runTimedCall(call func(View)) {
	began := time.Now()
	call(l.view())
	end := time.Now()
	l.steps.recordCall(end.Sub(began), end)
}

// serveReadsDuring calls a function in another goroutine, and returns its error. Until the function returns, the event
// loop continues with functions that only read. It must be called in the event loop, and the function must not
// access the node.
func (l *Loop) serveReadsDuring(work func() error) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	for {
		select {
		case err := <-done:
			return err
		case look := <-l.looks:
			look(l.view())
		}
	}
}

// Clock returns the node's clock.
func (l *Loop) Clock() *Clock { return &l.clock }

// view reads the clock for the next function.
func (l *Loop) view() View {
	now := l.clock.Now()
	if l.node != nil { // node.New can already begin a long reorganisation
		l.node.ClockBehind(l.clock.LeadOverWallClock())
	}
	return View{l, now}
}

// Look runs f in the loop, even during a commit or a long reorganisation, and waits until it has returned. An error
// means that the node has stopped. Either f has not run and never will, or a read of the store has failed, and the
// caller must discard what f has found.
func (l *Loop) Look(f func(View)) error { return l.LookContext(l.life, f) }

// LookContext is like Look, but returns the cause of ctx if that ends before f has started.
func (l *Loop) LookContext(ctx context.Context, f func(View)) error {
	return l.enqueueAndWait(ctx, l.looks, f)
}

// Read is like Look, and returns the result of f.
func Read[T any](l *Loop, f func(View) T) (result T, err error) {
	err = l.Look(func(v View) { result = f(v) })
	return result, err
}

// Do is like Look, but waits for a running commit or long reorganisation, so that f may write.
func (l *Loop) Do(f func(Turn)) error { return l.DoContext(l.life, f) }

// DoContext is like Do, but returns the cause of ctx if that ends before f has started.
func (l *Loop) DoContext(ctx context.Context, f func(Turn)) error {
	return l.enqueueAndWait(ctx, l.turns, func(v View) { f(Turn{v}) })
}

// LookAfterStop waits until Run has returned, and then calls f.
func (l *Loop) LookAfterStop(f func(View)) {
	<-l.ended
	l.afterStop.Lock()
	defer l.afterStop.Unlock()
	f(l.view())
}

// DoAfterStop is like LookAfterStop. It skips f if the state is incomplete, because the node has failed or was stopped
// during a long reorganisation.
func (l *Loop) DoAfterStop(f func(Turn)) {
	l.LookAfterStop(func(v View) {
		if errors.Is(context.Cause(l.life), ErrStopped) && !l.disk.isFrozen() {
			f(Turn{v})
		}
	})
}

func (l *Loop) enqueueAndWait(ctx context.Context, line chan<- func(View), f func(View)) (err error) {
	// set by the event loop when it starts f, or by the caller when it gives up, whichever happens first
	var taken atomic.Bool
	var failure error // may be read once done is closed
	done := make(chan struct{})
	call := func(v View) {
		if !taken.Swap(true) {
			defer close(done)
			f(v)
			failure = l.stopIfReadFailed()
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
		return failure
	case <-l.ended:
		err = ErrStopped
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if !taken.Swap(true) {
		return err
	}
	<-done // f has already started
	return failure
}

// stopIfReadFailed returns the result of node.Node.Err, and stops the node if that is an error.
func (l *Loop) stopIfReadFailed() error {
	if l.node == nil {
		return nil
	}
	err := l.node.Err()
	if err != nil && l.life.Err() == nil {
		l.cfg.Fail(err)
	}
	return err
}

// Moved returns a channel that is closed when the best chain changes. To miss no change, call Moved before reading
// the chain.
func (l *Loop) Moved() <-chan struct{} { return l.moved.Next() }

// WakeWaiters closes the channel that Moved has returned.
func (l *Loop) WakeWaiters() { l.moved.Notify() }
