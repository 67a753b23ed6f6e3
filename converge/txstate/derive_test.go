package txstate

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
)

// facts is a Ledger in memory.
type facts struct {
	places  map[chain.Hash]Place
	txs     map[chain.Hash]*chain.Tx
	behind  bool
	owns    []chain.Address
	budget  Budget
	weights map[chain.Hash]int64
}

var mine, change, shop = chain.Address{1}, chain.Address{2}, chain.Address{3}

func newFacts() *facts {
	return &facts{
		places: map[chain.Hash]Place{{1}: {Confirmed: true}, {2}: {Abandoned: true}},
		txs:    map[chain.Hash]*chain.Tx{}, owns: []chain.Address{mine, change},
	}
}

// add adds a transaction that spends the first output, worth 100, of each parent.
func (f *facts) add(p Place, parents []chain.Hash, outputs ...chain.Output) chain.Hash {
	tx := &chain.Tx{Outputs: outputs}
	for _, id := range parents {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: chain.OutPoint{Tx: id}, Value: 100, Owner: mine})
	}
	f.places[tx.ID()], f.txs[tx.ID()] = p, tx
	return tx.ID()
}

func (f *facts) Place(id chain.Hash) (Place, error)  { return f.places[id], nil }
func (f *facts) Tx(id chain.Hash) (*chain.Tx, error) { return f.txs[id], nil }
func (f *facts) Behind() bool                        { return f.behind }
func (f *facts) Owns(a chain.Address) bool           { return slices.Contains(f.owns, a) }

func (f *facts) Examine(id chain.Hash) (*chain.Tx, error) { return f.budget.Examine(id, f.Tx) }
func (f *facts) Weigh(e Exclusion) (int64, error)         { return f.weights[e.Tx], nil }

// search starts a search with a new budget.
func (f *facts) search() *Search {
	f.budget = Budget{}
	return NewSearch(f)
}

// addChain adds payments of which each spends the previous one, and returns the last.
func (f *facts) addChain(last chain.Hash, count int) chain.Hash {
	for range count {
		last = f.add(Place{}, []chain.Hash{last})
	}
	return last
}

func limitCoins(t *testing.T, coins int) {
	usual := SearchLimits
	SearchLimits.Coins = coins
	t.Cleanup(func() { SearchLimits = usual })
}

func (f *facts) Coin(in chain.Input) (Coin, error) {
	for id, tx := range f.txs {
		for _, other := range tx.Inputs {
			if p := f.places[id]; other.Prev == in.Prev && (p.Confirmed || p.Pooled) {
				return Coin{Spender: &id, Confirmed: p.Confirmed}, nil
			}
		}
	}
	return Coin{}, nil
}

func (f *facts) wants(t *testing.T, what string, id chain.Hash, name Name, o Obstacle) {
	t.Helper()
	if got, err := f.search().State(id); err != nil || got.Name != name || got.Obstacle != o {
		t.Errorf("%s: %v (obstacle %d, %v), want %s (obstacle %d)", what, got, got.Obstacle, err, name, o)
	}
}

func TestStateIsDerivedForConflictingPayments(t *testing.T) {
	coin := []chain.Hash{{1}}
	for what, c := range map[string]struct {
		outputs           []chain.Output
		pooled, confirmed Name
	}{
		"a higher fee":        {[]chain.Output{{Value: 60, To: shop}, {Value: 30, To: change}}, Replaced, Replaced},
		"a lower fee":         {[]chain.Output{{Value: 60, To: shop}, {Value: 39, To: change}}, Replaced, Replaced},
		"no change":           {[]chain.Output{{Value: 60, To: shop}}, Replaced, Replaced},
		"a cancellation":      {[]chain.Output{{Value: 90, To: change}}, Canceled, Canceled},
		"another amount":      {[]chain.Output{{Value: 10, To: shop}, {Value: 85, To: change}}, Replaced, Conflicted},
		"both outputs shrink": {[]chain.Output{{Value: 59, To: shop}, {Value: 37, To: change}}, Replaced, Conflicted},
	} {
		f := newFacts()
		payment := f.add(Place{}, coin, chain.Output{Value: 60, To: shop}, chain.Output{Value: 38, To: change})
		child := f.add(Place{}, []chain.Hash{payment, {2}})
		rival := f.add(Place{Pooled: true}, coin, c.outputs...)
		f.wants(t, what+" in the mempool", payment, c.pooled, None)
		f.places[rival] = Place{Confirmed: true}
		f.wants(t, what+" in a block", payment, c.confirmed, None)
		f.wants(t, what+", child", child, Undone, None)
	}
}

