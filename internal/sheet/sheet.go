// Package sheet reads CSV files as spreadsheet programs, R and pandas save them, and writes such files.
//
// These programs differ in the encoding, the separator, the line ends and the notation of numbers, and their users add
// title rows, empty rows and empty columns. Parse removes these differences, and keeps the position of each cell for
// error messages.
package sheet

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// Sheet is a table with a header. It has no empty rows or columns, and its cells have no surrounding spaces. The header
// and all rows below it have the same number of cells.
type Sheet struct {
	Separator rune  // comma, semicolon or tab
	Above     []Row // rows above the header, such as a title
	Header    Row
	Rows      []Row
	columns   []int // position of each column in the file, counted from 0
}

// Row is a row of a sheet.
type Row struct {
	Line  int // line of the file on which the row begins, counted from 1
	Cells []string
}

// ErrNoHeader is returned by Parse if the text does not contain the expected table.
var ErrNoHeader = errors.New("no row is the table's header")

// Parse reads a table from the result of Decode. The header is the first row that contains all of the given titles, in
// any order and in either case. The separator is the one for which there is such a row.
func Parse(text string, titles ...string) (*Sheet, error) {
	for _, separator := range ",;\t" {
		s := &Sheet{Separator: separator}
		r := csv.NewReader(strings.NewReader(text))
		r.Comma, r.FieldsPerRecord, r.TrimLeadingSpace = separator, -1, separator != '\t'
		if s.readHeader(r, titles) {
			return s, s.readRows(r)
		}
	}
	return nil, ErrNoHeader
}

// readHeader reads up to the header, and reports whether there is one.
func (s *Sheet) readHeader(r *csv.Reader, titles []string) bool {
	r.LazyQuotes = true // a title is free text
	for {
		row, err := next(r)
		if err != nil {
			return false
		}
		s.Header = row
		if !slices.ContainsFunc(titles, func(title string) bool { return s.Column(title) < 0 }) {
			return true
		}
		if !strings.HasPrefix(row.Cells[0], "sep=") { // such a line names the separator for Excel
			s.Above = append(s.Above, row)
		}
	}
}

func (s *Sheet) readRows(r *csv.Reader) error {
	r.LazyQuotes = false // otherwise, a stray quote would hide all later rows
	for {
		row, err := next(r)
		if errors.Is(err, io.EOF) {
			s.dropEmptyColumns()
			return nil
		}
		if bad, ok := errors.AsType[*csv.ParseError](err); ok {
			return fmt.Errorf("line %d: a quotation mark is missing or misplaced: put the cell in quotation marks, "+
				"and double those inside it", bad.StartLine)
		}
		if err != nil {
			return err
		}
		s.Rows = append(s.Rows, row)
	}
}

// next returns the next row that is not empty.
func next(r *csv.Reader) (Row, error) {
	for {
		cells, err := r.Read()
		if err != nil {
			return Row{}, err
		}
		for i, cell := range cells {
			cells[i] = strings.TrimSpace(cell)
		}
		if slices.ContainsFunc(cells, func(cell string) bool { return cell != "" }) {
			line, _ := r.FieldPos(0)
			return Row{line, cells}, nil
		}
	}
}

// dropEmptyColumns removes the columns that have neither a title nor a value, and pads short rows.
func (s *Sheet) dropEmptyColumns() {
	var used []bool
	for _, row := range append([]Row{s.Header}, s.Rows...) {
		for i, cell := range row.Cells {
			if i == len(used) {
				used = append(used, false)
			}
			used[i] = used[i] || cell != ""
		}
	}
	for i := range used {
		if used[i] {
			s.columns = append(s.columns, i)
		}
	}
	s.Header.keepColumns(s.columns)
	for i := range s.Rows {
		s.Rows[i].keepColumns(s.columns)
	}
}

// keepColumns moves the cells of the given columns, which are in ascending order, to the front, and drops the others.
func (r *Row) keepColumns(columns []int) {
	n := 0
	for ; n < len(columns) && columns[n] < len(r.Cells); n++ {
		r.Cells[n] = r.Cells[columns[n]]
	}
	r.Cells = append(r.Cells[:n], make([]string, len(columns)-n)...)
}

// Column returns the index of the first column with the given title, in either case, or -1 if there is none.
func (s *Sheet) Column(title string) int {
	return slices.IndexFunc(s.Header.Cells, func(cell string) bool { return strings.EqualFold(cell, title) })
}

// Errorf returns an error about a cell. It begins with the cell's position, such as `line 3, column D (seed): `.
func (s *Sheet) Errorf(row Row, column int, format string, args ...any) error {
	name := letters(s.columns[column])
	if title := s.Header.Cells[column]; title != "" {
		name += fmt.Sprintf(" (%s)", strings.Join(strings.Fields(title), " "))
	}
	return fmt.Errorf("line %d, column %s: %w", row.Line, name, fmt.Errorf(format, args...))
}

// letters returns the name that spreadsheet programs give a column: A to Z, then AA, AB and so on.
func letters(column int) string {
	last := string(rune('A' + column%26))
	if column < 26 {
		return last
	}
	return letters(column/26-1) + last
}
