package tui

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

const (
	recentBlocks = 128 // number of latest arrivals among which abandoned branches are sought
	maxAbandoned = 8
	blockWidth   = 3
	finalGlyph   = '■'
)

// branch is a row in the drawing of the chain. It contains the blocks above Root that are in no earlier row.
type branch struct {
	Tip    *block
	Root   *block // the block from which it forks; nil for the first branch, and if that block is unknown
	On     int    // index of the branch that contains Root
	Nodes  []int  // the nodes whose tips are on it; none if it is abandoned
	Status string // of an abandoned branch, according to getchaintips
	Lost   bool   // whether the reorganisation in the headline has abandoned it

	Rejected rejection // only if nodes follow it
}

// addBranches adds the branches that nodes follow, however old they are, and then the recently abandoned ones.
func (o *observer) addBranches(ctx context.Context, s *scene) error {
	t := o.timeline
	nodes := s.nodesWhere(func(n *sceneNode) bool { return n.Tip != nil })
	slices.SortStableFunc(nodes, func(i, j int) int { // a rejected branch comes last, so that it never continues a valid one
		a, b := &s.Nodes[i], &s.Nodes[j]
		return cmp.Or(cmp.Compare(a.Rejected.Height, b.Rejected.Height), cmp.Compare(b.Tip.Height, a.Tip.Height))
	})
	for _, i := range nodes {
		tip := s.Nodes[i].Tip
		on := slices.IndexFunc(s.Branches, func(b branch) bool { return t.contains(b.Tip, tip) })
		if on < 0 {
			on, s.Branches = len(s.Branches), append(s.Branches, branch{Tip: tip, Rejected: s.Nodes[i].Rejected})
		}
		s.Branches[on].Nodes = append(s.Branches[on].Nodes, i)
	}
	for _, b := range s.Branches {
		slices.Sort(b.Nodes)
	}
	slices.SortStableFunc(s.Branches, func(a, b branch) int { return a.Nodes[0] - b.Nodes[0] }) // rows keep their order
	o.addLost(s)
	err := o.addAbandoned(ctx, s)
	for i := range s.Branches {
		b := &s.Branches[i]
		for _, n := range b.Nodes {
			s.Nodes[n].Branch, s.Nodes[n].Shared = i, t.forkPoint(s.Nodes[n].Tip, s.tip())
		}
		linked := cmp.Or(t.blocks[b.Rejected.ID], b.Tip) // the headers between these two may be unknown
		for on, earlier := range s.Branches[:i] {
			if root := t.forkPoint(linked, earlier.Tip); root != nil && (b.Root == nil || root.Height > b.Root.Height) {
				b.Root, b.On = root, on
			}
		}
	}
	return err
}

// addLost adds the branch that the reorganisation in the headline has abandoned, however long it is, unless another
// node still follows it.
func (o *observer) addLost(s *scene) {
	r := s.Reorg
	if r == nil || slices.ContainsFunc(s.Branches, func(b branch) bool { return o.timeline.contains(b.Tip, r.From) }) {
		return
	}
	winner := slices.IndexFunc(s.Branches, func(b branch) bool { return slices.Contains(b.Nodes, r.Nodes[0]) })
	s.Branches = append(s.Branches, branch{Tip: r.From, Root: r.Root, On: max(winner, 0), Lost: true})
}

// isEssential reports whether the drawing must show a branch: a node follows it, or the headline names it.
func (b *branch) isEssential() bool { return len(b.Nodes) > 0 || b.Lost }

// essentialBranches returns the number of branches that the drawing must show. They come first.
func (s *scene) essentialBranches() int {
	return len(slices.DeleteFunc(slices.Clone(s.Branches), func(b branch) bool { return !b.isEssential() }))
}

// contains reports whether a block is on the branch that ends at tip.
func (t *timeline) contains(tip, b *block) bool {
	id, ok := t.Ancestor(tip.ID, b.Height)
	return tip.ID == b.ID || ok && id == b.ID
}

