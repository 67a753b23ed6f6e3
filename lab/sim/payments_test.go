package sim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
)

// The payments are worth more than one small coin for each of the first 128.
func TestPaymentLoadReachesTheChain(t *testing.T) {
	every, want := "50ms", 5961
	if testing.Short() {
		every, want = "200ms", 1491
	}
	r := playReport(t, fmt.Sprintf("nodes ann ben\nuntil 6m\nevery %s from 1s until 299s ann pays ben 1", every))
	if r.Payments != (judge.Payments{Planned: want, InBlock: want}) || len(r.Idle) > 0 {
		t.Errorf("payments: %v; idle events: %v", r.Payments, r.Idle)
	}
}

// While ben is stopped, every coin is refused once. No later payment may spend the change of a refused one.
func TestPaymentLoadContinuesAfterRefusals(t *testing.T) {
	r := playReport(t, "nodes ann ben\npower 1 0\nuntil 2m\nevery 100ms from 100ms until 60s ann pays ben 0.001 via ben\n"+
		"at 10050ms stop ben\nat 30050ms start ben")
	if p := r.Payments; p.Planned != 600 || p.Refused < 200 || p.Refused > 220 || p.InBlock != p.Planned-p.Refused {
		t.Errorf("payments: %v", p)
	}
}

// The page always uses `purses`, so a node soon pays with its change. That of LOST does not exist after the heal. With
// one coin, only the change of the other payment is left. Without `purses`, a long load reaches the change too.
func TestPaymentsContinueAfterLostDoubleSpend(t *testing.T) {
	for _, purses := range []string{"purses 6", "purses 1", ""} {
		r := playReport(t, `nodes ann ben cat
power 0 1 1
`+purses+`
until 4m
at 1s cut ann | ben cat
at 1s ann pays ben 5 as LOST
at 1s ann pays cat 5 with the coin of LOST via cat
at 20s heal
every 1s from 41s until 190s ann pays ben 1`)
		if p := r.Payments; p.Planned != 152 || p.Refused != 0 || p.InBlock != 151 {
			t.Errorf("%q: payments: %v", purses, p)
		}
	}
}

// During the first cut, ann makes more probes than can wait in a row. Without hash power, she refuses the later ones.
// With it, the heal undoes them, and she has to keep those that do not fit into her mempool.
func TestLongCutCostsNoCoins(t *testing.T) {
	for _, power := range []string{"0", "1"} {
		r := playReport(t, `nodes ann ben cat
power `+power+` 3 3
until 14m
at 1s cut ann | ben cat
at 11m heal
at 12m ann pays ben 5
at 13m cut ann | ben cat
at 810s heal`)
		first, second := r.CAP.Cuts[0].Sides[0], r.CAP.Cuts[1].Sides[0]
		if first.Refused+first.EverUndone == 0 || first.Undone > 0 {
			t.Errorf("power %s, first cut: %+v", power, first)
		}
		if second.Served != 30 || second.Refused > 0 {
			t.Errorf("power %s, second cut: %+v", power, second)
		}
		if r.Payments != (judge.Payments{Planned: 1, InBlock: 1}) {
			t.Errorf("power %s, payments: %v", power, r.Payments)
		}
	}
}

// A link must keep its coins. Here, cat has not heard of FIRST when it gets the second payment, which is no reason to
// spend the change of FIRST later.
func TestAcceptedPaymentsKeepTheOrderOfCoins(t *testing.T) {
	l := open(t, `nodes ann ben cat
purses 4
until 1m
at 1s ann pays ben 5 as FIRST
at 1s ann pays ben 5 via cat
at 1s ann pays ben 5 via cat
at 30s ann pays ben 5 as LAST`, 1)
	l.pass(t, 40_000)
	named := map[string]TxUpdate{}
	for _, tx := range l.News().Txs {
		named[tx.Memo] = tx
	}
	if last := named["LAST"].In; len(last) != 1 || *last[0].Tx != named["FIRST"].ID {
		t.Errorf("LAST does not spend the change of FIRST: %v", last)
	}
}

