package judge

import (
	"testing"

	"cairn/chain/chaintest"
	"cairn/daemon/history"
)

func TestFewBlocksFailOnlyIfHashRateDoesNotExplainThem(t *testing.T) {
	for event, want := range map[string]Verdict{"hashrate 100%": Fail, "hashrate 1%": Unknown} {
		w := newTestRun(t, "until 100s\nat 10s "+event+"\nat 10s ann pays ben 1 as LETTER\nexpect by 100s: LETTER is 1 deep on all")
		w.run(1000, 5)
		w.do(10_000, event)
		w.pay(10_000, "LETTER", 0, 1, "ann")
		_, checks := w.judge(100_000)
		if got := checks["expect by 100s: LETTER is 1 deep on all"]; got.Verdict != want {
			t.Errorf("%s: got %+v, want %s", event, got, want)
		}
	}
}

// A node may be killed after it has stored the winner of a random tie, but before it has recorded that.
func TestRestartOnLighterBranchIsAllowedOnlyAfterRandomTie(t *testing.T) {
	for random, want := range map[bool]Verdict{true: Pass, false: Fail} {
		w := newTestRun(t, "until 60s\nat 7s kill cat\nat 9s start cat")
		w.p.RandomTies = random
		w.run(1000, 3)
		fork := w.built[w.tip("ann")].state
		late := chaintest.Block(w.p, fork, chaintest.Plan{Name: "late", Pay: chaintest.Address(0), Gap: 10})
		w.built[late.ID()] = testBlock{chaintest.After(w.p, fork, late), chaintest.Check(w.p, late)}
		w.store("ann", 4000, late.ID())
		lighter := w.mine(5000, late.ID(), []string{"ann"})
		w.mine(5000, w.mine(4000, fork.ID, []string{"cat"}), []string{"cat"})
		w.do(7000, "kill cat")
		w.do(9000, "start cat")
		w.write("cat", 9100, history.Record{Kind: history.Start, Version: 1, Tip: &lighter, Height: 5})
		if _, checks := w.judge(10_000); checks["rule: "+ruleAck].Verdict != want {
			t.Errorf("random ties %v: got %+v, want %s", random, checks["rule: "+ruleAck], want)
		}
	}
}
