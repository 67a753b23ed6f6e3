package terminal

import (
	"regexp"
	"slices"
	"strings"

	"charm.land/lipgloss/v2"
)

// fit returns tables that have all cells of t, and need no more than the given width. If no layout of the whole table
// fits, its columns continue in further tables, which repeat those that name the rows.
func (t Table) fit(width int) []Table {
	if whole, ok := t.layout(width); ok {
		return []Table{whole}
	}
	keys, all := t.keyColumns(width), t.columnCount()
	end := all - 1
	for ; end > keys+1; end-- {
		hasHeading := cell(t[0], end) != "" // otherwise, the column belongs to the one before it
		if _, ok := t.part(keys, keys, end).layout(width); ok && hasHeading {
			break
		}
	}
	return append(t.part(keys, keys, end).fit(width), t.part(keys, end, all).fit(width)...)
}

// layout returns the plainest form of the whole table that fits. Two columns always do, because Wrap moves the second
// one below the first if necessary.
func (t Table) layout(width int) (_ Table, ok bool) {
	const usualHeading = 9 // at this width, most headings take two lines
	if t.columnCount() <= 2 || t.fits(width) {
		return t, true
	}
	forms := []Table{t.withNarrowHeadings(usualHeading), t.withNarrowHeadings(0)}
	if t.columnWidth(0) > width/2 {
		forms = append(forms, t.withFirstCellsAbove(), forms[0].withFirstCellsAbove())
	}
	if t.columnWidth(t.columnCount()-1) > width/2 {
		forms = append(forms, t.withLastCellsBelow())
	}
	for _, form := range forms {
		if form.fits(width) {
			return form, true
		}
	}
	return nil, false
}

// fits reports whether the last cell of every row fits behind the others, or can be wrapped there.
func (t Table) fits(width int) bool {
	for before, last := range t.lines() {
		room := width - lipgloss.Width(before)
		switch {
		case lipgloss.Width(last) <= room:
		case lipgloss.Width(before) <= smallIndent: // no layout has more room
		case room < minTextWidth(width), len(splitWords(last)) == 1:
			return false
		}
	}
	return true
}

// plainHeading matches a heading that may be broken. That excludes figures and paths, which a table without headings
// has in its first row.
var plainHeading = regexp.MustCompile(`^[A-Za-z', ]*$`)

// withNarrowHeadings breaks each heading between words, to the width of the cells below it, or to least if that is
// more.
func (t Table) withNarrowHeadings(least int) (narrow Table) {
	body := t[1:]
	if len(body) == 0 {
		return t
	}
	for column, heading := range t[0] {
		if plainHeading.MatchString(heading) {
			longestWord := lipgloss.Width(strings.ReplaceAll(heading, " ", "\n"))
			heading = wrap("", heading, max(least, longestWord, body.columnWidth(column)))
		}
		for i, line := range strings.Split(heading, "\n") {
			if i == len(narrow) {
				narrow = append(narrow, make([]string, len(t[0])))
			}
			narrow[i][column] = line
		}
	}
	return append(narrow, body...)
}

// withFirstCellsAbove gives the first cell of each row, such as an id, a line of its own.
func (t Table) withFirstCellsAbove() (tall Table) {
	for _, row := range t {
		if cell(row, 0) != "" {
			tall = append(tall, row[:1])
		}
		if len(row) > 1 {
			tall = append(tall, slices.Concat([]string{""}, row[1:]))
		}
	}
	return tall
}

// withLastCellsBelow gives each cell of the last column, such as an id or a reason, an indented line of its own.
func (t Table) withLastCellsBelow() (tall Table) {
	last := t.columnCount() - 1
	for _, row := range t {
		tall = append(tall, row[:min(last, len(row))])
		if text := cell(row, last); text != "" {
			tall = append(tall, []string{columnGap + text})
		}
	}
	return tall
}

// keyColumns returns how many of the first columns it takes to tell the rows apart. They must leave a third of the
// width, and two other columns. If that is impossible, keyColumns returns 1.
func (t Table) keyColumns(width int) int {
	used := 0
	for keys := 1; keys <= t.columnCount()-2; keys++ {
		used += t.columnWidth(keys-1) + len(columnGap)
		names := map[string]bool{}
		for _, row := range t.part(keys, 0, 0)[1:] {
			names[strings.Join(row, columnGap)] = true
		}
		if len(names) == len(t)-1 && used <= width*2/3 {
			return keys
		}
	}
	return 1
}

// part returns the first columns, followed by those from one index up to another.
func (t Table) part(first, from, to int) (part Table) {
	for _, row := range t {
		n := len(row)
		part = append(part, slices.Concat(row[:min(first, n)], row[min(from, n):min(to, n)]))
	}
	return part
}

func (t Table) columnCount() (count int) {
	for _, row := range t {
		count = max(count, len(row))
	}
	return count
}

func (t Table) columnWidth(column int) (width int) {
	for _, row := range t {
		width = max(width, lipgloss.Width(cell(row, column)))
	}
	return width
}

// cell returns a cell of a row, or "" if the row is shorter.
func cell(row []string, column int) string {
	if column >= len(row) {
		return ""
	}
	return row[column]
}
