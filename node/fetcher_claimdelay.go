package node

import "cairn/chain"

const (
	counterSlack = 1000 // maximum difference in milliseconds between a hello's time and its counter, if the counter is a time
	maxDrift     = 1000 // two clocks are assumed to drift apart by at most 1 ms in this many milliseconds
)

// claimDelay estimates how much longer than usual a peer's latest tip claim took to arrive. When a partition ends,
// the claims that it held back arrive at once, and must not be mistaken for the peer's current tip.
//
// The counter of a claim is the time on its author's clock (see OurTip). So the arrival time minus the counter is
// constant, except for delays, and its smallest value belongs to a claim that was not delayed. The protocol does not
// require the counter to be a time. If it is not, the estimate is 0.
type claimDelay struct {
	timed  bool       // whether the counter in the peer's last hello was a time
	least  chain.Time // smallest difference between arrival time and counter since that hello
	at     chain.Time // when the claim with that difference arrived
	latest chain.Time // delay of the latest claim
}

// reset starts a new estimate. Peers repeat their hellos whenever a clock was set.
func (d *claimDelay) reset(now chain.Time, h Hello) {
	counter := chain.Time(h.Tip.Counter)
	d.timed = h.Time > 0 && counter >= h.Time && counter-h.Time <= counterSlack
	d.least, d.at = now-counter, now
}

// estimate estimates the delay of a claim that has just arrived. Only a connected peer reports that its clock was set,
// so the claims of other peers count as not delayed.
func (d *claimDelay) estimate(now chain.Time, counter uint64, connected bool) {
	d.latest = 0
	if !d.timed || !connected {
		return
	}
	lag, usual := now-chain.Time(counter), d.least+(now-d.at)/maxDrift
	if lag <= usual {
		d.least, d.at = lag, now
		return
	}
	d.latest = min(lag-usual, now-d.at)
}
