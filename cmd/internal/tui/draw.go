package tui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"cairn/cmd/internal/cmdutil"
)

// style is the meaning of a text on the screen, such as good or bad. It determines the text's colour. The colours come
// from the terminal's own theme, so that they suit dark and light backgrounds. No information depends on the colour
// alone, because some terminals show none, and users can turn colours off with NO_COLOR.
type style int

const (
	plainStyle style = iota
	faintStyle
	strongStyle
	goodStyle
	fairStyle
	warnStyle
	badStyle
)

var lipglossStyles = map[style]lipgloss.Style{
	plainStyle:  lipgloss.NewStyle(),
	faintStyle:  lipgloss.NewStyle().Faint(true),
	strongStyle: lipgloss.NewStyle().Bold(true),
	goodStyle:   lipgloss.NewStyle().Foreground(lipgloss.Green),
	fairStyle:   lipgloss.NewStyle().Foreground(lipgloss.Cyan),
	warnStyle:   lipgloss.NewStyle().Foreground(lipgloss.Yellow),
	badStyle:    lipgloss.NewStyle().Foreground(lipgloss.Red).Bold(true),
}

func (t style) paint(s string) string {
	if t == plainStyle || s == "" {
		return s
	}
	return lipglossStyles[t].Render(s)
}

// cut truncates a line to the given width. All widths on the screen are in columns.
func cut(s string, width int) string {
	if width <= 0 {
		return ""
	}
	if lipgloss.Width(s) <= width {
		return s
	}
	return lipgloss.NewStyle().Inline(true).MaxWidth(width).Render(s)
}

// left aligns a text to the left in a column of the given width. It adds spaces after the text, or truncates it.
func left(s string, width int) string {
	s = cut(s, width)
	return s + strings.Repeat(" ", max(0, width-lipgloss.Width(s)))
}

func right(s string, width int) string {
	s = cut(s, width)
	return strings.Repeat(" ", max(0, width-lipgloss.Width(s))) + s
}

// render returns the whole screen as text. It has s.height lines, none of which is wider than s.width.
func (s *screen) render() string {
	if s.width <= 0 || s.height <= 0 {
		return ""
	}
	lines := s.heading()
	foot := s.footer()
	body := max(0, s.height-len(lines)-1)
	switch {
	case s.page != mainPage:
		lines = append(lines, fit(window(s.pageLines(), s.pageScroll, body), body)...)
	case s.now == nil:
		lines = append(lines, fit([]string{"", "  loading …"}, body)...)
	default:
		lines = append(lines, s.mainPageLines(s.width, body)...)
	}
	lines = fit(append(lines[:min(len(lines), s.height-1)], foot), s.height)
	for i := range lines {
		lines[i] = cut(lines[i], s.width)
	}
	return strings.Join(lines, "\n")
}

// fit returns exactly the given number of lines. It adds empty lines at the end, or removes lines there.
func fit(lines []string, height int) []string {
	for len(lines) < height {
		lines = append(lines, "")
	}
	return lines[:max(0, height)]
}

// window returns the lines that are visible after the user has scrolled down by the given number of lines. It never
// scrolls beyond the last line.
func window(lines []string, from, height int) []string {
	from = max(0, min(from, len(lines)-height))
	return lines[from:min(len(lines), from+max(0, height))]
}

// maxTold is the maximum number of sentences about Byzantine nodes at the top of the screen.
const maxTold = 3

