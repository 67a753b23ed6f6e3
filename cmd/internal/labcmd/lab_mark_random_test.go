package labcmd

import (
	"encoding/csv"
	"encoding/json"
	"flag"
	"fmt"
	"html"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/class/lesson"
	"cairn/test/testfile"
)

var markSeeds = flag.String("mark-seeds", "1..3", "the `seeds` of the random tests of lab mark")

// version is what a student has done when she hands in.
type version struct {
	answers []bool // whether she was right, for the first chapters
	isSafe  bool   // whether she has found the safe depth; it counts only if she has reached that chapter
}

// file returns the hand-in. It contains no run, so marking it is fast.
func (v version) file(t *testing.T, name string, number uint64) string {
	w := lesson.Work{Format: 1, Name: name, Student: number, Chapters: map[string]lesson.Progress{}}
	for i, right := range v.answers {
		c := lesson.Chapters[i]
		p := lesson.Progress{Done: true, FirstBet: new(0), Closing: new(c.ProblemOf(number).Answer)}
		if !right {
			*p.Closing = (*p.Closing + 1) % len(c.Closing.Choices)
		}
		if c == lesson.Deep {
			depths := lesson.Depths{Answer: 1}
			if v.isSafe {
				depths.Answer = lesson.SafeDepth(number)
			}
			p.Data = must(json.Marshal(depths))
		}
		w.Chapters[c.Name] = p
	}
	return handIn(t, w)
}

func (v version) solvesSafe() bool {
	return v.isSafe && len(v.answers) > slices.Index(lesson.Chapters, lesson.Deep)
}

func (v version) contradicts(other version) bool {
	both := min(len(v.answers), len(other.answers))
	return !slices.Equal(v.answers[:both], other.answers[:both])
}

// shownMarks is what one output says about a student.
type shownMarks struct {
	right, chapters string
	solvesSafe      bool
	hasOtherAnswers bool // whether a note says that two hand-ins have different closing answers
}

const otherAnswersNote = "has other closing answers"

func marksInTerminal(out string) map[string]shownMarks {
	shown := map[string]shownMarks{}
	for _, m := range regexp.MustCompile(`(?m)^(\pL+) +(\d) of 8 +(\d) of 8 *(safe(?: |$))?(.*)`).FindAllStringSubmatch(out, -1) {
		addShown(shown, m[1], shownMarks{m[2], m[3], m[4] != "", strings.Contains(m[5], otherAnswersNote)})
	}
	return shown
}

func marksInPage(page string) map[string]shownMarks {
	shown := map[string]shownMarks{}
	row := regexp.MustCompile(`(?s)<bdi[^>]*>(\pL+)<.*?<b>(\d)</b> of 8.*?(\d) of 8(.*?)</tbody>`)
	for _, m := range row.FindAllStringSubmatch(html.UnescapeString(page), -1) {
		safe := strings.Split(m[4], "<td")[2] // after the rest of the lesson's cell, and that of undo-2
		addShown(shown, m[1], shownMarks{m[2], m[3], strings.Contains(safe, "✓"), strings.Contains(m[4], otherAnswersNote)})
	}
	return shown
}

// addShown adds a student's marks. If an output has her twice, she gets another name, which no comparison expects.
func addShown(shown map[string]shownMarks, name string, m shownMarks) {
	if _, found := shown[name]; found {
		name += " again"
	}
	shown[name] = m
}

// tableRow has the cells of a row by their titles.
type tableRow = map[string]string

const studentTitle = "\ufeffstudent"

func marksInGrades(rows []tableRow) map[string]shownMarks {
	shown := map[string]shownMarks{}
	for _, r := range rows {
		addShown(shown, r[studentTitle], shownMarks{
			r["closing questions right"], r["chapters finished"], r["safe"] == "1", strings.Contains(r["note"], otherAnswersNote),
		})
	}
	return shown
}

// marksInList returns the marks in the rows of one student.
func marksInList(rows []tableRow) (m shownMarks) {
	for _, r := range rows {
		if r["exercise"] == "safe" {
			m.solvesSafe = r["result"] == "solved"
			continue
		}
		right := 0
		for i := range lesson.Chapters {
			right += strings.Count(r[fmt.Sprint("closing answer ", i+1)], "1")
		}
		m.right, m.chapters, m.hasOtherAnswers = fmt.Sprint(right), r["chapters finished"], r["other answers in"] != ""
	}
	return m
}

