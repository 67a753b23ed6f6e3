package sweep

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/sheet"
	"cairn/lab/judge"
)

// ErrRoundedSeed is wrapped by the errors of Write, Take and Restore if a table has rounded seeds. Such a table can
// still be summarised.
var ErrRoundedSeed = errors.New("a spreadsheet program has rounded this seed")

// MaxFileSize is the size in bytes of the largest file that Read accepts. A million runs take about half of it.
const MaxFileSize int64 = 2 << 30

// maxAbove is the number of bytes within which the header must begin. It lets Read refuse most other files early.
const maxAbove = 1 << 20

var errNoTable = errors.New("this is not the table of a sweep: it has no columns seed and source, separated by commas, semicolons or tabs")

// readText returns the text of a file that may contain a table.
func readText(from io.Reader) (string, error) {
	if err := sheet.CheckSize(from, MaxFileSize); err != nil {
		return "", err
	}
	ahead := bufio.NewReaderSize(from, maxAbove)
	begin, err := ahead.Peek(maxAbove)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return "", err
	case err == nil && !hasTitles(begin):
		return "", fmt.Errorf("%w; if it has, save the file as UTF-8", errNoTable)
	}
	data, err := sheet.ReadAll(ahead, MaxFileSize)
	if err != nil {
		return "", err
	}
	return sheet.Decode(data)
}

// hasTitles reports whether the beginning of a file contains the titles that every table has.
func hasTitles(begin []byte) bool {
	text, _ := io.ReadAll(sheet.ToUTF8(bytes.NewReader(begin))) // an incomplete character at the end does not matter
	text = bytes.ToLower(text)
	return bytes.Contains(text, []byte(seedColumn)) && bytes.Contains(text, []byte(sourceColumn))
}

// Read reads a table that Write of this or any earlier version has written. Another program may have saved it since:
// see package sheet. Its user may have sorted the rows, and added columns and titles. Read checks each cell; an error
// names its line and column. If the text is empty, the error wraps io.EOF.
func Read(from io.Reader) (*Table, error) {
	text, err := readText(from)
	if err != nil {
		return nil, err
	}
	if strings.TrimSpace(text) == "" {
		return nil, fmt.Errorf("the file is empty (%w)", io.EOF)
	}
	s, err := sheet.Parse(text, seedColumn, sourceColumn)
	if errors.Is(err, sheet.ErrNoHeader) {
		return nil, errNoTable
	}
	if err != nil {
		return nil, err
	}
	f := &file{Sheet: s, table: &Table{columns: map[string]int{}}, seed: s.Column(seedColumn), source: s.Column(sourceColumn)}
	for _, step := range []func() error{f.readHeader, f.readRows, f.sortRows} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return f.table, nil
}

// file is a CSV file from which a table is being read.
type file struct {
	*sheet.Sheet
	table                    *Table
	seed, source             int   // indexes of these columns
	settings, results, added []int // indexes of the other columns
	mark                     rune  // decimal mark
	uneven                   error // names a cell because of which its column is not a setting; nil if there is none
}

// readHeader decides what each column contains.
func (f *file) readHeader() error {
	t := f.table
	if len(f.Rows) > 0 {
		t.version, _, _ = parseSource(f.Rows[0].Cells[f.source]) // readRows reports a wrong cell
	}
	for _, row := range f.Above {
		t.titles = append(t.titles, row.Cells)
	}
	for i, title := range f.Header.Cells {
		_, repeated := t.columns[title]
		switch {
		case i == f.seed || i == f.source:
		case f.isAxisColumn(i):
			f.settings, t.Names = append(f.settings, i), append(t.Names, title)
		case !isResult(title, t.version):
			f.added, t.added = append(f.added, i), append(t.added, title)
		case repeated:
			return f.Errorf(f.Header, i, "an earlier column has the same title: rename or delete one of them")
		case strings.HasPrefix(title, "checks.rule.."):
			return f.Errorf(f.Header, i,
				"R has replaced characters of the titles by points: read the original file with check.names = FALSE")
		default:
			t.columns[title], f.results = len(f.results), append(f.results, i)
		}
	}
	i := slices.IndexFunc(f.Header.Cells, func(title string) bool { return isResult(strings.ToLower(title), t.version) })
	if i > f.source && len(f.results) == 0 {
		return f.Errorf(f.Header, i, "the titles of results have been changed: restore their lower-case letters")
	}
	f.mark = f.DecimalMark(f.results)
	return nil
}

// rowNumbers lists the titles that R and pandas give to a column of row numbers.
var rowNumbers = []string{"", "X", "...1", "index", "Unnamed: 0"}

// isAxisColumn reports whether a column contains the values of an axis: it precedes the seeds, and has one value for
// each point.
func (f *file) isAxisColumn(column int) bool {
	title := f.Header.Cells[column]
	result := isResult(title, f.table.version) && title != "blocks" // blocks is also a statement
	if column > f.seed || slices.Contains(rowNumbers, title) || result {
		return false
	}
	firsts := map[string]sheet.Row{} // first row of each point
	for _, row := range f.Rows {
		first, known := firsts[row.Cells[f.source]]
		if !known {
			first, firsts[row.Cells[f.source]] = row, row
		}
		switch value := row.Cells[column]; {
		case value == "":
			f.uneven = f.Errorf(row, column, "the setting is missing: fill it in")
			return false
		case value != first.Cells[column]:
			f.uneven = f.Errorf(row, column, "the setting is %q, but %q in line %d, which has the same source: correct one of them",
				value, first.Cells[column], first.Line)
			return false
		}
	}
	return true
}

