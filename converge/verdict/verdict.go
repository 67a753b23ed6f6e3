package verdict

import (
	"cmp"
	"slices"
	"strconv"

	"cairn/converge"
)

// Goal is the evidence that a user asks for.
type Goal struct {
	Depth int64        // number of confirmations
	Who   converge.Who // nodes that must have them
	Final bool         // whether only finality suffices, in place of Depth and Who
}

// Usual is the goal of a user who specifies none.
var Usual = Goal{Depth: UsualDepth, Who: converge.All}

const (
	// UsualDepth is the number of confirmations of the goal Usual.
	UsualDepth = 6
	// UsualShare is the share of all work that an attacker is assumed to have.
	UsualShare = 0.1
)

// The outcomes of a Verdict.
const (
	Final     = "final"
	Confirmed = "confirmed"
	NotYet    = "not yet"
	RuledOut  = "ruled out"
)

// Verdict is what a node may claim about a payment or block.
type Verdict struct {
	Outcome string `json:"outcome"` // final, confirmed, not yet or ruled out
	// probability that an attacker with 10 % of all work ever undoes it; 0 if it is final; null if it is not on the
	// best chain, or if there is a doubt
	Risk  *float64 `json:"risk"`
	Doubt string   `json:"doubt,omitempty"` // if it is on the best chain, why its risk is unknown
	Note  string   `json:"note,omitempty"`  // if the best chain excludes it, how firmly, and what is missing to rule it out
	// if there is a risk, one line on how nodes that are away affect it, such as "1 of 16 miners is away, so 10
	// confirmations are needed instead of 6"
	Away      string  `json:"away,omitempty"`
	AwayShare float64 `json:"away_share,omitempty"` // share of the hash rate that the risk adds to the attacker's
	RiskDepth int64   `json:"risk_depth,omitempty"` // depth for which the risk holds, if that is less than the depth on this node
	Needed    int64   `json:"needed,omitempty"`     // confirmations that this node needs, if nodes that are away make it more than requested
	// whether it is ruled out by a final block, or by at least 6 confirmations on all nodes and without a doubt. That is
	// not enough to pay again: see `cairn help wallet-limits`
	Dead bool `json:"dead,omitempty"`
	// whether it is confirmed or ruled out by the confirmations on a single node
	Alone bool `json:"alone,omitempty"`

	Met   bool           `json:"-"` // whether the goal is reached; a final payment may still lack the requested confirmations
	Count converge.Count `json:"-"` // how many nodes have the requested confirmations
}

// Remark returns the sentence that must accompany the verdict, or "".
func (v Verdict) Remark() string { return cmp.Or(v.Doubt, v.Note, v.Away) }

// RiskAt returns the risk for another attacker, or for the depth on another node. The verdict must have a risk.
func (v Verdict) RiskAt(share float64, depth int64) float64 {
	return converge.Reversal(share+v.AwayShare, int(min(depth, cmp.Or(v.RiskDepth, depth))))
}

// Of returns the verdict on a payment or block.
func Of(f Facts, g Goal) Verdict {
	if f.isExcluded() {
		return f.judgeExcluded(g)
	}
	own := f.localDepth().N
	v := f.weigh(g, own)
	switch {
	case own == 0: // there is no deciding block, so there is nothing to undo
		return v
	case f.isFinal():
		return Verdict{Outcome: Final, Risk: new(0.0), Met: v.Met, Count: v.Count}
	case v.Met:
		v.Outcome = Confirmed
		v.Alone = v.Count.Have == 1
	}
	if why := f.Doubt(); why != "" {
		return Verdict{Outcome: v.Outcome, Doubt: "risk unknown: " + why, Alone: v.Alone, Met: v.Met, Count: v.Count}
	}
	return f.withRisk(v, own)
}

// withRisk adds the lowest risk of all prices to a verdict. There must be no doubt, so that there is a price.
func (f Facts) withRisk(v Verdict, own int64) Verdict {
	prices, _ := f.prices()
	p := slices.MinFunc(prices, func(a, b price) int { return cmp.Compare(a.risk(own), b.risk(own)) })
	v.Risk = new(p.risk(own))
	v.AwayShare = p.share
	v.Away = cmp.Or(v.Away, p.describeRisk(own))
	if p.depth(own) < own {
		v.RiskDepth = p.depth(own)
	}
	return v
}

