package marks

import (
	"maps"
	"slices"
	"strings"

	"cairn/internal/sheet"
)

// merge adds sealed results to the table. It updates the rows that the program has written, and appends the other
// results. It never changes a cell that the teacher has edited, a row that the teacher has added, or another column.
// It removes an unedited row without a result if sourceIsGone accepts it.
func (t *Table) merge(results []cells, sourceIsGone func(cells) bool) (report Report) {
	t.addColumns(t.layout.titles...)
	if slices.ContainsFunc(results, t.layout.usesAdded) {
		t.addColumns(t.layout.added...)
	}
	t.addColumns(fingerprint)
	saved := t.savedRows()
	t.before = saved
	for _, now := range t.layout.pair(saved, results) {
		saved = append(saved, savedRow{row: make([]string, len(t.header)), now: now, intact: true})
	}
	t.rows = nil
	t.merged = nil
	own := t.ownColumns()
	for _, s := range saved {
		if s.isObsolete(sourceIsGone) {
			report.Removed = append(report.Removed, s.was[student])
			continue
		}
		kept := s.now != nil && !t.update(&s)
		t.rows = append(t.rows, s.row)
		after := t.layout.readRow(own, s.row)
		after.now = s.now
		after.outranks = s.outranks
		after.kept = kept
		after.line = len(t.above) + 1 + len(t.rows)
		t.merged = append(t.merged, after)
		report.add(s, after, t.layout.marks)
	}
	return report
}

// savedRow is a row of the table, before or after merge.
type savedRow struct {
	row       []string
	was       cells // the program's columns of row, guarded, because a spreadsheet program may have removed the guards
	now       cells // the result that belongs to the row, if any
	intact    bool  // whether the fingerprint shows that the teacher has changed none of these cells
	annotated bool  // whether the row has a value in another column
	outranks  bool  // whether the row counts instead of now; set by merge
	kept      bool  // whether the row differs from now; set by merge
	line      int   // the row's number in a spreadsheet program; set by merge
}

// isObsolete reports whether merge removes the row.
func (s *savedRow) isObsolete(sourceIsGone func(cells) bool) bool {
	return s.now == nil && s.intact && !s.annotated && sourceIsGone(s.was)
}

// isOnlySaved reports whether none of the merged results contains the row's work.
func (s *savedRow) isOnlySaved() bool { return s.now == nil || s.outranks }

// ownColumns returns the titles of the columns that the program fills, by their positions.
func (t *Table) ownColumns() map[int]string {
	own := map[int]string{}
	for _, title := range append(t.layout.allTitles(), fingerprint) {
		own[t.column(title)] = title
	}
	return own
}

func (t *Table) savedRows() (list []savedRow) {
	own := t.ownColumns()
	for _, row := range t.rows {
		list = append(list, t.layout.readRow(own, row))
	}
	return list
}

func (l *Layout) readRow(own map[int]string, row []string) savedRow {
	s := savedRow{row: row, was: cells{}}
	for column, cell := range row {
		if title, isOwn := own[column]; isOwn {
			s.was[title] = sheet.Guard(cell)
		} else if cell != "" {
			s.annotated = true
		}
	}
	s.intact = l.isIntact(s.was)
	return s
}

// update merges a result into its row. It reports whether the row then equals the result.
func (t *Table) update(s *savedRow) (equal bool) {
	l := t.layout
	original, known := l.original(*s)
	s.outranks = s.was != nil && l.outranks(original, s.now)
	switch {
	case !known || l.inherits == nil:
	case s.outranks:
		counting := maps.Clone(original)
		l.amend(counting, l.inherits(s.now, original, s.now[file]))
		t.write(s, original, known, counting)
	default:
		l.amend(s.now, l.inherits(original, s.now, earlierHandIn))
	}
	return !s.outranks && t.write(s, original, known, s.now)
}

// write copies sealed cells into a row, as far as that loses nothing, and reports whether the row then equals them.
// original and known are the results of Layout.original.
func (t *Table) write(s *savedRow, original cells, known bool, now cells) (equal bool) {
	l := t.layout
	replace := s.intact || (s.was[fingerprint] == "" && l.repeats(s.was, now))
	extend := !l.usesAdded(s.was) // an earlier version has written the row
	retyped := isRetyped(s.was, now)
	equal = true
	for _, title := range append(l.allTitles(), fingerprint) {
		unchanged := (known && original[title] == s.was[title]) || (title == student && retyped)
		switch column := t.column(title); {
		case column < 0:
		case replace || unchanged || title == fingerprint || s.was[title] == now[title] || extend && slices.Contains(l.added, title):
			s.row[column] = now[title]
		default:
			equal = false
		}
	}
	return equal
}

// original returns a saved row as the program wrote it, if that is known, and otherwise as it is.
//
// A cell that differs from the new result was changed either by the teacher, or by the student's further work. In the
// first case, the new result still has its original value. So original takes some of these cells from the result,
// until the row has the checksum in its fingerprint. That fails if both have changed the same cell.
func (l *Layout) original(s savedRow) (row cells, known bool) {
	if s.was[fingerprint] == "" {
		return s.was, false
	}
	row = maps.Clone(s.was)
	var undo func(titles []string, most int) bool
	undo = func(titles []string, most int) bool {
		if l.isIntact(row) {
			return true
		}
		for i := 0; i < len(titles) && most > 0; i++ {
			title := titles[i]
			row[title] = s.now[title]
			if undo(titles[i+1:], most-1) {
				return true
			}
			row[title] = s.was[title]
		}
		return false
	}
	differing := slices.DeleteFunc(l.allTitles(), func(title string) bool { return s.was[title] == s.now[title] })
	return row, undo(differing, l.corrections)
}

// pair finds the result that belongs to each saved row, and returns the results that belong to none. Intact rows choose
// first, because a teacher may have added a row by copying one.
func (l *Layout) pair(saved []savedRow, results []cells) []cells {
	results = slices.Clone(results) // a result becomes nil once it has a row
	candidates := newIndex(results, cells.keys)
	for _, belongs := range l.matches {
		for _, intact := range []bool{true, false} {
			for i := range saved {
				s := &saved[i]
				if s.now != nil || s.intact != intact || s.was.isCopy() {
					continue
				}
				k := candidates.first(s.was.keys(), func(k int) bool { return results[k] != nil && belongs(s.was, results[k]) })
				if k >= 0 {
					s.now, results[k] = results[k], nil
				}
			}
		}
	}
	return slices.DeleteFunc(results, func(now cells) bool { return now == nil })
}

// keys returns the row's keys in an index: its id, its owner and, in a table of Grades, the number of the work.
func (c cells) keys() []string {
	keys := append(c.owner().keys(), "id "+c.id())
	if _, work, found := strings.Cut(c.id(), "n"); found {
		keys = append(keys, "work "+work)
	}
	return keys
}

func sameID(was, now cells) bool { return was.id() == now.id() }
