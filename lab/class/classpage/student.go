package classpage

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
	"cairn/lab/class/marks"
)

type column struct {
	exercise    string
	Top, Bottom string // the two lines of the title
	Solved      int    // number of students
}

// columnsFor returns the columns of the table. The lesson does not offer UndoSix, so that has one only if it is needed.
func columnsFor(rows []marks.Row) []column {
	columns := []column{
		{exercise: marks.Lesson, Top: "Chapters", Bottom: "finished"},
		{exercise: marks.UndoTwo, Top: "Undo a", Bottom: "payment"},
		{exercise: marks.Safe, Top: "How deep", Bottom: "is safe?"},
		{exercise: "heal", Top: "Heal the", Bottom: "network"},
		{exercise: "traitor", Top: "Byzantine", Bottom: "node"},
	}
	if slices.ContainsFunc(rows, func(r marks.Row) bool { return r.Exercise == marks.UndoSix }) {
		columns = append(columns, column{exercise: marks.UndoSix, Top: "Undo it", Bottom: "six deep"})
	}
	return columns
}

// student is a row of the table.
type student struct {
	*marks.Student
	Alias int // number of the row while the names are hidden
	Cells []cell
}

func studentsOf(students []*marks.Student, columns []column) (list []*student) {
	for _, s := range marks.ByName(students) {
		list = append(list, &student{Student: s, Cells: cellsOf(s, columns)})
	}
	// Classmates could tell the names from their alphabetical order.
	shuffled := slices.SortedStableFunc(slices.Values(list), func(a, b *student) int { return strings.Compare(a.nameHash(), b.nameHash()) })
	for i, s := range shuffled {
		s.Alias = i + 1
	}
	return list
}

func (s *student) nameHash() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(s.Name))) }

// withoutCopies returns the students whose work counts in the statistics: of those with the same number, only the one
// who has got furthest.
func withoutCopies(students []*student) []*student {
	furthest := map[uint64]*student{}
	for _, s := range students {
		if s.Number == nil {
			continue
		}
		if other := furthest[*s.Number]; other == nil || s.IsAheadOf(other.Student) {
			furthest[*s.Number] = s
		}
	}
	return slices.DeleteFunc(slices.Clone(students), func(s *student) bool { return s.Number != nil && furthest[*s.Number] != s })
}

// Answers returns "right", "wrong" or "unanswered" for each closing question, or nil if the student has answered none.
func (s *student) Answers() (answers []string) {
	p := s.Progress()
	if p == nil || len(p.Closing) == 0 {
		return nil
	}
	for _, c := range lesson.Chapters {
		switch right, answered := p.Closing[c.Name]; {
		case right:
			answers = append(answers, "right")
		case answered:
			answers = append(answers, "wrong")
		default:
			answers = append(answers, "unanswered")
		}
	}
	return answers
}

// cell is a student's mark for one exercise. The zero value means that the student has not begun it.
type cell struct {
	Solved, Failed, Flagged bool
	Text                    string
	Why                     string // the reason if Failed is set
	OnlySaved               bool   // see marks.Row.IsOnlySaved
}

func cellsOf(s *marks.Student, columns []column) []cell {
	cells := make([]cell, len(columns))
	for i, c := range columns {
		if r := s.Best(c.exercise); r != nil {
			cells[i] = cell{
				Solved: r.Result == exercise.Solved, Failed: r.Result == exercise.NotSolved,
				Flagged: !r.HasMark(), Text: summary(r), Why: r.Reason(), OnlySaved: r.IsOnlySaved(),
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
