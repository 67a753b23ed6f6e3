package marks

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/sheet"
	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
)

// Titles in the list of a lesson.
const (
	task         = "exercise"
	try          = "try"
	number       = "number of the work"
	finished     = "chapters finished"
	otherAnswers = "other answers in"
)

// List is the layout of the marks of a lesson, with one row for each Row. The lists of 0.3.0 have no fingerprints.
var List = &Layout{
	titles:   []string{student, task, try, result, why, file},
	required: 6,
	added:    slices.Concat([]string{finished}, forEachChapter("closing answer"), []string{otherAnswers, account, number}),
	matches: []func(was, now cells) bool{
		func(was, now cells) bool { return was[file] == now[file] && was[fingerprint] == now[fingerprint] },
		func(was, now cells) bool {
			return was[file] == now[file] && sameID(was, now) && !typedByAnother(was, now)
		},
		func(was, now cells) bool { return sameID(was, now) && sameOwner(was, now) && !typedByAnother(was, now) },
		func(was, now cells) bool { return sameID(was, now) && sameOwner(was, now) }, // under the corrected name
		func(was, now cells) bool { return sameAttempt(was, now) && repeatsMark(was, now) },
		func(was, now cells) bool { return sameAttempt(was, now) && was[result] == now[result] },
		func(was, now cells) bool {
			// If the row still has the form of a failed check, the teacher has not changed the mark: the student has
			// replaced the file with a better solution, which must not be hidden.
			improved := was[result] == string(exercise.NotSolved) && strings.Contains(was[why], ": ") && now[result] == string(exercise.Solved)
			return sameAttempt(was, now) && !improved
		},
	},
	corrections: 5, // bounds the search in Layout.original to about 13,000 checksums
	repeats:     repeatsMark,
	outranks: func(was, now cells) bool {
		a, b := was.row(), now.row()
		mayBeSecond := a.File != b.File || b.Number != nil // unlike that of a link, the id of a lesson survives further work
		further := mayBeSecond && (a.Progress == nil) == (b.Progress == nil) && compareWork(&a, &b) > 0
		return was[fingerprint] != "" && (a.HasMark() && b.Result == exercise.Uncheckable || further)
	},
	inherits: notesOtherAnswers,
}

// listLayout returns List with a rule for the students before a merge: if one of them hands in under the name that the
// teacher has given her, that continues all her rows, and not only the one with the correction.
func listLayout(earlier []*Student) *Layout {
	names := map[handInKey]string{}
	for _, r := range RowsOf(earlier) {
		if key, ok := r.handInKey(); ok {
			names[key] = r.Student
		}
	}
	l := *List
	l.matches = append(slices.Clip(l.matches), func(was, now cells) bool {
		r := was.row()
		key, ok := r.handInKey()
		return ok && sameID(was, now) && now.owner().is(owner{name: names[key], account: r.Account})
	})
	return &l
}

// earlierHandIn stands for the file of a saved row, which a student's next file may have overwritten.
const earlierHandIn = "an earlier hand-in"

// notesOtherAnswers returns the cell to add to the counting row if the replaced one has other closing answers, or has
// that note.
func notesOtherAnswers(replaced, counting cells, name string) cells {
	differs := replaced[otherAnswers] != "" || changesAnswers(replaced.row().Progress, counting.row().Progress)
	if differs && counting[otherAnswers] == "" {
		return cells{otherAnswers: name}
	}
	return nil
}

// forEachChapter returns a numbered title for each chapter.
func forEachChapter(title string) (titles []string) {
	for i := range lesson.Chapters {
		titles = append(titles, fmt.Sprintf("%s %d", title, i+1))
	}
	return titles
}

// sameOwner reports whether two rows with one id are from the same student, even if the teacher has corrected the name.
// The id of a link includes the typed name. For a lesson, the fingerprints of 0.5.0 have it only in their checksum.
func sameOwner(was, now cells) bool {
	a, b := was.row(), now.row()
	sum := func(c cells) string { return digest(now[student], c[task], c[try], c[result], c[why], was[file]) }
	if b.Number == nil || strings.HasSuffix(was[fingerprint], sum(was)) || strings.HasSuffix(was[fingerprint], sum(now)) {
		a.Student = b.Student
	}
	return a.owner().is(b.owner())
}

