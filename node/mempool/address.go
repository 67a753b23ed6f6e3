package mempool

import (
	"slices"

	"cairn/chain"
)

// ByAddress returns the transactions that pay an address or spend its coins, parents before children. The first call
// builds an index. Pools where ByAddress is never called, such as those in simulations, need no memory for it.
func (p *Pool) ByAddress(a chain.Address) []Entry {
	if p.byAddress == nil {
		p.byAddress = map[chain.Address][]*entry{}
		for _, e := range p.entries {
			p.indexAddresses(e)
		}
	}
	var list []*entry
	for _, e := range p.byAddress[a] {
		if !e.removed {
			list = append(list, e)
		}
	}
	slices.SortFunc(list, parentsFirst)
	return toPublicEntries(list)
}

// indexAddresses adds an entry to the address index, if that has been built. Removed entries stay in the index until
// the next sweep.
func (p *Pool) indexAddresses(e *entry) {
	if p.byAddress == nil {
		return
	}
	add := func(a chain.Address) {
		list := p.byAddress[a]
		if n := len(list); n == 0 || list[n-1] != e {
			p.byAddress[a] = append(list, e)
		}
	}
	tx := e.tx.Tx()
	for i := range tx.Inputs {
		add(tx.Inputs[i].Owner)
	}
	for i := range tx.Outputs {
		add(tx.Outputs[i].To)
	}
}

func (p *Pool) pruneAddressIndex() {
	for a, list := range p.byAddress {
		list = slices.DeleteFunc(list, func(e *entry) bool { return e.removed })
		if len(list) == 0 {
			delete(p.byAddress, a)
		} else {
			p.byAddress[a] = list
		}
	}
}
