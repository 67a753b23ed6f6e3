//go:build unix

package lab

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"cairn/daemon/history"
	"cairn/internal/datadir"
	"cairn/lab/scenario"
	"cairn/test/testfile"
)

// upWithEchoes starts a lab whose nodes only write the lab's orders to their logs.
func upWithEchoes(t *testing.T, l *Lab) *Running {
	t.Helper()
	r, err := l.Up(Config{Program: []string{"sh", "-c", "exec cat"}})
	downAtEnd(t, r)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestInterruptedEventLeavesNodesAlone(t *testing.T) {
	l := plan(t, t.TempDir(), 2)
	r := upWithEchoes(t, l)
	e, err := scenario.Command(l.Names(), "kill all")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.Do(ctx, &e); !errors.Is(err, context.Canceled) || slices.Contains(r.processes(), nil) {
		t.Errorf("error %v, processes %v", err, r.processes())
	}
}

// If an event fails on some nodes, it still applies to the others, and the history names those.
func TestEventFailingOnSomeNodesStillAppliesToOthers(t *testing.T) {
	l := plan(t, t.TempDir(), 3)
	r := upWithEchoes(t, l)
	for _, c := range []struct{ text, want string }{
		{"kill node2", ""},
		{"kill all", "node2 is not running"},
		{"kill node1 node3", "node1 is not running"},
		{"start node1", ""},
		{"start all", "node1 is already running"},
		{"kill node3", ""},
		{"wipe node2 node3", ""},
		{"start node3", "node3 is already running"},
	} {
		e, err := scenario.Command(l.Names(), c.text)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Do(t.Context(), &e); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.text, err, c.want)
		}
	}
	text := testfile.Read(t, l.Dir, HistoryFile)
	var done []string
	for _, part := range strings.Split(string(text), `"text":"`)[1:] {
		text, _, _ := strings.Cut(part, `"`)
		done = append(done, text)
	}
	if got := strings.Join(done, ", "); got != "kill node2, kill node1 node3, start node1, start node2 node3, kill node3, wipe node2 node3" {
		t.Errorf("events in the history: %s", got)
	}
}

