package verdict

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"cairn/converge"
	"cairn/internal/english"
)

// A price accounts for the nodes that may not be extending the payment's branch. Nodes that are away are added to the
// attacker. Any other silent node has the payment, and counts with the depth that it last had.
type price struct {
	away   []Node
	miners int     // number of all nodes that are known to mine
	share  float64 // share of the hash rate that is away
	start  int64   // number of the payment's confirmations that the branch of a node that is away has already matched
	limit  Node    // shallowest of the other silent nodes; its depth is math.MaxInt64 if there is none
}

// AwayShare returns the share of the hash rate that the nodes in away have, among themselves and the present ones. ok
// is false if that is unknown, or if together with the attacker they may have half of all work.
func AwayShare(away, present []Node) (share float64, ok bool) {
	// paceSlack allows for luck. It is small enough that the result is never ok if the nodes that are away can have
	// done as much work as our chain shows.
	const paceSlack = 1.5
	var theirs, ours float64
	for _, n := range present {
		ours += n.rate()
	}
	for _, n := range away {
		if n.Rate == nil {
			return 0, false
		}
		theirs += n.rate()
		if n.Pace > 0 && n.rate() > 0 {
			ours = min(ours, paceSlack*float64(n.Pace))
		}
	}
	if theirs > 0 {
		share = theirs / (theirs + ours)
	}
	return share, UsualShare+share < 0.5
}

func (n Node) rate() float64 { return float64(*cmp.Or(n.Rate, new(uint64))) }

func countMiners(nodes []Node) (miners int) {
	for _, n := range nodes {
		if n.rate() > 0 {
			miners++
		}
	}
	return miners
}

// sides divides all nodes by what is known of the deciding block on them. The silent ones are sorted by depth.
func (f Facts) sides() (present, lacking, silent []Node) {
	for i, n := range f.oriented(slices.Concat(f.Nodes, f.Distant)) {
		switch {
		case i == 0, n.Fresh && n.Depth.Reaches(1):
			present = append(present, n)
		case n.Depth.Reaches(1):
			silent = append(silent, n)
		default:
			lacking = append(lacking, n)
		}
	}
	slices.SortStableFunc(silent, func(a, b Node) int { return cmp.Compare(a.Depth.N, b.Depth.N) })
	return present, lacking, silent
}

// prices returns the valid prices. In the first, only the nodes that lack the deciding block are away. Each further one
// adds the shallowest remaining silent node. Every one of them bounds the risk. complete reports whether the last one
// includes all silent nodes.
func (f Facts) prices() (list []price, complete bool) {
	present, lacking, silent := f.sides()
	if len(present) == 0 {
		return nil, true
	}
	own, all := present[0], slices.Concat(lacking, silent)
	p := price{miners: countMiners(present) + countMiners(all)}
	for _, n := range lacking {
		if n.Height >= own.Height {
			return nil, false
		}
		p.start = max(p.start, own.Depth.N-int64(own.Height-n.Height))
	}
	for i := len(lacking); i <= len(all); i++ {
		var ok bool
		p.away, p.limit = all[:i], Node{Row: converge.Row{Depth: converge.Depth{N: math.MaxInt64}}}
		if p.share, ok = AwayShare(p.away, present); !ok {
			return list, false
		}
		if i < len(all) {
			p.limit = all[i]
		}
		list = append(list, p)
	}
	return list, true
}

// depth returns the depth for the formula of the risk, given the depth on this node.
func (p price) depth(own int64) int64 { return min(own-p.start, p.limit.Depth.N) }

func (p price) risk(own int64) float64 { return risk(UsualShare+p.share, p.depth(own)) }

// needed returns the depth on this node at which the risk is as low as that of the goal with no node away. ok is false
// if no depth suffices.
func (p price) needed(goal int64) (depth int64, ok bool) {
	depth, ok = goal, true
	if p.share > 0 {
		const smallest = 1e-300 // smaller risks lose their precision
		z, found := converge.DepthFor(UsualShare+p.share, max(converge.Reversal(UsualShare, int(goal)), smallest))
		depth, ok = max(goal, int64(z)), found
	}
	return depth + p.start, ok && depth <= p.limit.Depth.N
}

// explain says in one line what the price costs. needed is the depth that it requires in place of goal, or 0.
func (p price) explain(subject string, own, goal, needed int64) string {
	var names []string
	is, are := "is away", "are away"
	for _, n := range p.away {
		names = append(names, n.Name)
		if n.Fresh {
			is, are = "has not confirmed "+subject, "have not confirmed "+subject
		}
	}
	who, many := english.List(names), len(names) > 1
	if miners := countMiners(p.away); miners > 0 {
		who, many = fmt.Sprintf("%d of %d miners", miners, p.miners), miners > 1
	}
	idle := ", but does not mine"
	if many {
		is, idle = are, ", but do not mine"
	}
	proviso := ""
	if slices.ContainsFunc(p.away, func(n Node) bool { return n.LongAgo && n.rate() > 0 }) {
		proviso = ", assuming no mining elsewhere during the last shutdown"
	}
	switch {
	case needed > goal:
		return fmt.Sprintf("%s %s, so %d confirmations are needed instead of %d%s", who, is, needed, goal, proviso)
	case p.share > 0 || p.start > 0:
		return fmt.Sprintf("%s %s, which raises the risk%s", who, is, proviso)
	case p.limit.Depth.N < own:
		return fmt.Sprintf("%s is away, so the risk is that of its last depth, %d", p.limit.Name, p.limit.Depth.N)
	case len(names) > 0:
		return who + " " + is + idle
	}
	return ""
}
