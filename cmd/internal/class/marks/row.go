package marks

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"cairn/cmd/internal/class/submission"
	"cairn/lab/exercise"
)

// Row is the mark of a solution, or describes a submission in which no solution could be read.
type Row struct {
	Student  string           `json:"student"`
	Exercise string           `json:"exercise"`
	Try      int              `json:"try"`
	Result   exercise.Outcome `json:"result"`
	Why      string           `json:"why"`
	File     string           `json:"file"`
	SameAs   string           `json:"same_as,omitempty"` // another file that contains the same solution

	Number   *uint64   `json:"number,omitempty"`   // lesson.Work.Student, in all rows that come from a lesson's file
	Progress *Progress `json:"progress,omitempty"` // only in the rows of the exercise Lesson
	Shop     *Shop     `json:"shop,omitempty"`     // only in the rows of the exercise Safe

	id string // hash of the student's name, actions and answer; of Number and Exercise; or of File if there is no solution
}

// Mark returns the rows for an entry: one for a link, and several for a lesson. The arguments version and ended are those
// of exercise.Grade.
func Mark(e submission.Entry, version string, ended func() error) []Row {
	if e.Lesson != nil {
		return markLesson(e, version, ended)
	}
	row := newRow(e)
	if e.Err != nil {
		row.Result, row.Why = exercise.Unreadable, e.Err.Error()
		return []Row{row}
	}
	row.Result, row.Why = exercise.Grade(e.Solution, version, ended)
	if row.Exercise == Safe && row.HasMark() {
		row.Shop = shopInLink(e.Solution)
	}
	return []Row{row}
}

// HasMark reports whether the row's solution was checked, and is either solved or not solved.
func (r Row) HasMark() bool { return r.Result == exercise.Solved || r.Result == exercise.NotSolved }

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

// Arrange sorts rows by student, and adds a remark to all rows whose solution is also in another file. It cannot tell
// which of the files is the original.
func Arrange(rows []Row) {
	files := map[string][]string{} // by the id of the solution
	for _, r := range rows {
		if !slices.Contains(files[r.id], r.File) {
			files[r.id] = append(files[r.id], r.File)
		}
	}
	for i := range rows {
		r := &rows[i]
		same := files[r.id]
		if len(same) < 2 {
			continue
		}
		r.SameAs = same[slices.IndexFunc(same, func(file string) bool { return file != r.File })]
		remark := "copy: the same solution is in " + r.SameAs
		if r.Number != nil {
			remark = "copy: a version of this work is in " + r.SameAs
		}
		if len(same) > 2 {
			remark += fmt.Sprintf(" and %d more", len(same)-2)
		}
		r.Why = strings.TrimSuffix(remark+"; "+r.Why, "; ")
	}
	slices.SortStableFunc(rows, func(a, b Row) int {
		return cmp.Or(strings.Compare(strings.ToLower(a.Student), strings.ToLower(b.Student)),
			strings.Compare(a.Exercise, b.Exercise), cmp.Compare(a.Try, b.Try))
	})
}

// Plain returns the row with texts that are fit for a table. Students choose these texts, so they may be very long, or
// contain line breaks and characters that reverse the direction of the rest of the line.
func (r Row) Plain() Row {
	r.Student, r.Exercise, r.Why, r.File = oneLine(r.Student, 100), oneLine(r.Exercise, 30), oneLine(r.Why, 1000), oneLine(r.File, 1000)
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
