package finality

import (
	"slices"

	"cairn/chain"
)

// Absence describes a validator whose votes do not reach this node.
type Absence struct {
	Validator string `json:"validator"`     // name of the validator
	Why       string `json:"why,omitempty"` // absent if the node cannot tell: the validator may be down or cut off
}

// Values of Absence.Why.
const (
	whyAhead   = "it has voted in a future epoch, so a clock is or was wrong"
	whyLost    = "it may have lost earlier votes"
	whyEarly   = "its proposals arrive early, so its clock is ahead of this node's"
	whyLate    = "its proposals arrive late, so its clock is behind this node's, or its link is slow"
	whyRefuses = "it only proposes"
	whyClock   = "proposals do not arrive in their epoch by its clock"
	whyBranch  = "the proposed blocks are not on its chain"
)

// Numbers of rounds that a validator may miss before it is reported. A round is an epoch of which the node has heard a
// link.
const (
	maxMissed        = 10
	maxMissedInStall = 2
)

// attendance records which validators take part in the rounds. It serves only Status, and is not stored.
type attendance struct {
	newest   uint64 // epoch of the last round
	mistimed bool   // whether the last proposal of another validator arrived outside its epoch
	seats    []attendee
}

type attendee struct {
	missed   uint64 // rounds that have begun since its last vote
	future   uint64 // epoch of a vote that was ahead of our clock
	proposed uint64 // epoch of its last proposal
	symptom  string // what that proposal says about its absence
	age      uint64 // rounds that have begun since that proposal
}

// recordAttendance records the signatures of a tally.
func (g *Gadget) recordAttendance(now chain.Time, t *Tally) {
	a, epoch := &g.attendance, g.EpochAt(now)
	if a.seats == nil || a.newest > epoch+1 { // the clock may have been set back
		*a = attendance{seats: make([]attendee, len(g.Members))}
	}
	if len(t.signatures) > 0 && t.Epoch > a.newest && t.Epoch <= epoch+1 {
		a.newest = t.Epoch
		for i := range a.seats {
			a.seats[i].missed++
			a.seats[i].age++
		}
	}
	for _, s := range t.signatures[:t.voteCount()] {
		seat := &a.seats[s.seat]
		if t.Epoch > epoch+1 {
			seat.future = max(seat.future, t.Epoch)
			continue
		}
		seat.missed = min(seat.missed, a.newest-t.Epoch)
	}
	if t.Proposed() && t.voteCount() == 0 && t.Epoch != a.seats[t.leader].proposed { // a tally with votes may come from a peer's memory
		g.recordLeaderAttendance(now, t)
	}
}

func (g *Gadget) recordLeaderAttendance(now chain.Time, t *Tally) {
	leader := &g.attendance.seats[t.leader]
	leader.proposed, leader.age = t.Epoch, 0
	switch {
	case t.Epoch > g.EpochAt(now+g.Epoch/4):
		leader.symptom = whyEarly
	case t.Epoch < g.EpochAt(now):
		leader.symptom = whyLate
	default:
		leader.symptom = whyRefuses
	}
	if !g.isOwnSeat(t.leader) {
		g.attendance.mistimed = leader.symptom != whyRefuses
	}
}

func (g *Gadget) isOwnSeat(seat int) bool { return g.signer != nil && g.signer.Seat == seat }

// votedInFutureEpoch reports whether a validator has voted for a link without a quorum in an epoch that has not begun.
func (g *Gadget) votedInFutureEpoch(seat int, epoch uint64) bool {
	if g.isOwnSeat(seat) {
		return g.voted.Epoch > epoch
	}
	return g.attendance.seats != nil && g.attendance.seats[seat].future > max(epoch, g.best.Epoch)
}

// absentValidators returns the validators whose votes are missing, in the order of their seats.
func (g *Gadget) absentValidators(epoch uint64, on Chain, stalled bool) (list []Absence) {
	if g.Halted() {
		return nil
	}
	for seat, v := range g.Members {
		why, absent := g.whyOtherIsAbsent(seat, epoch, stalled)
		if g.isOwnSeat(seat) {
			why, absent = g.whySelfIsAbsent(epoch, on, absent && !stalled) // in a stall, a leader may lack the vote that it waits for
		}
		if absent {
			list = append(list, Absence{v.Name, why})
		}
	}
	return list
}

func (g *Gadget) whyOtherIsAbsent(seat int, epoch uint64, stalled bool) (why string, absent bool) {
	if g.attendance.seats == nil || g.paused != "" {
		return "", false
	}
	a := g.attendance.seats[seat]
	absent = a.missed > maxMissed || stalled && a.missed > maxMissedInStall
	switch {
	case g.votedInFutureEpoch(seat, epoch):
		return whyAhead, absent
	case a.age+1 < a.missed && a.age <= 4*uint64(len(g.Members)): // it has proposed since its last vote, and not long ago
		return a.symptom, absent
	}
	return "", absent
}

func (g *Gadget) whySelfIsAbsent(epoch uint64, on Chain, missed bool) (why string, absent bool) {
	if why, _ := g.whyAbstaining(epoch); why != "" {
		return why, true
	}
	switch {
	case g.attendance.mistimed:
		why = whyClock
	case !contains(on, &g.latestSettledLink(epoch).Link):
		why = whyBranch
	}
	return why, missed
}

// futureEpochVoters returns the sorted names of the validators for which votedInFutureEpoch is true.
func (g *Gadget) futureEpochVoters(epoch uint64) (names []string) {
	for seat, v := range g.Members {
		if g.votedInFutureEpoch(seat, epoch) {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return names
}