// addAbandoned adds the latest branches that no node follows. It omits valid blocks on top of a node's tip, which are
// about to be connected.
func (o *observer) addAbandoned(ctx context.Context, s *scene) error {
	t, essential := o.timeline, len(s.Branches)
	recent, inner := t.order[max(0, len(t.order)-recentBlocks):], map[chain.Hash]bool{}
	for _, b := range recent {
		inner[b.Prev] = true
	}
	for _, b := range slices.Backward(recent) {
		if inner[b.ID] || slices.ContainsFunc(s.Branches, func(row branch) bool { return t.contains(row.Tip, b) }) {
			continue
		}
		if err := o.fetchStatus(ctx, s, b); err != nil {
			return err
		}
		ahead := slices.ContainsFunc(s.Branches, func(row branch) bool { return len(row.Nodes) > 0 && t.contains(b, row.Tip) })
		if status := o.statuses[b.ID]; (!ahead || status == invalid) && len(s.Branches) < essential+maxAbandoned {
			s.Branches = append(s.Branches, branch{Tip: b, Status: status})
		}
	}
	return nil
}

// invalid is the status of a branch that breaks a rule.
const invalid = "invalid"

// fetchStatus requests the statuses of the viewpoint's side branches, unless that of the given one is settled.
func (o *observer) fetchStatus(ctx context.Context, s *scene, b *block) error {
	if status, asked := o.statuses[b.ID]; asked && (status == invalid || b.Height < s.tip().Height) {
		return nil
	}
	tips, err := call[[]rpc.Tip](ctx, s.Nodes[s.Viewpoint].client, "getchaintips")
	maps.DeleteFunc(o.statuses, func(id chain.Hash, _ string) bool { return o.timeline.blocks[id] == nil })
	o.statuses[b.ID] = ""
	for _, tip := range tips {
		o.statuses[tip.Hash] = tip.Status
	}
	return err
}

// position says where a node's tip is in relation to that of the viewpoint.
func (s *scene) position(n *sceneNode) (string, style) {
	own := &s.Nodes[s.Viewpoint]
	switch {
	case n.Tip == nil:
		return "?", faintStyle
	case n.Rejected.exists():
		return invalid, badStyle
	case n.Silent: // it may be far ahead by now
		return "not heard", warnStyle
	case n.Shared == nil:
		return "?", faintStyle
	case n.Shared.Height < min(n.Tip.Height, own.Tip.Height):
		return "fork at " + formatHeight(n.Shared.Height), badStyle
	case n.Tip.Height < own.Tip.Height:
		return fmt.Sprintf("behind %d", own.Tip.Height-n.Tip.Height), warnStyle
	case n.Tip.Height > own.Tip.Height:
		return fmt.Sprintf("ahead %d", n.Tip.Height-own.Tip.Height), warnStyle
	}
	return "same", goodStyle
}

// elided stands for the heights between two columns of the drawing.
const elided = ^uint64(0)

// notableHeights returns the heights at which an essential branch forks or ends. The wanted ones, most important first,
// are the first blocks of these branches, the tips of the nodes, and the blocks before the forks.
func (s *scene) notableHeights() (needed, wanted []uint64) {
	var firsts, tips, before []uint64
	for _, b := range s.Branches {
		isRejectedNext := b.Status == invalid && b.Root == s.tip() && b.Tip.Height == b.Root.Height+1
		if b.isEssential() || isRejectedNext {
			needed = append(needed, b.Tip.Height)
		}
		if b.isEssential() && b.Root != nil {
			root := b.Root.Height
			needed, firsts, before = append(needed, root), append(firsts, root+1), append(before, root-min(root, 1))
		}
		for _, i := range b.Nodes {
			tips = append(tips, s.Nodes[i].Tip.Height)
		}
	}
	return needed, slices.Concat(firsts, tips, before)
}

