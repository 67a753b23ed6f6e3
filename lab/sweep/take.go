package sweep

import (
	"fmt"
	"slices"
	"strings"

	"cairn/internal/sheet"
)

// Restore returns a table with a row for each run of the sweep, and with the results and the user's own cells from a
// saved table. If the saved table has finished runs, the result has their version. The caller must not add runs to it
// unless this is the program's version.
func (s *Sweep) Restore(saved *Table) (*Table, error) {
	version := saved.version
	if !slices.ContainsFunc(saved.Rows, (*Row).Finished) {
		version = s.version
	}
	t := s.tableForVersion(version, s.savedHashSalt(saved, version))
	return t, t.Take(saved)
}

// savedHashSalt returns the salt of the hashes in a saved table whose runs are from the given version.
func (s *Sweep) savedHashSalt(saved *Table, version string) string {
	if version != firstVersion {
		return ""
	}
	hashes := map[string]bool{}
	for _, r := range saved.Rows {
		hashes[r.text] = true
	}
	for _, build := range firstBuilds {
		if slices.ContainsFunc(s.Points, func(p *Point) bool { return hashes[hash(build, p.Text)] }) {
			return build
		}
	}
	return ""
}

// Blank returns a table with the same runs as t, but without results and without the user's own cells.
func (t *Table) Blank() *Table {
	blank := &Table{Names: t.Names, version: t.version, columns: map[string]int{}, inexact: t.inexact}
	for _, r := range t.Rows {
		blank.Rows = append(blank.Rows, &Row{Values: r.Values, run: r.run, line: r.line, point: r.point})
	}
	return blank
}

// Take copies the results of finished runs from another table to t. It also copies the user's own cells and titles,
// unless t has its own in their place. It returns an error if t has no row for a run with results or such cells, or if
// the results are from another version of the program.
func (t *Table) Take(other *Table) error {
	if other.inexact != nil {
		return other.inexact
	}
	if other.version != t.version && slices.ContainsFunc(other.Rows, (*Row).Finished) {
		return fmt.Errorf("it contains runs of cairn %s, which cannot be combined with runs of cairn %s", other.version, t.version)
	}
	rows := make(map[run]*Row, len(t.Rows))
	for _, r := range t.Rows {
		rows[r.run] = r
	}
	names, notes := other.Numbers(), t.addUserColumns(other)
	for _, from := range other.Rows {
		r, own := rows[from.run], slices.Concat(from.Values, from.notes)
		if r == nil && (from.done || hasNotes(own, notes)) {
			return t.foreignRowError(from)
		}
		if r == nil {
			continue
		}
		r.copyNotes(own, notes)
		if from.done {
			r.done = true
			for _, name := range names {
				t.setCell(r, name, other.cellText(from, name))
			}
		}
	}
	if len(t.titles) == 0 {
		t.titles = other.titles
	}
	return nil
}

// addUserColumns adds the user's own columns of another table to t. They include columns that only looked like settings
// when the other table was read. For each setting and each added column of the other table, addUserColumns returns the
// index in t.added, or -1 if the column is a setting of t.
func (t *Table) addUserColumns(other *Table) (to []int) {
	for _, title := range slices.Concat(other.Names, other.added) {
		i := -1
		if !slices.ContainsFunc(t.Names, func(name string) bool { return inR(name) == inR(title) }) {
			i = 0
			for i < len(t.added) && (t.added[i] != title || slices.Contains(to, i)) { // several columns may have the same title
				i++
			}
		}
		if i == len(t.added) {
			t.added = append(t.added, title)
		}
		to = append(to, i)
	}
	return to
}

// inR returns the title of a setting as R's read.csv changes it.
func inR(title string) string {
	return strings.NewReplacer(" ", ".", "-", ".", "|", ".", ":", ".").Replace(title)
}

func hasNotes(cells []string, to []int) bool {
	for i, cell := range cells {
		if to[i] >= 0 && !sheet.Missing(cell) {
			return true
		}
	}
	return false
}

// copyNotes copies cells[i] to r.notes[to[i]], unless there already is a value.
func (r *Row) copyNotes(cells []string, to []int) {
	for i, cell := range cells {
		if to[i] < 0 || cell == "" {
			continue
		}
		r.notes = padded(r.notes, to[i]+1)
		if sheet.Missing(r.notes[to[i]]) {
			r.notes[to[i]] = cell
		}
	}
}

// foreignRowError returns the error for a row of another table for which t has no row.
func (t *Table) foreignRowError(from *Row) error {
	switch {
	case !slices.ContainsFunc(t.Rows, func(r *Row) bool { return r.seed == from.seed }):
		return fmt.Errorf("line %d is a run of another sweep, with other settings or seeds", from.line)
	case t.version == firstVersion:
		return fmt.Errorf("line %d is a run of another text of the scenario, or of another build of cairn %s", from.line, t.version)
	}
	return fmt.Errorf("line %d is a run of another text of the scenario, or with another choice of --no-skip", from.line)
}
