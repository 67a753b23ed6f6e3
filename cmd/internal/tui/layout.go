package tui

import "slices"

const (
	twoColumns = 130 // minimum width at which the nodes and the events are side by side
	mostChart  = 20  // height of a chart with two rows for each depth

	mostBalances = 9 // height of the table of balances on the main page
)

// panel is a part of the main page. Its first line is its heading, and the user can scroll through the others.
type panel struct {
	lines  []string
	height int
	picked int // index of the line that must stay visible
}

// visible returns the lines that fit into the panel's height.
func (p *panel) visible() []string {
	if p.height == 0 {
		return nil
	}
	return fit(append([]string{p.lines[0]}, window(p.lines[1:], p.picked-p.height+1, p.height-1)...), p.height)
}

// lacks returns the lines that the panel needs to reach a height, or to show all its lines if those are fewer.
func (p *panel) lacks(height int) int { return min(height, len(p.lines)) - p.height }

// budget distributes the lines of the main page. Earlier requests take precedence.
type budget int

// grow raises a panel's height towards `most`, if it can reach at least `least`. It never exceeds the panel's lines.
func (b *budget) grow(p *panel, least, most int) {
	least, most = min(least, len(p.lines)), min(most, len(p.lines), p.height+int(*b))
	if most >= least && most > p.height {
		*b -= budget(most - p.height)
		p.height = most
	}
}

// reclaim hides panels, in their order, until the budget has so many lines. If all of them are too few, it hides none.
func (b *budget) reclaim(needed int, panels ...*panel) {
	available := int(*b)
	for _, p := range panels {
		available += p.height
	}
	for _, p := range panels {
		if int(*b) < needed && available >= needed {
			*b += budget(p.height)
			p.height = 0
		}
	}
}

// mainPanels contains the panels of the main page, from top to bottom.
type mainPanels struct {
	sentence, losses, detail, notes, payments, risk, summary, balances, chart, tree, nodes, events panel

	gaps [6]panel // the empty lines above the payments and each later panel
}

// mainPageLines returns the lines of the main page. Larger windows show more.
func (s *screen) mainPageLines(height int) []string {
	half := s.width
	if s.width >= twoColumns {
		half = s.width / 2
	}
	m := mainPanels{
		payments: panel{lines: s.paymentLines(s.width)}, chart: panel{lines: make([]string, max(height, fineChart))},
		tree: panel{lines: s.treeLines(s.width, len(s.now.Branches))}, nodes: panel{lines: s.nodeLines(half - 2), picked: s.node + 1},
		events: panel{lines: s.eventLines()}, losses: panel{lines: s.lossLines()},
		balances: panel{lines: s.balanceLines(s.width, mostBalances)}, risk: panel{lines: s.riskLine(s.width)},
	}
	m.sentence.lines, m.detail.lines, m.notes.lines = s.headlineLines()
	for i := range m.gaps {
		m.gaps[i].lines = []string{""}
	}
	m = s.layOut(m, budget(height), half < s.width)
	s.redraw(&m)
	lines := slices.Concat(m.sentence.visible(), m.losses.visible(), m.detail.visible(), m.notes.visible())
	lines = slices.Concat(lines, m.gaps[0].visible(), m.payments.visible(), m.risk.visible(), m.summary.visible())
	lines = slices.Concat(lines, m.gaps[1].visible(), m.balances.visible())
	lines = slices.Concat(lines, m.gaps[2].visible(), m.chart.visible(), m.gaps[3].visible(), m.tree.visible(), m.gaps[4].visible())
	if half == s.width || m.events.height == 1 { // a single line has no room for a node
		return slices.Concat(lines, m.nodes.visible(), m.gaps[5].visible(), m.events.visible())
	}
	m.nodes.height = m.events.height
	for i, line := range m.events.visible() {
		lines = append(lines, left(m.nodes.visible()[i], half)+line)
	}
	return lines
}

// redraw replaces the lines of the panels whose contents depend on their heights.
func (s *screen) redraw(m *mainPanels) {
	if rows := m.payments.height; rows > 0 {
		m.payments.lines = s.keepPayments(m.payments.lines, rows-1)
	}
	if m.chart.height >= leastChart {
		m.chart.lines = s.chartLines(s.width, m.chart.height)
	}
	if rows := m.balances.height; rows > 0 && rows < len(m.balances.lines) {
		m.balances.lines = s.balanceLines(s.width, rows)
	}
	switch rows := m.tree.height; {
	case rows == s.now.essentialBranches(): // the fork needs no heading
		m.tree.lines = s.treeLines(s.width, rows)[1:]
	case rows > 0 && rows < len(m.tree.lines): // no line may lead to a row that is cut off
		m.tree.lines = s.treeLines(s.width, rows-1)
	}
	if m.events.height == 1 { // the newest event needs no heading
		m.events.lines = m.events.lines[min(1, len(m.events.lines)-1):]
	}
}

