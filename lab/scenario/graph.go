package scenario

import (
	"slices"
	"strconv"
	"strings"
)

// EdgeList lists the links of a network. They connect all nodes, directly or indirectly.
type EdgeList struct {
	Edges [][2]int // each link once, as the indexes of two nodes; the first is higher, and dials the second
}

// Hops returns the number of links on the shortest path from one node to each node, or −1 if there is no path.
func (l *EdgeList) Hops(from, nodes int) []int {
	near := make([][]int, nodes)
	for _, e := range l.Edges {
		near[e[0]], near[e[1]] = append(near[e[0]], e[1]), append(near[e[1]], e[0])
	}
	hops := slices.Repeat([]int{-1}, nodes)
	hops[from] = 0
	for queue := []int{from}; len(queue) > 0; queue = queue[1:] {
		for _, n := range near[queue[0]] {
			if hops[n] < 0 {
				hops[n], queue = hops[queue[0]]+1, append(queue, n)
			}
		}
	}
	return hops
}

// parseEdges parses the rest of `topology edges ann-ben ben-cat` or `topology edges 0-1 1-2`.
func (p *parser) parseEdges(w *words) *EdgeList {
	var labels []string // two for each edge
	for do := true; do; do = w.hasMore() {
		word := w.next("an edge, such as ann-ben,")
		a, b, _ := strings.Cut(word, "-")
		if a == "" || b == "" {
			w.fail("%q is not an edge: write two nodes with a hyphen between them, such as ann-ben", word)
		}
		labels = append(labels, a, b)
	}
	names := p.s.Names()
	ends := w.resolveNodeLabels(labels, names)
	if w.err != nil {
		return nil
	}
	g, seen := &EdgeList{}, map[[2]int]bool{}
	for pair := range slices.Chunk(ends, 2) {
		if e := [2]int{slices.Max(pair), slices.Min(pair)}; e[0] != e[1] && !seen[e] {
			g.Edges, seen[e] = append(g.Edges, e), true
		}
	}
	slices.SortStableFunc(g.Edges, func(a, b [2]int) int { return a[0] - b[0] })
	if apart := slices.Index(g.Hops(0, len(names)), -1); apart >= 0 {
		w.fail("no path leads from %s to %s: use a connected graph, and split it with `cut` if you need a partition",
			names[0], names[apart])
	}
	return g
}

// resolveNodeLabels returns the index of the node that each label of a graph stands for. The labels are either names of
// nodes, or numbers. Numbers stand for the nodes in ascending order, so they may start at 0 or 1.
func (w *words) resolveNodeLabels(labels, names []string) []int {
	if ranks, count, numeric := ranked(labels); numeric {
		if count != len(names) {
			w.fail("the edges connect %d nodes, but the scenario has %d: write `nodes %[1]d`, or give every node an edge",
				count, len(names))
		}
		return ranks
	}
	index := make(map[string]int, len(names))
	for i, name := range names {
		index[name] = i
	}
	ends := make([]int, len(labels))
	for i, label := range labels {
		var known bool
		ends[i], known = index[label]
		if !known && !isInteger(label) {
			w.fail("unknown node %q in an edge: %s. Or %s", label, suggest(label, names), numberNodes)
			break
		}
	}
	if i := slices.IndexFunc(labels, isInteger); i >= 0 {
		w.fail("the edges contain names, but also the number %s: %s", labels[i], numberNodes)
	}
	return ends
}

// numberNodes is the advice for a graph whose labels cannot be used.
const numberNodes = "number all nodes, as convert_node_labels_to_integers of NetworkX does"

// ranked returns the position of each label among the different labels in ascending order, and their count. numeric is
// false if a label is not a number.
func ranked(labels []string) (ranks []int, count int, numeric bool) {
	ranks = make([]int, len(labels))
	for i, label := range labels {
		var err error
		if ranks[i], err = strconv.Atoi(label); err != nil {
			return nil, 0, false
		}
	}
	sorted := slices.Compact(slices.Sorted(slices.Values(ranks)))
	for i, n := range ranks {
		ranks[i], _ = slices.BinarySearch(sorted, n)
	}
	return ranks, len(sorted), true
}