// A double spend can look like a fee bump: it takes the higher fee from the recipient's output.
func TestStateIsConflictedIfRivalPaysRecipientLess(t *testing.T) {
	for paid, want := range map[chain.Amount]Name{0: Conflicted, 9: Conflicted, 10: Replaced} {
		f, coin := newFacts(), []chain.Hash{{1}}
		payment := f.add(Place{}, coin, chain.Output{Value: 10, To: shop}, chain.Output{Value: 88, To: change})
		outputs := []chain.Output{{Value: 88, To: change}, {Value: paid, To: shop}}
		switch paid {
		case 0:
			outputs = outputs[:1]
		case 10:
			outputs[0].Value--
		}
		f.add(Place{Confirmed: true}, coin, outputs...)
		f.owns = []chain.Address{shop}
		f.wants(t, "in the shop's wallet", payment, want, None)
		f.owns = nil
		if got, err := f.search().State(payment); err != nil || !strings.Contains(got.String(), "check that it pays the recipient in full") {
			t.Errorf("the rival pays %d, and a node says %q, %v", paid, got, err)
		}
	}
}

func TestStateWarnsOfPayingTwiceUntilPaymentIsDead(t *testing.T) {
	rival := &chain.Hash{1}
	for _, s := range []State{
		{Name: Canceled, By: rival},
		{Name: Canceled, By: rival, RivalConfirmed: true},
		{Name: Conflicted, By: rival, RivalConfirmed: true},
		{Name: Undone, By: rival, RivalConfirmed: true},
		{Name: Held, Obstacle: Abandoned, Reward: rival},
	} {
		if dead := s.Dead(); !strings.Contains(s.String(), "may pay twice") || strings.Contains(dead.String(), "may") || dead.Name == Held {
			t.Errorf("%q, and once it is dead, %q", s, dead)
		}
	}
}

func TestStateDistinguishesReorgedFromMissingInputs(t *testing.T) {
	f := newFacts()
	lost := f.add(Place{}, []chain.Hash{{1}})
	held := f.add(Place{}, []chain.Hash{{2}})
	f.wants(t, "reward", chain.Hash{2}, Undone, None)
	f.wants(t, "spends the reward", held, Held, Abandoned)
	f.wants(t, "its child", f.add(Place{}, []chain.Hash{lost, held}), Held, Abandoned)
	f.wants(t, "forgotten", lost, Lost, None)
	f.wants(t, "its child", f.add(Place{}, []chain.Hash{lost}), Lost, Missing)
	f.wants(t, "kept without its parent", f.add(Place{Kept: true}, []chain.Hash{{9}}), Held, Missing)
	f.behind = true
	f.wants(t, "on a node that is behind", lost, Unknown, None)
}

func TestSearchKeepsItsFindingsAtTheLimit(t *testing.T) {
	const limit = 10
	limitCoins(t, limit)
	f := newFacts()
	within := f.addChain(chain.Hash{1}, limit)
	beyond := f.addChain(within, 1)
	f.wants(t, "at the limit", within, Lost, Missing)
	f.wants(t, "beyond it", beyond, Unknown, TooDeep)
	f.wants(t, "with an abandoned reward", f.add(Place{}, []chain.Hash{beyond, {2}}), Held, Abandoned)
	f.places[chain.Hash{3}] = Place{Confirmed: true}
	f.add(Place{Confirmed: true}, []chain.Hash{{3}}, chain.Output{Value: 1, To: shop})
	f.wants(t, "with a rival for its last coin", f.add(Place{}, []chain.Hash{beyond, {3}}), Conflicted, None)
}

func TestExclusionIsTheHeaviestAmongAllAncestors(t *testing.T) {
	f := newFacts()
	payment := f.add(Place{}, []chain.Hash{{1}}, chain.Output{Value: 1, To: shop})
	rival := f.add(Place{Confirmed: true}, []chain.Hash{{1}})
	last := f.add(Place{}, []chain.Hash{f.addChain(payment, 2), f.addChain(chain.Hash{2}, 2)})
	for _, c := range []struct {
		rival, reward int64
		want          Exclusion
	}{
		{0, 0, Exclusion{}},
		{3, 2, Exclusion{Tx: rival}},
		{2, 3, Exclusion{Tx: chain.Hash{2}, IsReward: true}},
		{2, Decisive, Exclusion{Tx: chain.Hash{2}, IsReward: true}},
	} {
		f.weights = map[chain.Hash]int64{rival: c.rival, {2}: c.reward}
		if got, found, err := f.search().Exclusion(last); err != nil || got != c.want || found != (c.want != Exclusion{}) {
			t.Errorf("%+v: got %+v, %v, %v", c, got, found, err)
		}
	}
}
