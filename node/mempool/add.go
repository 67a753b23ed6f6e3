package mempool

import (
	"slices"

	"cairn/chain"
)

// Add adds a transaction that chain.Admit has accepted. It returns the transactions that the new one replaces,
// parents first. If own is true, the transaction is this node's own: Due returns it repeatedly until it is confirmed,
// so that the node rebroadcasts it. If Add returns an error, it is a *chain.RuleError of one of this package's kinds,
// and the pool has not changed. There is one exception: if the transaction is already in the pool and own is true,
// the error is Known, but the transaction is marked as own.
//
// A transaction can replace others that spend the same coins. It must pay a higher fee rate than each of them, and a
// fee of at least the sum of all replaced fees plus the minimum fee for its own size (BIP125, rules 3 and 4). Every
// transaction is replaceable.
func (p *Pool) Add(now chain.Time, tx chain.CheckedTx, own bool) (replaced []chain.CheckedTx, err error) {
	p.advanceTime(now)
	if e, ok := p.entries[tx.ID()]; ok {
		if own {
			p.markOwn(e)
		}
		return nil, refused(Known, "in the mempool since %d", e.added)
	}
	if err := p.checkSizeAndFee(tx); err != nil {
		return nil, err
	}
	if least := p.MinRate().Fee(tx.Size()); tx.Fee() < least {
		return nil, refused(LowPoolFee, "pays %v, needs %v for %d bytes since the pool was full", tx.Fee().Text(), least.Text(), tx.Size())
	}
	replaced, err = p.admit(newEntry(tx, now, own))
	if err == nil {
		p.removedFates.deleteByID(tx.ID())
		p.confirmedFates.deleteByID(tx.ID())
		p.journal.add(p.newJournalChange(tx, Fate{Reason: Added}))
	}
	return replaced, err
}

// admit adds an entry. If it returns an error, the pool has not changed. If transactions that spend the entry's
// outputs are already in the pool, they are removed first, and then added again as its descendants.
func (p *Pool) admit(e *entry) (replaced []chain.CheckedTx, err error) {
	s, err := p.planAdmission(e.tx)
	if err != nil {
		return nil, err
	}
	early := p.withDescendants(p.spendersOf(e.tx.ID(), len(e.tx.Tx().Outputs))...)
	replaced = p.removeWithFate(s.replaced, Fate{Reason: Replaced, By: e.tx.ID()})
	p.removeWithFate(s.evicted, Fate{Reason: Evicted})
	if len(s.evicted) > 0 {
		p.raiseMinFee(s.evictedRate)
	}
	early = p.removeWithoutFate(early)
	e.parents = s.parents
	p.scheduleRepublish(e)
	p.insertAndLink(e)
	for _, heir := range early {
		if _, err := p.admit(newEntry(heir.tx, heir.added, heir.own)); err != nil {
			p.recordReadmitFailure(heir.tx, heir.own, err)
		}
	}
	return replaced, nil
}

// admissionPlan lists the parents of a new transaction, and the transactions that must be removed to admit it.
type admissionPlan struct {
	parents     []*entry
	replaced    []*entry // conflicting transactions and their descendants, parents first
	evicted     []*entry // transactions removed because the pool is full, and their descendants, parents first
	evictedRate FeeRate  // highest fee rate among the evicted transactions
}

func (p *Pool) planAdmission(tx chain.CheckedTx) (s admissionPlan, err error) {
	if err := p.checkSizeAndFee(tx); err != nil {
		return admissionPlan{}, err
	}
	s.parents = p.parents(tx)
	if len(s.parents) >= p.cfg.MaxAncestors {
		return admissionPlan{}, refused(LongChain,
			"%d waiting parents, allowed %d ancestors; it can be sent when some of them are in a block", len(s.parents), p.cfg.MaxAncestors-1)
	}
	ancestors := p.reachableEntries(s.parents, parentsOf)
	if s.replaced, err = p.txsToReplace(tx, ancestors); err != nil {
		return admissionPlan{}, err
	}
	if err := p.checkPackageLimits(tx, ancestors, s.replaced); err != nil {
		return admissionPlan{}, err
	}
	err = p.planEviction(tx, ancestors, &s)
	return s, err
}

// checkSizeAndFee checks the rules that do not depend on other transactions.
func (p *Pool) checkSizeAndFee(tx chain.CheckedTx) error {
	if tx.Size() > p.cfg.MaxTxSize {
		return refused(TooBig, "%d bytes, allowed %d", tx.Size(), p.cfg.MaxTxSize)
	}
	if least := p.cfg.MinFeeRate.Fee(tx.Size()); tx.Fee() < least {
		return refused(LowFee, "pays %v, %d bytes cost %v", tx.Fee().Text(), tx.Size(), least.Text())
	}
	return nil
}

