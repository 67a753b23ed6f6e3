package tui

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/verdict"
)

const (
	periods  = 240 // number of parts of the time axis; within one, only the peaks and the last depth are drawn
	maxMarks = 32
)

// chart contains the depth of a payment or block on every node over time.
type chart struct {
	ID     chain.Hash
	Height uint64 // of the block; 0 for a payment
	timeAxis
	Series [][]step // for each node, oldest first; the last step is its depth now
	Marks  []mark
}

// step is the depth on a node from a time on.
type step struct {
	At time.Time
	converge.Depth
}

// mark is an event of a lab, such as a cut.
type mark struct {
	At   time.Time
	Text string
}

// timeAxis begins at a fixed time, and grows in steps, so that most polls only extend the lines.
type timeAxis struct {
	Since, Now time.Time
	Span       time.Duration
}

// axisFrom returns an axis that begins shortly before a time or, if that is later, when the viewpoint started.
func (o *observer) axisFrom(s *scene, since time.Time) timeAxis {
	if moves := o.timeline.moves[s.Nodes[s.Viewpoint].Key]; len(moves) > 0 && since.Before(moves[0].at) {
		since = moves[0].at
	}
	elapsed := min(max(0, s.At.Sub(since)), 24*time.Hour)
	span := 20 * time.Second
	for step := 0; span-span/32 <= elapsed; step++ {
		span += span / time.Duration(2+step%2) // 20, 30, 40, 60, 80, 120 s and so on
	}
	return timeAxis{s.At.Add(-elapsed - span/32), s.At, span}
}

// position returns where a time is on an axis with the given number of places.
func (a timeAxis) position(at time.Time, places int) int {
	return int(at.Sub(a.Since).Seconds() / a.Span.Seconds() * float64(places))
}

// moves returns the moves of a node that the axis can show.
func (a timeAxis) moves(t *timeline, key string) []move { return t.turns(key, a.Since, a.Span/periods) }

// newChart returns a chart with the depths that a function gives for the nodes' tips.
func (o *observer) newChart(s *scene, since time.Time, depthBelow func(*block) converge.Depth) chart {
	c := chart{timeAxis: o.axisFrom(s, since), Marks: slices.Clone(o.marks)}
	depths := map[*block]converge.Depth{nil: {}}
	for _, n := range s.Nodes {
		var series []step
		for _, m := range c.moves(o.timeline, n.Key) {
			if _, known := depths[m.tip]; !known {
				depths[m.tip] = depthBelow(m.tip)
			}
			series = append(series, step{m.at, depths[m.tip]})
		}
		c.Series = append(c.Series, series)
	}
	return c
}

// addChart adds the chart of a payment or, if that is nil, of a block.
func (o *observer) addChart(ctx context.Context, s *scene, p *payment) error {
	if p == nil {
		s.Chart = o.blockChart(s)
		return nil
	}
	if err := o.chartDepths(s, p).send(ctx); err != nil {
		return err
	}
	s.Chart = o.newChart(s, p.seen, func(tip *block) converge.Depth {
		answer, _ := p.depthBelow(tip)
		return converge.Depth{N: answer.depth.N, Known: answer.depth.Known || answer.stranger && s.asksSeveral()}
	})
	s.Chart.ID = p.id
	for i, cell := range s.tx(p.id).Cells { // the lines end at the depths in the table
		now := converge.Depth{N: cell.Depth.N, Known: cell.Depth.Known && cell.Fresh}
		s.Chart.Series[i] = append(s.Chart.Series[i], step{s.At, now})
	}
	return nil
}

// chartDepths lists the depths that the chart of a payment needs, including those of its rivals.
func (o *observer) chartDepths(s *scene, charted *payment) depthQueries {
	qs, axis := newDepthQueries(o.timeline), o.axisFrom(s, charted.seen)
	related := slices.DeleteFunc(append(slices.Clone(charted.rivals), charted), func(p *payment) bool { return !p.listed })
	for _, n := range s.Nodes {
		for _, m := range axis.moves(o.timeline, n.Key) {
			for _, p := range related {
				qs.want(p, m.tip, cmp.Or(n.client, s.Nodes[s.Viewpoint].client), false)
			}
		}
	}
	return qs
}

