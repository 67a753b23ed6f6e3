package labcmd

import (
	"encoding/csv"
	"encoding/json"
	"flag"
	"fmt"
	"html"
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

var markSeeds = flag.String("mark-seeds", "1..3", "the `seeds` of TestLabMarkOutputsAgreeAfterEveryStep")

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
	for _, m := range regexp.MustCompile(`(?m)^(\w+) +(\d) of 8 +(\d) of 8 *(safe(?: |$))?(.*)`).FindAllStringSubmatch(out, -1) {
		shown[m[1]] = shownMarks{m[2], m[3], m[4] != "", strings.Contains(m[5], otherAnswersNote)}
	}
	return shown
}

func marksInPage(page string) map[string]shownMarks {
	shown := map[string]shownMarks{}
	row := regexp.MustCompile(`(?s)<bdi[^>]*>(\w+)<.*?<b>(\d)</b> of 8.*?(\d) of 8(.*?)</tbody>`)
	for _, m := range row.FindAllStringSubmatch(html.UnescapeString(page), -1) {
		safe := strings.Split(m[4], "<td")[2] // after the rest of the lesson's cell, and that of undo-2
		shown[m[1]] = shownMarks{m[2], m[3], strings.Contains(safe, "✓"), strings.Contains(m[4], otherAnswersNote)}
	}
	return shown
}

func marksInGrades(rows []map[string]string) map[string]shownMarks {
	shown := map[string]shownMarks{}
	for _, r := range rows {
		shown[r["\ufeffstudent"]] = shownMarks{
			r["closing questions right"], r["chapters finished"], r["safe"] == "1", strings.Contains(r["note"], otherAnswersNote),
		}
	}
	return shown
}

func marksInList(rows []map[string]string) map[string]shownMarks {
	shown := map[string]shownMarks{}
	for _, r := range rows {
		m := shown[r["\ufeffstudent"]]
		if r["exercise"] == "safe" {
			m.solvesSafe = r["result"] == "solved"
		} else {
			right := 0
			for i := range lesson.Chapters {
				right += strings.Count(r[fmt.Sprint("closing answer ", i+1)], "1")
			}
			m.right, m.chapters, m.hasOtherAnswers = fmt.Sprint(right), r["chapters finished"], r["other answers in"] != ""
		}
		shown[r["\ufeffstudent"]] = m
	}
	return shown
}

// markedClass is a teacher's folder, and the test's own books on it.
type markedClass struct {
	*testing.T
	random    *rand.Rand
	dir       string
	handedIn  map[string][]version // by student
	corrected map[string]bool      // the students whose rows the teacher has edited
}

// After each hand-in, overwritten or deleted file, and correction, all four outputs must show the same marks.
func TestLabMarkOutputsAgreeAfterEveryStep(t *testing.T) {
	first, last, err := cmdutil.SeedRange(*markSeeds)
	if err != nil {
		t.Fatal(err)
	}
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			c := &markedClass{t, rand.New(rand.NewPCG(seed, 0)), t.TempDir(), map[string][]version{}, map[string]bool{}}
			for range 30 {
				c.check(c.step())
			}
		})
	}
}

// step changes the folder, and returns the file or folder to mark.
func (c *markedClass) step() (place string) {
	number := c.random.IntN(4)
	name := []string{"Ann", "Ben", "Cy", "Di"}[number]
	path := filepath.Join(c.dir, name+[]string{".txt", ".txt", "-again.txt"}[c.random.IntN(3)])
	others := slices.DeleteFunc(must(filepath.Glob(filepath.Join(c.dir, "*.txt"))), func(p string) bool { return p == path })
	switch action := c.random.IntN(8); {
	case action == 0 && len(c.handedIn[name]) > 0:
		c.correct(name)
		return c.dir
	case action == 1 && len(others) > 0:
		c.Log("delete", path, os.Remove(path))
		return c.dir
	}
	v := c.drawVersion(name)
	c.Log("save", path, v)
	testfile.Write(c.T, path, v.file(c.T, name, uint64(number+1)))
	c.handedIn[name] = append(c.handedIn[name], v)
	if c.random.IntN(3) == 0 {
		return path
	}
	return c.dir
}

// drawVersion returns earlier or further work of a student. Sometimes she has answered the questions again.
func (c *markedClass) drawVersion(name string) version {
	v := version{isSafe: c.random.IntN(2) == 0}
	answersAgain := c.random.IntN(5) == 0
	for i := range []int{1, 3, 6, 8, 8}[c.random.IntN(5)] {
		right := (i+int(name[0]))%3 > 0
		if answersAgain {
			right = c.random.IntN(2) == 0
		}
		v.answers = append(v.answers, right)
	}
	return v
}

// correct turns a student's first closing answer in marks.csv, or accepts her depth.
func (c *markedClass) correct(name string) {
	rows := must(csv.NewReader(strings.NewReader(testfile.Text(c.T, c.dir, "marks.csv"))).ReadAll())
	answer := slices.Index(rows[0], "closing answer 1")
	for _, row := range rows {
		switch {
		case row[0] != name || c.random.IntN(3) == 0:
		case row[1] == "safe":
			row[3] = "solved"
		default:
			row[answer] = map[string]string{"0": "1", "1": "0"}[row[answer]]
		}
	}
	var text strings.Builder
	if err := csv.NewWriter(&text).WriteAll(rows); err != nil {
		c.Fatal(err)
	}
	c.Log("correct", name)
	saveIn(c.T, c.dir, "marks.csv", text.String())
	c.corrected[name] = true
	want := marksInList(testfile.Table(c.T, c.dir, "marks.csv"))[name]
	got := marksInTerminal(cmdtest.Run(c.T, "lab", "mark", c.dir).Out)[name]
	if got.right != want.right || got.solvesSafe != want.solvesSafe {
		c.Fatalf("%s was corrected to %+v, and has %+v", name, want, got)
	}
}

func (c *markedClass) check(place string) {
	c.Log("mark", place)
	result := cmdtest.Run(c.T, "lab", "mark", place)
	result.Expect(c.T, cmdutil.ExitOK)
	list := marksInList(testfile.Table(c.T, c.dir, "marks.csv"))
	for output, shown := range map[string]map[string]shownMarks{
		"the terminal": marksInTerminal(result.Out),
		"class.html":   marksInPage(testfile.Text(c.T, c.dir, "class.html")),
		"grades.csv":   marksInGrades(testfile.Table(c.T, c.dir, "grades.csv")),
	} {
		if fmt.Sprint(shown) != fmt.Sprint(list) {
			c.Errorf("%s has %+v, and marks.csv has %+v", output, shown, list)
		}
	}
	for name, versions := range c.handedIn {
		solvesSafe := slices.ContainsFunc(versions, version.solvesSafe)
		contradict := slices.ContainsFunc(versions, func(v version) bool { return slices.ContainsFunc(versions, v.contradicts) })
		if got := list[name]; !c.corrected[name] && (got.chapters == "" || got.solvesSafe != solvesSafe || got.hasOtherAnswers != contradict) {
			c.Errorf("%s has %+v after the hand-ins %v", name, got, versions)
		}
	}
	if c.Failed() {
		c.FailNow()
	}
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
