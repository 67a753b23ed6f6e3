package labcmd

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/class/exercise"
	"cairn/lab/class/marks"
	"cairn/lab/class/submission"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// linkTo checks a solution and packs it into a link, as the page does. change edits the solution after the check.
func linkTo(t *testing.T, s *exercise.Solution, change func(*exercise.Solution)) string {
	t.Helper()
	r, err := exercise.Mark(s)
	if err != nil {
		t.Fatal(err)
	}
	s.Solved, s.Hash, s.Seal, s.Version = r.Solved, r.Hash, r.Seal, cmdtest.Version
	if change != nil {
		change(s)
	}
	return pack(t, s)
}

// pack returns a link that contains v.
func pack(t *testing.T, v any) string {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if err := errors.Join(json.NewEncoder(z).Encode(v), z.Close()); err != nil {
		t.Fatal(err)
	}
	return "https://school.example/network.html?run=" + base64.RawURLEncoding.EncodeToString(b.Bytes())
}

// traitor returns a student's solution of the exercise `traitor`. It is correct if the proof is ORDER3.
func traitor(t *testing.T, student, proof string) *exercise.Solution {
	t.Helper()
	for try := 1; ; try++ {
		i, err := exercise.Open(exercise.Ref{Exercise: "traitor", Revision: 1, Try: try, Student: student}.String())
		if err != nil {
			t.Fatal(err)
		}
		if turn := regexp.MustCompile(`turn (\w+) equivocating`).FindStringSubmatch(i.Scenario.Text); turn != nil {
			return &exercise.Solution{Ref: i.Ref.String(), Answer: exercise.Answer{Node: turn[1], Proof: proof}}
		}
	}
}

func saveIn(t *testing.T, folder, name, content string) {
	t.Helper()
	testfile.Write(t, filepath.Join(folder, name), content)
}

