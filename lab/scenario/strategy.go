package scenario

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/english"
)

// Move is an action of a miner with a private branch. The names are those of Sapirshtein, Sompolinsky and Zohar
// ("Optimal Selfish Mining Strategies in Bitcoin", 2016).
type Move byte

// All moves. If a move is not possible, the miner waits.
const (
	Adopt    Move = 'a' // give up the private branch, and mine on the honest one
	Override Move = 'o' // publish one block more than the honest branch has, which makes it stale
	Match    Move = 'm' // publish as many blocks as the honest branch has, at the same time as its last block
	Wait     Move = 'w' // publish nothing, and mine on the private branch
)

var moves = map[string]Move{"adopt": Adopt, "override": Override, "match": Match, "wait": Wait}

// Moment is the part of a strategy's state that depends on the last block, and on whether the miner has matched.
type Moment int

// All moments, in the order of the letters in a cell with three letters.
const (
	AfterOwn    Moment = iota // the miner has found the last block
	AfterHonest               // another miner has found the last block, so the miner can match it
	Competing                 // other miners know two branches of the same length, because the miner has matched
)

// Strategy says when a miner publishes or gives up its private branch. It is a table with one row for each lead: the
// number of blocks by which the private branch is longer than the honest one. The cells of a row are the moves for 0,
// 1, 2 and more honest blocks since the fork. A row's last cell also applies to more honest blocks, and a row also
// applies to higher leads up to the next row. With a lower lead than in the first row, the miner adopts.
type Strategy struct{ rows []leadRow }

type leadRow struct {
	lead  int
	cells []string // one letter, or one for each Moment
}

//go:embed builtin/selfish.strategy
var selfish string

// SelfishMining returns the strategy of the behaviour Selfish.
func SelfishMining() *Strategy {
	s, err := ParseStrategy(selfish)
	if err != nil {
		panic(err) // cannot happen, because a test parses the embedded file
	}
	return s
}

// Move returns the miner's move in the given state.
func (s *Strategy) Move(lead, honest int, m Moment) Move {
	next := slices.IndexFunc(s.rows, func(r leadRow) bool { return r.lead > lead })
	if next < 0 {
		next = len(s.rows)
	}
	if next == 0 {
		return Adopt
	}
	cells := s.rows[next-1].cells
	cell := cells[min(honest, len(cells)-1)]
	return Move(cell[min(int(m), len(cell)-1)])
}

// String returns the strategy in one line, as a `turn` event contains it: "0 w m / 1 w o".
func (s *Strategy) String() string {
	var rows []string
	for _, r := range s.rows {
		rows = append(rows, fmt.Sprint(r.lead, " ", strings.Join(r.cells, " ")))
	}
	return strings.Join(rows, " / ")
}

// MarshalText returns the same text as String.
func (s *Strategy) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses the result of MarshalText.
func (s *Strategy) UnmarshalText(text []byte) error {
	read, err := ParseStrategy(string(text))
	if err == nil {
		*s = *read
	}
	return err
}

// ParseStrategy parses a strategy. Rows end with the line or with a slash. Cells are separated by spaces, tabs, commas
// or semicolons, so that a spreadsheet's CSV file is valid too. A move is a word or its first letter. A cell may be
// empty if its state cannot occur. If there is an error, it is an *Error with the number of the line.
func ParseStrategy(text string) (*Strategy, error) {
	s := &Strategy{}
	var lines []int // line of each row of s
	for _, row := range strategyRows(text) {
		if problem := s.addRow(row.cells); problem != "" {
			return nil, &Error{row.line, problem}
		}
		if len(lines) < len(s.rows) {
			lines = append(lines, row.line)
		}
	}
	if len(s.rows) == 0 {
		return nil, &Error{1, "the strategy has no rows: write, for example, `1 wait override` for a lead of 1"}
	}
	for i, line := range lines {
		if problem := s.fillEmptyCells(i); problem != "" {
			return nil, &Error{line, problem}
		}
	}
	return s, nil
}

