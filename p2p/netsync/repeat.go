package netsync

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// exchange is a request that is repeated until the peer replies to one of its copies. A reply is a receipt or the
// first byte of the answer. The node itself sees only the result of the whole exchange, so its penalties apply to
// peers that withhold data, and not to links that lose messages.
type exchange struct {
	ask     *Ask
	session *session
	started chain.Time
	size    int

	// copies holds the copies in flight: the oldest one, which a slow link will still answer, and those whose
	// reply is not overdue. Once the peer has replied, it holds only the copy that the reply belongs to.
	copies   []*requestCopy
	first    *requestCopy
	repeats  int
	lastSent chain.Time

	pending   bool       // whether the exchange is waiting for a reply
	receiving bool       // whether the answer has begun to arrive
	began     chain.Time // when it began
}

// requestCopy is one transmission of a request.
type requestCopy struct {
	Ask
	sent chain.Time
}

// sendWithRepeats sends a request. If the driver supports it, the request is repeated until the peer replies.
func (m *Machine) sendWithRepeats(now chain.Time, a *Ask) {
	s := m.sessions[a.To]
	if !m.cfg.Repeat || s == nil {
		m.addAction(a)
		return
	}
	x := &exchange{ask: a, session: s, started: now, size: a.Request.Size(), pending: true}
	a.exchange, s.link.pinged = x, m.roundTrip(a.To)
	s.link.unreplied += x.size
	x.first = m.sendRequestCopy(now, x, *a)
	m.scheduleRepeat(s.link.replyTimeout(), x)
}

// roundTrip returns the round trip to a peer that the driver has measured, or 0.
func (m *Machine) roundTrip(p node.Peer) chain.Time {
	if m.cfg.RoundTrip == nil {
		return 0
	}
	return min(m.cfg.RoundTrip(p), timeouts.LongestRoundTrip)
}

// cancelRequest aborts a request that was passed to sendWithRepeats. Its function read is still called.
func (m *Machine) cancelRequest(a *Ask) {
	x := a.exchange
	if x == nil {
		m.addAction(Cancel{a})
		return
	}
	x.stopRepeating()
	for _, c := range x.copies {
		m.addAction(Cancel{&c.Ask})
	}
}

func (m *Machine) sendRequestCopy(now chain.Time, x *exchange, a Ask) *requestCopy {
	c := &requestCopy{a, now}
	c.replied = func(now chain.Time, answer bool) {
		if m.handleReply(now, x, c) && answer && !x.receiving {
			x.receiving, x.began = true, now
			x.session.link.receiving++
		}
	}
	c.read = func(ck Checker, got node.Answer, err error) Step {
		then, size := x.ask.read(ck, got, err), got.Size()
		return Step{func(now chain.Time) {
			if m.endsExchange(now, x, c, err) {
				m.closeExchange(now, x, size)
				then.do(now)
			}
		}}
	}
	x.copies, x.lastSent = append(x.copies, c), now
	x.session.link.copies++
	m.addAction(&c.Ask)
	return c
}

func (m *Machine) scheduleRepeat(ms chain.Time, x *exchange) {
	m.scheduleAfter(ms, func(now chain.Time) { m.repeatRequest(now, x) })
}

// repeatRequest sends another copy of a request whose timeout has passed. While other answers from the peer are
// arriving, the reply may be queued behind them, so the timeout starts again when they have ended.
func (m *Machine) repeatRequest(now chain.Time, x *exchange) {
	if !x.pending || m.sessions[x.ask.To] != x.session || now-x.started >= repeatFor*timeouts.Reply(x.session.link.pinged) {
		return
	}
	l, lossy := &x.session.link, m.hasRecentLoss(now)
	interval := l.repeatInterval(x.repeats, lossy)
	if left := max(x.lastSent, l.idleSince) + interval - now; left > 0 {
		m.scheduleRepeat(left, x)
		return
	}
	oldest := x.copies[0]
	m.cancelRequestCopies(x, func(c *requestCopy) bool {
		return c != oldest && l.receiving == 0 && now-c.sent >= max(l.replyTimeout(), interval)
	})
	if !l.mayRepeat(now, x, lossy) {
		m.scheduleRepeat(interval, x)
		return
	}
	again := *x.ask
	again.Original = &x.first.Ask
	if again.Request.Want == node.WantHello {
		again.Request.Hello = m.newHelloForRepeat(now)
	}
	x.repeats++
	m.sendRequestCopy(now, x, again)
	m.scheduleRepeat(l.repeatInterval(x.repeats, lossy), x)
}

