package sim

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/test/testenv"
)

var finalityFlag = flag.Bool("finality", false, "measure finality with many seeds, and reproduce Figure 10 of Ebb-and-Flow")

// finalitySeeds returns the number of seeds for a test: few, or with -finality, many.
func finalitySeeds(few, many uint64) uint64 {
	switch {
	case *finalityFlag:
		return many
	case testing.Short():
		return 1
	}
	return few
}

const fourValidators = "nodes ann ben cat dan\nvalidators all\nlinks 50ms jitter 10ms\n"

// voted is a run with validators.
type voted struct {
	*play
	t *testing.T
}

func newVoted(t *testing.T, text string, seed uint64) voted {
	t.Helper()
	s := parse(t, text)
	p, err := newPlay(s, seed, func(cfg *Config) { cfg.Share = true })
	if err == nil {
		err = p.warmUp(never)
	}
	if err != nil {
		t.Fatal(err)
	}
	return voted{p, t}
}

// to advances the run to a time of the scenario.
func (v voted) to(seconds int) voted {
	v.t.Helper()
	if err := v.runEventsUntil(never, time.Duration(seconds)*time.Second); err != nil {
		v.t.Fatalf("seed %d: %v", v.seed, err)
	}
	return v
}

// report ends the run, and returns the judge's report.
func (v voted) report() *judge.Report {
	v.t.Helper()
	v.to(int(v.s.Until.Seconds())).writeFinalRecords()
	return judgedReport(v.t, v.play)
}

// passes ends the run, and expects that all rules and expectations hold.
func (v voted) passes() {
	v.t.Helper()
	for _, c := range v.report().Checks {
		if c.Verdict != judge.Pass && !strings.HasPrefix(c.Name, "fault:") {
			v.t.Errorf("seed %d: %s: %s: %s", v.seed, c.Verdict, c.Name, c.Detail)
		}
	}
	if violations := v.auditFinality(); len(violations) > 0 {
		v.t.Errorf("seed %d: %v", v.seed, violations)
	}
}

// failsLastCheck ends the run, and expects that its last check fails with a detail that contains says.
func (v voted) failsLastCheck(says string) {
	v.t.Helper()
	checks := v.report().Checks
	if c := checks[len(checks)-1]; c.Verdict != judge.Fail || !strings.Contains(c.Detail, says) {
		v.t.Errorf("%s: %s: %s", c.Name, c.Verdict, c.Detail)
	}
}

// paid returns the id of a payment that has been made.
func (v voted) paid(name string) chain.Hash {
	return *v.rec.labLines[slices.IndexFunc(v.rec.labLines, func(l history.Entry) bool { return l.Name == name })].ID
}

func TestFinalityWithstandsFaults(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, events := range map[string]string{
		"all validators are killed":   "at 11s kill all\nat 13s start all",
		"a validator loses its chain": "at 10s cut ann | ben cat dan\nat 21s wipe ann\nat 30s heal",
		"a validator joins late":      "at 50s start dan",
		"links are notarised on a branch that loses": "checkpoints 1 deep every 500ms\n" +
			"at 0s stop dan\nat 0s lose 30%\nat 0s slow ann > ben cat by 200ms\nat 50s heal\nat 50s start dan",
		"a clock jumps ahead while a validator is needed": "at 0s stop dan\nat 9s cut cat | ann ben\n" +
			"at 10s skew cat by +1h\nat 30s skew cat by 0s\nat 35s heal",
		"the heavier chain stays on disk": "power 1 1 1 9\nat 5s cut ann ben cat | dan\nat 50s heal\nat 58s kill dan\nat 59s start dan",
		"one traitor bridges a cut":       "at 5s turn dan double-voting\nat 6s cut ann ben | cat\nat 50s heal",
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range finalitySeeds(3, 20) {
				newVoted(t, fourValidators+events+
					"\nat 60s ben pays ann 1 as LETTER\nuntil 180s\nexpect LETTER is final\nexpect nothing final is undone", seed).passes()
			}
		})
	}
}

func TestFinalityUndoesChainThatIsFarAhead(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	v := newVoted(t, fourValidators+`power 1 1 1 27
blocks every 1s
checkpoints 2 deep every 5s
difficulty fixed
at 10s cut ann ben cat | dan
at 12s ann pays ben 1 as LETTER
at 500s heal
until 560s
expect something 400 deep is undone
expect LETTER is final`, 1)
	v.passes()
}

