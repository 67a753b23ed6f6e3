package links

import (
	"math/rand/v2"
	"sync"
	"time"
)

// direction is the state of a link in one direction: from one node to another. All connections between the two nodes
// share this state.
type direction struct {
	mu     sync.Mutex
	open   chan struct{} // closed unless there is a cut, so that a receive blocks only during a cut
	cut    bool
	delay  time.Duration
	jitter time.Duration
	extra  time.Duration // additional delay because of a fault, until the next heal
	rate   int64         // data rate in bits per second; 0 means unlimited
	busy   time.Time     // time at which the link will have transmitted all bytes sent so far
	took   time.Duration // travel time of the piece that arrived last
}

func newDirection() *direction {
	d := &direction{open: make(chan struct{})}
	close(d.open)
	return d
}

// setCut starts a cut if the parameter cut is true, and otherwise ends it.
func (d *direction) setCut(cut bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if cut == d.cut {
		return
	}
	d.cut = cut
	if cut {
		d.open = make(chan struct{})
	} else {
		close(d.open)
	}
}

// uncutSignal returns a channel that is closed as long as there is no cut. During a cut, the channel is open until the
// cut ends.
func (d *direction) uncutSignal() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.open
}

func (d *direction) isCut() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.cut
}

// arrivalTime returns the time at which a piece arrives if it is sent now. The parameter bytes is its size.
func (d *direction) arrivalTime(now time.Time, bytes int) time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.rate > 0 {
		if d.busy.Before(now) {
			d.busy = now
		}
		d.busy = d.busy.Add(time.Duration(int64(bytes) * 8 * int64(time.Second) / d.rate))
		now = d.busy
	}
	delay := d.delay + d.extra
	if d.jitter > 0 {
		delay += rand.N(2*d.jitter) - d.jitter
	}
	return now.Add(delay)
}

func (d *direction) withLock(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}