// blockChart stands in while there is no payment. It follows every tenth block until the next such block is 2 deep.
func (o *observer) blockChart(s *scene) chart {
	tip := s.tip()
	id, _ := o.timeline.Ancestor(tip.ID, max(1, (max(tip.Height, 1)-1)/10*10))
	b := cmp.Or(o.timeline.blocks[id], tip)
	var since time.Time
	for _, m := range o.timeline.movesSince(s.Nodes[s.Viewpoint].Key, time.Unix(int64(b.Time), 0)) {
		if since.IsZero() && m.tip != nil && m.tip.Height >= b.Height {
			since = m.at
		}
	}
	c := o.newChart(s, since, func(tip *block) converge.Depth { return o.timeline.depthOf(b, tip) })
	c.ID, c.Height = b.ID, b.Height
	return c
}

// depthScale assigns depths to levels, which are the rows of the chart from the bottom. Level 0 is for excluded, and 1
// for depth 0 alone, so that even a payment's first block shows. The top step stands for all greater depths.
type depthScale struct {
	steps  []int64 // the least depth of each, from 0 on
	levels int     // height of a step
}

// roomyTop is the lowest top of a scale whose steps are several levels high.
const roomyTop = verdict.UsualDepth + 2

// newDepthScale gives each depth a step. If that does not reach the usual depth, those between 0 and it share steps.
func newDepthScale(levels int) depthScale {
	above := levels - 2 // levels above depth 0
	s := depthScale{steps: []int64{0}, levels: max(1, above/roomyTop)}
	count := int64(above / s.levels)
	top := max(count, verdict.UsualDepth)
	for i := range count {
		s.steps = append(s.steps, 1+i*(top-1)/(count-1))
	}
	return s
}

func (s depthScale) top() int64 { return s.steps[len(s.steps)-1] }

func (s depthScale) level(depth int64) int {
	if depth < 0 {
		return 0
	}
	next, _ := slices.BinarySearch(s.steps, min(depth, s.top())+1)
	return 1 + (next-1)*s.levels
}

// labels returns the depths on each level that has any.
func (s depthScale) labels() map[int]string {
	labels := map[int]string{0: excludedGlyph, s.level(s.top()): fmt.Sprintf("%d+", s.top())}
	for i, next := range s.steps[1:] {
		least := s.steps[i]
		labels[s.level(least)] = strconv.FormatInt(least, 10)
		if next > least+1 {
			labels[s.level(least)] += fmt.Sprintf("–%d", next-1)
		}
	}
	return labels
}

// Heights of the chart, with its heading and the time axis.
const (
	leastChart = 7  // the depths from 1 to 5 share two levels
	fineChart  = 10 // each depth up to the usual one has its own level
)

// chartLines draws the chart. Nodes that agree share a line, so the lines part at a cut, and join after the heal.
func (s *screen) chartLines(width, height int) []string {
	c, scale := &s.now.Chart, newDepthScale(height-2)
	levels := scale.level(scale.top()) + 1
	labels, margin, legend := scale.labels(), 4, min(22, width/5)
	for _, label := range labels {
		margin = max(margin, 1+columns(label))
	}
	g := newGrid(max(2, width-margin-legend-3), levels)
	places := len(g[0]) - 1
	end := min(places, c.position(c.Now, places)+1)
	ends, silent := make([][]int, levels), make([][]int, levels) // the nodes whose lines end on each level: now, or earlier
	for _, i := range s.now.columnOrder() {
		switch level, current := c.drawSeries(g, i, end, scale, i == s.now.Viewpoint); {
		case current:
			ends[level] = append(ends[level], i)
		case level >= 0:
			silent[level] = append(silent[level], i)
		}
	}
	for x, y := 1, levels-1-scale.level(verdict.UsualDepth); x <= places; x++ {
		if g[y][x].directions == 0 && (x <= end || len(ends[levels-1-y]) == 0) {
			g.put(x, y, '╌', faintStyle)
		}
	}
	lines := []string{s.chartHeading()}
	for y := range g {
		level, tick := levels-1-y, '│'
		if labels[level] != "" {
			tick = '┤'
		}
		g.put(0, y, tick, faintStyle)
		line := faintStyle.paint(right(labels[level], margin)) + " " + g.row(y)
		if nodes := ends[level]; len(nodes) > 0 {
			line += " " + s.now.label(nodes, width-columns(line)-1)
		} else if nodes := silent[level]; len(nodes) > 0 && level != scale.level(verdict.UsualDepth) {
			line += faintStyle.paint(" ? " + s.now.label(nodes, width-columns(line)-3))
		}
		lines = append(lines, line)
	}
	return append(lines, left("", margin+1)+faintStyle.paint(c.axisLine(end, places, width-margin-1)))
}

