package target

import (
	"slices"

	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
)

// payers returns the nodes to which advice may turn a command. For a payment, the payees' names must mean something on
// their network.
func (t Target) payers(nodes localnode.Nodes) localnode.Nodes {
	if t.Payees == nil {
		return nodes
	}
	all := t.Nodes()
	names := slices.DeleteFunc(slices.Clone(t.Payees), func(word string) bool { return !all.HasPayee(word) })
	selected, _ := t.Node() // after an error, it has no name
	return nodes.Where(func(n localnode.Node) bool {
		isUnknownThere := func(name string) bool { return !all.On(n.Params).HasPayee(name) }
		switch {
		case n.Params != nil && slices.ContainsFunc(names, isUnknownThere):
			return false
		case t.Wallet.IsTyped(), t.IsFromEnvironment(t.Wallet): // that wallet pays through any node
			return true
		case t.SendsAll: // advice must not empty another node's wallet, but a node may pay itself to combine its coins
			return selected.Name != "" && n.HasName(selected.Name)
		case n.Params == nil:
			return !slices.ContainsFunc(t.Payees, n.HasName)
		}
		return !all.IsPayee(n, t.Payees)
	})
}

// payingWalletFlag returns the --wallet, with a leading space, that must accompany an advised --node, or "". Without
// it, the node's wallet would pay in place of the one that the environment names.
func (t Target) payingWalletFlag() string {
	if t.Payees == nil || !t.IsFromEnvironment(t.Wallet) {
		return ""
	}
	return " --wallet " + advice.Quote(t.Wallet.Value)
}
