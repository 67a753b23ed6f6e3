//go:build unix

package main_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/cmd/internal/cmdtest"
	"cairn/lab"
	"cairn/store"
)

// patience is the timeout for conditions that a test waits for.
const patience = 90 * time.Second

// user runs commands with a separate home directory.
type user struct {
	testing.TB
	program, home string
}

func newUser(t testing.TB) *user {
	t.Helper()
	return &user{TB: t, program: cairntest.Program(t), home: t.TempDir()}
}

func (u *user) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, u.program, args...)
	c.Env = append(os.Environ(), "HOME="+u.home, "USERPROFILE="+u.home)
	return c
}

// result is the output and exit code of a command.
type result struct {
	out, err string
	code     int
}

func (u *user) try(args ...string) (r result) {
	u.Helper()
	cmdtest.UntilAnswered(args, func(args []string) string {
		r = u.tryOnce(args)
		return r.out
	})
	return r
}

func (u *user) tryOnce(args []string) result {
	u.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	var out, errs bytes.Buffer
	c := u.command(ctx, args...)
	c.Stdout, c.Stderr = &out, &errs
	err := c.Run()
	exit := (*exec.ExitError)(nil)
	if err != nil && !errors.As(err, &exit) {
		u.Fatalf("cairn %s: %v", strings.Join(args, " "), err)
	}
	return result{out.String(), errs.String(), c.ProcessState.ExitCode()}
}

// run is try for commands that must succeed.
func (u *user) run(args ...string) string {
	u.Helper()
	r := u.try(args...)
	if r.code != 0 {
		u.Fatalf("cairn %s: exit %d\n%s%s", strings.Join(args, " "), r.code, r.out, r.err)
	}
	return r.out
}

// ask runs a command with --json and decodes its output.
func ask[T any](u *user, args ...string) (v T) {
	u.Helper()
	out := u.run(append(args, "--json")...)
	if err := json.Unmarshal([]byte(out), &v); err != nil {
		u.Fatalf("cairn %s: %v in %s", strings.Join(args, " "), err, out)
	}
	return v
}

// background starts a command. At the end of the test it interrupts the command and waits for it.
func (u *user) background(args ...string) *process {
	u.Helper()
	p := &process{Cmd: u.command(context.Background(), args...), ended: make(chan struct{})}
	p.Stdout, p.Stderr = &p.log, &p.log
	u.start(p)
	return p
}

// start starts a prepared command, and stops it at the end of the test.
func (u *user) start(p *process) {
	u.Helper()
	if err := p.Start(); err != nil {
		u.Fatal(err)
	}
	go func() {
		p.err = p.Wait()
		close(p.ended)
	}()
	u.Cleanup(func() {
		_ = p.Process.Signal(syscall.SIGTERM)
		select {
		case <-p.ended:
		case <-time.After(30 * time.Second):
			_ = p.Process.Kill()
			<-p.ended
			u.Errorf("%v did not stop", p.Args)
		}
		if u.Failed() {
			u.Logf("output of %v:\n%s", p.Args, p.log.String())
		}
	})
}

type process struct {
	*exec.Cmd
	log   safeBuffer
	ended chan struct{}
	err   error // valid once ended is closed
}

// safeBuffer is a buffer for concurrent use.
type safeBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (s *safeBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(p)
}

func (s *safeBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.String()
}

