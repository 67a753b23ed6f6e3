package lesson

import (
	"fmt"

	"cairn/converge"
	"cairn/internal/phrase"
	"cairn/lab/sim"
)

// Deep is the chapter in which the student chooses how many confirmations a shop waits for. It has no steps: see Races.
var Deep = &Chapter{
	Name: "deep", Title: phrase.Mark("How deep is safe?"),
	Sentence: phrase.Mark("Now the shop is yours. In the long run, at most 1 payment in 100 may be undone."),
	Question: phrase.Mark("At least how many blocks must you wait for?"),
	Choices:  []string{"1", "2", "3", "4", "5", "6", "7", "8"},
	Answer:   -1,
	Learnt:   phrase.Mark("No depth is certain. You choose the risk, and pay with time."),
	Closing: Closing{
		Question: phrase.Mark("How long must you wait now, for the same risk of 1 %?"),
		Choices:  []string{"fewer blocks", "more blocks", "no depth is enough"},
		Cases: []Problem{
			{Case{Share: 3}, 0}, {Case{Share: 5}, 0}, {Case{Share: 25}, 1}, {Case{Share: 30}, 1}, {Case{Share: 55}, 2}, {Case{Share: 60}, 2},
		},
	},
}

const (
	races    = 100  // number of attacks at each depth
	mostRisk = 0.01 // share of the payments that may be undone
)

// shares lists the attackers' shares of the hash rate, in percent. Each has another safe depth.
var shares = []int64{10, 12, 15, 18, 20}

// Share returns the share of the hash rate that attacks a student's shop, in percent.
func Share(student uint64) int64 { return shares[student%uint64(len(shares))] }

func risk(share int64, depth int) float64 { return converge.Reversal(float64(share)/100, depth) }

// SafeDepth returns the right answer to Deep: the smallest depth whose theoretical risk is at most 1 %.
func SafeDepth(student uint64) int {
	depth := 1
	for risk(Share(student), depth) > mostRisk {
		depth++
	}
	return depth
}

// Shop describes the attacks on a student's shop in theory.
type Shop struct {
	Share int64     `json:"share"` // see Share
	Safe  int       `json:"safe"`  // see SafeDepth
	Risks []float64 `json:"risks"` // probability that an attack succeeds, for each choice of Deep
}

// ShopOf returns the theory for a student's shop.
func ShopOf(student uint64) Shop {
	return Shop{Share: Share(student), Safe: SafeDepth(student), Risks: Risks(Share(student), len(Deep.Choices))}
}

// Risks returns the probability that an attack with a share of the mining, in percent, succeeds at each depth from 1.
func Risks(share int64, deepest int) (risks []float64) {
	for i := range deepest {
		risks = append(risks, risk(share, i+1))
	}
	return risks
}

// Trial is the result of a hundred attacks on payments of one depth.
type Trial struct {
	Races []sim.RaceScore
	Wins  int
	Risk  float64 // probability in theory that one attack wins
}

// Races simulates all attacks on a student's shop at one depth.
func Races(student uint64, depth int) (*Trial, error) {
	t := &Trial{Risk: risk(Share(student), depth)}
	for i := range races {
		score, err := Race(student, depth, i)
		if err != nil {
			return nil, err
		}
		t.Races = append(t.Races, score)
		if score.Undone {
			t.Wins++
		}
	}
	return t, nil
}

// Race simulates the attack with the given index. The attacker starts one block ahead, as `cairn risk` assumes.
func Race(student uint64, depth, index int) (score sim.RaceScore, err error) {
	if depth < 1 || depth > len(Deep.Choices) {
		return score, fmt.Errorf("the depth must be from 1 to %d, not %d", len(Deep.Choices), depth)
	}
	ended := false
	_, err = sim.Race(sim.RaceConfig{
		Attacker: Share(student) * sim.Whole / 100, Depth: depth, TieWins: true, Seed: drawSeed(Deep, student, depth*races+index),
		Races: races, // decides how far behind the attacker gives up
		Next:  func() bool { return !ended },
		Ended: func(s sim.RaceScore) { score, ended = s, true },
	}, 0)
	return score, err
}
