package marks

import (
	"cmp"
	"slices"
	"strings"

	"cairn/lab/class/exercise"
)

// copySuffix replaces the checksum in the fingerprint of a row that the teacher has copied for another student. The
// fingerprint is then fID-ACCOUNT-copy, with a hash of the original's account. No result belongs to such a row.
const copySuffix = "-copy"

func (c cells) isCopy() bool { return strings.HasSuffix(c[fingerprint], copySuffix) }

// hasCopiedAccount reports whether the row is a copy that still has the account of its original.
func (c cells) hasCopiedAccount() bool {
	return c.isCopy() && strings.HasSuffix(c[fingerprint], digest(c[account])+copySuffix)
}

// recordCopies finds the rows that the teacher has copied for another student since the last merge, and records that in
// their fingerprints. Without the record, a copy would look like a corrected name once its original is deleted.
func (t *Table) recordCopies(results []cells) (copies []NamePair) {
	saved := t.savedRows()
	byWork := newIndex(saved, func(s savedRow) []string { return s.was.workKeys() })
	byID := newIndex(results, func(now cells) []string { return []string{now.id()} })
	edits := make([]edit, len(saved))
	for i, s := range saved {
		edits[i] = s.editBeforeMerge(results, byID[s.was.id()])
	}
	for i, s := range saved {
		keys := s.was.workKeys()
		if s.intact || len(keys) == 0 {
			continue
		}
		leastEdited := slices.MinFunc(byWork.all(keys), func(a, b int) int { return cmp.Compare(edits[a], edits[b]) })
		original := saved[leastEdited].was
		if nameKey(s.was[student]) == nameKey(original[student]) && s.was[account] == original[account] {
			continue
		}
		t.rows[i][t.column(fingerprint)] = "f" + s.was.id() + "-" + digest(original[account]) + copySuffix
		copies = append(copies, NamePair{From: cmp.Or(original[student], original[file]), To: s.was[student]})
	}
	return copies
}

// workKeys returns the keys that a row shares with its copies. Earlier versions recorded no copies, so further work may
// have changed the fingerprint of the original, but not its id and hand-in.
func (c cells) workKeys() []string {
	if c[fingerprint] == "" || c.isCopy() {
		return nil
	}
	keys := []string{c[fingerprint]}
	r := c.row()
	mayRecur := slices.Contains([]exercise.Outcome{exercise.Uncheckable, exercise.Tampered, exercise.Unreadable}, r.Result)
	if r.typed != "" && !mayRecur { // a student has one row with a mark for each exercise, but one without for each file
		keys = append(keys, strings.Join([]string{r.id, r.typed, r.Account}, " "))
	}
	return keys
}

// editBeforeMerge returns what the teacher has changed in a row that has no result yet. sameID has the positions of the
// results with its id.
func (s *savedRow) editBeforeMerge(results []cells, sameID []int) edit {
	if s.intact {
		return unedited
	}
	hasName := func(i int) bool {
		return results[i][student] == s.was[student] && results[i][account] == s.was[account]
	}
	typed := s.was.row().typed
	if typed == digest(nameKey(s.was[student])) || (typed == "" && slices.ContainsFunc(sameID, hasName)) {
		return someCell
	}
	return nameCell
}
