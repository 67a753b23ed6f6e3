package lesson

import (
	"math/rand/v2"

	"cairn/internal/phrase"
)

// hopeless is the number of blocks behind the others at which the student's attack is lost.
const hopeless = 5

// attacker gives the node "you" 30 % of the hash rate.
const attacker = Head + "power 70 70 70 330 70 70 70 70 70 70 70 70\n"

// Undo is the chapter in which the student undoes a payment that is two blocks deep. One of each student's first three
// attempts uses Seed, with which the attack succeeds.
var Undo = &Chapter{
	Name: "undo", Title: phrase.Mark("Undo a payment"),
	Sentence: phrase.Mark("Pay for a coffee, and mine a secret branch in which you keep the coin."),
	Question: phrase.Mark("How many attacks in ten win?"),
	Choices:  []string{"none", "two", "five"},
	Answer:   1,
	Learnt:   phrase.Mark("A branch with more work undoes a payment."),
	Staged:   phrase.Mark("We made sure that one of your first three attempts could win."),
	Closing: Closing{
		Question: phrase.Mark("How many of 20 such attacks win?"), Choices: frequencies, Runs: tallyRuns,
		Cases: []Problem{
			{Case{Share: 10, Depth: 4}, rarely},
			{Case{Share: 25, Depth: 10}, rarely},
			{Case{Share: 40, Depth: 1}, sometimes},
			{Case{Share: 45, Depth: 6}, sometimes},
			{Case{Share: 60, Depth: 12}, nearlyAlways},
			{Case{Share: 65, Depth: 20}, nearlyAlways},
		},
	},
	Script: Script{Scenario: attacker, Seed: 6, Steps: attack(2)},
	vary:   func(k Case) *Script { return race(k, 0) },
	seedOf: func(c *Chapter, student uint64, attempt int) uint64 {
		if uint64(attempt) == 1+student%3 {
			return c.Seed
		}
		return drawSeed(c, student, attempt)
	},
}

// Six is the attack of Undo against a shop that waits for six blocks, with no luck arranged. The page no longer offers
// it, but saved work may contain it.
var Six = &Chapter{
	Name: "six", Title: phrase.Mark("Undo it six deep"),
	Sentence: phrase.Mark("The same attack, but now the shop waits until your payment is 6 blocks deep."),
	Learnt:   phrase.Mark("Each further block makes the attack harder: at 6 deep, fewer than one in ten win."),
	Script:   Script{Scenario: attacker, Steps: attack(6)}, seedOf: drawSeed,
}

func drawSeed(c *Chapter, student uint64, attempt int) uint64 {
	return rand.NewPCG(student, uint64(attempt)<<8|uint64(c.Name[0])).Uint64()
}

// attack returns the steps of an attack on a shop that serves once the payment has the given depth: the race, and the
// publication of the secret branch.
func attack(depth int) []Step {
	won := func(r *Run) bool { return r.Grown("you") > r.Grown("ben") && r.Depth("COFFEE", "ben") >= depth }
	return []Step{
		warmUp(16),
		{
			Events: []string{"cut you", "you pays ben 5 as COFFEE via ben", "you pays you 5 as BACK with the coin of COFFEE"},
			Until:  func(r *Run) bool { return won(r) || r.Grown("ben")-r.Grown("you") >= hopeless },
			Holds:  func(r *Run) bool { return won(r) && r.Grown("ben") == depth && r.Grown("you") == depth+1 },
		},
		{
			Events: []string{"heal"},
			Until:  func(r *Run) bool { return r.Agree() },
			Holds:  func(r *Run) bool { return r.Depth("BACK", "ben") == depth+1 },
		},
	}
}

// Outcome is the result of one attack.
type Outcome struct {
	Others int  `json:"others"` // number of blocks that the other nodes had found when the race was decided
	You    int  `json:"you"`    // number of blocks of the secret branch at that time
	Won    bool `json:"won"`    // whether the published branch undid the payment
}

// Attack repeats a student's attempt at Undo or Six. Attempts are numbered from 1.
func Attack(c *Chapter, student uint64, attempt int) (Outcome, error) {
	r, err := Start(c, student, attempt)
	if err == nil {
		err = r.Play()
	}
	if err != nil {
		return Outcome{}, err
	}
	o := Outcome{Others: r.Grown("ben"), You: r.Grown("you")}
	if o.You <= o.Others {
		return o, nil
	}
	err = r.Play()
	o.Won = r.Depth("BACK", "ben") > 0
	return o, err
}
