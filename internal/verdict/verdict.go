package verdict

import (
	"cmp"
	"slices"
	"strconv"

	"cairn/converge"
)

// Facts contains all that a node knows about one payment or block.
type Facts struct {
	Nodes   []Node // counted nodes, beginning with the node itself
	Distant []Node // nodes whose tips only peers relay; they cannot confirm anything, but can raise a doubt
	Basis
}

// Node describes the payment or block on one node's branch. Its name is the one that users see.
type Node struct {
	converge.Row
	Against int64 // if the depth is converge.Off, the depth of the block that excludes the payment or block; 0 if unknown

	Height  uint64  // height of its tip
	LongAgo bool    // whether it was last heard so long ago that Pace may leave out a shutdown
	Rate    *uint64 // hash rate that it has stated; nil if unknown
	Pace    uint64  // for a silent node, the hash rate that our chain has proven since it was heard; 0 if there is no proof
}

// Basis describes the deciding block: the block of the node's best chain that confirms the payment or block, or that
// excludes it.
type Basis struct {
	Final bool `json:"final,omitempty"` // whether the votes have made the deciding block final on this node
	// whether the node has the headers of a branch with more work that lacks the deciding block
	Outweighed bool `json:"outweighed,omitempty"`
	// whether the validators have chosen a block on a branch that lacks the deciding block, or that the node has not
	// received
	Outvoted bool `json:"outvoted,omitempty"`
	Halted   bool `json:"halted,omitempty"`   // whether two conflicting blocks are final
	Betrayed bool `json:"betrayed,omitempty"` // whether enough validators are convicted to make conflicting blocks final
	// whether a peer has just connected, and has not yet told the node about other nodes
	Uninformed bool `json:"uninformed,omitempty"`
}

// Void reports whether the node has proof that final blocks cannot be trusted.
func (b Basis) Void() bool { return b.Halted || b.Betrayed }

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
	// whether paying again is safe: it is ruled out by a final block, or by at least 6 confirmations on all nodes and
	// without a doubt
	Dead bool `json:"dead,omitempty"`

	Met   bool             `json:"-"` // whether the goal is reached; a final payment may still lack the requested confirmations
	Count converge.Verdict `json:"-"` // how many nodes have the requested confirmations
}

// Remark returns the sentence that must accompany the verdict, or "".
func (v Verdict) Remark() string { return cmp.Or(v.Doubt, v.Note, v.Away) }

// RiskAt returns the risk for another attacker, or for the depth on another node. The verdict must have a risk.
func (v Verdict) RiskAt(share float64, depth int64) float64 {
	return converge.Reversal(share+v.AwayShare, int(min(depth, cmp.Or(v.RiskDepth, depth))))
}

// Of returns the verdict on a payment or block.
func Of(f Facts, g Goal) Verdict {
	own := f.localDepth()
	if own.N == converge.Off {
		return f.judgeExcluded(g)
	}
	v := f.weigh(g, own.N)
	final := own.Reaches(1) && f.isFinal()
	if g.Final {
		v.Met = final
	}
	switch {
	case final:
		return Verdict{Outcome: Final, Risk: new(0.0), Met: v.Met, Count: v.Count}
	case v.Met && own.Reaches(1):
		v.Outcome = Confirmed
	}
	if !own.Reaches(1) {
		return v
	}
	if why := f.Doubt(); why != "" {
		return Verdict{Outcome: v.Outcome, Doubt: "risk unknown: " + why, Met: v.Met, Count: v.Count}
	}
	prices, _ := f.prices()
	p := slices.MinFunc(prices, func(a, b price) int { return cmp.Compare(a.risk(own.N), b.risk(own.N)) })
	v.Risk, v.AwayShare, v.Away = new(p.risk(own.N)), p.share, cmp.Or(v.Away, p.explain("it", own.N, 0, 0))
	if p.depth(own.N) < own.N {
		v.RiskDepth = p.depth(own.N)
	}
	return v
}