// heading returns the lines at the top of the screen. They show the height, the tip and the statistics of the chain,
// and what Byzantine nodes are doing.
func (s *screen) heading() []string {
	title := strongStyle.paint("cairn " + s.title)
	if s.now == nil {
		return []string{title, ""}
	}
	if s.paused {
		title += "  " + warnStyle.paint("PAUSED")
	}
	n := s.now
	words := []string{title, fmt.Sprintf("height %d %s", n.Height, cmdutil.Short(n.Tip)), n.describeTipAgreement()}
	if n.FinalHeight != nil {
		words = slices.Insert(words, 2, fmt.Sprintf("final %d", *n.FinalHeight))
	}
	if n.Headers > n.Height {
		words = append(words, warnStyle.paint(fmt.Sprintf("syncing to %d", n.Headers)))
	}
	words = append(words, fmt.Sprintf("%d waiting", n.Waiting), n.At.Format(time.TimeOnly), n.Network)
	lines := []string{spread(words, s.width), spread(n.formatChainStats(), s.width)}
	for _, sentence := range n.Told[:min(len(n.Told), maxTold)] {
		lines = append(lines, warnStyle.paint(sentence))
	}
	for _, line := range slices.Concat(s.wrap("", n.FinalityNote), s.wrap("", n.Missing)) {
		lines = append(lines, warnStyle.paint(line))
	}
	return lines
}

// wrap breaks a text into indented lines that fit the screen. An empty text has no lines.
func (s *screen) wrap(indent, text string) []string {
	if text == "" {
		return nil
	}
	p := &cmdutil.OutputBuffer{Width: s.width}
	cmdutil.Wrap(p, indent, text)
	return strings.Split(strings.TrimRight(p.String(), "\n"), "\n")
}

// spread joins texts into one line, and omits those for which there is not enough space.
func spread(words []string, width int) string {
	line := words[0]
	for _, w := range words[1:] {
		if longer := line + "   " + w; lipgloss.Width(longer) <= width {
			line = longer
		}
	}
	return line
}

// fitting shortens a comma-separated list to the given width, by removing items from the end.
func fitting(list string, width int) string {
	for lipgloss.Width(list) > width {
		end := strings.LastIndex(list, ", ")
		if end < 0 {
			return list
		}
		list = list[:end]
	}
	return list
}

// describeTipAgreement says how many nodes have the same tip as the queried node.
func (n *scene) describeTipAgreement() string {
	with := 0
	for i := range n.Nodes {
		if n.Tree.tipPosition(n.Nodes[i].Tip).Word == same {
			with++
		}
	}
	words := fmt.Sprintf("%d of %s agree", with, cmdutil.Plural(len(n.Nodes), "node", "nodes"))
	if with == len(n.Nodes) {
		return goodStyle.paint(words)
	}
	return warnStyle.paint(words)
}

// formatChainStats returns the statistics of the chain: the hash rate, the difficulty, the block interval and the
// reorganisations.
func (n *scene) formatChainStats() []string {
	words := []string{
		fmt.Sprintf("%s, %s here", cmdutil.FormatHashRate(uint64(max(0, n.NetRate))), cmdutil.FormatHashRate(n.Hashrate)),
		fmt.Sprintf("difficulty %.3g", n.Difficulty),
	}
	if mean, over := n.Tree.meanBlockInterval(); over > 0 {
		aim := ""
		if n.Spacing > 0 {
			aim = fmt.Sprintf(" (target %s)", brief(n.Spacing))
		}
		words = append(words, fmt.Sprintf("block every %s%s", cmdutil.FormatDuration(mean), aim), fmt.Sprintf("mean of the last %d", over))
	}
	if n.Reorgs.Count > 0 {
		words = append(words,
			fmt.Sprintf("%s, deepest %d", cmdutil.Plural(n.Reorgs.Count, "reorganisation", "reorganisations"), n.Reorgs.Deepest))
	}
	if n.Expected > 0 {
		words = append(words, fmt.Sprintf("%d blocks found here, one every %s on average", n.Found, cmdutil.FormatSeconds(n.Expected)))
	}
	return words
}

// brief formats a duration in its largest unit, without decimal places.
func brief(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%d s", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%d min", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", int(d.Hours()))
	}
	return fmt.Sprintf("%d d", int(d.Hours()/24))
}