// drawSeries draws a node's line up to a column, and returns its last level, or −1. If the depth at that column is
// unknown, current is false.
func (c *chart) drawSeries(g grid, node, end int, scale depthScale, isViewpoint bool) (level int, current bool) {
	series, places := c.Series[node], len(g[0])-1
	pen := chartPen{g: g, tone: warnStyle, level: -1, leads: isViewpoint}
	if isViewpoint {
		pen.tone = fairStyle
	}
	for x := 1; x <= end; x++ {
		pen.advance(x)
		for len(series) > 0 && (x == end || c.position(series[0].At, places) < x) {
			pen.moveTo(x, scale.level(series[0].N), series[0].Known)
			series = series[1:]
		}
	}
	if pen.down {
		g.mark(end, pen.row(), east, pen.tone) // leads to the names
	}
	return pen.level, pen.down
}

// chartPen draws the line of one node.
type chartPen struct {
	g     grid
	tone  style
	leads bool // whether its colour prevails where lines meet
	level int  // the last known level; −1 before the first
	down  bool // whether the depth is known
}

func (p *chartPen) row() int { return len(p.g) - 1 - p.level }

// advance extends the line to the next column.
func (p *chartPen) advance(x int) {
	if p.down {
		p.g.horizontal(x-1, x, p.row(), p.tone)
		p.colour(x)
	}
}

// moveTo draws a change of the depth within a column. An unknown depth interrupts the line.
func (p *chartPen) moveTo(x, level int, known bool) {
	from, wasDown := p.row(), p.down
	p.down = known
	if !known {
		return
	}
	p.level = level
	if wasDown {
		p.g.vertical(x, from, p.row(), p.tone)
	}
	p.colour(x)
}

func (p *chartPen) colour(x int) {
	if p.leads {
		p.g[p.row()][x].tone = p.tone
	}
}

// axisLine returns the line below the chart, with the lab's events and the time since the chart began.
func (c *chart) axisLine(end, places, width int) string {
	line := []rune(left("", width))
	write := func(x int, text string) {
		x = min(x, width-columns(text))
		taken := func(r rune) bool { return r != ' ' }
		if x >= 0 && !slices.ContainsFunc(line[max(0, x-1):min(width, x+columns(text)+1)], taken) {
			copy(line[x:], []rune(text))
		}
	}
	for _, m := range c.Marks {
		if m.At.After(c.Since) {
			write(c.position(m.At, places), "↑"+m.Text)
		}
	}
	write(end+2, "now, after "+brief(c.Now.Sub(c.Since)-c.Span/32))
	return string(line)
}

func (s *screen) chartHeading() string {
	tx := s.now.tx(s.now.Chart.ID)
	if tx == nil {
		return heading("DEPTH", false) + fmt.Sprintf(" of block %s over time", formatHeight(s.now.Chart.Height))
	}
	line := heading("DEPTH", false) + " of " + tx.title()
	for _, id := range tx.Rivals[:min(len(tx.Rivals), 1)] {
		if rival := s.now.tx(id); rival != nil {
			return spread([]string{line, faintStyle.paint("same coin as " + rival.route())}, s.width)
		}
	}
	return line
}
