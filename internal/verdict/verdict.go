package verdict

import (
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
	// whether paying again is safe: it is ruled out by a final block, or by at least 6 confirmations on all nodes and
	// without a doubt
	Dead bool `json:"dead,omitempty"`

	Met   bool             `json:"-"` // whether the goal is reached; a final payment may still lack the requested confirmations
	Count converge.Verdict `json:"-"` // how many nodes have the requested confirmations
}

// Of returns the verdict on a payment or block.
func Of(f Facts, g Goal) Verdict {
	v := Verdict{Outcome: NotYet, Count: converge.Agreed(f.depthsPerNode(false), g.Depth, g.Who)}
	own := f.localDepth()
	if own.N == converge.Off {
		v.judgeExcluded(f, g)
		return v
	}
	final := own.Reaches(1) && f.isFinal()
	if g.Final {
		v.Met = final
	} else {
		v.Met = v.Count.Yes && own.Known && (g.Depth == 0 || own.Reaches(1) && !f.isContested(g))
	}
	switch {
	case final:
		v.Outcome, v.Risk = Final, new(0.0)
		return v
	case v.Met && own.Reaches(1):
		v.Outcome = Confirmed
	}
	if !own.Reaches(1) {
		return v
	}
	if why := f.Doubt(); why != "" {
		v.Doubt = "risk unknown: " + why
	} else {
		v.Risk = new(risk(own.N))
	}
	return v
}

// judgeExcluded completes the verdict on a payment or block that the node's best chain excludes.
func (v *Verdict) judgeExcluded(f Facts, g Goal) {
	if f.isFinal() {
		v.Outcome, v.Dead, v.Note = RuledOut, true, "ruled out by a final block"
		return
	}
	g.Depth = max(g.Depth, 1)
	count := converge.Agreed(f.depthsPerNode(true), g.Depth, g.Who)
	if count.Yes && !g.Final && !f.isContested(g) {
		v.Outcome, v.Dead = RuledOut, f.Doubt() == "" && converge.Agreed(f.depthsPerNode(true), Usual.Depth, Usual.Who).Yes
	}
	v.Note = f.describeExclusion(g, count, v.Outcome == RuledOut)
}

// localDepth returns the depth on the node itself. If it is unknown, its number is 0.
func (f Facts) localDepth() converge.Depth {
	if len(f.Nodes) == 0 || !f.Nodes[0].Fresh || !f.Nodes[0].Depth.Known {
		return converge.Depth{}
	}
	return f.Nodes[0].Depth
}

func (f Facts) isFinal() bool { return f.Final && !f.Void() }

// isContested reports whether the depths on the counted nodes are not enough for a goal. That is so if the node knows
// that it is likely to disconnect the deciding block, or if the user asks for all nodes and a distant one lacks it.
func (f Facts) isContested(g Goal) bool {
	distant := Facts{Nodes: f.Distant}.depthsPerNode(f.localDepth().N == converge.Off)
	lacks := func(r converge.Row) bool { return !r.Fresh || !r.Depth.Reaches(1) }
	return !f.isFinal() && (f.Outweighed || f.Outvoted || g.Who == converge.All && slices.ContainsFunc(distant, lacks))
}

// depthsPerNode returns the depth of the payment or block on each node or, if against is true, the depth of its rival.
func (f Facts) depthsPerNode(against bool) []converge.Row {
	rows := make([]converge.Row, len(f.Nodes))
	for i, n := range f.Nodes {
		rows[i] = n.Row
		switch {
		case !against || n.Depth.N == 0:
		case n.Depth.N == converge.Off:
			rows[i].Depth.N = max(n.Against, 1)
		default:
			rows[i].Depth.N = converge.Off
		}
	}
	return rows
}

// risk returns the risk at a depth. It is rounded to twelve digits, because the last ones depend on the processor.
func risk(depth int64) float64 {
	p, _ := strconv.ParseFloat(strconv.FormatFloat(converge.Reversal(UsualShare, int(depth)), 'g', 12, 64), 64)
	return p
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