// treeColumns selects the heights that the drawing shows in the given number of columns: the notable ones, and as many
// of the highest as fit. All from `whole` on are shown.
func (s *scene) treeColumns(room int) (heights []uint64, whole uint64) {
	needed, wanted := s.notableHeights()
	for _, h := range wanted {
		if more := append(needed, h); len(withElisions(more)) <= room {
			needed = more
		}
	}
	whole = slices.Max(needed)
	heights = withElisions(needed)
	for whole > 0 {
		needed = append(needed, whole-1)
		more := withElisions(needed)
		if len(more) > room {
			break
		}
		heights = more
		whole--
	}
	heights = heights[max(0, len(heights)-room):]
	if heights[0] == elided {
		heights = heights[1:]
	}
	return heights, whole
}

// withElisions sorts heights, and marks each gap between them. A single block takes no more room than its mark.
func withElisions(heights []uint64) (list []uint64) {
	for i, h := range slices.Compact(slices.Sorted(slices.Values(heights))) {
		switch {
		case i == 0:
		case h == list[len(list)-1]+2:
			list = append(list, h-1)
		case h > list[len(list)-1]+2:
			list = append(list, elided)
		}
		list = append(list, h)
	}
	return list
}

// treeLines draws the chain, with a column for each height, and a row for each of the first so many branches.
func (s *screen) treeLines(width, rows int) []string {
	labelWidth := min(max(24, width/2), 56)
	if s.now.Reorg != nil || slices.ContainsFunc(s.now.Nodes, func(n sceneNode) bool { return n.Silent }) {
		labelWidth = max(labelWidth, len(" 10,000  abandoned, fork after 9,000"))
	}
	heights, whole := s.now.treeColumns(max(1, (width-2-labelWidth)/blockWidth))
	g, rowOf := newGrid(len(heights)*blockWidth, len(s.now.Branches)), map[int]int{}
	var drawn []*branch
	for i := range s.now.Branches {
		if len(drawn) == rows {
			break
		}
		b := &s.now.Branches[i]
		on, rooted := rowOf[b.On]
		rooted = rooted && b.Root != nil && slices.Contains(heights, b.Root.Height)
		isRecent := b.Lost || b.Tip.Height >= whole
		if len(b.Nodes) == 0 && (!rooted || !isRecent || !slices.Contains(heights, b.Tip.Height)) {
			continue
		}
		y, tone := len(drawn), b.tone(i)
		first := s.now.drawBlocks(g, y, b, heights, tone)
		if rooted {
			x := slices.Index(heights, b.Root.Height) * blockWidth
			g.horizontal(x, x+1, on, tone)
			g.vertical(x+1, on, y, tone)
			g.horizontal(x+1, first, y, tone)
		}
		rowOf[i], drawn = y, append(drawn, b)
	}
	lines := []string{heading("CHAIN", false)}
	for y, b := range drawn {
		line := "  " + g.row(y) + " " + formatHeight(b.Tip.Height) + "  "
		lines = append(lines, line+s.now.branchLabel(b, width-columns(line)))
	}
	return lines
}

func (b *branch) tone(index int) style {
	switch {
	case b.Status == invalid, b.Rejected.exists():
		return badStyle
	case !b.isEssential():
		return faintStyle
	case index == 0:
		return fairStyle
	}
	return warnStyle
}

// drawBlocks draws the blocks of a branch in row y, and returns the column of the first one.
func (s *scene) drawBlocks(g grid, y int, b *branch, heights []uint64, tone style) (first int) {
	first, last := -1, 0
	for i, h := range heights {
		unlinked := b.Root == nil && b != &s.Branches[0] && h != b.Tip.Height
		if h == elided || h > b.Tip.Height || b.Root != nil && h <= b.Root.Height || unlinked {
			continue
		}
		last = i * blockWidth
		if first < 0 {
			first = last
		}
		g.put(last, y, s.blockGlyph(b, h), tone)
	}
	for i, h := range heights {
		if x := i * blockWidth; h == elided && x < last && (x > first && first >= 0 || b.Root != nil && heights[i-1] >= b.Root.Height) {
			drawGap(g, x, y, heights[i+1]-heights[i-1]-1, tone)
		}
	}
	g.horizontal(max(first, 0), last, y, tone)
	return first
}

