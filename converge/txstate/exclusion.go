package txstate

import (
	"math"

	"cairn/chain"
)

// An Exclusion is a reason why the best chain cannot confirm a payment. A State names only one of each kind, but any of
// them can rule the payment out.
type Exclusion struct {
	// a confirmed transaction that spends a coin of the payment or of one of its ancestors, or the reward of an
	// abandoned block that the payment is or descends from
	Tx       chain.Hash
	IsReward bool
}

// Decisive is the weight of an Exclusion that makes all others irrelevant.
const Decisive = math.MaxInt64

// weighted is an Exclusion with the result of Ledger.Weigh. Its zero value means that there is none.
type weighted struct {
	Exclusion
	weight int64
}

// Exclusion returns the exclusion of a transaction with the greatest weight. If it has none, found is false.
func (s *Search) Exclusion(id chain.Hash) (e Exclusion, found bool, err error) {
	f, err := s.find(id)
	if err != nil {
		return e, false, err
	}
	heaviest, err := s.heaviestOf(f)
	return heaviest.Exclusion, heaviest.weight > 0, err
}

// heaviestOf weighs the exclusions of a transaction and its ancestors, until one is decisive.
func (s *Search) heaviestOf(f *finding) (weighted, error) {
	if f.isWeighed || f.state.Live() {
		return f.heaviest, nil
	}
	f.isWeighed = true
	for _, e := range f.exclusions {
		weight, err := s.ledger.Weigh(e)
		if err != nil || f.offer(weighted{e, weight}) == Decisive {
			return f.heaviest, err
		}
	}
	for _, parent := range f.parents {
		inherited, err := s.heaviestOf(parent)
		if err != nil || f.offer(inherited) == Decisive {
			return f.heaviest, err
		}
	}
	return f.heaviest, nil
}

// offer keeps an exclusion if it is the heaviest so far, and returns the greatest weight.
func (f *finding) offer(w weighted) int64 {
	if w.weight > f.heaviest.weight {
		f.heaviest = w
	}
	return f.heaviest.weight
}
