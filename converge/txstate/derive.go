package txstate

import (
	"cmp"
	"errors"
	"slices"

	"cairn/chain"
)

// Ledger provides the facts from which a state is derived.
type Ledger interface {
	Place(id chain.Hash) (Place, error)
	Tx(id chain.Hash) (*chain.Tx, error) // returns nil for a coinbase, and for an unknown transaction
	Coin(in chain.Input) (Coin, error)   // describes the coin that an input spends
	Behind() bool                        // reports whether the node knows a branch with more work than its best chain
	Owns(chain.Address) bool             // reports whether an address is known to belong to the user's wallet

	// Examine is like Tx, for a transaction whose coins the search looks up next. Both may return ErrTooDeep.
	Examine(id chain.Hash) (*chain.Tx, error)
	// Weigh returns how firmly an exclusion holds, from 0 if it does not hold to Decisive.
	Weigh(Exclusion) (int64, error)
}

// Place says where a node has a transaction.
type Place struct {
	Confirmed bool // whether a block on the best chain contains it
	Pooled    bool // whether the mempool contains it
	Abandoned bool // whether a block that is not on the best chain contains it
	Kept      bool // whether the node keeps it outside the mempool, to send it again
}

// Coin says what prevents a coin from being spent.
type Coin struct {
	Spender   *chain.Hash // transaction that spends the coin on the best chain or in the mempool; nil if there is none
	Confirmed bool        // whether Spender is on the best chain
	Immature  bool        // whether the coin is a reward that the next block may not spend
}

// A Search derives the states of transactions from those of their ancestors. It examines each transaction once, so
// the states of a whole chain of payments cost no more than that of the last. It is valid as long as the ledger's facts
// are, and must not be used after an error.
type Search struct {
	ledger   Ledger
	findings map[chain.Hash]*finding
}

// A finding is the result of examining one transaction.
type finding struct {
	place      Place
	state      State
	exclusions []Exclusion // its confirmed rivals, or the transaction itself if it is an abandoned reward
	parents    []*finding  // those that are neither on the best chain nor in the mempool

	isWeighed bool
	heaviest  weighted // among its exclusions and those of its ancestors, if isWeighed
}

// NewSearch returns a Search that has examined nothing yet.
func NewSearch(l Ledger) *Search { return &Search{ledger: l, findings: map[chain.Hash]*finding{}} }

// State returns the state of a payment or a block reward.
func (s *Search) State(id chain.Hash) (State, error) {
	f, err := s.find(id)
	state := f.state
	if state.Name == Lost && s.ledger.Behind() {
		state.Name = Unknown
	}
	return state, err
}

func (s *Search) find(id chain.Hash) (f *finding, err error) {
	if f = s.findings[id]; f != nil {
		return f, nil
	}
	f = &finding{}
	s.findings[id] = f
	if f.place, err = s.ledger.Place(id); err == nil {
		f.state, err = s.deriveState(id, f)
	}
	return f, err
}

// deriveState returns the state of a transaction whose place is known, and adds its exclusions and parents to f.
func (s *Search) deriveState(id chain.Hash, f *finding) (State, error) {
	if f.place.Confirmed || f.place.Pooled {
		return f.place.State(), nil
	}
	tx, err := s.ledger.Examine(id)
	switch {
	case errors.Is(err, ErrTooDeep):
		return State{Name: Unknown, Obstacle: TooDeep}, nil
	case err != nil:
		return State{}, err
	case tx == nil && f.place.Abandoned:
		f.exclusions = []Exclusion{{Tx: id, IsReward: true}}
		return State{Name: Undone, Reward: &id}, nil
	case tx == nil:
		return State{Name: Lost, Obstacle: Missing}, nil
	}
	worst, parents, err := s.stateFromCoins(id, tx, f)
	if err != nil || worst.Live() {
		return worst, err
	}
	for _, parentID := range parents {
		parent, err := s.find(parentID)
		if err != nil {
			return State{}, err
		}
		if !parent.state.Live() {
			f.parents = append(f.parents, parent)
			worst = worst.combine(parent.stateOfChild())
		}
	}
	return worst.withNameFromPlace(f.place), nil
}

// State returns the state of a transaction that is on the best chain or in the mempool.
func (p Place) State() State {
	switch {
	case p.Confirmed:
		return State{Name: Confirmed}
	case p.Abandoned:
		return State{Name: Returned}
	}
	return State{Name: Waiting}
}

