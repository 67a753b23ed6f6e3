package judge

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge"
	"cairn/daemon/history"
)

func TestRunWithoutFaultsPasses(t *testing.T) {
	w := newTestRun(t, "until 60s\nat 5s ann pays ben 5 as LETTER\nexpect LETTER is confirmed\nexpect all agree\n"+
		"expect nothing 6 deep is undone\nexpect no honest node is banned")
	w.run(1000, 5)
	tx := w.pay(6000, "LETTER", 0, 5, "ann")
	w.mine(7000, w.tip("ann"), w.names, tx)
	w.run(8000, 30)
	r, checks := w.judge(40_000)
	if r.Verdict != Pass || r.Seed != 7 {
		t.Errorf("%s: %+v", r.Verdict, r.Checks)
	}
	w.want(checks["expect LETTER is confirmed"], Pass, "at ")
	w.want(checks["rule: "+ruleWhole], Pass, "3 nodes recorded 36 blocks")
}

const split = "until 60s\nat 10s cut ann ben | cat\nat 40s heal\nexpect during the cut: each side grows\n" +
	"expect within 15s of the heal: all agree"

// parted plays a split: ann and ben find ten blocks, cat five, then all follow the longer branch.
func (tr *testRun) parted(leak bool) (lost chain.Hash) {
	tr.run(1000, 5)
	fork := tr.tip("ann")
	tr.do(10_000, "cut ann ben | cat")
	for i := range int64(10) {
		id := tr.mine(11_000+i*2000, tr.tip("ann"), []string{"ann", "ben"})
		if leak {
			tr.write("cat", 11_500+i*2000, history.Record{Kind: history.Heard, ID: &id})
		}
	}
	for i := range int64(5) {
		lost = tr.mine(12_000+i*5000, fork, []string{"cat"})
		fork = lost
	}
	tr.heal()
	tr.run(42_000, 5)
	return lost
}

// heal ends the split: cat fetches the blocks of ann since the fork, and follows them.
func (tr *testRun) heal() {
	tr.do(40_000, "heal")
	for _, id := range tr.chain["ann"][6:] {
		tr.store("cat", 40_500, id)
	}
	tr.follow("cat", 41_000, tr.tip("ann"))
}

func TestHealedPartitionPasses(t *testing.T) {
	w := newTestRun(t, split)
	w.parted(false)
	r, checks := w.judge(60_000)
	if r.Verdict != Pass {
		t.Errorf("%+v", r.Checks)
	}
	w.want(checks["fault: cut ann ben | cat"], Pass, "15 blocks were found during the cut, and none")
	if len(r.CAP.Cuts) != 1 || r.CAP.Cuts[0].Deepest != 5 || r.CAP.Cuts[0].Healed == nil || *r.CAP.Cuts[0].Healed != 1000 {
		t.Errorf("%+v", r.CAP)
	}
	want := []Score{
		{Name: "ann", Power: 333, Found: 14, Blocks: 14},
		{Name: "ben", Power: 333, Found: 4, Blocks: 4},
		{Name: "cat", Power: 333, Found: 7, Blocks: 2},
	}
	if !slices.Equal(r.Scores, want) {
		t.Errorf("scores %+v, want %+v", r.Scores, want)
	}
}

// The lab heals some milliseconds late, so the 15 s after the heal can outlast the run.
func TestConvergenceWindowIsTruncatedAtEndOfRun(t *testing.T) {
	w := newTestRun(t, split)
	w.parted(false)
	_, checks := w.judge(54_990)
	w.want(checks["expect within 15s of the heal: all agree"], Pass, "all nodes share block")
}

// Payments that a reorganisation undoes are counted, whether or not they are confirmed again.
func TestPaymentsReversedByReorgAreCounted(t *testing.T) {
	w := newTestRun(t, split)
	w.run(1000, 5)
	fork := w.tip("ann")
	w.do(10_000, "cut ann ben | cat")
	again, lost := w.pay(11_000, "", 0, 5, "cat"), w.pay(11_000, "", 1, 5, "cat")
	w.mine(12_000, fork, []string{"cat"}, again, lost)
	w.mine(12_000, fork, []string{"ann", "ben"})
	w.mine(13_000, w.tip("ann"), []string{"ann", "ben"})
	w.heal()
	w.mine(42_000, w.tip("ann"), w.names, again)
	r, _ := w.judge(60_000)
	if side := r.CAP.Cuts[0].Sides[1]; side.InBlock != 2 || side.EverUndone != 2 || side.Undone != 1 {
		t.Errorf("%+v", side)
	}
	if cat := r.Scores[2]; cat.EverUndone != 2 || cat.Undone != 1 {
		t.Errorf("%+v", cat)
	}
}

