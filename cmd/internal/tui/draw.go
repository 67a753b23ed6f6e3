package tui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/stall"
	"cairn/internal/verdict"
)

// render returns the whole screen as text. It has s.height lines, none of which is wider than s.width.
func (s *screen) render() string {
	if s.width <= 0 || s.height <= 0 {
		return ""
	}
	lines, foot := []string{s.titleLine()}, s.footer()
	body := max(0, s.height-len(lines)-len(foot))
	switch {
	case s.page != mainPage:
		lines = append(lines, window(s.pageLines(), s.pageScroll, body)...)
	case s.now == nil:
		lines = append(lines, "", " loading …")
	default:
		lines = append(lines, s.mainPageLines(body)...)
	}
	lines = append(fit(lines, 1+body), foot...)
	lines = lines[len(lines)-s.height:]
	for i := range lines {
		lines[i] = cut(lines[i], s.width)
	}
	return strings.Join(lines, "\n")
}

// titleLine returns the first line, with as many statistics of the chain as fit.
func (s *screen) titleLine() string {
	title := "cairn " + s.title
	if s.now != nil && s.now.Network != "" {
		title += " on " + s.now.Network
	}
	words := []string{" " + strongStyle.paint(title)}
	if s.paused {
		words = append(words, warnStyle.paint("PAUSED"))
	}
	if s.now != nil {
		for _, w := range s.now.statistics() {
			words = append(words, faintStyle.paint(w))
		}
	}
	return spread(words, s.width)
}

// After a longer time without a block, the title shows that time, because the average no longer describes the chain.
const (
	idleIntervals = 5
	leastIdle     = 10 * time.Second
)

func (s *scene) statistics() []string {
	words := []string{"block " + formatHeight(s.tip().Height)}
	if final := s.Status.FinalHeight; final != nil {
		words = append(words, "final up to "+formatHeight(*final))
	}
	switch idle := s.At.Sub(time.Unix(int64(s.tip().Time), 0)); {
	case s.Interval == 0:
	case idle > max(idleIntervals*s.Interval, leastIdle):
		words = append(words, "found "+brief(idle)+" ago")
	default:
		words = append(words, "one every "+cmdutil.FormatDuration(s.Interval))
	}
	switch own := s.Status.Mining; {
	case s.InLab:
	case own.On:
		words = append(words, fmt.Sprintf("mining at %s, %d found", cmdutil.FormatHashRate(own.Hashrate), own.Found))
	default:
		words = append(words, "not mining")
	}
	if waiting := s.Status.Pool.Count; waiting > 0 {
		words = append(words, cmdutil.Plural(waiting, "payment waits", "payments wait"))
	}
	return words
}

// footer returns the last lines of the screen: the current error or note, if there is one, and the keys.
func (s *screen) footer() (lines []string) {
	text, tone := s.note, strongStyle
	if s.lastError != "" {
		text, tone = "! "+s.lastError, badStyle
	}
	for _, line := range s.wrap(" ", text) {
		lines = append(lines, tone.paint(line))
	}
	if len(lines) == 0 && s.height >= roomy && s.now != nil { // the link keeps a line free for notes
		lines = []string{cmdutil.Unless(len(s.now.Link) >= s.width, " "+faintStyle.paint(s.now.Link))}
	}
	return append(lines[:min(len(lines), 3)], s.keysLine())
}

// keysLine lists the keys that are useful now, as far as they fit. It always ends with those for help and to quit.
func (s *screen) keysLine() string {
	keys := []string{"↑↓ select", "enter details", "o page", "p pause", "tab panel"}
	switch {
	case s.page != mainPage:
		keys = []string{"↑↓ scroll", "esc back", "space pause"}
	case s.lab != nil && s.now != nil && s.now.Faulty:
		keys = []string{"p pay", "d spend twice", "h heal", "o page", "↑↓ select", "enter details", "tab panel"}
	case s.lab != nil && s.now != nil:
		keys = []string{"p pay", "d spend twice", "c " + cutEvent(s.now, s.node), "o page", "↑↓ select", "enter details", "tab panel"}
	}
	if s.page == mainPage && s.now != nil && len(s.now.Balances) > 0 {
		keys = slices.Insert(keys, slices.Index(keys, "o page")+1, "b balances")
	}
	if s.page == mainPage && s.chosen != (chain.Hash{}) {
		keys = slices.Insert(keys, 0, "f follow")
	}
	last := []string{"? help", "q quit"}
	for len(keys) > 0 && columns(strings.Join(slices.Concat(keys, last), "  ")) >= s.width {
		keys = keys[:len(keys)-1]
	}
	line := ""
	for _, k := range slices.Concat(keys, last) {
		key, effect, _ := strings.Cut(k, " ")
		line += " " + strongStyle.paint(key) + " " + faintStyle.paint(effect) + " "
	}
	return line
}

