package judge

import (
	"fmt"
	"strings"
	"testing"

	"cairn/lab/scenario"
)

// crowded is the report of a network of equal nodes that found a block each, but for what a test changes.
func crowded(nodes int, change func([]Score)) *Report {
	r := &Report{Scores: make([]Score, nodes), power: make([]int64, nodes)}
	for i := range r.Scores {
		r.Scores[i] = Score{Name: fmt.Sprintf("node%d", i+1), Power: int64(1000 / nodes), Found: 1, Blocks: 1}
		r.power[i] = int64(million / nodes)
	}
	change(r.Scores)
	return r
}

func TestSummaryListsOutlierNodes(t *testing.T) {
	for name, c := range map[string]struct {
		change func([]Score)
		few    string
		others string
	}{
		"nobody":          {func([]Score) {}, "", "All 500 nodes: 0.2 % of the power and one block each, no payments lost, none banned"},
		"a traitor":       {func(s []Score) { s[6].Turned = scenario.Selfish }, "node7", "499 others: "},
		"luck":            {func(s []Score) { s[6].Blocks = 4 }, "", "and 1 to 4 blocks each"},
		"more than luck":  {func(s []Score) { s[6].Blocks = 30 }, "node7", "and one block each"},
		"one was banned":  {func(s []Score) { s[3].Banned = 2 }, "node4", "none banned"},
		"a payment's end": {func(s []Score) { s[3].Lost, s[8].Lost = 1, 2 }, "node4 node9", "no payments lost"},
		"half of them lost a payment": {func(s []Score) {
			for i := range 250 {
				s[i].Lost = 1
			}
		}, "", "payments lost on 250, none banned"},
	} {
		b := crowded(500, c.change).Summarise()
		if got := strings.Join(scored(b.Scores), " "); got != c.few || !strings.Contains(b.Others, c.others) {
			t.Errorf("%s: %q stand out, and %q", name, got, b.Others)
		}
	}
}

func scored(scores []Score) (names []string) {
	for _, s := range scores {
		names = append(names, s.Name)
	}
	return names
}

func TestLongNodeListsAreShortened(t *testing.T) {
	many := strings.Join(scored(crowded(100, func([]Score) {}).Scores), " ")
	for text, want := range map[string]string{
		"cut " + many + " | eve": "cut node1 node2 node3 and 97 more | eve",
		"kill node1 node2":       "kill node1 node2",
		"":                       "",
	} {
		if got := crowded(100, func([]Score) {}).Short(text); got != want {
			t.Errorf("%q", got)
		}
		if got := crowded(fewNodes, func([]Score) {}).Short(text); got != text {
			t.Errorf("in a small network: %q", got)
		}
	}
	small := crowded(fewNodes, func([]Score) {})
	if b := small.Summarise(); b.Report != small || b.Others != "" || b.Blocks != fewNodes {
		t.Errorf("the report of a small network is shortened: %+v", b)
	}
}

func TestSummaryRewordsRuleOnUndonePaymentsOnlyForPeople(t *testing.T) {
	for _, nodes := range []int{3, 500} {
		r := crowded(nodes, func([]Score) {})
		r.Checks = []Check{newRuleCheck(ruleUndone, Pass, "")}
		if c := r.Summarise().Checks[0]; !strings.Contains(c.Text, "is in a block again") || c.Name != "rule: "+c.Text {
			t.Errorf("the summary has %+v", c)
		}
		if c := r.Checks[0]; c.Name != "rule: each undone payment is confirmed, waits or was replaced" {
			t.Errorf("the report has %+v", c)
		}
	}
}
