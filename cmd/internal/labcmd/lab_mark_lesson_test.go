package labcmd

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/class/exercise"
	"cairn/lab/class/handmine"
	"cairn/lab/class/lesson"
	"cairn/lab/class/marks"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var classFolder = flag.String("class", "", "keep the scripted class and its class.html in this empty `folder`")

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// scripted returns the work of the n-th student of a class, as the page saves it. Every fifth student stops before the
// last two chapters, with a depth that is too small. Every fourth closing answer is wrong.
func scripted(n int) *lesson.Work {
	number := uint64(1000 + 7*n)
	w := &lesson.Work{
		Format: lesson.Format, Version: cmdtest.Version, Name: fmt.Sprintf("Sample %02d", n),
		Student: number, Chapters: map[string]lesson.Progress{},
	}
	depths := lesson.Depths{Answer: lesson.SafeDepth(number)}
	chapters := lesson.Chapters
	if n%5 == 4 {
		chapters, depths.Answer = chapters[:6], 3
	}
	bet := []int{2, 3, 1, 2, 6, 3, 1}[n%7]
	depths.Tried = slices.Compact([]int{bet, depths.Answer})
	var attacks lesson.Attempts
	for won := false; !won; won = attacks.Attempts[len(attacks.Attempts)-1].Won {
		attacks.Attempts = append(attacks.Attempts, must(lesson.Attack(lesson.Undo, number, len(attacks.Attempts)+1)))
	}
	found := must(new(handmine.Search).State(handmine.SearchRequest{Seed: number, Amount: 5, Tries: 9999}))
	data := map[*lesson.Chapter]any{
		lesson.Mine: lesson.Searches{Found: &lesson.Search{Amount: 5, Tries: found.Block.Nonce}},
		lesson.Undo: attacks, lesson.Deep: depths,
	}
	for i, c := range chapters {
		choice := (n + i*n/4) % len(c.Choices)
		if c == lesson.Deep {
			choice = bet - 1
		}
		closing := c.ProblemOf(number).Answer
		if (n+i)%4 == 0 {
			closing = (closing + 1) % len(c.Closing.Choices)
		}
		w.Chapters[c.Name] = lesson.Progress{FirstBet: &choice, Closing: &closing, Done: true, Data: must(json.Marshal(data[c]))}
	}
	return w
}

// handIn returns the file that the page saves.
func handIn(t *testing.T, w any) string {
	t.Helper()
	return "Cairn: the lesson\n\n" + pack(t, map[string]any{"lesson": w}) + "\n"
}

// classText returns the words of class.html, without markup.
func classText(t *testing.T, folder string) string {
	t.Helper()
	text := regexp.MustCompile(`<[^>]*>`).ReplaceAllString(testfile.Text(t, folder, "class.html"), " ")
	return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
}

func TestLabMarkDrawsClassOfScriptedStudents(t *testing.T) {
	if testing.Short() {
		t.Skip("repeats the runs of 30 students")
	}
	dir, students := cmp.Or(*classFolder, t.TempDir()), 30
	var archive []string
	early, attacks, wins := 0, 0, 0
	for n := range students {
		w := scripted(n)
		if *w.Chapters["deep"].FirstBet+1 < lesson.SafeDepth(w.Student) {
			early++
		}
		for _, depth := range testproc.Decode[lesson.Depths](t, string(w.Chapters["deep"].Data)).Tried {
			attacks, wins = attacks+100, wins+must(lesson.Races(w.Student, depth)).Wins
		}
		name := fmt.Sprintf("cairn-sample-%02d.txt", n)
		if n%2 == 0 {
			saveIn(t, dir, name, handIn(t, w))
		} else {
			archive = append(archive, name, handIn(t, w))
		}
		if n == 3 {
			w.Name = "Sample 03b"
			saveIn(t, dir, "copied.txt", handIn(t, w))
		}
	}
	saveIn(t, dir, "all.zip", zipOf(t, archive...))
	saveIn(t, dir, "link.txt", linkTo(t, traitor(t, "sample 01", "ORDER3"), nil))

	stopped := students / 5
	summary := fmt.Sprintf("%d solved, %d not solved, 0 tampered with, 0 unreadable; 6 rows share", 3*(students+1)+1-2*stopped, 2*stopped)
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, summary)
	text := strings.ReplaceAll(classText(t, dir), ",", "")
	for _, want := range []string{
		fmt.Sprintf("%d of %d would have handed over the goods too early", early, students),
		fmt.Sprintf("%d files were handed in and %d students were marked. 2 rows need a look", students+2, students+1),
		fmt.Sprintf("%d of %d attacks won", wins, attacks),
		"6 of 8 ✓ 8 of 8", "% of the closing answers",
		"✓ 6 deep bet 3 – ✓ Sample 02", // the link is in the row of its student
		"✕ 3 deep bet 6 not met: against 18 % of the hash rate the smallest safe depth is 7 not 3",
		"the same work are in all.zip/cairn-sample-03.txt and copied.txt",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("class.html lacks %q:\n%s", want, text[strings.Index(text, "Hide names"):])
		}
	}
}