// txsToReplace returns the transactions that tx would replace. If tx may not replace them, the error names the broken
// rule.
func (p *Pool) txsToReplace(tx chain.CheckedTx, ancestors []*entry) ([]*entry, error) {
	rivals := p.conflicting(tx)
	if len(rivals) == 0 {
		return nil, nil
	}
	for _, r := range rivals {
		if err := checkReplacementRate(tx, r); err != nil {
			return nil, err
		}
	}
	if n := countDescendants(rivals); n > MaxReplaced {
		return nil, refused(TooManyReplaced, "replaces up to %d, allowed %d", n, MaxReplaced)
	}
	leaving := p.withDescendants(rivals...)
	for _, a := range ancestors {
		if a.visit == p.visits { // withDescendants has just visited this ancestor, so tx would replace it
			return nil, refused(SpendsConflict, "would replace its own ancestor %v", a.tx.ID())
		}
	}
	fees, ok := sum(leaving).Fee.Plus(p.cfg.MinFeeRate.Fee(tx.Size()))
	if !ok || tx.Fee() < fees {
		return nil, refused(LowReplacement, "pays %v, the %d that it replaces and its own bytes need %v",
			tx.Fee().Text(), len(leaving), fees.Text())
	}
	return leaving, nil
}

// checkReplacementRate returns an error unless tx pays a higher fee rate than the given conflicting transaction.
func checkReplacementRate(tx chain.CheckedTx, rival *entry) error {
	mine, other := single(tx), single(rival.tx)
	switch {
	case mine.compareFeeRate(other) > 0:
		return nil
	case mine.Fee <= other.Fee:
		return refused(Conflict, "%v spends the same coin and pays %v, this one %v", rival.tx.ID(), other.Fee.Text(), mine.Fee.Text())
	}
	return refused(LowReplacement, "%d grains per 1000 bytes, %v pays %d", mine.Rate(), rival.tx.ID(), other.Rate())
}

// countDescendants returns an upper bound for the number of the given entries and their descendants. A descendant of
// several entries is counted once for each of them.
func countDescendants(list []*entry) (n int) {
	for _, e := range list {
		n += e.descendants.Count
	}
	return n
}

// checkPackageLimits checks that tx does not exceed the limits for ancestors and descendants. It does not count the
// transactions in leaving, which tx would replace.
func (p *Pool) checkPackageLimits(tx chain.CheckedTx, ancestors, leaving []*entry) error {
	if len(ancestors) == 0 {
		return nil
	}
	all := sum(ancestors).plus(single(tx))
	switch {
	case all.Count > p.cfg.MaxAncestors:
		return refused(LongChain, "%d with its ancestors, allowed %d; it can be sent when some of them are in a block",
			all.Count, p.cfg.MaxAncestors)
	case all.Bytes > p.cfg.MaxFamily:
		return refused(LongChain, "%d bytes with its ancestors, allowed %d; it can be sent when some of them are in a block",
			all.Bytes, p.cfg.MaxFamily)
	}
	fewer := map[*entry]Package{}
	for _, e := range leaving {
		for _, a := range p.reachableEntries(e.parents, parentsOf) {
			fewer[a] = fewer[a].plus(single(e.tx))
		}
	}
	for _, a := range ancestors {
		down := a.descendants.minus(fewer[a]).plus(single(tx))
		switch {
		case down.Count > p.cfg.MaxDescendants:
			return refused(LongChain, "%v would have %d descendants, allowed %d; it can be sent when some of them are in a block",
				a.tx.ID(), down.Count, p.cfg.MaxDescendants)
		case down.Bytes > p.cfg.MaxFamily:
			return refused(LongChain, "%v would have %d bytes with its descendants, allowed %d; "+
				"it can be sent when some of them are in a block", a.tx.ID(), down.Bytes, p.cfg.MaxFamily)
		}
	}
	return nil
}

// planEviction chooses the entries to evict to make room for tx. It starts with the lowest fee rates, and includes
// the descendants of each entry. All evicted entries pay a lower rate than tx. The node's own transactions are
// evicted last, and the ancestors of tx never.
func (p *Pool) planEviction(tx chain.CheckedTx, ancestors []*entry, s *admissionPlan) error {
	need := p.bytes - sum(s.replaced).Bytes + tx.Size() - p.cfg.MaxBytes
	if need <= 0 {
		return nil
	}
	spared := map[*entry]bool{}
	for _, e := range slices.Concat(ancestors, s.replaced) {
		spared[e] = true
	}
	var seen []*entry
	for need > 0 && p.evictionQueue.top() != nil {
		e := p.evictionQueue.popTop()
		seen = append(seen, e)
		if spared[e] {
			continue
		}
		if single(tx).compareFeeRate(e.evictionPackage()) <= 0 {
			break
		}
		s.evictedRate = max(s.evictedRate, e.evictionPackage().Rate())
		for _, d := range p.withDescendants(e) {
			if !spared[d] {
				spared[d] = true
				s.evicted = append(s.evicted, d)
				need -= d.tx.Size()
			}
		}
	}
	for _, e := range seen {
		p.evictionQueue.pushOrFix(e)
	}
	if need > 0 {
		return refused(Full, "the %d bytes in the pool pay at least as much per byte", p.bytes)
	}
	slices.SortFunc(s.evicted, parentsFirst)
	return nil
}