// addRow adds a row. It returns a description of the problem if the row is invalid.
func (s *Strategy) addRow(cells []string) (problem string) {
	if len(cells) == 0 {
		return ""
	}
	if cells[0] == "lead" {
		for i, honest := range cells[1:] {
			if strings.TrimPrefix(honest, "x") != strconv.Itoa(i) { // R turns the title 0 into X0
				return fmt.Sprintf("the title of column %d is %q, but must be %d: the columns are for 0, 1, 2 and more honest blocks",
					i+1, honest, i)
			}
		}
		return ""
	}
	lead, err := strconv.Atoi(cells[0])
	switch {
	case err != nil:
		return fmt.Sprintf("a row must start with the miner's lead, such as -1, 0 or 2, not with %q", cells[0])
	case len(s.rows) > 0 && lead <= s.rows[len(s.rows)-1].lead:
		return fmt.Sprintf("the row for a lead of %d must come before the one for %d", lead, s.rows[len(s.rows)-1].lead)
	case len(cells) == 1:
		return fmt.Sprintf("the row for a lead of %d has no moves: write adopt, override, match or wait", lead)
	}
	row := leadRow{lead: lead}
	for honest, cell := range cells[1:] {
		if m, known := moves[cell]; known {
			cell = string(m)
		}
		if len(cell) == 2 || len(cell) > 3 || strings.Trim(cell, "aomw") != "" {
			return fmt.Sprintf("unknown move %q in the column for %s: "+
				"write adopt, override, match or wait, or one or three of their first letters", cell,
				english.Plural(honest, "honest block", "honest blocks"))
		}
		row.cells = append(row.cells, cell)
	}
	s.rows = append(s.rows, row)
	return ""
}

// fillEmptyCells puts a move into each empty cell of row i. It returns a description of the problem if the miner can
// reach such a cell. A lead of −2, for example, is possible only with two or more honest blocks.
func (s *Strategy) fillEmptyCells(i int) (problem string) {
	row := s.rows[i]
	for honest, cell := range row.cells {
		if cell != "" {
			continue
		}
		if lead := max(row.lead, -honest); i == len(s.rows)-1 || lead < s.rows[i+1].lead {
			return fmt.Sprintf("the cell in the column for %s is empty, but the miner needs it with a lead of %d: "+
				"write adopt, override, match or wait", english.Plural(honest, "honest block", "honest blocks"), lead)
		}
		row.cells[honest] = string(Adopt)
	}
	return ""
}

// parseStrategy parses the strategy at the end of a `turn` event.
func (w *words) parseStrategy() *Strategy {
	if w.err != nil {
		return nil
	}
	if len(w.left) == 1 {
		w.fail("%q is not a strategy: only the program cairn reads strategies from files, so write the rows here, as in `following %v`",
			w.left[0], SelfishMining())
		return nil
	}
	s, err := ParseStrategy(strings.Join(w.left, " "))
	if err != nil {
		w.fail("%s", err.(*Error).Problem)
		return nil
	}
	w.left = nil
	return s
}

// WithStrategies returns the text of a scenario, event or setting with the strategies themselves in place of the names
// of their files.
func WithStrategies(text string, read func(file string) (string, error)) (string, error) {
	// followed matches the first word of a strategy in a `turn` event, or in a setting for such an event. It is not a
	// global variable, because the simulator that browsers download would then contain the package regexp.
	followed := regexp.MustCompile(`((?:\bturn[ \t]+\S+[ \t]+|[=,])following[ \t]+)([^\s,]+)`)
	var failed error
	var all strings.Builder
	for line := range strings.Lines(text) {
		code := withoutComment(line)
		all.WriteString(followed.ReplaceAllStringFunc(code, func(found string) string {
			part := followed.FindStringSubmatch(found)
			if _, err := strconv.Atoi(part[2]); err == nil || failed != nil {
				return found
			}
			var rows string
			rows, failed = inline(part[2], read, inlineStrategy)
			return part[1] + rows
		}))
		all.WriteString(line[len(code):])
	}
	return all.String(), failed
}
