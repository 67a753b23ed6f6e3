package stall

import "fmt"

// startOver deletes this node's chain, together with its verdicts on the blocks of other branches.
var startOver = steps{"cairn node stop", "cairn node reset"}

// brokenChain returns the cause for a block of this node's own chain that breaks its rules.
func (f Facts) brokenChain() *Cause {
	return newCause(StoredChain, "this node's chain was stored by a program with other rules, and its %s: "+
		"return to that program, or delete the chain with %s, and start the node again", f.Stored, startOver)
}

// rejectedBranch returns the cause if this node rejects the branch of some of the peers.
func (f Facts) rejectedBranch(apart group) *Cause {
	g := apart.where(func(p Peer) bool { return f.Trouble[p.ID].Invalid != nil })
	if len(g) == 0 {
		return nil
	}
	bad := f.Trouble[g[0].ID].Invalid
	g = g.where(func(p Peer) bool { return f.Trouble[p.ID].Invalid.Block == bad.Block })
	reconsider := command("cairn rpc reconsiderblock " + bad.Block.String())
	follow := g.verb("follows", "follow")
	if g[0].Unfetched {
		follow = g.verb("has", "have") + " stopped on"
	}
	switch {
	case bad.ByUser && g[0].Unfetched:
		return newCause(Invalidated, "%s %s a branch whose block %d was invalidated on this node: accept it again with %s; "+lastResort,
			g, follow, bad.Height, reconsider, f.dismiss(g))
	case bad.ByUser:
		return newCause(Invalidated, "%s %s a branch whose block %d was invalidated on this node: accept it again with %s",
			g, follow, bad.Height, reconsider)
	case bad.Rule == "": // the node has dropped the block's body, so it cannot check it again
		alternative := f.dismiss(g).String() // not among the commands, because it would fail on the stopped node
		return newCause(OtherRules, "%s %s a branch whose %s: if this node's program has changed since, delete its chain with %s; "+
			"if this node is right, run %s", g, follow, bad, startOver, alternative)
	}
	return newCause(OtherRules, "%s %s a branch whose %s: %s; if this node is right, run %s", g, follow, bad, WhyRulesDiffer, f.dismiss(g))
}

// WhyRulesDiffer says what to look for if a peer follows a block that breaks a rule of this node.
const WhyRulesDiffer = "one of the programs may have been changed, or network.json differs between the data directories"

// String says which rule the block breaks.
func (inv *Invalid) String() string {
	if inv.Rule == "" {
		return fmt.Sprintf("block %d broke a rule of this node before its last start (the log names it)", inv.Height)
	}
	return fmt.Sprintf("block %d breaks a rule of this node (%s)", inv.Height, inv.Rule)
}
