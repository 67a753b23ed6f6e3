package connlimit

import (
	"bytes"
	"log/slog"
	"math"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
)

// Each server may use a quarter of the files for its connections.
func TestAllowedConnectionsAreQuarterOfOpenFileLimit(t *testing.T) {
	for _, c := range []struct{ most, files, want int }{
		{2048, math.MaxInt, 2048}, {2048, 1024, 256}, {256, 1024, 256}, {2048, 40, 10}, {2048, 3, 1},
	} {
		if got := allowed(c.most, c.files); got != c.want {
			t.Errorf("%d wanted, %d files: %d, want %d", c.most, c.files, got, c.want)
		}
	}
}

// exhaustedListener is a listener of a process without free file descriptors.
type exhaustedListener struct{ net.Listener }

func (exhaustedListener) Accept() (net.Conn, error) {
	return nil, &net.OpError{Op: "accept", Net: "tcp", Err: os.NewSyscallError("accept4", syscall.EMFILE)}
}

// Although the server keeps retrying, there is only one warning, with the cause and the advice.
func TestFileDescriptorExhaustionIsLoggedOnce(t *testing.T) {
	var log bytes.Buffer
	l := New("RPC", 0, slog.New(slog.NewTextHandler(&log, nil))).Listener(exhaustedListener{})
	for range 3 {
		if _, err := l.Accept(); err == nil {
			t.Fatal("Accept succeeded without a file descriptor")
		}
	}
	said := log.String()
	if strings.Count(said, "level=WARN") != 1 || !strings.Contains(said, "too many files are open") || !strings.Contains(said, "ulimit -n") {
		t.Errorf("the log says %q", said)
	}
}

// Two listeners share one limit. A client beyond the limit is logged, and served once another disconnects.
func TestListenersShareConnectionLimit(t *testing.T) {
	reader, writer := net.Pipe()
	defer reader.Close()
	limit := New("RPC", 1, slog.New(slog.NewTextHandler(writer, nil)))
	var accepted []net.Conn
	first, second := listen(t), listen(t)
	call(t, first)
	c, err := limit.Listener(first).Accept()
	if err != nil {
		t.Fatal(err)
	}
	call(t, second)
	done := make(chan error, 1)
	go func() {
		c, err := limit.Listener(second).Accept()
		accepted = append(accepted, c)
		done <- err
	}()
	said := make([]byte, 1000)
	n, err := reader.Read(said) // Accept is waiting
	if err != nil || !strings.Contains(string(said[:n]), "connections=1") {
		t.Errorf("the log says %q, %v", said[:n], err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	_ = c.Close() // a second Close releases nothing
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if len(limit.open) != 1 {
		t.Errorf("%d connections are counted, want 1", len(limit.open))
	}
	accepted[0].Close()
}

func listen(t *testing.T) net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

func call(t *testing.T, l net.Listener) {
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
}
