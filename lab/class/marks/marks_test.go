package marks

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/internal/sheet"
	"cairn/lab/class/exercise"
	"cairn/lab/class/submission"
)

// row returns the row of a student's first attempt at `safe`, or of a file without a link if student is "".
func row(student string, result exercise.Outcome, why, file string) Row {
	r := newRow(submission.Entry{Path: file, Solution: &exercise.Solution{Ref: "exercise safe 1 " + student}})
	r.Result, r.Why = result, why
	return r
}

var (
	ana   = row("Ana", exercise.Solved, "", "all.zip/ana.txt")
	bo    = row("Bo", exercise.NotSolved, "too deep: 4 is enough", "all.zip/bo.txt")
	cy    = row("Cy", exercise.Solved, "", "cy.txt")
	sorry = row("", exercise.Unreadable, "no link", "cy.txt")
)

// everyFileStays is a folder from which the teacher has removed no file.
var everyFileStays = Place{unmarked: map[string]bool{"all.zip": true, "cy.txt": true}}

// merged returns a list after a merge, and the number of students whose rows differ from their results.
func merged(t *testing.T, list string, results ...Row) (string, int) {
	t.Helper()
	l, err := List.parse("marks.csv", []byte(list))
	if err != nil {
		t.Fatal(err)
	}
	_, report := l.MergeRows(results, everyFileStays)
	return string(l.csv()), len(report.Kept)
}

// visible returns a list without the byte-order mark and the fingerprints.
func visible(list string) string {
	return regexp.MustCompile("\ufeff|.fingerprint|.f[0-9a-f]{12}-[0-9a-f]{12}(-copy)?").ReplaceAllString(list, "")
}

const (
	header  = "student,exercise,try,result,why,file\n"
	anaLine = "Ana,safe,1,solved,,all.zip/ana.txt\n"
	boLine  = "Bo,safe,1,not solved,too deep: 4 is enough,all.zip/bo.txt\n"
	cyLine  = "Cy,safe,1,solved,,cy.txt\n"
)

// Each case edits the list of ana, bo and sorry. Then Cy hands in a link.
func TestMergeKeepsTeacherEdits(t *testing.T) {
	first, _ := merged(t, "", ana, bo, sorry)
	anaSaved := strings.SplitAfter(first, "\n")[1]
	for _, c := range []struct {
		name  string
		edits []string // pairs of an old and a new text
		want  string
		kept  int
	}{
		{"nothing", nil, header + anaLine + boLine + cyLine, 0},
		{"result", []string{"not solved", "solved"}, header + anaLine + strings.Replace(boLine, "not ", "", 1) + cyLine, 1},
		{"name", []string{"Ana,", "Ana Díaz,"}, header + "Ana Díaz" + anaLine[3:] + boLine + cyLine, 1},
		{"emptied cell", []string{"too deep: 4 is enough", ""}, header + anaLine + "Bo,safe,1,not solved,,all.zip/bo.txt\n" + cyLine, 1},
		{"row of an error", []string{"unreadable", "ill"}, header + anaLine + boLine + ",,0,ill,no link,cy.txt\n" + cyLine, 0},
		{"added row", []string{"Bo,", "Dee,safe,1,=1+1\nBo,"}, header + anaLine + "Dee,safe,1,=1+1,,,\n" + boLine + cyLine, 0},
		{"copied row", []string{anaSaved, "Dee" + anaSaved[3:] + anaSaved}, header + "Dee" + anaLine[3:] + anaLine + boLine + cyLine, 0},
		{
			"column, title, semicolons, line ends",
			[]string{
				"\ufeffstudent", "Class 5;;\r\n\r\ngrade;student", "\nAna,", "\r\n1,5;Ana;", "\nBo,", "\r\n;Bo;",
				"\n,,", "\r\n\"ask\nhim\";;;", ",", ";",
			},
			"Class 5;;\ngrade;student;exercise;try;result;why;file\n1,5;Ana;safe;1;solved;;all.zip/ana.txt\n" +
				";Bo;safe;1;not solved;too deep: 4 is enough;all.zip/bo.txt\n\"ask\nhim\";;;0;unreadable;no link;cy.txt\n;Cy;safe;1;solved;;cy.txt\n",
			0,
		},
	} {
		second, kept := merged(t, strings.NewReplacer(c.edits...).Replace(first), ana, bo, cy)
		if visible(second) != c.want || kept != c.kept {
			t.Errorf("%s: %d rows are kept in\n%s\nwant %d in\n%s", c.name, kept, second, c.kept, c.want)
		}
		if third, _ := merged(t, second, ana, bo, cy); third != second {
			t.Errorf("%s: marking once more changes the list to\n%s", c.name, third)
		}
	}
}

