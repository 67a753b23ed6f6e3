package labcmd

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/class/lesson"
	"cairn/test/testfile"
)

// The teacher copies, renames, corrects and deletes rows and files. After each run, every hand-in must have a grade,
// every edit must count or be named, and no name may leave grades.csv silently.
func TestLabMarkLosesNoStudentOrEdit(t *testing.T) {
	eachMarkSeed(t, func(t *testing.T, seed uint64) {
		b := newMarkBooks(t, seed)
		for range 40 {
			b.step()
			b.markAndCheck()
		}
	})
}

// author is a student who hands in.
type author struct {
	typed     []string // the names that she types
	prefix    string   // of her files' names
	number    uint64
	corrected []string // the names that the teacher has given her
}

type savedWork struct {
	author *author
	typed  string
	version
}

// touchedRow is a row of marks.csv that the teacher has edited or copied.
type touchedRow struct {
	author  *author
	partner string            // the student for whom the row was copied, if any
	edits   map[string]string // the marks that the teacher has written, by their titles; "" once a hand-in repeats one
}

// remarkTitle is the teacher's own column, in which she numbers the rows that she touches.
const remarkTitle = "remark"

// markBooks is a teacher's folder, and a record of what she and her students have done in it.
type markBooks struct {
	*testing.T
	random  *rand.Rand
	dir     string
	authors []*author
	files   map[string]savedWork
	touched map[string]*touchedRow // by the cell in the column remarkTitle
	remarks int                    // the number of remarks so far
	newCopy string                 // the partner whose row was copied from a student's since the last run
	graded  []string               // the names in grades.csv after the last run
}

func newMarkBooks(t *testing.T, seed uint64) *markBooks {
	b := &markBooks{
		T: t, random: rand.New(rand.NewPCG(seed, 1)), dir: t.TempDir(), files: map[string]savedWork{}, touched: map[string]*touchedRow{},
		authors: []*author{
			{typed: []string{"Ada", "Ádala"}, prefix: "ada", number: 1},
			{typed: []string{"Bo", "Boris"}, prefix: "bo", number: 2},
			{typed: []string{"Cy", "Cyril"}, prefix: "Cy Li_7_assignsubmission_file_", number: 3},
		},
	}
	b.handIn()
	b.markAndCheck()
	return b
}

func drawFrom[T any](random *rand.Rand, list ...T) T { return list[random.IntN(len(list))] }

// step changes the files and the list. A copy comes last, because it is a corrected name if no run sees its original.
func (b *markBooks) step() {
	for range b.random.IntN(3) {
		drawFrom(b.random, b.handIn, b.handIn, b.moveFile, b.correct, b.correct, b.rename, b.deleteRow)()
	}
	switch n := b.random.IntN(20); {
	case n < 4:
		b.copyRow()
	case n == 4:
		b.deleteList()
	}
}

func (b *markBooks) drawFileName(a *author) string {
	return fmt.Sprint(a.prefix, b.random.IntN(3), ".txt")
}

func (b *markBooks) handIn() {
	a := drawFrom(b.random, b.authors...)
	name := b.drawFileName(a)
	w := savedWork{a, drawFrom(b.random, a.typed...), drawVersion(b.random, a.prefix)}
	b.Log("save", name, w.typed, w.version)
	saveIn(b.T, b.dir, name, w.file(b.T, w.typed, a.number))
	b.files[name] = w
	for _, row := range b.touched {
		for title, value := range row.edits {
			if row.author == a && row.partner == "" && w.repeats(title, value) {
				row.edits[title] = ""
			}
		}
	}
}

// repeats reports whether the work gets the given value in a column of marks.csv.
func (v version) repeats(title, value string) bool {
	number, isAnswer := strings.CutPrefix(title, "closing answer ")
	if !isAnswer {
		return len(v.answers) > slices.Index(lesson.Chapters, lesson.Deep) && v.isSafe == (value == "solved")
	}
	i := must(strconv.Atoi(number)) - 1
	return i < len(v.answers) && v.answers[i] == (value == "1")
}

// moveFile copies, renames or deletes a file. The folder keeps at least one.
func (b *markBooks) moveFile() {
	from := drawFrom(b.random, slices.Sorted(maps.Keys(b.files))...)
	to := b.drawFileName(b.files[from].author)
	b.Log("copy", from, "to", to)
	saveIn(b.T, b.dir, to, testfile.Text(b.T, b.dir, from))
	b.files[to] = b.files[from]
	if len(b.files) > 1 && b.random.IntN(3) > 0 {
		b.delete(from)
		delete(b.files, from)
	}
}

