package marks

import (
	"fmt"
	"strings"
	"testing"

	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
	"cairn/lab/class/submission"
)

// folder contains the texts of a teacher's tables by their names.
type folder map[string]string

// mark merges results into a list, and the list into grades.csv.
func (f folder) mark(t *testing.T, name string, results ...Row) {
	t.Helper()
	list, err := List.parse(name, []byte(f[name]))
	if err != nil {
		t.Fatal(err)
	}
	grades, err := Grades.parse("grades.csv", []byte(f["grades.csv"]))
	if err != nil {
		t.Fatal(err)
	}
	for i := range results {
		results[i].Account = submission.Account(results[i].File)
	}
	students, _ := list.MergeRows(Arrange(results), Place{})
	grades.MergeGrades(list, students)
	f[name], f["grades.csv"] = string(list.csv()), string(grades.csv())
}

func (f folder) edit(t *testing.T, name, old, with string) {
	t.Helper()
	if !strings.Contains(f[name], old) {
		t.Fatalf("%s lacks %q:\n%s", name, old, f[name])
	}
	f[name] = strings.ReplaceAll(f[name], old, with)
}

// wantGrades checks that grades.csv has one row for each text, which begins with that text.
func (f folder) wantGrades(t *testing.T, want ...string) {
	t.Helper()
	rows := strings.Split(strings.TrimSpace(f["grades.csv"]), "\n")[1:]
	for i := range want {
		if len(rows) != len(want) || !strings.HasPrefix(rows[i], want[i]) {
			t.Fatalf("got\n%s\nwant\n%s", strings.Join(rows, "\n"), strings.Join(want, "\n"))
		}
	}
}

// lessonRows returns the rows of a student who has finished the first chapters, and answered their questions rightly.
// safe is the result of that exercise, or "".
func lessonRows(name string, number uint64, file string, chapters int, safe exercise.Outcome) []Row {
	w := &work{Work: lesson.Work{Name: name, Student: number}, file: file}
	p := &Progress{Finished: chapters, Closing: map[string]bool{}}
	var left []string
	for i, c := range lesson.Chapters {
		if i < chapters {
			p.Closing[c.Name] = true
		} else {
			left = append(left, fmt.Sprint(i+1))
		}
	}
	w.addRow(Row{Exercise: Lesson, Result: exercise.NotSolved, Why: "chapters left: " + strings.Join(left, ", "), Progress: p})
	if safe != "" {
		w.addRow(Row{Exercise: Safe, Try: 1, Result: safe})
	}
	return w.rows
}

// oldFolder returns the tables of 0.5.0 for some results, with the given rows in grades.csv.
func oldFolder(grades string, results ...Row) folder {
	list := strings.TrimSpace(header) + ",fingerprint\n"
	for _, r := range results {
		texts := []string{r.Student, r.Exercise, fmt.Sprint(r.Try), string(r.Result), r.Why, r.File}
		list += fmt.Sprintf("%s,%s,%s,%s,%q,%s,f%s-%s\n", texts[0], texts[1], texts[2], texts[3], r.Why, r.File, r.id, digest(texts...))
	}
	return folder{"marks.csv": list, "grades.csv": strings.Join(gradeTitles, ",") + "\n" + grades + "\n"}
}

// The cells of grades.csv between the name and the exercise safe.
const (
	noLesson    = ",,,,,,,,,,,,,"
	oneChapter  = ",1,1,1,1,,,,,,,,,"
	twoChapters = ",2,2,2,1,1,,,,,,,,"
)

func TestMergeGradesKeepsListsApart(t *testing.T) {
	f, healed := folder{}, row("Ana", exercise.Solved, "", "week2.txt")
	healed.Exercise = "heal"
	for range 2 {
		f.mark(t, "monday.csv", ana, bo)
		f.mark(t, "tuesday.csv", healed, row("Bo", exercise.Solved, "", "other.txt"))
		f.wantGrades(t, "Ana"+noLesson+"1,,,,,,monday", "Bo"+noLesson+"0,", "Ana"+noLesson+",1,,,,,tuesday", "Bo"+noLesson+"1,")
	}
}

