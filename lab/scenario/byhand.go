package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Ends reports whether e is a heal that reconnects all groups of nodes that the given cut separated.
func (e *Event) Ends(cut *Event) bool {
	if e.Action != Heal || len(e.Groups) == 0 {
		return e.Action == Heal
	}
	side := map[int]int{} // for each node, the number of the heal's group that contains it, starting with 1
	for i, group := range e.Groups {
		for _, n := range group {
			side[n] = i + 1
		}
	}
	group := map[int]int{} // for each of the heal's groups, the number of the cut's group to which all its nodes belong
	for i, nodes := range cut.namedSides() {
		for _, n := range nodes {
			if before, taken := group[side[n]]; side[n] == 0 || taken && before != i {
				return false
			}
			group[side[n]] = i
		}
	}
	return true
}

// Sides returns the groups of nodes that a cut separates, or nil for other events. A node that a one-way cut names on
// both sides, as in `cut ann > all`, belongs only to the smaller one.
func (e *Event) Sides() [][]int {
	sides := e.namedSides()
	if e.Action != Mute {
		return sides
	}
	small, large := 0, 1
	if len(sides[small]) > len(sides[large]) {
		small, large = large, small
	}
	sides[large] = slices.DeleteFunc(slices.Clone(sides[large]), func(n int) bool { return slices.Contains(sides[small], n) })
	return slices.DeleteFunc(sides, func(side []int) bool { return len(side) == 0 })
}

// namedSides is like Sides, but the sides of a one-way cut may overlap.
func (e *Event) namedSides() [][]int {
	switch e.Action {
	case Cut:
		return e.Groups
	case Mute:
		return [][]int{e.Nodes, e.Others}
	}
	return nil
}

// Event parses an event that a user enters during a run. The text contains no time, because the event happens at
// once. It may refer to payments of the scenario, and to those of earlier events, which the user entered before.
func (s *Scenario) Event(text string, earlier []Event) (Event, error) {
	p := &parser{s: s, names: s.Names(), paid: map[string]*Payment{}}
	for _, events := range [][]Event{s.Events, earlier} {
		for i := range events {
			if pay := events[i].Payment; pay != nil && pay.Name != "" {
				p.paid[pay.Name] = pay
			}
		}
	}
	return p.parseEventText(text)
}

// File returns the text of a scenario file that repeats a run up to the given time. The text contains the run's seed
// and the given events, which a user entered during the run. A comment names the end that this time replaces.
func (s *Scenario) File(seed uint64, until time.Duration, byHand []Event) string {
	var lines []string
	events, claims := 0, -1 // number of lines up to the last event, and number of lines before the first claim
	for line := range strings.Lines(s.Text) {
		lines = append(lines, strings.TrimRight(line, "\r\n"))
		for _, st := range statements(line) {
			switch st.words[0] {
			case "until", "seed":
				lines = lines[:len(lines)-1]
			case "at", "every":
				events = len(lines)
			case "expect":
				if claims < 0 {
					claims = len(lines) - 1
				}
			}
		}
	}
	if events == 0 {
		events = claims
	}
	if events < 0 {
		events = len(lines)
	}
	for events > 0 && strings.TrimSpace(lines[events-1]) == "" {
		events--
	}
	end := fmt.Sprintf("until    %v", until)
	if until != s.Until {
		end += fmt.Sprintf("  # when the run was saved; the original scenario runs until %v", s.Until)
	}
	added := []string{end, fmt.Sprintf("seed     %d", seed), ""}
	for i := range byHand {
		added = append(added, fmt.Sprintf("at %-9v %s", byHand[i].At, byHand[i].Text))
	}
	return strings.Join(slices.Insert(lines, events, added...), "\n") + "\n"
}

// WithPurses returns the text of the scenario with a `purses` statement, so that every node has coins for payments
// that a user makes by hand. It returns the text unchanged if there already is such a statement, or if the genesis
// block has no room for the coins.
func (s *Scenario) WithPurses() string {
	coins := min(maxPurse, MaxCoins/len(s.Nodes))
	if s.Purses > 0 || coins == 0 {
		return s.Text
	}
	var text strings.Builder
	for line := range strings.Lines(s.Text) {
		text.WriteString(strings.TrimRight(line, "\r\n") + "\n")
		if st := statements(line); len(st) > 0 && st[0].words[0] == "nodes" {
			fmt.Fprintf(&text, "purses %d\n", coins)
		}
	}
	return text.String()
}
