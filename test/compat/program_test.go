//go:build unix

package compat_test

import (
	"context"
	"net"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/testenv"
	"cairn/internal/testproc"
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	testenv.Run(m)
}

// A node is a data directory, and the program that runs on it.
type node struct {
	testing.TB
	program, dir string
	network      string            // flag that selects the network
	p2p          string            // port
	rpc          string            // HOST:PORT
	process      *testproc.Process // nil while the node is stopped
}

func newNode(t testing.TB, program, dir string) *node {
	return &node{TB: t, program: program, dir: dir, network: "--network=regtest", p2p: reservePort(t), rpc: "127.0.0.1:" + reservePort(t)}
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

// command returns a command that runs in its home directory, and is killed if it hangs.
func command(t testing.TB, home, program string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(context.Background(), testproc.Patience)
	t.Cleanup(cancel)
	c := testproc.Command(ctx, home, program, args...)
	c.Dir = home
	return c
}

// command returns a command for the node's data directory.
func (n *node) command(args ...string) *exec.Cmd {
	return command(n, filepath.Dir(n.dir), n.program, append(args, n.network, "--data-dir", n.dir)...)
}

func (n *node) try(args ...string) testproc.Result { return testproc.Try(n, n.command(args...)) }

// ask runs a command that must succeed, and returns its JSON output.
func (n *node) ask(args ...string) any {
	n.Helper()
	return testproc.Decode[any](n, testproc.Output(n, n.command(append(args, "--json")...)))
}

// field returns a string field of a JSON object.
func field(t testing.TB, object any, name string) string {
	t.Helper()
	fields, _ := object.(map[string]any)
	text, ok := fields[name].(string)
	if !ok {
		t.Fatalf("no text %q in %v", name, object)
	}
	return text
}

// start runs the node until the test ends, and waits until it answers. Peer discovery is off.
func (n *node) start(more ...string) {
	n.Helper()
	args := append([]string{
		"node", n.network, "--data-dir", n.dir, "--discover", "none", "--nat", "off",
		"--rpc", n.rpc, "--listen", "/ip4/127.0.0.1/tcp/" + n.p2p,
	}, more...)
	n.process = testproc.Background(n, testproc.Command(context.Background(), filepath.Dir(n.dir), n.program, args...))
	n.Cleanup(n.stop)
	n.process.Until("the node answers", func() bool { return n.try("rpc", "getblockcount").Code == 0 })
}

// stop shuts the node down with SIGTERM, if it is running.
func (n *node) stop() {
	n.Helper()
	if n.process == nil {
		return
	}
	if code := n.process.Stop(syscall.SIGTERM); code != 0 {
		n.Errorf("the node at %s ended with exit code %d", filepath.Base(n.dir), code)
	}
	n.process = nil
}

// until polls until the condition holds.
func (n *node) until(what string, holds func() bool) {
	n.Helper()
	testproc.Until(n, filepath.Base(n.dir)+": "+what, holds)
}

// awaitPeers waits until the node has this many connections.
func (n *node) awaitPeers(what string, count float64) {
	n.Helper()
	n.until(what, func() bool { return n.ask("rpc", "getconnectioncount") == count })
}

// awaitPayment waits until a payment is in the node's mempool.
func (n *node) awaitPayment(what, id string) {
	n.Helper()
	n.until(what, func() bool { return n.try("rpc", "getmempoolentry", id).Code == 0 })
}

func (n *node) tip() string {
	n.Helper()
	return n.ask("rpc", "getbestblockhash").(string)
}