// pupil is the test's own books on a student.
type pupil struct {
	typed  string
	number uint64

	name      string // as the outputs must show it
	handedIn  []version
	corrected bool // whether the teacher has edited her marks

	alias       string // her second name in the outputs, until the teacher corrects it
	hasAlias    bool   // whether she has handed in early work under a second name
	gradeEdited bool   // whether the teacher has edited a row of hers in grades.csv
}

func (p *pupil) aliasFile() string { return p.typed + "-alias.txt" }

// owns reports whether a row of marks.csv is the student's.
func (p *pupil) owns(r tableRow) bool { return r["number of the work"] == fmt.Sprint("#", p.number) }

// markedClass is a teacher's folder, and the test's own books on it.
type markedClass struct {
	*testing.T
	random     *rand.Rand
	dir        string
	pupils     []*pupil
	unreadable []string // the files that must have such a row
	remarks    []string // what the teacher has written into grades.csv
	otherList  []tableRow
}

// After each hand-in, each overwritten, renamed or deleted file, and each edit of a table, all four outputs must show
// the same students with the same marks.
func TestLabMarkOutputsAgreeAfterEveryStep(t *testing.T) {
	eachMarkSeed(t, func(t *testing.T, seed uint64) {
		c := newMarkedClass(t, seed)
		for range 45 {
			c.step()
			c.check(c.drawPlace())
		}
	})
}

func eachMarkSeed(t *testing.T, test func(t *testing.T, seed uint64)) {
	first, last, err := cmdutil.SeedRange(*markSeeds)
	if err != nil {
		t.Fatal(err)
	}
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { test(t, seed) })
	}
}

// newMarkedClass returns a folder whose tables already have rows from another folder and from another list.
func newMarkedClass(t *testing.T, seed uint64) *markedClass {
	c := &markedClass{T: t, random: rand.New(rand.NewPCG(seed, 0)), dir: t.TempDir(), unreadable: []string{"elsewhere.pdf"}}
	for i, name := range []string{"Ann", "Ben", "Cy"} {
		c.pupils = append(c.pupils, &pupil{typed: name, name: name, number: uint64(i + 1)})
	}
	markFile(t, t.TempDir(), "ann.txt", oneAnswer(t, "Ann", 9, true), "--csv", filepath.Join(c.dir, "tuesday.csv"))
	c.otherList = testfile.Table(t, c.dir, "grades.csv")
	markFile(t, t.TempDir(), c.unreadable[0], "%PDF", "--csv", filepath.Join(c.dir, "marks.csv"))
	return c
}

// step changes the folder or a table. It marks new files, so that the books are true whichever place is marked next.
func (c *markedClass) step() {
	p := c.pupils[c.random.IntN(len(c.pupils))]
	actions := []func(*pupil){c.handIn, c.replaceUnreadable}
	if len(p.handedIn) > 0 {
		actions = append(actions, c.handIn, c.handIn, c.moveFile, c.correct, c.rename, c.rename, c.handInAsAlias, c.remove, c.editGrade)
	}
	actions[c.random.IntN(len(actions))](p)
}

// drawPlace returns the folder, or one of the hand-ins in it.
func (c *markedClass) drawPlace() string {
	files := must(fs.Glob(os.DirFS(c.dir), "*.txt"))
	if len(files) > 0 && c.random.IntN(3) == 0 {
		return filepath.Join(c.dir, files[c.random.IntN(len(files))])
	}
	return c.dir
}

func (c *markedClass) drawPath(p *pupil) string {
	return filepath.Join(c.dir, p.typed+[]string{".txt", ".txt", "-again.txt"}[c.random.IntN(3)])
}

func (c *markedClass) handIn(p *pupil) {
	path, v := c.drawPath(p), drawVersion(c.random, p.typed)
	c.Log("save", path, v)
	testfile.Write(c.T, path, v.file(c.T, p.typed, p.number))
	p.handedIn = append(p.handedIn, v)
	c.check([]string{path, c.dir}[c.random.IntN(2)])
}

// handInAsAlias saves work that is not ahead of the student's other work, under a name that is new to marks.csv.
func (c *markedClass) handInAsAlias(p *pupil) {
	alias := p.typed + "K"
	if p.hasAlias || p.name == alias {
		return
	}
	p.hasAlias, p.alias = true, alias
	c.Log("save", p.aliasFile())
	markFile(c.T, c.dir, p.aliasFile(), version{answers: []bool{true}}.file(c.T, p.alias, p.number))
}

