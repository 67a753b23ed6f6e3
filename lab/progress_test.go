package lab

import (
	"testing"
	"time"

	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// The page shows the next event, and all claims from the beginning.
func TestProgressShowsNextEventAndAllExpectations(t *testing.T) {
	s, err := scenario.Parse("title \"Two sides\"\nnodes ann ben\nuntil 60s\nat 10s cut ann | ben\nat 40s heal\n" +
		"expect during the cut: each side grows\nexpect all agree\n")
	if err != nil {
		t.Fatal(err)
	}
	zero := time.UnixMilli(1_000_000)
	d := newLiveScenario(&Lab{}, s, zero)
	p := d.currentProgress(zero.Add(time.Second))
	if p.Title != "Two sides" || p.Zero != 1_000_000 || p.Until != 1_060_000 || p.Next == nil ||
		*p.Next != (Planned{1_010_000, "cut ann | ben"}) {
		t.Errorf("the plot is %+v, next %+v", p, p.Next)
	}
	if len(p.Claims) != 2 || p.Claims[0] != (Expectation{Text: "each side grows", When: "during the cut", Verdict: judge.Open}) ||
		p.Claims[1].Text != "all agree" {
		t.Errorf("the claims are %+v", p.Claims)
	}
	d.next = zero.Add(time.Hour) // there are no histories to judge
	if p = d.currentProgress(zero.Add(50 * time.Second)); p.Next != nil {
		t.Errorf("next event after the last one: %+v", p.Next)
	}
}
