package rpc

import "cairn/internal/classmate"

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

// addPeerNames sets the transactions' field PeerNames. The labels must be set already, because they win.
func (c *call) addPeerNames(txs ...*Tx) {
	lister, ok := c.Network.(ClassLister)
	if !ok || !httpRequestOf(c.ctx).authorized { // the gaps would reveal which addresses have labels
		return
	}
	names := lister.PeerNames()
	for _, t := range txs {
		for _, in := range t.Inputs {
			t.addPeerName(in.Address, in.Label, names)
		}
		for _, o := range t.Outputs {
			t.addPeerName(o.Script.Address, o.Label, names)
		}
	}
}

func (t *Tx) addPeerName(address, label string, names map[string]string) {
	if names[address] == "" || label != "" || t.NodeNames[address] != "" {
		return
	}
	if t.PeerNames == nil {
		t.PeerNames = map[string]string{}
	}
	t.PeerNames[address] = names[address]
}
