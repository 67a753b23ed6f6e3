package tui

import (
	"slices"
	"time"

	"cairn/chain"
	"cairn/rpc"
)

const (
	settledTime = 2 * time.Second // how long a settled payment stays on the screen, so that its last depth can be seen

	// overdueBlocks is the number of blocks after which a payment without a verdict counts as settled. Otherwise a low
	// fee or a missing node would hold the chart forever.
	overdueBlocks = 20
)

// rank says how much a payment matters to the user.
type rank int

const (
	ordinaryRank rank = iota
	ownRank           // from or to the user's wallet
	topRank           // a double spend, or made with a key of the screen
)

// choice is what the user has asked of the screen.
type choice struct {
	selected chain.Hash // the payment that the chart must show; zero leaves that to paymentToFollow
	pressed  keyPress
}

// keyPress is the user's last press of a key that pays. It is zero if there has been none.
type keyPress struct {
	at          time.Time
	spendsTwice bool
}

// mayHaveMade reports whether a payment may be the key's. The payment of an earlier key, or the first one of a lab, can
// also arrive after the press.
func (k keyPress) mayHaveMade(p *payment) bool {
	return !p.seen.Before(k.at) && k.spendsTwice == (len(p.rivals) > 0)
}

// paymentToFollow returns the payment that the chart shows next, given the one that it has shown so far, which may be
// nil. The payments are sorted newest first. The page has the same rule; both must pass testdata/follow.json.
func paymentToFollow(current *payment, payments []*payment, now time.Time) *payment {
	var best *payment // the newest of the unsettled payments with the highest rank
	for _, p := range payments {
		if !p.settled && (best == nil || p.rank() > best.rank()) {
			best = p
		}
	}
	holds := slices.Contains(payments, current) && !current.isFinished(now)
	switch {
	case holds && best != nil && best.rank() > current.rank():
		return best
	case holds: // an equal rank never interrupts, or no payment of a steady stream would be seen to converge
		return current
	case best != nil:
		return best
	case len(payments) > 0:
		return payments[0]
	}
	return nil
}

func (p *payment) rank() rank {
	switch {
	case p.byKey || len(p.rivals) > 0:
		return topRank
	case p.own:
		return ownRank
	}
	return ordinaryRank
}

// isFinished reports whether a payment is settled, and has been shown so for long enough.
func (p *payment) isFinished(now time.Time) bool {
	return p.settled && now.Sub(p.unsettledAt) >= settledTime
}

// updateSettled records whether a payment has its verdict, or is overdue at the viewpoint's height. A double spend is
// never overdue, because its end is worth any wait.
func (p *payment) updateSettled(decided bool, height uint64, now time.Time) {
	if p.unsettledAt.IsZero() && !p.settled { // this is its first poll
		p.listedAt = height
	}
	overdue := len(p.rivals) == 0 && height >= p.listedAt+overdueBlocks
	wasUnsettled := !p.settled && !p.unsettledAt.IsZero()
	p.settled = decided || overdue
	if !p.settled || wasUnsettled {
		p.unsettledAt = now
	}
}

// choose selects the payment that the chart shows, and returns it. It returns nil if there is none.
func (l *paymentList) choose(c choice, now time.Time) *payment {
	shown := l.shown()
	selected := slices.IndexFunc(shown, func(p *payment) bool { return p.id == c.selected })
	paid := slices.IndexFunc(shown, c.pressed.mayHaveMade)
	switch {
	case selected >= 0:
		l.current = shown[selected]
	case paid >= 0 && c.pressed.at.After(l.paidAt):
		l.current, l.paidAt = shown[paid], c.pressed.at
		l.current.byKey = true
	default:
		l.current = paymentToFollow(l.current, shown, now)
	}
	return l.current
}

func isOwn(t *rpc.Transfer) bool {
	return t != nil && (t.From == rpc.OwnLabel || slices.Contains(t.To, rpc.OwnLabel))
}

// summary returns the line that sums up the payments if they do not fit. The page has the same one.
func summary(t *rpc.Traffic) string {
	return "In all: " + formatCount(t.Waiting) + " waiting, " + formatCount(t.Confirming) + " on their way, " +
		formatCount(t.Confirmed) + " confirmed on all nodes"
}
