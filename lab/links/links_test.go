package links

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// echo answers each line with the same line.
func echo(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				_, _ = io.Copy(c, c)
			}()
		}
	}()
	return l.Addr().String()
}

func dial(t *testing.T, f *Fabric, from, to int, target string) (net.Conn, *bufio.Reader) {
	t.Helper()
	port, err := f.Listen(from, to, target)
	if err != nil {
		t.Fatal(err)
	}
	c, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c, bufio.NewReader(c)
}

func say(t *testing.T, c net.Conn, line string) {
	t.Helper()
	if _, err := fmt.Fprintln(c, line); err != nil {
		t.Fatal(err)
	}
}

func hear(t *testing.T, c net.Conn, r *bufio.Reader, want string) {
	t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(20 * time.Second))
	if got, err := r.ReadString('\n'); err != nil || strings.TrimSpace(got) != want {
		t.Fatalf("heard %q, %v; want %q", got, err, want)
	}
}

// Each direction is cut separately. Bytes sent during the cut arrive after the heal, in order.
func TestBytesSentDuringPartitionArriveAfterItEnds(t *testing.T) {
	for name, cut := range map[string]func(*Fabric){
		"there": func(f *Fabric) { f.Cut(0, 1) },
		"back":  func(f *Fabric) { f.Cut(1, 0) },
	} {
		t.Run(name, func(t *testing.T) {
			f := New(2, 0, 0, 0)
			defer f.Close()
			c, r := dial(t, f, 0, 1, echo(t))
			say(t, c, "one")
			hear(t, c, r, "one")
			cut(f)
			say(t, c, "two")
			say(t, c, "three")
			_ = c.SetReadDeadline(time.Now().Add(50 * time.Millisecond))
			if got, err := r.ReadString('\n'); err == nil {
				t.Fatalf("%q crossed the cut", got)
			}
			if s := f.Faults(); len(s) != 1 || !s[0].Cut {
				t.Errorf("%+v", s)
			}
			f.Heal()
			hear(t, c, r, "two")
			hear(t, c, r, "three")
		})
	}
}

func TestNewConnectionsWaitUntilPartitionEnds(t *testing.T) {
	f := New(2, 0, 0, 0)
	defer f.Close()
	f.Cut(0, 1)
	f.Cut(1, 0)
	c, r := dial(t, f, 0, 1, echo(t))
	say(t, c, "late")
	f.Heal()
	hear(t, c, r, "late")
}

func TestCuttingOneLinkLeavesOthersWorking(t *testing.T) {
	f := New(3, 0, 0, 0)
	defer f.Close()
	f.Cut(0, 1)
	f.Cut(1, 0)
	c, r := dial(t, f, 0, 2, echo(t))
	say(t, c, "whole")
	hear(t, c, r, "whole")
}

func TestStatisticsReportMeasuredLinkDelay(t *testing.T) {
	f := New(2, 5*time.Millisecond, 4*time.Millisecond, 8_000_000)
	defer f.Close()
	f.Slow(0, 1, 30*time.Millisecond)
	c, r := dial(t, f, 0, 1, echo(t))
	for i := range 20 {
		say(t, c, fmt.Sprint(i))
	}
	for i := range 20 {
		hear(t, c, r, fmt.Sprint(i))
	}
	say(t, c, "last") // a link notes the delay of a piece after delivering it, but before delivering the next
	hear(t, c, r, "last")
	if s := f.Faults(); len(s) != 1 || s[0].Took < 31*time.Millisecond {
		t.Errorf("%+v", s)
	}
}

// The end of a stream is delivered, and Close ends connections that are held by a cut.
func TestEOFIsForwardedAndCloseEndsBlockedConnections(t *testing.T) {
	f := New(2, 0, 0, 0)
	c, r := dial(t, f, 0, 1, echo(t))
	say(t, c, "last")
	if err := c.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	hear(t, c, r, "last")
	if _, err := r.ReadString('\n'); err != io.EOF {
		t.Errorf("the answer ends with %v", err)
	}
	held, _ := dial(t, f, 0, 1, echo(t))
	f.Cut(0, 1)
	say(t, held, "never")
	f.Close()
}

// A short message that waits for the end of a cut does not occupy the memory of a whole piece.
func TestMessagesQueuedDuringPartitionUseLittleMemory(t *testing.T) {
	near, far := net.Pipe()
	go func() {
		_, _ = near.Write([]byte("ping"))
		_ = near.Close()
	}()
	pieces := make(chan piece, 1)
	new(connection).readPieces(far, newDirection(), pieces)
	if held := (<-pieces).bytes; string(held) != "ping" || cap(held) > 100 {
		t.Errorf("%q occupies %d bytes", held, cap(held))
	}
}
