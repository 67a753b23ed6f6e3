package daemon

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"cairn/chain"
)

// held returns a loop that is busy until it is released.
func held(t *testing.T, ctx context.Context) (l *loop, let func()) {
	t.Helper()
	l = newLoop(time.Now)
	go l.run(ctx)
	busy, free := make(chan struct{}), make(chan struct{})
	go func() {
		_ = l.callAndWait(context.Background(), func(chain.Time) {
			close(busy)
			<-free
		})
	}()
	<-busy
	return l, func() { close(free) }
}

func TestEventLoopSkipsCancelledCall(t *testing.T) {
	life, end := context.WithCancel(context.Background())
	l, let := held(t, life)
	impatient, leave := context.WithCancelCause(context.Background())
	why := errors.New("no time")
	leave(why)
	if err := l.callAndWait(impatient, func(chain.Time) { t.Error("the cancelled call ran") }); !errors.Is(err, why) {
		t.Errorf("got error %v, want %v", err, why)
	}
	let()
	if err := l.callAndWait(context.Background(), func(chain.Time) {}); err != nil {
		t.Fatal(err) // all calls queued before this one have run
	}
	end()
	<-l.ended
}

func TestQueuedCallsFailWhenEventLoopStops(t *testing.T) {
	life, end := context.WithCancel(context.Background())
	l, let := held(t, life)
	var all sync.WaitGroup
	for range 400 { // more than the queue can hold
		all.Go(func() {
			err := l.callAndWait(context.Background(), func(chain.Time) { t.Error("a stopped loop ran a call") })
			if !errors.Is(err, ErrStopped) {
				t.Errorf("got error %v, want %v", err, ErrStopped)
			}
		})
	}
	end()
	let()
	all.Wait()
	<-l.ended
}
