package lesson

// The nodes that the page draws on the left and on the right.
var (
	west = []string{"ann", "ben", "cat", "you", "dan"}
	east = []string{"eve", "fay", "gus", "hal", "ida", "joe", "kim"}
)

// Split is the chapter in which a coin is spent on both sides of a partition, and the smaller side wins.
var Split = &Chapter{
	Name: "split", Title: "Cut the network",
	Sentence: "A cut, or partition, lets no message through. Each side mines on alone.",
	Question: "Which branch survives the heal?",
	Choices:  []string{"the one with more nodes", "the one with more blocks", "both"}, Answer: 1,
	Learnt: "Work decides, not a head count. In the end all agree: that is eventual consistency.",
	Staged: "We chose a run in which the smaller side was lucky. More miners usually find more blocks.",
	Seed:   13,
	Steps: []Step{
		warmUp(11),
		{Events: []string{"cut ann ben cat you dan"}, Until: func(*Run) bool { return true }},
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
	},
}