func TestMergeGradesUpdatesUneditedRowsOfOldVersion(t *testing.T) {
	const path = "Di Wu_7_assignsubmission_file/a.txt"
	for _, lateFirst := range []bool{false, true} {
		first := append(lessonRows("Di", 4, path, 1, exercise.NotSolved), bo)
		f := oldFolder("Di"+oneChapter+"0,,,,\nBo"+noLesson+"0,,,,", first...)
		f.edit(t, "marks.csv", `not solved,"too deep: 4 is enough"`, "solved,oral exam")
		want := []string{"Di" + twoChapters + "1,,,,,Di Wu_7,marks.csv", "Bo" + noLesson + "1,"}
		if lateFirst {
			f.mark(t, "marks.csv", cy)
			f.wantGrades(t, "Di"+oneChapter+"0,", "Bo", "Cy")
			want = append(want, "Cy")
		}
		f.mark(t, "marks.csv", append(lessonRows("Di", 4, path, 2, exercise.Solved), bo)...)
		f.wantGrades(t, want...)
	}
}

func TestMergeGradesKeepsEditedRowsOfOldVersion(t *testing.T) {
	const path = "Di Wu_7_assignsubmission_file/a.txt"
	for _, edited := range []string{
		"Di,0,1,1,1,,,,,,,,,1,,,,", "Di,0,1,1,0,,,,,,,,,1,,,,", "Di,1,1,0,1,,,,,,,,,1,,,,",
		"Di" + oneChapter + "0,,,,", "Di" + oneChapter + "1,,,,ask her",
	} {
		f := oldFolder(edited, lessonRows("Di", 4, path, 1, exercise.Solved)...)
		f.mark(t, "marks.csv", cy)
		for range 2 {
			f.mark(t, "marks.csv", lessonRows("Di", 4, path, 2, exercise.Solved)...)
			f.wantGrades(t, edited+",Di Wu_7,marks.csv", "Cy")
		}
	}
}

func TestMergeGradesLeavesOldRowToItsOwnList(t *testing.T) {
	f := oldFolder("Bo"+noLesson+"0,,,,", bo)
	f.mark(t, "tuesday.csv", row("Bo", exercise.Solved, "", "other.txt"))
	f.mark(t, "marks.csv", bo)
	f.wantGrades(t, "Bo"+noLesson+"0,,,,,,marks.csv", "Bo"+noLesson+"1,,,,,,tuesday.csv")
}

func TestMergeRecognisesStudentWithCorrectedName(t *testing.T) {
	first := append(lessonRows("Di", 4, "1.zip/a.txt", 1, ""), ana)
	current, old := folder{}, oldFolder("", first...)
	current.mark(t, "marks.csv", first...)
	for _, f := range []folder{current, old} {
		f.edit(t, "marks.csv", "Di,", "Diana,")
		f.edit(t, "marks.csv", "Ana,", "Anna,")
		delete(f, "grades.csv")
		for _, archive := range []string{"2.zip", "3.zip"} {
			f.mark(t, "marks.csv", append(lessonRows("Di", 4, archive+"/a.txt", 1, exercise.Solved), row("Ana", ana.Result, "", archive))...)
			if got := f["grades.csv"]; strings.Count(got, "\n") != 3 || !strings.Contains(got, "Diana"+oneChapter+"1,,,,,") {
				t.Fatalf("want two students without notes:\n%s", got)
			}
		}
		f.mark(t, "marks.csv", lessonRows("Copier", 4, "late.txt", 1, "")...)
		if got := f["grades.csv"]; !strings.Contains(got, "Copier"+oneChapter+",,,,versions of the same work") {
			t.Errorf("the copy is not reported:\n%s", got)
		}
	}
}

func TestMergeGradesCountsCopiedRowAsAnotherStudent(t *testing.T) {
	f := folder{}
	f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 1, "")...)
	f["marks.csv"] += "Partner" + strings.SplitAfter(f["marks.csv"], "\n")[1][2:]
	f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 1, "")...)
	f.wantGrades(t, "Di"+oneChapter, "Partner"+oneChapter)
}

func TestMergeGradesCountsCopyOfCorrectedRowAsAnotherStudent(t *testing.T) {
	f := folder{}
	f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 1, exercise.Solved)...)
	f.edit(t, "marks.csv", "a.txt,1,1,", "a.txt,1,0,")
	f["marks.csv"] += "Partner" + strings.SplitAfter(f["marks.csv"], "\n")[1][2:]
	for range 2 {
		f.mark(t, "marks.csv", lessonRows("Di", 4, "b.txt", 2, exercise.Solved)...)
		f.wantGrades(t, "Di,1,2,2,0,1,,,,,,,,1,", "Partner,0,1,1,0,,,,,,,,,,")
	}
}

