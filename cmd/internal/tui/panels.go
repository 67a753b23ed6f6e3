package tui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/internal/verdict"
	"cairn/rpc"
)

// depthTone returns the tone in which the screen shows a transaction's depth. It depends on the risk at this depth,
// if the verdict gives one.
func depthTone(d converge.Depth, fresh bool, v verdict.Verdict) style {
	switch {
	case !d.Known || !fresh:
		return faintStyle
	case v.Risk == nil && d.N > 0:
		return warnStyle
	case d.N == converge.Off:
		return badStyle
	case d.N == 0:
		return plainStyle
	}
	switch p := converge.Reversal(query.UsualShare, int(d.N)); {
	case p < query.WantedRisk:
		return goodStyle
	case p < 0.05:
		return fairStyle
	}
	return warnStyle
}

// depthCell formats a depth for the matrix. If the depth is out of date, it is in parentheses.
func depthCell(d converge.Depth, fresh bool) string {
	if !fresh && d.Known {
		return "(" + d.String() + ")"
	}
	return d.String()
}

// finalGlyph marks final transactions and blocks.
const finalGlyph = '■'

// Widths of the columns in the matrix, which shows the depth of each transaction on each node.
const (
	gutter     = 2 // space for the mark of the selected row
	idWidth    = 10
	depthWidth = 7
	minWidth   = 5
	riskWidth  = 10
)

// grid says which columns the matrix has. If there is not enough space for all nodes, some of them share a column.
type grid struct {
	from, to int       // the nodes in scene.Nodes[from:to] have their own columns
	others   bool      // whether the other nodes share a column, which shows the lowest depth on them
	shares   []float64 // possible attackers, each given by the share of all work; a column shows the risk for each of them
}

func (s *screen) layOutDepthColumns(width int) grid {
	n := len(s.now.Nodes)
	room := max(1, (width-gutter-idWidth-minWidth-riskWidth)/depthWidth)
	if n <= room {
		g := grid{to: n, shares: query.Adversaries}
		if width < gutter+idWidth+minWidth+len(query.Adversaries)*riskWidth+n*depthWidth {
			g.shares = query.Adversaries[:1]
		}
		return g
	}
	room = max(1, room-1)
	from := max(0, min(s.column, n-room))
	return grid{from, from + room, true, query.Adversaries[:1]}
}

// columnName returns the heading of a node's column, which is the node's name, truncated if necessary.
func columnName(i int, n *sceneNode) string {
	name := []rune(n.Name)
	switch {
	case len(name) < depthWidth:
		return n.Name
	case i == 0:
		return "this"
	}
	return "…" + string(name[len(name)-depthWidth+2:])
}

// depthMatrixPanel returns the panel that shows the depth of each transaction on each node.
func (s *screen) depthMatrixPanel(width int) panel {
	g := s.layOutDepthColumns(width)
	var head strings.Builder
	head.WriteString(left("TX", idWidth))
	for i := g.from; i < g.to; i++ {
		head.WriteString(right(columnName(i, &s.now.Nodes[i]), depthWidth))
	}
	if g.others {
		head.WriteString(right(fmt.Sprintf("‹+%d›", len(s.now.Nodes)-(g.to-g.from)), depthWidth))
	}
	head.WriteString(right("MIN", minWidth))
	for _, q := range g.shares {
		head.WriteString(right(fmt.Sprintf("RISK %.0f%%", 100*q), riskWidth))
	}
	p := panel{rows: []string{s.panelHeading(matrixPanel, head.String())}, picked: s.cursor + 1}
	for i := range s.now.Txs {
		p.rows = append(p.rows, s.formatTxDepthRow(i, g))
	}
	if len(s.now.Txs) == 0 {
		how := "make one with `cairn send`"
		if s.pay != nil {
			how = "press p to pay"
		}
		p.rows = append(p.rows, faintStyle.paint("  no recent transactions: "+how))
	}
	return p
}

func (s *screen) formatTxDepthRow(row int, g grid) string {
	tx := &s.now.Txs[row]
	v := tx.verdict()
	var b strings.Builder
	b.WriteString(pointer(row == s.cursor && s.focus == matrixPanel) + left(cmdutil.Short(tx.ID), idWidth))
	cell := func(d converge.Depth, fresh bool, width int) {
		b.WriteString(depthTone(d, fresh, v).paint(right(depthCell(d, fresh), width)))
	}
	if tx.Unknown {
		return b.String() + warnStyle.paint("  the node does not know it: check the id and the network")
	}
	for i := g.from; i < g.to; i++ {
		d, fresh := tx.depthOnNode(s.now.nodeKeyForDepths(&s.now.Nodes[i]))
		if slices.Contains(tx.FinalOn, s.now.Nodes[i].Key) {
			b.WriteString(goodStyle.paint(right(string(finalGlyph)+" "+d.String(), depthWidth)))
			continue
		}
		cell(d, fresh, depthWidth)
	}
	if g.others {
		cell(s.minDepthOnHiddenNodes(tx, g), true, depthWidth)
	}
	cell(converge.Summarize(tx.Depths).All, true, minWidth)
	for _, q := range g.shares {
		b.WriteString(right(query.FormatRisk(v, tx.depthOnQueriedNode(), q), riskWidth))
	}
	return b.String()
}

