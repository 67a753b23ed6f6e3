package marks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
)

// Student contains the rows of one student, or of a file in which no work was found.
type Student struct {
	Name    string  // the student's name, or the file's if there is none
	Account string  // see Row.Account
	Number  *uint64 // see Row.Number; nil if the student has handed in only links
	Rows    []Row

	typed    string // see Row.typed
	namesake bool   // whether another Student has the same owner
}

// owner says who has handed in a piece of work. See Row for the fields.
type owner struct {
	name, account, typed string
	number               *uint64
}

func (r *Row) owner() owner     { return owner{r.Student, r.Account, r.typed, r.Number} }
func (s *Student) owner() owner { return owner{name: s.Name, account: s.Account} }

// is compares the accounts if both are known, because students can type any name. Moodle gives a student another id in
// each assignment, so the id may differ for the same work, if the rest of the account contains the student's name.
func (o owner) is(other owner) bool {
	sameWork := o.number != nil && other.number != nil && *o.number == *other.number
	if o.account == "" || other.account == "" {
		return nameKey(o.name) == nameKey(other.name) || sameWork && o.typed != "" && o.typed == other.typed
	}
	holder := o.holder()
	return o.account == other.account || sameWork && strings.HasSuffix(holder, "_") &&
		holder == other.holder() && o.name != "" && strings.Contains(nameKey(holder), nameKey(o.name))
}

// keys returns the owner's keys in an index. Two owners share a key if the method is accepts them.
func (o owner) keys() []string {
	keys := []string{"name " + nameKey(o.name)}
	if o.account != "" {
		keys = append(keys, "account "+o.account)
	}
	if o.number != nil && o.account != "" {
		keys = append(keys, fmt.Sprintf("holder %d %s", *o.number, o.holder()))
	}
	if o.number != nil && o.typed != "" {
		keys = append(keys, fmt.Sprintf("typed %d %s", *o.number, o.typed))
	}
	return keys
}

// holder returns the account without the id at its end.
func (o owner) holder() string { return strings.TrimRight(o.account, "0123456789") }

// groupByStudent groups rows by their owner. Lessons with different numbers are from different students. A link has
// no number, so it belongs to the first student of its owner.
func groupByStudent(rows []Row) (list []*Student) {
	byOwner := index{}
	for _, r := range rows {
		r = r.Plain()
		o := owner{cmp.Or(r.Student, r.File), r.Account, r.typed, r.Number}
		i := byOwner.first(o.keys(), func(i int) bool {
			s := list[i]
			return (s.Number == nil || r.Number == nil || *s.Number == *r.Number) && owner{s.Name, s.Account, s.typed, s.Number}.is(o)
		})
		if i < 0 {
			i, list = len(list), append(list, &Student{Name: o.name})
		}
		s := list[i]
		if len(s.Rows) > 0 && s.Name == s.Rows[0].File {
			s.Name = cmp.Or(r.Student, s.Name)
		}
		s.typed = cmp.Or(s.typed, r.typed)
		s.Account, s.Number, s.Rows = cmp.Or(s.Account, r.Account), cmp.Or(s.Number, r.Number), append(s.Rows, r)
		byOwner.add(owner{s.Name, s.Account, s.typed, s.Number}.keys(), i)
	}
	for _, s := range list {
		s.namesake = byOwner.first(s.owner().keys(), func(i int) bool { return list[i] != s && s.owner().is(list[i].owner()) }) >= 0
	}
	return list
}

// RowsOf returns the rows of all students.
func RowsOf(students []*Student) (rows []Row) {
	for _, s := range students {
		rows = append(rows, s.Rows...)
	}
	return rows
}

// Best returns the student's best row for an exercise, or nil. Of equal rows, it returns the first.
func (s *Student) Best(name string) (best *Row) {
	for i := range s.Rows {
		r := &s.Rows[i]
		if r.Exercise == name && (best == nil || compareWork(r, best) > 0) {
			best = r
		}
	}
	return best
}

// Counts reports whether one of the student's rows counts. Of the marks for an exercise, only the best does. Rows
// without a mark all count, because the teacher must look at them.
func (s *Student) Counts(r *Row) bool { return !r.HasMark() || r == s.Best(r.Exercise) }

// compareWork returns a positive number if row a shows more work than row b of the same exercise. A nil row
// shows none.
func compareWork(a, b *Row) int { return slices.Compare(a.progressCounts(), b.progressCounts()) }

// IsAheadOf reports whether the student has got further than another, in the lesson or else in an exercise.
func (s *Student) IsAheadOf(other *Student) bool {
	for _, name := range slices.Concat([]string{Lesson}, gradedExercises) {
		if order := compareWork(s.Best(name), other.Best(name)); order != 0 {
			return order > 0
		}
	}
	return false
}