func (b *markBooks) delete(name string) {
	b.Log("delete", name)
	if err := os.Remove(filepath.Join(b.dir, name)); err != nil {
		b.Fatal(err)
	}
}

func (b *markBooks) deleteList() {
	b.delete("marks.csv")
	clear(b.touched)
	for _, a := range b.authors {
		a.corrected = nil
	}
}

// editList draws a row of marks.csv, and saves the rows that edit returns.
func (b *markBooks) editList(edit func(rows []tableRow, i int) []tableRow) {
	rows := testfile.Table(b.T, b.dir, "marks.csv")
	saveRows(b.T, b.dir, "marks.csv", edit(rows, b.random.IntN(len(rows))), remarkTitle)
}

// touch returns the record of a row, which it begins if there is none.
func (b *markBooks) touch(r tableRow) *touchedRow {
	if r[remarkTitle] == "" {
		b.remarks++
		r[remarkTitle] = strconv.Itoa(b.remarks)
		number := must(strconv.Atoi(strings.TrimPrefix(r["number of the work"], "#")))
		b.touched[r[remarkTitle]] = &touchedRow{author: b.authors[number-1], edits: map[string]string{}}
	}
	return b.touched[r[remarkTitle]]
}

// correct turns a closing answer, or the result of the exercise safe. Turning it back withdraws the edit.
func (b *markBooks) correct() {
	b.editList(func(rows []tableRow, i int) []tableRow {
		r, title := rows[i], "result"
		if r["exercise"] == "lesson" {
			title = fmt.Sprint("closing answer ", 1+b.random.IntN(3))
		}
		r[title] = map[string]string{"": "1", "0": "1", "1": "0", "solved": "not solved", "not solved": "solved"}[r[title]]
		b.Log("write", r[title], "into", title, "of row", i+2)
		row := b.touch(r)
		if _, found := row.edits[title]; found && row.partner == "" {
			delete(row.edits, title)
		} else {
			row.edits[title] = r[title]
		}
		return rows
	})
}

// rename corrects a student's name, possibly to the other one that she types, which joins the two.
func (b *markBooks) rename() {
	b.editList(func(rows []tableRow, i int) []tableRow {
		if row := b.touch(rows[i]); row.partner == "" {
			a := row.author
			name := drawFrom(b.random, a.typed[0], a.typed[1], a.typed[0]+" Smith")
			b.Log("write", name, "into row", i+2)
			rows[i][studentTitle] = name
			a.corrected = append(a.corrected, name)
		}
		return rows
	})
}

// deleteRow deletes a row of marks.csv, unless it is the last.
func (b *markBooks) deleteRow() {
	b.editList(func(rows []tableRow, i int) []tableRow {
		if len(rows) == 1 {
			return rows
		}
		b.Log("delete row", i+2)
		delete(b.touched, rows[i][remarkTitle])
		return slices.Delete(rows, i, i+1)
	})
}

// copyRow copies a row for a new partner. If the teacher has renamed the original too, only their order tells the two
// apart, so the copy goes last.
func (b *markBooks) copyRow() {
	b.editList(func(rows []tableRow, i int) []tableRow {
		source := b.touched[rows[i][remarkTitle]]
		r := maps.Clone(rows[i])
		r[remarkTitle] = ""
		row := b.touch(r)
		row.partner = "Partner " + r[remarkTitle] + "."
		r[studentTitle] = row.partner
		for _, title := range []string{"chapters finished", "closing answer 1", "result"} {
			if (title == "result") == (r["exercise"] == "safe") {
				row.edits[title] = r[title]
			}
		}
		if source == nil || source.partner == "" {
			b.newCopy = row.partner
		}
		at := len(rows)
		if len(row.author.corrected) == 0 && source == nil {
			at = b.random.IntN(len(rows) + 1)
		}
		b.Log("copy row", i+2, "to row", at+2, "for", row.partner)
		return slices.Insert(rows, at, r)
	})
}

// markAndCheck marks the folder or one of its files, and compares grades.csv and the messages with the books.
func (b *markBooks) markAndCheck() {
	marked, place := slices.Sorted(maps.Keys(b.files)), b.dir
	if b.random.IntN(3) == 0 {
		marked = []string{drawFrom(b.random, marked...)}
		place = filepath.Join(b.dir, marked[0])
	}
	b.Log("mark", marked)
	result := cmdtest.Run(b.T, "lab", "mark", place)
	result.Expect(b.T, cmdutil.ExitOK)
	grades := testfile.Table(b.T, b.dir, "grades.csv")
	for _, name := range marked {
		b.checkHandIn(b.files[name], grades)
	}
	b.checkTouchedRows(grades)
	b.checkMessages(grades, result.Err)
	if b.Failed() {
		b.Fatalf("%s\n%s\n%s", result.Err, testfile.Text(b.T, b.dir, "marks.csv"), testfile.Text(b.T, b.dir, "grades.csv"))
	}
}

