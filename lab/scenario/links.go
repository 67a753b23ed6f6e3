package scenario

import "slices"

// FixedLinks returns the pairs of nodes that the topology links. It returns nil for the shapes Full and Random, whose
// links depend on whether the nodes are real or simulated.
func (s *Scenario) FixedLinks() (links [][2]int) {
	if s.Topology.Shape == Graph {
		return slices.Clone(s.Topology.Graph.Edges)
	}
	for i := range s.Nodes {
		switch s.Topology.Shape {
		case Ring:
			links = append(links, [2]int{i, (i + 1) % len(s.Nodes)})
		case Star:
			links = append(links, [2]int{0, i})
		}
	}
	return links
}

// TopologyLine returns the number of the line that determines the links: that of `topology`, or else that of `nodes`.
func (s *Scenario) TopologyLine() (line int) {
	for _, st := range statements(s.Text) {
		switch st.words[0] {
		case "topology":
			return st.line
		case "nodes":
			line = st.line
		}
	}
	return line
}

// warnIfDisconnected warns if the nodes that run at the end have no path to each other, because those between them do
// not run.
func (c *checker) warnIfDisconnected() {
	links, first := c.s.FixedLinks(), slices.Index(c.processes, Running)
	away := func(n int) bool { return c.processes[n] != Running }
	if links == nil || c.halted.Line == 0 || first < 0 {
		return
	}
	network := EdgeList{slices.DeleteFunc(links, func(link [2]int) bool { return away(link[0]) || away(link[1]) })}
	for n, hops := range network.Hops(first, len(c.s.Nodes)) {
		if hops < 0 && !away(n) {
			c.warn(c.halted, "%s and %s have no path to each other at the end, because the nodes between them are not running, "+
				"so they cannot agree: start or resume one of those, or choose another topology", c.s.Nodes[first].Name, c.s.Nodes[n].Name)
			return
		}
	}
}
