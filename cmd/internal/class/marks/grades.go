package marks

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"cairn/lab/exercise"
)

// Titles in the table of grades.
const (
	rightAnswers = "closing questions right"
	allAnswers   = "closing questions answered"
	note         = "note"
	source       = "from the list"
)

// gradedExercises lists the exercises that have a column in the table of grades.
var gradedExercises = []string{UndoTwo, Safe, "heal", "traitor", UndoSix}

var gradeTitles = slices.Concat(
	[]string{student, rightAnswers, allAnswers, finished}, forEachChapter("question"), gradedExercises, []string{note},
)

// Grades is the layout with one row for each student of a List. A question or an exercise has 1 if it is right, 0 if it
// is wrong, and otherwise an empty cell. The tables of 0.5.0 have no fingerprints.
var Grades = &Layout{
	titles:   gradeTitles,
	required: 2,
	added:    []string{account, source},
	matches: []func(was, now cells) bool{
		sameID,
		func(was, now cells) bool { return was[fingerprint] == "" && sameGrades(was, now) },
		func(was, now cells) bool { // the id changes when the student's number or account becomes known
			return (was[fingerprint] == "" || was[source] == now[source]) && was.owner().is(now.owner())
		},
		func(was, now cells) bool { // the teacher has corrected the name in the list
			_, before, _ := strings.Cut(was.id(), "n")
			return was[source] == now[source] && before != "" && strings.HasSuffix(now.id(), "n"+before)
		},
	},
	repeats: sameGrades,
}

func sameGrades(was, now cells) bool {
	return !slices.ContainsFunc(gradeTitles, func(title string) bool { return was[title] != now[title] })
}

// MergeGrades derives the grades from a List, and merges them into a table of Grades. It returns the
// students whose rows differ from those grades. The rows from other lists stay.
func (t *Table) MergeGrades(list *Table) (kept []string) {
	name := filepath.Base(list.path)
	if len(t.rows) == 0 {
		t.separator = list.separator
	}
	var rows []Row
	saved := list.savedRows()
	for _, s := range saved {
		r := s.was.row()
		if r.HasMark() && r.Exercise != Lesson && !slices.Contains(gradedExercises, r.Exercise) {
			r.unread = append(r.unread, fmt.Sprintf("the exercise %q in the list has no column here", r.Exercise))
		}
		if !s.intact && slices.ContainsFunc(saved, func(o savedRow) bool { return o.intact && o.was[fingerprint] == s.was[fingerprint] }) {
			r.typed = "" // the teacher has added a student by copying a row
		}
		if r.Result != "" || r.Exercise != "" { // other rows are the teacher's, such as a total
			rows = append(rows, r)
		}
	}
	findCopies(rows)
	var results []cells
	for _, s := range Students(rows) {
		if s.HasMarks() || s.Account != "" || s.Rows[0].Student != "" {
			results = append(results, s.grades(name))
		}
	}
	return t.merge(results, nil)
}

func (s *Student) grades(list string) cells {
	c := cells{student: s.Name, account: s.Account, source: list, note: strings.Join(s.Notes(), "; ")}
	if p := s.Progress(); p != nil {
		c[rightAnswers], c[allAnswers] = strconv.Itoa(p.Right()), strconv.Itoa(len(p.Closing))
		c.setProgress(p, "question")
	}
	for _, name := range gradedExercises {
		r := s.Best(name)
		marked := r != nil && r.HasMark()
		c[name] = point(marked && r.Result == exercise.Solved, marked)
	}
	id := digest(list, cmp.Or(s.Account, nameKey(s.Name)))
	if s.Number != nil {
		id += "n" + digest(strconv.FormatUint(*s.Number, 10))
	}
	return Grades.seal(id, c)
}

func point(right, marked bool) string {
	switch {
	case !marked:
		return ""
	case right:
		return "1"
	}
	return "0"
}
