package target

import "cairn/cmd/internal/localnode"

// payers returns the nodes to which advice may turn a command. For a payment, that excludes the payee itself, and the
// nodes on whose network the payee's name means nothing.
func (t Target) payers(nodes localnode.Nodes) localnode.Nodes {
	if t.Payee == "" {
		return nodes
	}
	all := t.Nodes()
	isName := all.HasPayee(t.Payee)
	return nodes.Where(func(n localnode.Node) bool {
		if n.Params == nil {
			return !n.HasName(t.Payee)
		}
		isKnownThere := !isName || all.On(n.Params).HasPayee(t.Payee)
		return isKnownThere && !all.IsPayee(n, t.Payee)
	})
}
