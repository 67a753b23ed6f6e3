package verdict

import (
	"cmp"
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
	_, lacking, _ := f.sides()
	prices, _ := f.prices()
	if why := f.describeAway(f.subject(), lacking, len(prices) > 0); why != "" {
		return why + ". If another branch has more work, this node will undo its own blocks"
	}
	return ""
}

// subject names what the deciding block confirms.
func (f Facts) subject() string {
	if f.localDepth().N == converge.Off {
		return "the rival"
	}
	return "it"
}

// Blindness returns the reason why the node may not be on the branch with the most work, or "" if it knows of none.
// Unlike for a doubt, even a silent node that has the deciding block matters: it may have added better blocks to it.
// The argument names what the deciding block confirms.
func (f Facts) Blindness(subject string) string {
	_, lacking, silent := f.sides()
	_, complete := f.prices()
	return f.describeAway(subject, slices.Concat(lacking, silent), complete)
}

// describeAway says why the given nodes are away, unless their price is known. Otherwise it gives any other reason why
// the node may be on the wrong branch.
func (f Facts) describeAway(subject string, away []Node, priced bool) string {
	switch {
	case !priced:
	case f.Outweighed:
		return "this node is downloading a branch with more work"
	case f.Uninformed:
		return "a new peer has not yet said which nodes it knows"
	default:
		return ""
	}
	var silent, unseen, late, apart []string
	distant := f.oriented(f.Distant)
	for _, r := range away {
		switch {
		case !r.Fresh:
			silent = append(silent, r.Name)
		case !r.Depth.Known:
			unseen = append(unseen, r.Name)
		case r.Depth.N == 0 && slices.Contains(distant, r): // in a large network, the claims of distant nodes lag
			late = append(late, r.Name)
		default:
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
	present, _, _ := f.sides()
	if share, ok := AwayShare(away, present); share > 0 && !ok {
		return fmt.Sprintf("%s, which leaves out %.0f %% of the hash rate", strings.Join(why, ", and "), 100*share)
	}
	return strings.Join(why, ", and ")
}

// describeExclusion describes a payment or block that the best chain excludes, given the verdict on its rival.
func (f Facts) describeExclusion(g Goal, rival Verdict, ruledOut bool) string {
	s := fmt.Sprintf("not ruled out yet: its rival is %d deep on this node, and must be ", max(f.Nodes[0].Against, 1))
	switch {
	case ruledOut:
		s = fmt.Sprintf("ruled out: its rival is at least %d deep on %s", g.Depth, f.describeNodeCount(rival.Count.Have))
	case g.Final:
		s += "final"
	default:
		s += fmt.Sprintf("%d deep on %s", g.Depth, f.describeNodeCount(rival.Count.Need))
	}
	if why := cmp.Or(f.Doubt(), rival.Away); why != "" && !g.Final {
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