// layOut returns the panels with their heights. If not all unsettled payments get a row, it adds their summary.
func (s *screen) layOut(m mainPanels, b budget, sideBySide bool) mainPanels {
	plain := m
	s.share(&plain, b, sideBySide)
	if s.now.unsettled() <= max(plain.payments.height-1, leastRows) {
		return plain
	}
	m.summary.lines = []string{s.summaryLine()}
	s.share(&m, b, sideBySide)
	return m
}

// Numbers of payments in the table.
const (
	leastRows = 2 // unless they are settled, or the screen is very small: those of a double spend
	usualRows = 3 // if the chart has a level for each depth
)

// shareEssentials gives lines to the parts that must be seen. After the sentence and the payments, a fork that the
// sentence names is the last to go, and then the chart, unless the user has moved the focus to another panel.
func (s *screen) shareEssentials(m *mainPanels, b *budget, nodes *panel) {
	total, branches := int(*b), s.now.essentialBranches()
	b.grow(&m.sentence, 1, total)
	b.grow(&m.payments, 1, 2)
	b.grow(&m.summary, 1, 1)
	b.grow(&m.notes, 1, max(2, len(s.wrap(" ", s.mainNote())))) // a command that is cut off would be useless
	switch s.focus {
	case nodesPanel:
		b.grow(nodes, 2, total/3)
	case eventsPanel:
		b.grow(&m.events, 2, total/3)
	}
	if branches > 1 && s.now.spentOnBothSides() == nil {
		b.grow(&m.tree, 2, min(branches, 3))
	}
	b.grow(&m.chart, leastChart, leastChart)
	b.grow(&m.payments, 1, 1+max(s.countPayments(headlineRow), min(s.countPayments(unsettledRow), leastRows)))
	b.grow(&m.risk, 1, 1)
	b.grow(&m.losses, total, total)                 // whole or not at all
	if len(m.balances.lines) > 0 && branches <= 3 { // the heading of the chain makes way for a gap between the tables
		b.grow(&m.tree, branches, branches)
	} else {
		b.grow(&m.tree, min(branches+1, 3), min(branches+1, 5))
	}
	if len(m.losses.lines) > 0 { // the balances show what the sentence says, and explain it better than the detail
		b.showBalances(m)
		b.grow(&m.gaps[1], 1, min(m.balances.height, 1))
	}
	b.grow(&m.detail, total, total)
	var dispensable []*panel
	if s.now.Reorg == nil { // otherwise the detail is part of the story
		dispensable = []*panel{&m.detail, &m.summary}
	}
	b.reclaim(m.balances.lacks(leastBalances), dispensable...)
	b.showBalances(m)
	b.grow(&m.notes, 1, 6)
	b.reclaim(m.chart.lacks(fineChart), dispensable...)
	b.grow(&m.chart, fineChart, fineChart)
	b.grow(&m.payments, 1, 1+min(s.countPayments(unsettledRow), usualRows))
}

// showBalances gives the balances their least height, if necessary in place of the summary.
func (b *budget) showBalances(m *mainPanels) {
	b.reclaim(m.balances.lacks(leastBalances), &m.summary)
	b.grow(&m.balances, leastBalances, leastBalances)
}

// share sets the heights of the panels. If the nodes are beside the events, they get the same height.
func (s *screen) share(m *mainPanels, b budget, sideBySide bool) {
	total := int(b)
	nodes := &m.nodes
	if sideBySide {
		nodes, m.events.lines = &m.events, fit(m.events.lines, max(len(m.events.lines), len(m.nodes.lines)))
	}
	s.shareEssentials(m, &b, nodes)
	b.grow(&m.gaps[1], 1, min(m.balances.height, 1)) // two tables need it most
	b.grow(&m.payments, 1, 1+usualRows)
	for i, p := range []*panel{&m.payments, &m.balances, &m.chart, &m.tree} {
		b.grow(&m.gaps[i], 1, min(p.height, 1))
	}
	b.grow(&m.tree, 2, 3)
	b.grow(&m.balances, leastBalances, mostBalances)
	b.grow(&m.events, 1, min(1, len(s.events)))
	b.grow(&m.payments, 1, 1+min(s.countPayments(unsettledRow), total/4))
	b.grow(&m.gaps[4], 1, min(m.events.height, 1))
	b.grow(&m.chart, fineChart, max(12, total/3))
	b.grow(&m.tree, 2, max(s.now.essentialBranches()+1, 5))
	b.grow(&m.events, 3, 4)
	if least := min(4, len(m.nodes.lines)); int(b) > least {
		b.grow(nodes, least, min(len(m.nodes.lines), total/5, int(b)-1))
	}
	b.grow(&m.gaps[5], 1, min(m.nodes.height, m.events.height, 1))
	b.grow(&m.payments, 1, 1+total/4)
	b.grow(&m.chart, fineChart, mostChart)
	for _, p := range []*panel{&m.payments, &m.events, nodes} {
		b.grow(p, 3, total)
	}
	b.grow(&m.chart, fineChart, total)
}
