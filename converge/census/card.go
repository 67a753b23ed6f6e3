package census

import (
	"encoding/binary"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// Card is what a node states about itself, besides its tip.
type Card struct {
	Counter uint64  // counter of the author's claim at that time; 0 if there is no card
	Rate    *uint64 // hashes per second; nil if unknown
	Agent   string
}

// holdsAt reports whether a card is current, given the counter of its author's last claim. Counters follow the author's
// clock in milliseconds. Cards stop arriving if the only relay of the claims forwards no cards.
func (c *Card) holdsAt(counter uint64) bool {
	const life = uint64(2*timeouts.Card + timeouts.ClaimLife) // one card may get lost
	return c.Counter != 0 && distance(counter, c.Counter) <= life
}

// mayMine reports whether the card's hash rate is unknown, or above zero.
func (c *Card) mayMine() bool { return c.Rate == nil || *c.Rate > 0 }

// Append appends the encoding of the card, which its author signs, to b.
func (c *Card) Append(b []byte) []byte {
	b = chain.AppendBytes(binary.LittleEndian.AppendUint64(b, c.Counter), []byte(c.Agent))
	if c.Rate == nil {
		return append(b, 0)
	}
	return binary.LittleEndian.AppendUint64(append(b, 1), *c.Rate)
}

func readCard(in *chain.Reader) Card {
	c := Card{Counter: in.Uint64(), Agent: string(in.Bytes(node.MaxAgent))}
	if readFlag(in) {
		c.Rate = new(in.Uint64())
	}
	if c.Counter == 0 {
		in.Fail("a card without a counter")
	}
	return c
}

// forgetRates makes the hash rates of all other nodes unknown, until each is heard again. It is called
// while the user has cut this node off: that is an experiment, in which the other side is likely to start mining.
func (c *Census) forgetRates(now chain.Time) {
	for _, r := range c.records {
		r.cutOff = now
		if r.report.Card.Counter != 0 {
			r.WasIdle = !r.mayMine()
			r.setCard(Card{}, nil)
			c.changed = true
		}
	}
}

// hasStatedIdle reports whether the node's last card states a hash rate of zero, even if forgetRates has dropped it.
func (r *Record) hasStatedIdle() bool {
	if r.report.Card.Counter == 0 {
		return r.WasIdle
	}
	return !r.mayMine()
}

// hasWithdrawnRate reports whether the node's card states no hash rate, as it does before `cairn peers off`.
func (r *Record) hasWithdrawnRate() bool {
	return r.report.Card.Counter != 0 && r.report.Card.Rate == nil
}

// cutOffDistant makes the hash rates of the distant nodes unknown until each is heard again, because a peer that may
// have relayed their claims has cut itself off. It leaves alone those that were already silent.
func (c *Census) cutOffDistant(now chain.Time) {
	for _, r := range c.records {
		if r.Distant && r.IsFresh(now) {
			r.cutOff = now
		}
	}
}

// ownCard is the card that this node has last published.
type ownCard struct {
	Card
	at       chain.Time
	urgent   bool // whether it was published at once
	measured bool // whether any card since the start has stated a rate
}

// RatesChanged returns when another node has last stated a different hash rate, or 0 if none has since the start.
func (c *Census) RatesChanged() chain.Time { return c.ratesChanged }

// Card returns the card that this node has last published.
func (c *Census) Card() Card { return c.own.Card }

// Restate reports whether this node must publish a new card, given its present hash rate, which is nil if unknown. If
// so, it calls issue for the card's counter and agent.
func (c *Census) Restate(now chain.Time, rate *uint64, issue func() Card) (due bool) {
	delay := c.own.delay(rate)
	if now-c.own.at < delay {
		return false
	}
	c.own = ownCard{Card: issue(), at: now, urgent: delay == 0, measured: c.own.measured || rate != nil}
	c.own.Rate = rate
	return true
}

// delay returns the time after this card at which the next one is due, given the present hash rate.
func (o *ownCard) delay(rate *uint64) chain.Time {
	switch {
	case o.at == 0: // the first card
		return 0
	case rate != nil && !o.measured: // a node that vanishes without a rate stops all waits
		return 0
	case understates(o.Rate, rate): // the others would understate a risk
		return 0
	case o.urgent: // it is repeated, in case the message was lost
		return timeouts.Claim
	case rate != nil && o.Rate == nil: // the rate is known again
		return timeouts.Claim
	case understates(rate, o.Rate): // it has fallen below half, so the others would expect blocks that do not come
		return timeouts.Claim
	case !isSimilar(o.Rate, rate):
		return timeouts.ClaimLife
	}
	return timeouts.Card
}

// understates reports whether the rate b may be more than twice the rate a, and a is known.
func understates(a, b *uint64) bool {
	switch {
	case a == nil:
		return false
	case b == nil:
		return true
	}
	return *b/2 > *a
}

// isSimilar reports whether two rates are both unknown, or differ by at most a fifth.
func isSimilar(a, b *uint64) bool {
	if a == nil || b == nil {
		return a == b
	}
	return distance(*a, *b) <= max(*a, *b)/5
}

func distance(a, b uint64) uint64 { return max(a, b) - min(a, b) }