// footer returns the last line of the screen. It shows the current error or, if there is none, the available keys.
func (s *screen) footer() string {
	if s.lastError != "" {
		return badStyle.paint(cut("! "+s.lastError, s.width))
	}
	keys := "↑↓ scroll  tab panel  enter details  p pause  ? help  q quit"
	switch {
	case s.page != mainPage:
		keys = "↑↓ scroll  esc back  space pause  q quit"
	case s.pay != nil:
		keys = "p pay  c " + s.partitionToggleEvent() + "  ↑↓ scroll  tab panel  enter details  ? help  q quit"
	}
	if s.note != "" {
		return strongStyle.paint(s.note) + "  " + faintStyle.paint(keys)
	}
	return faintStyle.paint(keys)
}

// panel is a part of the main page. It consists of a heading and rows, through which the user can scroll.
type panel struct {
	rows   []string // the first row is the heading
	scroll int      // number of rows by which the user has scrolled down
	picked int      // index of the row that must stay visible
	greedy bool     // whether the panel gets the lines that no other panel needs
}

const (
	twoColumns = 130 // minimum width of the screen, in columns, at which panels are shown side by side
	airy       = 36  // minimum height of the screen at which blank lines separate the panels
	leastRows  = 3   // minimum height of a panel, including its heading
)

// mainPageLines returns the lines of the main page, which consists of panels.
func (s *screen) mainPageLines(width, height int) []string {
	if width < twoColumns {
		return stack([]panel{
			s.depthMatrixPanel(width), s.nodesPanel(width), s.forksPanel(width), s.eventLogPanel(width),
		}, height)
	}
	half := (width - 3) / 2
	leftSide := fit(stack([]panel{s.depthMatrixPanel(half), s.nodesPanel(half)}, height), height)
	rightSide := stack([]panel{s.forksPanel(width - 3 - half), s.eventLogPanel(width - 3 - half)}, height)
	for i, line := range leftSide {
		leftSide[i] = left(line, half) + faintStyle.paint(" │ ") + rightSide[i]
	}
	return leftSide
}

// stack returns the lines of several panels, one below the other.
func stack(list []panel, height int) (lines []string) {
	gap := 0
	if height >= airy {
		gap = 1
	}
	rooms := share(list, height-gap*(len(list)-1))
	for i, p := range list {
		if i > 0 {
			lines = append(lines, make([]string, gap)...)
		}
		lines = append(lines, p.visibleLines(rooms[i])...)
	}
	return fit(lines, height)
}

// share distributes the lines of the screen among the panels, and returns the height of each panel. First, each panel
// gets its minimum height. Next, each panel gets the lines that it needs, up to a third of the total height. The
// remaining lines go to panels that need more, beginning with the last panel.
func share(list []panel, height int) []int {
	rooms, fair := make([]int, len(list)), height/3
	give := func(i, want int) {
		more := max(0, min(want-rooms[i], height))
		rooms[i], height = rooms[i]+more, height-more
	}
	for i, p := range list {
		give(i, min(leastRows, len(p.rows)))
	}
	for i, p := range list {
		give(i, min(fair, len(p.rows)))
	}
	for i := len(list) - 1; i >= 0; i-- {
		give(i, len(list[i].rows))
	}
	for i, p := range list {
		if p.greedy {
			give(i, rooms[i]+height)
		}
	}
	return rooms
}

// visibleLines returns the visible lines of a panel with the given height.
func (p *panel) visibleLines(height int) []string {
	if height <= 0 || len(p.rows) == 0 {
		return nil
	}
	scroll := max(p.scroll, p.picked-height+1)
	lines := append([]string{p.rows[0]}, window(p.rows[1:], scroll, height-1)...)
	hidden := len(p.rows) - len(lines)
	if hidden > 0 && len(lines) > 1 {
		lines[0] += faintStyle.paint(fmt.Sprintf("  +%d more", hidden))
	}
	return fit(lines, height)
}

// panelHeading returns the heading of the panel with the given index. If the panel has the focus, the heading is
// marked.
func (s *screen) panelHeading(of int, words string) string {
	mark := "  "
	if of == s.focus {
		mark = "▸ "
	}
	return strongStyle.paint(mark + words)
}
