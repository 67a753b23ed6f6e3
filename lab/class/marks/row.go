package marks

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"cairn/lab/class/exercise"
	"cairn/lab/class/submission"
)

// Row is the mark of a solution, or describes a submission in which no solution could be read.
type Row struct {
	Student  string           `json:"student"`
	Exercise string           `json:"exercise"`
	Try      int              `json:"try"`
	Result   exercise.Outcome `json:"result"`
	Why      string           `json:"why"`
	File     string           `json:"file"`
	Account  string           `json:"account,omitempty"` // on the learning platform from which File comes
	SameAs   string           `json:"same_as,omitempty"` // another file that contains the same solution

	Replaces     []string `json:"replaces,omitempty"`      // the student's other hand-ins, whose marks for this exercise do not count
	OtherAnswers string   `json:"other_answers,omitempty"` // one of these that has other closing answers

	Number   *uint64   `json:"number,omitempty"`   // lesson.Work.Student, in all rows that come from a lesson's file
	Progress *Progress `json:"progress,omitempty"` // only in the rows of the exercise Lesson
	Shop     *Shop     `json:"shop,omitempty"`     // only in the rows of the exercise Safe

	id string // hash of the student's name, actions and answer; of Number and Exercise; or of File if there is no solution

	fileExtent []int // how much work the row's whole lesson contains; see Row.progressCounts

	typed  string   // hash of the name in the lesson's file, if the row comes from a List, where Student may be corrected
	copies int      // number of files like SameAs
	unread []string // notes about the cells and the work that do not count, if the row comes from a List

	origin string // see Place.origin; only in unreadable rows

	// The other fields are set only in the rows of a merged List.
	saved      *savedRow
	edit       edit
	isTeachers bool // whether the teacher has added or copied the row
}

// IsOnlySaved reports whether the row comes from a List, and none of the files just marked contains its work.
func (r Row) IsOnlySaved() bool { return r.saved != nil && r.saved.isOnlySaved() }

// Mark returns the rows for an entry: one for a link, and several for a lesson. The arguments version and ended are
// those of exercise.Grade.
func Mark(e submission.Entry, version string, ended func() error) (rows []Row) {
	if e.Lesson != nil {
		rows = markLesson(e, version, ended)
	} else {
		rows = []Row{markLink(e, version, ended)}
	}
	for i := range rows {
		rows[i].Account = submission.Account(e.Path)
	}
	return rows
}

func markLink(e submission.Entry, version string, ended func() error) Row {
	row := newRow(e)
	if e.Err != nil {
		row.Result, row.Why = exercise.Unreadable, e.Err.Error()
		return row
	}
	row.Result, row.Why = exercise.Grade(e.Solution, version, ended)
	if row.Exercise == Safe && row.HasMark() {
		row.Shop = shopInLink(e.Solution)
	}
	return row
}

// HasMark reports whether the row's solution was checked, and is either solved or not solved.
func (r Row) HasMark() bool { return r.Result == exercise.Solved || r.Result == exercise.NotSolved }

// Reason returns Why, or the result if Why is empty, as it is if the teacher has changed "solved" to "not solved".
func (r Row) Reason() string { return cmp.Or(r.Why, string(r.Result)) }

// newRow returns the row for an entry, without its result.
func newRow(e submission.Entry) Row {
	s := cmp.Or(e.Solution, &exercise.Solution{})
	ref, err := exercise.ParseRef(s.Ref)
	if err != nil {
		return Row{File: e.Path, id: digest(e.Path)}
	}
	texts := []string{s.Ref, strconv.Itoa(s.Answer.Depth), s.Answer.Node, s.Answer.Proof}
	for _, act := range s.Acts {
		texts = append(texts, strconv.FormatInt(act.At, 10), act.Text)
	}
	return Row{Student: ref.Student, Exercise: ref.Exercise, Try: ref.Try, File: e.Path, id: digest(texts...)}
}

// digest returns a short hash of some texts. Lists contain such hashes, so it must never change.
func digest(texts ...string) string {
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(strings.Join(texts, "\x00"))))
}

// Arrange returns the rows that count, sorted by student. It adds a remark to all rows whose link is also in another
// file, or whose lesson is also in that of another student. It cannot tell which of the files is the original.
func Arrange(rows []Row) []Row {
	rows = withoutReplaced(rows)
	findCopies(rows)
	for i := range rows {
		r := &rows[i]
		if r.copies == 0 {
			continue
		}
		remark := "copy: the same solution is in " + r.SameAs
		if r.Number != nil {
			remark = "copy: a version of this work is in " + r.SameAs
		}
		if r.copies > 1 {
			remark += fmt.Sprintf(" and %d more", r.copies-1)
		}
		r.Why = strings.TrimSuffix(remark+"; "+r.Why, "; ")
	}
	compareNames := alphabetical()
	slices.SortStableFunc(rows, func(a, b Row) int {
		return cmp.Or(compareNames(a.Student, b.Student), strings.Compare(a.Exercise, b.Exercise), cmp.Compare(a.Try, b.Try))
	})
	return rows
}

// findCopies records in each row the files with the same id that may be from another student.
func findCopies(rows []Row) {
	byID := map[string][]*Row{}
	for i := range rows {
		if r := &rows[i]; r.id != "" {
			byID[r.id] = append(byID[r.id], r)
		}
	}
	for _, sameWork := range byID {
		if len(sameWork) > 1 {
			countCopies(sameWork)
		}
	}
}

// countCopies sets SameAs and copies in rows that have the same id.
func countCopies(rows []*Row) {
	byFile := newIndex(rows, func(r *Row) []string { return []string{r.File} })
	byOwner := newIndex(rows, func(r *Row) []string { return r.owner().keys() })
	for _, r := range rows {
		isCopy := func(other *Row) bool { return other.File != r.File }
		ownFiles := map[string]bool{r.File: true}
		if r.Number != nil {
			isCopy = func(other *Row) bool { return !r.owner().is(other.owner()) }
			for _, i := range byOwner.all(r.owner().keys()) {
				ownFiles[rows[i].File] = true
			}
			maps.DeleteFunc(ownFiles, func(name string, _ bool) bool {
				return slices.ContainsFunc(byFile[name], func(i int) bool { return isCopy(rows[i]) })
			})
		}
		r.copies = len(byFile) - len(ownFiles)
		if r.copies > 0 {
			r.SameAs = cmp.Or(r.SameAs, rows[slices.IndexFunc(rows, isCopy)].File)
		}
	}
}

// Plain returns the row with texts that are fit for a table. Students choose these texts, so they may be very long, or
// contain line breaks and characters that reverse the direction of the rest of the line.
func (r Row) Plain() Row {
	r.Student, r.Exercise, r.Why, r.File = oneLine(r.Student, 100), oneLine(r.Exercise, 30), oneLine(r.Why, 1000), oneLine(r.File, 1000)
	r.Account = oneLine(r.Account, 100)
	return r
}

// oneLine replaces control characters with spaces, and shortens a text to the given number of characters.
func oneLine(text string, limit int) string {
	runes := []rune(text)
	if len(runes) > limit {
		runes = append(runes[:limit-1], '…')
	}
	for i, r := range runes {
		if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control) {
			runes[i] = ' '
		}
	}
	return strings.TrimSpace(string(runes))
}