// The traitors never vote twice in one epoch, and the second side continues long after the first has stopped. Only the
// validators' archives contain the evidence.
func TestFinalityConvictsTraitorsThatVoteInTurn(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range finalitySeeds(2, 20) {
		newVoted(t, `nodes ann ben eve fay
validators all
power 1 1 0 0
until 360s
at 10s turn eve double-voting
at 10s turn fay double-voting
at 11s cut ann eve fay | ben
at 100s cut ann | ben eve fay
at 110s heal ben | eve fay
at 300s stop eve fay
at 320s heal
expect two conflicting blocks are final
expect eve is convicted
expect fay is convicted`, seed).passes()
	}
}

// Fay follows ben's heavier branch until she turns traitor, and only then meets ann. The cut outlasts their connection,
// which would otherwise deliver the blocks that fay relayed while she was honest.
func TestDoubleVoterKeepsItsChainFromOtherSide(t *testing.T) {
	v := newVoted(t, `nodes ann ben fay
validators all
power 1 9 0
until 100s
at 0s cut ann | ben fay
at 70s turn fay double-voting
at 71s heal ann | fay`, 1).to(100)
	ann, fay := v.n.hosts[0], v.n.hosts[2]
	if tip := fay.disk.tip; tip.height() < 3 || ann.node.Holds(tip.id) {
		t.Errorf("fay's tip has height %d, and ann has it: %v", tip.height(), ann.node.Holds(tip.id))
	}
}

func TestFinalityVerdictsFailWhenTheyShould(t *testing.T) {
	testenv.SkipIfShort(t)
	for events, want := range map[string]string{
		"at 5s cut ann ben | cat dan\nat 50s heal\nexpect during the cut: LETTER is final": "2 of 4 votes, 3 needed",
		"at 5s stop cat dan\nexpect LETTER is final":                                       "2 of 4 votes, 3 needed",
		"at 5s slow all > all by 5s\nuntil 300s\nexpect LETTER is final":                   "LETTER was not final",
		"expect dan is convicted":                                                          "dan was honest",
		"expect two conflicting blocks are final":                                          "needs 2 of the 4 validators",
		"at 5s turn cat double-voting\nat 5s turn dan double-voting\nat 6s cut ann | ben\nuntil 150s\n" +
			"expect nothing final is undone": "conflicting block",
	} {
		if !strings.Contains(events, "until") {
			events += "\nuntil 60s"
		}
		newVoted(t, fourValidators+"at 10s ann pays ben 1 as LETTER\n"+events, 1).failsLastCheck(want)
	}
}

// The side has a quorum, but its links are too slow for the votes. The heal that ends the cut is no excuse.
func TestJudgeCountsEpochsUntilTheHeal(t *testing.T) {
	testenv.SkipIfShort(t)
	const events = "until 210s\nat 1s ann pays ben 1 as LETTER\nat 2s slow all > all by 5s\nat 2s cut ann ben cat | dan\nat 200s heal\n"
	newVoted(t, fourValidators+events+"expect during the cut: LETTER is final on ann", 1).failsLastCheck("")
}

// Two quorums of six validators have four members in common, so a third of them cannot cause a conflict.
func TestJudgeKnowsHowManyTraitorsAConflictNeeds(t *testing.T) {
	const text = "nodes 6\nvalidators all\nuntil 5s\nat 0s turn node1 double-voting\nat 0s turn node2 double-voting\n" +
		"expect two conflicting blocks are final"
	newVoted(t, text, 1).failsLastCheck("4 of the 6 validators as traitors, not 2")
}

func TestFinalityKeepsShopsWaitingInEvenCut(t *testing.T) {
	text := builtin(t, "finality-partition").Text
	undone := 0
	for _, side := range newVoted(t, text, 1).report().CAP.Cuts[0].Sides {
		deep, final := side.Waits[0], side.Waits[1]
		if deep.Served < 50 || final.Served+final.Undone > 0 || final.Waiting != side.Served || final.Median < 3*deep.Median {
			t.Errorf("%v: %+v", side.Nodes, side.Waits)
		}
		undone += deep.Undone
	}
	if undone < 50 {
		t.Errorf("only %d confirmed payments were undone", undone)
	}
}

func TestFinalityHoldsOnRandomNetworks(t *testing.T) {
	for seed := range finalitySeeds(12, 12) {
		wantNoViolations(t, CheckConfig{Nodes: 6, Blocks: 50, Validators: 6}, seed)
	}
}