var (
	purseSeeds     = flag.Uint64("purse.seeds", 12, "number of seeds of TestHonestPaymentsNeverMissTheirCoin; a quarter with -short")
	firstPurseSeed = flag.Uint64("purse.first", 1, "first seed of TestHonestPaymentsNeverMissTheirCoin")
)

// A user of the page cuts, heals, stops nodes and spends coins twice. Whichever rival wins, its change belongs to the
// payer, so a payment through the payer's own node always has a coin. So has a probe, even after a long cut.
func TestHonestPaymentsNeverMissTheirCoin(t *testing.T) {
	seeds := *purseSeeds
	if testing.Short() {
		seeds = max(1, seeds/4)
	}
	for i := range seeds {
		seed := *firstPurseSeed + i
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			text := fmt.Sprintf("nodes 4\npower %d 3 3 %d\npurses %d\nblocks every 5s\nuntil 12h\n", r.IntN(9), r.IntN(9), 1+r.IntN(8))
			u := &purseUser{t: t, r: r, live: open(t, text, seed), script: text}
			for range 60 {
				u.act()
				u.live.pass(t, u.live.Now()+int64(r.IntN(3)*r.IntN(10_000)))
			}
			u.cutAllFor(time.Duration(r.IntN(7)) * time.Minute)
			u.live.pass(t, u.live.Now()+5*time.Minute.Milliseconds())
			for _, line := range u.cutAllFor(10 * time.Second) {
				if line.Probe && line.Why != "" {
					t.Fatalf("%s refuses a probe: %s, after\n%s", line.Via, line.Why, u.script)
				}
			}
		})
	}
}

// purseUser acts at random on a simulation of four nodes.
type purseUser struct {
	t      *testing.T
	r      *rand.Rand
	live   *Live
	script string // the scenario, with the events so far
	paid   int    // number of honest payments
}

func (u *purseUser) act() {
	order := u.r.Perm(4)
	name := func(i int) string { return u.live.p.s.Nodes[i].Name }
	payer := name(u.r.IntN(2)) // two payers use up their coins sooner than four
	switch u.r.IntN(10) {
	case 0, 1:
		_ = u.do("cut %s | %s %s %s", name(order[0]), name(order[1]), name(order[2]), name(order[3]))
	case 2:
		_ = u.do("cut %s %s | %s %s", name(order[0]), name(order[1]), name(order[2]), name(order[3]))
	case 3, 4:
		_ = u.do("heal")
	case 5:
		_ = u.do("stop %s", name(order[0]))
		_ = u.do("start %s", name(order[0]))
	default:
		u.payHonestly(payer, name(2), 1+u.r.IntN(5))
		if u.r.IntN(2) == 0 { // the node refuses it if it knows the first payment, or not its coin
			_ = u.do("%s pays %s 1 with the coin of P%d via %s", payer, name(3), u.paid, name(order[0]))
		}
	}
}

// payHonestly makes a payment that must not miss its coin. A purse's only coin is shared with the probes, and can be
// unavailable until those that a reorg has undone are confirmed again. The payment must then succeed after a heal.
func (u *purseUser) payHonestly(from, to string, amount int) {
	pay := func() error {
		u.paid++ // a refused payment keeps its name
		return u.do("%s pays %s %d as P%d", from, to, amount, u.paid)
	}
	err := pay()
	if chain.KindOf(err) != chain.MissingCoin {
		return
	}
	if u.live.p.s.Purses == 1 {
		_ = u.do("heal")
		u.live.pass(u.t, u.live.Now()+2*time.Minute.Milliseconds())
		err = pay()
	}
	if err != nil {
		u.t.Fatalf("%v, after\n%s", err, u.script)
	}
}

