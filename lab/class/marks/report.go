package marks

import (
	"cmp"
	"fmt"
	"io"
	"strings"
)

// Report lists what the teacher must know about a merge.
type Report struct {
	Copies  []NamePair // the rows that were recognised as the teacher's copies
	Kept    []string   // the students whose rows differ from their results
	Renamed []NamePair // the rows that have got another student's name
	Removed []string   // the students whose rows were removed
}

// NamePair has the student's name in a row before and after a change.
type NamePair struct{ From, To string }

// add records what a merge has done with a row. after is nil if the row was removed.
func (r *Report) add(before savedRow, after *savedRow) {
	name := before.was[student]
	switch {
	case after == nil:
		r.Removed = append(r.Removed, name)
	case after.kept:
		r.Kept = append(r.Kept, cmp.Or(after.was[student], after.now[student]))
	case name != "" && nameKey(name) != nameKey(after.was[student]):
		r.Renamed = append(r.Renamed, NamePair{From: name, To: after.was[student]})
	}
}

// write prints the report below a line that names the table.
func (r Report) write(w io.Writer) {
	for _, p := range r.Copies {
		fmt.Fprintf(w, "it keeps the row that you have copied from %s for %s\n", oneLine(p.From, 100), oneLine(p.To, 100))
	}
	if len(r.Kept) > 0 {
		fmt.Fprintf(w, "it keeps your changes or an earlier mark, instead of the new result, for %s\n", joinNames(r.Kept))
	}
	for _, p := range r.Renamed {
		fmt.Fprintf(w, "it now has %s instead of %s\n", oneLine(p.To, 100), oneLine(p.From, 100))
	}
	if len(r.Removed) > 0 {
		fmt.Fprintf(w, "it no longer has the row of %s\n", joinNames(r.Removed))
	}
}

func joinNames(names []string) string {
	var plain []string
	for _, name := range names {
		plain = append(plain, oneLine(name, 300))
	}
	return strings.Join(plain, ", ")
}