func TestMergeHandlesRenamedAndRemovedSubmissions(t *testing.T) {
	first, _ := merged(t, "", ana, bo)
	edited := strings.Replace(first, "not solved", "half", 1)
	unchecked := row("Ana", exercise.Uncheckable, "newer", ana.File)
	tooEarly, _ := merged(t, "", unchecked)
	withError, _ := merged(t, "", sorry)
	for name, c := range map[string]struct {
		list    string
		results []Row
		want    string
	}{
		"renamed archive": {
			edited,
			[]Row{row("Bo", bo.Result, bo.Why, "new.zip/bo.txt"), row("Ana", ana.Result, "", "new.zip/ana.txt")},
			strings.NewReplacer("all", "new", "not solved", "half").Replace(anaLine + boLine),
		},
		"removed archive":       {first, []Row{cy}, anaLine + boLine + cyLine},
		"no longer checkable":   {first, []Row{unchecked, bo}, anaLine + boLine},
		"error in another file": {withError, []Row{ana}, ",,0,unreadable,no link,cy.txt\n" + anaLine},
		"checkable now":         {tooEarly, []Row{ana}, anaLine},
	} {
		if got, _ := merged(t, c.list, c.results...); visible(got) != header+c.want {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

// The lists of 0.3.0 have no fingerprints, and name an archive instead of its members.
func TestMergeKeepsTeacherEditsInOldFormatCSV(t *testing.T) {
	const old = "\ufeff" + header +
		",,0,unreadable,damaged archive,all.zip\nAna,safe,1,solved,,all.zip\nBo,safe,1,solved,oral exam,all.zip\n" +
		"Cy,safe,1,not solved,too deep: 4 is enough,cy.txt\nDee,safe,1,not solved,copied,dee.txt\nEve,safe,1,solved,shown in class,\n"
	results := []Row{row("", exercise.Unreadable, "no link", "all.zip/fay.txt"), ana, bo, cy, row("Dee", exercise.Solved, "", "dee.txt")}
	const want = header + ",,0,unreadable,damaged archive,all.zip,\n" + anaLine + "Bo,safe,1,solved,oral exam,all.zip\n" +
		"Cy,safe,1,not solved,too deep: 4 is enough,cy.txt,\nDee,safe,1,not solved,copied,dee.txt\nEve,safe,1,solved,shown in class,,\n" +
		",,0,unreadable,no link,all.zip/fay.txt\n" + cyLine
	list := old
	for range 2 {
		if list, _ = merged(t, list, results...); visible(list) != want {
			t.Fatalf("got\n%s\nwant\n%s", visible(list), want)
		}
	}
}

// Teachers keep their lists, so the fingerprint of a row must never change.
func TestRowFingerprintsStayStableAcrossReleases(t *testing.T) {
	if got := bo.cells()[fingerprint]; got != "faef8cf7531f1-000ece182ef0" {
		t.Errorf("the fingerprint is %s", got)
	}
}

func TestCSVContainsNoFormulas(t *testing.T) {
	for text, want := range map[string]string{
		"=3+3": "'=3+3", " \t@A1": "'@A1", "＋1": "'＋1", "x;=2+2;": "x;'=2+2;", `x,"-1`: `x,'"-1`, "a\n=1": "a =1", "a\u202eb": "a b",
		"Jean-Luc O'Neill": "Jean-Luc O'Neill", "می\u200cخواهم": "می\u200cخواهم",
	} {
		r := Row{Student: text, Exercise: text, Result: exercise.Solved, Why: text, File: text, id: "1"}
		if c := r.cells(); !slices.Equal([]string{c[student], c[task], c[why], c[file]}, []string{want, want, want, want}) {
			t.Errorf("%q is written as %q", text, c)
		}
	}
	eve := row("=3+3", exercise.Solved, "", "eve.txt")
	first, _ := merged(t, "", eve)
	if second, kept := merged(t, strings.ReplaceAll(first, "'", ""), eve); second != first || kept != 0 {
		t.Errorf("a guard that a spreadsheet program has removed is not restored:\n%s", second)
	}
}

func TestArrangeFlagsDuplicateSolutions(t *testing.T) {
	rows := []Row{bo, ana, row("Bo", bo.Result, bo.Why, "adam.txt"), ana, row("Bo", bo.Result, "", "zoe.txt")}
	rows = Arrange(rows)
	var got []string
	for _, r := range rows {
		got = append(got, r.Why)
	}
	want := []string{
		"", "", "copy: the same solution is in adam.txt and 1 more; " + bo.Why,
		"copy: the same solution is in all.zip/bo.txt and 1 more; " + bo.Why, "copy: the same solution is in all.zip/bo.txt and 1 more",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestParseRejectsFilesThatAreNotMarkLists(t *testing.T) {
	for _, file := range []string{"my own notes", "student,grade\nAna,1\n"} {
		if _, err := List.parse("a.csv", []byte(file)); !errors.Is(err, sheet.ErrNoHeader) || IsTable("a.csv", []byte(file)) {
			t.Errorf("%q: %v", file, err)
		}
	}
}

// Version 0.4.0 listed both hand-ins of a student.
func TestMergeRemovesRowOfReplacedHandIn(t *testing.T) {
	handIn := func(file, chapters string) []Row {
		work := `{"format": 1, "name": "Ana", "student": 7, "chapters": {` + chapters + `}}`
		return Mark(submission.Entry{Path: file, Lesson: []byte(work)}, "0.4.0", t.Context().Err)
	}
	both := slices.Concat(handIn("1.txt", ""), handIn("2.txt", `"split": {"done": true}`))
	old, _ := merged(t, "", both...)
	list, kept := merged(t, old, Arrange(both)...)
	if kept != 0 || strings.Contains(list, "1.txt") || !strings.Contains(list, "2.txt") || strings.Contains(list, "copy") {
		t.Errorf("%d rows were kept:\n%s", kept, list)
	}
}
