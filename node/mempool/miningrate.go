package mempool

import "cairn/chain"

// miningRates estimates the fee rate at which Select takes each transaction, at a fraction of Select's cost. The map
// contains only the transactions that a descendant lifts.
//
// A package includes all ancestors, although Select takes generous ones earlier. Its rate can then be too high, but it
// never exceeds the rate that its last transaction pays.
type miningRates map[*entry]FeeRate

func (p *Pool) miningRates() miningRates {
	r := miningRates{}
	for _, e := range p.entries {
		if len(e.parents) > 0 {
			r.liftAncestors(e, e.packageRate())
		}
	}
	return r
}

// liftAncestors raises the ancestors of e to at least the given rate. It skips a parent that has that rate already,
// because the parent passes it on in its own turn.
func (r miningRates) liftAncestors(e *entry, rate FeeRate) {
	for _, parent := range e.parents {
		if r.of(parent) < rate {
			r[parent] = rate
			r.liftAncestors(parent, rate)
		}
	}
}

func (r miningRates) of(e *entry) FeeRate {
	if len(e.children) == 0 {
		return e.packageRate()
	}
	return max(e.packageRate(), r[e])
}

// packageRate returns the fee rate of e together with its ancestors. A parent does not pay for its child.
func (e *entry) packageRate() FeeRate {
	if len(e.parents) == 0 {
		return e.ancestors.Rate()
	}
	return min(e.ancestors.Rate(), single(e.tx).Rate())
}

// BytesByRate returns the total size of the transactions at each fee rate. A transaction counts at the highest rate of
// the packages that contain it, because miners take a parent together with a child that pays for it.
func (p *Pool) BytesByRate() map[FeeRate]int {
	rates := p.miningRates()
	sizes := map[FeeRate]int{}
	for _, e := range p.entries {
		sizes[rates.of(e)] += e.tx.Size()
	}
	return sizes
}

// BytesAhead returns the total size of the other transactions that BytesByRate counts at the rate of the given one, or
// at a higher rate. It returns 0 if the pool lacks the transaction.
func (p *Pool) BytesAhead(id chain.Hash) (size int) {
	own, ok := p.entries[id]
	if !ok {
		return 0
	}
	rates := p.miningRates()
	least := rates.of(own)
	for _, e := range p.entries {
		if e != own && rates.of(e) >= least {
			size += e.tx.Size()
		}
	}
	return size
}