// hint suggests the next key in a lab, until the user has seen a double spend and its end.
func (s *screen) hint() string {
	switch {
	case s.lab == nil || len(s.now.Nodes) < 2:
		return ""
	case len(s.now.Sides) > 1:
		return "Press h to heal the network."
	case !slices.ContainsFunc(s.now.Txs, func(tx sceneTx) bool { return len(tx.Rivals) > 0 }) &&
		slices.ContainsFunc(s.now.Txs, func(tx sceneTx) bool { return tx.Verdict.Outcome != verdict.NotYet }):
		return "Press d to cut the network, and spend one coin on both sides."
	}
	return ""
}

// riskCaption explains the risk in one line of at least 60 columns.
func riskCaption(width int) string {
	const whole = "The risk is the chance that an attacker with 10 % of the mining undoes it."
	if len(whole) < width {
		return whole
	}
	return "Risk: that an attacker with 10 % of the mining undoes it."
}

// headlineLines returns the sentence, which is never cut off, then a short explanation, and the notes.
func (s *screen) headlineLines() (sentence, detail, notes []string) {
	h := s.now.Headline
	for _, line := range s.wrap(" ", h.Text) {
		sentence = append(sentence, strongStyle.paint(h.Tone.paint(line)))
	}
	explanation := strings.TrimSpace(h.Detail + " " + s.hint())
	if columns(explanation) >= s.width && s.hint() != "" {
		explanation = s.hint()
	}
	if explanation == "" && len(s.now.Txs) > 0 {
		explanation = riskCaption(s.width)
	}
	if s.now.Stall == nil || s.now.Reorg != nil { // otherwise the cause of the stall is the explanation
		detail = s.wrap(" ", firstSentences(explanation, s.width-1))
		detail = fit(detail, max(1, len(detail)))
	}
	for _, note := range append([]string{s.mainNote()}, s.now.Notes...) {
		for _, line := range s.wrap(" ", note) {
			notes = append(notes, warnStyle.paint(line))
		}
	}
	return sentence, detail, notes
}

// lossLines returns the sentence that says who has lost what.
func (s *screen) lossLines() (lines []string) {
	for _, line := range s.wrap(" ", s.now.lossSentence()) {
		lines = append(lines, badStyle.paint(line))
	}
	return lines
}

// mainNote returns the cause of a stall or, if there is none, how missing nodes affect the selected payment.
func (s *screen) mainNote() string {
	switch cause, tx := s.now.Stall, s.selectedTx(); {
	case cause != nil && cause.Code == stall.CatchingUp && s.now.isCatchingUp(): // the headline says so
	case cause != nil:
		return capitalise(cause.Text) + "."
	case tx != nil && tx.Verdict.Away != "":
		return capitalise(tx.Verdict.Away) + "."
	}
	return ""
}

// summaryLine sums up all payments, with fewer words if the screen is narrow.
func (s *screen) summaryLine() string {
	text := summary(s.now.Traffic)
	if columns(text) >= s.width {
		text = strings.TrimSuffix(text, " on all nodes")
	}
	return " " + text
}

