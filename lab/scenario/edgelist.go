package scenario

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/sheet"
)

// edgeRow is a line of an edge list. Its first two cells are the nodes, and further ones are data such as a weight.
type edgeRow = sheet.Row

// inlineEdges converts an edge list to the words that follow `topology`. The list is either a table whose header names
// the columns of the nodes, or has two nodes at the start of each line, as write_edgelist of NetworkX writes it.
func inlineEdges(text string) (string, error) {
	text = regexp.MustCompile(commentLine).ReplaceAllString(strings.ToLower(strings.TrimPrefix(text, "\ufeff")), "")
	rows, err := edgeTable(text)
	if errors.Is(err, sheet.ErrNoHeader) {
		rows, err = edgeLines(text)
	}
	if err != nil {
		return "", err
	}
	if len(rows) == 0 {
		return "", &Error{1, "there are no edges: write two nodes in each line, such as `0 1`"}
	}
	list := []string{"edges"}
	for _, r := range rows {
		list = append(list, r.Cells[0]+"-"+r.Cells[1])
	}
	return strings.Join(list, " "), nil
}

// These patterns are compiled where they are used. As global variables, they would add the package regexp to the
// simulator that browsers download.
const (
	commentLine = `(?m)^[ \t]*[#%].*|^sep=.$` // sep= names the separator for Excel
	// cellOrRest matches a cell, which may be in quotation marks, or the rest of a line after a comment or a dictionary
	// of NetworkX has begun.
	cellOrRest = `"?\{.*|#.*|"[^"]*"|[^\s\pZ,;"#]+`
	// commaWeight matches a line whose nodes are not separated by commas, up to the decimal comma of its weight.
	commaWeight = `^((?:[^,;\s]+[;\s]+){2}-?\d+),`
)

// nodeTitles lists the titles that NetworkX, Gephi, igraph and Spark give the two columns of the nodes.
var nodeTitles = [][2]string{{"source", "target"}, {"from", "to"}, {"src", "dst"}, {"source", "to"}, {"from", "target"}}

const (
	notAnEdge = "this is not an edge: write two nodes in each line, as write_edgelist of NetworkX does"
	addTitles = "separate the cells with commas, and begin the file with titles such as `source,target,weight`"
)

// edgeTable reads a table whose header has one of the nodeTitles. If there is none, it returns sheet.ErrNoHeader.
func edgeTable(text string) ([]edgeRow, error) {
	for _, titles := range nodeTitles {
		s, err := sheet.Parse(text, titles[:]...)
		switch {
		case errors.Is(err, sheet.ErrNoHeader):
		case err != nil:
			return nil, err
		default:
			header := strings.TrimRight(strings.Split(text, "\n")[s.Header.Line-1], " \r")
			return edgesIn(s, titles, strings.HasSuffix(header, string(s.Separator)))
		}
	}
	return nil, sheet.ErrNoHeader
}

// edgesIn returns the nodes in the columns with the given titles. Unless the header ends with an untitled column, a row
// must not be longer than the header, because its cells may then be shifted.
func edgesIn(s *sheet.Sheet, titles [2]string, untitled bool) (rows []edgeRow, err error) {
	end := len(s.Header.Cells)
	for !untitled && s.Header.Cells[end-1] == "" {
		end--
	}
	for _, r := range s.Rows {
		if strings.Join(r.Cells[end:], "") != "" {
			return nil, &Error{r.Line, "this is not an edge: it has more cells than the header has titles; give each column a title"}
		}
		edge := edgeRow{Line: r.Line}
		for _, title := range titles {
			label, _, _ := strings.Cut(r.Cells[s.Column(title)], "#")
			edge.Cells = append(edge.Cells, withoutPoint(strings.TrimSpace(label)))
		}
		if err := checkEdge(edge); err != nil {
			return nil, err
		}
		rows = append(rows, edge)
	}
	return rows, nil
}

// edgeLines reads a list without a known header.
func edgeLines(text string) (rows []edgeRow, err error) {
	cell, weight := regexp.MustCompile(cellOrRest), regexp.MustCompile(commaWeight)
	for i, line := range strings.Split(text, "\n") {
		if cells := edgeCells(cell.FindAllString(weight.ReplaceAllString(line, "$1."), -1)); len(cells) > 0 {
			rows = append(rows, edgeRow{Line: i + 1, Cells: cells})
		}
	}
	if hasOtherTitles(rows) {
		if len(rows[0].Cells) != 2 {
			return nil, &Error{rows[0].Line, "this line does not say which columns contain the nodes: " + addTitles}
		}
		rows = rows[1:]
	}
	for _, r := range rows {
		if err := checkEdge(r); err != nil {
			return nil, err
		}
	}
	return rows, checkUnambiguous(rows)
}

