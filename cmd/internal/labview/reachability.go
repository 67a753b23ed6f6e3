package labview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cairn/lab"
)

// Reasons why a node's messages do not reach other nodes.
const (
	CutOff     = "cut off"
	NotRunning = "not running"
	Paused     = "paused"
)

// Unreachable returns the nodes whose messages do not reach all other nodes, each with the reason.
func Unreachable(s *lab.State, names []string) map[string]string {
	lost := map[string][]string{} // for each running node, the nodes that do not receive its messages
	for _, link := range s.Links {
		if link.Cut && !slices.Contains(s.Down, link.From) && !slices.Contains(s.Down, link.To) && !slices.Contains(lost[link.From], link.To) {
			lost[link.From] = append(lost[link.From], link.To)
		}
	}
	hears := func(name, other string) bool { return !slices.Contains(lost[other], name) }
	alone := func(name string) bool {
		return len(lost[name]) > 0 && len(lost[name]) == len(names)-len(s.Down)-1 &&
			!slices.ContainsFunc(lost[name], func(other string) bool { return hears(name, other) })
	}
	words := map[string]string{}
	for _, name := range names {
		others := slices.DeleteFunc(slices.Clone(lost[name]), alone)
		switch {
		case slices.Contains(s.Down, name):
			words[name] = NotRunning
		case slices.Contains(s.Paused, name):
			words[name] = Paused
		case alone(name):
			words[name] = CutOff
		case slices.ContainsFunc(others, func(other string) bool { return hears(name, other) }):
			words[name] = "not heard by " + strings.Join(others, " ")
		case len(others) > 0:
			words[name] = CutOff + " from " + strings.Join(others, " ")
		}
	}
	return words
}

// reaches reports whether a node would handle the messages that another sends over a connection between them.
func reaches(s *lab.State, from, to string) bool {
	isCut := func(link lab.LinkState) bool { return link.Cut && link.From == from && link.To == to }
	return !slices.ContainsFunc(s.Links, isCut) && !slices.Contains(s.Paused, to)
}

// ActiveFaults describes the active faults of a running node, which can concern its behaviour, its clock and its links.
func ActiveFaults(s *lab.State, name string, nodes int) (words []string) {
	if b := s.Behaviours[name]; b != "" {
		words = append(words, b)
	}
	switch ahead := time.Duration(s.Skew[name]) * time.Millisecond; {
	case ahead > 0:
		words = append(words, fmt.Sprintf("clock %v ahead", ahead))
	case ahead < 0:
		words = append(words, fmt.Sprintf("clock %v behind", -ahead))
	}
	return append(words, badLinks(s, name, nodes)...)
}

// badLinks says which of a node's messages are delayed or lost. If several nodes are affected in the same way, they
// are listed together.
func badLinks(s *lab.State, name string, nodes int) (words []string) {
	type fault struct{ before, behind string } // text before and after the names of the receivers
	var faults []fault                         // all different faults, in the order in which they were found
	receivers := map[fault][]string{}
	note := func(f fault, to string) {
		if receivers[f] = append(receivers[f], to); len(receivers[f]) == 1 {
			faults = append(faults, f)
		}
	}
	for _, link := range s.Links {
		if link.From == name && link.Slow > 0 {
			note(fault{"delays messages to ", fmt.Sprintf(" by %v", time.Duration(link.Slow)*time.Millisecond)}, link.To)
		}
		if link.From == name && link.Lost > 0 && !link.Cut {
			note(fault{fmt.Sprintf("loses %d%% of messages to ", link.Lost), ""}, link.To)
		}
	}
	for _, f := range faults {
		to := strings.Join(receivers[f], " ")
		if len(receivers[f]) == nodes-1 {
			to = "all"
		}
		words = append(words, f.before+to+f.behind)
	}
	return words
}

// Sides returns the groups of nodes that can reach each other over links that are cut in neither direction. Nodes are
// indexes in names. If links is nil, each node is taken to be linked to each.
func Sides(s *lab.State, names []string, links [][2]int) (sides [][]int) {
	open := map[[2]string]bool{}
	for _, l := range links {
		open[[2]string{names[l[0]], names[l[1]]}], open[[2]string{names[l[1]], names[l[0]]}] = true, true
	}
	cut := map[[2]string]bool{}
	for _, l := range s.Links {
		if l.Cut {
			cut[[2]string{l.From, l.To}], cut[[2]string{l.To, l.From}] = true, true
		}
	}
	placed := make([]bool, len(names))
	for first := range names {
		if placed[first] {
			continue
		}
		side := []int{first}
		placed[first] = true
		for i := 0; i < len(side); i++ {
			for other, name := range names {
				if way := [2]string{names[side[i]], name}; !placed[other] && !cut[way] && (links == nil || open[way]) {
					placed[other], side = true, append(side, other)
				}
			}
		}
		slices.Sort(side)
		sides = append(sides, side)
	}
	return sides
}
