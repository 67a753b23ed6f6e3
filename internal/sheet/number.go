package sheet

import (
	"slices"
	"strconv"
	"strings"
)

// Missing reports whether a cell is empty, or contains what R, pandas or a spreadsheet program writes for a missing
// value.
func Missing(cell string) bool {
	return slices.Contains([]string{"", "NA", "<NA>", "N/A", "#N/A", "NaN", "nan", "NULL", "None"}, cell)
}

// DecimalMark returns the decimal mark of the numbers in the given columns: a point or a comma. The first number that
// is unambiguous decides; 1,234 is not, because its comma may separate thousands. Without such a number, the mark is a
// comma if semicolons separate the cells.
func (s *Sheet) DecimalMark(columns []int) rune {
	for _, row := range s.Rows {
		for _, column := range columns {
			for _, mark := range ".," {
				whole, fraction, found := strings.Cut(strings.TrimPrefix(row.Cells[column], "-"), string(mark))
				thousands := len(fraction) == 3 && len(whole) <= 3 && whole != "" && whole != "0"
				if _, ok := Number(row.Cells[column], mark); ok && found && !thousands {
					return mark
				}
			}
		}
	}
	if s.Separator == ';' {
		return ','
	}
	return '.'
}

// Number parses a finite number with the given decimal mark, such as 12, -0,5 or 1,5E-05. It refuses separators of
// thousands.
func Number(cell string, mark rune) (x float64, ok bool) {
	if strings.ContainsFunc(cell, func(r rune) bool { return r != mark && !strings.ContainsRune("0123456789+-eE", r) }) {
		return 0, false
	}
	x, err := strconv.ParseFloat(strings.Replace(cell, string(mark), ".", 1), 64)
	return x, err == nil
}
