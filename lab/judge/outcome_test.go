package judge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

func TestOutcomesWithoutDelayAreTimesOfLaterBlocks(t *testing.T) {
	const text = "nodes 4\nconfirmed 4 deep\nuntil 60s\nevery 700ms from 1s until 60s node1 pays node2 0.01\n"
	r := play(t, text, 1)
	trace, pending := r.Trace(), 0
	for i, o := range r.Outcomes() {
		var later []int64
		for _, b := range trace.Blocks {
			if found := b.Found - trace.Zero; found > o.Sent {
				later = append(later, found)
			}
		}
		later = append(later, slices.Repeat([]int64{judge.Never}, 4)...)
		want := judge.Outcome{
			Payer: "node1", Payee: "node2", ID: o.ID, Fate: judge.Confirmed,
			Sent: 1000 + 700*int64(i), InBlock: later[0], DeepOnFirst: later[3], DeepOnPayee: later[3], DeepOnAll: later[3],
		}
		if later[3] == judge.Never {
			want.Fate = judge.Undecided
			pending++
		}
		if o != want {
			t.Errorf("got %+v, want %+v", o, want)
		}
	}
	tally := r.Tally()
	if pending == 0 || tally.Pending != pending || tally.Undecided != pending || tally.Deep != r.Payments.Planned-pending {
		t.Errorf("%+v of %v, want %d pending", tally, r.Payments, pending)
	}
}

func TestOutcomeOfRefusedPaymentHasNoIDAndNoTimes(t *testing.T) {
	got := play(t, "nodes ann ben\nuntil 9s\nat 1s ann pays ben 1 as A\nat 2s ann pays ben 2 as B with the coin of A\n", 1).Outcomes()[1]
	want := judge.Outcome{
		Name: "B", Payer: "ann", Payee: "ben", Fate: judge.Refused,
		Sent: judge.Never, InBlock: judge.Never, DeepOnFirst: judge.Never, DeepOnPayee: judge.Never, DeepOnAll: judge.Never,
	}
	if got != want {
		t.Errorf("got %+v", got)
	}
}

