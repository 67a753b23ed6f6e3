package target

import (
	"fmt"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
)

// rulesOf returns the rules that apply to the node n in dir, given the network that the user has selected. If the user
// has selected it by name, a node with a chain keeps its own copy of the rules. rulesOf returns an error if the node
// cannot run on that network.
func (t Target) rulesOf(dir string, n localnode.Node, asked *chain.Params) (*chain.Params, error) {
	held := n.Params
	if held.GenesisID() != asked.GenesisID() {
		return asked, fmt.Errorf("%s holds the chain of network %q with genesis %v, not %v: choose that network or another folder",
			dir, held.Name, held.GenesisID(), asked.GenesisID())
	}
	change := localnode.RuleChange(held, asked)
	switch {
	case change == "":
		return asked, nil
	case n.MayChangeRules() && localnode.RuleChange(n.Original(), asked) == "":
		return asked, nil
	case t.SelectedFile() == "" && held.Name == asked.Name && n.HasDatabase():
		return held, nil
	}
	return asked, fmt.Errorf("the chain in %s was made under other rules: %s; use the old rules, or another directory", dir, change)
}