// zipOf returns an archive. Its arguments are pairs of a name and a content.
func zipOf(t *testing.T, members ...string) string {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for member := range slices.Chunk(members, 2) {
		w, err := z.CreateHeader(&zip.FileHeader{Name: member[0]})
		if err == nil {
			_, err = io.WriteString(w, member[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// classZip returns the archive of a class, laid out as Moodle exports it, and the row that each student must get. Why
// contains only the beginning of the reason.
func classZip(t *testing.T, students int) (archive string, want []marks.Row) {
	t.Helper()
	var members []string
	var link string
	for n := range students {
		student := fmt.Sprintf("Student %02d", n)
		row, proof := marks.Row{Student: student, Result: exercise.Solved}, "ORDER3"
		if n%4 == 0 {
			row.Result, row.Why, proof = exercise.NotSolved, `the condition "ORDER1 proves it" is not met`, "ORDER1"
		}
		if n != 10 {
			link = linkTo(t, traitor(t, student, proof), nil)
		}
		name, content := "onlinetext/onlinetext.html", `<p><a href="`+link+`">`+link+`</a></p>`
		if n%2 == 1 {
			name, content = "file/Lösung.docx", zipOf(t, "word/document.xml", "<w:t>"+link[:90]+"</w:t><w:t>"+link[90:]+"</w:t>")
		}
		switch n {
		case 3:
			content, row = content[:200], marks.Row{Result: exercise.Unreadable, Why: "damaged archive"}
		case 6:
			name, content, row = "file/film.mp4", strings.Repeat("\x00", submission.MaxFileSize+1),
				marks.Row{Result: exercise.Unreadable, Why: "larger than"}
		case 9, 10:
			row.Student, row.Why = "Student 09", "copy: the same solution is in all.zip/Student"
		case 14:
			content, row = "<p>Sorry, I was ill.</p>", marks.Row{Result: exercise.Unreadable, Why: "no link"}
		}
		name = fmt.Sprintf("%s_%d_assignsubmission_%s", student, 4100+n, name)
		row.File = "all.zip/" + name
		members, want = append(members, name, content), append(want, row)
	}
	return zipOf(t, members...), want
}

func TestLabMarkWritesRowPerStudentAndKeepsEdits(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := t.TempDir()
	students, summary := 30, "23 solved, 7 not solved" // with the corrections and the late file
	archive, want := classZip(t, students)
	saveIn(t, dir, "all.zip", archive)
	got := cmdtest.Decode[[]marks.Row](t, cmdtest.Run(t, "lab", "mark", dir, "--json"))
	if len(got) != len(want) {
		t.Fatalf("%d rows", len(got))
	}
	slices.SortFunc(got, func(a, b marks.Row) int { return strings.Compare(a.File, b.File) })
	for i, w := range want {
		g := got[i]
		if g.File != w.File || g.Student != w.Student || g.Result != w.Result || !strings.HasPrefix(g.Why, w.Why) ||
			(g.Why == "") != (w.Why == "") {
			t.Errorf("%+v, want %+v", g, w)
		}
	}

	edited := strings.Replace(testfile.Text(t, dir, "marks.csv"), ",not solved,", ",solved,", 1)
	edited = strings.Replace(edited, ",,0,unreadable,larger than 50 MB,", "Student 06,traitor,1,solved,shown in the video,", 1)
	edited += "Cy,safe,1,solved,shown in class" + strings.Repeat(",", 14) + "\n"
	saveIn(t, dir, "marks.csv", edited)
	saveIn(t, dir, "marks-monday.csv", edited)
	saveIn(t, dir, "late.txt", linkTo(t, traitor(t, "Late", "ORDER3"), nil))
	again := cmdtest.Run(t, "lab", "mark", dir)
	again.Expect(t, cmdutil.ExitOK, summary+", 0 tampered with, 2 unreadable; 2 rows share")
	added, found := strings.CutPrefix(testfile.Text(t, dir, "marks.csv"), edited)
	if !found || !strings.HasPrefix(added, "Late,traitor,") || strings.Count(added, "\n") != 1 ||
		!strings.Contains(again.Err, "Student 00") {
		t.Errorf("%s\n%s", again.Err, added)
	}
}

func TestLabMarkDistinguishesEditedLinksFromNewerVersions(t *testing.T) {
	dir := t.TempDir()
	saveIn(t, dir, "claimed.txt", linkTo(t, traitor(t, "Eve", "ORDER1"), func(s *exercise.Solution) { s.Solved = true }))
	saveIn(t, dir, "renamed.txt", linkTo(t, traitor(t, "Ada", "ORDER3"), func(s *exercise.Solution) { s.Ref += "m" }))
	saveIn(t, dir, "newer.txt", linkTo(t, traitor(t, "New", "ORDER1"), func(s *exercise.Solution) { s.Version = "99.0.0" }))
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitOK, "0 solved, 0 not solved, 2 tampered with, 0 unreadable, 1 cannot be checked")
}

func TestLabMarkEscapesStudentTextInTables(t *testing.T) {
	dir := t.TempDir()
	saveIn(t, dir, "a.txt", linkTo(t, traitor(t, "x;=2+2;\x1b[2J\u202e", "a\nforged\tcell"), nil))
	saveIn(t, dir, "b.txt", linkTo(t, traitor(t, "Eve", ""), func(s *exercise.Solution) { s.Ref = "exercise =3+3 1 Eve" }))
	got := cmdtest.Run(t, "lab", "mark", dir)
	got.ExpectEscaped(t)
	if strings.Count(got.Out, "\n") != 4 || !strings.Contains(got.Out, "A FORGED CELL proves it") {
		t.Errorf("an answer changes the table:\n%s", got.Out)
	}
	if list := testfile.Text(t, dir, "marks.csv"); regexp.MustCompile(`[,;]=`).MatchString(list) {
		t.Errorf("the list contains a formula:\n%s", list)
	}
}

func TestLabMarkDoesNotOverwriteUnrelatedFiles(t *testing.T) {
	dir := t.TempDir()
	cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitUsage, "contains no files")
	saveIn(t, dir, "a.txt", "I forgot the link.")
	cmdtest.Run(t, "lab", "mark", filepath.Join(dir, "a.txt")).Expect(t, cmdutil.ExitOK, "1 unreadable")
	saveIn(t, dir, "class.html", "my own page")
	warning := cmdtest.Run(t, "lab", "mark", dir).Err
	if page := testfile.Text(t, dir, "class.html"); page != "my own page" || !strings.Contains(warning, "class.html holds other data") {
		t.Errorf("%s\n%.100s", warning, page)
	}
	for own, want := range map[string]string{
		"my own notes": "choose another name with --csv",
		"student,exercise,try,result,why,file\nZo\xeb,safe,1,solved,,\n": "line 2 is not in UTF-8",
	} {
		saveIn(t, dir, "marks.csv", own)
		cmdtest.Run(t, "lab", "mark", dir).Expect(t, cmdutil.ExitUsage, want)
		if list := testfile.Text(t, dir, "marks.csv"); list != own {
			t.Errorf("%q was replaced with %q", own, list)
		}
	}
}
