package marks

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/sheet"
)

// The columns that the program fills, as indexes of titles and of the type cells.
const (
	student = iota
	task
	try
	result
	why
	file
	fingerprint // Row.id and a checksum of the other cells; the lists of 0.3.0 lack this column
)

var titles = cells{"student", "exercise", "try", "result", "why", "file", "fingerprint"}

// cells contains the cells of a row that the program fills.
type cells [fingerprint + 1]string

// cells returns the row as it is written to a list.
func (r Row) cells() cells {
	r = r.Plain()
	c := cells{r.Student, r.Exercise, strconv.Itoa(r.Try), string(r.Result), r.Why, r.File}.withFormulasEscaped()
	c[fingerprint] = "f" + r.id + "-" + c.checksum() // with a letter first, so that no spreadsheet reads it as a number
	return c
}

func (c cells) checksum() string { return digest(c[:fingerprint]...) }

// withFormulasEscaped keeps spreadsheet programs from executing the cells. Guarding the result again does not change
// it.
func (c cells) withFormulasEscaped() cells {
	for i := range c {
		c[i] = sheet.Guard(c[i])
	}
	return c
}

// List is the content of a CSV file with marks, including everything that a teacher has added to it.
type List struct {
	separator rune
	above     [][]string // rows above the header
	header    []string
	rows      [][]string
	columns   [len(titles)]int // position of each title in the header
}

// ErrNoList is returned by Parse for a file that is not a list of marks.
var ErrNoList = fmt.Errorf("no row has the titles %s", strings.Join(titles[:fingerprint], ", "))

// Parse reads a list as this or an earlier version has written it, or as a spreadsheet program has saved it. An empty
// file is an empty list.
func Parse(data []byte) (*List, error) {
	text, err := sheet.Decode(data)
	if err != nil {
		return nil, err
	}
	s, err := sheet.Parse(cmp.Or(text, strings.Join(titles[:], ",")), titles[:fingerprint]...)
	if errors.Is(err, sheet.ErrNoHeader) {
		return nil, ErrNoList
	}
	if err != nil {
		return nil, err
	}
	if s.Column(titles[fingerprint]) < 0 {
		s.Header.Cells = append(s.Header.Cells, titles[fingerprint])
	}
	l := &List{separator: s.Separator, header: s.Header.Cells}
	for i, title := range titles {
		l.columns[i] = s.Column(title)
	}
	for _, row := range s.Above {
		l.above = append(l.above, row.Cells)
	}
	for _, row := range s.Rows {
		l.rows = append(l.rows, append(row.Cells, make([]string, len(l.header)-len(row.Cells))...))
	}
	return l, nil
}

// MaxFileSize is the size in bytes of the largest list of marks. It is far more than the largest folder needs; parsing
// takes several times as much memory.
const MaxFileSize = 16 << 20

// IsList reports whether a file is a list of marks.
func IsList(name string, data []byte) bool {
	if !strings.Contains(strings.ToLower(name), ".csv") || len(data) == 0 || len(data) > MaxFileSize {
		return false
	}
	_, err := Parse(data)
	return err == nil
}

// CSV returns the content of the file.
func (l *List) CSV() []byte {
	return sheet.Encode(slices.Concat(l.above, [][]string{l.header}, l.rows), l.separator)
}
