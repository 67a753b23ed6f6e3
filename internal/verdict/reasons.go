package verdict

import (
	"fmt"
	"slices"
	"strings"

	"cairn/converge"
	"cairn/internal/english"
)

// Doubt returns the reason why the deciding block may be disconnected although no miner attacks it, or "" if the node
// knows of none.
func (f Facts) Doubt() string {
	switch {
	case f.Halted:
		return "two conflicting blocks are final, so other nodes may never accept this node's chain"
	case f.Betrayed:
		return "so many validators are convicted that they can make conflicting blocks final"
	case f.Outvoted && !f.Final:
		return "the validators have voted for a block that is not on this node's chain. Once it is final, this node will follow it"
	}
	subject := "it"
	if f.localDepth().N == converge.Off {
		subject = "the rival"
	}
	if why := f.Blindness(subject); why != "" {
		return why + ". If another branch has more work, this node will undo its own blocks"
	}
	return ""
}

// Blindness returns the reason why the node may not be on the branch with the most work, or "" if it knows of none.
// One node is enough for that, because nodes do not know each other's hash rates. The argument names what
// the deciding block confirms.
func (f Facts) Blindness(subject string) string {
	var silent, unseen, late, apart []string
	all := Facts{Nodes: slices.Concat(f.Nodes, f.Distant)}
	for i, r := range all.depthsPerNode(f.localDepth().N == converge.Off) {
		switch {
		case i == 0:
		case !r.Fresh:
			silent = append(silent, r.Name)
		case !r.Depth.Known:
			unseen = append(unseen, r.Name)
		case r.Depth.N == 0 && i >= len(f.Nodes): // in a large network, the claims of distant nodes lag
			late = append(late, r.Name)
		case r.Depth.N < 1:
			apart = append(apart, r.Name)
		}
	}
	var why []string
	if len(silent) > 0 {
		why = append(why, "there is no recent word from "+english.List(silent))
	}
	if len(unseen) > 0 {
		why = append(why, "this node has not received the latest blocks of "+english.List(unseen))
	}
	if len(late) > 0 {
		why = append(why, "there is no word yet that "+english.List(late)+" confirmed "+subject)
	}
	if len(apart) > 0 {
		why = append(why, english.List(apart)+" did not confirm "+subject)
	}
	if len(why) == 0 && f.Outweighed {
		return "this node is downloading a branch with more work"
	}
	return strings.Join(why, ", and ")
}

// describeExclusion describes a payment or block that the best chain excludes. count says on how many nodes its rival
// has the requested depth.
func (f Facts) describeExclusion(g Goal, count converge.Verdict, ruledOut bool) string {
	s := fmt.Sprintf("not ruled out yet: its rival is %d deep on this node, and must be ", max(f.Nodes[0].Against, 1))
	switch {
	case ruledOut:
		s = fmt.Sprintf("ruled out: its rival is at least %d deep on %s", g.Depth, f.describeNodeCount(count.Have))
	case g.Final:
		s += "final"
	default:
		s += fmt.Sprintf("%d deep on %s", g.Depth, f.describeNodeCount(count.Need))
	}
	if why := f.Doubt(); why != "" && !g.Final {
		s += "; " + why
	}
	return s
}

// describeNodeCount describes a number of the counted nodes.
func (f Facts) describeNodeCount(n int) string {
	switch all := len(f.Nodes); {
	case n > all:
		return fmt.Sprintf("%d nodes", n)
	case all == 1:
		return "this node"
	case n == all:
		return fmt.Sprintf("all %d nodes", all)
	default:
		return fmt.Sprintf("%d of %d nodes", n, all)
	}
}
