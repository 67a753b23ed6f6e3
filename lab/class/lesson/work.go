package lesson

import "encoding/json"

// Format is the version of Work that the page writes.
const Format = 1

// ClosingRequired is the first Work.Revision in which a chapter is unfinished until its closing question is answered.
const ClosingRequired = 1

// Work is everything that a student has done. The page saves it in the browser and in the file that the student hands
// in. The page adds some fields that only it needs, and omits those with omitempty until they have a value.
type Work struct {
	Format   int                 `json:"format"`
	Version  string              `json:"version"` // version of the program that wrote the page
	Name     string              `json:"name"`
	Student  uint64              `json:"student"`  // random number below 2^32 that selects the student's races; copies of a file share it
	Chapters map[string]Progress `json:"chapters"` // by Chapter.Name; a missing chapter has not been begun

	// Revision selects the rules for marking. The page sets it when the student begins, so that work keeps its marks.
	Revision int `json:"revision,omitempty"`

	// Exercises contains the extra exercises by name, each as an exercise.Solution.
	Exercises map[string]json.RawMessage `json:"exercises"`
}

// Progress is a student's work on one chapter.
type Progress struct {
	FirstBet *int            `json:"firstBet,omitempty"` // index in Chapter.Choices of the bet with which the student first went on
	Bet      *int            `json:"bet,omitempty"`      // the latest bet
	Closing  *int            `json:"closing,omitempty"`  // index in Closing.Choices of the answer; the page accepts only one
	Step     int             `json:"step"`
	Done     bool            `json:"done,omitempty"` // whether the student has seen the result; the closing question follows it
	Data     json.RawMessage `json:"data,omitempty"` // Searches for Mine, Attempts for Undo and Six, Depths for Deep
}

// Searches is the part of the Progress.Data of Mine that is marked.
type Searches struct {
	Found *Search `json:"found,omitempty"` // the last search that ended; nil if none has
}

// Search is a search for a nonce, which package handmine repeats.
type Search struct {
	Amount int    `json:"amount"`
	Tries  uint32 `json:"tries"`
}

// Attempts is the Progress.Data of Undo and Six.
type Attempts struct {
	Attempts []Outcome `json:"attempts"` // the attacks that have ended, in order; Attack repeats them
}

// Depths is the Progress.Data of Deep.
type Depths struct {
	Tried  []int `json:"tried"`            // depths at which the student ran Races, each listed once
	Answer int   `json:"answer,omitempty"` // 0 if the student has not answered
}
