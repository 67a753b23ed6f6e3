package sheet

import "regexp"

// formula matches the beginning of a formula, at the beginning of a cell or after a separator. A spreadsheet program
// that expects the other separator ignores the quotation marks around the cell, and begins a new cell there.
var formula = regexp.MustCompile(`(^|[,;])([\s"]*[-=+@－＝＋＠])`)

// Guard puts an apostrophe before each formula in the text of a cell, so that spreadsheet programs show it instead of
// executing it. Guarding the result again does not change it.
func Guard(cell string) string { return formula.ReplaceAllString(cell, "$1'$2") }
