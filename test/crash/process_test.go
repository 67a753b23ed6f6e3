//go:build unix

package crash_test

import (
	"context"
	"errors"
	"flag"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/internal/testenv"
	"cairn/internal/testproc"
	"cairn/rpc"
)

var outFlag = flag.String("out", "", "the `FOLDER` that reports are written to; default: none are kept")

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	if launched() {
		return
	}
	defer cairntest.Clean()
	testenv.Run(m)
}

// A peer is a node whose directory and ports outlive its processes.
type peer struct {
	t    *testing.T
	name string
	dir  string
	p2p  string // port
	args []string
	*rpc.Client

	process *testproc.Process // nil while the node is stopped
}

// newPeer prepares a node without starting it.
func newPeer(t *testing.T, dir, network string, more ...string) *peer {
	t.Helper()
	p := &peer{t: t, name: filepath.Base(dir), dir: dir, p2p: reservePort(t)}
	addr := "127.0.0.1:" + reservePort(t)
	p.args = append([]string{
		"node", "--network", network, "--data-dir", dir, "--rpc", addr, "--listen", "/ip4/127.0.0.1/tcp/" + p.p2p,
	}, more...)
	p.Client = rpc.Dial(addr, rpc.Cookie(filepath.Join(dir, ".cookie")))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log of %s:\n%s", p.name, tail(p.log()))
		}
	})
	return p
}

// reservePort returns a port that is free for TCP. It holds the same UDP port until the test ends, so that
// lab.FreePorts in other processes skips the port while no node listens on it.
func reservePort(t testing.TB) string {
	port := cairntest.FreePort(t)
	if held, err := net.ListenPacket("udp", "127.0.0.1:"+port); err == nil { // the node needs only TCP
		t.Cleanup(func() { _ = held.Close() })
	}
	return port
}

func (p *peer) addr() string { return "/ip4/127.0.0.1/tcp/" + p.p2p }

// url returns the URL of a route on the RPC port, with the credentials of the running node.
func (p *peer) url(route string) string {
	u := url.URL{Scheme: "http", User: url.UserPassword(testproc.Cookie(p.t, p.dir)), Host: p.Addr(), Path: route}
	return u.String()
}

// logFile is outside the data directory, which contains only the node's own files.
func (p *peer) logFile() string { return p.dir + ".log" }

func (p *peer) log() string {
	raw, _ := os.ReadFile(p.logFile())
	return string(raw)
}

// openLog opens the log file for the next process.
func (p *peer) openLog() *os.File {
	p.t.Helper()
	log, err := os.OpenFile(p.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		p.t.Fatal(err)
	}
	return log
}

// command returns a command of the program.
func (p *peer) command(args ...string) *exec.Cmd {
	return testproc.Command(p.t.Context(), filepath.Dir(p.dir), cairntest.Program(p.t), args...)
}

// start starts the process, which is killed at the end of the test.
func (p *peer) start() {
	p.t.Helper()
	log, c := p.openLog(), p.command(p.args...)
	defer log.Close()
	c.Stdout, c.Stderr = log, log
	p.process = testproc.Start(p.t, c)
}

func (p *peer) pid() int { return p.process.Cmd.Process.Pid }

// up starts the process and waits until it answers.
func (p *peer) up() {
	p.t.Helper()
	p.start()
	p.process.Until(p.name+" answers", func() bool { return p.try("uptime", nil) == nil })
}

// end stops the node with a signal, unless it is stopped already, and returns its exit code.
func (p *peer) end(signal syscall.Signal) (code int) {
	p.t.Helper()
	if p.process != nil {
		code, p.process = p.process.Stop(signal), nil
	}
	return code
}

func (p *peer) try(method string, out any, params ...any) error {
	ctx, cancel := context.WithTimeout(context.Background(), testproc.Patience)
	defer cancel()
	return p.Call(ctx, method, out, params...)
}

// ask makes a call that must succeed.
func ask[T any](p *peer, method string, params ...any) (v T) {
	p.t.Helper()
	if err := p.try(method, &v, params...); err != nil {
		p.t.Fatalf("%s: %s: %v", p.name, method, err)
	}
	return v
}

// submitBlock submits a block that must be valid. It may be on a side branch.
func (p *peer) submitBlock(b *chain.Block) {
	p.t.Helper()
	if why := ask[*string](p, "submitblock", hexOf(b)); why != nil && *why != "inconclusive" {
		p.t.Fatalf("a block was refused: %s", *why)
	}
}

// converge waits until the nodes follow one chain.
func converge(peers ...*peer) {
	first, looks := peers[0], 0
	first.t.Helper()
	testproc.Until(first.t, "the nodes follow one chain", func() bool {
		if looks++; looks%40 == 0 { // a new block breaks a tie between two branches
			ask[any](first, "generate", 1)
		}
		tip := ask[string](first, "getbestblockhash")
		return !slices.ContainsFunc(peers, func(p *peer) bool { return ask[string](p, "getbestblockhash") != tip })
	})
}

// refused reports whether the node answered with an error.
func refused(err error) bool {
	_, ok := errors.AsType[*rpc.Error](err)
	return ok
}

// tail returns the end of a log.
func tail(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	return strings.Join(lines[max(0, len(lines)-25):], "\n")
}
