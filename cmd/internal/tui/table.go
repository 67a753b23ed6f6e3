package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/converge/verdict"
)

const (
	excludedGlyph = "×"
	aloneMark     = "1 node only" // beside a verdict that no other node bears out

	cellWidth  = len("node1 node2")
	narrowCell = len("x excluded")

	shortRoute = len("peer:rosa > peer:sam") // a longer route is cut before a group of nodes is hidden
)

// column is a column of depths in the table of payments.
type column struct {
	nodes []int // the nodes that share it
	side  int
}

// columnOrder returns the nodes side by side.
func (s *scene) columnOrder() []int {
	if s.Sides != nil {
		return slices.Concat(s.Sides...)
	}
	return s.nodesWhere(anyNode)
}

// sideOf returns the index of a node's side of a split, or 0 if there is none.
func (s *scene) sideOf(node int) int {
	return max(0, slices.IndexFunc(s.Sides, func(side []int) bool { return slices.Contains(side, node) }))
}

// depthColumns returns a column for each node. If these do not fit, nodes that agree share a column.
func (s *scene) depthColumns(room int) (list []column) {
	type group struct {
		side, branch int
		silent       bool
	}
	places := map[group]int{}
	for _, i := range s.columnOrder() {
		n := &s.Nodes[i]
		g := group{s.sideOf(i), s.lastingBranch(n), n.Silent}
		if at, shared := places[g]; shared && len(s.Nodes) > room {
			list[at].nodes = append(list[at].nodes, i)
			continue
		}
		places[g], list = len(list), append(list, column{[]int{i}, g.side})
	}
	return list
}

// lastingBranch returns the index of a node's branch. It ignores a tie between two blocks, which the next one decides.
func (s *scene) lastingBranch(n *sceneNode) int {
	if b := &s.Branches[n.Branch]; b.Root != nil && max(b.Tip.Height, s.Branches[b.On].Tip.Height) <= b.Root.Height+1 {
		return b.On
	}
	return n.Branch
}

// table is the layout of the table of payments.
type table struct {
	route, amount, cell int // widths
	columns             []column
	hidden              int  // number of nodes in the columns that do not fit
	first               int  // index of the first visible column
	narrow              bool // whether the verdicts have no symbols
	isCut               bool // whether routes are cut to make room for columns
}

// layOutTable returns a narrow table only if that shows more columns, or more of a route.
func (s *screen) layOutTable(width int) table {
	long, short := s.now.verdictWidth(false), s.now.verdictWidth(true)
	wide, narrow := s.fitColumns(width, cellWidth, long), s.fitColumns(width, narrowCell, short)
	narrow.narrow = true
	if tight := s.fitColumns(width, narrowCell, long); len(tight.columns) > len(wide.columns) {
		wide = tight
	}
	if wide.isCut || wide.hidden > 0 && len(narrow.columns) > len(wide.columns) {
		return narrow
	}
	return wide
}

func (s *screen) fitColumns(width, cell, verdict int) table {
	var t table
	for i := range s.now.Txs {
		t.route, t.amount = max(t.route, columns(s.now.Txs[i].route())), max(t.amount, columns(s.now.Txs[i].amount()))
	}
	widestHeading := s.now.paymentsHeading(max(1, len(s.now.Txs)-1))
	leastRoute := max(len("PAYMENTS"), columns(widestHeading)-len("   ")-t.amount)
	t.route = max(t.route, leastRoute)
	const spaces = 5
	free := width - spaces - t.amount - verdict - min(max(0, len(s.now.Sides)-1), 4) // less the dotted lines
	needed := max(1, min(len(s.now.depthColumns(0)), (free-shortRoute)/(cell+1))) * (cell + 1)
	t.isCut = t.route > free-needed
	t.route = min(t.route, max(leastRoute, free-needed))
	free -= t.route
	room := max(1, free/(cell+1))
	all := s.now.depthColumns(room)
	from := max(0, min(s.column, len(all)-room))
	t.first, t.columns = from, all[from:min(len(all), from+room)]
	t.cell, t.hidden = max(cell, min(cell+5, free/len(t.columns)-1)), len(s.now.Nodes)
	for _, c := range t.columns {
		t.hidden -= len(c.nodes)
	}
	return t
}

// row joins the parts of a row. A dotted line separates the sides of a cut.
func (t *table) row(start string, cellOf func(column) string, end string) string {
	var b strings.Builder
	b.WriteString(start + " ")
	for i, c := range t.columns {
		if i > 0 && c.side != t.columns[i-1].side {
			b.WriteString(badStyle.paint("┊"))
		}
		b.WriteString(" " + left(cellOf(c), t.cell))
	}
	return b.String() + " " + end
}

// heading returns the first line of a table that shows so many payments.
func (t *table) heading(s *scene, rows int) string {
	last := strongStyle.paint("VERDICT")
	if t.hidden > 0 {
		last = faintStyle.paint(fmt.Sprintf("→ %d more", t.hidden))
	}
	names := func(c column) string { return strongStyle.paint(s.label(c.nodes, t.cell)) }
	return t.row(left(s.paymentsHeading(rows), 1+t.route+2+t.amount), names, last)
}

// paymentsHeading counts the payments if some have no row. A full list may lack further ones.
func (s *scene) paymentsHeading(rows int) string {
	if rows == len(s.Txs) {
		return heading("PAYMENTS", false)
	}
	isFull := s.Traffic != nil && len(s.Txs) >= maxShown
	return heading("PAYMENTS", false) + fmt.Sprintf(" %d of %d", rows, len(s.Txs)) + valuetext.Unless(!isFull, "+")
}