// drawGap writes a number of omitted blocks, such as +69, around column x. It leaves the place of a fork on its left
// free, so there is room for three digits.
func drawGap(g grid, x, y int, omitted uint64, tone style) {
	if omitted > 999 {
		g.put(x, y, '…', tone)
		return
	}
	for i, glyph := range fmt.Sprintf("+%d", omitted) {
		g.put(x-1+i, y, glyph, tone)
	}
}

func (s *scene) blockGlyph(b *branch, height uint64) rune {
	switch {
	case b.Status == invalid, b.Rejected.exists() && height >= b.Rejected.Height:
		return '×'
	case slices.ContainsFunc(b.Nodes, func(i int) bool { return s.Nodes[i].Tip.Height == height }):
		return '●'
	case slices.ContainsFunc(b.Nodes, func(i int) bool { return s.Nodes[i].IsFinal(height) }):
		return finalGlyph
	}
	return '○'
}

// nodesOn divides the nodes of a branch into those at or near its tip, those that lag, and the silent ones.
func (s *scene) nodesOn(b *branch) (current, behind, unheard []int) {
	for _, i := range b.Nodes {
		switch n := &s.Nodes[i]; {
		case n.Silent:
			unheard = append(unheard, i)
		case n.Tip.Height+maxLag <= b.Tip.Height:
			behind = append(behind, i)
		default:
			current = append(current, i)
		}
	}
	return current, behind, unheard
}

// hasWon reports whether a branch is the winner in the headline, and no node that answers follows another.
func (s *scene) hasWon(b *branch) bool {
	answering := s.nodesWhere(func(n *sceneNode) bool { return !n.Silent })
	return s.Reorg != nil && !slices.ContainsFunc(answering, func(i int) bool { return !slices.Contains(b.Nodes, i) })
}

// branchLabel names the nodes on a branch, and gives their share of the hash rate if others follow another branch.
func (s *scene) branchLabel(b *branch, width int) string {
	if b.Lost {
		return warnStyle.paint(fitting("abandoned, fork after "+formatHeight(b.Root.Height), width))
	}
	if len(b.Nodes) == 0 {
		return b.tone(0).paint(cmp.Or(valuetext.Unless(b.Status != invalid, invalid), "abandoned"))
	}
	current, behind, unheard := s.nodesOn(b)
	var words []string
	if len(current) > 0 {
		words = append(words, s.label(current, min(width, 24)))
	}
	if b.Rejected.exists() {
		words = append(words, badStyle.paint(invalid+" from "+formatHeight(b.Rejected.Height)))
	}
	if s.hasWon(b) {
		words = append(words, goodStyle.paint("won"))
	}
	if len(unheard) > 0 {
		words = append(words, warnStyle.paint(s.label(unheard, 12)+" last heard at "+formatHeight(s.highestTip(unheard).Height)))
	}
	if len(behind) > 0 {
		words = append(words, warnStyle.paint(s.label(behind, 12)+" behind"))
	}
	if n := &s.Nodes[b.Nodes[0]]; len(b.Nodes) == 1 && !n.Silent && n.Away != "" {
		reason := n.Away
		if strings.HasPrefix(reason, labview.CutOff) { // without the nodes from which it is cut off
			reason = labview.CutOff
		}
		words[0] += ", " + reason
	}
	var own, all int64
	for i, n := range s.Nodes {
		all += n.Power
		if slices.Contains(b.Nodes, i) {
			own += n.Power
		}
	}
	if all > 0 && len(b.Nodes) < len(s.Nodes) {
		words = append(words, faintStyle.paint(fmt.Sprintf("%.0f %% of the mining", 100*float64(own)/float64(all))))
	}
	return spread(words, width)
}
