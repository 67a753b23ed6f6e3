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
	Emptied []string   // the marks that were removed from other rows, such as "Ada (safe)"
}

// NamePair has the student's name in a row before and after a change.
type NamePair struct{ From, To string }

// add records what a merge has done with a row that stays. marks is Layout.marks.
func (r *Report) add(before, after savedRow, marks []string) {
	name := before.was[student]
	for _, title := range marks {
		if before.was[title] != "" && after.was[title] == "" {
			r.Emptied = append(r.Emptied, fmt.Sprintf("%s (%s)", after.was[student], title))
		}
	}
	switch {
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
	if len(r.Emptied) > 0 {
		fmt.Fprintf(w, "it no longer has the mark of %s\n", joinNames(r.Emptied))
	}
}

func joinNames(names []string) string {
	var plain []string
	for _, name := range names {
		plain = append(plain, oneLine(name, 300))
	}
	return strings.Join(plain, ", ")
}
