package daemon

import (
	"log/slog"
	"time"

	"golang.org/x/time/rate"
)

// A lastPeerLog reports a burst of losses, and then one per interval.
const (
	lastPeerBurst = 5
	lastPeerEvery = 10 * time.Minute
)

// lastPeerLog logs when the node has lost its last peer, which is how forks begin, and when it has one again. A loss
// above the rate limit is logged later, if it lasts.
type lastPeerLog struct {
	log     *slog.Logger
	closing <-chan struct{} // closed when the node begins to stop
	losses  *rate.Limiter

	lastPeer time.Time // when the node last had a peer; zero if it has had none
	logged   bool      // whether the last line has reported a loss
}

func newLastPeerLog(log *slog.Logger, closing <-chan struct{}) *lastPeerLog {
	return &lastPeerLog{log: log, closing: closing, losses: rate.NewLimiter(rate.Every(lastPeerEvery), lastPeerBurst)}
}

// observe must be called about once a second, with the number of connected peers.
func (l *lastPeerLog) observe(now time.Time, peers int) {
	select {
	case <-l.closing: // the node closes its connections itself
		return
	default:
	}
	if peers == 0 {
		l.logLoss(now)
		return
	}
	if l.logged {
		l.log.Info("the node has a peer again", "alone_for", l.aloneFor(now))
	}
	l.lastPeer = now
	l.logged = false
}

func (l *lastPeerLog) logLoss(now time.Time) {
	if l.lastPeer.IsZero() || l.logged || !l.losses.AllowN(now, 1) {
		return
	}
	l.log.Info("the node has lost its last peer", "alone_for", l.aloneFor(now))
	l.logged = true
}

func (l *lastPeerLog) aloneFor(now time.Time) string {
	return now.Sub(l.lastPeer).Round(time.Second).String()
}