// weigh returns a verdict without a risk, which says whether the deciding block, at the given depth, meets the goal.
//
// A wait for all nodes does without a silent one if its price can be paid: this node must then be deep enough for the
// risk that the goal would have with no node away.
func (f Facts) weigh(g Goal, own int64) Verdict {
	v, counted := Verdict{Outcome: NotYet}, f.oriented(f.Nodes)
	safe := f.isFinal() || !f.Outweighed && !f.Outvoted
	if g.Who == converge.All && own > 0 && g.Depth > 0 && !f.isFinal() {
		p, needed, ok := f.priceFor(g.Depth)
		safe = safe && ok && own >= needed && !f.Uninformed
		counted = slices.DeleteFunc(counted, func(n Node) bool { return !n.Fresh && slices.Contains(p.away, n) })
		if needed > g.Depth && !g.Final {
			v.Needed, v.Away = needed, p.explain(f.subject(), own, g.Depth, needed)
		}
	}
	rows := make([]converge.Row, len(counted))
	for i, n := range counted {
		rows[i] = n.Row
		rows[i].Fresh = n.Fresh || i > 0 && n.Depth.Reaches(1) // an honest node only extends its last tip
	}
	v.Count = converge.Agreed(rows, g.Depth, g.Who)
	if len(rows) < len(f.Nodes) {
		v.Count.Note = "" // peers were counted, although they are away
	}
	v.Met = v.Count.Yes && f.localDepth().Known && (g.Depth == 0 || own > 0 && safe)
	return v
}

// priceFor returns the price that needs the least depth for a goal, and that depth. ok is false if there is none.
func (f Facts) priceFor(goal int64) (_ price, needed int64, ok bool) {
	prices, _ := f.prices()
	for _, p := range prices {
		if needed, ok = p.needed(goal); ok {
			return p, needed, true
		}
	}
	return price{}, 0, false
}

// judgeExcluded returns the verdict on a payment or block that the node's best chain excludes.
func (f Facts) judgeExcluded(g Goal) Verdict {
	rows := make([]converge.Row, len(f.Nodes))
	for i, n := range f.Nodes {
		rows[i] = n.Row
	}
	v := Verdict{Outcome: NotYet, Count: converge.Agreed(rows, g.Depth, g.Who)}
	if f.isFinal() {
		v.Outcome, v.Dead, v.Note = RuledOut, true, "ruled out by a final block"
		return v
	}
	g.Depth = max(g.Depth, 1)
	depth := max(f.Nodes[0].Against, 1)
	rival := f.weigh(g, depth)
	if rival.Met && !g.Final {
		v.Outcome, v.Dead = RuledOut, f.Doubt() == "" && f.weigh(Usual, depth).Met
	}
	v.Note = f.describeExclusion(g, rival, v.Outcome == RuledOut)
	return v
}

// localDepth returns the depth on the node itself. If it is unknown, its number is 0.
func (f Facts) localDepth() converge.Depth {
	if len(f.Nodes) == 0 || !f.Nodes[0].Fresh || !f.Nodes[0].Depth.Known {
		return converge.Depth{}
	}
	return f.Nodes[0].Depth
}

func (f Facts) isFinal() bool { return f.Final && !f.Void() }

// oriented returns a copy of the nodes with the depth of the deciding block's side: that of the rival, if our best
// chain excludes the payment or block.
func (f Facts) oriented(nodes []Node) []Node {
	nodes = slices.Clone(nodes)
	for i, n := range nodes {
		switch {
		case f.localDepth().N != converge.Off || n.Depth.N == 0:
		case n.Depth.N == converge.Off:
			nodes[i].Depth.N = max(n.Against, 1)
		default:
			nodes[i].Depth.N = converge.Off
		}
	}
	return nodes
}

// risk returns the risk at a depth. It is rounded to twelve digits, because the last ones depend on the processor.
func risk(share float64, depth int64) float64 {
	p, _ := strconv.ParseFloat(strconv.FormatFloat(converge.Reversal(share, int(depth)), 'g', 12, 64), 64)
	return p
}

// Older returns the facts about a payment that was confirmed a number of blocks before the one that f describes. They
// understate its depth on a node that has only the older payment.
func (f Facts) Older(blocks int64) Facts {
	f.Nodes, f.Distant = slices.Clone(f.Nodes), slices.Clone(f.Distant)
	for _, nodes := range [][]Node{f.Nodes, f.Distant} {
		for i := range nodes {
			if nodes[i].Depth.Reaches(1) {
				nodes[i].Depth.N += blocks
			}
		}
	}
	return f
}

// IsEverywhere reports whether every node has confirmed the payment or block, at its last claim.
func (f Facts) IsEverywhere() bool {
	return !slices.ContainsFunc(slices.Concat(f.Nodes, f.Distant), func(n Node) bool { return !n.Depth.Reaches(1) })
}

// Opposite returns the facts about a payment whose rival is described by f. The payment's depth on a node that has not
// confirmed the rival is taken to be 0.
func (f Facts) Opposite() Facts {
	return Facts{opposite(f.Nodes), opposite(f.Distant), f.Basis}
}

func opposite(nodes []Node) (others []Node) {
	for _, n := range nodes {
		n.Against, n.Depth.N = max(n.Depth.N, 0), 0
		if n.Against > 0 {
			n.Depth.N = converge.Off
		}
		others = append(others, n)
	}
	return others
}
