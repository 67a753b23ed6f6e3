package marks

import (
	"fmt"
	"slices"
	"strings"
)

// markTitles lists the columns of a List that contain marks.
var markTitles = slices.Concat([]string{result, finished}, forEachChapter("closing answer"))

// noteUncountedEdits adds a note to each row of a merged List whose edited marks do not count, because the student has
// a better row for that exercise. That happens after two names are joined, or if a link has several tries.
func (s *Student) noteUncountedEdits() {
	for i := range s.Rows {
		r := &s.Rows[i]
		if r.Exercise == "" || r.saved.intact {
			continue
		}
		best := s.Best(r.Exercise)
		differs := func(title string) bool { return !strings.EqualFold(r.saved.was[title], best.saved.was[title]) }
		if r != best && slices.ContainsFunc(r.saved.editedMarks(), differs) {
			r.unread = append(r.unread, fmt.Sprintf("the marks in your edited row %d of the list do not count: row %d counts for %s",
				r.saved.line, best.saved.line, r.Exercise))
		}
	}
}

// editedMarks returns the titles of the marks that the teacher may have changed in a row of a List.
func (s *savedRow) editedMarks() []string {
	if s.now == nil {
		return markTitles
	}
	original, known := List.original(*s)
	return slices.DeleteFunc(slices.Clone(markTitles), func(title string) bool { return known && original[title] == s.was[title] })
}

// keptName returns the student's name for Report.Kept, with the typed one if the teacher has corrected it. kept is
// false if all her rows that count equal their results.
func (s *Student) keptName() (name string, kept bool) {
	for i := range s.Rows {
		r := &s.Rows[i]
		if !r.saved.kept || !s.Counts(r) {
			continue
		}
		kept = true
		if typed := r.saved.now[student]; r.edit == nameCell && typed != "" && typed != s.Name {
			return fmt.Sprintf("%s (handed in as %s)", s.Name, typed), true
		}
	}
	return s.Name, kept
}
