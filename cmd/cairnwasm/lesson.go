//go:build wasip1

package main

import (
	"encoding/json"

	"cairn/lab/class/lesson"
	"cairn/lab/sim"
)

var (
	lessonRun  *lesson.Run // its network is also in live
	experiment *lesson.Experiment
)

// position says where the run of a chapter is.
type position struct {
	Step    int   `json:"step"`
	Waiting bool  `json:"waiting"`
	Last    bool  `json:"last"`
	Now     int64 `json:"now"` // milliseconds since the start of the scenario

	Votes []sim.VoteTrip `json:"votes"` // sent since the last position
}

func positionAfter(err error) int64 {
	return result(position{lessonRun.Step, lessonRun.Waiting, lessonRun.Last(), lessonRun.Now(), lessonRun.Votes()}, err)
}

// chapters returns the chapters of the lesson, followed by the extra one.
//
//go:wasmexport chapters
func chapters() int64 {
	return result(struct {
		Chapters []*lesson.Chapter `json:"chapters"`
		Six      *lesson.Chapter   `json:"six"`
	}{lesson.Chapters, lesson.Six}, nil)
}

// request is the input of the exports that concern one chapter.
type request struct {
	Chapter string       `json:"chapter"`
	Student uint64       `json:"student"`
	Attempt int          `json:"attempt"`
	Case    *lesson.Case `json:"case"` // nil for the chapter's own run
	Seed    uint64       `json:"seed"` // of a case
}

func readRequest() (r request, c *lesson.Chapter, err error) {
	err = json.Unmarshal(input, &r)
	if err == nil {
		c, err = lesson.Find(r.Chapter)
	}
	return r, c, err
}

// closingProblem returns the case of a student's closing question, and its answer. The buffer input contains a request.
//
//go:wasmexport closingProblem
func closingProblem() int64 {
	r, c, err := readRequest()
	if err != nil {
		return result(nil, err)
	}
	return result(c.ProblemOf(r.Student), nil)
}

// beginExperiment begins a run of a case that the page does not show. The buffer input contains a request.
//
//go:wasmexport beginExperiment
func beginExperiment() int64 {
	r, c, err := readRequest()
	if err == nil {
		experiment, err = lesson.NewExperiment(c, *r.Case, r.Seed)
	}
	return result(nil, err)
}

// advanceExperiment continues the experiment briefly. It returns the score, or null if the run has not ended.
//
//go:wasmexport advanceExperiment
func advanceExperiment() int64 { return result(experiment.Advance()) }

// risks returns the risk at each depth against an attacker with a share of the mining, in percent.
//
//go:wasmexport risks
func risks(share, deepest int32) int64 { return result(lesson.Risks(int64(share), int(deepest)), nil) }

// beginChapter starts the run of a chapter, or of one of its cases. The buffer input contains a request.
//
//go:wasmexport beginChapter
func beginChapter() int64 {
	r, c, err := readRequest()
	switch {
	case err != nil:
	case r.Case != nil:
		lessonRun, err = lesson.StartCase(c, *r.Case, r.Seed)
	default:
		lessonRun, err = lesson.Start(c, r.Student, r.Attempt)
	}
	if err != nil {
		return result(nil, err)
	}
	live, secret = lessonRun.Live, false
	return result(live.About(), nil)
}

// nextStep begins the next step of the chapter, and returns the position.
//
//go:wasmexport nextStep
func nextStep() int64 { return positionAfter(lessonRun.Next()) }

// advanceStep lets the current step run, at most to the given time, and returns the position.
//
//go:wasmexport advanceStep
func advanceStep(until int64) int64 { return positionAfter(lessonRun.Advance(until)) }

// shop returns the theory of the attacks on a student's shop.
//
//go:wasmexport shop
func shop(student int64) int64 { return result(lesson.ShopOf(uint64(student)), nil) }

// race simulates one of the attacks on a student's shop.
//
//go:wasmexport race
func race(student int64, depth, index int32) int64 {
	return result(lesson.Race(uint64(student), int(depth), int(index)))
}