// moveFile renames or deletes one of the student's files, if it exists. Her marks must stay.
func (c *markedClass) moveFile(p *pupil) {
	from, to := c.drawPath(p), c.drawPath(p)
	if from == to {
		c.Log("delete", from, os.Remove(from))
	} else {
		c.Log("move", from, to, os.Rename(from, to))
	}
}

// replaceUnreadable saves a file without work, or deletes it again.
func (c *markedClass) replaceUnreadable(p *pupil) {
	name := "-" + p.typed + ".pdf" // the table writes an apostrophe before it
	if i := slices.Index(c.unreadable, "'"+name); i >= 0 {
		c.Log("delete", name, os.Remove(filepath.Join(c.dir, name)))
		c.unreadable = slices.Delete(c.unreadable, i, i+1)
		return
	}
	c.Log("save", name)
	markFile(c.T, c.dir, name, "%PDF")
	c.unreadable = append(c.unreadable, "'"+name)
}

// drawVersion returns earlier or further work of a student. Sometimes she has answered the questions again.
func drawVersion(random *rand.Rand, name string) version {
	v := version{isSafe: random.IntN(2) == 0}
	answersAgain := random.IntN(5) == 0
	for i := range []int{1, 3, 6, 8, 8}[random.IntN(5)] {
		right := (i+int(name[0]))%3 > 0
		if answersAgain {
			right = random.IntN(2) == 0
		}
		v.answers = append(v.answers, right)
	}
	return v
}

// editTable lets the teacher edit each row of a table. She deletes the rows that she has emptied.
func (c *markedClass) editTable(name string, edit func(tableRow)) {
	rows := testfile.Table(c.T, c.dir, name)
	for _, r := range rows {
		edit(r)
	}
	saveRows(c.T, c.dir, name, slices.DeleteFunc(rows, func(r tableRow) bool { return len(r) == 0 }))
}

// saveRows replaces the rows of a table. It adds the columns with the given titles, if the table lacks them.
func saveRows(t *testing.T, dir, name string, rows []tableRow, added ...string) {
	header, _, _ := strings.Cut(testfile.Text(t, dir, name), "\n")
	titles := strings.Split(header, ",")
	for _, title := range added {
		if !slices.Contains(titles, title) {
			titles = append(titles, title)
		}
	}
	records := [][]string{titles}
	for _, r := range rows {
		var cells []string
		for _, title := range titles {
			cells = append(cells, r[title])
		}
		records = append(records, cells)
	}
	var text strings.Builder
	if err := csv.NewWriter(&text).WriteAll(records); err != nil {
		t.Fatal(err)
	}
	saveIn(t, dir, name, text.String())
}

// rowsOf returns the student's rows in marks.csv, without that of her alias.
func (c *markedClass) rowsOf(p *pupil) []tableRow {
	rows := testfile.Table(c.T, c.dir, "marks.csv")
	return slices.DeleteFunc(rows, func(r tableRow) bool { return !p.owns(r) || r["file"] == p.aliasFile() })
}

// correct turns a student's first closing answer in marks.csv, or accepts her depth.
func (c *markedClass) correct(p *pupil) {
	c.Log("correct", p.typed)
	c.editTable("marks.csv", func(r tableRow) {
		switch {
		case !p.owns(r) || r["file"] == p.aliasFile() || c.random.IntN(3) == 0:
		case r["exercise"] == "safe":
			r["result"] = "solved"
		default:
			r["closing answer 1"] = map[string]string{"0": "1", "1": "0"}[r["closing answer 1"]]
		}
	})
	p.corrected = true
	want := marksInList(c.rowsOf(p))
	c.check(c.drawPlace())
	if got := marksInList(c.rowsOf(p)); got.right != want.right || got.solvesSafe != want.solvesSafe {
		c.Fatalf("%s was corrected to %+v, and has %+v", p.typed, want, got)
	}
}

