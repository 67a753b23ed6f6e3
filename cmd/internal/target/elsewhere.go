package target

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
	"cairn/internal/english"
)

// ProbableNode returns the node that the user has probably meant, if a command finds no node or wallet where it looks.
// It considers only the nodes for which isSuitable returns true.
func (t Target) ProbableNode(isSuitable func(localnode.Node) bool) (n localnode.Node, found bool) {
	own, err := t.Node()
	if err != nil || t.Name.IsSet() || t.DataDir.IsTyped() || t.namesAddress() { // the user has said exactly which node
		return n, false
	}
	hasNetwork := func(n localnode.Node) bool { return n.Params != nil }
	candidates := t.payers(t.alternatives(own, localnode.List().Except(own.Dir).Where(hasNetwork).Where(isSuitable)))
	if len(candidates) == 0 {
		return n, false
	}
	return slices.MinFunc(candidates, byLikelihood), true
}

// alternatives returns those of the user's other nodes that a command may have been meant for.
func (t Target) alternatives(own localnode.Node, others localnode.Nodes) localnode.Nodes {
	var sameNetwork localnode.Nodes
	if p, err := t.Params(); err == nil {
		sameNetwork = others.On(p)
	}
	if !own.IsNew() {
		// A node that exists is meant, unless it is only the default, and the user has turned to another network.
		isInUse := own.IsRunning() || slices.ContainsFunc(sameNetwork, localnode.Node.IsRunning)
		if t.selectsNode() || isInUse {
			return nil
		}
		return others.Where(localnode.Node.IsRunning)
	}
	switch {
	case t.HasTypedNetwork():
		return sameNetwork
	case t.HasNetwork() && len(sameNetwork) > 0:
		return sameNetwork
	}
	return others // a variable may be missing, or left over
}

// selectsNode reports whether any setting leads away from the default node.
func (t Target) selectsNode() bool { return t.Name.IsSet() || t.DataDir.IsSet() || t.HasNetwork() }

func byLikelihood(a, b localnode.Node) int { return likelihood(b) - likelihood(a) }

// likelihood ranks the nodes as a user would choose them: a running one, and then a network's home.
func likelihood(n localnode.Node) (rank int) {
	if n.IsRunning() {
		rank += 2
	}
	if n.Kind == localnode.Usual {
		rank++
	}
	return rank
}

// FlagsFor returns the flags, with a leading space, that turn this command to another of the user's nodes.
func (t Target) FlagsFor(n localnode.Node) string {
	if n.Kind == localnode.Usual && !t.DataDir.IsSet() && isSelectedByName(n) {
		return " --network " + advice.Quote(n.Params.Name)
	}
	return NodeFlags(n) + t.payingWalletFlag()
}

// isSelectedByName reports whether --network with the name of a node's network is accepted for that node.
func isSelectedByName(n localnode.Node) bool {
	if n.Params == nil {
		return false
	}
	p, err := localnode.Network(n.Params.Name)
	if err == nil {
		_, err = Target{}.rulesOf(n.Dir, n, p)
	}
	return err == nil
}

// Describe returns a node's name with that of its network.
func Describe(n localnode.Node) string {
	return fmt.Sprintf("%s on %s", cmp.Or(n.Name, "the node in "+n.Dir), n.Params.Name)
}

// adviseOtherNode returns the advice for a command that finds no node, if the user has probably meant another, or "".
func (t Target) adviseOtherNode() string {
	n, found := t.ProbableNode(func(localnode.Node) bool { return true })
	switch {
	case !found:
		return ""
	case n.IsRunning():
		return fmt.Sprintf("your node %s is running: add%s", Describe(n), t.FlagsFor(n))
	}
	return fmt.Sprintf("your node %s is not running either: start it with `%s`, and add%s",
		Describe(n), StartCommand(n), t.FlagsFor(n))
}

// AdviseNetworkOf says how to turn this command to the network of a node: a payment through one of its payers, and
// any other command through another node there, if possible.
func (t Target) AdviseNetworkOf(n localnode.Node) string {
	there := t.payers(append(t.Nodes().On(n.Params).Except(n.Dir), n))
	switch {
	case len(there) == 0 && t.SendsAll:
		return "use --node to name the node there whose coins you want to send"
	case len(there) == 0:
		return "you have no other node there to pay from"
	}
	if running := there.Where(localnode.Node.IsRunning); len(running) > 0 {
		there = running
	}
	if others := there.Except(n.Dir); len(others) > 0 && t.Payees == nil {
		there = others
	}
	return t.AdviseNode(slices.MinFunc(there, byLikelihood))
}

// AdviseNode says which flags make this command use the node n instead.
func (t Target) AdviseNode(n localnode.Node) string {
	var typed []string
	for _, s := range append(t.Place(), t.Name) {
		if s.IsTyped() {
			typed = append(typed, "--"+s.Flag)
		}
	}
	if len(typed) > 0 {
		return fmt.Sprintf("replace %s with%s", english.List(typed), t.FlagsFor(n))
	}
	return "add" + t.FlagsFor(n)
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
