package rpc

import (
	"cmp"
	"slices"
)

// OwnLabel is the label of the addresses in the wallet of the node's user.
const OwnLabel = "you"

// Label is what a node knows about the owner of an address.
type Label struct {
	Name   string
	Change bool // whether the owner's wallet uses the address for change

	Node string // if Name is empty, the name of the user's other node whose wallet has the address
}

// Transfer says who pays whom how much in a transaction. A party is named by its label or, if it has none, by "…" and
// the last characters of its address.
type Transfer struct {
	From string `json:"from"` // the payer; empty for a coinbase
	// the recipients, without the change; if the change is unknown, only those with a label, if there are any
	To     []string `json:"to"`
	Amount Amount   `json:"amount"` // what these recipients get together
	// whether one of the recipients may be the payer's change address, so that the amount is only an upper limit
	AtMost bool `json:"atmost,omitempty"`
	// if atmost is true, the smallest output, which the true recipients get at least
	AtLeast Amount `json:"atleast,omitempty"`
}

// NameOf returns the name of an address in the transaction's inputs or outputs, or "" if it has none.
func (t *Tx) NameOf(address string) string {
	for _, o := range t.Outputs {
		if o.Script.Address == address && o.Label != "" {
			return o.Label
		}
	}
	for _, in := range t.Inputs {
		if in.Address == address && in.Label != "" {
			return in.Label
		}
	}
	return cmp.Or(t.NodeNames[address], t.PeerNames[address], t.TracedNames[address])
}

// FullTransfer returns the transfer with the most names, or nil if the transaction has none.
func (t *Tx) FullTransfer() *Transfer {
	return cmp.Or(t.TracedTransfer, t.PeerTransfer, t.NamedTransfer, t.Transfer)
}

// DeriveTransfer is like FullTransfer, but computes a missing transfer from the transaction's names. The transactions
// in the result of getblock have names, but no transfers.
func (t *Tx) DeriveTransfer() *Transfer {
	if sent := t.FullTransfer(); sent != nil {
		return sent
	}
	return namedTransferOf(t, nil, t.PeerNames, t.TracedNames)
}

// addNames names the transactions' addresses. An address gets only one name: its label, that of the user's node, that
// of the classmate who offers it, or that of the classmate whose reward or change it is. It returns the result of
// addLabels.
func (c *call) addNames(txs ...*Tx) map[string]Label {
	labels := c.addLabels(txs...)
	c.addClassNames(txs, labels)
	return labels
}

// addTransfers sets Transfer, and its variant for each kind of names that the transaction has.
func (t *Tx) addTransfers(labels map[string]Label) {
	t.Transfer = transferOf(t)
	if len(t.NodeNames) > 0 {
		t.NamedTransfer = namedTransferOf(t, labels, nil, nil)
	}
	if len(t.PeerNames) > 0 {
		t.PeerTransfer = namedTransferOf(t, labels, t.PeerNames, nil)
	}
	if len(t.TracedNames) > 0 {
		t.TracedTransfer = namedTransferOf(t, labels, t.PeerNames, t.TracedNames)
	}
}

// addLabels sets the labels of the transactions' inputs and outputs. They reveal which coins are the user's, so REST
// requests, which need no password, never get them. It returns the labels that the caller may know, by address.
func (c *call) addLabels(txs ...*Tx) map[string]Label {
	if !httpRequestOf(c.ctx).authorized {
		return nil
	}
	labels := c.Node.AddressLabels()
	for _, t := range txs {
		for i := range t.Inputs {
			t.Inputs[i].Label = Clean(labels[t.Inputs[i].Address].Name)
			t.addNodeName(t.Inputs[i].Address, labels)
		}
		for i := range t.Outputs {
			label := labels[t.Outputs[i].Script.Address]
			t.Outputs[i].Label, t.Outputs[i].Change = Clean(label.Name), label.Change && label.Node == ""
			t.addNodeName(t.Outputs[i].Script.Address, labels)
		}
	}
	return labels
}

func (t *Tx) addNodeName(address string, labels map[string]Label) {
	name := labels[address].Node
	if name == "" {
		return
	}
	if t.NodeNames == nil {
		t.NodeNames = map[string]string{}
	}
	t.NodeNames[address] = Clean(name)
}

// namedTransferOf is like transferOf, with Tx.NodeNames and the given names of peers and their change as further
// labels.
func namedTransferOf(t *Tx, labels map[string]Label, peers, change map[string]string) *Transfer {
	named := &Tx{Inputs: slices.Clone(t.Inputs), Outputs: slices.Clone(t.Outputs)}
	for i, in := range t.Inputs {
		named.Inputs[i].Label = cmp.Or(in.Label, t.NodeNames[in.Address], peers[in.Address], change[in.Address])
	}
	for i, o := range t.Outputs {
		address := o.Script.Address
		named.Outputs[i].Label = cmp.Or(o.Label, t.NodeNames[address], peers[address], change[address])
		named.Outputs[i].Change = o.Change || labels[address].Change || change[address] != ""
	}
	return transferOf(named)
}

// transferOf returns who pays whom how much. It never guesses which output is the change. The page's version in
// web/src/model/transaction.ts must pass the same cases, testdata/transfers.json.
func transferOf(t *Tx) *Transfer {
	transfer := &Transfer{}
	payer := map[string]bool{} // its addresses or, where they have one, their labels
	for _, in := range t.Inputs {
		payer[cmp.Or(in.Label, in.Address)] = true
	}
	if len(t.Inputs) > 0 {
		named := t.Inputs[max(0, slices.IndexFunc(t.Inputs, func(in Input) bool { return in.Label != "" }))]
		transfer.From = partyName(named.Label, named.Address)
	}
	paid := slices.DeleteFunc(slices.Clone(t.Outputs), func(o Output) bool { return payer[cmp.Or(o.Label, o.Script.Address)] })
	labelled := slices.DeleteFunc(slices.Clone(paid), func(o Output) bool { return o.Label == "" })
	switch {
	case len(paid) == 0: // a payment to oneself
		if paid = slices.DeleteFunc(slices.Clone(t.Outputs), func(o Output) bool { return o.Change }); len(paid) == 0 {
			paid = t.Outputs
		} else {
			transfer.AtMost = len(paid) > 1 && len(paid) == len(t.Outputs)
		}
	case len(paid) == 1, len(paid) < len(t.Outputs), transfer.From == OwnLabel, transfer.From == "":
		// The change is known, or there is none.
	case len(labelled) > 0:
		paid = labelled
	default:
		transfer.AtMost = true
	}
	listed := map[string]bool{}
	for _, o := range paid {
		if name := partyName(o.Label, o.Script.Address); !listed[name] {
			listed[name], transfer.To = true, append(transfer.To, name)
		}
		transfer.Amount += o.Value
	}
	if transfer.AtMost {
		transfer.AtLeast = slices.MinFunc(paid, func(a, b Output) int { return cmp.Compare(a.Value, b.Value) }).Value
	}
	transfer.To = list(transfer.To)
	return transfer
}

// partyName returns the label or, if it is empty, the end of the address.
func partyName(label, address string) string {
	if label != "" || address == "" {
		return label
	}
	return "…" + address[max(0, len(address)-5):]
}