// paymentLines returns the table of payments, with a bar for the depth on each node.
func (s *screen) paymentLines(width int) []string {
	if len(s.now.Txs) == 0 {
		how := "pay with `" + s.now.PayWith + "`"
		switch {
		case s.lab != nil:
			how = "press p to pay"
		case columns(" PAYMENTS  none yet: "+how) > width: // a command that is cut off would reach another node
			how = "send one"
		}
		return []string{heading("PAYMENTS", false) + faintStyle.paint("  none yet: "+how)}
	}
	t := s.layOutTable(width)
	lines := []string{t.heading(s.now, len(s.now.Txs))}
	for i := range s.now.Txs {
		tx := &s.now.Txs[i]
		start := pointer(i == s.cursor) + left(tx.route(), t.route) + "  " + right(tx.amount(), t.amount)
		if tx.Unknown {
			lines = append(lines, start+warnStyle.paint("  "+s.now.whyUnknown()))
			continue
		}
		lines = append(lines, t.row(start, func(c column) string { return tx.least(c.nodes).bar(t.cell) }, tx.verdictCell(t.narrow)))
	}
	return lines
}

// least returns the cell of the node on which the payment is least deep.
func (tx *sceneTx) least(nodes []int) cell {
	c := tx.Cells[nodes[0]]
	for _, i := range nodes[1:] {
		o := tx.Cells[i]
		if !o.Depth.Known || c.Depth.Known && o.Depth.N < c.Depth.N {
			c.Row = o.Row
		}
		c.Final, c.Unseen = c.Final && o.Final, c.Unseen && o.Unseen
	}
	return c
}

// bar draws a depth as a bar that is full at the usual depth. An outdated depth is in parentheses. The bar makes way
// for a long number.
func (c cell) bar(width int) string {
	number := c.Depth.String()
	if !c.Fresh {
		number = "(" + number + ")"
	}
	length := max(0, min(verdict.UsualDepth, width-1-len(number)))
	filled := int(max(0, min(c.Depth.N, int64(length))))
	full, empty := strings.Repeat("■", filled), strings.Repeat("·", length-filled)
	switch {
	case !c.Depth.Known:
		return faintStyle.paint("? unknown")
	case c.Depth.N == converge.Off && !c.Fresh:
		return faintStyle.paint("(excluded)")
	case c.Depth.N == converge.Off:
		return badStyle.paint(excludedGlyph + " excluded")
	case !c.Fresh:
		return faintStyle.paint(full + empty + " " + number)
	case c.Unseen:
		return faintStyle.paint("not seen")
	case c.Final:
		return goodStyle.paint(strings.ReplaceAll(fitting("✓ final, "+number, width+1), ",", ""))
	case empty == "":
		return goodStyle.paint(full) + " " + number
	}
	return fairStyle.paint(full) + faintStyle.paint(empty) + " " + number
}

// verdictCell returns the verdict, followed by the marks that qualify it.
func (tx *sceneTx) verdictCell(narrow bool) string {
	v := tx.Verdict
	symbol, tone := "✓ ", goodStyle
	var marks []string
	if v.Alone {
		marks, tone = append(marks, aloneMark), warnStyle
	}
	switch {
	case v.Outcome == verdict.RuledOut:
		symbol, tone = excludedGlyph+" ", badStyle
	case v.Outcome == verdict.NotYet:
		symbol, tone = "  ", warnStyle
		if tx.hasLeftMempool() {
			marks = append(marks, tx.State)
		}
	case v.Risk == nil:
		marks, tone = append(marks, "risk "+confirmation.UnknownRisk), warnStyle
	}
	return tone.paint(valuetext.Unless(narrow, symbol) + strings.Join(append([]string{v.Outcome}, marks...), ", "))
}

// hasLeftMempool reports whether the viewpoint neither keeps the payment waiting, nor has it or a rival in a block.
func (tx *sceneTx) hasLeftMempool() bool {
	return tx.Reason != "" && tx.State != "" && confirmation.DepthOf(tx.Knowledge.Self.Depth).N == 0
}

// verdictWidth always leaves room for a verdict without marks, so that the columns do not move at a confirmation.
func (s *scene) verdictWidth(narrow bool) int {
	width := columns(valuetext.Unless(narrow, "✓ ") + verdict.Confirmed)
	for i := range s.Txs {
		width = max(width, columns(s.Txs[i].verdictCell(narrow)))
	}
	return width
}

func pointer(is bool) string {
	if is {
		return strongStyle.paint("›")
	}
	return " "
}

// nodeLines returns the table of nodes and their tips.
func (s *screen) nodeLines(width int) []string {
	const height, tip, word = 8, 10, 14
	name := len("NODES")
	for _, n := range s.now.Nodes {
		name = max(name, columns(n.Name))
	}
	lines := []string{left(heading("NODES", s.focus == nodesPanel), 1+name) + faintStyle.paint(right("height", height)+"  tip")}
	for i := range s.now.Nodes {
		n := &s.now.Nodes[i]
		at, id := "?", "?"
		if n.Tip != nil {
			at, id = fmt.Sprint(n.Tip.Height), valuetext.Short(n.Tip.ID)
		}
		position, tone := s.now.position(n)
		line := pointer(i == s.node && (s.lab != nil || s.focus == nodesPanel)) + left(n.Name, name) + right(at, height) + "  " +
			left(id, tip) + " " + tone.paint(left(position, word))
		room := width - columns(line)
		note := cmp.Or(fitting(n.Note, room), valuetext.Unless(columns(n.Agent) > room, n.Agent))
		lines = append(lines, line+faintStyle.paint(note))
	}
	return lines
}
