//go:build unix

package compat_test

import (
	"context"
	"os/exec"
	"syscall"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	testenv.Run(m)
}

// A node runs one release's program. Its methods use that program's commands.
type node struct {
	testing.TB
	*testproc.Node
}

func newNode(t testing.TB, program, dir string) *node {
	n := testproc.NewNode(t, program, dir, "--discover", "none", "--nat", "off")
	n.Network = "--network=regtest"
	n.ReserveRPC()
	return &node{TB: t, Node: n}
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
	return command(n, n.Home, n.Program, n.Args(args...)...)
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
	n.Start(more...)
	n.Cleanup(n.stop)
}

// stop shuts the node down with SIGTERM, if it is running.
func (n *node) stop() {
	n.Helper()
	if code := n.Stop(syscall.SIGTERM); code != 0 {
		n.Errorf("the node at %s ended with exit code %d", n.String(), code)
	}
}

// until polls until the condition holds.
func (n *node) until(what string, holds func() bool) {
	n.Helper()
	testproc.Until(n, n.String()+": "+what, holds)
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
