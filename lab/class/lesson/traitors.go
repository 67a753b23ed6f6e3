package lesson

import (
	"slices"
	"strings"

	"cairn/chain"
	"cairn/internal/phrase"
	"cairn/node/finality"
)

// giveUp is the number of blocks after which a step ends although the traitors have not succeeded.
const giveUp = 3

// honest contains the nodes that never vote twice.
var honest = slices.Concat(west, farEast)

// Traitors is the chapter in which validators vote on both sides of a cut: first eve alone, and then fay too. A
// double-voter publishes no blocks, so these two do not mine.
var Traitors = &Chapter{
	Name: "traitors", Title: phrase.Mark("Traitors vote"),
	Sentence: phrase.Mark("Traitors vote on both sides of a cut."),
	Question: phrase.Mark("How many traitors does it take to make rival blocks final?"),
	Choices:  []string{"one", "two", "three"},
	Answer:   1,
	Learnt:   phrase.Mark("Over two thirds must be honest. Signatures show who was not."),
	Staged:   phrase.Mark("We chose a run in which they succeed quickly."),
	Closing: Closing{
		Question: phrase.Mark("On how many sides do new blocks become final?"),
		Choices:  []string{"on neither", "on one", "on both"},
		Runs:     1,
		Cases: []Problem{
			{Case{Validators: 10, Traitors: []int{4}}, 0},
			{Case{Validators: 10, Traitors: []int{4, 5}}, 0},
			{Case{Validators: 10, Traitors: []int{3, 4, 5}}, 1},
			{Case{Validators: 10, Traitors: []int{2, 5, 7}}, 1},
			{Case{Validators: 10, Traitors: []int{3, 4, 5, 6}}, 2},
			{Case{Validators: 10, Traitors: []int{2, 3, 4, 5, 6}}, 2},
		},
	},
	vary: betrayal,
	Script: Script{Scenario: committee + "power 1 1 1 1 1 0 0 1 1 1 1 1\n", Seed: 32, Steps: []Step{
		warmUpVotes,
		{
			Events: []string{"turn eve double-voting", "cut ann ben cat you dan | fay gus hal ida joe kim"},
			Until: func(r *Run) bool {
				return r.countNodesFinalSinceCut(farEast...) == len(farEast) && r.Grown("ann") >= 2 && r.Agree(west...) && r.Agree(farEast...)
			},
			Holds: func(r *Run) bool {
				return r.countNodesFinalSinceCut(west...) == 0 && r.stallsWithTwoVotes("ann") &&
					max(r.Grown("ann"), r.Grown("joe")) <= 4
			},
		},
		{
			Events: []string{"turn fay double-voting", "heal dan | fay"},
			Until:  func(r *Run) bool { return r.countNodesFinalSinceCut(west...) == len(west) || r.Grown("ann") > giveUp },
			Holds: func(r *Run) bool {
				return r.countNodesFinalSinceCut(west...) == len(west) &&
					!slices.ContainsFunc(honest, func(node string) bool { return r.finalityStatus(node).Rival != nil })
			},
		},
		{
			Events: []string{"heal"},
			Until: func(r *Run) bool {
				return r.Grown("ann") > giveUp || !slices.ContainsFunc(honest, func(node string) bool {
					return r.finalityStatus(node).Rival == nil || len(r.finalityStatus(node).Convicted) < 2
				})
			},
			Holds: func(r *Run) bool { return r.Grown("ann") <= giveUp && bothVotedTwice(r.finalityStatus("you")) },
		},
	}},
}

// bothVotedTwice reports whether a node has convicted two validators that voted for both conflicting final blocks. The
// evidence must be their votes for these two blocks, all in one epoch.
func bothVotedTwice(s *finality.Status) bool {
	return s.Rival != nil && len(s.Convicted) == 2 && !slices.ContainsFunc(s.Convicted, func(c finality.Conviction) bool {
		both := slices.Contains(s.Final.Voters, c.Validator) && slices.Contains(s.Rival.Voters, c.Validator)
		signed := func(block chain.Hash) bool {
			return slices.ContainsFunc(c.Votes[:], func(v finality.Vote) bool {
				return v.Block == block && v.Epoch == s.Convicted[0].Votes[0].Epoch
			})
		}
		return !both || !signed(s.Final.Block) || !signed(s.Rival.Block)
	})
}

// An experiment lasts between these numbers of rounds. Leaders are drawn at random, so a side with enough votes may
// need dozens of rounds to make a block final. The experiment waits for that.
const (
	fewestRounds = 10
	mostRounds   = 300
)

// round is the length of an epoch in an experiment, in milliseconds.
const round = 4000

// council is the scenario of an experiment, without its nodes.
const council = `validators all
checkpoints 1 deep every 4s
blocks every 2s
difficulty fixed
purses 1
until 12h
`

// sidesOf divides the honest validators of a case into halves. The right side gets the odd one.
func sidesOf(k Case) (left, right, traitors []string) {
	var loyal []string
	for i, name := range names[:k.Validators] {
		if slices.Contains(k.Traitors, i) {
			traitors = append(traitors, name)
		} else {
			loyal = append(loyal, name)
		}
	}
	return loyal[:len(loyal)/2], loyal[len(loyal)/2:], traitors
}

// betrayal returns a cut between the honest validators, with traitors that reach both sides. All nodes are validators.
func betrayal(k Case) *Script {
	left, right, traitors := sidesOf(k)
	var events []string
	for _, name := range traitors {
		events = append(events, "turn "+name+" double-voting")
	}
	events = append(append(events, stopMining(traitors)...), "cut "+strings.Join(left, " ")+" | "+strings.Join(right, " "))
	final := func(r *Run, side []string) int {
		return max(0, int(r.finalityStatus(side[0]).Final.Height)-r.heights[r.nodeIndex(side[0])])
	}
	settled := func(r *Run, side []string) bool {
		return final(r, side) > 0 || len(side)+len(traitors) < r.finalityStatus(side[0]).Quorum
	}
	return &Script{
		Scenario: "nodes " + strings.Join(names[:k.Validators], " ") + "\n" + council,
		Steps: []Step{
			{Until: func(r *Run) bool { return r.Agree() }},
			{Events: events, Until: func(r *Run) bool {
				rounds := r.Elapsed() / round
				return r.Elapsed()%round == 0 && rounds >= fewestRounds && (rounds >= mostRounds || settled(r, left) && settled(r, right))
			}},
		},
		score: func(r *Run) Score {
			counts := [2]int{final(r, left), final(r, right)}
			return Score{counts, counts[0] > 0 && counts[1] > 0}
		},
	}
}