func TestMergeShowsNameThatIsCorrectedInOneRow(t *testing.T) {
	for _, path := range []string{"a.txt", "Di Wu_7_assignsubmission_file/a.txt"} {
		for _, name := range []string{"Diana", "DI"} {
			for _, corrected := range []string{Lesson, Safe} {
				f, rows := folder{}, lessonRows("Di", 4, path, 1, exercise.Solved)
				f.mark(t, "marks.csv", rows...)
				f.edit(t, "marks.csv", "Di,"+corrected, name+","+corrected)
				f.mark(t, "marks.csv", rows...)
				f.wantGrades(t, name+oneChapter+"1,")
				f.mark(t, "marks.csv", cy)
				f.wantGrades(t, name+oneChapter+"1,", "Cy")
			}
		}
	}
}

func TestMergeContinuesAllRowsUnderCorrectedName(t *testing.T) {
	for _, c := range []struct {
		corrected     string
		first, second []Row
	}{
		{"lesson", lessonRows("Di", 4, "a.txt", 1, exercise.NotSolved), lessonRows("Diana", 4, "b.txt", 1, exercise.Solved)},
		{"lesson", lessonRows("Di", 4, "a.txt", 1, exercise.Solved), lessonRows("Diana", 4, "a.txt", 1, exercise.NotSolved)},
		{"lesson", lessonRows("Di", 4, "a.txt", 1, exercise.Solved), lessonRows("Diana", 4, "a.txt", 1, "")},
		{"safe", lessonRows("Di", 4, "a.txt", 1, exercise.Solved), lessonRows("Diana", 4, "a.txt", 0, exercise.Solved)},
	} {
		f := folder{}
		f.mark(t, "marks.csv", c.first...)
		f.edit(t, "marks.csv", "Di,"+c.corrected, "Diana,"+c.corrected)
		for range 2 {
			f.mark(t, "marks.csv", c.second...)
			f.wantGrades(t, "Diana"+oneChapter+"1,,,,,")
		}
	}
}

func TestMergeRecognisesStudentInTwoAssignments(t *testing.T) {
	const moodle, blackboard = "_assignsubmission_file/a.txt", "_attempt_2026-01-02-03-04-05_a.txt"
	for _, c := range []struct {
		first, second string
		same          bool
	}{
		{"Week 1_dwu" + blackboard, "Week 2_dwu" + blackboard, true},
		{"Di Wu_7" + moodle, "Di Wu_31" + moodle, true},
		{"Week 1_di_wu" + blackboard, "Week 1_li_wu" + blackboard, false},
		{"Di Wu_7" + moodle, "Di Li_8" + moodle, false},
		{"Participant_7" + moodle, "Participant_8" + moodle, false},
	} {
		first, second := lessonRows("Di", 4, c.first, 1, ""), lessonRows("Di", 4, c.second, 2, "")
		inTurn, atOnce := folder{}, folder{}
		inTurn.mark(t, "marks.csv", first...)
		inTurn.mark(t, "marks.csv", second...)
		atOnce.mark(t, "marks.csv", first[0], second[0])
		for _, f := range []folder{inTurn, atOnce} {
			if c.same {
				f.wantGrades(t, "Di"+twoChapters+",,,,,")
			} else {
				f.wantGrades(t, "Di"+oneChapter+",,,,versions", "Di"+twoChapters+",,,,versions")
			}
		}
	}
}

func TestMergeKeepsCorrectionAndAddsFurtherWork(t *testing.T) {
	for _, later := range []string{"a.txt", "b.txt"} {
		f := folder{}
		f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 4, "")...)
		f.edit(t, "marks.csv", "a.txt,4,1,1,1,", "a.txt,4,1,1,0,")
		f.edit(t, "marks.csv", "Di,", "Diana,")
		f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 4, "")...)
		f.wantGrades(t, "Diana,3,4,4,1,1,0,1,,,,,")
		for range 2 {
			f.mark(t, "marks.csv", lessonRows("Di", 4, later, 7, "")...)
			f.wantGrades(t, "Diana,6,7,7,1,1,0,1,1,1,1,,,,,,,,")
		}
		f.mark(t, "marks.csv", lessonRows("Di", 4, "earlier.txt", 2, "")...)
		f.wantGrades(t, "Diana,6,7,7,")
		f.mark(t, "marks.csv", lessonRows("Di", 4, "last.txt", 8, "")...)
		f.wantGrades(t, "Diana,7,8,8,")
	}
}

func TestMergeNotesFurtherWorkThatConflictsWithCorrection(t *testing.T) {
	f := folder{}
	f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 4, "")...)
	f.edit(t, "marks.csv", "a.txt,4,", "a.txt,5,")
	for range 2 {
		f.mark(t, "marks.csv", lessonRows("Di", 4, "b.txt", 8, "")...)
		f.wantGrades(t, `Di,4,4,5,1,1,1,1,,,,,,,,,,"your corrected row in the list counts, but b.txt has more work`)
	}
}
