package testproc

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// A Node is a data directory, and the processes of `cairn node` that run on it one after another. It works with the
// programs of all releases. Its RPC calls are safe for concurrent use.
type Node struct {
	T       testing.TB
	Program string
	Dir     string
	Home    string        // at first, the parent of Dir
	Network string        // flag that selects the network, such as --network=regtest; may be ""
	Flags   []string      // further flags of each start
	Port    string        // for peers; reserved for all starts
	RPC     string        // HOST:PORT; with "", the node chooses a port at each start
	Login   *url.Userinfo // for RPC calls; nil means the cookie
	LogFile string        // receives the output of all processes; with "", Process.Log does
	Process *Process      // nil before the first start, and after Stop

	spawn     func(*exec.Cmd) error
	transport http.Transport
}

// NewNode prepares a node on the loopback interface, without starting it.
func NewNode(t testing.TB, program, dir string, flags ...string) *Node {
	n := &Node{
		T: t, Program: program, Dir: dir, Home: filepath.Dir(dir), Flags: flags, Port: FreePort(t),
		spawn: (*exec.Cmd).Start, transport: http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: 5 * time.Second},
	}
	t.Cleanup(n.transport.CloseIdleConnections)
	return n
}

// A Host is another computer, such as a network namespace.
type Host interface {
	Start(*exec.Cmd) error
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// RunOn makes the node run on a host, and sends its RPC calls there.
func (n *Node) RunOn(h Host) { n.spawn, n.transport.DialContext = h.Start, h.DialContext }

// ReserveRPC gives the node one RPC port for all its starts.
func (n *Node) ReserveRPC() { n.RPC = "127.0.0.1:" + FreePort(n.T) }

// String returns the name of the data directory.
func (n *Node) String() string { return filepath.Base(n.Dir) }

// Address returns the address for peers.
func (n *Node) Address() string { return "/ip4/127.0.0.1/tcp/" + n.Port }

// PID returns the id of the running process.
func (n *Node) PID() int { return n.Process.Cmd.Process.Pid }

// Args adds the node's data directory and network to a command line.
func (n *Node) Args(args ...string) []string {
	args = slices.Concat(args, []string{"--data-dir", n.Dir})
	if n.Network != "" {
		args = append(args, n.Network)
	}
	return args
}

// Command returns a command for the node's data directory and network. It is killed at the end of the test.
func (n *Node) Command(args ...string) *exec.Cmd {
	return Command(n.T.Context(), n.Home, n.Program, n.Args(args...)...)
}

// Run runs such a command, which must succeed, and returns its standard output.
func (n *Node) Run(args ...string) string {
	n.T.Helper()
	return Output(n.T, n.Command(args...))
}

// NodeCommand returns the command that runs the node.
func (n *Node) NodeCommand(flags ...string) *exec.Cmd {
	args := n.Args("node", "--rpc", cmp.Or(n.RPC, "127.0.0.1:0"), "--listen", n.Address())
	return Command(context.Background(), n.Home, n.Program, slices.Concat(args, n.Flags, flags)...)
}

// Start starts the node, and waits until it answers. At the end of the test, it stops the node with SIGTERM.
func (n *Node) Start(flags ...string) {
	n.T.Helper()
	n.Launch(n.NodeCommand(flags...))
	n.AwaitAnswer()
}

// Launch starts a command as the node's process, and does not wait for an answer.
func (n *Node) Launch(c *exec.Cmd) {
	n.T.Helper()
	_ = os.Chtimes(filepath.Join(n.Dir, rpcAddrFile), staleTime, staleTime) // only a killed node leaves the file behind
	p := new(Process)
	if n.LogFile == "" {
		p.collectOutput(n.T, c)
	} else {
		log := n.OpenLog()
		defer log.Close()
		c.Stdout, c.Stderr = log, log
	}
	n.Process = p.start(n.T, c, n.spawn)
}

// OpenLog opens LogFile for the next process.
func (n *Node) OpenLog() *os.File {
	n.T.Helper()
	log, err := os.OpenFile(n.LogFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		n.T.Fatal(err)
	}
	return log
}

// AwaitAnswer waits until the process answers calls and commands. It ends the test if the process exits first.
func (n *Node) AwaitAnswer() {
	n.T.Helper()
	n.Process.Until(n.String()+" answers", func() bool { return n.hasWrittenAddress() && n.Call("getblockcount", nil) == nil })
}

const rpcAddrFile = "rpc.addr"

// staleTime is the modification time with which Launch marks the rpcAddrFile of an earlier process.
var staleTime = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// hasWrittenAddress reports whether commands can find the process. It answers calls a moment earlier.
func (n *Node) hasWrittenAddress() bool {
	file, err := os.Stat(filepath.Join(n.Dir, rpcAddrFile))
	return err == nil && file.Size() > 0 && file.ModTime().After(staleTime)
}

// Stop ends the process with a signal, and returns its exit code. It does nothing if Process is nil, and ends the test
// if the process has already exited.
func (n *Node) Stop(s os.Signal) (code int) {
	n.T.Helper()
	if n.Process != nil {
		code, n.Process = n.Process.Stop(s), nil
	}
	return code
}
