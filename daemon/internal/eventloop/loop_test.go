package eventloop

import (
	"context"
	"errors"
	"reflect"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/store"
)

// held returns a loop that is busy until it is released.
func held(t *testing.T, ctx context.Context) (l *Loop, let func()) {
	t.Helper()
	l = New(ctx, Config{Clock: time.Now})
	go l.Run()
	busy, free := make(chan struct{}), make(chan struct{})
	go func() {
		_ = l.DoContext(context.Background(), func(Turn) {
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
	if err := l.DoContext(impatient, func(Turn) { t.Error("the cancelled call ran") }); !errors.Is(err, why) {
		t.Errorf("got error %v, want %v", err, why)
	}
	let()
	if err := l.DoContext(context.Background(), func(Turn) {}); err != nil {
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
			err := l.DoContext(context.Background(), func(Turn) { t.Error("a stopped loop ran a call") })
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

// Each of these methods does harm during a commit or a long reorganisation.
func TestViewLacksTheMethodsThatNeedATurn(t *testing.T) {
	view, turn := reachableMethods(reflect.TypeFor[View]()), reachableMethods(reflect.TypeFor[Turn]())
	for _, name := range []string{"Since", "Resume", "Template", "OwnTxs", "Awaits", "Forget", "Mempool", "Run", "Do", "Tick"} {
		if view[name] || !turn[name] {
			t.Errorf("a View reaches %s: %v; a Turn: %v", name, view[name], turn[name])
		}
	}
}

// reachableMethods returns the names of the methods of all values that the methods of a type return.
func reachableMethods(from reflect.Type) map[string]bool {
	names := map[string]bool{}
	for accessor := range from.Methods() {
		for m := range accessor.Type.Out(0).Methods() {
			names[m.Name] = true
		}
	}
	return names
}

func TestDoAfterStopSkipsAnIncompleteState(t *testing.T) {
	for name, c := range map[string]struct {
		cause         error
		inReorg, want bool
	}{
		"stopped":                  {ErrStopped, false, true},
		"failed":                   {errors.New("the disk is broken"), false, false},
		"in a long reorganisation": {ErrStopped, true, false},
	} {
		life, end := context.WithCancelCause(t.Context())
		l := New(life, Config{Clock: time.Now, Store: store.NewMemory(chain.Regtest())})
		if c.inReorg {
			if err := l.disk.freeze(); err != nil {
				t.Fatal(err)
			}
		}
		end(c.cause)
		l.Run()
		ran := false
		l.DoAfterStop(func(Turn) { ran = true })
		if ran != c.want {
			t.Errorf("%s: the function ran: %v", name, ran)
		}
	}
}
