package lesson

import (
	"fmt"
	"slices"
	"strings"

	"cairn/internal/phrase"
)

// The nodes that the page draws on the left and on the right.
var (
	west = []string{"ann", "ben", "cat", "you", "dan"}
	east = []string{"eve", "fay", "gus", "hal", "ida", "joe", "kim"}
)

// westToEast lists the nodes in the order in which the page draws them from left to right.
var westToEast = strings.Fields("ann you ben cat dan eve fay gus hal ida kim joe")

// Split is the chapter in which a coin is spent on both sides of a partition, and the smaller side wins.
var Split = &Chapter{
	Name: "split", Title: phrase.Mark("Cut the network"),
	Sentence: phrase.Mark("A cut, or partition, stops all messages between two groups of nodes. Each side mines on alone."),
	Question: phrase.Mark("Which branch survives the heal?"),
	Choices:  []string{"the one with more nodes", "the one with more blocks", "both"},
	Answer:   1,
	Learnt:   phrase.Mark("Work decides, not a head count. In the end all agree: that is eventual consistency."),
	Staged:   phrase.Mark("We chose a run in which the smaller side was lucky."),
	Closing: Closing{
		Question: phrase.Mark("Whose branch survives, in 20 such cuts?"),
		Choices:  []string{"nearly always the left", "sometimes each", "nearly always the right"},
		Runs:     tallyRuns,
		Cases: []Problem{
			{Case{Left: 2, Share: 85}, 0},
			{Case{Left: 4, Share: 90}, 0},
			{Case{Left: 2, Share: 50}, 1},
			{Case{Left: 10, Share: 50}, 1},
			{Case{Left: 10, Share: 15}, 2},
			{Case{Left: 8, Share: 10}, 2},
		},
	},
	vary: partition,
	Script: Script{Scenario: Head, Seed: 13, Steps: []Step{
		warmUp(11),
		{Events: []string{"cut ann ben cat you dan"}, Until: atOnce},
		{
			Events: []string{"ann pays ben 5 as LEFT", "ann pays kim 5 as RIGHT with the coin of LEFT via kim"},
			Until:  func(r *Run) bool { return r.Grown("ann") >= 4 && r.Agree(west...) && r.Agree(east...) },
			Holds: func(r *Run) bool {
				return r.Depth("LEFT", "ann") == 4 && r.Grown("kim") == 3 && r.Depth("RIGHT", "kim") == 3
			},
		},
		{
			Events: []string{"heal"},
			Until:  func(r *Run) bool { return r.Agree() },
			Holds:  func(r *Run) bool { return r.Depth("LEFT", "kim") == 4 },
		},
	}},
}

// cutBlocks is the number of blocks that both sides together find before an experiment heals its cut.
const cutBlocks = 7

// cutAt returns the event that cuts off the given number of nodes on the left.
func cutAt(left int) string { return "cut " + strings.Join(westToEast[:left], " ") }

// partition returns a cut and its heal. If k.Share is 0, all nodes mine equally fast.
func partition(k Case) *Script {
	left, right := westToEast[:k.Left], westToEast[k.Left:]
	power := "power"
	for _, name := range names {
		switch {
		case k.Share == 0:
			power += " 1"
		case slices.Contains(left, name):
			power += fmt.Sprint(" ", k.Share*len(right))
		default:
			power += fmt.Sprint(" ", (100-k.Share)*len(left))
		}
	}
	var found [2]int // by each side during the cut
	ended := func(r *Run) bool {
		found = [2]int{r.Grown("ann"), r.Grown("joe")}
		return found[0]+found[1] >= cutBlocks && found[0] != found[1] && r.Agree(left...) && r.Agree(right...)
	}
	return &Script{
		Scenario: Head + power + "\n",
		Steps: []Step{
			{Until: func(r *Run) bool { return r.Agree() }},
			{Events: []string{cutAt(k.Left)}, Until: ended},
			{Events: []string{"heal"}, Until: func(r *Run) bool { return r.Agree() }},
		},
		score: func(r *Run) Score { return Score{found, found[0] > 0 && !r.Reorganised("ann")} },
	}
}
