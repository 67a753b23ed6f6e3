package rpc

import (
	"cmp"

	"cairn/chain"
	"cairn/wallet/classmate"
)

// Classmate is an element of the result of listclassmates.
type Classmate = classmate.Classmate

func classMethods() []method {
	return []method{
		define("listclassmates", "Returns this node and the others that it hears or misses, with the addresses that they offer. "+
			"A name is only what a node calls itself.", listClassmates),
	}
}

func listClassmates(c *call) ([]Classmate, error) { return list(c.Network.Classmates()), nil }

// addClassNames sets the transactions' fields PeerNames and TracedNames, for the addresses without a label.
func (c *call) addClassNames(txs []*Tx, labels map[string]Label) {
	if !httpRequestOf(c.ctx).authorized { // the gaps would reveal which addresses have labels
		return
	}
	present := c.Network.PeerNames()
	names := classNames{params: c.Params, labels: labels, peers: c.Network.OfferNames()}
	if len(names.peers) == 0 {
		return
	}
	offered := c.Network.OfferedAddresses()
	finder := &paymentFinder{call: c}
	for _, t := range txs {
		t.PeerNames, t.TracedNames = map[string]string{}, names.ofOwners(traceOwners(t, offered, finder))
		for address, name := range names.ofOffers(t) {
			if present[address] != "" {
				t.PeerNames[address] = name
			} else {
				t.TracedNames[address] = name
			}
		}
	}
}

// traceOwners returns the classmates who seem to own the rewards and the change in a transaction.
func traceOwners(t *Tx, offered map[chain.Address]bool, finder *paymentFinder) classmate.Owners {
	if len(offered) == 0 {
		return nil
	}
	if tx, err := chain.DecodeTx(t.Hex); err == nil {
		return classmate.TracePayment(tx, offered, finder.find)
	}
	if cb, err := chain.DecodeCoinbase(t.Hex); err == nil {
		return classmate.TraceCoinbase(cb, offered)
	}
	return nil
}

// classNames names the addresses of classmates. Both maps are by address.
type classNames struct {
	params *chain.Params
	labels map[string]Label
	peers  map[string]string
}

func (n classNames) hasLabel(address string) bool {
	return n.labels[address].Name != "" || n.labels[address].Node != ""
}

// ofOffers returns the names of the offered addresses in a transaction.
func (n classNames) ofOffers(t *Tx) map[string]string {
	names := map[string]string{}
	add := func(address string) {
		if n.peers[address] != "" && !n.hasLabel(address) {
			names[address] = n.peers[address]
		}
	}
	for _, in := range t.Inputs {
		add(in.Address)
	}
	for _, o := range t.Outputs {
		add(o.Script.Address)
	}
	return names
}

// ofOwners names each traced address after its owner.
func (n classNames) ofOwners(owners classmate.Owners) map[string]string {
	names := map[string]string{}
	for traced, owner := range owners {
		address, offer := n.params.FormatAddress(traced), n.params.FormatAddress(owner)
		label := n.labels[offer]
		switch name := cmp.Or(Clean(label.Name), n.peers[offer]); {
		case n.hasLabel(address):
		case label.Name == OwnLabel, label.Node != "": // the user's own addresses have labels, so this is not one of them
		case name != "":
			names[address] = name
		}
	}
	return names
}
