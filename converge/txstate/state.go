package txstate

import (
	"fmt"

	"cairn/chain"
)

// Name is the name of a state, as it appears in JSON.
type Name = string

// The states of a payment.
const (
	Confirmed  Name = "confirmed"  // in a block on the best chain
	Waiting    Name = "waiting"    // in the mempool
	Returned   Name = "returned"   // in the mempool, and in a block that is not on the best chain
	Replaced   Name = "replaced"   // its coin is spent by a payment in the mempool, or by one that may differ only in its fee
	Canceled   Name = "canceled"   // its coin is spent by a payment to the sender's own wallet
	Conflicted Name = "conflicted" // its coin is spent by another payment on the best chain
	Undone     Name = "undone"     // an ancestor is displaced; or it is an abandoned reward, or dead because it needs one
	Held       Name = "held"       // it cannot enter the mempool now, but may be confirmed later without any action by the user
	Lost       Name = "lost"       // nothing conflicts with it, but the node will not send it again
	Unknown    Name = "unknown"    // the node is behind, or the payment has too many unconfirmed ancestors to examine
)

// State is the state of a payment or a block reward on one node.
type State struct {
	Name           Name
	By             *chain.Hash // transaction that spends the same coin as the payment or one of its ancestors; nil if there is none
	RivalConfirmed bool        // whether By is on the best chain
	Obstacle       Obstacle
	Reward         *chain.Hash // reward of an abandoned block that the payment is or descends from; nil if there is none

	dead bool // see Dead
}

// Dead returns the state of a payment that is ruled out beyond doubt. The chain of one node cannot show that: package
// verdict decides it. That is not enough to pay again: see `cairn help wallet-limits`.
func (s State) Dead() State {
	s.dead = true
	if s.Name == Held {
		s.Name = Undone
	}
	return s
}

// Obstacle is the reason why a coin cannot be spent at present, although no other payment spends it.
type Obstacle int

// The obstacles, from the least to the most severe.
const (
	None      Obstacle = iota
	Immature           // the coin is a reward that needs more confirmations
	Missing            // the transaction that creates the coin is neither in a block nor in the mempool
	Abandoned          // the coin, or one that it descends from, exists only in a block that is not on the best chain
	Oversized          // the payment is larger than the room in a block
	TooDeep            // the search for obstacles reached its limit
)

// Live reports whether the payment is on the best chain or in the mempool.
func (s State) Live() bool { return s.Name == Confirmed || s.Name == Waiting || s.Name == Returned }

const (
	payTwice = " may still be confirmed, so paying again may pay twice"
	payAgain = "; paying again is safe, unless this payment has replaced another"
)

// String returns the sentence that describes the state to users.
func (s State) String() string {
	switch {
	case s.By != nil:
		return s.Name + ": " + s.describeRival()
	case s.Name == Confirmed:
		return "in a block" // in texts for people, "confirmed" is the verdict
	case s.Name == Waiting:
		return "waiting"
	case s.Name == Returned:
		return "waiting again: its block is not on the best chain"
	case s.Name == Undone && s.Obstacle == None:
		return "undone: it is the reward of a block on an abandoned branch"
	case s.Obstacle == Oversized:
		return s.Name + ": it is too large for the blocks of this network; its coins are free for smaller payments"
	case s.dead:
		return s.Name + ": " + s.whyNotInMempool() + payAgain
	}
	return s.Name + ": " + s.whyNotInMempool() + "; it" + payTwice
}

// describeRival describes the transaction By.
func (s State) describeRival() string {
	rival := fmt.Sprintf("the waiting payment %v", s.By)
	end := "; this payment" + payTwice
	if s.RivalConfirmed {
		rival = fmt.Sprintf("payment %v, which is in a block,", s.By)
	}
	if s.dead {
		end = "" // do not invite another payment: the rival may pay the same recipient
	}
	switch {
	case s.Name == Undone:
		return rival + " spends the same coin as a payment that this one depends on" + end
	case s.Name == Canceled:
		return rival + " returns the coin to this wallet" + end
	case s.Name == Replaced && s.RivalConfirmed:
		return rival + " spends the same coin, and may differ only in its fee; check that it pays the recipient in full"
	}
	return rival + " spends the same coin" + end
}

// whyNotInMempool says why a payment without a rival is not in the mempool.
func (s State) whyNotInMempool() string {
	switch {
	case s.Obstacle == TooDeep:
		return "it depends on too many waiting payments to tell"
	case s.Name == Unknown:
		return "the node is catching up, and has not seen it in a block yet"
	case s.Obstacle == Abandoned:
		return "its coin is on an abandoned branch"
	case s.Obstacle == Missing:
		return "the payment that creates its coin is neither in a block nor in the mempool"
	case s.Obstacle == Immature:
		return "its coin is a reward that is not mature yet"
	case s.Name == Held:
		return "the mempool has no room for it, and the node tries again after each block"
	}
	return "neither the best chain nor the node's mempool contains it"
}
