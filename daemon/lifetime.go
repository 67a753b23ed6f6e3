package daemon

import (
	"context"
	"sync"
	"time"
)

// lifetime starts a daemon's goroutines, and ends them.
type lifetime struct {
	start   time.Time
	life    context.Context // ends when the event loop must stop
	cancel  context.CancelCauseFunc
	all     sync.WaitGroup
	closing chan struct{} // closed when the shutdown begins, which is before life ends

	mu     sync.Mutex
	closed bool // whether closing is closed, after which no goroutine may be started; guarded by mu
}

func newLifetime() *lifetime {
	l := &lifetime{start: time.Now(), closing: make(chan struct{})}
	l.life, l.cancel = context.WithCancelCause(context.Background())
	return l
}

// spawn starts f in a goroutine, unless the daemon is closing.
func (l *lifetime) spawn(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.closed {
		l.all.Go(f)
	}
}

// beginClose ends a long reorganisation, and a commit that waits for disk space, so that they do not delay the
// shutdown.
func (l *lifetime) beginClose() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.closed {
		l.closed = true
		close(l.closing)
	}
}

// contextUntilStop returns a context that ends when ctx ends or the node stops.
func (l *lifetime) contextUntilStop(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(l.life, func() { cancel(ErrStopped) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}