// epochsToFinal returns, for each block that became final on a host, the epochs since its second confirmation. It also
// returns the longest time between two final blocks, in seconds.
func (v voted) epochsToFinal(host int) (epochs []float64, gap int64) {
	deep, last, since := map[*block]int64{}, v.n.world.genesis, int64(v.n.start+v.zero)
	for _, l := range v.rec.lines[host] {
		for _, id := range l.Apply {
			if b := v.n.world.blocks[id].parent; deep[b] == 0 {
				deep[b] = l.Time
			}
		}
		if l.Kind != history.Final {
			continue
		}
		final := v.n.world.blocks[*l.ID]
		for b := final; b != last; b = b.parent {
			if deep[b] > 0 {
				epochs = append(epochs, float64(l.Time-deep[b])/float64(v.s.Checkpoints.Epoch.Milliseconds()))
			}
		}
		last, since, gap = final, l.Time, max(gap, l.Time-since)
	}
	return epochs, max(gap, int64(v.n.now)-since) / 1000
}

func TestFinalityIsPromptUnderLoss(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, c := range []struct {
		faults string
		median float64 // upper limit, in epochs
	}{
		{"lose 1%", 2},
		{"lose 30%", 3},
		{"lose 50%", 4},
		{"stop dan", 5},
		{"stop dan\nat 0s lose 30%", 6},
	} {
		var all []float64
		var longest int64
		for seed := range finalitySeeds(2, 20) {
			epochs, gap := newVoted(t, fourValidators+"until 300s\nat 0s "+c.faults, seed).to(300).epochsToFinal(0)
			all, longest = append(all, epochs...), max(longest, gap)
		}
		slices.Sort(all)
		if len(all) == 0 || all[len(all)/2] > c.median || longest > 120 {
			t.Fatalf("%q: epochs %.1f, and %d s without a final block", c.faults, all, longest)
		}
		t.Logf("%q: median %.1f epochs, 95 %% within %.1f, at most %d s between final blocks", c.faults,
			all[len(all)/2], all[len(all)*95/100], longest)
	}
}

// Porcupine checks the answers of two shops against the specification "a coin is spent once".
func TestFinalPaymentsAreLinearizable(t *testing.T) {
	model := porcupine.Model{
		Init: func() any { return false },
		Step: func(spent, _, accepted any) (bool, any) {
			if accepted == false { // the shop never answered, so the payment need not have had an effect
				return true, spent
			}
			return spent == false, true
		},
	}
	for seed := range finalitySeeds(5, 50) {
		v := newVoted(t, fourValidators+`until 140s
at 10s cut ann ben | cat dan
at 12s ann pays ben 7 as LEFT via ben
at 12s ann pays dan 7 as RIGHT with the coin of LEFT via dan
at 90s heal`, seed).to(12)
		pending := porcupine.Operation{Call: 12, Output: false, Return: math.MaxInt64}
		deep, final := []porcupine.Operation{pending, pending}, []porcupine.Operation{pending, pending}
		for now := 13; now <= 140; now++ {
			v.to(now)
			answer := func(op *porcupine.Operation, b *block, payment string) {
				if op.Output == false && v.isTxConfirmed(b, v.paid(payment)) {
					op.Output, op.Return = true, int64(now)
				}
			}
			for i, payment := range []string{"LEFT", "RIGHT"} {
				shop := v.n.hosts[1+2*i]
				answer(&deep[i], shop.disk.tip.parent, payment)
				answer(&final[i], shop.lastFinalBlock(), payment)
			}
		}
		if porcupine.CheckOperations(model, deep) {
			t.Errorf("seed %d: payments with two confirmations are linearizable: %+v", seed, deep)
		}
		if !porcupine.CheckOperations(model, final) || final[0].Output == final[1].Output {
			t.Errorf("seed %d: final payments are not linearizable, or none became final: %+v", seed, final)
		}
	}
}

