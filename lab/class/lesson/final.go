package lesson

import (
	"fmt"
	"slices"

	"cairn/internal/phrase"
	"cairn/node/finality"
)

// committee makes two nodes on each side validators. They vote several times per block, so that the student need not
// wait for them.
const committee = Head + "validators ann eve fay joe\ncheckpoints 2 deep every 5s\n"

// forkHeight is the height of the last block before the cut, in both chapters about votes.
const forkHeight = 8

// farEast contains the nodes that the page draws to the right of eve and fay.
var farEast = []string{"gus", "hal", "ida", "joe", "kim"}

// Final is the chapter in which two shops choose different sides of the CAP theorem. Both are on the side of the cut
// whose branch loses: hal is shop A, and kim is shop B.
var Final = &Chapter{
	Name: "final", Title: phrase.Mark("Wait for a vote"),
	Sentence: phrase.Mark("The four nodes with a shield are validators. A block needs three of their votes to become final."),
	Question: phrase.Mark("Which shop loses its coffee?"),
	Choices:  []string{"A", "B", "both"},
	Answer:   0,
	Learnt: phrase.Mark("In a partition (P), stay available (A) and risk being wrong, " +
		"or stay consistent (C) and wait: the CAP theorem."),
	Staged: phrase.Mark("We chose a run in which the shops’ branch loses."),
	Closing: Closing{
		Question: phrase.Mark("Which shops serve their customers during this cut?"),
		Choices:  []string{"both", "only A", "neither"},
		Runs:     1,
		Cases: []Problem{
			{Case{Left: 4}, 0},
			{Case{Left: 5}, 0},
			{Case{Left: 7}, 1},
			{Case{Left: 8}, 1},
			{Case{Left: 4, Idle: true}, 2},
			{Case{Left: 7, Idle: true}, 2},
		},
	},
	vary: shopping,
	Script: Script{Scenario: committee, Seed: 12, Steps: []Step{
		warmUpVotes,
		{
			Events: slices.Concat([]string{
				cutAt(6),
				"ida pays hal 5 as A via hal", "ida pays dan 5 as A2 with the coin of A via dan",
				"ida pays kim 5 as B via hal", "ida pays dan 5 as B2 with the coin of B via dan",
			}, purchases()),
			Until: func(r *Run) bool { return r.Elapsed() >= longCut && r.Agree(west...) && r.Agree(farEast...) },
			Holds: func(r *Run) bool {
				lead := r.Grown("ann") - r.Grown("kim")
				return r.Depth("A", "hal") == r.Grown("kim") && r.Depth("B", "kim") >= 3 && lead >= 1 && lead <= 3 &&
					r.stallsWithTwoVotes("ann") && r.stallsWithTwoVotes("kim") && r.countNodesFinalSinceCut() == 0 &&
					r.countServableCustomers() == [2]int{customers, 0}
			},
		},
		{
			Events: []string{"heal"},
			Until: func(r *Run) bool {
				return r.Elapsed()%1000 == 0 && r.Agree() && r.countServableCustomers() == [2]int{customers, customers}
			},
			Holds: func(r *Run) bool {
				return r.Depth("A2", "hal") == r.Height("hal")-forkHeight && r.Depth("B2", "kim") > 0 &&
					r.countNodesFinalSinceCut() == len(r.names) && r.Grown("ann") <= 6
			},
		},
	}},
}

// longCut is how long the cut of Final lasts, in milliseconds: much longer than the customers of shop A have to wait.
const longCut = 150_000

// customers is the number of honest customers of each shop.
const customers = 4

// servedAt is the depth at which shop A serves.
const servedAt = 2

// purchase returns the name of an honest customer's payment to the shop "A" or "B".
func purchase(shop string, customer int) string { return fmt.Sprint("HONEST", shop, customer) }

// purchases returns the payments of the honest customers. All are handed to nodes on the shops' side of any cut.
func purchases() (events []string) {
	for i, payer := range [customers]string{"fay", "gus", "joe", "eve"} {
		events = append(events, payer+" pays hal 5 as "+purchase("A", i)+" via hal", payer+" pays kim 5 as "+purchase("B", i)+" via hal")
	}
	return events
}

// countServableCustomers returns how many honest customers shop A and shop B can serve now.
func (r *Run) countServableCustomers() (counts [2]int) {
	notFinal := r.Height("kim") - int(r.finalityStatus("kim").Final.Height)
	for i := range customers {
		if r.Depth(purchase("A", i), "hal") >= servedAt {
			counts[0]++
		}
		if r.Depth(purchase("B", i), "kim") > notFinal {
			counts[1]++
		}
	}
	return counts
}

// shopping returns a cut during which only honest customers visit the shops. It ends when all are served, or when the
// two sides have found ten blocks.
func shopping(k Case) *Script {
	cut := []string{cutAt(k.Left)}
	if k.Idle {
		cut = append(cut, stopMining(westToEast[k.Left:])...)
	}
	return &Script{
		Scenario: committee, Seed: 1,
		Steps: []Step{
			warmUpVotes,
			{Events: cut, Until: atOnce},
			{Events: purchases(), Until: func(r *Run) bool {
				return r.Elapsed()%1000 == 0 && (r.countServableCustomers()[1] == customers || r.Grown("ann")+r.Grown("kim") >= 10)
			}},
		},
		score: func(r *Run) Score { return Score{Counts: r.countServableCustomers()} },
	}
}

// warmUpVotes ends when all nodes have the block at forkHeight.
var warmUpVotes = Step{
	Until: warmUp(forkHeight).Until,
	Holds: func(r *Run) bool {
		return r.Height("you") == forkHeight && r.finalityStatus("you").Final.Height >= forkHeight-2
	},
}

func (r *Run) finalityStatus(node string) *finality.Status { return r.Finality(r.nodeIndex(node)) }

// stallsWithTwoVotes reports whether finality stalls on a node only because just two validators vote.
func (r *Run) stallsWithTwoVotes(node string) bool {
	s := r.finalityStatus(node)
	return s.TooFew && len(s.Votes.Voters) == 2
}

// countNodesFinalSinceCut returns on how many of the given nodes a block above forkHeight is final. Without arguments,
// it counts all nodes.
func (r *Run) countNodesFinalSinceCut(nodes ...string) (count int) {
	if len(nodes) == 0 {
		nodes = r.names
	}
	for _, node := range nodes {
		if r.finalityStatus(node).Final.Height > forkHeight {
			count++
		}
	}
	return count
}
