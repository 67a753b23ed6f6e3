package lab

import (
	"fmt"
	"net/http"
	"testing"

	"cairn/lab/scenario"
	"cairn/test/testproc"
)

// The page draws the links at any moment in the past, so it receives each change of the faults once.
func TestWebPageReceivesEachFaultChangeOnce(t *testing.T) {
	r := serveLab(t)
	page := openPage(t, r)
	network := func(since int64) Network {
		t.Helper()
		_, text := page.fetch(http.MethodGet, fmt.Sprintf("/network?since=%d", since), "")
		return testproc.Decode[Network](t, text)
	}
	for _, event := range []string{"cut node1", "heal"} {
		if err := r.Command(t.Context(), event); err != nil {
			t.Fatal(err)
		}
	}
	n := network(0)
	if len(n.Past) != 2 || n.Past[0].Text != "cut node1" || len(n.Past[0].Faults.Links) != 2 || len(n.Past[1].Faults.Links) != 0 {
		t.Fatalf("changes: %+v", n.Past)
	}
	if later := network(n.Past[0].At); len(later.Past) != 1 || later.Past[0].Effect.Action != "heal" {
		t.Errorf("changes after the cut: %+v", later.Past)
	}
	if len(n.Labels) != 2 || n.Nodes[1].Power != r.Nodes[1].Power {
		t.Errorf("labels %v, nodes %+v", n.Labels, n.Nodes)
	}
}

// A payment made by a command can be double-spent by a later command.
func TestLaterCommandCanDoubleSpendEarlierPayment(t *testing.T) {
	names := []string{"ann", "ben", "cat"}
	first, err := scenario.Command(names, "ann pays ben 5 as ONE")
	if err != nil {
		t.Fatal(err)
	}
	const second = "ann pays cat 5 as TWO with the coin of ONE via cat"
	if _, err := scenario.Command(names, second); err == nil {
		t.Error("the coin of an unknown payment is accepted")
	}
	e, err := scenario.Command(names, second, first.Payment)
	if err != nil || e.Payment.CoinOf != "ONE" || e.Payment.Via != 2 {
		t.Errorf("%+v, %v", e.Payment, err)
	}
}
