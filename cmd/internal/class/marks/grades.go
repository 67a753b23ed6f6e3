package marks

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"cairn/cmd/internal/class/lesson"
	"cairn/internal/sheet"
	"cairn/lab/exercise"
)

// gradeTitles contains the titles of the first columns of the table of grades.
var gradeTitles = []string{"student", "closing questions right", "closing questions answered", "chapters finished"}

// gradedExercises lists the exercises that have a column in the table of grades.
var gradedExercises = []string{UndoTwo, Safe, "heal", "traitor", UndoSix}

// Grades returns a CSV file with one row for each student, which uses the separator of the list. A question or an
// exercise has 1 if it is right, 0 if it is wrong, and otherwise an empty cell.
func (l *List) Grades(students []*Student) []byte {
	header := slices.Clone(gradeTitles)
	for i := range lesson.Chapters {
		header = append(header, "question "+strconv.Itoa(i+1))
	}
	table := [][]string{slices.Concat(header, gradedExercises, []string{"note"})}
	for _, s := range students {
		if s.HasMarks() || s.Rows[0].Student != "" {
			table = append(table, s.gradeSheetRow())
		}
	}
	return sheet.Encode(table, l.separator)
}

func (s *Student) gradeSheetRow() []string {
	row := []string{sheet.Guard(s.Name), "", "", ""}
	var closing map[string]bool
	if p := s.Progress(); p != nil {
		row[1], row[2], row[3] = strconv.Itoa(p.Right()), strconv.Itoa(len(p.Closing)), strconv.Itoa(p.Finished)
		closing = p.Closing
	}
	for _, c := range lesson.Chapters {
		right, answered := closing[c.Name]
		row = append(row, point(right, answered))
	}
	for _, name := range gradedExercises {
		r := s.Best(name)
		marked := r != nil && r.HasMark()
		row = append(row, point(marked && r.Result == exercise.Solved, marked))
	}
	return append(row, sheet.Guard(strings.Join(s.Notes(), "; ")))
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

// IsGrades reports whether a file is a table of grades, possibly edited.
func IsGrades(name string, data []byte) bool {
	if !strings.Contains(strings.ToLower(name), ".csv") || len(data) > MaxFileSize || bytes.Contains(data, []byte("run=")) {
		return false
	}
	text, err := sheet.Decode(data)
	if err == nil {
		_, err = sheet.Parse(text, gradeTitles[:2]...)
	}
	return err == nil
}
