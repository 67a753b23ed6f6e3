package daemon_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/p2p"
)

func startNamed(t *testing.T, name string, peers ...*testNode) *testNode {
	t.Helper()
	cfg := config(t, chain.Regtest(), peers...)
	cfg.Network.Agent = "cairn/test(" + name + ")"
	return startWith(t, cfg)
}

var activityLine = regexp.MustCompile(`msg="([^"]*(?:block|payment|branch)[^"]*)"(.*)`)

// expectActivity waits until the node has logged as many lines about blocks and payments as given, and compares them.
func (tn *testNode) expectActivity(want ...string) {
	tn.t.Helper()
	var got []string
	until(tn.t, "the node logs "+want[len(want)-1], func() bool {
		got = nil
		for _, line := range activityLine.FindAllStringSubmatch(tn.log.String(), -1) {
			got = append(got, line[1]+line[2])
		}
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		tn.t.Errorf("the log has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// ann ── ben ── cat
func TestActivityLogNamesNeighbourInsteadOfOrigin(t *testing.T) {
	ben := startNamed(t, "ben")
	ann, cat := startNamed(t, "ann", ben), startNamed(t, "cat", ben)
	linked(t, 2, ben)
	linked(t, 1, ann, cat)
	tx := pay(ann.Params, 0, 1000, 1)
	payment := fmt.Sprint("new payment id=", tx.ID())
	ann.submit(tx)
	cat.expectActivity(payment + " from=ben")
	id := ann.generate(1)[0]
	block := fmt.Sprintf("new block height=1 id=%v txs=1", id)
	ann.expectActivity(payment+" via=rpc", "found a block height=1 id="+id.String()+" txs=1")
	ben.expectActivity(payment+" from=ann", block+" from=ann")
	cat.expectActivity(payment+" from=ben", block+" from=ben")
}

// Both nodes use the same name, so the log shows the peer's id, as `cairn peers` does.
func TestActivityLogReportsLosingBranchOnBothSides(t *testing.T) {
	winner, loser := startNamed(t, "ann"), startNamed(t, "ann")
	loser.submit(pay(loser.Params, 0, 1000, 1))
	lost := loser.generate(1)[0]
	winner.generate(3)
	loser.connect(winner)
	side := fmt.Sprintf(`"block on a side branch" height=1 id=%v from=%s`, lost, p2p.Name(loser.self))
	until(t, "the winner logs the other branch", func() bool { return strings.Contains(winner.log.String(), side) })
	until(t, "the loser switches", func() bool { return loser.moves() == 1 })
	before, _, _ := strings.Cut(loser.log.String(), "switched to another branch")
	if !strings.Contains(before, "from="+p2p.Name(winner.self)) || strings.Count(loser.log.String(), "new payment") != 1 {
		t.Errorf("the loser has logged:\n%s", loser.log)
	}
}

func TestActivityLogAccountsForEveryBlockOfBurstAtClose(t *testing.T) {
	const blocks = 60
	ann := startNamed(t, "ann")
	ann.generate(blocks)
	ann.Close()
	log := ann.log.String()
	total := strings.Count(log, "found a block")
	for _, summary := range strings.Split(log, `"found blocks" count=`)[1:] {
		var count int
		if _, err := fmt.Sscan(summary, &count); err != nil {
			t.Fatal(err)
		}
		total += count
	}
	if total != blocks {
		t.Errorf("the log accounts for %d blocks:\n%s", total, log)
	}
}
