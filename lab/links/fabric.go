package links

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"
)

// Fabric contains all links of a lab.
type Fabric struct {
	directions [][]*direction // state of each direction between two nodes, indexed by the sending node, then by the receiving node
	all        sync.WaitGroup
	life       context.Context // ends when the Fabric is closed
	end        context.CancelFunc
}

// New returns a Fabric for the given number of nodes. All links have the same delay, which varies at random by up to
// jitter, and the same rate in bits per second; a rate of 0 means unlimited.
func New(nodes int, delay, jitter time.Duration, rate int64) *Fabric {
	f := &Fabric{directions: make([][]*direction, nodes)}
	f.life, f.end = context.WithCancel(context.Background())
	for i := range f.directions {
		f.directions[i] = make([]*direction, nodes)
		for j := range f.directions[i] {
			d := newDirection()
			d.delay, d.jitter, d.rate = delay, jitter, rate
			f.directions[i][j] = d
		}
	}
	return f
}

// Listen opens a port through which one node can dial another, and returns the port. It forwards the connections to
// target, the address of the other node.
func (f *Fabric) Listen(from, to int, target string) (port int, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, fmt.Errorf("open a port for a link: %w", err)
	}
	f.all.Go(func() {
		<-f.life.Done()
		_ = l.Close()
	})
	f.all.Go(func() { f.acceptLoop(l, from, to, target) })
	return l.Addr().(*net.TCPAddr).Port, nil
}

func (f *Fabric) acceptLoop(l net.Listener, from, to int, target string) {
	for {
		c, err := l.Accept()
		if err != nil {
			select {
			case <-f.life.Done():
				return
			case <-time.After(100 * time.Millisecond): // try again later: the process has probably run out of file descriptors
				continue
			}
		}
		f.all.Go(func() { f.proxyConnection(c, f.directions[from][to], f.directions[to][from], target) })
	}
}

// Cut holds back all bytes that one node sends to another, until Restore or Heal is called.
func (f *Fabric) Cut(from, to int) { f.directions[from][to].setCut(true) }

// Slow delays all bytes that one node sends to another by an additional time. The delays of repeated calls add up.
func (f *Fabric) Slow(from, to int, by time.Duration) {
	d := f.directions[from][to]
	d.withLock(func() { d.extra += by })
}

// Restore ends the cut and the additional delay in the direction from one node to another.
func (f *Fabric) Restore(from, to int) {
	d := f.directions[from][to]
	d.withLock(func() { d.extra = 0 })
	d.setCut(false)
}

// Heal ends all cuts and additional delays.
func (f *Fabric) Heal() {
	f.eachDirection(func(from, to int, _ *direction) { f.Restore(from, to) })
}

func (f *Fabric) eachDirection(do func(from, to int, d *direction)) {
	for i, row := range f.directions {
		for j, d := range row {
			if i != j {
				do(i, j, d)
			}
		}
	}
}

// State is the state of a link in the direction from one node to another.
type State struct {
	From, To int
	Cut      bool
	Extra    time.Duration
	Took     time.Duration // travel time of the data that arrived last
}

// Faults returns the state of each direction that is cut or slowed.
func (f *Fabric) Faults() (list []State) {
	f.eachDirection(func(from, to int, d *direction) {
		d.withLock(func() {
			if d.cut || d.extra > 0 {
				list = append(list, State{from, to, d.cut, d.extra, d.took})
			}
		})
	})
	return list
}

// Close closes all ports and connections, and waits until the goroutines that served them have exited.
func (f *Fabric) Close() {
	f.end()
	f.all.Wait()
}
