package txstate

import (
	"cmp"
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

// maxAncestors is the maximum number of transactions outside the best chain and the mempool that Of examines.
const maxAncestors = 1000

// Of returns the state of a payment or a block reward.
func Of(l Ledger, id chain.Hash) (State, error) {
	state, _, err := Explain(l, id)
	return state, err
}

// Exclusions lists every reason why the best chain excludes a payment. A State names only one of each kind, but any of
// them can rule the payment out.
type Exclusions struct {
	Rivals  []chain.Hash // confirmed transactions that spend a coin of the payment or of one of its ancestors
	Rewards []chain.Hash // rewards of abandoned blocks that the payment descends from
}

// Explain is like Of, but also returns all reasons why the best chain excludes the payment.
func Explain(l Ledger, id chain.Hash) (State, Exclusions, error) {
	s := search{Ledger: l, states: map[chain.Hash]State{}}
	state, err := s.cachedStateOf(id)
	if state.Live() {
		return state, Exclusions{}, err
	}
	if state.Name == Lost && l.Behind() {
		state.Name = Unknown
	}
	s.found.Rewards = slices.DeleteFunc(s.found.Rewards, func(reward chain.Hash) bool { return reward == id })
	return state, s.found, err
}

// search derives the states of a transaction and its ancestors, each only once.
type search struct {
	Ledger
	states   map[chain.Hash]State
	examined int
	found    Exclusions
}

func (s *search) cachedStateOf(id chain.Hash) (State, error) {
	if state, ok := s.states[id]; ok {
		return state, nil
	}
	state, err := s.computeState(id)
	s.states[id] = state
	return state, err
}

func (s *search) computeState(id chain.Hash) (State, error) {
	place, err := s.Place(id)
	if err != nil || place.Confirmed || place.Pooled {
		return place.State(), err
	}
	if s.examined++; s.examined > maxAncestors {
		return State{Name: Unknown, Obstacle: TooDeep}, nil
	}
	tx, err := s.Tx(id)
	switch {
	case err != nil:
		return State{}, err
	case tx == nil && place.Abandoned:
		s.found.Rewards = append(s.found.Rewards, id)
		return State{Name: Undone, Reward: &id}, nil
	case tx == nil:
		return State{Name: Lost, Obstacle: Missing}, nil
	}
	var worst State
	var reward *chain.Hash
	for _, in := range tx.Inputs {
		state, err := s.stateFromInput(id, tx, in)
		if err != nil || state.Live() {
			return state, err
		}
		reward = cmp.Or(reward, state.Reward)
		if state.severity() > worst.severity() {
			worst = state
		}
	}
	worst.Reward = reward
	return worst.withNameFromPlace(place), nil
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

// stateFromInput returns the state that one input gives its transaction. If the input has no rival, the state has no
// name yet.
func (s *search) stateFromInput(id chain.Hash, tx *chain.Tx, in chain.Input) (State, error) {
	coin, err := s.Coin(in)
	switch {
	case err != nil:
		return State{}, err
	case coin.Spender != nil && *coin.Spender == id: // the transaction has arrived since the call to Place
		return Place{Confirmed: coin.Confirmed}.State(), nil
	case coin.Spender != nil:
		return s.stateIfDoubleSpent(tx, coin)
	case coin.Immature:
		return State{Obstacle: Immature}, nil
	}
	parent, err := s.cachedStateOf(in.Prev.Tx)
	switch {
	case err != nil, parent.Live():
		return State{}, err
	case parent.By != nil:
		return State{Name: Undone, By: parent.By, RivalConfirmed: parent.RivalConfirmed, Reward: parent.Reward}, nil
	}
	if parent.Reward != nil {
		return State{Obstacle: max(parent.Obstacle, Abandoned), Reward: parent.Reward}, nil
	}
	place, err := s.Place(in.Prev.Tx)
	if place.Abandoned {
		return State{Obstacle: max(parent.Obstacle, Abandoned)}, err
	}
	return State{Obstacle: max(parent.Obstacle, Missing)}, err
}

// stateIfDoubleSpent returns the state of a transaction whose coin another transaction spends.
func (s *search) stateIfDoubleSpent(tx *chain.Tx, coin Coin) (State, error) {
	state := State{Name: Replaced, By: coin.Spender, RivalConfirmed: coin.Confirmed}
	if coin.Confirmed && !slices.Contains(s.found.Rivals, *coin.Spender) {
		s.found.Rivals = append(s.found.Rivals, *coin.Spender)
	}
	rival, err := s.Tx(*coin.Spender)
	sent := s.Owns(tx.Inputs[0].Owner)
	switch {
	case rival != nil && differInFee(tx, rival) && (sent || s.amountReceived(rival) >= s.amountReceived(tx)):
	case rival != nil && sent && !slices.ContainsFunc(rival.Outputs, func(o chain.Output) bool { return !s.Owns(o.To) }):
		state.Name = Canceled
	case coin.Confirmed:
		state.Name = Conflicted
	}
	return state, err
}

// amountReceived returns the amount that a transaction pays to the user's wallet.
func (s *search) amountReceived(tx *chain.Tx) (sum chain.Amount) {
	for _, o := range tx.Outputs {
		if s.Owns(o.To) {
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
