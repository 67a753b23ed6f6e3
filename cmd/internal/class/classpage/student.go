package classpage

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"cairn/cmd/internal/class/lesson"
	"cairn/cmd/internal/class/marks"
	"cairn/lab/exercise"
)

// column is a column of marks.
type column struct {
	exercise    string
	Top, Bottom string // the two lines of the title
}

var columns = []column{
	{marks.Lesson, "", "Chapters"},
	{marks.UndoTwo, "Undo a", "payment"},
	{marks.Safe, "How deep", "is safe?"},
	{"heal", "Heal the", "network"},
	{marks.UndoSix, "Undo it", "six deep"},
	{"traitor", "Byzantine", "node"},
}

// student is a row of the table: a student, or a file in which no work was found.
type student struct {
	Name   string // the student's name, or the file's if there is none
	Alias  int    // number of the row while the names are hidden
	number *uint64
	rows   []marks.Row
}

// studentsOf groups rows by student. Lessons with the same name and different numbers are from different students. A link
// has only a name, so it belongs to the first student with that name.
func studentsOf(rows []marks.Row) []*student {
	var list []*student
	byName := map[string][]*student{}
	for _, r := range rows {
		r = r.Plain()
		name := cmp.Or(r.Student, r.File)
		key := strings.ToLower(name)
		i := slices.IndexFunc(byName[key], func(s *student) bool { return s.number == nil || r.Number == nil || *s.number == *r.Number })
		if i < 0 {
			list = append(list, &student{Name: name})
			i, byName[key] = len(byName[key]), append(byName[key], list[len(list)-1])
		}
		s := byName[key][i]
		s.number, s.rows = cmp.Or(s.number, r.Number), append(s.rows, r)
	}
	// Classmates could tell the names from their alphabetical order.
	shuffled := slices.SortedStableFunc(slices.Values(list), func(a, b *student) int { return strings.Compare(a.hash(), b.hash()) })
	for i, s := range shuffled {
		s.Alias = i + 1
	}
	return list
}

func (s *student) hash() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(s.Name))) }

// withoutCopies returns the students whose work counts in the statistics: of those with the same number, only the first.
func withoutCopies(students []*student) (list []*student) {
	seen := map[uint64]bool{}
	for _, s := range students {
		if s.number != nil {
			if seen[*s.number] {
				continue
			}
			seen[*s.number] = true
		}
		list = append(list, s)
	}
	return list
}

// best returns the student's best row for an exercise, or nil. Of equal rows, it returns the first.
func (s *student) best(name string) (best *marks.Row) {
	for i := range s.rows {
		if r := &s.rows[i]; r.Exercise == name && (best == nil || rank(r) > rank(best)) {
			best = r
		}
	}
	return best
}

// rank is higher for a better result.
func rank(r *marks.Row) int {
	switch {
	case r.Result == exercise.Solved:
		return 1 + len(lesson.Chapters)
	case !r.HasMark():
		return -1
	case r.Progress != nil:
		return r.Progress.Finished
	}
	return 0
}

// HasMarks reports whether any of the student's work could be checked.
func (s *student) HasMarks() bool { return slices.ContainsFunc(s.rows, marks.Row.HasMark) }

// Notes lists what the teacher should look at: work that got no mark, and copies.
func (s *student) Notes() (notes []string) {
	var copies []string
	for _, r := range s.rows {
		if r.SameAs != "" {
			copies = append(copies, r.File, r.SameAs)
		}
		if !r.HasMark() {
			notes = append(notes, strings.TrimPrefix(fmt.Sprintf("%s %s: %s", r.Exercise, r.Result, r.Why), " "))
		}
	}
	slices.Sort(copies)
	if len(copies) > 0 {
		notes = append(notes, "versions of the same work are in "+strings.Join(slices.Compact(copies), " and "))
	}
	return notes
}

// cell is a student's mark for one exercise. The zero value means that the student has not begun it.
type cell struct {
	Solved, Failed, Flagged bool
	Text                    string
	Why                     string // the reason if Failed is set
}

// Cells returns a cell for each of the columns.
func (s *student) Cells() []cell {
	cells := make([]cell, len(columns))
	for i, c := range columns {
		if r := s.best(c.exercise); r != nil {
			cells[i] = cell{
				Solved: r.Result == exercise.Solved, Failed: r.Result == exercise.NotSolved,
				Flagged: !r.HasMark(), Text: summary(r), Why: r.Why,
			}
		}
	}
	return cells
}

// summary returns the few words beside a mark.
func summary(r *marks.Row) string {
	switch {
	case r.Progress != nil:
		return fmt.Sprintf("%d of %d", r.Progress.Finished, len(lesson.Chapters))
	case r.Shop != nil:
		var parts []string
		if r.Shop.Answer > 0 {
			parts = append(parts, fmt.Sprintf("%d deep", r.Shop.Answer))
		}
		if r.Shop.Bet > 0 {
			parts = append(parts, fmt.Sprintf("bet %d", r.Shop.Bet))
		}
		return strings.Join(parts, ", ")
	case r.Result == exercise.Solved && (r.Exercise == marks.UndoTwo || r.Exercise == marks.UndoSix):
		return fmt.Sprintf("attempt %d", r.Try)
	}
	return ""
}
