package verdict

import (
	"cmp"
	"math"
	"slices"
)

// paceSlack allows for luck in a pace. It is small enough that there is never a price if the nodes that are away can
// have done as much work as our chain shows.
const paceSlack = 1.5

// AwayShare returns the share of the hash rate that the nodes in away have, among themselves and the present ones. ok
// is false if that is unknown, or if together with the attacker they may have half of all work.
func AwayShare(away, present []Node) (share float64, ok bool) {
	if hasUnknownRate(away) {
		return 0, false
	}
	miners := minersAmong(away)
	if len(miners) == 0 {
		return 0, true
	}
	ours := statedRate(present)
	if hasUnknownRate(present) { // an unknown rate is not zero: the chain shows how much our side has mined
		ours = max(ours, paceFloor(miners))
	}
	share = shareOf(statedRate(miners), min(ours, paceCeiling(miners)))
	return share, isTolerable(share)
}

func shareOf(theirs, ours float64) float64 { return theirs / (theirs + ours) }

// isTolerable reports whether a share and the attacker's are together less than half of all work.
func isTolerable(share float64) bool { return UsualShare+share < 0.5 }

// paceFloor returns the hash rate that our chain has proven without any of the given miners. It is the lowest of their
// paces, because the pace since one miner left includes the work of those that left later.
func paceFloor(miners []Node) float64 {
	return float64(slices.MinFunc(miners, func(a, b Node) int { return cmp.Compare(a.MinPace, b.MinPace) }).MinPace)
}

// paceCeiling returns the highest hash rate that our side can count against the given miners. They may have mined while
// our side was asleep, or slower than it states.
func paceCeiling(miners []Node) float64 {
	ceiling := math.Inf(1)
	for _, n := range miners {
		if n.Pace > 0 {
			ceiling = min(ceiling, paceSlack*float64(n.Pace))
		}
	}
	return ceiling
}

func hasUnknownRate(nodes []Node) bool {
	return slices.ContainsFunc(nodes, func(n Node) bool { return n.Rate == nil })
}

// minersAmong returns the nodes that have stated that they mine.
func minersAmong(nodes []Node) (miners []Node) {
	for _, n := range nodes {
		if n.Rate != nil && *n.Rate > 0 {
			miners = append(miners, n)
		}
	}
	return miners
}

// statedRate returns the sum of the known hash rates.
func statedRate(nodes []Node) (sum float64) {
	for _, n := range minersAmong(nodes) {
		sum += float64(*n.Rate)
	}
	return sum
}
