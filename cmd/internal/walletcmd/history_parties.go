package walletcmd

import (
	"fmt"
	"slices"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/internal/english"
	"cairn/rpc"
)

// party is a line of a history entry that names a payee with its share, or the payers.
type party struct{ role, text string }

// describeParties says whom an entry has paid, or who has paid it. tx is nil if the entry has no payment.
func (d *historyEntry) describeParties(tx *rpc.Tx) (list []party) {
	switch {
	case tx == nil:
		return nil
	case d.Kind == kindReceived:
		return []party{{"from", describePayers(tx)}}
	}
	for _, o := range tx.Outputs {
		if to := o.Script.Address; slices.Contains(d.To, to) {
			list = append(list, party{"to", fmt.Sprintf("%s%s, %v CRN", to, query.InParentheses(tx.NameOf(to)), o.Value)})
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
	return addresses[0] + cmdutil.Unless(others == 0, " and "+english.Plural(others, "other address", "other addresses"))
}
