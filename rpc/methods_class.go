package rpc

import (
	"cmp"

	"cairn/chain"
	"cairn/internal/classmate"
)

// Classmate is an element of the result of listclassmates.
type Classmate = classmate.Classmate

// ClassLister is an optional interface for a Network that knows the addresses that nodes offer. Its methods escape
// the strings that come from peers.
type ClassLister interface {
	// Classmates returns this node, followed by the others that it hears or misses.
	Classmates() []Classmate
	// PeerNames returns the field Payee of other nodes, by the address that only they offer. The caller must not change
	// the map.
	PeerNames() map[string]string
}

// OfferLister is an optional interface for a ClassLister. With it, classmates keep their names when they spend change.
type OfferLister interface {
	// OfferedAddresses returns the addresses that nodes offer, including this one and those that have left. The caller
	// must not change the map.
	OfferedAddresses() map[chain.Address]bool
}

func classMethods() []method {
	return []method{
		define("listclassmates", "Returns this node and the others that it hears or misses, with the addresses that they offer. "+
			"A name is only what a node calls itself.", listClassmates),
	}
}

func listClassmates(c *call) ([]Classmate, error) {
	if lister, ok := c.Network.(ClassLister); ok {
		return list(lister.Classmates()), nil
	}
	return []Classmate{}, nil
}

// addClassNames sets the transactions' fields PeerNames and TracedNames, for the addresses without a label.
func (c *call) addClassNames(txs []*Tx, labels map[string]Label) {
	lister, ok := c.Network.(ClassLister)
	if !ok || !httpRequestOf(c.ctx).authorized { // the gaps would reveal which addresses have labels
		return
	}
	names := classNames{params: c.Params, labels: labels, peers: lister.PeerNames()}
	if len(names.peers) == 0 {
		return
	}
	var offered map[chain.Address]bool
	if offers, ok := c.Network.(OfferLister); ok {
		offered = offers.OfferedAddresses()
	}
	finder := &paymentFinder{call: c}
	for _, t := range txs {
		t.PeerNames = names.ofOffers(t)
		if tx, err := chain.DecodeTx(t.Hex); err == nil && len(offered) > 0 { // otherwise, it is a coinbase
			t.TracedNames = names.ofChange(classmate.TraceChange(tx, offered, finder.find))
		}
	}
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

// ofChange gives each address in the result of classmate.TraceChange the name of its owner's offered address.
func (n classNames) ofChange(owners map[chain.Address]chain.Address) map[string]string {
	names := map[string]string{}
	for change, owner := range owners {
		address, offer := n.params.FormatAddress(change), n.params.FormatAddress(owner)
		label := n.labels[offer]
		switch name := cmp.Or(Clean(label.Name), n.peers[offer]); {
		case n.hasLabel(address):
		case label.Name == OwnLabel, label.Node != "": // the user's own change has labels, so this address is not change
		case name != "":
			names[address] = name
		}
	}
	return names
}
