package marks

import (
	"cmp"
	"path"
	"slices"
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

// Class is the folder from which the results for a Course come. It shows which programs are gone.
type Class struct {
	Folder string   // like Program.File; "" if a single program is marked
	Files  []string // Program.File of each student in it
}

// lacks reports whether a saved row has no mark, and describes a file that is no longer in the class.
func (c Class) lacks(was cells) bool {
	hasMark := was[result] != string(judge.Unknown) || was[stages] != "0"
	if hasMark || path.Dir(was[file]) != cellOf(c.Folder) {
		return false
	}
	return !slices.ContainsFunc(c.Files, func(name string) bool { return cellOf(name) == was[file] })
}

// Locate returns the values of Program.Folder and Program.Namesake for a result that is about to be merged.
func (t *Table) Locate(p Program, from Class) (folder string, namesake bool) {
	saved, now := t.savedRows(), p.cells()
	Course.pair(saved, []cells{now})
	folder = now[student]
	for _, s := range saved {
		switch used := cmp.Or(s.was[failures], s.was[student]); {
		case s.now != nil && Course.outranks(s.was, now):
			return "", false
		case s.now != nil:
			return used, false
		case strings.EqualFold(used, now[student]) && !s.isObsolete(from.lacks):
			folder, namesake = now[student]+"-"+now.id(), true
		}
	}
	return folder, namesake
}

// MergePrograms merges results into the table of a Course. A result replaces the row of its account or, without one,
// of its file, because two classes can share a name. An unedited row without a mark goes when its file has left the
// class.
func (t *Table) MergePrograms(programs []*Program, from Class) Report {
	var results []cells
	for _, p := range programs {
		results = append(results, p.cells())
	}
	compareNames := alphabetical()
	slices.SortStableFunc(results, func(a, b cells) int { return compareNames(a[student], b[student]) })
	copies := t.recordCopies(results)
	report := t.merge(results, from.lacks)
	report.Copies = copies
	return report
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