// cutAllFor separates all nodes for the given time, and returns what the lab has recorded meanwhile.
func (u *purseUser) cutAllFor(d time.Duration) []history.Entry {
	before := len(u.live.p.rec.labLines)
	_ = u.do("cut node1 | node2 | node3 | node4")
	u.live.pass(u.t, u.live.Now()+d.Milliseconds())
	_ = u.do("heal")
	return u.live.p.rec.labLines[before:]
}

// do applies an event, and returns the error of a refused payment.
func (u *purseUser) do(format string, args ...any) error {
	event := fmt.Sprintf(format, args...)
	u.script += fmt.Sprintf("at %dms %s\n", u.live.Now(), event)
	err := u.live.Do(event)
	if err != nil && !strings.Contains(event, " pays ") {
		u.t.Fatalf("%s: %v", event, err)
	}
	return err
}

func TestReportNamesEventsThatDidNothing(t *testing.T) {
	for events, want := range map[string]string{
		"at 5s stop ann\nevery 1s from 6s until 8s ann pays ben 1": "ann pays ben 1 (line 4) did nothing 3 times, " +
			"first at 6s: the node is not running",
		"purses 1\nat 5s ann pays ben 2000":                           "did nothing at 5s: the payer has no coin",
		"at 30s ann pays ben 1":                                       "the run ends at 30s",
		"at 5s cut ann\nat 9s heal\nat 12s heal":                      "heal (line 5) did nothing at 12s: there was nothing to heal",
		"at 5s resume ann":                                            "none of these nodes was paused",
		"at 5s power ann 7\nat 6s power ann 7":                        "at 6s: the node already had this share",
		"at 5s turn ann honest":                                       "already honest",
		"at 5s turn ann lying\nat 6s wipe ann\nat 9s turn ann honest": "already honest",
		"at 5s hashrate 50%\nat 6s hashrate 50%":                      "at 6s: the hash rate already had this value",

		"at 5s pause ann\nat 9s resume ann\nat 10s turn ann lying\nat 15s turn ann honest\nat 16s slow by 1s\nat 17s heal": "",
	} {
		got := playReport(t, "nodes ann ben\nuntil 30s\n"+events).Idle
		if want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.Contains(got[0].String(), want)) {
			t.Errorf("%s\nidle events: %v, want %q", events, got, want)
		}
	}
}

func TestReportCountsEveryPlannedPayment(t *testing.T) {
	r := playReport(t, `nodes ann ben cat
until 90s
at 1s cut ann | ben cat
at 2s ann pays ben 5 as A
at 2s ann pays cat 5 with the coin of A via cat
at 3s ann pays ann 5 with the coin of A
at 20s heal
at 95s ann pays ben 1`)
	got, want := r.Payments.String(), "4 planned, 1 refused, 1 in blocks, 1 accepted but in no block at the end, 1 not made"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRepeatedTransactionCountsAsOnePayment(t *testing.T) {
	r := playReport(t,
		"nodes ann ben\nuntil 60s\nat 1s ann pays ben 1 as A\nevery 1ms from 1s until 1003ms ann pays ben 2 fee 0.01 with the coin of A")
	if want := (judge.Payments{Planned: 5, Refused: 3, InBlock: 1, InNoBlock: 1}); r.Payments != want || len(r.Idle) != 1 {
		t.Errorf("payments: %v, want %v; idle events: %v", r.Payments, want, r.Idle)
	}
}

func TestDoubleSpenderWaitsForSellersDepth(t *testing.T) {
	const attack = `nodes ann ben eve
power 10 10 80
difficulty fixed
until 5m
at 0s turn eve double-spending %s
at 5s eve pays ben 5 as GOODS via ben
at 5s eve pays eve 5 with the coin of GOODS
expect something 2 deep is undone
expect nothing 5 deep is undone`
	for seller, want := range map[string]judge.Verdict{"2 deep": judge.Pass, "": judge.Fail} {
		if r := playReport(t, fmt.Sprintf(attack, seller)); r.Verdict != want {
			t.Errorf("double-spending %s: %v", seller, r.Checks)
		}
	}
}
