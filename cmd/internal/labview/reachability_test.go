package labview

import (
	"strings"
	"testing"

	"cairn/lab"
)

func TestUnreachableNodesAreDerivedFromLabState(t *testing.T) {
	names := []string{"node1", "node2", "node3", "node4"}
	cut := func(groups ...string) (links []lab.LinkState) {
		for _, a := range groups {
			for _, b := range groups {
				for _, from := range strings.Fields(a) {
					for _, to := range strings.Fields(b) {
						if a != b {
							links = append(links, lab.LinkState{From: from, To: to, Cut: true})
						}
					}
				}
			}
		}
		return links
	}
	for _, c := range []struct {
		state lab.State
		want  []string
	}{
		{lab.State{}, []string{"", "", "", ""}},
		{lab.State{Links: []lab.LinkState{{From: "node1", To: "node2", Slow: 10}}}, []string{"", "", "", ""}},
		{lab.State{Links: cut("node3", "node1 node2 node4")}, []string{"", "", CutOff, ""}},
		{
			lab.State{Links: cut("node1 node2", "node3 node4")},
			[]string{"cut off from node3 node4", "cut off from node3 node4", "cut off from node1 node2", "cut off from node1 node2"},
		},
		{lab.State{Links: cut("node3", "node1 node2 node4"), Down: []string{"node4"}}, []string{"", "", CutOff, NotRunning}},
		{lab.State{Down: []string{"node1"}}, []string{NotRunning, "", "", ""}},
		{lab.State{Paused: []string{"node1"}}, []string{Paused, "", "", ""}},
		{lab.State{Links: []lab.LinkState{{From: "node1", To: "node2", Cut: true, Lost: 100}}}, []string{"not heard by node2", "", "", ""}},
	} {
		got := Unreachable(&c.state, names)
		for i, name := range names {
			if got[name] != c.want[i] {
				t.Errorf("%+v: %s is %q, want %q", c.state, name, got[name], c.want[i])
			}
		}
	}
}

func TestActiveFaultsAreDescribedInText(t *testing.T) {
	s := &lab.State{Skew: map[string]int64{"node1": 40_000, "node2": -500}, Behaviours: map[string]string{"node2": "censoring node1"}}
	for _, to := range []string{"node2", "node3"} {
		s.Links = append(s.Links, lab.LinkState{From: "node1", To: to, Lost: 30})
	}
	s.Links = append(s.Links, lab.LinkState{From: "node3", To: "node1", Slow: 3000},
		lab.LinkState{From: "node3", To: "node2", Lost: 5, Slow: 3000})
	for name, want := range map[string]string{
		"node1": "clock 40s ahead, loses 30% of messages to all",
		"node2": "censoring node1, clock 500ms behind",
		"node3": "delays messages to all by 3s, loses 5% of messages to node2",
		"node4": "",
	} {
		if got := strings.Join(ActiveFaults(s, name, 3), ", "); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
