// Package generals simulates the Byzantine generals problem with the two algorithms of L. Lamport, R. Shostak and M.
// Pease, "The Byzantine generals problem", 1982.
//
// A commander sends an order to his lieutenants, who forward to each other what they received. All messages arrive,
// and all generals know each other. The algorithms must ensure that all loyal lieutenants obey the same order (IC1),
// and that it is the commander's order if he is loyal (IC2).
package generals

import "fmt"

// Order is an order to attack or to retreat.
type Order uint8

// The possible orders. Retreat is the default, which lieutenants obey unless the algorithm results in an attack.
const (
	Retreat Order = iota
	Attack
)

func (o Order) String() string {
	if o == Attack {
		return "attack"
	}
	return "retreat"
}

func (o Order) opposite() Order { return Attack - o }

// Battle configures a run of Oral or Signed. A loyal commander always orders an attack.
type Battle struct {
	Generals  int  // number of generals, including the commander
	Traitors  int  // number of traitors, including the commander if Treachery is set
	Treachery bool // whether the commander is a traitor, who orders every second lieutenant to retreat and the others to attack
}

// Result describes how a Battle ended.
type Result struct {
	Orders   []Order // the order that each loyal lieutenant obeys
	Holds    bool    // whether IC1 and IC2 hold (see the package comment)
	Messages int
}

// maxGenerals is the maximum number of generals. Messages identify each general by one byte.
const maxGenerals = 100

// maxMessages is the maximum number of oral messages. It limits the use of memory, because the number of messages
// grows exponentially with the number of traitors.
const maxMessages = 1_000_000

// Check returns an error if the battle is invalid or would need more than maxMessages messages.
func (b *Battle) Check() error {
	if b.Generals < 3 || b.Generals > maxGenerals {
		return fmt.Errorf("invalid number of generals, %d: use 3 to %d", b.Generals, maxGenerals)
	}
	if b.Traitors < 1 || b.Traitors > b.Generals-2 {
		return fmt.Errorf("invalid number of traitors, %d among %d generals: use 1 to %d, so that two are loyal",
			b.Traitors, b.Generals, b.Generals-2)
	}
	messages, all := 1, 0
	for i := range b.Traitors + 1 {
		messages *= b.Generals - 1 - i
		if all += messages; all > maxMessages {
			return fmt.Errorf("%d generals with %d traitors exchange more than %d oral messages: use fewer of them",
				b.Generals, b.Traitors, maxMessages)
		}
	}
	return nil
}

// isTraitor reports whether a general is a traitor. The traitors are the generals with the highest numbers and, if
// Treachery is set, the commander, whose number is 0.
func (b *Battle) isTraitor(general byte) bool {
	if general == 0 {
		return b.Treachery
	}
	among := b.Traitors
	if b.Treachery {
		among--
	}
	return int(general) >= b.Generals-among
}

func (b *Battle) commanderOrderFor(lieutenant byte) Order {
	if b.Treachery && lieutenant%2 == 0 {
		return Retreat
	}
	return Attack
}

// outcome returns the result of a battle. It calls decide for each loyal lieutenant, to determine the order that he
// obeys.
func (b *Battle) outcome(messages int, decide func(lieutenant byte) Order) Result {
	r := Result{Holds: true, Messages: messages}
	for i := byte(1); int(i) < b.Generals; i++ {
		if !b.isTraitor(i) {
			r.Orders = append(r.Orders, decide(i))
		}
	}
	for _, o := range r.Orders {
		if o != r.Orders[0] || !b.Treachery && o != Attack {
			r.Holds = false
		}
	}
	return r
}
