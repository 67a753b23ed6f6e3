package netsync

import (
	"cairn/chain"
	"cairn/node/timeouts"
)

// link is what a node has observed about its connection to one peer: how long replies take, and how many repeats the
// peer has drawn. It decides when an unanswered request is repeated.
type link struct {
	roundTrip chain.Time // smoothed time from a request to the first byte of the reply, in eighths of a millisecond; 0 until it is measured
	deviation chain.Time // smoothed deviation from roundTrip, in the same unit
	perKB     chain.Time // time in milliseconds that 1,000 bytes of the last large answer took to arrive

	pinged chain.Time // round trip in milliseconds that the driver has measured; 0 if unknown

	spent    int        // number of repeats since the last one that helped, less the refills
	refilled chain.Time // when spent was last reduced

	probe *exchange // the only request that is repeated, unless messages are known to get lost

	copies    int        // number of copies of requests in flight
	unreplied int        // total size in bytes of the requests that have no reply yet
	receiving int        // number of answers that have begun to arrive, but are not complete
	idleSince chain.Time // when the last of those answers ended
}

// recordRoundTrip records the time from a request to the first byte of its reply, as RFC 6298 does. It ignores a reply
// that was queued behind another answer, and one that was read after its timeout, because this process was paused.
func (l *link) recordRoundTrip(now, sent chain.Time, lossy bool) {
	queued := l.receiving > 0 || l.idleSince > sent
	if queued || now-sent > timeouts.Reply(l.pinged) {
		return
	}
	took := 8 * min(max(now-sent, 1), timeouts.LongestRoundTrip)
	if l.roundTrip == 0 || lossy && l.isOutdatedBy(took) {
		l.roundTrip, l.deviation = took, took/4
		return
	}
	l.deviation += (max(took-l.roundTrip, l.roundTrip-took) - l.deviation) / 4
	l.roundTrip += (took - l.roundTrip) / 8
}

// isOutdatedBy reports whether a new measurement, and the driver's pings if any, are far below roundTrip. It then
// probably stems from a pause, a cut or a delay that has ended. Smoothing it away takes dozens of replies, during which
// lost requests are repeated too late. Without losses, it is better kept, because the link may just be congested.
func (l *link) isOutdatedBy(took chain.Time) bool {
	return outdatedFactor*max(took, 8*l.pinged) < l.roundTrip
}

// recordTransfer records that an answer of the given size began to arrive at the time began, and has now ended.
func (l *link) recordTransfer(now, began chain.Time, size int) {
	l.receiving--
	l.idleSince = now
	if size > packetSize {
		l.perKB = min((now-began)*1000/chain.Time(size), slowestPerKB)
	}
}

// replyTimeout returns the time after which a reply is overdue.
func (l *link) replyTimeout() chain.Time { return l.roundTripWithMargin() + l.pendingSendTime() }

func (l *link) roundTripWithMargin() chain.Time {
	if l.roundTrip == 0 {
		return max(firstTimeout, l.pinged+min(l.pinged/4, mostMargin))
	}
	return max(l.roundTrip/8+min(max(l.deviation/2, leastMargin), mostMargin), shortestTimeout)
}

// pendingSendTime returns the time needed to send all requests that have no reply, because they may be queued together.
func (l *link) pendingSendTime() chain.Time {
	return chain.Time(max(l.unreplied-packetSize, 0)) * l.perKB / 1000
}

// repeatInterval returns the time between the latest copy of a request and the next one. If messages are known to get
// lost, continued silence means heavy loss, so the interval shrinks with the number of repeats. Otherwise it grows,
// because the link is more likely to be slow or cut.
func (l *link) repeatInterval(repeats int, lossy bool) chain.Time {
	wait := l.roundTripWithMargin()
	if lossy {
		return wait/chain.Time(min(1+repeats/2, maxOverlap)) + l.pendingSendTime()
	}
	for range min(repeats, probeBudget) {
		wait += wait / 4
	}
	return wait + l.pendingSendTime()
}

// mayRepeat reports whether a request may be repeated now. Unless messages are known to get lost, one request at a time
// probes the link, because a busy peer that sends no receipts has to process every copy.
func (l *link) mayRepeat(now chain.Time, x *exchange, lossy bool) bool {
	if l.probe == nil {
		l.probe = x
	}
	return l.receiving == 0 && l.copies < maxActive && (lossy || l.probe == x) && l.trySpendRepeatBudget(now, lossy)
}

// trySpendRepeatBudget charges one repeat against the budget, and returns false if the budget is used up. The budget is
// small unless messages are known to get lost, so a peer that is dead, cut off or slow receives few repeats.
func (l *link) trySpendRepeatBudget(now chain.Time, lossy bool) bool {
	budget := probeBudget
	if lossy {
		budget = repeatBudget
	}
	refills := (now - l.refilled) / refillEvery
	l.refilled += refills * refillEvery
	if l.spent = int(max(chain.Time(min(l.spent, budget))-refills, 0)); l.spent == budget {
		return false
	}
	l.spent++
	return true
}
