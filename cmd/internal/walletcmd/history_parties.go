package walletcmd

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/cmd/internal/walletview"
	"cairn/internal/english"
	"cairn/rpc"
)

// party is a payee of a history entry, or its payers.
type party struct {
	role    string // "to" or "from"
	name    string // an address, a name, or a payee's name with its address in parentheses
	details string // follows the name if the party has a line of its own
}

func (p party) String() string { return p.role + " " + p.name }

// namePayments returns the entries' payments by id, with names. The wallet of a remote node is not "you".
func namePayments(env *cmdutil.Env, v *walletview.View, ledger *walletview.Ledger, entries []*walletview.Entry) map[chain.Hash]*rpc.Tx {
	named := ledger.NamedPayments(entries)
	if isRemote(env, v.Node) {
		for _, tx := range named {
			v.DropForeignOwnLabels(tx)
		}
	}
	return named
}

// isRemote reports whether --rpc leads to a node that is not one of the user's. Its address does not show that, because
// a tunnel begins on loopback.
func isRemote(env *cmdutil.Env, node *rpc.Client) bool {
	t := env.Target()
	if t.RPC.Value == "" || t.RPC.From == target.FromNode {
		return false
	}
	own := t.Nodes()
	if n, err := t.Node(); err == nil { // it may be unlisted
		own = append(own, n)
	}
	status, err := nodeclient.Call[rpc.Status](env.Context(), node, "getstatus")
	return err != nil || !slices.ContainsFunc(own, func(n localnode.Node) bool { return n.Last.PeerID == status.ID })
}

// describeParties says whom an entry has paid, or who has paid it. tx is nil if the entry has no payment.
func (e *historyEntry) describeParties(tx *rpc.Tx) (list []party) {
	switch {
	case tx == nil:
		return nil
	case e.Kind == kindReceived:
		return []party{{role: "from", name: describePayers(tx)}}
	}
	for _, o := range tx.Outputs {
		if to := o.Script.Address; slices.Contains(e.To, to) {
			if name := rpc.Clean(tx.NameOf(to)); name != "" {
				to = name + " (" + to + ")"
			}
			list = append(list, party{role: "to", name: to, details: ", " + inCRN(o.Value)})
		}
	}
	return list
}

// describePayers returns the names of a payment's inputs or, if they have none, the first of their addresses.
func describePayers(tx *rpc.Tx) string {
	var names, addresses []string
	for _, in := range tx.Inputs {
		if slices.Contains(addresses, in.Address) {
			continue
		}
		addresses = append(addresses, in.Address)
		if name := rpc.Clean(tx.NameOf(in.Address)); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		return english.List(names)
	}
	others := len(addresses) - 1
	return addresses[0] + valuetext.Unless(others == 0, fmt.Sprintf(" +%d more", others))
}
