package target

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
)

// Instead returns the node that the user has probably meant, if a command finds no node or wallet where it looks. It
// considers the user's nodes for which has returns true.
func (t Target) Instead(has func(localnode.Node) bool) (n localnode.Node, found bool) {
	own, err := t.Node()
	if err != nil || t.Name.IsSet() || t.DataDir.IsTyped() || t.namesAddress() {
		return n, false
	}
	others := localnode.List().Except(own.Dir).Where(has).Where(func(n localnode.Node) bool { return n.Params != nil })
	var near localnode.Nodes
	if p, err := t.Params(); err == nil {
		near = others.On(p)
	}
	switch {
	case own.IsNew() && t.HasNetwork() && len(near) > 0:
		others = near
	case t.HasTypedNetwork():
		others = nil
	case own.IsNew():
	case t.selectsNode(), own.IsRunning(), slices.ContainsFunc(near, localnode.Node.IsRunning):
		others = nil
	default: // the default node has stopped, and the user has turned to another network
		others = others.Where(localnode.Node.IsRunning)
	}
	if len(others) == 0 {
		return n, false
	}
	return slices.MinFunc(others, byLikelihood), true
}

// selectsNode reports whether any setting leads away from the default node.
func (t Target) selectsNode() bool { return t.Name.IsSet() || t.DataDir.IsSet() || t.HasNetwork() }

// byLikelihood sorts the nodes first that a user would choose: the running ones, and among them a network's home.
func byLikelihood(a, b localnode.Node) int {
	rank := func(isPreferred bool) int { return map[bool]int{true: -1}[isPreferred] }
	return cmp.Or(rank(a.IsRunning())-rank(b.IsRunning()), rank(a.Kind == localnode.Usual)-rank(b.Kind == localnode.Usual))
}

// FlagsFor returns the flags, with a leading space, that turn this command to another of the user's nodes.
func (t Target) FlagsFor(n localnode.Node) string {
	if n.Kind == localnode.Usual && !t.DataDir.IsSet() && isSelectedByName(n) {
		return " --network " + advice.Quote(n.Params.Name)
	}
	return NodeFlags(n)
}

// isSelectedByName reports whether the name of a node's network means the rules with which the node runs.
func isSelectedByName(n localnode.Node) bool {
	if n.Params == nil {
		return false
	}
	p, err := localnode.Network(n.Params.Name)
	return err == nil && checkRules(n.Dir, n, p) == nil
}

// Describe returns a node's name with that of its network.
func Describe(n localnode.Node) string {
	return fmt.Sprintf("%s on %s", cmp.Or(n.Name, "the node in "+n.Dir), n.Params.Name)
}

// adviseOtherNode returns the advice for a command that finds no node, if the user has probably meant another, or "".
func (t Target) adviseOtherNode() string {
	n, found := t.Instead(func(localnode.Node) bool { return true })
	switch {
	case !found:
		return ""
	case n.IsRunning():
		return fmt.Sprintf("your node %s is running: add%s", Describe(n), t.FlagsFor(n))
	}
	return fmt.Sprintf("your node %s is not running either: start it with `%s`, and add%s", Describe(n), NodeCommand("start", n), t.FlagsFor(n))
}

// FlagsNear returns the flags that turn this command to the network of a node, and if possible to another node there.
func (t Target) FlagsNear(n localnode.Node) string {
	if others := localnode.List().On(n.Params).Except(n.Dir); len(others) > 0 {
		if best := slices.MinFunc(others, byLikelihood); best.IsRunning() || !n.IsRunning() {
			n = best
		}
	}
	return t.FlagsFor(n)
}

// Lookalikes returns a node of each other network whose addresses look like those of p, unless a setting selects the
// target's network, node or wallet.
func (t Target) Lookalikes(p *chain.Params) (nodes localnode.Nodes) {
	if t.selectsNode() || t.Wallet.IsSet() {
		return nil
	}
	all := localnode.List()
	slices.SortStableFunc(all, byLikelihood)
	for _, n := range all {
		if n.Params != nil && n.Params.Prefix == p.Prefix && !n.IsOn(p) && len(nodes.On(n.Params)) == 0 {
			nodes = append(nodes, n)
		}
	}
	return nodes
}