func pointer(is bool) string {
	if is {
		return strongStyle.paint("› ")
	}
	return "  "
}

// minDepthOnHiddenNodes returns the transaction's lowest depth on those nodes that do not have their own columns.
func (s *screen) minDepthOnHiddenNodes(tx *sceneTx, g grid) converge.Depth {
	var rows []converge.Row
	for i, n := range s.now.Nodes {
		if i < g.from || i >= g.to {
			d, fresh := tx.depthOnNode(s.now.nodeKeyForDepths(&n))
			rows = append(rows, converge.Row{Name: n.Key, Fresh: fresh, Depth: d})
		}
	}
	return converge.Summarize(rows).All
}

// nodesPanel returns the panel that lists the nodes and their tips.
func (s *screen) nodesPanel(width int) panel {
	const name, height, tip, age, word = 11, 8, 10, 8, 11
	head := left("NODE", name) + right("HEIGHT", height) + "  " + left("TIP", tip) + right("AGE", age) + "  " + left("STATE", word)
	p := panel{rows: []string{s.panelHeading(nodesPanel, head)}, scroll: s.scroll[nodesPanel]}
	if s.do != nil { // in a lab, the user can select a node, and its row must stay visible
		p.scroll, p.picked = 0, s.scroll[nodesPanel]+1
	}
	for i := range s.now.Nodes {
		n := &s.now.Nodes[i]
		at, old := "?", "now"
		if n.Tip != nil {
			at = fmt.Sprint(n.Height)
		}
		if n.Age >= time.Second {
			old = brief(n.Age)
		}
		is := s.now.Tree.tipPosition(n.Tip)
		called := left(n.Name, name)
		if n.Away != "" {
			called = faintStyle.paint(called)
		}
		line := pointer(i+1 == p.picked) + called + right(at, height) + "  " + left(cmdutil.ShortOr(n.Tip, "?"), tip) + right(old, age) + "  " +
			is.style().paint(left(is.describe(), word))
		p.rows = append(p.rows, line+faintStyle.paint(cut(fitting(n.Note, width-lipgloss.Width(line)), width-lipgloss.Width(line))))
	}
	return p
}

func (t tipPosition) describe() string {
	if t.By == 0 {
		return t.Word
	}
	return fmt.Sprintf("%s %d", t.Word, t.By)
}

func (t tipPosition) style() style {
	switch t.Word {
	case same:
		return goodStyle
	case forked:
		return badStyle
	case lagging, leading:
		return warnStyle
	}
	return faintStyle
}

// eventLogPanel returns the panel that lists the events, newest first.
func (s *screen) eventLogPanel(width int) panel {
	p := panel{rows: []string{s.panelHeading(eventsPanel, "EVENTS")}, scroll: s.scroll[eventsPanel], greedy: true}
	for _, e := range s.events {
		p.rows = append(p.rows, "  "+faintStyle.paint(e.At.Format(time.TimeOnly))+"  "+e.Tone.paint(cut(e.Text, width-len("  15:04:05  "))))
	}
	if len(s.events) == 0 {
		p.rows = append(p.rows, faintStyle.paint("  no events yet"))
	}
	return p
}

// Widths in the drawing of the fork tree.
const (
	blockWidth = 3
	labelWidth = 40 // maximum width of the text to the right of a branch
)

// forksPanel returns the panel that shows the recent blocks of all branches as a tree.
func (s *screen) forksPanel(width int) panel {
	branches := s.now.Tree.branches()
	drawing := canvas{tree: &s.now.Tree, to: s.now.Height, on: s.nodesByTip(), final: s.now.FinalityInfo, rowOf: map[int]int{}}
	labels := 0
	for _, b := range branches {
		drawing.to = max(drawing.to, drawing.tree.Blocks[b.Blocks[len(b.Blocks)-1]].Height)
		labels = max(labels, 1+lipgloss.Width(drawing.branchLabel(b)))
	}
	blocks := uint64(max(1, (width-gutter-min(labels, labelWidth, width/2))/blockWidth))
	drawing.from = drawing.to + 1 - min(drawing.to+1, blocks)
	for i, b := range branches {
		if last := b.Blocks[len(b.Blocks)-1]; i > 0 && drawing.tree.Blocks[last].Height < drawing.from {
			continue // the branch is too old to be shown
		}
		drawing.drawBranch(i, b)
	}
	head := fmt.Sprintf("FORKS of blocks %d to %d", drawing.from, drawing.to)
	return panel{rows: append([]string{strongStyle.paint("  " + head)}, drawing.lines()...)}
}

