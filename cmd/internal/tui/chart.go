package tui

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/verdict"
)

const (
	samples  = 240 // number of times at which a chart with a full time axis has a depth
	maxMarks = 32
)

// chart contains the depth of a payment or block on every node over time.
type chart struct {
	ID     chain.Hash
	Height uint64 // of the block; 0 for a payment
	timeAxis
	Series [][]converge.Depth // for each node, the depth at each sample of the axis
	Marks  []mark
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

// axisFrom returns an axis that begins shortly before a time or, if that is zero, when the viewpoint started.
func (o *observer) axisFrom(s *scene, since time.Time) timeAxis {
	if moves := o.timeline.moves[s.Nodes[s.Viewpoint].Key]; since.IsZero() && len(moves) > 0 {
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

// tips returns a node's tip at each sample. The last one is its current tip.
func (a timeAxis) tips(t *timeline, key string) (list []*block) {
	for i := range min(a.position(a.Now, samples), samples-1) {
		list = append(list, t.tipAt(key, a.Since.Add(a.Span/samples*time.Duration(i))))
	}
	if moves := t.moves[key]; len(moves) > 0 {
		return append(list, moves[len(moves)-1].tip)
	}
	return append(list, nil)
}

// newChart returns a chart with the depths that a function gives for the nodes' tips.
func (o *observer) newChart(s *scene, since time.Time, depthBelow func(*block) converge.Depth) chart {
	c := chart{timeAxis: o.axisFrom(s, since), Marks: slices.Clone(o.marks)}
	depths := map[*block]converge.Depth{nil: {}}
	for _, n := range s.Nodes {
		var series []converge.Depth
		for _, tip := range c.tips(o.timeline, n.Key) {
			if _, known := depths[tip]; !known {
				depths[tip] = depthBelow(tip)
			}
			series = append(series, depths[tip])
		}
		c.Series = append(c.Series, series)
	}
	return c
}

func (o *observer) paymentChart(s *scene, p *payment) chart {
	rivals := o.payments.rivals(p)
	c := o.newChart(s, p.seen, func(tip *block) converge.Depth {
		answer, _ := p.depthBelow(tip, rivals)
		return converge.Depth{N: answer.depth.N, Known: answer.depth.Known || answer.stranger && s.Sides != nil}
	})
	c.ID = p.id
	for i, cell := range s.tx(p.id).Cells { // the lines end at the depths in the table
		c.Series[i][len(c.Series[i])-1] = converge.Depth{N: cell.Depth.N, Known: cell.Depth.Known && cell.Fresh}
	}
	return c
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
	c := o.newChart(s, since, func(tip *block) converge.Depth { return converge.OfBlock(o.timeline, tip.ID, b.ID) })
	c.ID, c.Height = b.ID, b.Height
	return c
}

// depthScale assigns depths to levels, which are the rows of the chart from the bottom. Level 0 is for excluded, and 1
// for unconfirmed. The depths up to the usual one get two thirds of the other levels, however deep the payment is.
type depthScale struct {
	top          int64 // greatest depth
	lower, upper int64 // number of levels for the depths from 1 to the usual one, and for greater ones
}

func newDepthScale(deepest int64, levels int) depthScale {
	s := depthScale{top: verdict.UsualDepth + 2}
	for step := int64(0); s.top < min(deepest, math.MaxInt32); step++ {
		s.top += s.top / (2 + step%2)
	}
	positive := int64(levels - 2)
	s.lower = min(positive-1, max((2*positive+1)/3, verdict.UsualDepth*positive/s.top))
	if s.lower > verdict.UsualDepth {
		s.lower -= s.lower % verdict.UsualDepth // steps of equal height
	}
	s.upper = positive - s.lower
	return s
}

func (s depthScale) level(depth int64) int {
	switch {
	case depth <= 0:
		return int(1 + depth)
	case depth < verdict.UsualDepth && s.lower < verdict.UsualDepth: // only the usual depth is on its level
		return int(1 + (depth*(s.lower-1)+verdict.UsualDepth-2)/(verdict.UsualDepth-1))
	case depth <= verdict.UsualDepth:
		return int(1 + depth*s.lower/verdict.UsualDepth)
	}
	over := s.top - verdict.UsualDepth
	depth = min(depth, s.top)
	return int(1 + s.lower + ((depth-verdict.UsualDepth)*s.upper+over-1)/over)
}

// labels returns the depths on each level that has any.
func (s depthScale) labels() map[int]string {
	labels, least := map[int]string{0: excludedGlyph}, int64(0)
	for least <= s.top {
		level := s.level(least)
		most := least + int64(sort.Search(int(s.top-least), func(i int) bool { return s.level(least+int64(i)+1) > level }))
		labels[level] = strconv.FormatInt(least, 10)
		if most > least {
			labels[level] += fmt.Sprintf("–%d", most)
		}
		least = most + 1
	}
	return labels
}

// leastChart is the minimum height of the chart: its heading, five levels and the time axis.
const leastChart = 7

// chartLines draws the chart. Nodes that agree share a line, so the lines part at a cut, and join after the heal.
func (s *screen) chartLines(width, height int) []string {
	c, levels := &s.now.Chart, height-2
	var deepest int64
	for _, series := range c.Series {
		deepest = max(deepest, slices.MaxFunc(series, func(a, b converge.Depth) int { return cmp.Compare(a.N, b.N) }).N)
	}
	scale := newDepthScale(deepest, levels)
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
		if level == 0 && columns(line) == margin+2 { // no line has reached this level
			line += faintStyle.paint(" means excluded by a rival")
		}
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
	level = -1
	series, places, row := c.Series[node], len(g[0])-1, -1
	for x := 1; x <= end; x++ {
		d := series[len(series)-1]
		if x < end {
			d = series[min(x*samples/places, len(series)-1)]
		}
		if !d.Known {
			row = -1
			continue
		}
		tone := warnStyle
		if isViewpoint {
			tone = fairStyle
		}
		level = scale.level(d.N)
		y := len(g) - 1 - level
		if row >= 0 {
			g.horizontal(x-1, x, row, tone)
			g.vertical(x, row, y, tone)
		}
		g.mark(x, y, east, tone)
		if isViewpoint {
			g[y][x].tone = tone
		}
		row = y
	}
	return level, row >= 0
}

// axisLine returns the line below the chart, with the lab's events and the time since the chart began.
func (c *chart) axisLine(end, places, width int) string {
	line := []rune(left("", width))
	write := func(x int, text string) {
		x = min(x, width-len(text))
		taken := func(r rune) bool { return r != ' ' }
		if x >= 0 && !slices.ContainsFunc(line[max(0, x-1):min(width, x+len(text)+1)], taken) {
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
