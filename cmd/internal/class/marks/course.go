package marks

import (
	"cmp"
	"strconv"

	"cairn/lab/judge"
)

// Program is the mark of a node that a student has written in the course.
type Program struct {
	Student string        `json:"student"`
	Stages  int           `json:"stages"`  // number of stages that the program has passed
	Verdict judge.Verdict `json:"verdict"` // of the next stage; pass if there is none
	Next    string        `json:"next"`    // the stage or step that the program has not passed
	Why     string        `json:"why"`
	Seeds   string        `json:"seeds"`
	Account string        `json:"account,omitempty"` // on a learning platform
	File    string        `json:"file"`              // relative to the list; an archive counts as a folder
}

const stages = "stages"

// Course is the layout with one row for each Program. The lists of 0.5.0 have no fingerprints, so their rows stay.
var Course = &Layout{
	titles:   []string{student, stages, result, "next", why, "seeds"},
	required: 2,
	added:    []string{account, file},
	matches:  []func(was, now cells) bool{sameID},
	outranks: func(was, now cells) bool {
		before, _ := strconv.Atoi(was[stages]) // the program has written both numbers
		after, _ := strconv.Atoi(now[stages])
		return now[result] == string(judge.Unknown) && after < before
	},
}

// MergePrograms merges results into the table of a Course, and returns the students whose rows differ from their
// results. A result replaces the row of its account or, without one, of its file, because two classes can share a name.
func (t *Table) MergePrograms(programs []Program) (kept []string) {
	var results []cells
	for _, p := range programs {
		results = append(results, Course.seal(digest(cmp.Or(p.Account, p.File)), cells{
			student: p.Student, stages: strconv.Itoa(p.Stages), result: string(p.Verdict), "next": p.Next, why: p.Why,
			"seeds": p.Seeds, account: p.Account, file: p.File,
		}))
	}
	return t.merge(results, nil)
}