// A node that ran half of the time contributed half of its hash rate. A payment whose block was disconnected
// counts as undone.
func TestNodeScoresReflectUptimeAndReversedPayments(t *testing.T) {
	w := newTestRun(t, "until 40s\nat 20s kill cat\nat 22s power ben 3")
	w.run(1000, 3)
	parent := w.tip("ann")
	tx := w.pay(6000, "LETTER", 0, 5, "ann")
	w.mine(7000, parent, []string{"ann"}, tx)
	next := w.mine(8000, parent, []string{"ben"})
	w.do(20_000, "kill cat")
	w.do(20_000, "power ben 3")
	next = w.mine(21_000, next, []string{"ben"})
	w.follow("ann", 21_000, next)
	w.write("ann", 22_000, history.Record{Kind: history.Peer, Who: "peer of ben", Is: history.Banned})
	r, _ := w.judge(40_000)
	want := []Score{
		{Name: "ann", Power: 296, Found: 2, Blocks: 1, Undone: 1, EverUndone: 1},
		{Name: "ben", Power: 518, Found: 3, Blocks: 3, Banned: 1},
		{Name: "cat", Power: 185, Found: 1, Blocks: 1},
	}
	if !slices.Equal(r.Scores, want) {
		t.Errorf("scores %+v, want %+v", r.Scores, want)
	}
}

// A partition that lets blocks through does not test anything.
func TestBlockCrossingPartitionIsDetected(t *testing.T) {
	w := newTestRun(t, split)
	w.parted(true)
	r, checks := w.judge(60_000)
	w.want(checks["fault: cut ann ben | cat"], Unknown, "was known to cat")
	if r.Verdict != Unknown {
		t.Errorf("the run is judged %s", r.Verdict)
	}
}

// A block that was found in the millisecond of the cut may have reached the other side.
func TestBlockMinedAsPartitionStartsMayCrossIt(t *testing.T) {
	w := newTestRun(t, split)
	w.run(1000, 9)
	w.do(10_000, "cut ann ben | cat")
	w.mine(10_000, w.tip("ann"), w.names)
	w.mine(12_000, w.tip("ann"), []string{"ann", "ben"})
	w.do(40_000, "heal")
	_, checks := w.judge(60_000)
	w.want(checks["fault: cut ann ben | cat"], Pass, "one block was found during the cut, and none")
}

func TestRunDoesNotPassIfInjectedFaultHadNoEffect(t *testing.T) {
	for plan, says := range map[string]string{
		"at 10s kill cat\nat 20s start cat":   "kept running",
		"at 10s stop cat\nat 20s start cat":   "kept running",
		"at 10s pause cat\nat 20s resume cat": "kept running",
		"at 10s wipe cat":                     "did not restart from",
		"at 10s lose 30%":                     "no message was counted",
		"at 10s skew cat by +40s":             "was never",
		"at 10s slow ann > cat by 2s":         "no message took that long",
		"at 10s slow by 0s":                   "a delay of 0s has no effect",
		"at 10s skew cat by 0s":               "was already right",
		"at 10s turn cat selfish":             "stayed honest",
	} {
		w := newTestRun(t, "until 60s\n"+plan+"\nexpect all agree")
		w.run(1000, 40)
		for i, line := range strings.Split(plan, "\n") {
			w.do(10_000+int64(i)*10_000, line[len("at 10s "):])
		}
		r, checks := w.judge(45_000)
		w.want(checks["fault: "+strings.Split(plan, "\n")[0][len("at 10s "):]], Unknown, says)
		if r.Verdict != Unknown {
			t.Errorf("%q that did nothing: %s: %+v", plan, r.Verdict, r.Checks)
		}
	}
}

