package census

import (
	"testing"

	"cairn/chain"
	"cairn/node"
)

func (o *observer) machine() *Machine {
	return NewMachine(o.Census, "cairn(self)", func(now chain.Time) node.TipClaim { return claimAt(o.self, o.height, now) })
}

func TestTickPublishesCardsWhenDue(t *testing.T) {
	o, rate := newObserver("self"), new(uint64(7))
	m := o.machine()
	if first := m.Tick(start, Network{}, rate); len(first) != 1 || first[0].Card != (Card{uint64(start), rate, "cairn(self)"}) {
		t.Errorf("the first tick publishes %+v", first)
	}
	if again := m.Tick(start+1, Network{}, rate); again != nil {
		t.Errorf("the second tick publishes %+v", again)
	}
	if off := m.Tick(start+2, Network{Off: true}, rate); len(off) != 1 || off[0].Card.Rate != nil {
		t.Errorf("a node that is switched off publishes %+v", off)
	}
}

func TestObserveAppliesTheNetwork(t *testing.T) {
	o := newObserver("self")
	m := o.machine()
	m.Merge(start, cardOf("ann", start, 7))
	m.Observe(start, Network{Named: map[string]node.Peer{"host": "ann"}, Agents: map[node.Peer]string{"ann": "new"}})
	if ann := o.member("ann"); !ann.Counted || ann.Agent != "new" || ann.Rate == nil {
		t.Errorf("ann is %+v", ann)
	}
	m.Observe(start, Network{Off: true})
	if o.member("ann").Rate != nil {
		t.Error("a node that is switched off still trusts a rate")
	}
}

func TestScreenLimitsGossipButNotHandovers(t *testing.T) {
	m := newObserver("self").machine()
	gossip := func(i chain.Time) Delivery { return Delivery{Reports: []Report{cardOf("ann", start+i, 7)}} }
	late := m.Screen(start, gossip(reportBurst))
	for i := range chain.Time(reportBurst) {
		if len(m.Accept(start, m.Screen(start, gossip(i)))) != 1 || len(m.Screen(start, gossip(i)).Reports) != 0 {
			t.Fatalf("report %d is not news exactly once", i)
		}
	}
	if len(late.Reports) != 1 || m.Accept(start, late) != nil {
		t.Error("a report that was being verified escapes the limit")
	}
	if len(m.Screen(start+1, late).Reports) != 0 || m.updated != start {
		t.Error("a flood causes work")
	}
	late.Answers = m.Joined(start, "bob")
	if len(m.Accept(start, m.Screen(start, late))) != 1 {
		t.Error("the limit applies to a handover")
	}
}

func TestScreenAdmitsOneHigherRateDuringAFlood(t *testing.T) {
	m := newObserver("self").machine()
	passes := func(r Report) bool { return m.Accept(start, m.Screen(start, Delivery{Reports: []Report{r}})) != nil }
	for i := range chain.Time(reportBurst) {
		passes(cardOf("ann", start+i, 0))
	}
	if passes(Report{Made: start, Claim: claimAt("ann", 1, start+10)}) {
		t.Error("a report without a card escapes the limit")
	}
	if !passes(cardOf("ann", start+11, 100)) {
		t.Error("the news that ann mines is dropped")
	}
	if passes(cardOf("ann", start+12, 1000)) {
		t.Error("rising rates escape the limit")
	}
}

func TestWithdrawRepeatsWhileAPeerHasOurRate(t *testing.T) {
	withdrawn := cardOf("self", start, 0)
	withdrawn.Card.Rate = nil
	for _, c := range []struct {
		name    string
		after   chain.Time
		report  Report
		repeats int
	}{
		{"our rate", 6000, cardOf("self", start, 7), 1},
		{"our rate, for too long", 6001, cardOf("self", start, 7), 0},
		{"another node's rate", 20, cardOf("ann", start, 7), 0},
		{"no rate", 20, withdrawn, 0},
	} {
		if got := newObserver("self").machine().Withdraw(start+c.after, NewWithdrawal(start), []Report{c.report}); len(got) != c.repeats {
			t.Errorf("%s: publishes %+v", c.name, got)
		}
	}
}