func TestOutcomesAgreeWithExpectationsInBuiltinScenarios(t *testing.T) {
	builtins := scenario.Builtin()
	if testing.Short() {
		builtins = []string{"partition", "51-percent"}
	}
	for _, name := range builtins {
		text, err := scenario.Text(name)
		if err != nil {
			t.Fatal(err)
		}
		run, err := sim.Play(t.Context().Err, parse(t, text), sim.Run{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		j := &judge.Judge{Params: run.Params}
		for i, lines := range run.Record {
			j.AddNode(run.Report.Scores[i].Name, lines)
		}
		t.Run(name, func(t *testing.T) { compareWithExpectations(t, run.Report, j, run.Lab) })
	}
}

// compareWithExpectations judges a run again, with expectations that hold exactly if its outcomes are right. j has
// read the nodes' histories. Each payment gets a new name, because those of a load have none.
func compareWithExpectations(t *testing.T, r *judge.Report, j *judge.Judge, lab []history.Entry) {
	plan, outcomes := *r.Trace().Plan, r.Outcomes()
	names := map[string]string{}
	var conditions []condition
	for i, o := range outcomes {
		if o.ID != nil {
			names[o.ID.String()] = fmt.Sprint("Q", i)
			conditions = append(conditions, conditionsOf(r, o, names[o.ID.String()])...)
		}
	}
	for _, e := range lab {
		if e.Kind == history.Pay && e.ID != nil {
			e.Record = new(*e.Record)
			e.Name = names[e.ID.String()]
		}
		j.AddLab([]history.Entry{e})
	}
	plan.Claims = nil
	for _, c := range conditions {
		plan.Claims = append(plan.Claims, c.anyOf...)
	}
	j.Plan = &plan
	again, err := j.Report()
	if err != nil {
		t.Fatal(err)
	}
	checks := again.Checks[len(again.Checks)-len(plan.Claims):]
	for _, c := range conditions {
		own := checks[:len(c.anyOf)]
		checks = checks[len(c.anyOf):]
		if slices.ContainsFunc(own, func(c judge.Check) bool { return c.Verdict == judge.Pass }) != c.holds {
			t.Errorf("%+v: want %v of %+v, got %+v", c.outcome, c.holds, c.anyOf, own)
		}
	}
	t.Logf("%d payments, %d conditions", len(outcomes), len(conditions))
}

// condition says whether any of some expectations must pass.
type condition struct {
	outcome judge.Outcome
	anyOf   []scenario.Expectation
	holds   bool
}

func conditionsOf(r *judge.Report, o judge.Outcome, name string) (list []condition) {
	trace := r.Trace()
	add := func(holds bool, anyOf ...scenario.Expectation) { list = append(list, condition{o, anyOf, holds}) }
	// first adds that the depth is reached at the given time on one of the groups of nodes, and no earlier
	first := func(at, depth int64, groups ...[]int) {
		by := func(ms int64) (anyOf []scenario.Expectation) {
			for _, nodes := range groups {
				anyOf = append(anyOf, scenario.Expectation{
					Kind: scenario.IsDeep, Payments: []string{name}, Deep: depth, Nodes: nodes,
					Span: scenario.By, Within: time.Duration(ms) * time.Millisecond,
				})
			}
			return anyOf
		}
		add(false, by(min(at-1, trace.End-trace.Zero))...)
		if at != judge.Never {
			add(true, by(at)...)
		}
	}
	var each [][]int
	for i := range r.Scores {
		each = append(each, []int{i})
	}
	first(o.InBlock, 1, each...)
	first(o.DeepOnFirst, r.Depth(), each...)
	first(o.DeepOnPayee, r.Depth(), each[slices.Index(trace.Plan.Names(), o.Payee)])
	first(o.DeepOnAll, r.Depth(), slices.Concat(each...))
	add(o.Fate == judge.Confirmed, scenario.Expectation{Kind: scenario.IsConfirmed, Payments: []string{name}, Span: scenario.AtEnd})
	add(o.Fate == judge.RuledOut, scenario.Expectation{Kind: scenario.IsRuledOut, Payments: []string{name}, Span: scenario.AtEnd})
	return list
}

// The shop's side has little power, so P loses to R.
const doubleSpend = "nodes shop rest\npower 10 90\nblocks every 1s\ndifficulty fixed\nat 2s cut shop | rest\n" +
	"at 2s rest pays shop 1 as P via shop\nat 2s rest pays rest 1 as R with the coin of P\nat 32s heal\n"

func TestExpectationFailsOnceRivalIsConfirmed(t *testing.T) {
	for more, want := range map[string]judge.Check{
		"until 35s":                    {Verdict: judge.Fail, Detail: "P was ruled out on shop at 35s"},
		"until 35s\nconfirmed 90 deep": {Verdict: judge.Unknown, Detail: "P was ruled out on shop at 35s, but its rival was not confirmed yet"},
		"until 31s":                    {Verdict: judge.Unknown, Detail: "P was ruled out on rest at 31s, but its rival was not confirmed yet"},
	} {
		checks := play(t, doubleSpend+more+"\nexpect P is confirmed", 1).Checks
		if got := checks[len(checks)-1]; got.Verdict != want.Verdict || got.Detail != want.Detail {
			t.Errorf("%s: %s: %s", more, got.Verdict, got.Detail)
		}
	}
}

func TestExpectationOfMajoritysPaymentDoesNotFailByBadLuck(t *testing.T) {
	const text = "nodes ben eve\npower 45 55\nconfirmed 2 deep\nuntil 20s\nat 0s turn eve double-spending\n" +
		"at 1s eve pays ben 1 as GOODS via ben\nat 1s eve pays eve 1 as BACK with the coin of GOODS\nexpect BACK is confirmed\n"
	r := play(t, text, 1)
	if got := r.Checks[len(r.Checks)-1]; r.Outcomes()[0].Fate != judge.Confirmed || got.Verdict != judge.Unknown {
		t.Errorf("%+v, with %+v", got, r.Outcomes())
	}
}

const secretAttack = "nodes ben eve\nblocks every 1s\ndifficulty fixed\nat 0s turn eve double-spending 30 deep\n" +
	"at 1s eve pays ben 1 as GOODS via ben\nat 1s eve pays eve 1 as BACK with the coin of GOODS\n"

func TestExpectationsDoNotFailWhileMajorityKeepsItsBranchSecret(t *testing.T) {
	const claims = "expect GOODS is confirmed\nexpect BACK is confirmed\nexpect GOODS is ruled out\nexpect within 30s of the heal: all agree\n"
	for _, power := range []string{"1 99", "10 90", "20 80"} {
		r := play(t, secretAttack+"until 60s\nat 20s heal\npower "+power+"\n"+claims, 1)
		if r.Verdict != judge.Unknown {
			t.Errorf("power %s: %+v", power, r.Checks)
		}
	}
}

func TestOutcomesSayWhetherAttackIsStillSecret(t *testing.T) {
	for more, want := range map[string]bool{
		"until 10s":                        true,
		"until 150s":                       false,
		"until 10s\nat 5s turn eve honest": false,
		"until 10s\nat 5s kill eve":        false,
	} {
		for _, o := range play(t, secretAttack+"power 30 70\n"+more, 1).Outcomes() {
			if o.Attack != (judge.Attack{PublishesAt: 31, Secret: want}) {
				t.Errorf("%s: %s has %+v", more, o.Name, o.Attack)
			}
		}
	}
}

func TestLossOfNothingIsNoFaultAndEndsEarlierLoss(t *testing.T) {
	for events, idle := range map[string]int{"at 1s lose 0%": 1, "at 1s lose 50%\nat 10s lose 0%": 0} {
		r := play(t, "nodes 3\nuntil 60s\n"+events, 1)
		if r.Verdict != judge.Pass || len(r.Idle) != idle || r.FaultyAt(r.Trace().Zero+11_000) {
			t.Errorf("%s: %+v, with the idle events %v", events, r.Checks, r.Idle)
		}
	}
}

func TestLossOfNothingLeavesAsMuchTimeToAgreeAsHeal(t *testing.T) {
	const events = "nodes ann ben\nblocks every 1s\nuntil 60200ms\nat 1s lose 100%\nat 5s ann pays ben 1 as P\nat 60s "
	const expectations = "\nexpect all agree\nexpect P is confirmed\nexpect by 60s: all agree"
	for seed := uint64(1); seed <= 3; seed++ {
		healed, ended := play(t, events+"heal"+expectations, seed), play(t, events+"lose 0%"+expectations, seed)
		if !slices.Equal(ended.Checks, healed.Checks) {
			t.Errorf("seed %d: the checks are %+v, but after a heal %+v", seed, ended.Checks, healed.Checks)
		}
	}
}

func TestChecksOfSimulatedRunCountItsBlocksAndClaimNoProofOfWork(t *testing.T) {
	r := play(t, "nodes 2\nuntil 20s\nat 1s node1 pays node2 1", 1)
	whole, valid := r.Checks[0], r.Checks[1]
	if !strings.Contains(whole.Detail, fmt.Sprintf(" %d blocks", r.Blocks())) || !strings.Contains(valid.Meaning, "no proof of work") {
		t.Errorf("%d blocks, but %+v and %+v", r.Blocks(), whole, valid)
	}
}

// The run ends before the undone payments are in blocks again.
func TestWaitingPaymentsAreNotLost(t *testing.T) {
	r := play(t, doubleSpend+"at 32s hashrate 1%\nuntil 34s", 1)
	side, shop := r.CAP.Cuts[0].Sides[0], r.Scores[0]
	if side.Undone < 2 || side.Lost != 1 || shop.Undone != side.Undone || shop.Lost != 1 {
		t.Errorf("side %+v, node %+v", side, shop)
	}
	if p := r.Outcomes()[0]; p.Fate != judge.RuledOut || p.UndoneDepth != int64(r.CAP.Cuts[0].Deepest) {
		t.Errorf("%+v, but the reorganisation undid %d blocks", p, r.CAP.Cuts[0].Deepest)
	}
}

func TestSideWithoutCoinsIsToldFromStoppedSide(t *testing.T) {
	for event, want := range map[string]bool{"turn eve selfish": true, "stop eve": false, "power eve 2": false} {
		sides := play(t, "nodes ann eve\nuntil 9s\nat 0s "+event+"\nat 1s cut eve | ann\n", 1).CAP.Cuts[0].Sides
		if sides[0].NoCoins != want || sides[1].NoCoins {
			t.Errorf("%s: %+v", event, sides)
		}
	}
}

// Simulated miners have exactly their planned hash rate.
func TestExpectedBlocksFollowHashRateAndDifficulty(t *testing.T) {
	const events = "nodes 2\nblocks every 1s\nuntil 1000s\nat 100s hashrate 50%\nat 200s stop node2\n"
	if got := play(t, events+"difficulty fixed", 1).ExpectedBlocks(); got != 100+50+200 {
		t.Errorf("%d blocks are expected at a fixed difficulty", got)
	}
	r := play(t, events+"half-life 20 blocks", 1)
	if off := r.ExpectedBlocks() - r.Blocks(); r.Blocks() < 900 || off*off > 16*r.ExpectedBlocks() {
		t.Errorf("%d blocks, %d expected", r.Blocks(), r.ExpectedBlocks())
	}
}
