package lesson

import (
	"fmt"
	"slices"
	"strings"
)

// Chapter is a part of the lesson: a sentence, a bet, an action, a result and a closing question.
type Chapter struct {
	Name     string   `json:"name"` // name in the page's address and in saved work; it must never change
	Title    string   `json:"title"`
	Sentence string   `json:"sentence"`
	Question string   `json:"question"` // what the student bets on
	Choices  []string `json:"choices"`  // saved work contains indexes in this list, so its order must never change
	Answer   int      `json:"answer"`   // index of the right choice; −1 if it depends on the student
	Learnt   string   `json:"learnt"`   // shown with the result
	Staged   string   `json:"staged"`   // what was arranged for the sake of the lesson; shown with the result
	Closing  Closing  `json:"closing"`

	Script `json:"-"`

	// vary returns the script of a case. It is nil if the chapter's cases need no network.
	vary func(Case) *Script

	// seedOf returns the seed of a student's attempt. If it is nil, every run uses Seed.
	seedOf func(c *Chapter, student uint64, attempt int) uint64
}

// Script is a scenario with the steps in which it is run.
type Script struct {
	Scenario string
	Seed     uint64 // a seed with which every Step.Holds is true
	Steps    []Step // the first step prepares the network, and the student does not see it

	score func(*Run) Score // of a case that has run to its end
}

// Step applies events, and then lets time run until a condition is true.
type Step struct {
	Events []string
	Until  func(*Run) bool
	Holds  func(*Run) bool // what the page says at the end of the step, and Script.Seed was chosen for; may be nil
}

// Head contains the first statements of every chapter's scenario. The page draws these links without crossings.
const Head = `nodes    ann ben cat you dan eve fay gus hal ida joe kim
topology edges ann-ben ann-cat ann-you you-cat you-dan cat-dan ben-cat ben-eve cat-eve eve-gus eve-fay dan-fay dan-ida gus-hal gus-kim fay-hal fay-ida hal-kim hal-joe ida-joe joe-kim
links    uniform 70ms 130ms
blocks   every 15s
difficulty fixed
purses   4
until    12h
`

// names lists the nodes of Head in its order.
var names = strings.Fields("ann ben cat you dan eve fay gus hal ida joe kim")

// Chapters lists the chapters in the order of the lesson.
var Chapters = []*Chapter{Mine, Forge, Split, Generals, Undo, Deep, Final, Traitors}

// Find returns the chapter with the given name, which may also be that of Welcome or Six.
func Find(name string) (*Chapter, error) {
	for _, c := range slices.Concat(Chapters, []*Chapter{Welcome, Six}) {
		if c.Name == name {
			return c, nil
		}
	}
	return nil, fmt.Errorf("the lesson has no chapter %q", name)
}

// Welcome is the network on the first screen, which mines until the scenario ends.
var Welcome = &Chapter{
	Name:   "welcome",
	Script: Script{Scenario: Head, Seed: 1, Steps: []Step{warmUp(6), {Until: func(r *Run) bool { return r.Elapsed() > longestStep }}}},
}

// atOnce is the condition of a step that only applies events.
func atOnce(*Run) bool { return true }

// warmUp returns a step that ends when all nodes have the same block of the given height. With a suitable seed, no
// block has been abandoned by then, which would distract from the chapter.
func warmUp(height int) Step {
	return Step{
		Until: func(r *Run) bool { return r.Height("you") >= height && r.Agree() },
		Holds: func(r *Run) bool { return len(r.News().Blocks) == height+1 },
	}
}
