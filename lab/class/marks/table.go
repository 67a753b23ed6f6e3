package marks

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"cairn/internal/atomicfile"
	"cairn/internal/english"
	"cairn/internal/sheet"
)

// Titles of the columns that several layouts have.
const (
	student     = "student"
	account     = "platform account"
	result      = "result"
	why         = "why"
	file        = "file"
	fingerprint = "fingerprint" // the row's id and a checksum of its other cells; empty in rows that a teacher has added
)

// cells contains the cells of a row that the program fills, by their titles.
type cells map[string]string

// Layout describes one kind of table: the columns that the program fills, and how new results meet saved rows.
type Layout struct {
	titles   []string // the columns that every version has written
	added    []string // the columns of later versions, which a table gets when a row needs one of them
	required int      // number of the first titles by which a table is recognised
	marks    []string // the columns whose emptied cells a merge reports

	// matches lists the ways in which a saved row can belong to a result, from the most to the least certain.
	// Only rows that share one of their keys are compared.
	matches []func(was, now cells) bool
	// repeats reports whether a result contains all that a row without a fingerprint says.
	repeats func(was, now cells) bool
	// outranks reports whether a saved row counts instead of its result.
	outranks func(was, now cells) bool
	// inherits returns the cells that a row gets because it counts instead of another. One of the two is a saved row,
	// and the other its result. A note calls the replaced one by the given name. inherits may be nil.
	inherits func(replaced, counting cells, name string) cells
	// corrections is the number of cells that a teacher can edit in a row whose other cells are still updated.
	corrections int
}

func (l *Layout) allTitles() []string { return slices.Concat(l.titles, l.added) }

// cellOf puts a text on one line, and keeps spreadsheet programs from executing it.
func cellOf(text string) string { return sheet.Guard(oneLine(text, 1000)) }

// seal applies cellOf to each cell, and adds the fingerprint.
func (l *Layout) seal(id string, c cells) cells {
	for title, text := range c {
		c[title] = cellOf(text)
	}
	c[fingerprint] = "f" + id + "-" + l.checksum(c) // with a letter first, so that no spreadsheet reads it as a number
	return c
}

// amend changes some cells of a sealed row, and updates the checksum in its fingerprint.
func (l *Layout) amend(c, changes cells) {
	id := strings.TrimSuffix(c[fingerprint], l.checksum(c))
	maps.Copy(c, changes)
	c[fingerprint] = id + l.checksum(c)
}

// checksum ignores empty cells in the last added columns, so that the rows of earlier versions stay intact.
func (l *Layout) checksum(c cells) string {
	var texts []string
	for _, title := range l.allTitles() {
		texts = append(texts, c[title])
	}
	for len(texts) > len(l.titles) && texts[len(texts)-1] == "" {
		texts = texts[:len(texts)-1]
	}
	return digest(texts...)
}

// isIntact reports whether a row has the checksum in its fingerprint.
func (l *Layout) isIntact(c cells) bool { return strings.HasSuffix(c[fingerprint], "-"+l.checksum(c)) }

func (l *Layout) usesAdded(c cells) bool {
	return slices.ContainsFunc(l.added, func(title string) bool { return c[title] != "" })
}

// id returns the id in the fingerprint, or "" if there is none.
func (c cells) id() string {
	id, _, _ := strings.Cut(strings.TrimPrefix(c[fingerprint], "f"), "-")
	return id
}

// Table is the content of a CSV file with marks, including everything that a teacher has added to it.
type Table struct {
	layout    *Layout
	path      string
	separator rune
	above     [][]string // rows above the header
	header    []string
	rows      [][]string
	before    []savedRow // the rows that the last merge has found
	merged    []savedRow // the rows that it has left
}

// ErrOtherData is wrapped by the error for a file that is not a table with the expected layout.
var ErrOtherData = errors.New("holds other data")

// MaxFileSize is the size in bytes of the largest table. It is far more than the largest folder needs; parsing takes
// several times as much memory.
const MaxFileSize = 16 << 20

// Open reads a table. If the file does not exist, the table is empty.
func (l *Layout) Open(path string) (*Table, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return l.parse(path, nil)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := sheet.ReadAll(f, MaxFileSize)
	if err != nil {
		return nil, fmt.Errorf("%s was not changed: %w", path, err)
	}
	t, err := l.parse(path, data)
	if errors.Is(err, sheet.ErrNoHeader) {
		titles := strings.Join(l.titles[:l.required], ", ")
		return nil, fmt.Errorf("%s %w and was not changed (no row has the titles %s)", path, ErrOtherData, titles)
	}
	if err != nil {
		return nil, fmt.Errorf("%s was not changed: %w", path, err)
	}
	return t, nil
}

// parse reads a table as this or an earlier version has written it, or as a spreadsheet program has saved it.
func (l *Layout) parse(path string, data []byte) (*Table, error) {
	text, err := sheet.Decode(data)
	if err != nil {
		return nil, err
	}
	s, err := sheet.Parse(cmp.Or(text, strings.Join(l.titles, ",")), l.titles[:l.required]...)
	if err != nil {
		return nil, err
	}
	t := &Table{layout: l, path: path, separator: s.Separator, header: s.Header.Cells}
	for _, row := range s.Above {
		t.above = append(t.above, row.Cells)
	}
	for _, row := range s.Rows {
		t.rows = append(t.rows, row.Cells)
	}
	return t, nil
}

// Save writes the table to its file, and prints that with the report of the merge.
func (t *Table) Save(log io.Writer, report Report) error {
	if err := atomicfile.Write(t.path, t.csv()); err != nil {
		return err
	}
	fmt.Fprintf(log, "%s has %s\n", t.path, english.Plural(len(t.rows), "row", "rows"))
	report.write(log)
	return nil
}

func (t *Table) csv() []byte {
	return sheet.Encode(slices.Concat(t.above, [][]string{t.header}, t.rows), t.separator)
}

// column returns the index of the first column with the given title, or -1.
func (t *Table) column(title string) int {
	return slices.IndexFunc(t.header, func(cell string) bool { return strings.EqualFold(cell, title) })
}

// addColumns appends those of the given columns that the table lacks.
func (t *Table) addColumns(titles ...string) {
	for _, title := range titles {
		if t.column(title) >= 0 {
			continue
		}
		t.header = append(t.header, title)
		for i := range t.rows {
			t.rows[i] = append(t.rows[i], "")
		}
	}
}
