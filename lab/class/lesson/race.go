package lesson

import (
	"fmt"
)

// patience is the number of blocks behind the others at which the attacker of an experiment gives up. It is so large
// that giving up hardly changes the result, unless the attacker does exactly half of the mining.
const patience = 20

// duel is the network of a race. One node stands for all honest miners, which would follow the same branch anyway.
const duel = `nodes you ben
blocks every 2s
difficulty fixed
until 12h
`

// Indexes in frequencies.
const (
	rarely = iota
	sometimes
	nearlyAlways
)

// frequencies lists the choices of the questions about a tally of races.
var frequencies = []string{"hardly any: 0 to 3", "some: 4 to 16", "nearly all: 17 to 20"}

// race returns a secret attack on a block of the given depth. The others find headStart blocks before the attacker
// begins.
func race(k Case, headStart int) *Script {
	lead := func(r *Run) int { return r.Height("you") - r.Height("ben") }
	public := func(r *Run) int { return r.Grown("you") - lead(r) } // the others' blocks since the cut
	return &Script{
		Scenario: duel + fmt.Sprintf("power 0 %d\n", 100-k.Share),
		Steps: []Step{
			{Until: func(r *Run) bool { return r.Agree() }},
			{Events: []string{"cut you"}, Until: func(r *Run) bool { return -lead(r) >= headStart }},
			{
				Events: []string{fmt.Sprint("power you ", k.Share)},
				Until:  func(r *Run) bool { return lead(r) > 0 && public(r) >= k.Depth || lead(r) <= -patience },
			},
		},
		score: func(r *Run) Score { return Score{[2]int{public(r), r.Grown("you")}, lead(r) > 0} },
	}
}
