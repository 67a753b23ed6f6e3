package lesson

import (
	"slices"

	"cairn/internal/phrase"
)

// loyal lists all nodes but eve.
var loyal = append(west[:len(west):len(west)], east[1:]...)

// Generals is the chapter in which eve first crashes, and then gives two different orders.
var Generals = &Chapter{
	Name: "generals", Title: phrase.Mark("The generals"),
	Sentence: phrase.Mark("A crashed node is silent. A traitor, or Byzantine node, lies: it may give two different orders."),
	Question: phrase.Mark("Which order will all obey?"),
	Choices:  []string{"the majority’s", "the next block’s", "neither"},
	Answer:   1,
	Learnt:   phrase.Mark("The next block decides, probably for good."),
	Staged:   phrase.Mark("We chose a run in which the minority finds that block. Any miner could have found it."),
	Closing: Closing{
		Question: phrase.Mark("Which order will all obey this time?"),
		Choices:  []string{"ATTACK", "RETREAT", "each keeps its own"},
		Runs:     1,
		Cases: []Problem{
			{Case{Finder: "ann"}, 0},
			{Case{Finder: "cat"}, 0},
			{Case{Finder: "dan"}, 0},
			{Case{Finder: "gus"}, 1},
			{Case{Finder: "ida"}, 1},
			{Case{Finder: "joe"}, 1},
		},
	},
	Script: twoOrders,
	vary:   decidedBy,
}

// decidedBy returns the script of Generals, except that only k.Finder mines the deciding block.
func decidedBy(k Case) *Script {
	s := twoOrders
	s.Steps = slices.Clone(s.Steps)
	last := &s.Steps[len(s.Steps)-1]
	last.Events = stopMining(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == k.Finder }))
	s.score = func(r *Run) Score { return Score{Won: r.Depth("ATTACK", "you") > 0} }
	return &s
}

// stopMining returns the events that take all hash rate from the given nodes.
func stopMining(nodes []string) (events []string) {
	for _, node := range nodes {
		events = append(events, "power "+node+" 0")
	}
	return events
}

var twoOrders = Script{
	Scenario: Head, Seed: 3,
	Steps: []Step{
		warmUp(14),
		{
			Events: []string{"kill eve"},
			Until:  func(r *Run) bool { return r.Grown("you") >= 1 && r.Agree(loyal...) },
			Holds:  func(r *Run) bool { return r.Grown("you") == 1 },
		},
		{
			Events: []string{"start eve"},
			Until:  func(r *Run) bool { return r.Agree() && r.Elapsed() >= 3000 }, // by then, eve has greeted all peers
			Holds:  func(r *Run) bool { return r.Grown("you") == 0 },
		},
		{
			Events: []string{"turn eve equivocating", "eve pays eve 1 as ATTACK", "eve pays eve 1 as RETREAT with the coin of ATTACK"},
			Until: func(r *Run) bool {
				return r.Holders("ATTACK", loyal...)+r.Holders("RETREAT", loyal...) == len(loyal) || r.Grown("you") > 0
			},
			Holds: func(r *Run) bool {
				return r.Holders("ATTACK", west...) == 5 && r.Holders("RETREAT", loyal...) == 6 && r.Grown("you") == 0
			},
		},
		{
			Until: func(r *Run) bool { return r.Grown("you") >= 1 && r.Agree() },
			Holds: func(r *Run) bool { return r.Grown("you") == 1 && r.Depth("ATTACK", "kim") == 1 && r.First() != "eve" },
		},
	},
}