// rename corrects the student's name in one of her rows, in those with an earlier correction, and in that of her alias.
func (c *markedClass) rename(p *pupil) {
	rows := c.rowsOf(p)
	chosen := rows[c.random.IntN(len(rows))]["exercise"]
	names := []string{"Á" + p.typed, p.typed + "K", p.typed}
	if chosen == "lesson" {
		names = append(names, strings.ToUpper(p.typed))
	}
	p.name, p.alias = names[c.random.IntN(len(names))], ""
	c.Log("rename", p.typed, "to", p.name, "in the row", chosen)
	c.editTable("marks.csv", func(r tableRow) {
		if p.owns(r) && (r["exercise"] == chosen || r[studentTitle] != p.typed || r["file"] == p.aliasFile()) {
			r[studentTitle] = p.name
		}
	})
}

// remove deletes a student's files, and her rows in marks.csv.
func (c *markedClass) remove(p *pupil) {
	c.Log("remove", p.typed)
	for _, name := range must(fs.Glob(os.DirFS(c.dir), p.typed+"*.txt")) {
		if err := os.Remove(filepath.Join(c.dir, name)); err != nil {
			c.Fatal(err)
		}
	}
	c.editTable("marks.csv", func(r tableRow) {
		if p.owns(r) {
			clear(r)
		}
	})
	*p = pupil{typed: p.typed, name: p.typed, number: p.number, gradeEdited: p.gradeEdited}
}

// editGrade writes a remark into the student's row in grades.csv.
func (c *markedClass) editGrade(p *pupil) {
	c.editTable("grades.csv", func(r tableRow) {
		if r[studentTitle] == p.name && r["from the list"] == "marks.csv" && !p.gradeEdited {
			p.gradeEdited = true
			r["note"] = "oral exam of " + p.typed
			c.remarks = append(c.remarks, r["note"])
			c.Log("write", r["note"])
		}
	})
}

// check marks a place, and compares the outputs with each other and with the books.
func (c *markedClass) check(place string) {
	c.Log("mark", place)
	result := cmdtest.Run(c.T, "lab", "mark", place)
	if files := must(fs.Glob(os.DirFS(c.dir), "*.[tp][xd][tf]")); len(files) == 0 {
		result.Expect(c.T, cmdutil.ExitUsage, "contains no files")
		c.handIn(c.pupils[0])
		return
	}
	result.Expect(c.T, cmdutil.ExitOK, fmt.Sprintf(" %d unreadable", len(c.unreadable)))
	list := c.checkList()
	c.compare("the terminal", marksInTerminal(result.Out), list)
	c.compare("class.html", marksInPage(testfile.Text(c.T, c.dir, "class.html")), list)
	c.checkGrades(list)
	if c.Failed() {
		c.FailNow()
	}
}

func (c *markedClass) compare(output string, shown, list map[string]shownMarks) {
	if !maps.Equal(shown, list) {
		c.Errorf("%s has %+v, and marks.csv has %+v", output, shown, list)
	}
}

// checkList compares marks.csv with the books, and returns its marks by the names that the outputs must show.
func (c *markedClass) checkList() map[string]shownMarks {
	list := map[string]shownMarks{}
	for _, p := range c.pupils {
		if len(p.handedIn) == 0 {
			continue
		}
		got := marksInList(c.rowsOf(p))
		solvesSafe := slices.ContainsFunc(p.handedIn, version.solvesSafe)
		contradict := slices.ContainsFunc(p.handedIn, func(v version) bool { return slices.ContainsFunc(p.handedIn, v.contradicts) })
		if !p.corrected && (got.chapters == "" || got.solvesSafe != solvesSafe || got.hasOtherAnswers != contradict) {
			c.Errorf("%s has %+v after the hand-ins %v", p.typed, got, p.handedIn)
		}
		list[p.name] = got
		if p.alias != "" {
			list[p.alias] = shownMarks{right: "1", chapters: "0"}
		}
	}
	for _, name := range c.unreadable {
		wantIn(c.T, c.dir, "marks.csv", name)
	}
	return list
}

// checkGrades checks that grades.csv has the rows of the other list, the edited rows, and otherwise only those of list.
func (c *markedClass) checkGrades(list map[string]shownMarks) {
	rows := testfile.Table(c.T, c.dir, "grades.csv")
	if !maps.Equal(rows[0], c.otherList[0]) {
		c.Errorf("the row from the other list has become %v", rows[0])
	}
	wantIn(c.T, c.dir, "grades.csv", c.remarks...)
	shown := marksInGrades(slices.DeleteFunc(rows[1:], func(r tableRow) bool { return slices.Contains(c.remarks, r["note"]) }))
	for _, p := range c.pupils {
		for _, name := range []string{p.name, p.alias} {
			if _, found := shown[name]; p.gradeEdited && !found { // the edited row stands for her
				delete(list, name)
			}
		}
	}
	c.compare("grades.csv", shown, list)
}

