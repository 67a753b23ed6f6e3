package daemon_test

import (
	"testing"

	"cairn/chain"
	"cairn/node"
)

// A new peer that knows no blocks gets the headers of all of them, including those that the node does not hold in
// memory after a restart.
func TestOldHeadersAreServedFromDiskAfterRestart(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	a := start(t, chain.Regtest())
	ids := a.generate(2016 + 50)
	a = a.restart()
	var got []chain.Header
	q := node.Request{Want: node.WantHeaders}
	for range 2 {
		answer, err := a.Answer(t.Context(), "newcomer", q)
		if err != nil {
			t.Fatal(err)
		}
		if got = append(got, answer.Headers...); len(got) > 0 {
			q.Locator = []chain.Hash{got[len(got)-1].ID()}
		}
	}
	if len(got) != len(ids) {
		t.Fatalf("%d headers of %d", len(got), len(ids))
	}
	for i, h := range got {
		if h.ID() != ids[i] {
			t.Fatalf("header %d is of another block", i)
		}
	}
}
