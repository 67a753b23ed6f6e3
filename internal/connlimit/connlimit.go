package connlimit

import (
	"errors"
	"log/slog"
	"net"
	"sync"
	"syscall"
	"time"

	"golang.org/x/time/rate"
)

// share determines the limit for one server: its connections may use a quarter of the files that the process may
// open. A node runs up to three servers, and also needs files for its database and its peers.
const share = 4

// Allowed returns how many connections a server may keep open at the same time: the given number, or a quarter of the
// files that the process may open if that is less.
func Allowed(most int) int { return allowed(most, openFiles()) }

func allowed(most, files int) int { return max(1, min(most, files/share)) }

// Limiter limits the open connections of one server. It logs a warning when clients have to wait, because to them the
// server seems to have failed.
type Limiter struct {
	server  string // name of the server in log messages
	log     *slog.Logger
	open    chan struct{} // contains one element for each open connection; nil means no limit
	warning rate.Sometimes
}

// New returns a Limiter that allows n open connections. If n is 0, there is no limit, and the Limiter only logs a
// warning when the process cannot open more files.
func New(server string, n int, log *slog.Logger) *Limiter {
	l := &Limiter{server: server, log: log, warning: rate.Sometimes{Interval: warnEvery}}
	if n > 0 {
		l.open = make(chan struct{}, n)
	}
	return l
}

// Listener wraps a listener, so that it accepts connections only while the limit allows them. Further clients wait in
// the operating system's queue. Several listeners of one server can share a Limiter.
func (l *Limiter) Listener(of net.Listener) net.Listener { return &listener{Listener: of, limit: l} }

type listener struct {
	net.Listener
	limit *Limiter
}

// Accept waits until the limit allows another connection, and then accepts one. If the listener is closed during the
// wait, Accept returns only after another connection has ended. This is no problem, because a stopping server closes
// all of its connections.
func (l *listener) Accept() (net.Conn, error) {
	l.limit.acquireSlot()
	c, err := l.Listener.Accept()
	if err != nil {
		l.limit.releaseSlot()
		l.limit.warnIfTooManyFiles(err)
		return nil, err
	}
	return &conn{Conn: c, limit: l.limit}, nil
}

func (l *Limiter) acquireSlot() {
	if l.open == nil {
		return
	}
	select {
	case l.open <- struct{}{}:
	default:
		cure := "stop idle clients"
		if cap(l.open) == openFiles()/share {
			cure = raise
		}
		l.warnThrottled("the server has reached its limit of open connections: other clients wait until one is closed",
			"connections", cap(l.open), "cure", cure)
		l.open <- struct{}{}
	}
}

func (l *Limiter) releaseSlot() {
	if l.open != nil {
		<-l.open
	}
}

// warnIfTooManyFiles logs a warning if err says that a connection could not be accepted because too many files are
// open.
func (l *Limiter) warnIfTooManyFiles(err error) {
	if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		l.warnThrottled("no connection can be accepted: too many files are open", "err", err, "cure", raise)
	}
}

// warnEvery is the minimum interval between warnings. Otherwise, a full server would log a warning each time a client
// disconnects and another one takes its place.
const warnEvery = 10 * time.Minute

// raise is the advice in warnings about the limit of open files.
const raise = "stop idle clients, or raise the limit with `ulimit -n` before the node starts"

func (l *Limiter) warnThrottled(text string, args ...any) {
	l.warning.Do(func() {
		l.log.Warn(text, append([]any{"server", l.server, "open files allowed", openFiles()}, args...)...)
	})
}

type conn struct {
	net.Conn
	limit *Limiter
	once  sync.Once
}

// Close closes the connection, so that the server can accept another one.
func (c *conn) Close() error {
	c.once.Do(c.limit.releaseSlot)
	return c.Conn.Close()
}
