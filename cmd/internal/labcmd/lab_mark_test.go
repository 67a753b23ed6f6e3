package labcmd

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/exercise"
)

// linkTo packs a solution into a link, as the page does. change edits the solution after it was checked.
func linkTo(t *testing.T, s *exercise.Solution, change func(*exercise.Solution)) string {
	t.Helper()
	r, err := exercise.Mark(s)
	if err != nil {
		t.Fatal(err)
	}
	s.Solved, s.Hash, s.Version = r.Solved, r.Hash, cmdtest.Version
	if change != nil {
		change(s)
	}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if err := json.NewEncoder(z).Encode(s); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return "https://school.example/network.html?run=" + base64.RawURLEncoding.EncodeToString(b.Bytes())
}

// safe returns a solution of the exercise `safe` by a student.
func safe(student string, depth int) *exercise.Solution {
	return &exercise.Solution{Ref: exercise.Ref{Exercise: "safe", Try: 1, Student: student}.String(), Answer: exercise.Answer{Depth: depth}}
}

// Students hand in the same link in many ways. Each file contains Ada's solution and nothing else.
func TestMarkFindsLinks(t *testing.T) {
	link := linkTo(t, safe("Ada Lovelace", 1), nil)
	wrapped := func(end string) string {
		var lines []string
		for rest := link; rest != ""; {
			n := min(70, len(rest))
			lines, rest = append(lines, rest[:n]), rest[n:]
		}
		return strings.Join(lines, end)
	}
	text := "My solution:\n" + link + "\nBest regards\n"
	body := base64.StdEncoding.EncodeToString([]byte(strings.Repeat(text, 2)))
	body = strings.Join(regexp.MustCompile(`.{1,76}`).FindAllString(body, -1), "\r\n")
	files := map[string]string{
		"note.txt":      text,
		"wrapped.txt":   "Hi,\n" + wrapped("\n") + "\nbye",
		"quoted.txt":    "> " + wrapped("\r\n> ") + "\r\n",
		"word.txt":      strings.ReplaceAll(strings.ReplaceAll(text, "--", "—"), "-", "–"),
		"old-mac.eml":   "Content-Transfer-Encoding: quoted-printable\r\r" + strings.ReplaceAll(wrapped("=\r"), "run=H", "run=3DH") + "\r",
		"table.csv":     "\ufeffname;link\r\nAda;\"" + link + "\"\r\n",
		"page.html":     `<p><a href="` + strings.ReplaceAll(link, "=", "&#61;") + `">mine</a>`,
		"printable.eml": "Content-Transfer-Encoding: quoted-printable\r\n\r\n" + strings.ReplaceAll(wrapped("=\r\n"), "run=H", "run=3DH") + "\r\n",
		"base64.eml":    "Content-Transfer-Encoding: base64\r\n\r\n" + body + "\r\n",
		"safe.eml":      "https://links.example/?url=" + url.QueryEscape(link) + "&data=05",
		"report.html":   `<script type="application/json">{"scenario":"nodes ann\n# ` + link + `\n"}</script>`,
		"utf16.txt":     utf16Text(text),
		"letter.docx":   zipped(t, "word/document.xml", text),
	}
	for name, content := range files {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		found, rows, err := submissions(t.Context(), filepath.Dir(path), "")
		if err != nil || len(found) != 1 || len(rows) != 0 {
			t.Errorf("%s: %d solutions, %v, %v", name, len(found), rows, err)
			continue
		}
		if got := found[0].mark(cmdtest.Version); got.Student != "Ada Lovelace" || got.Result != notSolved {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func utf16Text(text string) string {
	var b strings.Builder
	b.WriteString("\xff\xfe")
	for _, c := range utf16.Encode([]rune(text)) {
		b.WriteString(string([]byte{byte(c), byte(c >> 8)}))
	}
	return b.String()
}

func zipped(t *testing.T, name, text string) string {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	w, err := z.Create(name)
	if err == nil {
		_, err = w.Write([]byte(text))
	}
	if err = errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestMarkDetectsChanges(t *testing.T) {
	dir := t.TempDir()
	put := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	put("claimed.txt", linkTo(t, safe("Eve", 1), func(s *exercise.Solution) { s.Solved = true }))
	put("renamed.txt", linkTo(t, safe("Ada", 1), func(s *exercise.Solution) { s.Ref = safe("=1+1", 1).Ref }))
	put("older.txt", linkTo(t, safe("Old", 1), func(s *exercise.Solution) { s.Hash, s.Version = "0123", "0.0.1" }))
	put("cut.txt", linkTo(t, safe("Cut", 1), nil)[:150])
	put("empty.txt", "I forgot the link.")
	got := cmdtest.Run(t, "lab", "mark", dir)
	for _, want := range []string{"1 not solved, 2 tampered with, 2 unreadable", "the page is from cairn 0.0.1", "the link is incomplete or damaged", "no link from an exercise"} {
		if !strings.Contains(strings.Join(strings.Fields(got.Out), " "), want) {
			t.Errorf("%q is missing in\n%s%s", want, got.Out, got.Err)
		}
	}
	list, err := os.ReadFile(filepath.Join(dir, "marks.csv"))
	if err != nil || !strings.Contains(string(list), "\n'=1+1,safe,1,tampered with,") {
		t.Errorf("marks.csv: %v\n%s", err, list)
	}
	if again := cmdtest.Run(t, "lab", "mark", dir); again.Out != got.Out {
		t.Errorf("the second time, the list differs:\n%s", again.Out)
	}
	for _, own := range []string{"my own notes", strings.Replace(string(list), "file\n", "file,grade\n", 1)} {
		put("marks.csv", own)
		if got := cmdtest.Run(t, "lab", "mark", dir); got.Code != cmdutil.ExitUsage || !strings.Contains(got.Err, "marks.csv holds other data") {
			t.Errorf("a file of the teacher is replaced: exit code %d, %s", got.Code, got.Err)
		}
	}
	cmdtest.Run(t, "lab", "mark", filepath.Join(dir, "older.txt")).Expect(t, cmdutil.ExitUsage, "specify the folder")
}
