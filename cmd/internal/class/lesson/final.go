package lesson

import (
	"slices"

	"cairn/chain"
	"cairn/finality"
)

// committee makes two nodes on each side validators. They vote several times per block, so that the student need not
// wait for them.
const committee = "validators ann eve fay joe\ncheckpoints 2 deep every 5s\n"

// forkHeight is the height of the last block before the cut, in both chapters about votes.
const forkHeight = 8

// giveUp is the number of blocks after which a step ends although the traitors have not succeeded.
const giveUp = 3

// farEast contains the nodes that the page draws to the right of eve and fay.
var farEast = []string{"gus", "hal", "ida", "joe", "kim"}

// honest contains the nodes that never vote twice.
var honest = slices.Concat(west, farEast)

// Final is the chapter in which two shops choose different sides of the CAP theorem. Both are on the side of the cut
// whose branch loses: hal is shop A, and kim is shop B.
var Final = &Chapter{
	Name: "final", Title: "Wait for a vote",
	Sentence: "The four nodes with a shield are validators. A block needs three of their votes to become final.",
	Question: "Which shop loses its coffee?", Choices: []string{"A", "B", "both"}, Answer: 0,
	Learnt:   "In a partition (P), stay available (A) and risk being wrong, or stay consistent (C) and wait: the CAP theorem.",
	Staged:   "We chose a run in which the shops’ branch loses.",
	Scenario: committee, Seed: 1,
	Steps: []Step{
		warmUpVotes,
		{
			Events: []string{
				"cut ann ben cat you dan eve",
				"ida pays hal 5 as A via hal", "ida pays dan 5 as A2 with the coin of A via dan",
				"ida pays kim 5 as B via hal", "ida pays dan 5 as B2 with the coin of B via dan",
			},
			Until: func(r *Run) bool { return r.Grown("kim") >= 3 && r.Agree(west...) && r.Agree(farEast...) },
			Holds: func(r *Run) bool {
				const stall = "2 of 4 votes, 3 needed"
				lead := r.Grown("ann") - r.Grown("kim")
				return r.Depth("A", "hal") == 3 && r.Depth("B", "kim") == 3 && lead >= 1 && lead <= 3 &&
					r.votes("ann").Stall == stall && r.votes("kim").Stall == stall && r.finalSinceCut() == 0
			},
		},
		{
			Events: []string{"heal"},
			Until:  func(r *Run) bool { return r.Agree() && r.finalSinceCut() == len(r.names) && r.votes("ann").Stall == "" },
			Holds: func(r *Run) bool {
				return r.Depth("A2", "hal") == r.Height("hal")-forkHeight && r.Depth("B2", "kim") > 0
			},
		},
	},
}

// Traitors is the chapter in which validators vote on both sides of a cut: first eve alone, and then fay too. A
// double-voter publishes no blocks, so these two do not mine.
var Traitors = &Chapter{
	Name: "traitors", Title: "Traitors vote",
	Sentence: "Traitors vote on both sides of a cut.",
	Question: "How many traitors does it take to make rival blocks final?", Choices: []string{"one", "two", "three"}, Answer: 1,
	Learnt:   "Over two thirds must be honest. Signatures show who was not.",
	Staged:   "We chose a run in which they succeed quickly.",
	Scenario: committee + "power 1 1 1 1 1 0 0 1 1 1 1 1\n", Seed: 32,
	Steps: []Step{
		warmUpVotes,
		{
			Events: []string{"turn eve double-voting", "cut ann ben cat you dan | fay gus hal ida joe kim"},
			Until: func(r *Run) bool {
				return r.finalSinceCut(farEast...) == len(farEast) && r.Grown("ann") >= 2 && r.Agree(west...) && r.Agree(farEast...)
			},
			Holds: func(r *Run) bool {
				return r.finalSinceCut(west...) == 0 && r.votes("ann").Stall == "2 of 4 votes, 3 needed" &&
					max(r.Grown("ann"), r.Grown("joe")) <= 4
			},
		},
		{
			Events: []string{"turn fay double-voting", "heal dan | fay"},
			Until:  func(r *Run) bool { return r.finalSinceCut(west...) == len(west) || r.Grown("ann") > giveUp },
			Holds: func(r *Run) bool {
				return r.finalSinceCut(west...) == len(west) &&
					!slices.ContainsFunc(honest, func(node string) bool { return r.votes(node).Rival != nil })
			},
		},
		{
			Events: []string{"heal"},
			Until: func(r *Run) bool {
				return r.Grown("ann") > giveUp || !slices.ContainsFunc(honest, func(node string) bool {
					return r.votes(node).Rival == nil || len(r.votes(node).Convicted) < 2
				})
			},
			Holds: func(r *Run) bool { return r.Grown("ann") <= giveUp && bothVotedTwice(r.votes("you")) },
		},
	},
}

// warmUpVotes ends when all nodes have the block at forkHeight.
var warmUpVotes = Step{
	Until: warmUp(forkHeight).Until,
	Holds: func(r *Run) bool { return r.Height("you") == forkHeight && r.votes("you").Final.Height >= forkHeight-2 },
}

func (r *Run) votes(node string) *finality.Status { return r.Finality(r.index(node)) }

// finalSinceCut returns on how many of the given nodes a block above forkHeight is final. Without arguments, it counts
// all nodes.
func (r *Run) finalSinceCut(nodes ...string) (count int) {
	if len(nodes) == 0 {
		nodes = r.names
	}
	for _, node := range nodes {
		if r.votes(node).Final.Height > forkHeight {
			count++
		}
	}
	return count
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
