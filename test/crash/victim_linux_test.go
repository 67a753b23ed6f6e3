//go:build linux && amd64

package crash_test

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

// A victim is a traced node that can be killed at a chosen system call.
type victim struct {
	*testproc.Node
	tr *tracee

	mu       sync.Mutex
	image    *image // guarded by mu
	trap     *trap  // guarded by mu
	imageErr error  // guarded by mu
	eventLog eventLog
}

// A trap acts on the nth matching call, and records which call that was.
type trap struct {
	on  func(op) bool
	nth int
	action
	hit *op // nil until the trap is hit
}

func newVictim(t *testing.T, dir, network string, more ...string) *victim {
	t.Helper()
	canTrace(t)
	v := &victim{Node: testpeer.New(t, dir, network, more...), eventLog: eventLog{blocks: map[chain.Hash]bool{}}}
	v.image = newImage(dir, dir+".image")
	if err := v.image.adopt(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.killNow)
	return v
}

// start starts the process. The trap may be nil.
func (v *victim) start(tp *trap) {
	v.T.Helper()
	v.arm(tp)
	log := v.OpenLog()
	defer log.Close()
	tr, err := traceProcess(v.Dir, v.Program, v.NodeCommand().Args[1:], log, v.watch)
	if err != nil {
		v.T.Fatal(err)
	}
	v.tr = tr
}

// up starts the process without a trap, and waits until it answers.
func (v *victim) up() {
	v.T.Helper()
	v.start(nil)
	if !v.waitUp() {
		v.T.Fatalf("the node did not start: %s", lastLogLine(testfile.Text(v.T, v.LogFile)))
	}
}

// losePower simulates a power failure after the process has exited.
func (v *victim) losePower(rnd *rand.Rand) {
	v.T.Helper()
	if err := v.image.losePower(rnd); err != nil {
		v.T.Fatal(err)
	}
}

func (v *victim) arm(tp *trap) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.trap = tp
}

// watch is called before each traced call.
func (v *victim) watch(o op) action {
	v.mu.Lock()
	defer v.mu.Unlock()
	if tp := v.trap; tp != nil && tp.hit == nil && tp.on(o) {
		if tp.nth--; tp.nth <= 0 {
			tp.hit = &o
			if tp.kill || !tp.done {
				return tp.action // the call has made nothing durable
			}
			v.imageErr = v.image.observe(o)
			return tp.action
		}
	}
	if err := v.image.observe(o); err != nil && v.imageErr == nil {
		v.imageErr = err
	}
	return action{}
}

// killNow sends SIGKILL, and waits until the process has exited.
func (v *victim) killNow() {
	if v.tr != nil {
		_ = syscall.Kill(v.tr.pid, syscall.SIGKILL)
		v.awaitExit()
	}
}

// awaitExit waits until the process has exited.
func (v *victim) awaitExit() syscall.WaitStatus {
	v.T.Helper()
	select {
	case <-v.tr.ended:
	case <-time.After(testproc.Patience):
		_ = syscall.Kill(v.tr.pid, syscall.SIGKILL)
		v.T.Error("the node did not end")
		<-v.tr.ended
	}
	state, err := v.tr.state, v.tr.err
	v.tr = nil
	v.eventLog.all.Wait() // the event stream ends with the process
	v.mu.Lock()
	defer v.mu.Unlock()
	if err != nil || v.imageErr != nil {
		v.T.Fatalf("trace: %v, image: %v", err, v.imageErr)
	}
	v.trap = nil
	return state
}

// alive reports whether the process is still running.
func (v *victim) alive() bool {
	select {
	case <-v.tr.ended:
		return false
	default:
		return true
	}
}

// waitUp waits until the node answers or exits, and reports whether it answered.
func (v *victim) waitUp() (up bool) {
	v.T.Helper()
	testproc.Until(v.T, "the node answers or is dead", func() bool {
		up = v.Call("uptime", nil) == nil
		return up || !v.alive()
	})
	return up
}

// An eventLog collects what a node's events have acknowledged.
type eventLog struct {
	mu     sync.Mutex
	blocks map[chain.Hash]bool // connected to the best chain
	all    sync.WaitGroup
}

// listen records the node's events until it exits.
func (v *victim) listen() {
	v.T.Helper()
	answer, err := http.Get(v.URL().String() + "/events")
	if err != nil {
		v.T.Fatal(err)
	}
	v.eventLog.all.Go(func() {
		defer answer.Body.Close()
		for name, data := range testproc.Events(answer.Body) {
			v.eventLog.take(name, data)
		}
	})
}

func (l *eventLog) take(name string, data []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var e rpc.BlockEvent
	if name == rpc.EventConnected && json.Unmarshal(data, &e) == nil {
		l.blocks[e.ID] = true
	}
}

// submitBlock submits a block that must be valid. It may be on a side branch.
func (v *victim) submitBlock(b *chain.Block) {
	v.T.Helper()
	if why := testproc.Ask[*string](v, "submitblock", testpeer.Hex(b)); why != nil && *why != "inconclusive" {
		v.T.Fatalf("a block was refused: %s", *why)
	}
}
