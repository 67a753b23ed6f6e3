package marks

import (
	"slices"
	"strings"

	"cairn/internal/sheet"
	"cairn/lab/exercise"
)

// Merge adds new results to the list. It updates the rows that the program has written, appends the other results, and
// removes the rows of errors that no longer occur, and of replaced hand-ins. It never changes a row that the teacher
// has edited or added, or a cell in another column. It keeps the marks of solutions that are no longer in the folder,
// or can no longer be checked.
//
// Merge returns the number of rows that it has kept, although they are not among the results.
func (l *List) Merge(results []Row) (kept int) {
	saved := make([]savedRow, len(l.rows))
	for i, row := range l.rows {
		saved[i] = l.parseRow(row)
	}
	var fresh []cells
	for _, r := range results {
		fresh = append(fresh, r.cells())
	}
	fresh = pair(saved, fresh)

	l.rows = nil
	for i := range saved {
		s := &saved[i]
		switch {
		case s.now != nil:
			if l.writeResultToRow(s) {
				kept++
			}
		case s.intact && !s.annotated && (s.was[result] == string(exercise.Unreadable) || s.isReplaced(results)):
			continue
		default:
			kept++
		}
		l.rows = append(l.rows, s.row)
	}
	for i := range fresh {
		s := &savedRow{row: make([]string, len(l.header)), intact: true, now: &fresh[i]}
		l.writeResultToRow(s)
		l.rows = append(l.rows, s.row)
	}
	return kept
}

// savedRow is a row that was in the list before Merge.
type savedRow struct {
	row       []string
	was       cells  // the program's columns of row, guarded, because a spreadsheet program may have removed the guards
	now       *cells // the result that belongs to the row, if any
	intact    bool   // whether the fingerprint shows that the teacher has changed none of these cells
	annotated bool   // whether the row has a value in another column
}

func (l *List) parseRow(row []string) savedRow {
	s := savedRow{row: row}
	for column, cell := range row {
		if i := slices.Index(l.columns[:], column); i >= 0 {
			s.was[i] = cell
		} else if cell != "" {
			s.annotated = true
		}
	}
	s.was = s.was.withFormulasEscaped()
	s.intact = strings.HasSuffix(s.was[fingerprint], "-"+s.was.checksum())
	return s
}

// isReplaced reports whether the row is from a hand-in that one of the results replaces.
func (s *savedRow) isReplaced(results []Row) bool {
	return slices.ContainsFunc(results, func(r Row) bool {
		return strings.HasPrefix(s.was[fingerprint], "f"+r.id+"-") &&
			slices.ContainsFunc(r.Replaces, func(name string) bool { return sheet.Guard(oneLine(name, 1000)) == s.was[file] })
	})
}

// writeResultToRow writes a result into its row, unless the row must be kept. It reports whether the row still differs
// from the result.
func (l *List) writeResultToRow(s *savedRow) (differs bool) {
	replace := s.intact || s.was[fingerprint] == "" && repeats(&s.was, s.now)
	if s.now[result] == string(exercise.Uncheckable) &&
		slices.Contains([]exercise.Outcome{exercise.Solved, exercise.NotSolved}, exercise.Outcome(s.was[result])) {
		replace = false
	}
	for i, column := range l.columns {
		if replace || i == fingerprint || s.was[i] == s.now[i] {
			s.row[column] = s.now[i]
		} else {
			differs = true
		}
	}
	return differs
}

// pair finds the result that belongs to each saved row, and returns the results that belong to none. Intact rows choose
// first, because a teacher may have added a row by copying one.
func pair(saved []savedRow, fresh []cells) (rest []cells) {
	taken := make([]bool, len(fresh))
	for _, belongs := range matches {
		for _, intact := range []bool{true, false} {
			for i := range saved {
				s := &saved[i]
				for k := 0; k < len(fresh) && s.now == nil && s.intact == intact; k++ {
					if !taken[k] && belongs(&s.was, &fresh[k]) {
						s.now, taken[k] = &fresh[k], true
					}
				}
			}
		}
	}
	for k := range fresh {
		if !taken[k] {
			rest = append(rest, fresh[k])
		}
	}
	return rest
}

// matches lists the ways in which a saved row can belong to a result, from the most to the least certain.
var matches = []func(was, now *cells) bool{
	func(was, now *cells) bool { return was[file] == now[file] && was[fingerprint] == now[fingerprint] },
	func(was, now *cells) bool { return was[file] == now[file] && sameID(was, now) },
	sameID, // the file was renamed, or the archive was downloaded again
	func(was, now *cells) bool { return sameAttempt(was, now) && repeats(was, now) },
	func(was, now *cells) bool { return sameAttempt(was, now) && was[result] == now[result] },
	func(was, now *cells) bool {
		// If the row still has the form of a failed check, the teacher has not changed the mark: the student has
		// replaced the file with a better solution, which must not be hidden.
		improved := was[result] == string(exercise.NotSolved) && strings.Contains(was[why], ": ") && now[result] == string(exercise.Solved)
		return sameAttempt(was, now) && !improved
	},
}

// repeats reports whether a result contains the mark and the reason of a saved row, so that replacing the row loses
// nothing.
func repeats(was, now *cells) bool {
	return was[result] == now[result] && strings.Contains(now[why], was[why])
}

func sameID(was, now *cells) bool {
	return strings.HasPrefix(was[fingerprint], now[fingerprint][:strings.Index(now[fingerprint], "-")])
}

// sameAttempt reports whether a row without a fingerprint describes the same attempt in the same file as a result. For
// a solution in an archive, 0.3.0 named only the archive.
func sameAttempt(was, now *cells) bool {
	if was[fingerprint] != "" || [try + 1]string(was[:]) != [try + 1]string(now[:]) {
		return false
	}
	saved := strings.ReplaceAll(was[file], `\`, "/")
	return saved == now[file] || now[student] != "" && strings.HasPrefix(now[file], saved+"/")
}
