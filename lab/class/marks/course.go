package marks

import (
	"cmp"
	"strconv"
	"strings"

	"cairn/lab/judge"
)

// Program is the mark of a node that a student has written in the course.
type Program struct {
	Student  string        `json:"student"`
	Stages   int           `json:"stages"`  // number of stages that the program has passed
	Verdict  judge.Verdict `json:"verdict"` // of the next stage; pass if there is none
	Next     string        `json:"next"`    // the stage or step that the program has not passed
	Why      string        `json:"why"`
	Seeds    string        `json:"seeds"`
	Account  string        `json:"account,omitempty"` // on a learning platform
	File     string        `json:"file"`              // relative to the list; an archive counts as a folder
	Folder   string        `json:"-"`                 // name of the folder for the failure; "" if an earlier mark counts instead
	Namesake bool          `json:"-"`                 // whether the result needs a new row, although another row has its name
}

const stages, failures = "stages", "folder in failures"

// Course is the layout with one row for each Program. The lists of 0.5.0 have no fingerprints and no files, so their
// rows may be edited, or from another class. Only an equal result replaces such a row.
var Course = &Layout{
	titles:   []string{student, stages, result, "next", why, "seeds"},
	required: 2,
	added:    []string{account, file, failures},
	matches:  []func(was, now cells) bool{sameID, repeatsOldResult},
	repeats:  repeatsOldResult,
	outranks: func(was, now cells) bool {
		before, _ := strconv.Atoi(was[stages]) // 0 if the teacher has written a text
		after, _ := strconv.Atoi(now[stages])
		return now[result] == string(judge.Unknown) && after < before
	},
}

func repeatsOldResult(was, now cells) bool {
	return was[fingerprint] == "" && was[student] == now[student] && was[stages] == now[stages] && repeatsMark(was, now)
}

func (p Program) cells() cells {
	return Course.seal(digest(cmp.Or(p.Account, p.File)), cells{
		student: p.Student, stages: strconv.Itoa(p.Stages), result: string(p.Verdict), "next": p.Next, why: p.Why,
		"seeds": p.Seeds, account: p.Account, file: p.File, failures: p.Folder,
	})
}

// Locate returns the values of Program.Folder and Program.Namesake for a result that is about to be merged.
func (t *Table) Locate(p Program) (folder string, namesake bool) {
	saved, now := t.savedRows(), p.cells()
	Course.pair(saved, []cells{now})
	folder = now[student]
	for _, s := range saved {
		switch used := cmp.Or(s.was[failures], s.was[student]); {
		case s.now != nil && Course.outranks(s.was, now):
			return "", false
		case s.now != nil:
			return used, false
		case strings.EqualFold(used, now[student]):
			folder, namesake = now[student]+"-"+now.id(), true
		}
	}
	return folder, namesake
}

// MergePrograms merges results into the table of a Course, and returns the students whose rows differ from their
// results. A result replaces the row of its account or, without one, of its file, because two classes can share a name.
func (t *Table) MergePrograms(programs []*Program) (kept []string) {
	var results []cells
	for _, p := range programs {
		results = append(results, p.cells())
	}
	return t.merge(results, nil)
}

// CourseMark is a row of a merged Course. Its cells are texts, because the teacher may have edited them.
type CourseMark struct {
	Student, Stages, Result, Next, Why string

	OnlySaved bool   // whether the row describes none of the programs that were just marked
	Untested  string // why the student's new program got no result, if the earlier mark counts instead
}

// CourseMarks returns the students' rows after MergePrograms.
func (t *Table) CourseMarks() (list []CourseMark) {
	for _, s := range t.merged {
		cell := func(title string) string { return oneLine(s.was[title], 1000) }
		m := CourseMark{
			Student: cell(student), Stages: cell(stages), Result: cell(result), Next: cell("next"), Why: cell(why), OnlySaved: s.isOnlySaved(),
		}
		if s.outranks {
			m.Untested = s.now[why]
		}
		if m.Student != "" {
			list = append(list, m)
		}
	}
	return list
}