// After a command that starts a node, the node can be queried immediately.
func TestStartCommandWaitsUntilNodeIsReady(t *testing.T) {
	l := plan(t, t.TempDir(), 2)
	var asked atomic.Int32
	const silent = 3 // number of calls that the node rejects before it is ready
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if asked.Add(1) <= silent {
			http.Error(w, "not yet", http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"result":{}}`)
	}))
	t.Cleanup(node.Close)
	l.Nodes[1].RPC = node.Listener.Addr().String()
	r := upWithEchoes(t, l)
	for _, words := range []string{"wipe node2", "kill node2", "start node2"} {
		asked.Store(0)
		if err := r.Command(t.Context(), words); err != nil {
			t.Errorf("%s: %v", words, err)
		}
		if starts := words != "kill node2"; starts != (asked.Load() > silent) {
			t.Errorf("%s returned after %d calls", words, asked.Load())
		}
	}
	r.cfg.Program = []string{"false"}
	if err := r.Command(t.Context(), "wipe node1"); err == nil || !strings.Contains(err.Error(), "node1 exited right after it was started") {
		t.Errorf("start of a node that exits immediately: %v", err)
	}
}

// The nodes of this lab never listen, like nodes that have stopped.
func TestPortsStayReservedUntilLabEnds(t *testing.T) {
	l := plan(t, t.TempDir(), 2)
	expectReserved := func(when string) {
		t.Helper()
		var other portReservation
		defer other.release()
		for _, n := range l.Nodes {
			other.tryPort(n.P2P)
			other.tryPort(int(netip.MustParseAddrPort(n.RPC).Port()))
		}
		if len(other.ports) > 0 {
			t.Errorf("%s, another lab can choose the ports %v", when, other.ports)
		}
	}
	expectReserved("before the start")
	r, err := l.Up(Config{Program: []string{"sh", "-c", "exec cat"}})
	if err == nil {
		err = r.Command(t.Context(), "kill node2")
	}
	expectReserved("after a kill")
	if err := errors.Join(err, r.Down()); err != nil {
		t.Fatal(err)
	}
	for _, s := range l.reserved.sockets {
		if s.Close() == nil {
			t.Errorf("after the end, the lab still holds %v", s.LocalAddr())
		}
	}
	l = resumed(t, l.Dir)
	expectReserved("in a continued lab")
}

// State contains every active fault. Faults of links and clocks persist across a restart of the node.
func TestStateListsAllActiveFaults(t *testing.T) {
	l := plan(t, t.TempDir(), 3)
	r := upWithEchoes(t, l)
	do := func(words string) {
		t.Helper()
		e, err := scenario.Command(l.Names(), words)
		if err == nil {
			err = r.Do(t.Context(), &e)
		}
		if err != nil {
			t.Fatalf("%s: %v", words, err)
		}
	}
	const noFaults = `{"links":[],"down":[],"paused":[],"skew_ms":{},"behaviours":{}}`
	for _, c := range []struct{ fault, want, end string }{
		{"lose 30% node1 > node2", `"links":[{"from":"node1","to":"node2","cut":false,"slow_ms":0,"lost_percent":30}]`, "heal"},
		{"cut node1 | node2 node3", `"cut":true`, "heal"},
		{"cut node1 > node2", `"links":[{"from":"node1","to":"node2","cut":true,"slow_ms":0,"lost_percent":100}]`, "heal"},
		{"slow node1 > node2 by 3s", `"links":[{"from":"node1","to":"node2","cut":false,"slow_ms":3000,"lost_percent":0}]`, "heal"},
		{"pause node2", `"paused":["node2"]`, "resume node2"},
		{"stop node2", `"down":["node2"]`, "start node2"},
		{"skew node2 by -40s", `"skew_ms":{"node2":-40000}`, "skew node2 by 0s"},
		{"turn node3 selfish", `"behaviours":{"node3":"selfish"}`, "turn node3 honest"},
		{"turn node3 censoring node1", `"behaviours":{"node3":"censoring node1"}`, "wipe node3"},
	} {
		do(c.fault)
		if state := asJSON(t, r.State()); !strings.Contains(state, c.want) {
			t.Errorf("%s: state %s, want %s", c.fault, state, c.want)
		}
		if cut := strings.HasPrefix(c.fault, "cut "); cut != (r.currentCut() != nil && len(r.currentCut().Sides()) == 2) {
			t.Errorf("%s: the network has the cut %+v", c.fault, r.currentCut())
		}
		do(c.end)
		if state := asJSON(t, r.State()); state != noFaults {
			t.Errorf("%s, then %s: state %s", c.fault, c.end, state)
		}
	}
	for _, words := range []string{"kill node2", "lose 40% node1 > node2", "skew node2 by +7s", "start node2"} {
		do(words)
	}
	awaitOrders(t, r, 1, "skew 7s\nlose 40% "+l.Nodes[0].Peer+"\n")
}

// awaitOrders waits until the last orders that a node has received are the given ones. The node's process must write
// its input to its log.
func awaitOrders(t *testing.T, r *Running, i int, want string) {
	t.Helper()
	log := ""
	for look := time.NewTicker(10 * time.Millisecond); !strings.HasSuffix(log, want); <-look.C {
		raw, err := os.ReadFile(filepath.Join(r.Nodes[i].Dir, datadir.Log))
		log = string(raw)
		if err != nil || t.Context().Err() != nil || r.procs[i].exited() {
			t.Fatalf("orders to %s:\n%s, want at the end\n%s (%v)", r.Nodes[i].Name, log, want, err)
		}
	}
}

func TestContinuedLabKeepsPortOfPageIfFree(t *testing.T) {
	run := func(l *Lab) Control {
		t.Helper()
		r, err := l.Up(Config{Program: []string{"sh", "-c", "exec cat"}})
		if err := errors.Join(err, r.Down()); err != nil {
			t.Fatal(err)
		}
		return r.Control
	}
	dir := t.TempDir()
	first := run(plan(t, dir, 1))
	taken, err := net.Listen("tcp", first.Addr)
	if err != nil {
		t.Skipf("another process has taken the port: %v", err)
	}
	defer taken.Close()
	second := run(resumed(t, dir))
	if third := run(resumed(t, dir)); third.Addr != second.Addr || third.Token == second.Token {
		t.Errorf("%+v after %+v, want only a new token", third, second)
	}
}

// A continued history stays readable after a crash. An event that ends a fault is not later than its effect.
func TestHistoryStaysReadableAfterCrashAndResume(t *testing.T) {
	l := plan(t, t.TempDir(), 2)
	path := filepath.Join(l.Dir, HistoryFile)
	testfile.Write(t, path, `{"k":"do","t":17`)
	r, err := l.Up(Config{Program: []string{"sh", "-c", "exec cat"}})
	for _, words := range []string{"slow node1 > node2 by 1s", "heal"} {
		if err == nil {
			err = r.Command(t.Context(), words)
		}
	}
	if err := errors.Join(err, r.Down()); err != nil {
		t.Fatal(err)
	}
	var lines []*history.Record
	if err := readFile(path, func(f io.Reader) error {
		return history.Read(f, func(r *history.Record) error {
			lines = append(lines, r)
			return nil
		})
	}); err != nil {
		t.Fatal(err)
	}
	if n := len(lines); n != 4 || lines[2].Kind != history.Link || lines[3].Text != "heal" || lines[3].Time > lines[2].Time {
		t.Errorf("%d records, the last ones are %+v and %+v", n, lines[n-2], lines[n-1])
	}
}

// A node without a share of the hash rate stops mining. Its limit is 1 hash per second, because 0 means no limit. The
// other nodes get new limits even if one of them has crashed.
func TestNodeWithZeroHashRateShareStopsMining(t *testing.T) {
	l := plan(t, t.TempDir(), 3)
	l.HashRate = 1000
	r := upWithEchoes(t, l)
	if err := r.procs[0].cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	<-r.procs[0].done
	if err := r.Do(t.Context(), &scenario.Event{Action: scenario.Power, Nodes: []int{1}, Share: 0, Text: "power node2 0"}); err != nil {
		t.Fatal(err)
	}
	awaitOrders(t, r, 1, "hashrate 1\nmine false\n")
	awaitOrders(t, r, 2, "hashrate 500\n")
	if args := r.nodeArguments(1); !slices.Contains(args, "--mine=false") {
		t.Errorf("node2 mines after a restart: %v", args)
	}
	if err := r.Do(t.Context(), &scenario.Event{Action: scenario.Power, Nodes: []int{1}, Share: 1, Text: "power node2 1"}); err != nil {
		t.Fatal(err)
	}
	awaitOrders(t, r, 1, "hashrate 1\nmine false\nhashrate 333\nmine true\n")
}

func asJSON(t *testing.T, v any) string {
	t.Helper()
	raw, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

func TestUnknownActionIsRefused(t *testing.T) {
	if err := new(Running).Do(t.Context(), &scenario.Event{Action: 255, Text: "flap 60%"}); err == nil {
		t.Error("the lab reports success")
	}
}