// weigh returns a verdict without a risk, which says whether the deciding block, at the given depth, meets the goal.
func (f Facts) weigh(g Goal, own int64) Verdict {
	v := Verdict{Outcome: NotYet}
	q := f.quoteFor(g, own)
	if q.needed > g.Depth && !g.Final { // no depth helps a wait for finality
		v.Needed = q.needed
		v.Away = q.describeNeed(f.subject(), g.Depth, q.needed)
	}
	v.Count = f.count(g, q.away)
	v.Met = f.meets(g, own, v.Count, q)
	return v
}

// count counts the nodes that have the goal's depth. It omits the silent nodes among those whose price is paid.
func (f Facts) count(g Goal, paidFor []Node) converge.Count {
	var rows []converge.Row
	for i, n := range f.oriented(f.Nodes) {
		switch {
		case i == 0: // the node itself must answer
		case n.Fresh: // a peer that answers must have the depth, whatever its price
		case slices.Contains(paidFor, n):
			continue
		case n.Depth.Reaches(1): // an honest node only extends its last tip, so its last depth still holds
			n.Fresh = true
		}
		rows = append(rows, n.Row)
	}
	count := converge.Agreed(rows, g.Depth, g.Who)
	if len(rows) < len(f.Nodes) {
		count.Note = "" // peers were counted, although they are away
	}
	return count
}

// meets reports whether the deciding block, at the given depth on this node, meets the goal.
func (f Facts) meets(g Goal, own int64, count converge.Count, q quote) bool {
	switch {
	case g.Final: // votes prove a block final to every node, so the peers do not matter
		return own > 0 && f.isFinal()
	case !count.Yes:
		return false
	case g.Depth == 0: // the user only asks whether it is still possible
		return f.localDepth().Known
	case own == 0: // the peers' word does not replace this node's own check
		return false
	case f.isFinal(): // no other branch can win
		return true
	case f.Outweighed, f.Outvoted: // this node is about to leave its branch
		return false
	case g.Who == 1: // the user asks for no other node's word
		return true
	case f.IgnoresPeers: // they may have sent a heavier branch, whatever their hash rates
		return false
	case f.Isolated && f.sharedDepth() < g.Depth: // a node that does not listen cannot even tell what a quorum is
		return false
	case g.Who != converge.All: // the user has chosen to do without the other nodes
		return true
	case f.Uninformed: // a new peer may know of nodes that are away
		return false
	}
	return q.payable && own >= q.needed
}

// judgeExcluded returns the verdict on a payment or block that the node's best chain excludes.
func (f Facts) judgeExcluded(g Goal) Verdict {
	v := Verdict{Outcome: NotYet, Count: converge.Agreed(rowsOf(f.Nodes), g.Depth, g.Who)}
	if f.isFinal() {
		return Verdict{Outcome: RuledOut, Note: "ruled out by a final block", Dead: true, Count: v.Count}
	}
	g.Depth = max(g.Depth, 1)
	rival := f.weigh(g, f.rivalDepth())
	if rival.Met {
		v.Outcome = RuledOut
		v.Alone = rival.Count.Have == 1
		v.Dead = f.isDead()
	}
	v.Note = f.describeExclusion(g, rival)
	return v
}

// rivalDepth returns the depth of the deciding block of an excluded payment or block on the node itself.
func (f Facts) rivalDepth() int64 { return max(f.Nodes[0].Against, 1) }

// isDead reports whether the rival meets the usual goal without a doubt. A lower goal of the user does not suffice,
// because the user may pay again, and would have paid twice if the first payment returned.
func (f Facts) isDead() bool { return f.Doubt() == "" && f.weigh(Usual, f.rivalDepth()).Met }

// risk returns the risk at a depth. It is rounded to twelve digits, because the last ones depend on the processor.
func risk(share float64, depth int64) float64 {
	p, _ := strconv.ParseFloat(strconv.FormatFloat(converge.Reversal(share, int(depth)), 'g', 12, 64), 64)
	return p
}
