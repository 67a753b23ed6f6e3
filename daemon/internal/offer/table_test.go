package offer

import (
	"fmt"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/node"
)

// expectDue fails the test unless these messages are due, each written as "receiver:author1,author2" with counters.
func expectDue(t *testing.T, table *Table, now chain.Time, want string, heard ...node.Peer) []Message {
	t.Helper()
	due := table.Due(now, heard)
	var got []string
	for _, m := range due {
		var offers []string
		for _, o := range m.Offers {
			offers = append(offers, fmt.Sprint(o.Author, o.Counter))
		}
		got = append(got, string(m.To)+":"+strings.Join(offers, ","))
	}
	if strings.Join(got, " ") != want {
		t.Fatalf("at %d, %q are due, want %q", now, got, want)
	}
	return due
}

func tableWith(peers ...node.Peer) *Table {
	table := NewTable("self")
	for _, p := range peers {
		table.Joined(p)
	}
	return table
}

func TestDueSendsEachOfferOncePerConnection(t *testing.T) {
	table := tableWith("ann", "bob", "cat")
	table.Add(1, "ann", offerOf("ann", 1))
	if news := table.News("cat", []Offer{offerOf("ann", 1)}); len(news) != 0 {
		t.Errorf("a known offer is news: %v", news)
	}
	expectDue(t, table, 1, "") // its author is not heard yet
	due := expectDue(t, table, 2, "bob:ann1", "ann")
	expectDue(t, table, 3, "", "ann")
	table.Sent(due[0])
	expectDue(t, table, 1e9, "", "ann")
	table.Joined("bob")
	table.Refused(due[0]) // it belongs to the old connection
	table.Refused(expectDue(t, table, 1e9, "bob:ann1", "ann")[0])
	table.Add(1e9, "cat", offerOf("cat", 1))
	expectDue(t, table, 2e9, "ann:cat1", "ann", "cat")
}

func TestDueRepeatsFailedMessageAfterPause(t *testing.T) {
	table := tableWith("bob")
	table.Add(1, "self", offerOf("self", 1))
	table.Failed(1, expectDue(t, table, 1, "bob:self1")[0])
	expectDue(t, table, pause, "")
	expectDue(t, table, pause+1, "bob:self1")
}

func TestDueRelaysOneOfferOfAnAuthorPerPause(t *testing.T) {
	table, relayed := tableWith("bob"), 0
	for now := chain.Time(1); now <= 10*pause; now += 100 {
		table.Add(now, "ann", offerOf("ann", uint64(now)))
		for _, m := range table.Due(now, []node.Peer{"ann"}) {
			relayed++
			table.Sent(m)
		}
	}
	table.Add(10*pause, "ann", offerOf("ann", 1)) // a replay
	if relayed > 10 {
		t.Errorf("%d offers were relayed in 10 pauses", relayed)
	}
	expectDue(t, table, 11*pause, fmt.Sprint("bob:ann", 10*pause-99), "ann")
}

func TestRestateReplacesOfferOfEarlierRun(t *testing.T) {
	earlier := offerOf("self", 1000) // the clock has been set back since
	for name, c := range map[string]struct {
		agent   string
		address chain.Address
		due     bool
	}{
		"unchanged":      {earlier.Agent, earlier.Address, false},
		"another name":   {"c(b)", earlier.Address, true},
		"another wallet": {earlier.Agent, chain.Address{8}, true},
		"no offer":       {earlier.Agent, chain.Address{}, true},
	} {
		table := tableWith("ann")
		if _, due := table.Restate(5, c.agent, chain.Address{}); due {
			t.Errorf("%s: a node without an offer withdraws one", name)
		}
		table.Add(5, "ann", earlier)
		o, due := table.Restate(5, c.agent, c.address)
		if due != c.due || o.Counter <= earlier.Counter || o.Address != c.address {
			t.Errorf("%s: got %+v, %v", name, o, due)
		}
		table.Add(5, "self", o)
		if _, due := table.Restate(6, c.agent, c.address); due {
			t.Errorf("%s: the offer is due twice", name)
		}
	}
}

func TestAddKeepsHeardNodesWhenFull(t *testing.T) {
	table := tableWith("ann")
	table.Add(1, "self", offerOf("self", 1))
	table.Add(1, "ann", offerOf("ann", 1))
	table.Due(1, []node.Peer{"ann"})
	for i := range 2 * MaxOffers {
		table.Add(2, "ann", offerOf(node.Peer(fmt.Sprint(i)), 1))
	}
	if len(table.entries) != MaxOffers || len(table.links["ann"].has) > MaxOffers {
		t.Errorf("the table has %d offers, and knows %d of a peer", len(table.entries), len(table.links["ann"].has))
	}
	if table.Of("ann").Counter != 1 || table.Of("self").Counter != 1 {
		t.Error("the offer of a heard node was removed")
	}
}
