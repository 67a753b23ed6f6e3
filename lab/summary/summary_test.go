package summary

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/daemon/history"
)

// ann and ben are honest. eve becomes Byzantine, misbehaves and is banned.
func TestSummaryDescribesByzantineNodeAndItsBan(t *testing.T) {
	s := New([]history.Participant{{Name: "ann", Peer: "A"}, {Name: "ben", Peer: "B"}, {Name: "eve", Peer: "E"}})
	const ann, ben, eve = 0, 1, 2
	block := func(n byte) *chain.Hash { return &chain.Hash{n} }
	find := func(i int, n byte) {
		s.Add(i, &history.Record{Kind: history.Block, ID: block(n)})
		s.Add(i, &history.Record{Kind: history.Tip, Apply: []chain.Hash{*block(n)}})
	}
	says := func(now int64, want ...string) {
		t.Helper()
		if got := s.Current(now, nil); !slices.Equal(got, want) {
			t.Errorf("at %d:\n%q, want\n%q", now, got, want)
		}
	}
	find(ann, 1)
	find(eve, 1)
	says(1)
	s.Add(eve, &history.Record{Kind: history.Turn, Why: "selfish"})
	says(2, "eve is selfish, but acts like an honest node so far: it needs a block of its own.")
	find(eve, 2)
	s.Add(eve, &history.Record{Kind: history.Deviated, Why: "withheld a block"})
	says(3, "eve is selfish: it is withholding 1 block.")
	find(eve, 3)
	says(4, "eve is selfish: it is withholding 2 blocks.")
	if got := s.Current(4, []string{"eve"}); len(got) > 0 {
		t.Errorf("while eve is down, the sentences are %q", got)
	}
	s.Add(ann, &history.Record{Kind: history.Heard, ID: block(2)})
	s.Add(ben, &history.Record{Kind: history.Heard, ID: block(3)})
	says(5, "eve is selfish: it withholds the blocks it finds until another miner finds one.")

	s.Add(eve, &history.Record{Kind: history.Turn, Why: "lying"})
	s.Add(eve, &history.Record{Kind: history.Deviated, Height: 1003})
	says(6, "eve is lying: it claims height 1003, but has not shown the work.")

	s.Add(ann, &history.Record{Kind: history.Peer, Time: 10_000, Is: history.Banned, Who: "E", Why: "invalid signature", Lasts: 60_000})
	s.Add(ben, &history.Record{Kind: history.Peer, Time: 10_100, Is: history.Banned, Who: "E", Why: "invalid signature", Lasts: 60_000})
	says(11_000, "ann and ben banned eve for 60 s: invalid signature.")
	says(70_001, "eve is lying: it claims height 1003, but has not shown the work.")
	s.Add(eve, &history.Record{Kind: history.Turn, Why: "honest"})
	says(70_002)
	all := s.Sentences(70_002)
	if last := all[len(all)-1]; last.Text != "eve is honest again." || last.At != 70_002 || !slices.Equal(last.Nodes, []string{"eve"}) {
		t.Errorf("the last sentence is %+v", last)
	}
	var kinds []string
	for _, said := range all {
		kinds = append(kinds, said.Kind)
	}
	if want := []string{"waiting", "deviating", "banned", "deviating", "honest"}; !slices.Equal(slices.Compact(kinds), want) {
		t.Errorf("the kinds are %q", kinds)
	}
	if first := all[0]; first.Brief != "eve is selfish, but acts like an honest node so far." || first.Needs != "a block of its own" {
		t.Errorf("the first sentence is %+v", first)
	}
}

func TestSummaryFollowsStagesOfAttack(t *testing.T) {
	s := New([]history.Participant{{Name: "eve"}})
	refund, purchase := &chain.Hash{1}, &chain.Hash{2}
	s.Add(0, &history.Record{Kind: history.Turn, Why: "double-spending"})
	for _, c := range []struct {
		Attack
		does string
	}{
		{Attack{history.Secret, *refund, nil}, "keeps its payment secret"},
		{Attack{history.Secret, *refund, purchase}, "mines a secret branch without its purchase"},
		{Attack{history.Published, *refund, purchase}, "has published its secret branch"},
		{Attack{history.Abandoned, *refund, purchase}, "has given up its secret branch"},
		{Attack{history.Abandoned, *refund, &chain.Hash{3}}, "has given up its secret branch"}, // another attack
	} {
		s.Add(0, &history.Record{Kind: history.Attack, Why: c.Stage, ID: refund, By: c.Purchase})
		news := s.Update(1)
		if len(news) != 1 || news[0].Text != "eve is double-spending: it "+c.does+"." || *news[0].Attack != c.Attack {
			t.Errorf("after %+v, the new sentences are %+v", c.Attack, news)
		}
	}
}
