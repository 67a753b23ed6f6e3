//go:build wasip1

package main

import "cairn/cmd/internal/class/lesson"

var lessonRun *lesson.Run // its network is also in live

// position says where the run of a chapter is.
type position struct {
	Step    int   `json:"step"`
	Waiting bool  `json:"waiting"`
	Last    bool  `json:"last"`
	Now     int64 `json:"now"` // milliseconds since the start of the scenario
}

func positionAfter(err error) int64 {
	return result(position{lessonRun.Step, lessonRun.Waiting, lessonRun.Last(), lessonRun.Now()}, err)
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

// beginChapter starts the run of the chapter whose name is in the buffer input.
//
//go:wasmexport beginChapter
func beginChapter(student int64, attempt int32) int64 {
	c, err := lesson.Find(string(input))
	if err == nil {
		lessonRun, err = lesson.Start(c, uint64(student), int(attempt))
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
