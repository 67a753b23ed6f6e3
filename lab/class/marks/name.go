package marks

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"
	"golang.org/x/text/unicode/norm"
)

// nameKey is the same for all ways to type one name.
func nameKey(name string) string { return strings.ToLower(norm.NFC.String(name)) }

// alphabetical returns a function that compares names, so that Álvaro comes before Zoltan. The function is not safe for
// concurrent use.
func alphabetical() func(a, b string) int {
	return collate.New(language.Und, collate.IgnoreCase).CompareString
}

// ByName returns the students in alphabetical order, after the files without a name.
func ByName(students []*Student) []*Student {
	compare := alphabetical()
	key := func(s *Student) string {
		if !s.hasName() {
			return ""
		}
		return s.Name
	}
	return slices.SortedStableFunc(slices.Values(students), func(a, b *Student) int { return compare(key(a), key(b)) })
}

// hasName reports whether Name is that of a student, and not of a file.
func (s *Student) hasName() bool {
	return slices.ContainsFunc(s.Rows, func(r Row) bool { return r.Student != "" })
}

// edit says what the teacher has changed in a row of a List. The higher it is, the more likely the teacher has chosen
// the row's name.
type edit int

const (
	unedited edit = iota
	someCell      // possibly the capitals of the name, which Row.typed ignores
	nameCell
)

// editOf returns what the teacher has changed in a row of a List. r is the row.
func (s *savedRow) editOf(r *Row) edit {
	switch {
	case s.intact:
		return unedited
	case r.typed != "" && r.typed != digest(nameKey(r.Student)):
		return nameCell
	case !s.isOnlySaved() && s.now[student] != r.Student:
		return nameCell
	}
	return someCell
}

// isRetyped reports whether a row still has the name that the student typed, and its result has another. Beside the new
// fingerprint, the old name would look like the teacher's correction.
func isRetyped(was, now cells) bool {
	typed := was.row().typed
	return typed == digest(nameKey(was[student])) && typed != now.row().typed
}

// handInKey is the same for the rows of a List that come from one student's hand-ins, whatever name they have now.
type handInKey struct {
	account string
	number  uint64
	typed   string
}

// handInKey returns false if only the row's name identifies its student.
func (r *Row) handInKey() (key handInKey, ok bool) {
	switch {
	case r.isTeachers:
		return key, false
	case r.Account != "":
		return handInKey{account: r.Account}, true
	case r.Number != nil && r.typed != "":
		return handInKey{number: *r.Number, typed: r.typed}, true
	}
	return key, false
}

// correctedNames returns the names of the students whom the teacher has renamed.
func correctedNames(students []*Student) map[handInKey]string {
	names := map[handInKey]string{}
	for _, r := range RowsOf(students) {
		if key, ok := r.handInKey(); ok && r.edit == nameCell {
			names[key] = r.Student
		}
	}
	return names
}

// keepCorrectedNames follows a merge. If a student has handed in under the name that the teacher gave her, the row with
// the correction now looks unedited. So her rows that this hand-in has not replaced get the correction.
func (t *Table) keepCorrectedNames(earlier []*Student) {
	before, after := correctedNames(earlier), correctedNames(studentsIn(t.merged, nil))
	for i := range t.merged {
		s := &t.merged[i]
		r := s.was.row()
		key, ok := r.handInKey()
		if name := cellOf(before[key]); ok && name != "" && after[key] == "" && s.isOnlySaved() && s.was[student] != name {
			s.row[t.column(student)] = name
			s.was[student], s.intact = name, false
		}
	}
}

// shareCorrectedNames gives a name that the teacher has corrected in one row to all rows of that student. If two
// corrections differ, that in the row of the Lesson counts, and the other gets a note.
func shareCorrectedNames(rows []Row) {
	corrected := map[handInKey]Row{}
	for _, r := range rows {
		key, ok := r.handInKey()
		if !ok || r.edit == unedited || r.Student == "" {
			continue
		}
		if best := corrected[key]; r.edit > best.edit || (r.edit == best.edit && r.Exercise == Lesson) {
			corrected[key] = r
		}
	}
	for i := range rows {
		r := &rows[i]
		key, ok := r.handInKey()
		name := corrected[key].Student
		if !ok || name == "" {
			continue
		}
		if r.edit == nameCell && r.Student != "" && nameKey(r.Student) != nameKey(name) {
			r.unread = append(r.unread, fmt.Sprintf("the name %q in row %d of the list does not count", oneLine(r.Student, 100), r.saved.line))
		}
		r.Student = name
	}
}
