package lesson

import (
	"fmt"
	"math"
)

// tallyRuns is the number of runs in a tally.
const tallyRuns = 20

// Score is the end of one run of a case.
type Score struct {
	// Counts contains the blocks of the others and of the attacker in a race, the blocks of the left and the right side of
	// a cut, the final blocks of both sides, or the customers of both shops. In Mine, its first number is the tries.
	Counts [2]int `json:"counts"`

	// Won reports whether the attacker, the left side, the order ATTACK or the traitors won.
	Won bool `json:"won"`
}

// Experiment is one run of a case, in which no luck is arranged.
type Experiment struct {
	run   *Run // nil if the case needs no network
	score Score
}

// NewExperiment begins a run of a case of the chapter. The page uses the seeds from 0 for a closing question.
func NewExperiment(c *Chapter, k Case, seed uint64) (*Experiment, error) {
	if c == Mine {
		return &Experiment{score: search(k.Prefix, seed)}, nil
	}
	r, err := StartCase(c, k, seed)
	return &Experiment{run: r}, err
}

// StartCase returns the run of a case of the chapter, at the end of its first step.
func StartCase(c *Chapter, k Case, seed uint64) (*Run, error) {
	if c.vary == nil {
		return nil, fmt.Errorf("the chapter %s has no network for its cases", c.Name)
	}
	if k.Left < 0 || k.Left >= len(westToEast) || k.Validators < 0 || k.Validators > len(names) {
		return nil, fmt.Errorf("the case %+v does not fit the network", k)
	}
	script := c.vary(k)
	return start(script, script.Seed+seed)
}

// Advance runs the experiment for about a block's time, so that the page stays responsive. It returns nil until the run
// has ended.
func (e *Experiment) Advance() (*Score, error) {
	switch r := e.run; {
	case r == nil:
		return &e.score, nil
	case !r.Waiting:
		return nil, r.Advance(math.MaxInt64)
	case !r.Last():
		return nil, r.Next()
	default:
		return new(r.script.score(r)), nil
	}
}