func gradesOf(grades []tableRow, names ...string) []tableRow {
	return slices.DeleteFunc(slices.Clone(grades), func(g tableRow) bool { return !slices.Contains(names, g[studentTitle]) })
}

// checkHandIn checks that a grade under the typed or a corrected name has all answers of a hand-in, or says why not.
func (b *markBooks) checkHandIn(w savedWork, grades []tableRow) {
	names := append([]string{w.typed}, w.author.corrected...)
	if strings.Contains(w.author.prefix, "assignsubmission") { // the account identifies her, whatever she types
		names = append(names, w.author.typed...)
	}
	if !slices.ContainsFunc(gradesOf(grades, names...), func(g tableRow) bool {
		answered, _ := strconv.Atoi(g["closing questions answered"])
		return answered >= len(w.answers) || strings.Contains(g["note"], "has more work")
	}) {
		b.Errorf("the %d answers of %s have no grade under the names %q", len(w.answers), w.typed, names)
	}
}

// checkTouchedRows checks that the teacher's rows are still in the list, and that their edits count or are named.
func (b *markBooks) checkTouchedRows(grades []tableRow) {
	list := testfile.Table(b.T, b.dir, "marks.csv")
	for remark, row := range b.touched {
		i := slices.IndexFunc(list, func(r tableRow) bool { return r[remarkTitle] == remark })
		if i < 0 {
			b.Errorf("the row with the remark %s is gone", remark)
			continue
		}
		own := gradesOf(grades, slices.Concat(row.author.typed, row.author.corrected)...)
		if row.partner != "" {
			own = gradesOf(grades, row.partner)
			if len(own) != 1 || (own[0]["safe"] != "") != (list[i]["exercise"] == "safe") {
				b.Errorf("%s has the grades %v for one row of %s", row.partner, own, list[i]["exercise"])
			}
		}
		for title, value := range row.edits {
			if value != "" && !slices.ContainsFunc(own, func(g tableRow) bool { return row.isAccountedFor(g, i+2, title) }) {
				b.Errorf("%q in %s of row %d neither counts nor is named", value, title, i+2)
			}
		}
	}
}

// isAccountedFor reports whether a row of grades.csv has an edit, or a note about it. line is the row's in marks.csv.
func (r *touchedRow) isAccountedFor(grade tableRow, line int, title string) bool {
	column := strings.NewReplacer("closing answer", "question", "result", "safe").Replace(title)
	points := strings.NewReplacer("not solved", "0", "solved", "1").Replace(r.edits[title])
	return grade[column] == points || strings.Contains(grade["note"], fmt.Sprintf("edited row %d of the list do not count", line))
}

// checkMessages checks that a run names each student who has left grades.csv, and each copy once.
func (b *markBooks) checkMessages(grades []tableRow, messages string) {
	for _, name := range b.graded {
		isNamed := regexp.MustCompile(`(?m)(instead of|no longer has.*) ` + regexp.QuoteMeta(name) + `(,|$)`).MatchString
		if len(gradesOf(grades, name)) == 0 && !isNamed(messages) {
			b.Errorf("%s has left grades.csv silently", name)
		}
	}
	b.graded = nil
	for _, g := range grades {
		b.graded = append(b.graded, g[studentTitle])
	}
	var copies []string
	for _, m := range regexp.MustCompile(`you have copied from .* for (.*)`).FindAllStringSubmatch(messages, -1) {
		copies = append(copies, m[1])
	}
	if got := strings.Join(copies, ", "); got != b.newCopy {
		b.Errorf("the run reports a copy for %q, want %q", got, b.newCopy)
	}
	b.newCopy = ""
}

// fullWork has all closing answers right, and the safe depth.
var fullWork = version{answers: slices.Repeat([]bool{true}, 8), isSafe: true}

func markFolder(t *testing.T, dir string) cmdtest.Result {
	t.Helper()
	return cmdtest.Run(t, "lab", "mark", dir)
}

