package lesson

// loyal lists all nodes but eve.
var loyal = append(west[:len(west):len(west)], east[1:]...)

// Generals is the chapter in which eve first crashes, and then gives two different orders.
var Generals = &Chapter{
	Name: "generals", Title: "The generals",
	Sentence: "A crashed node is silent. A traitor, or Byzantine node, lies: it may give two different orders.",
	Question: "Which order will all obey?", Choices: []string{"the majority’s", "the next block’s", "neither"}, Answer: 1,
	Learnt: "The next block decides, probably for good.",
	Staged: "We chose a run in which the minority finds that block. Any miner could have found it.",
	Seed:   3,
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