func TestLabMarkRepeatsLessonInsteadOfTrustingIt(t *testing.T) {
	testenv.SkipIfShort(t)
	dir, w := t.TempDir(), scripted(0)
	lost := 1
	for must(lesson.Attack(lesson.Six, w.Student, lost)).Won {
		lost++
	}
	claimed := lesson.Attempts{Attempts: append(make([]lesson.Outcome, lost-1), lesson.Outcome{Won: true})}
	w.Name = `<script>alert("x")</script>`
	w.Chapters["six"] = lesson.Progress{Done: true, Data: must(json.Marshal(claimed))}
	w.Chapters["mine"] = lesson.Progress{Done: true, FirstBet: new(99), Data: []byte(`{"found":{"amount":5,"tries":7}}`)}
	w.Chapters["undo"] = lesson.Progress{Done: true}
	w.Exercises = map[string]json.RawMessage{"traitor": must(json.Marshal(traitor(t, "#1", "ORDER3")))}
	saveIn(t, dir, "edited.txt", handIn(t, w))
	saveIn(t, dir, "newer.txt", handIn(t, map[string]any{"format": 2, "version": "9.0.0", "name": "New", "chapters": 8}))
	saveIn(t, dir, "odd.txt", handIn(t, "text"))

	rows := cmdtest.Decode[[]marks.Row](t, cmdtest.Run(t, "lab", "mark", dir, "--json"))
	var got []string
	for _, r := range rows {
		got = append(got, fmt.Sprintf("%s %s: %s", r.File, r.Exercise, r.Result))
	}
	want := fmt.Sprintf("odd.txt : %s; edited.txt lesson: %[2]s; edited.txt safe: solved; edited.txt traitor: "+
		"%s; edited.txt undo-6: %[2]s; newer.txt lesson: %[2]s", exercise.Unreadable, exercise.Uncheckable, exercise.Tampered)
	if strings.Join(got, "; ") != want || rows[1].Progress.Finished != 6 {
		t.Errorf("got %q\nwant %s", got, want)
	}
	if strings.Contains(testfile.Text(t, dir, "class.html"), w.Name) || !strings.Contains(classText(t, dir), w.Name) {
		t.Error("the name is not shown as text")
	}

	// The second run does not read class.html as a submission, and a file can be marked alone.
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, "1 unreadable")
	if err := os.Remove(filepath.Join(dir, "class.html")); err != nil {
		t.Fatal(err)
	}
	cmdtest.Run(t, "lab", "mark", filepath.Join(dir, "newer.txt")).Expect(t, cmdutil.ExitOK, "mark it with cairn 9.0.0")
	if text := classText(t, dir); !strings.Contains(text, "3 files were handed in") {
		t.Error(text)
	}
}

func TestLabMarkCountsFurthestHandInOfEachStudent(t *testing.T) {
	if testing.Short() {
		t.Skip("repeats the runs of a lesson seven times")
	}
	dir, first, second := t.TempDir(), scripted(0), scripted(0)
	delete(first.Chapters, "traitors")
	second.Name = "SAMPLE  00"
	saveIn(t, dir, "monday.txt", handIn(t, first))
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, "chapters left: 8")
	saveIn(t, dir, "friday.txt", handIn(t, second))
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, "3 solved, 0 not solved, 0 tampered with, 0 unreadable; 1 file is replaced")
	if list := testfile.Text(t, dir, "marks.csv"); strings.Count(list, "friday.txt") != 3 || strings.Count(list, "\n") != 4 {
		t.Errorf("the list does not have three rows of the second file:\n%s", list)
	}
	wantIn(t, dir, "grades.csv", "\ufeffstudent,closing questions right,closing questions answered,chapters finished,question 1,question 2,"+
		"question 3,question 4,question 5,question 6,question 7,question 8,undo-2,safe,heal,traitor,undo-6,note,",
		"\nSAMPLE 00,6,8,8,0,1,1,1,0,1,1,1,1,1,,,,,")

	// Earlier work does not count, also if it is marked alone.
	cmdtest.Run(t, "lab", "mark", filepath.Join(dir, "monday.txt")).Expect(t, cmdutil.ExitOK, "6 of 8", "only in marks.csv: lesson")
	wantIn(t, dir, "grades.csv", "00,6,8,8,")

	// A second try at a closing question does not count.
	mine := second.Chapters["mine"]
	*mine.Closing = lesson.Mine.ProblemOf(second.Student).Answer
	saveIn(t, dir, "saturday.txt", handIn(t, second))
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, "2 files are replaced")
	if got := testfile.Text(t, dir, "grades.csv"); !strings.Contains(got, "00,6,8,8,") ||
		!strings.Contains(got, "saturday.txt has other closing") {
		t.Error(got)
	}
}