func TestLabMarkKeepsCopiedRowApartFromDeletedOriginal(t *testing.T) {
	for _, name := range []string{"ada.txt", "Ada L_7_assignsubmission_file_a.txt"} {
		dir := t.TempDir()
		markFile(t, dir, name, fullWork.file(t, "Ada", 1))
		original := strings.SplitAfter(testfile.Text(t, dir, "marks.csv"), "\n")[1]
		replaceIn(t, dir, "marks.csv", original, "Grace"+strings.TrimPrefix(original, "Ada")+original)
		markFolder(t, dir).Expect(t, cmdutil.ExitOK, "it keeps the row that you have copied from Ada for Grace\n")
		replaceIn(t, dir, "marks.csv", original, "")
		markFolder(t, dir).ExpectAbsent(t, "copied")
		wantIn(t, dir, "marks.csv", original)
		wantIn(t, dir, "grades.csv", "\nAda,8,8,6,1,1,1,1,1,1,1,1,,1,", "\nGrace,8,8,6,1,1,1,1,1,1,1,1,,,")
	}
}

func TestLabMarkNamesBothNamesOfRenamedRow(t *testing.T) {
	dir := t.TempDir()
	markFile(t, dir, "ada.txt", fullWork.file(t, "Ada", 1))
	replaceIn(t, dir, "marks.csv", "Ada,safe", "Grace,safe")
	markFolder(t, dir).Expect(t, cmdutil.ExitOK, "for Grace (handed in as Ada)\n", "it now has Grace instead of Ada\n")
	replaceIn(t, dir, "marks.csv", "Ada,lesson", "Ada L,lesson")
	markFolder(t, dir).Expect(t, cmdutil.ExitOK, `the name "Grace" in row 3 of the list does not count`)
}

func TestLabMarkNamesCorrectionThatJoinedNamesOverride(t *testing.T) {
	const note = "the marks in your edited row 2 of the list do not count: row 4 counts for lesson"
	dir, answers := t.TempDir(), append([]bool{false}, fullWork.answers[1:]...)
	markFile(t, dir, "first.txt", version{answers: answers[:6]}.file(t, "Alvaro", 1))
	replaceIn(t, dir, "marks.csv", "first.txt,3,0,", "first.txt,3,1,")
	markFile(t, dir, "second.txt", version{answers: answers, isSafe: true}.file(t, "Álvaro Núñez", 1))
	replaceIn(t, dir, "marks.csv", "Alvaro,lesson", "Álvaro Núñez,lesson")
	joined := markFolder(t, dir)
	joined.Expect(t, cmdutil.ExitOK, note, "\n1 solved, 1 not solved,", "it no longer has the row of Alvaro\n")
	joined.ExpectAbsent(t, "keeps your changes")
	wantIn(t, dir, "grades.csv", "\nÁlvaro Núñez,7,", note)

	replaceIn(t, dir, "marks.csv", "second.txt,6,0,", "second.txt,6,1,")
	markFolder(t, dir).ExpectAbsent(t, "do not count")
	wantIn(t, dir, "grades.csv", "\nÁlvaro Núñez,8,")
}

func TestLabMarkNamesMarkOfDeletedRowAndCountsTheOthers(t *testing.T) {
	dir := t.TempDir()
	markFile(t, dir, "ada.txt", fullWork.file(t, "Ada", 1))
	replaceIn(t, dir, "marks.csv", strings.SplitAfter(testfile.Text(t, dir, "marks.csv"), "\n")[1], "")
	replaceIn(t, dir, "marks.csv", "safe,1,solved", "safe,1,not solved")
	markFile(t, dir, "bo.txt", oneAnswer(t, "Bo", 2, true)).
		Expect(t, cmdutil.ExitOK, "it no longer has the mark of Ada (chapters finished)\n")
	wantIn(t, dir, "grades.csv", "\nAda,,,,,,,,,,,,,0,")
}

func TestLabMarkDropsUnreadableFileThatLaterDownloadReplaces(t *testing.T) {
	const ada, bo = "Ada L_7_assignsubmission_file/", "Bo M_8_assignsubmission_file/"
	dir := t.TempDir()
	markFile(t, dir, "first.zip", zipOf(t, ada+"a.pdf", "%PDF", bo+"b.pdf", "%PDF", "c.pdf", "%PDF")).
		Expect(t, cmdutil.ExitOK, "3 unreadable")
	markFile(t, dir, "second.zip", zipOf(t, ada+"a.txt", oneAnswer(t, "Ada", 1, true), "d.txt", oneAnswer(t, "Di", 2, true))).
		Expect(t, cmdutil.ExitOK, "2 unreadable")
	wantIn(t, dir, "grades.csv", "\nAda,1,1,1,,,1,,,,,,,,,,,,Ada L_7,") // without a note
	wantIn(t, dir, "marks.csv", "b.pdf", "c.pdf")
}