// edgeCells turns the matches of cellOrRest in a line into its cells, without a comment or a dictionary at its end.
func edgeCells(matches []string) (cells []string) {
	for _, cell := range matches {
		text := strings.TrimSpace(strings.Trim(cell, `"`))
		if text != "" && text[0] != '{' && cell[0] != '#' {
			cells = append(cells, text)
		}
	}
	if len(cells) == 1 { // a spreadsheet program has put the whole line into one cell
		cells = wordsOf(cells[0])
	}
	for i := range min(2, len(cells)) {
		cells[i] = withoutPoint(cells[i])
	}
	return cells
}

// hasOtherTitles reports whether the first row is a header, because it has no numbers and all other nodes are numbers.
func hasOtherTitles(rows []edgeRow) bool {
	named := func(r edgeRow) bool { return len(r.Cells) < 2 || !isInteger(r.Cells[0]) || !isInteger(r.Cells[1]) }
	return len(rows) > 1 && !slices.ContainsFunc(rows[0].Cells, isInteger) && !slices.ContainsFunc(rows[1:], named)
}

// withoutPoint turns 3.0 into 3. Programs write nodes like that if their columns have floating-point numbers.
func withoutPoint(cell string) string {
	whole, fraction, _ := strings.Cut(cell, ".")
	if isInteger(whole) && strings.Trim(fraction, "0") == "" {
		return whole
	}
	return cell
}

func isLabel(cell string) bool {
	return isInteger(cell) && cell[0] != '-' || nodeName.MatchString(cell)
}

// checkEdge returns an error unless a row begins with two nodes.
func checkEdge(r edgeRow) error {
	if len(r.Cells) < 2 || slices.Contains(r.Cells[:2], "") {
		return &Error{r.Line, notAnEdge}
	}
	for _, label := range r.Cells[:2] {
		if !isLabel(label) {
			const format = "%q is not the name or number of a node: %s, and save the graph with write_edgelist"
			return &Error{r.Line, fmt.Sprintf(format, label, numberNodes)}
		}
	}
	return nil
}

// checkUnambiguous returns an error if the rows may be another format that begins like an edge list: the neighbours of
// each node, or the numbers of nodes and edges followed by the edges.
func checkUnambiguous(rows []edgeRow) error {
	const neighbours = "the line may list several neighbours of a node%s: write one edge in each line. If the rest is data, %s"
	if len(rows) < 2 {
		return nil
	}
	nodes := map[string]bool{}
	for _, r := range rows[1:] {
		nodes[r.Cells[0]], nodes[r.Cells[1]] = true, true
	}
	if slices.Equal(rows[0].Cells, []string{strconv.Itoa(len(nodes)), strconv.Itoa(len(rows) - 1)}) {
		return &Error{rows[0].Line, "these may be the numbers of nodes and edges: delete the line or, if it is an edge, move it down"}
	}
	nodes[rows[0].Cells[0]], nodes[rows[0].Cells[1]] = true, true
	// The graph must contain every node of the scenario, so a cell that is not among these nodes is data.
	hasData := func(r edgeRow) bool {
		return slices.ContainsFunc(r.Cells, func(cell string) bool { return !nodes[cell] })
	}
	if slices.ContainsFunc(rows, hasData) {
		return nil
	}
	shortest := slices.MinFunc(rows, func(a, b edgeRow) int { return len(a.Cells) - len(b.Cells) })
	for _, r := range rows {
		if len(r.Cells) > len(shortest.Cells) {
			return &Error{r.Line, fmt.Sprintf(neighbours, fmt.Sprintf(", because line %d has fewer cells", shortest.Line), addTitles)}
		}
	}
	if len(shortest.Cells) > 2 && mayListNeighbours(rows) {
		return &Error{rows[0].Line, fmt.Sprintf(neighbours, "", addTitles)}
	}
	return nil
}

// mayListNeighbours reports whether each row begins with another node, and consists of different nodes. Weights rarely
// do.
func mayListNeighbours(rows []edgeRow) bool {
	begun := map[string]bool{}
	for _, r := range rows {
		distinct := slices.Compact(slices.Sorted(slices.Values(r.Cells)))
		if begun[r.Cells[0]] || len(distinct) < len(r.Cells) {
			return false
		}
		begun[r.Cells[0]] = true
	}
	return true
}
