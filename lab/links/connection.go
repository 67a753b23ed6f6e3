package links

import (
	"bytes"
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// At most maxPieces pieces of pieceSize bytes are in flight in each direction of a connection. Further bytes wait in
// the sender's socket, as on a real link.
const (
	pieceSize = 16 << 10
	maxPieces = 256
)

// dialTimeout limits the wait for a node that accepts no connections. It must outlast stalls of the lab's own process.
const dialTimeout = 20 * time.Second

// piece contains some of the bytes that a node has sent, and the time at which they arrive.
type piece struct {
	bytes []byte
	sent  time.Time
	due   time.Time
}

// connection is a forwarded TCP connection between two nodes.
type connection struct {
	done   <-chan struct{} // closed by end, or when the Fabric is closed
	end    context.CancelFunc
	closed atomic.Int32 // number of nodes that have closed their side; once both have, bytes that a cut still holds back are discarded
}

// proxyConnection forwards a connection to the node at target, until both nodes have closed it or the Fabric is closed.
func (f *Fabric) proxyConnection(dialled net.Conn, there, back *direction, target string) {
	defer dialled.Close()
	answering, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(f.life, "tcp", target)
	if err != nil {
		return // the other node is not running; the dialling node notices this, because its connection is closed
	}
	defer answering.Close()
	life, end := context.WithCancel(f.life)
	defer end()
	c := &connection{done: life.Done(), end: end}
	var both sync.WaitGroup
	both.Go(func() { c.forwardWithDelay(answering, dialled, there) })
	both.Go(func() { c.forwardWithDelay(dialled, answering, back) })
	f.all.Go(func() {
		<-c.done
		_ = dialled.Close()
		_ = answering.Close()
	})
	both.Wait()
}

// forwardWithDelay copies bytes from one node to the other, in order. It delivers each piece at its time of arrival, or
// when the current cut ends, if that is later.
func (c *connection) forwardWithDelay(to, from net.Conn, d *direction) {
	pieces := make(chan piece, maxPieces)
	var reader sync.WaitGroup
	reader.Go(func() {
		defer close(pieces)
		c.readPieces(from, d, pieces)
	})
	defer reader.Wait()
	for p := range pieces {
		if !c.waitUntilDeliverable(p.due, d) {
			return
		}
		if _, err := to.Write(p.bytes); err != nil {
			c.end()
			return
		}
		d.withLock(func() { d.took = time.Since(p.sent) })
	}
	if !c.waitUntilDeliverable(time.Time{}, d) { // during a cut, delay the end of the stream as well
		return
	}
	if t, ok := to.(*net.TCPConn); ok {
		_ = t.CloseWrite()
	}
}

func (c *connection) readPieces(from net.Conn, d *direction, pieces chan<- piece) {
	defer func() {
		if c.closed.Add(1) == 2 && d.isCut() {
			c.end()
		}
	}()
	var last time.Time
	b := make([]byte, pieceSize)
	for {
		n, err := from.Read(b)
		if n > 0 {
			now := time.Now()
			due := d.arrivalTime(now, n)
			if due.Before(last) { // keep the order of the bytes, even if a later piece has a shorter random delay
				due = last
			}
			last = due
			select {
			case pieces <- piece{bytes.Clone(b[:n]), now, due}:
			case <-c.done:
				return
			}
		}
		if err != nil {
			return
		}
	}
}

// waitUntilDeliverable blocks until the given time and, during a cut, until the cut ends. It returns false if the
// connection ends first.
func (c *connection) waitUntilDeliverable(due time.Time, d *direction) bool {
	if left := time.Until(due); left > 0 {
		select {
		case <-time.After(left):
		case <-c.done:
			return false
		}
	}
	select {
	case <-d.uncutSignal():
		return true
	case <-c.done:
		return false
	}
}