func wantIn(t *testing.T, dir, name string, texts ...string) {
	t.Helper()
	for _, want := range texts {
		if got := testfile.Text(t, dir, name); !strings.Contains(got, want) {
			t.Errorf("%s lacks %q:\n%s", name, want, got)
		}
	}
}

func replaceIn(t *testing.T, dir, name, old, with string) {
	t.Helper()
	wantIn(t, dir, name, old)
	saveIn(t, dir, name, strings.Replace(testfile.Text(t, dir, name), old, with, 1))
}

// oneAnswer returns the file of a student who has finished chapter 3, and answered its closing question.
func oneAnswer(t *testing.T, name string, number uint64, right bool) string {
	answer := lesson.Split.ProblemOf(number).Answer
	if !right {
		answer = (answer + 1) % len(lesson.Split.Closing.Choices)
	}
	chapters := map[string]lesson.Progress{lesson.Split.Name: {Done: true, Closing: &answer}}
	return handIn(t, lesson.Work{Format: 1, Name: name, Student: number, Chapters: chapters})
}

func markFile(t *testing.T, dir, name, content string, flags ...string) cmdtest.Result {
	t.Helper()
	saveIn(t, dir, name, content)
	r := cmdtest.Run(t, append([]string{"lab", "mark", filepath.Join(dir, name)}, flags...)...)
	r.Expect(t, cmdutil.ExitOK)
	return r
}

func TestLabMarkTreatsOverwrittenFileAsSecondHandIn(t *testing.T) {
	const kept, note = "keeps your changes or an earlier mark", "ann.txt counts, but an earlier hand-in has other closing answers"
	dir := t.TempDir()
	markFile(t, dir, "ann.txt", oneAnswer(t, "Ann", 1, false))
	for _, second := range []string{handIn(t, lesson.Work{Format: 1, Name: "Ann", Student: 1}), oneAnswer(t, "Ann", 1, true)} {
		markFile(t, dir, "ann.txt", second).Expect(t, cmdutil.ExitOK, kept)
		wantIn(t, dir, "grades.csv", "\nAnn,0,1,1,")
	}

	// Further work counts, but its turned answer gets a note, which stays.
	further := lesson.Work{Format: 1, Name: "Ann", Student: 1, Chapters: map[string]lesson.Progress{}}
	for _, c := range []*lesson.Chapter{lesson.Split, lesson.Undo} {
		further.Chapters[c.Name] = lesson.Progress{Done: true, Closing: new(c.ProblemOf(1).Answer)}
	}
	for range 2 {
		markFile(t, dir, "ann.txt", handIn(t, further)).ExpectAbsent(t, kept)
		wantIn(t, dir, "grades.csv", "\nAnn,2,2,", note)
	}
}

