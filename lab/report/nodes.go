package report

import (
	"slices"

	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// In a network of up to maxNodes nodes, the page draws all nodes. In a larger one, it draws only a selection, to
// leave space for the timeline. someNodes is the size of the selection. The JSON and CSV files next to the page cover
// all nodes.
const (
	maxNodes  = 24
	someNodes = 12
)

// selectNodes returns t with only the nodes that the page draws. In a large network, it first chooses the nodes that
// are named in the scenario's events, then the outliers, and then the nodes that found the most blocks.
func selectNodes(t *judge.Trace, outliers []judge.Score) *judge.Trace {
	if len(t.Nodes) <= maxNodes {
		return t
	}
	chosen := affectedNodes(t.Plan)
	add := func(node int) {
		if !slices.Contains(chosen, node) {
			chosen = append(chosen, node)
		}
	}
	for _, s := range outliers {
		add(slices.IndexFunc(t.Nodes, func(n judge.TracedNode) bool { return n.Name == s.Name }))
	}
	found := make([]int, len(t.Nodes))
	for i := range t.Blocks {
		if finder := t.Blocks[i].Finder; finder >= 0 {
			found[finder]++
		}
	}
	byBlocks := make([]int, len(t.Nodes))
	for i := range byBlocks {
		byBlocks[i] = i
	}
	slices.SortStableFunc(byBlocks, func(a, b int) int { return found[b] - found[a] })
	for _, node := range byBlocks[:someNodes] {
		add(node)
	}
	chosen = chosen[:someNodes]
	slices.Sort(chosen)
	short := *t
	short.Nodes, short.Moves, short.Blocks, short.Payments = nil, nil, slices.Clone(t.Blocks), slices.Clone(t.Payments)
	for _, i := range chosen {
		short.Nodes = append(short.Nodes, t.Nodes[i])
	}
	place := func(node int) int { return slices.Index(chosen, node) }
	for _, m := range t.Moves {
		m.Node = place(m.Node)
		if m.Node >= 0 {
			short.Moves = append(short.Moves, m)
		}
	}
	short.Finality = nil
	for _, c := range t.Finality {
		c.Node = place(c.Node)
		if c.Node >= 0 {
			short.Finality = append(short.Finality, c)
		}
	}
	for i := range short.Blocks {
		b := &short.Blocks[i]
		b.Finder, b.Taken = place(b.Finder), arrivals(b.Taken, place)
	}
	for i := range short.Payments {
		p := &short.Payments[i]
		p.Via, p.From, p.Taken = place(p.Via), place(p.From), arrivals(p.Taken, place)
	}
	return &short
}

func arrivals(all []judge.Arrival, place func(int) int) (drawn []judge.Arrival) {
	for _, a := range all {
		a.Node = place(a.Node)
		if a.Node >= 0 {
			drawn = append(drawn, a)
		}
	}
	return drawn
}

// maxOfSide is the maximum number of nodes that affectedNodes returns for one event, or for one side of a partition.
const maxOfSide = 4

// affectedNodes returns the nodes that the scenario's events affect, or some of them if an event affects more than
// maxOfSide nodes. For a partition, it returns the nodes on the smallest side or, if these are more than maxOfSide,
// some nodes from each side.
func affectedNodes(s *scenario.Scenario) (nodes []int) {
	if s == nil {
		return nil
	}
	for i := range s.Events {
		e := &s.Events[i]
		about := e.Nodes[:min(len(e.Nodes), maxOfSide)]
		if e.Payment != nil {
			about = []int{e.Payment.From, e.Payment.To, e.Payment.Via}
		}
		if len(e.Groups) > 0 {
			about = slices.MinFunc(e.Groups, func(a, b []int) int { return len(a) - len(b) })
			if len(about) > maxOfSide {
				about = nil
				for _, side := range e.Groups {
					about = append(about, side[:maxOfSide]...)
				}
			}
		}
		for _, n := range about {
			if !slices.Contains(nodes, n) {
				nodes = append(nodes, n)
			}
		}
	}
	return nodes
}