func TestLabMarkShowsWorkThatOnlySavedMarksHave(t *testing.T) {
	dir := t.TempDir()
	full := version{answers: slices.Repeat([]bool{true}, 8), isSafe: true}
	markFile(t, dir, "ann.txt", full.file(t, "Ann", 1)).ExpectAbsent(t, "only in")
	if text := classText(t, dir); strings.Contains(text, "†") {
		t.Error(text)
	}
	markFile(t, dir, "ann.txt", version{answers: full.answers}.file(t, "Ann", 1)).Expect(t, cmdutil.ExitOK, "only in marks.csv")
	if text := classText(t, dir); !strings.Contains(text, "– ✓ † –") || !strings.Contains(text, "† only in the saved marks") {
		t.Error(text)
	}
}

func TestLabMarkNotesAnswersAgainInEitherOrder(t *testing.T) {
	first, again := oneAnswer(t, "Ann", 1, false), oneAnswer(t, "Ann", 1, true)
	for note, files := range map[string][]string{
		"an earlier hand-in counts, but ann.txt has other closing answers": {first, again, again},
		"ann.txt counts, but an earlier hand-in has other closing answers": {again, first, first},
	} {
		dir := t.TempDir()
		markFile(t, dir, "ann.txt", files[0])
		for _, file := range files[1:] {
			markFile(t, dir, "ann.txt", file).Expect(t, cmdutil.ExitOK, "Ann      0 of 8", note)
			wantIn(t, dir, "grades.csv", "\nAnn,0,1,1,", note)
			wantIn(t, dir, "class.html", note)
		}
	}
}

func TestLabMarkReportsUncheckableFileBesideEarlierMark(t *testing.T) {
	dir := t.TempDir()
	markFile(t, dir, "ann.txt", oneAnswer(t, "Ann", 1, true))
	markFile(t, dir, "ann.txt", handIn(t, lesson.Work{Format: 2, Version: "9.0.0", Name: "Ann", Student: 1})).
		Expect(t, cmdutil.ExitOK, "Ann      1 of 8", `the earlier mark counts, but ann.txt now gets "cannot be checked" for lesson`, "9.0.0")
}

func TestLabMarkShowsLessonThatTeacherHasAdded(t *testing.T) {
	dir := t.TempDir()
	markFile(t, dir, "ann.txt", oneAnswer(t, "Ann", 1, true))
	saveIn(t, dir, "marks.csv", testfile.Text(t, dir, "marks.csv")+"Abe,lesson,0,solved,oral exam,,8,1,1\n")
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, "NOTES\nAbe      2 of 8")
	if text := classText(t, dir); !strings.Contains(text, "1 file was handed in, and 2 students were marked") {
		t.Error(text)
	}
}

func TestLabMarkSortsNamesAlphabetically(t *testing.T) {
	dir, names := t.TempDir(), []string{"ada", "Álvaro", "Łukasz", "Øystein", "Zoltan"}
	for i, name := range names {
		saveIn(t, dir, fmt.Sprint(9-i, ".txt"), oneAnswer(t, name, uint64(i), true))
	}
	out := cmdtest.Run(t, "lab", "mark", dir).Out
	inOrder := regexp.MustCompile("(?s)" + strings.Join(names, ".*"))
	for _, text := range []string{out, classText(t, dir), testfile.Text(t, dir, "marks.csv"), testfile.Text(t, dir, "grades.csv")} {
		if !inOrder.MatchString(text) {
			t.Errorf("the names are not in order:\n%s", text)
		}
	}
}

func TestLabMarkShowsCorrectedResultWithoutReason(t *testing.T) {
	dir := t.TempDir()
	markFile(t, dir, "ann.txt", version{answers: slices.Repeat([]bool{true}, 8), isSafe: true}.file(t, "Ann", 1))
	result := "solved"
	for _, corrected := range []struct{ result, note string }{{"not solved", "; safe: not solved\n"}, {"excused", "; safe excused\n"}} {
		replaceIn(t, dir, "marks.csv", ","+result+",,", ","+corrected.result+",,")
		cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, corrected.note)
		result = corrected.result
	}
}