// stateFromCoins returns the state that a transaction's own coins give it, and the parents whose coins are neither
// spent nor immature. Without a rival, the state has no name yet.
func (s *Search) stateFromCoins(id chain.Hash, tx *chain.Tx, f *finding) (worst State, parents []chain.Hash, _ error) {
	for _, in := range tx.Inputs {
		coin, err := s.ledger.Coin(in)
		switch {
		case err != nil:
			return State{}, nil, err
		case coin.Spender != nil && *coin.Spender == id: // the transaction has arrived since the call to Place
			return Place{Confirmed: coin.Confirmed}.State(), nil, nil
		case coin.Spender != nil:
			state, err := s.stateIfDoubleSpent(tx, coin)
			if err != nil {
				return State{}, nil, err
			}
			worst = worst.combine(state)
		case coin.Immature:
			worst = worst.combine(State{Obstacle: Immature})
		default:
			parents = append(parents, in.Prev.Tx)
		}
		if coin.Confirmed {
			f.exclusions = append(f.exclusions, Exclusion{Tx: *coin.Spender})
		}
	}
	return worst, parents, nil
}

// stateOfChild returns the state that a transaction outside the best chain and the mempool gives its children.
func (f *finding) stateOfChild() State {
	parent := f.state
	switch {
	case parent.By != nil:
		return State{Name: Undone, By: parent.By, RivalConfirmed: parent.RivalConfirmed, Reward: parent.Reward}
	case parent.Reward != nil, f.place.Abandoned:
		return State{Obstacle: max(parent.Obstacle, Abandoned), Reward: parent.Reward}
	}
	return State{Obstacle: max(parent.Obstacle, Missing)}
}

// stateIfDoubleSpent returns the state of a transaction whose coin another transaction spends.
func (s *Search) stateIfDoubleSpent(tx *chain.Tx, coin Coin) (State, error) {
	state := State{Name: Replaced, By: coin.Spender, RivalConfirmed: coin.Confirmed}
	rival, err := s.ledger.Tx(*coin.Spender)
	if errors.Is(err, ErrTooDeep) { // the rival counts, although it cannot be compared
		err = nil
	}
	sent := s.ledger.Owns(tx.Inputs[0].Owner)
	switch {
	case rival != nil && differInFee(tx, rival) && (sent || s.amountReceived(rival) >= s.amountReceived(tx)):
	case rival != nil && sent && !slices.ContainsFunc(rival.Outputs, func(o chain.Output) bool { return !s.ledger.Owns(o.To) }):
		state.Name = Canceled
	case coin.Confirmed:
		state.Name = Conflicted
	}
	return state, err
}

// amountReceived returns the amount that a transaction pays to the user's wallet.
func (s *Search) amountReceived(tx *chain.Tx) (sum chain.Amount) {
	for _, o := range tx.Outputs {
		if s.ledger.Owns(o.To) {
			sum += o.Value
		}
	}
	return sum
}

// differInFee reports whether two transactions may be the same payment with different fees. The one with the higher
// fee has the outputs of the other, except that one of them may lack up to the difference of the fees. Only a wallet
// can tell whether that output is the change or the recipient's.
func differInFee(a, b *chain.Tx) bool {
	if Fee(a) > Fee(b) {
		a, b = b, a
	}
	paid := map[chain.Address]chain.Amount{}
	for _, o := range b.Outputs {
		paid[o.To] += o.Value
	}
	short, shared := 0, false
	for _, o := range a.Outputs {
		covered := min(o.Value, paid[o.To])
		paid[o.To] -= covered
		shared = shared || covered > 0
		if o.Value-covered > Fee(b)-Fee(a) {
			return false
		}
		if covered < o.Value {
			short++
		}
	}
	return shared && short <= 1
}

// Fee returns the value of the inputs minus the value of the outputs. It does not check for overflow.
func Fee(tx *chain.Tx) (fee chain.Amount) {
	for _, in := range tx.Inputs {
		fee += in.Value
	}
	for _, o := range tx.Outputs {
		fee -= o.Value
	}
	return fee
}

// combine returns the more severe of the states that two inputs give a transaction, with a reward that either needs.
func (s State) combine(other State) State {
	reward := cmp.Or(s.Reward, other.Reward)
	if other.severity() > s.severity() {
		s = other
	}
	s.Reward = reward
	if reward != nil && s.Obstacle == TooDeep { // one abandoned reward decides, whatever the limit has hidden
		s.Obstacle = Abandoned
	}
	return s
}

// severity orders the states that the inputs of a transaction give it. A confirmed rival outranks an unconfirmed one,
// the transaction's own rival outranks that of an ancestor, and every rival outranks an obstacle.
func (s State) severity() int {
	if s.By == nil {
		return int(s.Obstacle)
	}
	n := int(TooDeep) + 1
	if s.RivalConfirmed {
		n += 2
	}
	if s.Name != Undone {
		n++
	}
	return n
}

// withNameFromPlace gives a name to the state of a transaction that has no rival.
func (s State) withNameFromPlace(p Place) State {
	switch {
	case s.By != nil:
	case s.Obstacle == TooDeep:
		s.Name = Unknown
	case s.Obstacle == Abandoned, p.Kept:
		s.Name = Held
	default:
		s.Name = Lost
	}
	return s
}
