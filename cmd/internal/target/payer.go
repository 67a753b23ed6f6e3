package target

import (
	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
)

// payers returns the nodes to which advice may turn a command. For a payment, the payee's name must mean something on
// their network.
func (t Target) payers(nodes localnode.Nodes) localnode.Nodes {
	if t.Payee == "" {
		return nodes
	}
	all := t.Nodes()
	isName := all.HasPayee(t.Payee)
	selected, _ := t.Node() // after an error, it has no name
	return nodes.Where(func(n localnode.Node) bool {
		switch {
		case isName && n.Params != nil && !all.On(n.Params).HasPayee(t.Payee):
			return false
		case t.Wallet.IsTyped(), t.IsFromEnvironment(t.Wallet): // that wallet pays through any node
			return true
		case t.SendsAll: // advice must not empty another node's wallet, but a node may pay itself to combine its coins
			return selected.Name != "" && n.HasName(selected.Name)
		case n.Params == nil:
			return !n.HasName(t.Payee)
		}
		return !all.IsPayee(n, t.Payee)
	})
}

// payingWalletFlag returns the --wallet, with a leading space, that must accompany an advised --node, or "". Without
// it, the node's wallet would pay in place of the one that the environment names.
func (t Target) payingWalletFlag() string {
	if t.Payee == "" || !t.IsFromEnvironment(t.Wallet) {
		return ""
	}
	return " --wallet " + advice.Quote(t.Wallet.Value)
}
