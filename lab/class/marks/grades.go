package marks

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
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
	marks:    slices.Concat([]string{finished}, gradedExercises),
	matches: []func(was, now cells) bool{
		sameID,
		func(was, now cells) bool { return was[fingerprint] == "" && sameGrades(was, now) },
		// The id changes when the student's number or account becomes known.
		func(was, now cells) bool { return was[source] == now[source] && was.owner().is(now.owner()) },
		func(was, now cells) bool { // the teacher has corrected the name in the list
			_, before, _ := strings.Cut(was.id(), "n")
			return was[source] == now[source] && before != "" && strings.HasSuffix(now.id(), "n"+before)
		},
	},
}

func sameGrades(was, now cells) bool { return agrees(was, now, now) && agrees(now, was, was) }

// agrees reports whether each grade in a row is empty, or equals that in one of two other rows.
func agrees(row, a, b cells) bool {
	return !slices.ContainsFunc(gradeTitles, func(t string) bool { return row[t] != "" && row[t] != a[t] && row[t] != b[t] })
}

// gradesLayout returns Grades with the rules for the rows of 0.5.0. Such a row belongs to a student who was in the list
// before the merge. It counts as unedited if that list or the new result accounts for each of its cells.
func gradesLayout(earlier []*Student) *Layout {
	byOwner := newIndex(earlier, func(s *Student) []string { return s.owner().keys() })
	find := func(c cells) int {
		return byOwner.first(c.owner().keys(), func(i int) bool { return earlier[i].owner().is(c.owner()) })
	}
	l := *Grades
	l.matches = append(slices.Clip(l.matches), func(was, now cells) bool {
		return was[fingerprint] == "" && was.owner().is(now.owner()) && find(was) >= 0
	})
	l.repeats = func(was, now cells) bool {
		i := find(was)
		return sameGrades(was, now) || i >= 0 && agrees(was, now, earlier[i].oldGrades(was))
	}
	l.outranks = func(was, now cells) bool { // until the student's files are marked again, the list lacks answers and account
		if was[fingerprint] != "" || now[finished] != "" {
			return false
		}
		return was[finished] != "" || (now[account] == "" && !l.repeats(was, now))
	}
	return &l
}

// MergeGrades merges the grades of the students that MergeRows has returned for a list into a table of Grades. It
// removes the unedited rows of students who are no longer in the list. The rows from other lists stay.
func (t *Table) MergeGrades(list *Table, students []*Student) Report {
	if len(t.rows) == 0 {
		t.separator = list.separator
	}
	for i, s := range list.before {
		if !s.intact && s.now != nil {
			list.before[i].was = s.now // 0.5.0 ignored corrections
		}
	}
	t.layout = gradesLayout(studentsIn(list.before, nil))
	name := filepath.Base(list.path)
	var results []cells
	for _, s := range students {
		if s.HasMarks() || s.Account != "" || s.hasName() {
			results = append(results, s.grades(name))
		}
	}
	copies := t.recordCopies(results)
	report := t.merge(results, func(was cells) bool { return was[source] == cellOf(name) })
	report.Copies = copies
	return report
}

// oldGrades returns the grades that 0.5.0 has derived. Its list has no closing answers, so their sums are those of row.
func (s *Student) oldGrades(row cells) cells {
	c, points := s.grades(""), ""
	for _, title := range forEachChapter("question") {
		points += row[title]
	}
	c[rightAnswers], c[allAnswers] = strconv.Itoa(strings.Count(points, "1")), strconv.Itoa(len(points))
	if r := s.Best(Lesson); r != nil {
		_, left, _ := strings.Cut(r.Why, "chapters left:")
		c[finished] = strconv.Itoa(len(lesson.Chapters) - len(strings.Fields(left)))
	}
	return c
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
	hasHandedIn := slices.ContainsFunc(s.Rows, func(r Row) bool { return !r.isTeachers })
	if s.Number != nil && hasHandedIn { // the number in a copied row is another student's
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
