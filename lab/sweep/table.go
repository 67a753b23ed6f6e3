package sweep

import (
	"encoding/csv"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Table contains the results of a sweep. It has one row for each run, including runs that have not finished.
type Table struct {
	Names   []string // names of the axes
	Rows    []*Row
	version string         // version of the program that made the runs
	columns map[string]int // maps the name of a result to its index in Row.cells
	titles  [][]string     // rows that the user has added above the header
	added   []string       // titles of the columns that the user has added
	unit    string         // what a note counts instead of runs; see pivotByPeriod
	inexact error          // names the first seed that a spreadsheet program has rounded; nil if all seeds are exact
}

// Row describes one run, and contains its results once it has finished.
type Row struct {
	Values []string // the run's value on each axis
	run
	done  bool
	cells []string // results in the order of Table.columns; empty results at the end may be omitted
	notes []string // cells in the order of Table.added; empty cells at the end may be omitted
	line  int      // line of the file from which the row was read
	point *Point
}

// run identifies a run. Its settings do not, because other programs change their notation, as from 0.10 to 0.1.
type run struct {
	text string // hash of the experiment's text with the run's settings
	seed uint64
}

// Table returns a table with a row for each run of the sweep, and no results yet.
func (s *Sweep) Table() *Table { return s.tableForVersion(s.version, "") }

// tableForVersion is like Table, but for runs of the given version. See hash for the parameter salt.
func (s *Sweep) tableForVersion(version, salt string) *Table {
	t := &Table{version: version, columns: map[string]int{}}
	for _, a := range s.Axes {
		t.Names = append(t.Names, a.Name)
	}
	for _, p := range s.Points {
		text := s.hashOf(salt, p)
		for i := range s.Seeds {
			t.Rows = append(t.Rows, &Row{Values: p.Values, run: run{text, p.first + i}, point: p})
		}
	}
	return t
}

// Version returns the version of the program that made the table's runs.
func (t *Table) Version() string { return t.version }

// Run executes the run that the row describes, and returns the results. The caller then passes them to Table.Finish.
func (r *Row) Run(ended func() error, reached func(part float64)) (Numbers, error) {
	return r.point.play(ended, r.seed, reached)
}

// Numbers are the results of a run.
type Numbers []number

// Finish stores the results of a run in its row.
func (t *Table) Finish(r *Row, list Numbers) {
	r.done = true
	for _, n := range list {
		t.setCell(r, n.name, n.text)
	}
}

func (t *Table) setCell(r *Row, name, text string) {
	i, known := t.columns[name]
	if !known {
		i = len(t.columns)
		t.columns[name] = i
	}
	r.cells = padded(r.cells, i+1)
	r.cells[i] = text
}

// padded appends empty cells until there are at least n.
func padded(cells []string, n int) []string {
	return append(cells, make([]string, max(0, n-len(cells)))...)
}

func (t *Table) cellText(r *Row, name string) string {
	if i, known := t.columns[name]; known && i < len(r.cells) {
		return r.cells[i]
	}
	return ""
}

// Numbers returns the names of all results: first those for the whole network, then those for parts of it, such as a
// single node.
func (t *Table) Numbers() []string {
	names := slices.AppendSeq(make([]string, 0, len(t.columns)), maps.Keys(t.columns))
	slices.SortFunc(names, func(a, b string) int {
		if parts := strings.Contains(a, "."); parts != strings.Contains(b, ".") {
			return map[bool]int{false: -1, true: 1}[parts]
		}
		return strings.Compare(a, b)
	})
	return names
}

// Finished reports whether the row contains the results of its run.
func (r *Row) Finished() bool { return r.done }

// Write writes the table as CSV. The output does not depend on the order in which the runs finished. The user's own
// columns follow the results.
func (t *Table) Write(to io.Writer) error {
	if t.inexact != nil {
		return t.inexact
	}
	w := csv.NewWriter(to)
	names := t.Numbers()
	header := slices.Concat(t.Names, []string{seedColumn, sourceColumn}, names, t.added)
	if err := w.WriteAll(append(slices.Clip(t.titles), header)); err != nil {
		return err
	}
	for _, r := range t.Rows {
		line := slices.Concat(r.Values, []string{strconv.FormatUint(r.seed, 10), source(t.version, r.text)})
		for _, name := range names {
			line = append(line, t.cellText(r, name))
		}
		if err := w.Write(padded(append(line, r.notes...), len(header))); err != nil {
			return err
		}
	}
	w.Flush()
	return w.Error()
}
