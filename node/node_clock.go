package node

import (
	"slices"

	"cairn/chain"
)

// sureClocks is the number of peers that we need before we trust their clocks more than ours. With only one peer,
// either of the two clocks may be wrong.
const sureClocks = 2

// ClockBehind sets how far the machine's clock is behind the time that the driver passes to the node. The two differ
// after the machine's clock was set back, because the node's time never decreases. The node compares the clocks of
// its peers with the machine's clock.
func (n *Node) ClockBehind(by chain.Time) { n.clockBehind = by }

// Wall returns what the machine's clock shows at the given time of the node.
func (n *Node) Wall(now chain.Time) chain.Time { return now - n.clockBehind }

// Clocks returns the number of peers whose clocks are compared with ours: the outbound peers if there are at least
// two, otherwise all connected peers. Inbound peers are trusted less, because one attacker can create any number of
// them.
func (n *Node) Clocks() int {
	all, outbound := n.fetch.clockOffsets()
	if len(outbound) >= sureClocks {
		return len(outbound)
	}
	return len(all)
}

// Behind returns how many milliseconds our clock is behind the clocks of most peers, or a negative number if it is
// ahead. If there is only one outbound peer, Behind compares our clock both with that peer's and with the median of
// all peers. It returns the smaller difference, or 0 if our clock is between the two.
func (n *Node) Behind() chain.Time {
	all, outbound := n.fetch.clockOffsets()
	switch {
	case len(outbound) >= sureClocks:
		return medianOffset(outbound)
	case len(outbound) == 0:
		return medianOffset(all)
	}
	return nearerToZero(medianOffset(outbound), medianOffset(all))
}

// medianOffset sorts the offsets of clocks, and returns their median. If their number is even, it uses the middle value
// that is nearer to zero, or 0 if the two middle values have different signs.
func medianOffset(ahead []chain.Time) chain.Time {
	if len(ahead) == 0 {
		return 0
	}
	slices.Sort(ahead)
	return nearerToZero(ahead[(len(ahead)-1)/2], ahead[len(ahead)/2])
}

// nearerToZero returns the offset with the smaller absolute value, or 0 if the offsets have different signs.
func nearerToZero(a, b chain.Time) chain.Time {
	low, high := min(a, b), max(a, b)
	switch {
	case low > 0:
		return low
	case high < 0:
		return high
	}
	return 0
}

// Late reports whether our clock is so far behind the clocks of most peers that our blocks would have wrong
// timestamps. With a single peer, it returns false.
func (n *Node) Late() bool { return n.Clocks() >= sureClocks && n.isClockTooFarAhead(n.Behind()) }

// Early reports whether our clock is so far ahead of the clocks of most peers that they would not accept our blocks
// yet. With a single peer, it returns false.
func (n *Node) Early() bool { return n.Clocks() >= sureClocks && n.isClockTooFarAhead(-n.Behind()) }

func (n *Node) isClockTooFarAhead(off chain.Time) bool { return int64(off) > n.p.Ahead*1000 }