func (r *Row) progressCounts() []int {
	switch {
	case r == nil || !r.HasMark():
		return nil
	case r.Progress != nil:
		// The page accepts one answer to each question. If two files differ only in that, the better one is a second try.
		return []int{r.Progress.Finished, len(r.Progress.Closing), -r.Progress.Right(), len(r.Progress.Bets)}
	case r.Result == exercise.Solved:
		return []int{1}
	}
	return []int{0, r.Try}
}

// Progress returns what the student did in the lesson, or nil if no file contains that.
func (s *Student) Progress() *Progress {
	if r := s.Best(Lesson); r != nil {
		return r.Progress
	}
	return nil
}

// HasMarks reports whether any of the student's work could be checked.
func (s *Student) HasMarks() bool { return slices.ContainsFunc(s.Rows, Row.HasMark) }

// Notes lists what the teacher should look at: work that got no mark, copies, changed answers and shared names.
func (s *Student) Notes() (notes []string) {
	var copies []string
	for _, r := range s.Rows {
		notes = append(notes, r.unread...)
		if r.SameAs != "" {
			copies = append(copies, r.File, oneLine(r.SameAs, 1000))
		}
		if !r.HasMark() {
			notes = append(notes, r.resultNote())
		}
		if r.OtherAnswers != "" {
			notes = append(notes, r.otherAnswersNote())
		}
	}
	slices.Sort(copies)
	if len(copies) > 0 {
		notes = append(notes, "versions of the same work are in "+strings.Join(slices.Compact(copies), " and "))
	}
	if s.namesake {
		notes = append(notes, s.Rows[0].File+" shares its name with other work: two students, or one who started afresh")
	}
	return notes
}

// resultNote returns the exercise, the result and its reason. The teacher may have emptied any of them.
func (r *Row) resultNote() string {
	text := strings.TrimSpace(r.Exercise + " " + string(r.Result))
	if r.Why == "" {
		return text
	}
	return text + ": " + r.Why
}

func (r *Row) otherAnswersNote() string {
	counting := r.File
	if r.OtherAnswers == r.File { // it was saved over the hand-in that counts
		counting = earlierHandIn
	}
	return fmt.Sprintf("%s counts, but %s has other closing answers", counting, oneLine(r.OtherAnswers, 1000))
}

// withoutReplaced returns the rows that count. Of the marks that one student has for one exercise of a lesson, that is
// the one for the furthest work. Rows without a mark always remain, because the teacher must look at them.
func withoutReplaced(rows []Row) (counted []Row) {
	byOwner := index{}
	for _, r := range rows {
		keys := r.owner().keys()
		i := byOwner.first(keys, func(i int) bool {
			c := &counted[i]
			return c.id == r.id && c.HasMark() && c.owner().is(r.owner())
		})
		switch {
		case r.Number == nil || !r.HasMark() || i < 0:
			i, counted = len(counted), append(counted, r)
		case r.supersedes(&counted[i]):
			counted[i] = r.withReplacedRow(counted[i])
		default:
			counted[i] = counted[i].withReplacedRow(r)
		}
		byOwner.add(keys, i)
	}
	return counted
}

// supersedes reports whether r counts instead of an earlier row. If both show the same work, the row from the file with
// more progress counts, so that a student's rows name one file.
func (r *Row) supersedes(earlier *Row) bool {
	return cmp.Or(compareWork(r, earlier), slices.Compare(r.fileExtent, earlier.fileExtent)) >= 0
}

// withReplacedRow returns r with a record of the row that it replaces.
func (r Row) withReplacedRow(old Row) Row {
	r.Replaces = slices.Concat(r.Replaces, old.Replaces, []string{old.File})
	r.OtherAnswers = cmp.Or(r.OtherAnswers, old.OtherAnswers)
	if changesAnswers(old.Progress, r.Progress) {
		r.OtherAnswers = old.File
	}
	return r
}

// changesAnswers reports whether a closing answer in old is turned or missing in now. Either may be nil.
func changesAnswers(old, now *Progress) bool {
	if old == nil || now == nil {
		return false
	}
	return slices.ContainsFunc(lesson.Chapters, func(c *lesson.Chapter) bool {
		wasRight, answered := old.Closing[c.Name]
		isRight, again := now.Closing[c.Name]
		return answered && (!again || wasRight != isRight)
	})
}

// CountFiles returns the number of files that merged rows come from, and how many of them were replaced completely.
func CountFiles(rows []Row) (all, replaced int) {
	files := map[string]bool{}
	for i := range rows {
		files[rows[i].File] = true
	}
	delete(files, "") // of a row that the teacher has added
	counting := len(files)
	for i := range rows {
		for _, name := range rows[i].Replaces {
			files[cellOf(name)] = true
		}
	}
	return len(files), len(files) - counting
}
