package lesson

import (
	"strings"

	"cairn/chain"
	"cairn/internal/phrase"
)

// Mine is the chapter in which the student searches for a nonce.
var Mine = &Chapter{
	Name: "mine", Title: phrase.Mark("Mine a block"),
	Sentence: phrase.Mark("A block counts only if its hash starts with 000. Each try puts the next number into the block, as its nonce."),
	Question: phrase.Mark("How many tries will it take?"),
	Choices:  []string{"ten", "a hundred", "thousands"},
	Answer:   2,
	Learnt:   phrase.Mark("Hard to find, easy to check: that is proof of work."),
	Staged:   phrase.Mark("We chose a block that needs 2000 to 5000 tries. On average, a block needs 4096."),
	Closing: Closing{
		Question: phrase.Mark("How many tries does such a block need on average?"),
		Choices:  []string{"about 16", "about 250", "about 4000"},
		Runs:     tallyRuns,
		Cases: []Problem{
			{Case{Prefix: "7"}, 0},
			{Case{Prefix: "f"}, 0},
			{Case{Prefix: "42"}, 1},
			{Case{Prefix: "99"}, 1},
			{Case{Prefix: "abc"}, 2},
			{Case{Prefix: "123"}, 2},
		},
	},
}

// search tries the nonces of a header until its hash starts with the prefix.
func search(prefix string, seed uint64) Score {
	h := chain.Header{Time: uint32(seed), Nonce: 1}
	for !strings.HasPrefix(h.ID().String(), prefix) {
		h.Nonce++
	}
	return Score{Counts: [2]int{int(h.Nonce)}}
}

// Forge is the chapter in which the student changes an old block.
var Forge = &Chapter{
	Name: "forge", Title: phrase.Mark("Forge the past"),
	Sentence: phrase.Mark("Nodes follow the longest branch. You paid ben 5: make it 1, and mine again whatever breaks. " +
		"The 11 others mine on, each as fast as you."),
	Question: phrase.Mark("Will you catch up?"),
	Choices:  []string{"yes", "no"},
	Answer:   1,
	Learnt:   phrase.Mark("To change the past, you must outmine all the others."),
	Closing: Closing{
		Question: phrase.Mark("How many of 20 such forgers catch up?"), Choices: frequencies, Runs: tallyRuns,
		Cases: []Problem{
			{Case{Share: 15, Depth: 3}, rarely},
			{Case{Share: 35, Depth: 10}, rarely},
			{Case{Share: 40, Depth: 1}, sometimes},
			{Case{Share: 45, Depth: 3}, sometimes},
			{Case{Share: 65, Depth: 10}, nearlyAlways},
			{Case{Share: 70, Depth: 8}, nearlyAlways},
		},
	},
	vary: func(k Case) *Script { return race(k, k.Depth) },
}