func (f *file) readRows() error {
	lines := make(map[run]int, len(f.Rows))
	for _, row := range f.Rows {
		r := &Row{line: row.Line}
		if err := cmp.Or(f.readRunIdentity(row, r), f.readResults(row, r)); err != nil {
			return err
		}
		if first := lines[r.run]; first > 0 && f.table.inexact == nil {
			return f.Errorf(row, f.seed, "line %d contains the same run: delete one of the two lines", first)
		}
		lines[r.run] = row.Line
		for _, i := range f.settings {
			// The values of an axis have no commas, so this is a decimal comma.
			r.Values = append(r.Values, strings.ReplaceAll(row.Cells[i], ",", "."))
		}
		for _, i := range f.added {
			r.notes = append(r.notes, row.Cells[i])
		}
		f.table.Rows = append(f.table.Rows, r)
	}
	return nil
}

// readRunIdentity reads the cells that identify a run.
func (f *file) readRunIdentity(row sheet.Row, r *Row) error {
	t, seed, source := f.table, row.Cells[f.seed], row.Cells[f.source]
	version, text, ok := parseSource(source)
	switch {
	case source == "" || source == sourceColumn:
		return f.Errorf(row, f.source, "this line is not a run: delete it, or move it to another file")
	case !ok:
		return f.Errorf(row, f.source, "%q is not what cairn wrote: another program has changed it; use the original file", source)
	case len(t.Rows) > 0 && version != t.version:
		return f.Errorf(row, f.source, "this run is from cairn %s, but the first one from cairn %s: keep them in separate files",
			version, t.version)
	}
	t.version, r.text = version, text
	var exact bool
	if r.seed, exact, ok = parseSeed(seed); !ok {
		return f.Errorf(row, f.seed, "%q is not a seed: save the seeds as whole numbers without separators", seed)
	}
	if !exact && t.inexact == nil {
		t.inexact = f.Errorf(row, f.seed, "%w to %s", ErrRoundedSeed, seed)
	}
	return nil
}

// parseSeed parses a seed, which other programs may have written as 12.0 or 8.24417E+14. The seed is not exact if it
// is so large that spreadsheet programs round it, and some of its digits are missing.
func parseSeed(cell string) (seed uint64, exact, ok bool) {
	if seed, err := strconv.ParseUint(cell, 10, 64); err == nil {
		return seed, true, true
	}
	cell = strings.ToLower(strings.Replace(cell, ",", ".", 1))
	x, ok := sheet.Number(cell, '.')
	if thousands := strings.HasSuffix(cell, ".000"); !ok || thousands || x < 0 || x >= math.MaxUint64 || x != math.Trunc(x) {
		return 0, false, false
	}
	digits, _, _ := strings.Cut(strings.Replace(cell, ".", "", 1), "e")
	return uint64(x), x < 1e11 || x < 1<<53 && len(digits) >= len(strconv.FormatUint(uint64(x), 10)), true
}

// readResults reads the results of a run. The run has finished if it has any.
func (f *file) readResults(row sheet.Row, r *Row) error {
	r.cells = make([]string, len(f.results))
	for k, i := range f.results {
		if sheet.Missing(row.Cells[i]) {
			continue
		}
		var err error
		if r.cells[k], err = parseResult(f.Header.Cells[i], row.Cells[i], f.mark); err != nil {
			return f.Errorf(row, i, "%w: %s", err, correctOrClear)
		}
		r.done = true
	}
	if !r.done {
		return nil
	}
	name := f.table.missingResult(r)
	if k, known := f.table.columns[name]; known {
		return f.Errorf(row, f.results[k], "the run has other results, but not this one: %s", correctOrClear)
	}
	if name != "" {
		return fmt.Errorf("line %d: the column %s is missing: restore it, with this title", f.Header.Line, name)
	}
	return nil
}

const correctOrClear = "correct the cell, or clear all results in this line to repeat the run"

// parseResult returns a cell of the named column in the notation that Write uses.
func parseResult(name, cell string, mark rune) (string, error) {
	if isVerdict(name) {
		v := judge.Verdict(strings.ToLower(cell))
		if !slices.Contains([]judge.Verdict{judge.Pass, judge.Fail, judge.Unknown, judge.Open}, v) {
			return "", fmt.Errorf("%q is not a verdict, such as pass or fail", cell)
		}
		return string(v), nil
	}
	switch x, ok := sheet.Number(cell, mark); {
	case !ok:
		return "", fmt.Errorf("%q is not a number such as 1234%c5", cell, mark)
	case x == math.Trunc(x):
		return strconv.FormatFloat(x, 'f', -1, 64), nil
	default:
		return decimal(x), nil
	}
}

// sortRows groups the rows by point, in the order of the points' first rows, and sorts the rows of each point by seed.
func (f *file) sortRows() error {
	first := map[string]int{} // first line of each point, by its hash
	lines := map[string]int{} // the same, by its settings
	for _, r := range f.table.Rows {
		if first[r.text] > 0 {
			continue
		}
		settings := strings.Join(r.Values, "\n")
		if other := lines[settings]; other > 0 {
			return cmp.Or(f.uneven, fmt.Errorf("lines %d and %d have the same settings, but different sources: "+
				"keep all settings to the left of the column seed, and different sweeps in different files", other, r.line))
		}
		first[r.text], lines[settings] = r.line, r.line
	}
	slices.SortStableFunc(f.table.Rows, func(a, b *Row) int {
		return cmp.Or(cmp.Compare(first[a.text], first[b.text]), cmp.Compare(a.seed, b.seed))
	})
	return nil
}