func TestLabMarkLosesNothingToLateFilesAndOtherClasses(t *testing.T) {
	dir := t.TempDir()
	class := zipOf(t, "a.txt", oneAnswer(t, "=1+1", 1, true), "b.txt", oneAnswer(t, "Bo", 2, false), "c.txt", oneAnswer(t, "Cy", 3, false),
		"d.txt", oneAnswer(t, "Di", 4, true), "e.txt", "no link")
	markFile(t, dir, "class.zip", class).Expect(t, cmdutil.ExitOK, "0 of 8", "1 of 8")
	replaceIn(t, dir, "grades.csv", "Bo,0,", "Bo,5,")
	replaceIn(t, dir, "marks.csv", "c.txt,1,,,0,,", "c.txt,1,,,1,half,")
	replaceIn(t, dir, "marks.csv", "Di,", "Diana,")
	markFile(t, dir, "late.txt", oneAnswer(t, "Copier", 1, true))
	markFile(t, dir, "tuesday.zip", zipOf(t, "b.txt", oneAnswer(t, "Bo", 9, true)), "--csv", filepath.Join(dir, "tuesday.csv"))
	for range 2 {
		wantIn(t, dir, "marks.csv", "no link", "Diana,")
		wantIn(t, dir, "grades.csv", "\n'=1+1,1,1,1,", "\nBo,5,", "\nCy,1,1,1,", `closing answer 4 is ""half""`, "\nDiana,1,", "\nCopier,1,",
			"\nBo,1,1,1,", "the same work are in class.zip/a.txt and late.txt")
		if grades := testfile.Text(t, dir, "grades.csv"); strings.Count(grades, "\n") != 7 {
			t.Errorf("want six students:\n%s", grades)
		}
		markFile(t, dir, "class.zip", class)
	}
	saveIn(t, dir, "marks.csv", "")
	markFile(t, dir, "later.txt", oneAnswer(t, "Eve", 5, true))
	wantIn(t, dir, "grades.csv", "\nBo,5,", "\nBo,1,1,1,", "\nEve,1,1,1,")
	if grades := testfile.Text(t, dir, "grades.csv"); strings.Count(grades, "\n") != 4 {
		t.Errorf("want only the edited row, that of the other list and the new one:\n%s", grades)
	}
}

func TestLabMarkKnowsStudentsByTheirAccounts(t *testing.T) {
	dir := t.TempDir()
	markFile(t, dir, "class.zip", zipOf(t,
		"pérezlucía_4412_903_a.txt", oneAnswer(t, "Lucia", 1, true), "pérezlucía_LATE_4412_904_b.txt", oneAnswer(t, "Lucía Pérez", 1, true),
		"Omar Diaz_7_assignsubmission_file/a.txt", oneAnswer(t, "yo", 2, true),
		"Li Wu_8_assignsubmission_file_a.txt", oneAnswer(t, "yo", 3, true),
	))
	wantIn(t, dir, "grades.csv", ",,pérezlucía_4412,", ",,Omar Diaz_7,", ",,Li Wu_8,") // without notes
	if grades := testfile.Text(t, dir, "grades.csv"); strings.Count(grades, "\n") != 4 {
		t.Errorf("want three students:\n%s", grades)
	}
}

// The list of 0.5.0 has no closing answers, and its table of grades no fingerprints.
func TestLabMarkKeepsTablesOfEarlierVersion(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"marks.csv", "grades.csv"} {
		saveIn(t, dir, name, testfile.Text(t, "testdata", "marked-0.5.0", name))
	}
	replaceIn(t, dir, "grades.csv", "Bo,0,", "Bo,5,")
	replaceIn(t, dir, "marks.csv", "Ana,lesson,0,not solved", "Ana,lesson,0,solved")
	markFile(t, dir, "late.txt", oneAnswer(t, "Late", 3, true))
	for range 2 {
		wantIn(t, dir, "grades.csv", "\nAna,1,1,1,", "\nBo,5,1,1,", "\nLate,1,1,1,")
		if grades := testfile.Text(t, dir, "grades.csv"); strings.Count(grades, "\n") != 4 {
			t.Errorf("want three students:\n%s", grades)
		}
		markFile(t, dir, "class.zip", zipOf(t, "a.txt", oneAnswer(t, "Ana", 1, true), "b.txt", oneAnswer(t, "Bo", 2, false)))
	}
	wantIn(t, dir, "marks.csv", "Ana,lesson,0,solved", ",1,,,1,,,,,,,,#1\n")
}

func TestLabMarkCountsFurthestVersionOfWorkInStatistics(t *testing.T) {
	for _, names := range [][2]string{{"Ben", "Ben Okafor"}, {"Ben Okafor", "Ben"}} {
		dir := t.TempDir()
		saveIn(t, dir, "early.txt", handIn(t, lesson.Work{Format: 1, Name: names[0], Student: 1}))
		saveIn(t, dir, "late.txt", oneAnswer(t, names[1], 1, true))
		cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK)
		if text := classText(t, dir); !strings.Contains(text, "closing answer 1 of 1") {
			t.Errorf("the answer of %s is not counted:\n%s", names[1], text[strings.Index(text, "Hide names"):])
		}
	}
}

func TestLabMarkCreatesFolderOfList(t *testing.T) {
	dir := t.TempDir()
	markFile(t, dir, "a.txt", oneAnswer(t, "Ana", 1, true), "--csv", filepath.Join(dir, "class1", "monday.csv"))
	wantIn(t, filepath.Join(dir, "class1"), "grades.csv", "\nAna,1,1,1,")
}
