package lesson

import (
	"hash/crc32"
	"math/rand/v2"
)

// Closing is the marked question that ends a chapter. It is about a case that the student has not seen.
type Closing struct {
	Question string   `json:"question"` // the same for all cases; the page describes the student's case above it
	Choices  []string `json:"choices"`  // saved work contains indexes in this list, so its order must never change
	Runs     int      `json:"runs"`     // number of runs that show the answer; 0 if theory does

	// Cases must never change, because a student's number selects one of them. Their answers are recorded rather than
	// simulated, so that marks survive changes of the simulator. A test compares them with the runs that the page shows.
	Cases []Problem `json:"-"`
}

// Problem is a case of a closing question, with the index of the right choice.
type Problem struct {
	Case   Case `json:"case"`
	Answer int  `json:"answer"`
}

// Case is a variation of a chapter: a setting of its dial, or the subject of its closing question. Each chapter uses
// only some of the fields.
type Case struct {
	Prefix     string `json:"prefix,omitempty"`     // hex digits with which a hash must start
	Share      int    `json:"share,omitempty"`      // percent of the mining that the attacker, or the left side of a cut, does
	Depth      int    `json:"depth,omitempty"`      // of the block that is attacked
	Left       int    `json:"left,omitempty"`       // number of nodes on the left side of a cut
	Idle       bool   `json:"idle,omitempty"`       // whether the right side of a cut has no miner
	Finder     string `json:"finder,omitempty"`     // the node that finds the next block
	Validators int    `json:"validators,omitempty"` // number of validators; they are the first nodes of Head
	Traitors   []int  `json:"traitors,omitempty"`   // indexes of the validators that vote on both sides of a cut
}

// ProblemOf returns the case of the chapter's closing question that a student must answer.
func (c *Chapter) ProblemOf(student uint64) Problem {
	draw := rand.NewPCG(student, uint64(crc32.ChecksumIEEE([]byte(c.Name)))).Uint64()
	return c.Closing.Cases[draw%uint64(len(c.Closing.Cases))]
}

// NoChoice stands for a bet or an answer that the student has not given.
const NoChoice = -1

// Result is what a student chose in one chapter.
type Result struct {
	Chapter  *Chapter
	FirstBet int // index in Chapter.Choices, or NoChoice
	Closing  int // index in Chapter.Closing.Choices, or NoChoice
	Answer   int // the right closing answer for this student
}

// Right reports whether the student has answered the closing question correctly.
func (r Result) Right() bool { return r.Closing == r.Answer }

// Results marks the closing questions, and returns a result for each of Chapters. It runs no simulation.
func (w *Work) Results() []Result {
	var results []Result
	for _, c := range Chapters {
		p := w.Chapters[c.Name]
		results = append(results, Result{
			Chapter: c, FirstBet: choice(p.FirstBet, c.Choices), Closing: choice(p.Closing, c.Closing.Choices),
			Answer: c.ProblemOf(w.Student).Answer,
		})
	}
	return results
}

func choice(index *int, choices []string) int {
	if index == nil || *index < 0 || *index >= len(choices) {
		return NoChoice
	}
	return *index
}
