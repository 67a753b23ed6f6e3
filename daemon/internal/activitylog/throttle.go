package activitylog

import (
	"slices"
	"time"

	"golang.org/x/time/rate"

	"cairn/chain"
	"cairn/node"
)

const (
	linesPerSecond = 2
	burstLines     = 20
	summaryEvery   = 10 * time.Second

	// calmLines is how many lines the rate limiter must allow again for a burst to be over. With fewer, each short gap
	// in a steady load would end it.
	calmLines = 5
)

// A throttle sums up the lines that exceed its rate limit. A burst begins with the first such line, and lasts until the
// rate has fallen below the limit.
type throttle struct {
	limiter *rate.Limiter
	inBurst bool
	held    summary // empty unless inBurst is set
}

func newThrottle() throttle { return throttle{limiter: rate.NewLimiter(linesPerSecond, burstLines)} }

// admit reports whether a tally may have its own line. If not, it adds the tally to the summary.
func (th *throttle) admit(now time.Time, t tally) bool {
	if !th.limiter.AllowN(now, 1) {
		th.inBurst = true
	}
	if th.inBurst {
		th.held.add(now, t)
	}
	return !th.inBurst
}

// takeDue returns the summary if it is old enough, or if the burst is over. Otherwise, it returns an empty tally.
func (th *throttle) takeDue(now time.Time) tally {
	if th.inBurst && th.limiter.TokensAt(now) >= calmLines {
		th.inBurst = false
	}
	if th.inBurst && !th.held.isDue(now) {
		return tally{}
	}
	return th.held.take()
}

// A summary is a tally that waits for its line.
type summary struct {
	sum   tally
	since time.Time // when the first item was added
}

func (s *summary) add(now time.Time, t tally) {
	if s.sum.count == 0 {
		s.since = now
	}
	s.sum.add(t)
}

func (s *summary) isDue(now time.Time) bool { return now.Sub(s.since) >= summaryEvery }

func (s *summary) take() tally {
	sum := s.sum
	*s = summary{}
	return sum
}

// A tally describes any number of payments, or of blocks of one kind.
type tally struct {
	kind
	count      int
	downloaded int         // how many of the blocks the node has requested
	senders    []node.Peer // without duplicates; node.Self for the node's own user; empty for own blocks
	worker     string      // the Stratum miner that has found all the blocks, if there is one

	// These describe the last item.
	id     chain.Hash
	height uint64
	txs    int
}

// A kind says how a block was stored. No line mixes blocks of different kinds.
type kind struct{ isOwn, isOnSide bool }

func (t *tally) add(later tally) {
	if t.count > 0 && t.worker != later.worker {
		later.worker = ""
	}
	t.kind, t.worker = later.kind, later.worker
	t.id, t.height, t.txs = later.id, later.height, later.txs
	t.count += later.count
	t.downloaded += later.downloaded
	for _, p := range later.senders {
		if !slices.Contains(t.senders, p) {
			t.senders = append(t.senders, p)
		}
	}
}
