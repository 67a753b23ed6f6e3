package localnode

import (
	"cmp"
	"math"
	"slices"

	"cairn/chain"
)

// Neighbour is another of the user's nodes on the same network, as one node sees it.
type Neighbour struct {
	Node
	Chain Chain

	// Apart is true if Cairn never connects the two nodes automatically, because the chain of one could replace that of
	// a class.
	Apart bool
	// Linked is true if starting one of the nodes connects them automatically, and neither belongs to a script or a
	// project. The node then counts this neighbour even before they have met.
	Linked bool

	noted bool // whether Chain is known
}

// Neighbours is the only definition of how the node relates to the user's others on its network. It reads their notes.
func (n Node) Neighbours(others Nodes) []Neighbour {
	all := make([]Neighbour, 0, len(others)+1)
	for _, member := range append(Nodes{n}, others...) {
		c, noted := member.ReadChain()
		all = append(all, Neighbour{Node: member, Chain: c, noted: noted})
	}
	sides := findSides(all)
	for i, other := range all {
		all[i].Apart = sides.of(other) != sides.of(all[0])
		all[i].Linked = !all[i].Apart && n.isLinkedTo(other.Node)
	}
	return all[1:]
}

func (n Node) isLinkedTo(other Node) bool {
	own, theirs := n.Last.Role, other.Last.Role
	switch {
	case n.Kind == Elsewhere, other.Kind == Elsewhere:
		return false
	case own.ChoosesPeers(), theirs.ChoosesPeers():
		return false
	case own.DialsAll():
		return true
	}
	return theirs.DialsAll() && n.Last.Background // a node in the foreground may belong to a script
}

// IsAmongAll reports whether a node with --peer all dials this neighbour if it runs. After its first start, a node
// omits the neighbours that choose their own peers, so that a restart does not turn a line of nodes into a ring.
func (n Neighbour) IsAmongAll(isFirstStart bool) bool {
	if n.Apart {
		return false
	}
	return isFirstStart || !n.Last.Role.ChoosesPeers()
}

// Mines reports whether the neighbour was mining when it stopped, or mines when it starts.
func (n Neighbour) Mines() bool { return n.Chain.Mining || n.Last.Role.Mines }

// IsInClass reports whether the node, with its note c, belongs to a class. Its role decides if it has no note.
func (n Node) IsInClass(c Chain) bool { return c.Class || n.MakesClass() }

// A side identifies a set of nodes that Cairn may connect automatically. The zero value is the user's own side.
type side struct {
	first chain.Hash // block 1 of a class
	dir   string     // the folder of a class's node whose block 1 is not known yet
}

// sides assigns each node to exactly one side, so that no node can become a bridge between two chains.
type sides struct {
	classes map[chain.Hash]bool // block 1 of each class
	forNew  side                // the side of the nodes without blocks
}

// findSides lets nodes without blocks join a class only if the user has no chain of their own.
func findSides(all []Neighbour) sides {
	s := sides{classes: map[chain.Hash]bool{}}
	var inClass []Neighbour
	for _, n := range all {
		if n.IsInClass(n.Chain) {
			s.classes[n.Chain.First] = true
			inClass = append(inClass, n)
		}
	}
	hasOwnChain := func(n Neighbour) bool { return !n.isEmpty() && s.of(n) == side{} }
	if len(inClass) > 0 && !slices.ContainsFunc(all, hasOwnChain) {
		s.forNew = s.of(slices.MinFunc(inClass, byLatestUse))
	}
	return s
}

// byLatestUse sorts the nodes that have not stopped first, and the others from the last to stop.
func byLatestUse(a, b Neighbour) int {
	lastUse := func(n Neighbour) chain.Time {
		if n.Chain.Stopped {
			return n.Chain.StoppedAt
		}
		return math.MaxInt64
	}
	return cmp.Or(cmp.Compare(lastUse(b), lastUse(a)), cmp.Compare(a.Dir, b.Dir))
}

func (s sides) of(n Neighbour) side {
	hasFirst := n.Chain.First != chain.Hash{}
	switch {
	case hasFirst && s.classes[n.Chain.First]:
		return side{first: n.Chain.First}
	case n.IsInClass(n.Chain):
		return side{dir: n.Dir}
	case n.isEmpty():
		return s.forNew
	}
	return side{}
}

func (n Neighbour) isEmpty() bool { return n.noted && n.Chain.Height == 0 }