// nodesByTip returns the names of the nodes at each tip. The key is the id of the tip.
func (s *screen) nodesByTip() map[chain.Hash][]string {
	on := map[chain.Hash][]string{}
	for _, n := range s.now.Nodes {
		if n.Tip != nil {
			on[*n.Tip] = append(on[*n.Tip], n.Name)
		}
	}
	return on
}

// canvas contains the drawing of the fork tree. It has a row for each branch, and a column for each height.
type canvas struct {
	tree     *forkTree
	from, to uint64
	on       map[chain.Hash][]string
	final    rpc.FinalityInfo
	rows     []canvasRow
	rowOf    map[int]int // index of the row that shows a branch, by the index of the branch
}

type canvasRow struct {
	cells []rune
	label string
	tone  style
}

// drawBranch draws the branch with the given index in a new row at the bottom.
func (c *canvas) drawBranch(of int, b branch) {
	c.rowOf[of] = len(c.rows)
	row := canvasRow{cells: []rune(strings.Repeat(" ", int(c.to-c.from+1)*blockWidth)), tone: c.blockStyle(of, b)}
	for i, id := range b.Blocks {
		height := c.tree.Blocks[id].Height
		if height < c.from {
			continue
		}
		at := c.columnOfHeight(height)
		row.cells[at] = c.blockGlyph(id, b)
		if of == 0 && c.final.IsFinal(height) {
			row.cells[at] = finalGlyph
		}
		if i > 0 || b.On < 0 || height > c.from {
			c.drawEdge(&row, at)
		}
	}
	row.label = c.branchLabel(b)
	c.rows = append(c.rows, row)
	if b.On >= 0 {
		c.drawForkLine(b)
	}
}

func (c *canvas) columnOfHeight(height uint64) int { return int(height-c.from) * blockWidth }

// drawEdge draws the line between a block and its parent, given the column of the block.
func (c *canvas) drawEdge(row *canvasRow, at int) {
	for x := max(0, at-blockWidth+1); x < at; x++ {
		row.cells[x] = '─'
	}
}

func (c *canvas) blockGlyph(id chain.Hash, b branch) rune {
	switch {
	case b.Status == "invalid":
		return '×'
	case len(c.on[id]) > 0:
		return '●'
	}
	return '○'
}

func (c *canvas) blockStyle(of int, b branch) style {
	switch {
	case b.Status == "invalid":
		return badStyle
	case of == 0:
		return goodStyle
	}
	return warnStyle
}

// drawForkLine draws the line that connects a branch to the one from which it forks. The branch must be in the last
// row.
func (c *canvas) drawForkLine(b branch) {
	first := c.tree.Blocks[b.Blocks[0]].Height
	on, drawn := c.rowOf[b.On]
	if first <= c.from || !drawn {
		return // the block at which the branch forks is not shown
	}
	x, last := c.columnOfHeight(first-1)+1, len(c.rows)-1
	c.rows[last].cells[x] = '╰'
	for i := on + 1; i < last; i++ {
		c.rows[i].cells[x] = crossing[c.rows[i].cells[x]]
	}
	c.rows[on].cells[x] = parting[c.rows[on].cells[x]]
}

// A vertical line replaces the characters that are already in its column. These maps contain the new character for
// each existing one. crossing is for the rows that the line crosses, and parting is for the row in which it begins.
var (
	crossing = map[rune]rune{' ': '│', '│': '│', '─': '┼', '┼': '┼', '╰': '├', '├': '├', '┬': '┼', '╮': '┤', '┤': '┤'}
	parting  = map[rune]rune{' ': '╮', '╮': '╮', '─': '┬', '┬': '┬', '│': '┤', '┤': '┤', '╰': '╰', '├': '├', '┼': '┼'}
)

// branchLabel returns the text to the right of a branch. It contains the id of the last block, and the names of the
// nodes whose tips are on this branch.
func (c *canvas) branchLabel(b branch) string {
	words := cmdutil.Short(b.Blocks[len(b.Blocks)-1])
	if b.Status == "invalid" || b.Status == "headers-only" {
		words += " " + b.Status
	}
	const named = 2
	all := 0
	for i := len(b.Blocks) - 1; i >= 0; i-- {
		for _, name := range c.on[b.Blocks[i]] {
			if all++; all > named {
				continue
			}
			words += " " + name
			if lag := len(b.Blocks) - 1 - i; lag > 0 {
				words += fmt.Sprintf(" −%d", lag)
			}
		}
	}
	if all > named {
		words += fmt.Sprintf(" +%d", all-named)
	}
	return words
}

func (c *canvas) lines() []string {
	var lines []string
	for _, r := range c.rows {
		lines = append(lines, "  "+r.tone.paint(strings.TrimRight(string(r.cells), " "))+" "+r.label)
	}
	return lines
}