// until polls until the condition holds.
func (u *user) until(what string, holds func() bool) {
	u.Helper()
	deadline := time.Now().Add(patience)
	for !holds() {
		if time.Now().After(deadline) {
			u.Fatalf("timed out after %v waiting until %s", patience, what)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

type labNode struct {
	Name, RPC, Tip, Wallet, Address string
	PID, Peers                      int
	Height                          uint64
	Dir                             string `json:"data_dir"`
	Error                           string
}

type labStatus struct{ Nodes []labNode }

// lab starts a lab and waits until the coins of the genesis block are mature.
func (u *user) lab(nodes int) (dir string, up *process) {
	u.Helper()
	dir = filepath.Join(u.TempDir(), "lab")
	up = u.background("lab", "up", "--nodes", fmt.Sprint(nodes), "--dir", dir, "--no-watch")
	u.until("the lab is up and its genesis coins are mature", func() bool {
		select {
		case <-up.ended:
			u.Fatalf("the lab ended: %v\n%s", up.err, up.log.String())
		default:
		}
		if u.try("lab", "status", "--dir", dir).code != 0 {
			return false
		}
		for _, n := range u.nodes(dir) {
			if n.Error != "" || n.Height < 3 || n.Peers == 0 && nodes > 1 {
				return false
			}
		}
		return true
	})
	return dir, up
}

// The log of a lab in the background is named after the lab's directory. Another program's log may have the
// same name.
func TestLabDetachDoesNotOverwriteUnrelatedLog(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	course := filepath.Join(u.home, "course")
	const latex = "This is pdfTeX, Version 3.141592653"
	if err := os.WriteFile(course+".log", []byte(latex), 0o600); err != nil {
		t.Fatal(err)
	}
	r := u.try("lab", "up", "--detach", "--nodes", "1", "--dir", course)
	if r.code == 0 {
		u.run("lab", "down", "--dir", course)
	}
	if left, err := os.ReadFile(course + ".log"); err != nil || string(left) != latex || !strings.Contains(r.err, course+".log") {
		t.Errorf("exit code %d, %s: the log holds %q, %v", r.code, r.err, left, err)
	}
}

func TestLabDownStopsScenario(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	plan, dir := filepath.Join(u.home, "long.scenario"), filepath.Join(u.home, "lab")
	if err := os.WriteFile(plan, []byte("nodes 1\nuntil 1h\nexpect all agree\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	played := u.background("lab", "run", plan, "--dir", dir)
	u.until("the lab is up", func() bool { return u.try("lab", "status", "--dir", dir).code == 0 })
	u.until("the node has begun its history", func() bool { return strings.Contains(u.try("lab", "judge", dir).out, " of one node\n") })
	down := ask[struct{ Dir, Next string }](u, "lab", "down", "--dir", dir)
	if down.Dir != dir || !strings.HasPrefix(down.Next, "cairn lab up --continue") {
		t.Errorf("%+v", down)
	}
	<-played.ended
	if r := u.try("lab", "judge", dir); !strings.Contains(r.out, " of one node\n") {
		t.Errorf("the judge says:\n%s%s", r.out, r.err)
	}
	if code := played.ProcessState.ExitCode(); code != 2 || !strings.Contains(played.log.String(), "cairn lab down") {
		t.Errorf("exit code %d, want 2:\n%s", code, played.log.String())
	}
}

func (u *user) nodes(dir string) []labNode {
	u.Helper()
	return ask[labStatus](u, "lab", "status", "--dir", dir).Nodes
}

// sent is the output of `send --json`.
type sent struct{ TxID string }

func TestLabConfirmsPaymentOnAllNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the blocks of a real lab")
	}
	t.Parallel()
	u := newUser(t)
	dir, up := u.lab(3)
	paid := ask[sent](u, "lab", "send", "2.5", "--from", "node1", "--to", "node3", "--memo", "for the stones", "--dir", dir)
	nodes := u.nodes(dir)
	var places []string
	for _, n := range nodes {
		u.run("wait", paid.TxID, "--confirmations", "3", "--nodes", "all", "--timeout", "60s", "--data-dir", n.Dir)
		tx := ask[struct{ BlockHash string }](u, "rpc", "getrawtransaction", paid.TxID, "1", "--data-dir", n.Dir)
		head := ask[struct{ Height uint64 }](u, "rpc", "getblockheader", tx.BlockHash, "--data-dir", n.Dir)
		at := ask[string](u, "rpc", "getblockhash", fmt.Sprint(head.Height), "--data-dir", n.Dir)
		places = append(places, fmt.Sprintf("%s at %d is %s", tx.BlockHash, head.Height, at))
		if at != tx.BlockHash {
			t.Errorf("%s: %s", n.Name, places[len(places)-1])
		}
	}
	for i := range places {
		if places[i] != places[0] {
			t.Errorf("%s has the payment elsewhere: %s, node1: %s", nodes[i].Name, places[i], places[0])
		}
	}
	if err := up.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	<-up.ended
	if up.err != nil {
		t.Errorf("the interrupted lab ended with %v", up.err)
	}
	for _, n := range nodes {
		if err := syscall.Kill(n.PID, 0); err == nil {
			t.Errorf("%s, process %d, is left behind", n.Name, n.PID)
		}
		if other, err := store.Foreign(n.Dir, lab.DataFiles); other != "" || err != nil {
			t.Errorf("%s made %q, which a new lab would take for the user's: %v", n.Name, other, err)
		}
	}
}

func TestLabResolvesDoubleSpendAfterPartitionHeals(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the blocks of a real lab")
	}
	t.Parallel()
	u := newUser(t)
	dir, _ := u.lab(3)
	nodes := u.nodes(dir)
	one, three := nodes[0], nodes[2]

	u.run("rpc", "setnetworkactive", "false", "--data-dir", three.Dir)
	u.until("node3 is alone", func() bool { n := u.nodes(dir); return n[2].Peers == 0 && n[0].Peers == 1 })
	// node1's wallet has one coin: both payments spend it.
	pay := func(via, to string) string {
		return ask[sent](u, "lab", "send", "7", "--from", "node1", "--to", to, "--via", via, "--dir", dir).TxID
	}
	left, right := pay("node1", "node2"), pay("node3", "node3")
	u.run("wait", left, "--confirmations", "2", "--nodes", "2", "--data-dir", one.Dir)
	u.run("wait", right, "--confirmations", "2", "--nodes", "1", "--data-dir", three.Dir)
	if r := u.try("wait", right, "--confirmations", "1", "--timeout", "1s", "--data-dir", three.Dir); r.code != 2 {
		t.Errorf("all nodes cannot agree across the split, and wait ends with %d: %s", r.code, r.out)
	}
	u.run("rpc", "setnetworkactive", "true", "--data-dir", three.Dir)

	u.until("all three are linked again", func() bool { n := u.nodes(dir); return n[2].Peers == 2 })
	winner, loser := "", ""
	defer func() {
		if winner == "" {
			for _, n := range nodes {
				t.Logf("%s: depth of left %d, of right %d; %s%s", n.Name, depth(u, n, left), depth(u, n, right),
					u.try("tips", "--data-dir", n.Dir).out, u.try("rpc", "getconvergence", right, "--data-dir", n.Dir).err)
			}
		}
	}()
	u.until("every node has ruled one of the payments out", func() bool {
		for _, w := range [][2]string{{left, right}, {right, left}} {
			ruledOut := 0
			for _, n := range nodes {
				if depth(u, n, w[0]) > 0 && depth(u, n, w[1]) == -1 {
					ruledOut++
				}
			}
			if ruledOut == len(nodes) {
				winner, loser = w[0], w[1]
			}
		}
		return winner != ""
	})
	for _, n := range nodes {
		r := u.try("wait", loser, "--confirmations", "1", "--timeout", "20s", "--data-dir", n.Dir)
		if r.code != 1 || !strings.Contains(r.out, winner[len(winner)-8:]) {
			t.Errorf("%s: waiting for the loser: exit %d, %s%s", n.Name, r.code, r.out, r.err)
		}
	}
	u.run("wait", winner, "--confirmations", "4", "--nodes", "all", "--data-dir", one.Dir)
}

// depth returns a transaction's depth as the node itself reports it, or −2 if the node does not
// know it.
func depth(u *user, n labNode, id string) int64 {
	u.Helper()
	r := u.try("rpc", "getconvergence", id, "--json", "--data-dir", n.Dir)
	var a struct{ Self struct{ Depth *int64 } }
	if r.code != 0 || json.Unmarshal([]byte(r.out), &a) != nil || a.Self.Depth == nil {
		return -2
	}
	return *a.Self.Depth
}

// node starts a regtest node and waits until it answers.
func (u *user) node(dir, port string, more ...string) *process {
	u.Helper()
	args := append([]string{
		"node", "--network", "regtest", "--data-dir", dir, "--rpc", "127.0.0.1:0",
		"--listen", "/ip4/127.0.0.1/tcp/" + port,
	}, more...)
	p := u.background(args...)
	u.until("the node answers", func() bool {
		select {
		case <-p.ended:
			u.Fatalf("the node ended: %v\n%s", p.err, p.log.String())
		default:
		}
		return u.try("status", "--data-dir", dir, "--network", "regtest").code == 0
	})
	return p
}

func TestNodeKeepsAcknowledgedDataAfterKill(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	dir := filepath.Join(u.home, "one")
	at := func(args ...string) []string { return append(args, "--data-dir", dir, "--network", "regtest") }
	for round := 1; round <= 3; round++ {
		p := u.node(dir, cairntest.FreePort(t))
		u.run(at("mine", "generate", "5")...)
		tip := ask[string](u, at("rpc", "getbestblockhash")...)
		if err := p.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		<-p.ended
		p = u.node(dir, cairntest.FreePort(t))
		if again := ask[string](u, at("rpc", "getbestblockhash")...); again != tip {
			t.Errorf("round %d: the tip was %s, after kill -9 it is %s", round, tip, again)
		}
		if n := ask[int](u, at("rpc", "getblockcount")...); n != 5*round {
			t.Errorf("round %d: height %d", round, n)
		}
		if err := p.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		<-p.ended
		if p.err != nil {
			t.Errorf("round %d: SIGTERM ended the node with %v", round, p.err)
		}
	}
}

func TestNodesConvergeAfterConnecting(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	a, b := filepath.Join(u.home, "a"), filepath.Join(u.home, "b")
	portA := cairntest.FreePort(t)
	u.node(a, portA)
	p := u.node(b, cairntest.FreePort(t), "--rpc", "0.0.0.0:0")
	u.until("a link shows that browsers can open, unlike 0.0.0.0", func() bool {
		text := p.log.String()
		return strings.Contains(text, "page     http://127.0.0.1:") || strings.Contains(text, "page     http://[::1]:")
	})
	on := func(dir string, args ...string) []string {
		return append(args, "--data-dir", dir, "--network", "regtest")
	}
	u.run(on(a, "mine", "generate", "12")...)
	u.run(on(b, "mine", "generate", "15")...)
	best := ask[string](u, on(b, "rpc", "getbestblockhash")...)
	u.run(on(b, "peers", "add", "/ip4/127.0.0.1/tcp/"+portA)...)
	u.until("both follow the heavier branch", func() bool {
		return ask[string](u, on(a, "rpc", "getbestblockhash")...) == best
	})
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}
