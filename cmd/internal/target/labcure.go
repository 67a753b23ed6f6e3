package target

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cairn/lab/scenario"
)

// reconnectTime is how long after a cure the lab's nodes may still miss each other.
const reconnectTime = 10 * time.Second

// A LabCure lists the faults of a lab that keep some peers from a node.
type LabCure struct {
	CutOff, Down, Paused []string // names of nodes, in the lab's order
	Commands             []string // they end these faults
	IsReconnecting       bool     // whether the lab has just ended such a fault
}

// LabCure asks the lab of the target's node about the peers with the given ids, or about all if there are none. The
// result has no commands if the node is in no lab, the lab does not answer in time, or no fault separates them.
func (t Target) LabCure(peers []string, timeout time.Duration) LabCure {
	l, self, found := t.ownLab()
	if !found {
		return LabCure{}
	}
	var network labNetwork
	since := time.Now().Add(-reconnectTime).UnixMilli()
	if err := l.ask(fmt.Sprintf("/describe?since=%d&tips_since=%[1]d", since), timeout, &network); err != nil {
		return LabCure{}
	}
	cure := network.faultsBetween(self, peers)
	cure.addCommands(LabFlag(l.Dir))
	cure.IsReconnecting = network.hasRecentCure()
	return cure
}

func (c *LabCure) addCommands(labFlag string) {
	if len(c.CutOff) > 0 {
		c.Commands = append(c.Commands, "cairn lab heal"+labFlag)
	}
	if len(c.Down) > 0 {
		c.Commands = append(c.Commands, "cairn lab start "+strings.Join(c.Down, " ")+labFlag)
	}
	if len(c.Paused) > 0 {
		c.Commands = append(c.Commands, "cairn lab resume "+strings.Join(c.Paused, " ")+labFlag)
	}
}

// labNetwork is a part of lab.Network.
type labNetwork struct {
	Nodes  []struct{ Name, Peer string }
	Links  [][2]int // as indexes in Nodes
	Faults labFaults
	Past   []struct{ Effect struct{ Action string } } // recent events, oldest first
}

func (n *labNetwork) hasRecentCure() bool {
	for _, event := range n.Past {
		if a, known := scenario.ActionOf(event.Effect.Action); known && a.Has(scenario.EndsFault) {
			return true
		}
	}
	return false
}

// labFaults is a part of lab.State.
type labFaults struct {
	Down, Paused []string
	Links        []labLink
}

type labLink struct {
	From, To string
	Cut      bool
}

// isCut reports whether a link delivers nothing in at least one direction.
func (f *labFaults) isCut(a, b string) bool {
	return slices.Contains(f.Links, labLink{a, b, true}) || slices.Contains(f.Links, labLink{b, a, true})
}

// faultsBetween returns the faults on a shortest path from a node to each peer, because a relay may be the cause.
func (n *labNetwork) faultsBetween(self int, peers []string) (c LabCure) {
	previous := n.shortestPaths(self)
	onPath := map[int]bool{}
	for i := range previous {
		if len(peers) > 0 && !slices.Contains(peers, n.Nodes[i].Peer) {
			continue
		}
		for at := i; at != self; at = previous[at] {
			onPath[at] = true
		}
	}
	for _, i := range slices.Sorted(maps.Keys(onPath)) {
		name := n.Nodes[i].Name
		if n.Faults.isCut(name, n.Nodes[previous[i]].Name) {
			c.CutOff = append(c.CutOff, name)
		}
		if slices.Contains(n.Faults.Down, name) {
			c.Down = append(c.Down, name)
		}
		if slices.Contains(n.Faults.Paused, name) {
			c.Paused = append(c.Paused, name)
		}
	}
	return c
}

// shortestPaths returns the predecessor of each node that the links connect with a start, regardless of faults.
func (n *labNetwork) shortestPaths(start int) (previous map[int]int) {
	neighbours := map[int][]int{}
	for _, link := range n.Links {
		neighbours[link[0]] = append(neighbours[link[0]], link[1])
		neighbours[link[1]] = append(neighbours[link[1]], link[0])
	}
	previous = map[int]int{start: start}
	for queue := []int{start}; len(queue) > 0; queue = queue[1:] {
		for _, next := range neighbours[queue[0]] {
			if _, isReached := previous[next]; !isReached {
				previous[next] = queue[0]
				queue = append(queue, next)
			}
		}
	}
	return previous
}
