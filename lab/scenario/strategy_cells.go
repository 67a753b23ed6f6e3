package scenario

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// textRow is a row in the text of a strategy.
type textRow struct {
	line  int
	text  string
	cells []string // in lower case; an empty cell is ""
}

// strategyRows splits the text of a strategy into rows and cells. It leaves out what spreadsheet programs, R and pandas
// add to a table: titles above the header, numbers of rows, and empty rows and columns. The last cell of a row is never
// empty.
func strategyRows(text string) (rows []textRow) {
	for i, line := range strings.Split(strings.ToLower(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		for part := range strings.SplitSeq(line, "/") {
			if words := wordsOf(part); len(words) > 0 && words[0] != "sep=" { // `sep=;` names the separator for Excel
				rows = append(rows, textRow{i + 1, part, words})
			}
		}
	}
	header := slices.IndexFunc(rows, func(r textRow) bool { return r.cells[0] == "lead" })
	for ; header > 0 && !isInteger(rows[0].cells[0]); header-- {
		rows = rows[1:]
	}
	tabs := tabsSeparate(rows)
	for i := range rows {
		rows[i].splitIntoCells(tabs)
	}
	first := 0
	if header == 0 {
		first = slices.Index(rows[0].cells, "lead")
	}
	if slices.ContainsFunc(rows, func(r textRow) bool {
		return len(r.cells) <= first || !isInteger(r.cells[first]) && r.cells[first] != "lead"
	}) {
		first = 0 // the columns before the header's first title are not those of row numbers
	}
	return withoutEmptyColumns(rows, first)
}

func isInteger(cell string) bool {
	_, err := strconv.Atoi(cell)
	return err == nil
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;\"\ufeff", r) })
}

// tabsSeparate reports whether each tab ends a cell, as in a file that a program has saved. Otherwise, consecutive
// tabs only align the text.
func tabsSeparate(rows []textRow) bool {
	return !slices.ContainsFunc(rows, func(r textRow) bool { return strings.Count(r.text, "\t") != strings.Count(rows[0].text, "\t") }) ||
		strings.HasPrefix(rows[0].text, "lead\t0\t1\t")
}

// splitIntoCells sets the row's cells, including the empty ones.
func (r *textRow) splitIntoCells(tabs bool) {
	text := strings.ReplaceAll(r.text, ";", ",")
	if tabs && !strings.Contains(text, ",") {
		text = strings.ReplaceAll(text, "\t", ",")
	}
	r.cells = nil
	for cell := range strings.SplitSeq(text, ",") {
		words := wordsOf(cell)
		if len(words) == 0 || len(words) == 1 && words[0] == "na" { // R writes NA in empty cells
			words = []string{""}
		}
		r.cells = append(r.cells, words...)
	}
}

// withoutEmptyColumns removes the columns before the first one, those that are empty in all rows, and the empty cells
// at the end of each row.
func withoutEmptyColumns(rows []textRow, first int) []textRow {
	used := map[int]bool{}
	for _, r := range rows {
		for i, cell := range r.cells {
			used[i] = used[i] || cell != "" && i >= first
		}
	}
	for k, r := range rows {
		var cells []string
		for i, cell := range r.cells {
			if used[i] {
				cells = append(cells, cell)
			}
		}
		for len(cells) > 0 && cells[len(cells)-1] == "" {
			cells = cells[:len(cells)-1]
		}
		rows[k].cells = cells
	}
	return rows
}
