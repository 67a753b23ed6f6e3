package target

import (
	"fmt"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
)

// checkRules returns an error unless the node of a data directory can run on the network that the user has selected.
func checkRules(dir string, n localnode.Node, asked *chain.Params) error {
	if held := n.Params; held.GenesisID() != asked.GenesisID() {
		return fmt.Errorf("%s holds the chain of network %q with genesis %v, not %v: choose that network or another folder",
			dir, held.Name, held.GenesisID(), asked.GenesisID())
	}
	change := localnode.RuleChange(n.Params, asked)
	if change == "" {
		return nil
	}
	cure := "use the old rules, or another directory"
	if original := n.Original(); original != nil && localnode.RuleChange(original, asked) == "" {
		if n.MayChangeRules() {
			return nil
		}
		cure = NewRulesAdvice(n)
	}
	return fmt.Errorf("the chain in %s was made under other rules: %s; %s", dir, change, cure)
}

// NewRulesAdvice says how a node with a chain gets the changed rules of its network.
func NewRulesAdvice(n localnode.Node) string {
	if n.Params.Validators != nil { // their votes would still name the deleted blocks
		return "a network with validators cannot start over, so undo that change, or create another network"
	}
	return fmt.Sprintf("to delete its chain, and start it with the new rules, run `%s`, then `%s`, and then `%s --network %s`",
		NodeCommand("stop", n), NodeCommand("reset", n), NodeCommand("start", n), n.Params.Name)
}
