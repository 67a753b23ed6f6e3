package target

import (
	"fmt"
	"slices"
	"time"

	"cairn/chain"
	"cairn/lab/summary"
)

// SecretWarning returns a warning if the target's node belongs to a lab, and has taken one of the given payments for
// the refund of a double spend. Otherwise, or if the lab does not answer, it returns "".
func (t Target) SecretWarning(payments []chain.Hash) string {
	l, self, found := t.ownLab()
	if !found {
		return ""
	}
	var network struct{ Told []summary.Sentence } // a part of lab.Network
	err := l.ask(fmt.Sprintf("/describe?since=%d&tips_since=%[1]d", time.Now().UnixMilli()), faultsTimeout, &network)
	isRefund := func(s summary.Sentence) bool { return s.Attack != nil && slices.Contains(payments, s.Attack.Refund) }
	if err != nil || !slices.ContainsFunc(network.Told, isRefund) {
		return ""
	}
	return fmt.Sprintf("%s is double-spending, so it keeps this payment secret until it publishes its branch or gives up; "+
		"end the attack with `cairn lab turn %[1]s honest%s`", l.Nodes[self].Name, LabFlag(l.Dir))
}