// typedByAnother reports whether two rows have different typed names, and no account that unites them. A partner's copy
// of the work has the same id, and may even have been saved over the student's file.
func typedByAnother(was, now cells) bool {
	a, b := was.row(), now.row()
	return a.typed != "" && a.typed != b.typed && b.Account == ""
}

func repeatsMark(was, now cells) bool {
	return was[result] == now[result] && strings.Contains(now[why], was[why])
}

// sameAttempt reports whether a row without a fingerprint describes the same attempt in the same file as a result. For
// a solution in an archive, 0.3.0 named only the archive.
func sameAttempt(was, now cells) bool {
	if was[fingerprint] != "" || was[student] != now[student] || was[task] != now[task] || was[try] != now[try] {
		return false
	}
	saved := strings.ReplaceAll(was[file], `\`, "/")
	return saved == now[file] || now[student] != "" && strings.HasPrefix(now[file], saved+"/")
}

// MergeRows merges the results from a place into a List. It removes the unedited rows of replaced hand-ins, and of
// unreadable files that are gone, can now be read, or are no longer among the files of their account.
//
// It returns the students in the merged list, from which the grades and all other views of the marks are derived. The
// report has no removed or renamed rows, because that of the grades names the students whom they affect.
func (t *Table) MergeRows(rows []Row, from Place) (students []*Student, report Report) {
	var results []cells
	for _, r := range rows {
		if r.Result == exercise.Unreadable {
			r.origin = from.origin
		}
		results = append(results, r.cells())
	}
	report.Copies = t.recordCopies(results)
	earlier := studentsIn(t.savedRows(), nil)
	t.layout = listLayout(earlier)
	t.merge(results, goneSources(rows, from))
	t.keepCorrectedNames(earlier)
	marked := map[string]*Row{}
	for i, now := range results {
		marked[now[fingerprint]] = &rows[i]
	}
	students = studentsIn(t.merged, marked)
	for _, s := range students {
		s.noteUncountedEdits()
		if name, kept := s.keptName(); kept {
			report.Kept = append(report.Kept, name)
		}
	}
	return students, report
}

// goneSources returns a function that reports whether the results from a place make a saved row of a List obsolete.
func goneSources(rows []Row, from Place) func(was cells) bool {
	type handIn struct{ id, file string }
	read := map[string]bool{} // each file, and the folders and archives around it
	accounts := map[string]bool{}
	replaced := map[handIn]bool{}
	for _, r := range rows {
		r = r.Plain()
		name := cellOf(r.File)
		for end := len(name); end >= 0; end = strings.LastIndex(name[:end], "/") {
			read[name[:end]] = true
		}
		accounts[cellOf(r.Account)] = r.Account != ""
		for _, name := range r.Replaces {
			replaced[handIn{r.id, cellOf(name)}] = true
		}
	}
	return func(was cells) bool {
		r := was.row()
		errorIsGone := r.Result == exercise.Unreadable && (read[r.File] || accounts[r.Account] || from.covers(r))
		return errorIsGone || replaced[handIn{r.id, r.File}]
	}
}

// studentsIn returns the students in the rows of a List. marked has the results that belong to these rows, by their
// fingerprints.
func studentsIn(list []savedRow, marked map[string]*Row) []*Student {
	var rows []Row
	for i := range list {
		s := &list[i]
		r := s.was.row()
		r.unread = append(r.unread, s.uncounted(&r)...)
		r.edit = s.editOf(&r)
		r.saved = s
		if result := marked[s.now[fingerprint]]; result != nil {
			r.addDetails(result)
		}
		if r.Result != "" || r.Exercise != "" { // other rows are the teacher's, such as a total
			rows = append(rows, r)
		}
	}
	shareCorrectedNames(rows)
	findCopies(rows)
	return groupByStudent(rows)
}

// uncounted returns notes about the work that does not count, in a row of a List or in its result. r is the row.
func (s *savedRow) uncounted(r *Row) (notes []string) {
	now := s.now.row()
	if r.HasMark() && r.Exercise != Lesson && !slices.Contains(gradedExercises, r.Exercise) {
		notes = append(notes, fmt.Sprintf("the exercise %q in the list has no column here", r.Exercise))
	}
	if !s.intact && now.Progress.exceeds(r.Progress) {
		notes = append(notes, "your corrected row in the list counts, but "+now.File+" has more work: delete the row to count that")
	}
	if s.outranks && !now.HasMark() {
		notes = append(notes, fmt.Sprintf("the earlier mark counts, but %s now gets %q for %s: %s", now.File, now.Result, now.Exercise, now.Why))
	}
	return notes
}

// addDetails copies the fields that a List does not store from a result into its merged row. A student's first bets are
// the same in all her hand-ins, but her work on the shop is not.
func (r *Row) addDetails(result *Row) {
	r.Replaces = result.Replaces
	if r.Progress != nil && result.Progress != nil {
		r.Progress.Bets = result.Progress.Bets
	}
	if r.IsOnlySaved() {
		r.Replaces = append(slices.Clip(r.Replaces), result.File)
	} else {
		r.Shop = result.Shop
	}
}

// cells returns the row as it is written to a List.
func (r Row) cells() cells {
	r = r.Plain()
	c := cells{
		student: r.Student, task: r.Exercise, try: strconv.Itoa(r.Try), result: string(r.Result), why: r.Why, file: r.File,
		account: r.Account, otherAnswers: r.OtherAnswers,
	}
	if r.Number != nil {
		c[number] = fmt.Sprintf("#%d", *r.Number) // as text, which no spreadsheet rounds
		r.typed = digest(nameKey(r.Student))
	}
	if r.Progress != nil {
		c.setProgress(r.Progress, "closing answer")
	}
	return List.seal(strings.TrimRight(r.id+"-"+r.typed+"-"+r.origin, "-"), c)
}

func (c cells) setProgress(p *Progress, title string) {
	c[finished] = strconv.Itoa(p.Finished)
	for i, title := range forEachChapter(title) {
		right, answered := p.Closing[lesson.Chapters[i].Name]
		c[title] = point(right, answered)
	}
}

// row returns a row of a List, with the teacher's corrections. It has no bets and no attacks.
func (c cells) row() Row {
	r := Row{
		Student: c[student], Account: c[account], Exercise: strings.ToLower(c[task]), Result: exercise.Outcome(strings.ToLower(c[result])),
		Why: c[why], File: c[file], OtherAnswers: c[otherAnswers], id: c.id(),
	}
	parts := strings.Split(c[fingerprint], "-") // the id, typed and origin as far as they are needed, and the checksum
	r.isTeachers = r.id == "" || c.isCopy()
	if c.hasCopiedAccount() {
		r.Account = ""
	}
	if len(parts) > 2 && !r.isTeachers {
		r.typed = parts[1]
	}
	if len(parts) > 3 {
		r.origin = parts[2]
	}
	r.Try, _ = r.readCount(c, try, 1<<30)
	if n, err := strconv.ParseUint(strings.TrimPrefix(c[number], "#"), 10, 64); err == nil {
		r.Number = &n
	}
	p := &Progress{Closing: map[string]bool{}}
	for i, title := range forEachChapter("closing answer") {
		if points, answered := r.readCount(c, title, 1); answered {
			p.Closing[lesson.Chapters[i].Name] = points == 1
		}
	}
	var counted bool
	if p.Finished, counted = r.readCount(c, finished, len(lesson.Chapters)); counted || len(p.Closing) > 0 {
		r.Progress = p
	}
	return r
}

// readCount returns the whole number in a cell. If the cell has another value, it adds a note to the row.
func (r *Row) readCount(c cells, title string, most int) (n int, ok bool) {
	x, ok := sheet.Number(strings.Replace(c[title], ",", ".", 1), '.')
	ok = ok && x >= 0 && x <= float64(most) && x == float64(int(x))
	if !ok && !sheet.Missing(c[title]) {
		r.unread = append(r.unread, fmt.Sprintf("%s is %q in the list, and does not count: write a whole number up to %d", title, c[title], most))
	}
	if !ok {
		return 0, false
	}
	return int(x), true
}

func (c cells) owner() owner { return owner{name: c[student], account: c[account]} }

// IsTable reports whether a file is a List or a table of Grades, possibly edited, and contains no work.
func IsTable(name string, data []byte) bool {
	if !strings.Contains(strings.ToLower(name), ".csv") || len(data) == 0 || len(data) > MaxFileSize {
		return false
	}
	if _, err := List.parse(name, data); err == nil {
		return true
	}
	_, err := Grades.parse(name, data)
	return err == nil && !bytes.Contains(data, []byte("run="))
}
