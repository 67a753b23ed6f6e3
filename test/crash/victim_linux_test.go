//go:build linux && amd64

package crash_test

import (
	"bufio"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/rpc"
)

// A victim is a traced node that can be killed at a chosen system call.
type victim struct {
	*peer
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
	v := &victim{peer: newPeer(t, dir, network, more...), eventLog: newEventLog()}
	v.image = newImage(dir, dir+".image")
	if err := v.image.adopt(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.killNow)
	return v
}

// start starts the process. The trap may be nil.
func (v *victim) start(tp *trap) {
	v.t.Helper()
	v.arm(tp)
	log, err := os.OpenFile(v.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		v.t.Fatal(err)
	}
	defer log.Close()
	if v.tr, err = traceProcess(v.dir, program(v.t), v.args, log, v.watch); err != nil {
		v.t.Fatal(err)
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
	v.t.Helper()
	select {
	case <-v.tr.ended:
	case <-time.After(waitLimit):
		_ = syscall.Kill(v.tr.pid, syscall.SIGKILL)
		v.t.Errorf("the node did not end\n%s", tail(v.log()))
		<-v.tr.ended
	}
	state, err := v.tr.state, v.tr.err
	v.tr = nil
	v.eventLog.wait()
	v.mu.Lock()
	defer v.mu.Unlock()
	if err != nil || v.imageErr != nil {
		v.t.Fatalf("trace: %v, image: %v", err, v.imageErr)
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
	v.t.Helper()
	until(v.t, "the node answers or is dead", func() bool {
		up = v.try("uptime", nil) == nil
		return up || !v.alive()
	})
	return up
}

// An eventLog collects what a node's events have acknowledged.
type eventLog struct {
	mu     *sync.Mutex
	blocks map[chain.Hash]bool // connected to the best chain
	all    *sync.WaitGroup
}

func newEventLog() eventLog {
	return eventLog{mu: new(sync.Mutex), blocks: map[chain.Hash]bool{}, all: new(sync.WaitGroup)}
}

// listen records the node's events until it exits.
func (v *victim) listen() {
	v.t.Helper()
	raw, err := os.ReadFile(filepath.Join(v.dir, ".cookie"))
	if err != nil {
		v.t.Fatal(err)
	}
	user, password, _ := strings.Cut(string(raw), ":")
	r, err := http.NewRequestWithContext(v.t.Context(), http.MethodGet, "http://"+v.Addr()+"/events", nil)
	if err != nil {
		v.t.Fatal(err)
	}
	r.SetBasicAuth(user, password)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		v.t.Fatal(err)
	}
	v.eventLog.all.Go(func() {
		defer answer.Body.Close()
		name, lines := "", bufio.NewScanner(answer.Body)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			if is, ok := strings.CutPrefix(lines.Text(), "event: "); ok {
				name = is
			}
			if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
				v.eventLog.take(name, data)
			}
		}
	})
}

func (h eventLog) take(name, data string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var e rpc.BlockEvent
	if name == rpc.EventConnected && json.Unmarshal([]byte(data), &e) == nil {
		h.blocks[e.ID] = true
	}
}

// wait waits until the event stream has ended, which happens when the process exits.
func (h eventLog) wait() { h.all.Wait() }
