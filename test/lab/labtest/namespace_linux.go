package labtest

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"cairn/test/testenv"
)

// A namespace must not get the main thread, which Go never ends.
func init() { runtime.LockOSThread() }

// Namespace is a network namespace without a name. It belongs to one thread of the test, and the kernel kills its
// processes when that thread ends. So nothing remains of it, even if the test itself is killed.
type Namespace struct {
	t      *testing.T
	thread int
	calls  chan func()
	closed chan struct{}
}

// CheckNamespaces returns the reason why this process cannot use namespaces, or nil if it can.
func CheckNamespaces() error {
	for _, tool := range []string{"ip", "tc", "nft", "conntrack", "vde_switch", "wirefilter"} {
		_, err := exec.LookPath(tool)
		if err != nil {
			return fmt.Errorf("missing: %s. As root, tools/scripts/require.sh netns installs it", tool)
		}
	}
	probe := exec.Command("sh", "-c", "nft add table ip probe && ip link add type veth && ip tuntap add mode tap")
	probe.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS}
	out, err := probe.CombinedOutput()
	if err != nil {
		return fmt.Errorf("network namespaces need root, and a kernel with nftables, veth and tap devices: %w %s", err, out)
	}
	return nil
}

// NeedNamespaces ends the test, as testenv.Need does, unless this process can use namespaces.
func NeedNamespaces(t *testing.T) {
	t.Helper()
	testenv.Root(t)
	testenv.Need(t, "network namespaces", CheckNamespaces())
}

// NewNamespace creates a namespace that contains only a loopback interface. It ends with the test.
func NewNamespace(t *testing.T) *Namespace {
	t.Helper()
	n := &Namespace{t: t, calls: make(chan func()), closed: make(chan struct{})}
	entered := make(chan error)
	go n.enterAndRunCalls(entered)
	err := <-entered
	if err != nil {
		t.Fatalf("create a network namespace: %v", err)
	}
	t.Cleanup(func() { close(n.closed) })
	n.IP("link set lo up")
	return n
}

// enterAndRunCalls moves its thread into a new namespace, and runs calls there. It never unlocks the thread, so that Go
// ends the thread instead of reusing it.
func (n *Namespace) enterAndRunCalls(entered chan<- error) {
	runtime.LockOSThread()
	n.thread = syscall.Gettid()
	err := syscall.Unshare(syscall.CLONE_NEWNET | syscall.CLONE_NEWNS)
	if err == nil {
		err = syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, "")
	}
	entered <- err
	for err == nil {
		select {
		case call := <-n.calls:
			call()
		case <-n.closed:
			return
		}
	}
}

// runInside calls f on the namespace's thread.
func (n *Namespace) runInside(f func() error) error {
	result := make(chan error, 1)
	select {
	case n.calls <- func() { result <- f() }:
		return <-result
	case <-n.closed:
		return net.ErrClosed
	}
}

// Start starts a command in the namespace. The command gets its own session: the signals of the test's terminal do not
// reach it, and Linux, which shares the processors among sessions, does not let other commands starve it.
func (n *Namespace) Start(c *exec.Cmd) error {
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setsid: true}
	return n.runInside(c.Start)
}

// Run is like Start, but waits for the command.
func (n *Namespace) Run(c *exec.Cmd) error {
	err := n.Start(c)
	if err != nil {
		return err
	}
	return c.Wait()
}

// Output runs a command, and returns its standard output without surrounding space. An error includes all output.
func (n *Namespace) Output(c *exec.Cmd) (string, error) {
	var out, stderr strings.Builder
	c.Stdout, c.Stderr = &out, &stderr
	if err := n.Run(c); err != nil {
		return "", fmt.Errorf("%v: %w\n%s%s", c, err, &out, &stderr)
	}
	return strings.TrimSpace(out.String()), nil
}

// MustOutput is like Output, but ends the test if the command fails.
func (n *Namespace) MustOutput(c *exec.Cmd) string {
	n.t.Helper()
	out, err := n.Output(c)
	n.must(err)
	return out
}

// Launch starts a command that runs until the test ends, or until stop is called.
func (n *Namespace) Launch(c *exec.Cmd) (stop func()) {
	n.t.Helper()
	n.must(n.Start(c))
	stop = sync.OnceFunc(func() {
		_ = c.Process.Kill()
		_ = c.Wait()
	})
	n.t.Cleanup(stop)
	return stop
}

// DialContext connects to an address inside the namespace. The address must be numeric, because Go dials a host name
// from other threads.
func (n *Namespace) DialContext(ctx context.Context, network, address string) (conn net.Conn, err error) {
	err = n.runInside(func() error {
		conn, err = new(net.Dialer).DialContext(ctx, network, address)
		return err
	})
	return conn, err
}

// IP runs the program ip with each of the given lines as its arguments.
func (n *Namespace) IP(lines ...string) {
	n.t.Helper()
	n.must(n.runProgram(strings.Join(lines, "\n"), "ip", "-batch", "-"))
}

// Replace shows the namespace's processes another file in place of the one at path.
func (n *Namespace) Replace(path, file string) {
	n.t.Helper()
	n.must(n.runInside(func() error { return syscall.Mount(file, path, "", syscall.MS_BIND, "") }))
}

// MountDisk shows the namespace's processes an empty disk of the given bytes in place of a directory. The disk is in
// memory, and takes only as much of it as its files.
func (n *Namespace) MountDisk(dir string, size int64) {
	n.t.Helper()
	n.mountTmpfs(dir, size, 0)
}

// ResizeDisk changes the size of a disk from MountDisk. Its files must still fit.
func (n *Namespace) ResizeDisk(dir string, size int64) {
	n.t.Helper()
	n.mountTmpfs(dir, size, syscall.MS_REMOUNT)
}

func (n *Namespace) mountTmpfs(dir string, size int64, flags uintptr) {
	n.t.Helper()
	n.must(n.runInside(func() error { return syscall.Mount("tmpfs", dir, "tmpfs", flags, fmt.Sprint("mode=700,size=", size)) }))
}

// Path returns the path by which the test reaches a file as the namespace's processes see it, even on a disk from
// MountDisk.
func (n *Namespace) Path(file string) string {
	return fmt.Sprintf("/proc/%d/task/%d/root%s", os.Getpid(), n.thread, file)
}

// setNetSysctl changes a setting below /proc/sys/net.
func (n *Namespace) setNetSysctl(name string, value int) {
	n.t.Helper()
	n.must(n.runInside(func() error { return os.WriteFile("/proc/sys/net/"+name, []byte(strconv.Itoa(value)), 0) }))
}

// runProgram runs a program with the given standard input.
func (n *Namespace) runProgram(input, name string, args ...string) error {
	c := exec.Command(name, args...)
	c.Stdin = strings.NewReader(input)
	if _, err := n.Output(c); err != nil {
		return fmt.Errorf("%w\n%s", err, input)
	}
	return nil
}

func (n *Namespace) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}
