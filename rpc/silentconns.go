package rpc

import (
	"net"
	"net/http"
	"sync"
)

// silentConns tracks connections on which no request has arrived yet, so that they can be closed before a shutdown.
// http.Server.Shutdown would wait for them as if they were active.
type silentConns struct {
	mu    sync.Mutex
	conns map[net.Conn]struct{}
	over  bool
}

// trackUntilFirstRequest tracks a new connection until the first request arrives or the connection is closed. The HTTP
// server calls it whenever the state of a connection changes.
func (s *silentConns) trackUntilFirstRequest(c net.Conn, state http.ConnState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case state != http.StateNew:
		delete(s.conns, c)
	case s.over:
		_ = c.Close()
	case s.conns == nil:
		s.conns = map[net.Conn]struct{}{c: {}}
	default:
		s.conns[c] = struct{}{}
	}
}

// close closes the tracked connections. After that, trackUntilFirstRequest closes new connections immediately.
func (s *silentConns) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.over = true
	for c := range s.conns {
		_ = c.Close() // this makes the server's pending read fail
	}
}
