package classpage

import (
	"bytes"
	_ "embed" // needed to embed the template
	"fmt"
	"html/template"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/english"
	"cairn/lab/class/marks"
)

//go:embed page.html
var source string

// signature is the beginning of every page. Later versions must recognise the pages of earlier ones, so it never
// changes.
const signature = "<!doctype html>\n<html lang=\"en\" data-generator=\"cairn lab mark\">"

// IsPage reports whether Render has written a file.
func IsPage(content []byte) bool { return bytes.HasPrefix(content, []byte(signature)) }

// Files describes the tables beside the page.
type Files struct {
	List, Grades string // their names; Grades is empty if that table was not written
}

// page is the data of the template.
type page struct {
	Files
	HandedIn int // number of files
	Replaced int // number of files of which nothing counts, because the student has handed in more
	Students []*student
	Marked   int // number of students who have a mark
	Flagged  int // number of students who have a note
	Columns  []column
	Learning learning
	Depths   depths
	Attacks  attacks

	HasOnlySaved bool // whether some work is in none of the files that were just marked
}

// Render returns the page for the students of a merged list.
func Render(students []*marks.Student, files Files) ([]byte, error) {
	t, err := template.New("").Funcs(template.FuncMap{
		"number": number, "plural": english.Plural[int], "escape": url.PathEscape, "join": strings.Join,
	}).Parse(source)
	if err != nil {
		return nil, err
	}
	rows := marks.RowsOf(students)
	p := &page{Files: files, Columns: columnsFor(rows), HasOnlySaved: slices.ContainsFunc(rows, marks.Row.IsOnlySaved)}
	p.Students = studentsOf(students, p.Columns)
	p.HandedIn, p.Replaced = marks.CountFiles(rows)
	p.computeTotals()
	counted := withoutCopies(p.Students)
	p.Learning, p.Depths, p.Attacks = learningOf(counted), depthsOf(counted), attacksOf(counted)
	b := bytes.NewBufferString(signature + "\n")
	err = t.Execute(b, p)
	return b.Bytes(), err
}

// Width returns the number of columns after the name, which include that of the closing questions.
func (p *page) Width() int { return 1 + len(p.Columns) }

func (p *page) computeTotals() {
	for _, s := range p.Students {
		if s.HasMarks() {
			p.Marked++
		}
		if len(s.Notes()) > 0 {
			p.Flagged++
		}
		for i, c := range s.Cells {
			if c.Solved {
				p.Columns[i].Solved++
			}
		}
	}
}

// number formats a count with a comma between the thousands.
func number(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", number(n/1000), n%1000)
}