// This test repeats Figure 10 of Neu, Tas and Tse, "Ebb-and-Flow Protocols" (arXiv:2009.04987): 100 validators, of
// which 25 are silent, and two cuts of the others. There, the final ledger is flat in both cuts, ends at 202 blocks,
// and from 120 s after each heal trails the available ledger, which omits the last 20 blocks, by 4.1 blocks on average.
// Scenarios have whole seconds between blocks, so there are 1/13 instead of 0.075 blocks per second.
func TestEbbAndFlowFigureIsReproduced(t *testing.T) {
	if !*finalityFlag {
		t.Skip("takes minutes: make ebb-and-flow")
	}
	v := newVoted(t, fmt.Sprintf(`nodes 100
validators all
power%s%s
blocks every 13s
difficulty fixed
checkpoints 21 deep every 10s
topology random 6
links 300ms
until 3600s
at 0s stop%s
at 600s cut%[4]s |%[5]s
at 1200s heal
at 1800s cut%[4]s |%[5]s
at 2700s heal`, strings.Repeat(" 1", 75), strings.Repeat(" 0", 25), names(75, 100), names(0, 50), names(50, 75)), 1)
	var lag, samples float64
	var held *block
	h, table := v.n.hosts[0], "\n  time  available  final"
	for at := 0; at <= 3600; at += 15 {
		v.to(at)
		available := max(h.disk.tip.height(), 20) - 20
		switch {
		case at == 615 || at == 1815:
			held = h.lastFinalBlock()
		case (at == 1200 || at == 2700) && h.lastFinalBlock() != held:
			t.Errorf("the final ledger grew in the cut that ended at %d s", at)
		case at >= 1320 && at < 1800 || at >= 2820:
			lag, samples = lag+float64(available)-float64(h.lastFinalBlock().height()), samples+1
		}
		if at%150 == 0 {
			table += fmt.Sprintf("\n%4d s %10d %6d", at, available, h.lastFinalBlock().height())
		}
	}
	lag /= samples
	t.Logf("%s\nthe final ledger ends at %d blocks (paper: 202), and trails by %.1f (paper: 4.1)", table, h.lastFinalBlock().height(), lag)
	// the number of blocks has a standard deviation of 15
	if end := h.lastFinalBlock().height(); end < 160 || end > 245 || lag < 1.5 || lag > 6 {
		t.Error("the figures differ from the paper's by more than chance explains")
	}
}

func TestJudgeFindsBrokenFinality(t *testing.T) {
	testenv.SkipIfShort(t)
	for want, forge := range map[string]func(v voted){
		"convicted ben, which was honest": func(v voted) {
			v.to(60).rec.Wrote(0, &history.Record{Kind: history.Convicted, Who: "ben"})
		},
		"dan undid the final block": func(v voted) {
			v.to(49).rec.Wrote(3, &history.Record{Kind: history.Final, ID: &v.n.hosts[3].disk.tip.id})
		},
		"although that needs 2 of the 4 validators as traitors, not 0": func(v voted) {
			lost := v.to(49).n.hosts[3].disk.tip
			v.to(70).rec.Wrote(3, &history.Record{Kind: history.Final, ID: &lost.id})
		},
	} {
		v := newVoted(t, fourValidators+"at 5s cut ann ben cat | dan\nat 50s heal\nuntil 70s", 1)
		forge(v)
		checks := v.report().Checks
		if !slices.ContainsFunc(checks, func(c judge.Check) bool { return c.Verdict == judge.Fail && strings.Contains(c.Detail, want) }) {
			t.Errorf("no check says %q: %+v", want, checks)
		}
	}
}

func TestReplayHistoryFollowsFinalBlocks(t *testing.T) {
	p := chaintest.Easy()
	network, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	lines := []*history.Record{{Kind: history.Start, Network: network}}
	mine := func(parent chain.State, name string) chain.State {
		b := chaintest.Block(p, parent, chaintest.Plan{Name: name, Pay: chaintest.Address(1)})
		lines = append(lines, &history.Record{Kind: history.Block, ID: new(b.ID()), Raw: history.Hex(b.Bytes())})
		return chaintest.After(p, parent, b)
	}
	mine(mine(p.GenesisState(), "a1"), "a2")
	light := mine(p.GenesisState(), "b1").ID
	lines = append(lines, &history.Record{Kind: history.Tip, Apply: []chain.Hash{light}}, &history.Record{Kind: history.Final, ID: &light})
	for _, l := range lines {
		l.Time = int64(p.Genesis.Header.Time) * 1000
	}
	if f, err := ReplayHistory(lines); err != nil || f.Moves != 1 || len(f.Differs) > 0 {
		t.Errorf("%+v, %v", f, err)
	}
}

func TestStallNamesVotesOfClocksThatWereAhead(t *testing.T) {
	const skews = "until 60s\nat 5s skew cat by +1h\nat 5s skew dan by +1h\nat 35s skew cat by 0s\nat 35s skew dan by 0s"
	v := newVoted(t, fourValidators+skews, 1).to(60)
	for _, h := range v.n.hosts {
		if s := h.finalityStatus(); !strings.HasSuffix(s.Stall, "voted in a future epoch") {
			t.Errorf("on %s: %q", h.Name, s.Stall)
		}
	}
}