// newHelloForRepeat returns the hello for a repeated request. It has no time unless messages are known to get lost: the
// link is then probably slow or cut, and the peer would mistake the delay for a difference between the clocks.
func (m *Machine) newHelloForRepeat(now chain.Time) node.Hello {
	hello := m.speaker.OurHello(now)
	if !m.hasRecentLoss(now) {
		hello.Time = 0
	}
	return hello
}

// handleReply handles a reply to a copy. It returns false if that copy was cancelled, and the reply must be ignored.
func (m *Machine) handleReply(now chain.Time, x *exchange, c *requestCopy) bool {
	if !slices.Contains(x.copies, c) {
		return false
	}
	if x.pending {
		x.stopRepeating()
		m.cancelRequestCopies(x, func(other *requestCopy) bool { return other != c })
		if c != x.first {
			m.recordLoss(now, x)
		}
		x.session.link.recordRoundTrip(now, c.sent, m.hasRecentLoss(now))
	}
	return true
}

// hasRecentLoss reports whether a link has recently lost a message. The node then suspects all of its links, because
// the cause is often on its own side.
func (m *Machine) hasRecentLoss(now chain.Time) bool {
	return now < m.lossyUntil || m.periodic.lossyLeft > 0
}

// recordLoss records proof that a link has lost a message: the peer replied to a repeat, but not to the original
// request. Such a link also loses payments, which gossip does not send again, so the node compares its mempool with the
// peer's earlier than planned.
func (m *Machine) recordLoss(now chain.Time, x *exchange) {
	m.lossyUntil, x.session.link.spent = now+lossyFor, 0
	if now >= m.nextMissed {
		m.nextMissed = now + missedEvery
		m.node.Missed(now, x.ask.To)
	}
}

// endsExchange reports whether the result of a copy is the result of the exchange. A failure is not if another copy may
// still succeed. But if the original fails and no messages are known to get lost, the peer is probably unreachable.
func (m *Machine) endsExchange(now chain.Time, x *exchange, c *requestCopy, err error) bool {
	if err == nil {
		m.handleReply(now, x, c)
	}
	i, l := slices.Index(x.copies, c), &x.session.link
	if i < 0 {
		return false
	}
	var breach *ProtocolError
	final := err == nil || len(x.copies) == 1 || errors.As(err, &breach) || c == x.first && !m.hasRecentLoss(now)
	x.copies = slices.Delete(x.copies, i, i+1)
	l.copies--
	return final
}

// closeExchange releases everything that an exchange occupies. The parameter size is that of the answer.
func (m *Machine) closeExchange(now chain.Time, x *exchange, size int) {
	x.stopRepeating()
	l := &x.session.link
	if x.receiving {
		l.recordTransfer(now, x.began, size)
	}
	m.cancelRequestCopies(x, func(*requestCopy) bool { return true })
}

func (e *exchange) stopRepeating() {
	if e.pending {
		e.pending = false
		l := &e.session.link
		l.unreplied -= e.size
		if l.probe == e {
			l.probe = nil
		}
	}
}

func (m *Machine) cancelRequestCopies(x *exchange, selected func(*requestCopy) bool) {
	x.copies = slices.DeleteFunc(x.copies, func(c *requestCopy) bool {
		if !selected(c) {
			return false
		}
		x.session.link.copies--
		m.addAction(Cancel{&c.Ask})
		return true
	})
}