const (
	roomy      = 22  // minimum height of a screen with the link to the page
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

// mainPanels contains the panels of the main page, from top to bottom.
type mainPanels struct {
	sentence, losses, detail, notes, payments, summary, balances, chart, tree, nodes, events panel

	gaps [6]panel // the empty lines above the payments and each later panel
}

// mainPageLines returns the lines of the main page. Larger windows show more.
func (s *screen) mainPageLines(height int) []string {
	half := s.width
	if s.width >= twoColumns {
		half = s.width / 2
	}
	m := mainPanels{
		payments: panel{lines: s.paymentLines(s.width), picked: s.cursor + 1}, chart: panel{lines: make([]string, max(height, fineChart))},
		tree: panel{lines: s.treeLines(s.width, len(s.now.Branches))}, nodes: panel{lines: s.nodeLines(half - 2), picked: s.node + 1},
		events: panel{lines: s.eventLines()}, losses: panel{lines: s.lossLines()},
		balances: panel{lines: s.balanceLines(s.width, mostBalances)},
	}
	m.sentence.lines, m.detail.lines, m.notes.lines = s.headlineLines()
	for i := range m.gaps {
		m.gaps[i].lines = []string{""}
	}
	m = s.layOut(m, budget(height), half < s.width)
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
	lines := slices.Concat(m.sentence.visible(), m.losses.visible(), m.detail.visible(), m.notes.visible())
	lines = slices.Concat(lines, m.gaps[0].visible(), m.payments.visible(), m.summary.visible(), m.gaps[1].visible(), m.balances.visible())
	lines = slices.Concat(lines, m.gaps[2].visible(), m.chart.visible(), m.gaps[3].visible(), m.tree.visible(), m.gaps[4].visible())
	if half == s.width {
		return slices.Concat(lines, m.nodes.visible(), m.gaps[5].visible(), m.events.visible())
	}
	m.nodes.height = m.events.height
	for i, line := range m.events.visible() {
		lines = append(lines, left(m.nodes.visible()[i], half)+line)
	}
	return lines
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

// leastRows is the number of payments that the table shows, unless the screen is very small: those of a double spend.
const leastRows = 2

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
	b.grow(&m.payments, 1, 4)
	b.grow(&m.losses, total, total)                 // whole or not at all
	if len(m.balances.lines) > 0 && branches <= 2 { // the heading of the chain makes way for a gap between the tables
		b.grow(&m.tree, branches, branches)
	} else {
		b.grow(&m.tree, min(branches+1, 3), min(branches+1, 5))
	}
	if len(m.losses.lines) > 0 { // the balances show what the sentence says, and explain it better than the detail
		b.grow(&m.balances, leastBalances, leastBalances)
		b.grow(&m.gaps[1], 1, min(m.balances.height, 1))
	}
	b.grow(&m.detail, total, total)
	b.grow(&m.balances, leastBalances, leastBalances)
	b.grow(&m.notes, 1, 6)
	b.grow(&m.chart, fineChart, fineChart)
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
	for i, p := range []*panel{&m.payments, &m.balances, &m.chart, &m.tree} {
		b.grow(&m.gaps[i], 1, min(p.height, 1))
	}
	b.grow(&m.tree, 2, 3)
	b.grow(&m.balances, leastBalances, mostBalances)
	b.grow(&m.events, 1, min(1, len(s.events)))
	b.grow(&m.payments, 1, total/4+1)
	b.grow(&m.gaps[4], 1, min(m.events.height, 1))
	b.grow(&m.chart, fineChart, max(12, total/3))
	b.grow(&m.tree, 2, max(s.now.essentialBranches()+1, 5))
	b.grow(&m.events, 3, 4)
	if least := min(4, len(m.nodes.lines)); int(b) > least {
		b.grow(nodes, least, min(len(m.nodes.lines), total/5, int(b)-1))
	}
	b.grow(&m.gaps[5], 1, min(m.nodes.height, m.events.height, 1))
	b.grow(&m.chart, fineChart, mostChart)
	for _, p := range []*panel{&m.payments, &m.events, nodes} {
		b.grow(p, 3, total)
	}
	b.grow(&m.chart, fineChart, total)
}

// eventLines returns the events, newest first, from the one to which the user has scrolled.
func (s *screen) eventLines() []string {
	lines := []string{heading("EVENTS", s.focus == eventsPanel)}
	for _, e := range s.events[min(s.event, len(s.events)):min(s.event+s.height, len(s.events))] {
		lines = append(lines, " "+faintStyle.paint(e.At.Format(time.TimeOnly))+"  "+e.Tone.paint(e.Text))
	}
	return lines
}
