package timeline

import (
	"slices"
	"sync"

	"cairn/chain"
	"cairn/rpc"
)

// ownAddresses contains the addresses with the label rpc.OwnLabel, so that a payment can be checked without formatting
// its addresses.
type ownAddresses struct {
	mu     sync.Mutex      // guards the fields below
	parsed map[string]bool // the labelled addresses that update has seen
	set    map[chain.Address]bool
}

// MarkOwn sets the field Own of each payment, given its body, which may be nil.
func (tl *Timeline) MarkOwn(labels map[string]rpc.Label, txs []rpc.TimelineTx, bodies []*chain.Tx) {
	o := &tl.own
	o.mu.Lock()
	defer o.mu.Unlock()
	o.update(tl.p, labels)
	for i, body := range bodies {
		txs[i].Own = body != nil && o.involves(body)
	}
}

// update adds the new addresses. An address never loses or changes its label.
func (o *ownAddresses) update(p *chain.Params, labels map[string]rpc.Label) {
	if len(labels) == len(o.parsed) {
		return
	}
	if o.parsed == nil {
		o.parsed, o.set = map[string]bool{}, map[chain.Address]bool{}
	}
	for text, label := range labels {
		if o.parsed[text] {
			continue
		}
		o.parsed[text] = true
		if a, err := p.ParseAddress(text); err == nil && label.Name == rpc.OwnLabel {
			o.set[a] = true
		}
	}
}

func (o *ownAddresses) involves(tx *chain.Tx) bool {
	return slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return o.set[in.Owner] }) ||
		slices.ContainsFunc(tx.Outputs, func(out chain.Output) bool { return o.set[out.To] })
}