// The check of a Byzantine node counts only its actions while it was Byzantine.
func TestByzantineCheckPassesOnlyIfNodeMisbehaved(t *testing.T) {
	for name, c := range map[string]struct {
		deeds map[int64]string // by time
		want  Verdict
		says  string
	}{
		"a deed":            {map[int64]string{15_000: "kept a block back"}, Pass, "it kept a block back"},
		"no deed":           {nil, Unknown, "acted like an honest node: it needs a block of its own"},
		"a deed of another": {map[int64]string{35_000: "kept a block back"}, Unknown, "like an honest node"},
	} {
		w := newTestRun(t, "until 60s\nat 10s turn cat selfish\nat 30s turn cat honest\nexpect all agree")
		w.run(1000, 40)
		w.do(10_000, "turn cat selfish")
		w.write("cat", 10_010, history.Record{Kind: history.Turn, Why: "selfish"})
		w.do(30_000, "turn cat honest")
		w.write("cat", 30_010, history.Record{Kind: history.Turn, Why: "honest"})
		for at, deed := range c.deeds {
			w.write("cat", at, history.Record{Kind: history.Deviated, Why: deed})
		}
		r, checks := w.judge(45_000)
		w.want(checks["fault: turn cat selfish"], c.want, c.says)
		if r.Verdict != c.want {
			t.Errorf("%s: the run is judged %s", name, r.Verdict)
		}
	}
}

func TestInvalidBlockIsDetected(t *testing.T) {
	w := newTestRun(t, "until 60s\nexpect all agree")
	w.run(1000, 3)
	tx := chaintest.Pay(w.p, chaintest.Funds(w.p, 1), chaintest.Key(1), 9)
	w.mine(5000, w.tip("ann"), w.names, tx)
	w.mine(6000, w.tip("ann"), w.names, tx) // the coin is spent already
	w.run(7000, 3)
	_, checks := w.judge(15_000)
	w.want(checks["rule: "+ruleValid], Fail, string(chain.MissingCoin))
}

func TestNodeIgnoringHeavierChainIsDetected(t *testing.T) {
	w := newTestRun(t, "until 60s\nexpect all agree")
	w.run(1000, 3)
	best := w.mine(5000, w.tip("ann"), []string{"ann", "ben"})
	w.store("cat", 5000, best) // and does not follow it
	w.write("cat", 20_000, history.Record{Kind: history.Heard, ID: &best})
	_, checks := w.judge(20_000)
	w.want(checks["rule: "+ruleHeaviest], Fail, "cat stayed at height 3")
}

// A node breaks no rule by leaving a best chain that its user invalidated, even after a restart.
func TestLeavingUserInvalidatedChainIsNotAViolation(t *testing.T) {
	w := newTestRun(t, "until 60s\nat 30s kill cat\nat 31s start cat")
	w.run(1000, 5)
	best := w.tip("cat")
	w.write("cat", 7000, history.Record{Kind: history.Order, ID: &best, Why: history.Invalidate})
	w.follow("cat", 7000, w.chain["cat"][4])
	w.do(30_000, "kill cat")
	w.do(31_000, "start cat")
	w.write("cat", 31_000, history.Record{Kind: history.Start, Version: 1, Tip: new(w.tip("cat")), Height: 4})
	w.write("cat", 60_000, history.Record{Kind: history.Heard, ID: &best})
	r, _ := w.judge(60_000)
	for _, c := range r.Checks {
		if c.Verdict != Pass {
			t.Errorf("%+v", c)
		}
	}
}

// The history of a single node does not identify the miners.
func TestReportOmitsMinerScoresForSingleNodeHistory(t *testing.T) {
	w := newTestRun(t, "until 60s")
	w.run(1000, 5)
	j := &Judge{Params: w.p}
	if err := j.Node("ann", text(t, w.nodes["ann"])); err != nil {
		t.Fatal(err)
	}
	r, err := j.Report()
	if err != nil {
		t.Fatal(err)
	}
	if r.Scores[0].Power != 1000 || len(r.Summarise().Scores) > 0 {
		t.Errorf("power %d ‰, and scores %+v are shown", r.Scores[0].Power, r.Summarise().Scores)
	}
}

