package classpage

import (
	"bytes"
	_ "embed" // needed to embed the template
	"fmt"
	"html/template"
	"net/url"
	"strconv"

	"cairn/cmd/internal/class/marks"
)

//go:embed page.html
var source string

// signature is the beginning of every page. Later versions must recognise the pages of earlier ones, so it never changes.
const signature = "<!doctype html>\n<html lang=\"en\" data-generator=\"cairn lab mark\">"

// IsPage reports whether Render has written a file.
func IsPage(content []byte) bool { return bytes.HasPrefix(content, []byte(signature)) }

// page is the data of the template.
type page struct {
	List     string // URL of the list of marks
	ListName string
	Files    int
	Students []*student
	Marked   int // number of students who have a mark
	Flagged  int // number of students who have a note
	Columns  []total
	Depths   depths
	Attacks  attacks
	Polls    []poll
}

// total is a column with the number of students who have solved its exercise.
type total struct {
	column
	Solved int
}

// Render returns the page for the marks of a class. list is the name of the CSV file beside the page.
func Render(rows []marks.Row, list string) ([]byte, error) {
	t, err := template.New("").Funcs(template.FuncMap{"number": number, "plural": plural}).Parse(source)
	if err != nil {
		return nil, err
	}
	p := &page{List: "./" + url.PathEscape(list), ListName: list, Students: studentsOf(rows)}
	p.count(rows)
	counted := withoutCopies(p.Students)
	p.Depths, p.Attacks, p.Polls = depthsOf(counted), attacksOf(counted), pollsOf(counted)
	b := bytes.NewBufferString(signature + "\n")
	err = t.Execute(b, p)
	return b.Bytes(), err
}

// count calculates the totals of the table.
func (p *page) count(rows []marks.Row) {
	files := map[string]bool{}
	for i := range rows {
		files[rows[i].File] = true
	}
	p.Files = len(files)
	for _, c := range columns {
		p.Columns = append(p.Columns, total{column: c})
	}
	for _, s := range p.Students {
		if s.HasMarks() {
			p.Marked++
		}
		if len(s.Notes()) > 0 {
			p.Flagged++
		}
		for i, c := range s.Cells() {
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

// plural returns a count, followed by the words for one or for many.
func plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return number(n) + " " + many
}