func TestDataLossAcrossNodeRestartIsDetected(t *testing.T) {
	letter := chaintest.Pay(chaintest.Retargeting(), chaintest.Funds(chaintest.Retargeting(), 0), chaintest.Key(0), 9)
	for name, c := range map[string]struct {
		height int
		waits  []chain.Hash
		want   Verdict
		says   string
	}{
		"nothing lost": {5, []chain.Hash{letter.ID()}, Pass, "checked"},
		"a payment":    {5, nil, Fail, "acknowledged payment"},
		"a block":      {4, []chain.Hash{letter.ID()}, Fail, "at height 5 before"},
	} {
		w := newTestRun(t, "until 60s\nat 7s kill cat\nat 9s start cat\nexpect all agree")
		w.run(1000, 5)
		w.write("cat", 6000, history.Record{Kind: history.Ack, ID: new(letter.ID())})
		w.do(7000, "kill cat")
		w.do(9000, "start cat")
		w.write("cat", 9100, history.Record{
			Kind: history.Start, Version: 1, Tip: new(w.chain["cat"][c.height]),
			Height: uint64(c.height), Waits: c.waits,
		})
		w.run(10_000, 5)
		_, checks := w.judge(20_000)
		if got := checks["rule: "+ruleAck]; got.Verdict != c.want || !strings.Contains(got.Detail, c.says) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestPaymentMissingFromMempoolAfterReorgIsDetected(t *testing.T) {
	for returned, want := range map[bool]Verdict{true: Pass, false: Fail} {
		w := newTestRun(t, "until 60s\nexpect all agree")
		w.run(1000, 3)
		fork := w.tip("ann")
		tx := chaintest.Pay(w.p, chaintest.Funds(w.p, 1), chaintest.Key(1), 9)
		w.mine(5000, fork, []string{"cat"}, tx)
		a := w.mine(5000, fork, []string{"ann", "ben"})
		b := w.mine(6000, a, []string{"ann", "ben"})
		w.store("cat", 6000, a)
		w.store("cat", 6000, b)
		w.follow("cat", 6000, b)
		if returned {
			w.write("cat", 6000, history.Record{Kind: history.Pool, ID: new(tx.ID()), Why: "returned"})
		}
		w.run(7000, 10)
		_, checks := w.judge(20_000)
		if got := checks["rule: "+ruleUndone]; got.Verdict != want {
			t.Errorf("returned %v: %+v", returned, got)
		}
	}
}

// No mempool can take such a payment back, and the trace must let the page rule it out.
func TestPaymentThatNeedsAbandonedRewardIsRuledOut(t *testing.T) {
	w := newTestRun(t, "until 60s")
	fork := w.tip("ann")
	rewarded := w.mine(1000, fork, []string{"cat"})
	coinbase := w.built[rewarded].block.Block().Coinbase
	for range w.p.Maturity {
		w.mine(2000, w.tip("cat"), []string{"cat"})
	}
	tx := chaintest.Pay(w.p, coinbase.Out(coinbase.ID(), 0), chaintest.Key(2), 9)
	w.mine(3000, w.tip("cat"), []string{"cat"}, tx)
	for range 2*w.p.Maturity + 4 {
		w.store("cat", 4000, w.mine(4000, w.tip("ann"), []string{"ann", "ben"}))
	}
	w.follow("cat", 4000, w.tip("ann"))
	r, checks := w.judge(20_000)
	w.want(checks["rule: "+ruleUndone], Pass, "1 checked")
	if got := r.Trace().Payments[0].Rewards; len(got) != 1 || !slices.Equal(got[0], []chain.Hash{rewarded}) {
		t.Errorf("the payment needs the rewards of %v, want %v", got, rewarded)
	}
}

// Each payment spends the previous one and a new reward. A rival branch starts at every height.
func TestPaymentChainDependsOnlyOnItsLatestRewards(t *testing.T) {
	w := newTestRun(t, "until 60s")
	w.run(1000, 20)
	for _, parent := range w.chain["ann"] {
		w.mine(30_000, parent, []string{"cat"})
	}
	tree := newTree(w.p)
	delete(w.built, tree.genesis.id)
	for id, b := range w.built {
		tree.addBlock(id, b.block.Raw(), 0)
	}
	tree.linkBlocks()
	var all converge.Where
	for i, id := range w.chain["ann"][1:] {
		payment, previous := chain.Hash{byte(i + 1)}, chain.Hash{byte(i)}
		tree.inputs[payment] = []chain.OutPoint{{Tx: previous}, {Tx: w.built[id].block.Block().Coinbase.ID()}}
		all.Rewards = append(all.Rewards, tree.blocksWith[tree.inputs[payment][1].Tx])
		kept := tree.locatePayment(payment)
		for tip := range tree.blocks {
			if got, want := converge.TxAgainst(tree, tip, kept), converge.TxAgainst(tree, tip, all); got != want || len(kept.Rewards) != 1 {
				t.Fatalf("payment %d needs %d rewards, and has %d blocks against it; want 1 and %d", i, len(kept.Rewards), got, want)
			}
		}
	}
}

func TestRunFailsIfNodesNeverAgreeOnTip(t *testing.T) {
	w := newTestRun(t, "until 90s\nexpect all agree")
	w.run(1000, 2)
	fork := w.tip("ann")
	other := fork
	for i := range int64(40) { // of equal work, so nobody breaks a rule by staying
		w.mine(3000+i*2000, w.tip("ann"), []string{"ann", "ben"})
		other = w.mine(3000+i*2000, other, []string{"cat"})
	}
	_, checks := w.judge(90_000)
	w.want(checks["rule: "+ruleConverge], Fail, "never had the same tip")
	w.want(checks["expect all agree"], Fail, "the last common block, at height 2, is older")
}

func TestExpectationMissedByChanceDoesNotFailRun(t *testing.T) {
	w := newTestRun(t, "until 60s\nat 5s ann pays ben 5 as LETTER\nexpect by 20s: LETTER is 3 deep on all")
	w.run(1000, 5)
	tx := w.pay(6000, "LETTER", 0, 5, "ann")
	w.mine(19_000, w.tip("ann"), w.names, tx)
	w.run(21_000, 10)
	_, checks := w.judge(40_000)
	w.want(checks["expect by 20s: LETTER is 3 deep on all"], Unknown, "in 1 of")
}

// A lab writes the record of a payment after the node's answer, which takes 3 ms here.
func TestOutcomeBeginsWhenPaymentIsSubmitted(t *testing.T) {
	w := newTestRun(t, "until 60s")
	w.run(1000, 5)
	w.mine(7000, w.tip("ann"), w.names, w.pay(6000, "LETTER", 0, 5, "ann"))
	r, _ := w.judge(8000)
	if o := r.Outcomes()[0]; o.Sent != 5997 || o.InBlock != 7000 {
		t.Errorf("%+v", o)
	}
}

func TestReportReturnsErrorForEmptyHistory(t *testing.T) {
	if _, err := new(Judge).Report(); !errors.Is(err, ErrEmpty) {
		t.Errorf("%v", err)
	}
	if err := new(Judge).Node("ann", strings.NewReader("noise\n")); err == nil || !strings.Contains(err.Error(), "history of ann: line 1") {
		t.Errorf("%v", err)
	}
}

// An interrupted run has not tested the events that it did not reach.
func TestInterruptedRunLeavesUnreachedEventsUntested(t *testing.T) {
	w := newTestRun(t, split+"\nexpect all agree")
	w.run(1000, 5)
	w.do(10_000, "cut ann ben | cat")
	fork := w.tip("ann")
	for i := range int64(10) {
		w.mine(11_000+i*1000, w.tip("ann"), []string{"ann", "ben"})
		fork = w.mine(11_000+i*1000, fork, []string{"cat"})
	}
	_, checks := w.report()
	w.want(checks["expect all agree"], Unknown, "interrupted")
	w.want(checks["expect within 15s of the heal: all agree"], Unknown, "interrupted")
	w.want(checks["expect during the cut: each side grows"], Pass, "each side")
	w.want(checks["rule: "+ruleValid], Pass, "")
}

// A real process starts some time after the lab's event. Until then, the other nodes agree without it.
func TestConvergenceRuleWaitsForStartingNode(t *testing.T) {
	for event, before := range map[string][]string{"start cat": {"ann", "ben"}, "wipe cat": {"ann", "ben", "cat"}} {
		w := newTestRun(t, "until 60s\nat 30s "+event)
		if len(before) == 2 {
			w.nodes["cat"] = nil
		}
		for i := range int64(5) {
			w.mine(1000+i*2000, w.tip("ann"), before)
		}
		w.do(30_000, event)
		w.write("cat", 30_300, history.Record{Kind: history.Start, Version: 1, Tip: new(w.p.GenesisID())})
		_, checks := w.judge(60_000)
		w.want(checks["rule: "+ruleConverge], Unknown, "nodes may need 40s to agree")
	}
}
