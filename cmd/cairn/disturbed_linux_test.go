package main

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

var disturbAll = flag.Bool("disturb-all", false, "disturb every command at every step, and also with an old cache, and with none")

// Something happens before each request of a command in turn, and during its question. The check has no model of the
// wallet: it compares the result with those of undisturbed runs before and after the event. One event is no reason for
// a warning, so standard error must be the same too.
func TestDisturbedCommandsTellTheTruth(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, c := range checkedCommands {
		ages := []cacheAge{currentCache}
		if *disturbAll && c.kind != readsNode {
			ages = append(ages, oldCache, noCache)
		}
		for _, age := range ages {
			t.Run(fmt.Sprint(c.name, ", ", age), func(t *testing.T) {
				d := newDisturber(t, c, age)
				for i, e := range d.events() {
					d.checkEvent(e, i)
				}
				d.checkFailures()
				d.checkSteadyBlocks()
				t.Logf("%d trials", d.trials)
			})
		}
	}
}

// A disturber checks one command.
type disturber struct {
	*world
	command checkedCommand
	age     cacheAge
	before  twin
	trials  int
}

// A twin is an undisturbed run of the command in some state.
type twin struct {
	*run
	outcome string
	wallet  string       // the result of showWallet before the run
	mempool []chain.Hash // before the run
}

func newDisturber(t *testing.T, c checkedCommand, age cacheAge) *disturber {
	w := newWorld(t)
	testfile.Write(t, "early.proof", cmdtest.Run(t, "proof", w.early.ID().String()).Out)
	d := &disturber{world: w, command: w.bind(c), age: age}
	d.before = d.twinAfter(func() {})
	if d.before.Code != c.code || len(d.before.steps) == 0 {
		t.Fatalf("without any event: %+v after %d steps", d.before.Result, len(d.before.steps))
	}
	return d
}

func (d *disturber) twinAfter(happen func()) twin {
	d.reset(d.age)
	happen()
	t := twin{wallet: d.showWallet(), mempool: ask[[]chain.Hash](d.world, "getrawmempool")}
	d.reset(d.age)
	happen()
	t.run = d.run(d.command, undisturbed)
	t.outcome = d.command.outcome(t.Result)
	return t
}

// showWallet returns the balance and the history, or "" if the command leaves the wallet alone.
func (d *disturber) showWallet() string {
	if d.command.kind == readsNode {
		return ""
	}
	var whole checkedCommand
	if d.command.name == "getwalletbalances" { // its cache is in memory
		return whole.outcome(d.run(d.command, undisturbed).Result)
	}
	return whole.outcome(cmdtest.Run(d.T, "wallet", "balance", "--json")) +
		whole.outcome(cmdtest.Run(d.T, "wallet", "history", "--limit", "0", "--json"))
}

// A trial is a run that was disturbed at one step.
type trial struct {
	*run
	title string
	at    step
}

// try runs the command from the start. It calls disturb before the given step, and treats later ones as rest says.
func (d *disturber) try(name string, index int, disturb func(*run) delivery, rest delivery) trial {
	d.trials++
	d.reset(d.age)
	r := d.run(d.command, func(r *run) delivery {
		switch current := len(r.steps) - 1; {
		case current < index:
			return delivered
		case current == index:
			return disturb(r)
		}
		return rest
	})
	if len(r.steps) <= index {
		d.Fatalf("%s: the command has ended before step %d: %+v", name, index, r.Result)
	}
	t := trial{r, fmt.Sprintf("%s at step %d (%s)", name, index, r.steps[index].name), r.steps[index]}
	d.checkNoRepetition(t.title, r)
	return t
}

func (d *disturber) checkNoRepetition(title string, r *run) {
	counts := map[string]int{}
	for _, s := range r.steps {
		counts[s.name]++
	}
	if counts[theQuestion] > 1 || counts["sendrawtransaction"] > 1 {
		d.Errorf("%s: the question or the broadcast was repeated", title)
	}
}

// broadcast returns the payment that the command has tried to send, or nil.
func (r *run) broadcast() *chain.Tx {
	if i := slices.IndexFunc(r.steps, func(s step) bool { return s.payment != nil }); i >= 0 {
		return r.steps[i].payment
	}
	return nil
}

// checkEvent tries an event at each step. Its number selects the steps of a variant.
func (d *disturber) checkEvent(e event, number int) {
	after := d.twinAfter(e.happen)
	isSampled := (d.command.isVariant || e.isVariant) && !*disturbAll
	for index := range d.before.steps {
		if isSampled && (index+number)%4 != 0 {
			continue
		}
		t := d.try(e.name, index, func(*run) delivery { e.happen(); return delivered }, delivered)
		got := d.command.outcome(t.Result)
		if got != d.before.outcome && got != after.outcome && !d.isStopped(t, e) {
			d.Errorf("%s:\n   got %s\nbefore %s\n after %s", t.title, got, d.before.outcome, after.outcome)
		}
		if d.command.kind != pays || t.Code != cmdutil.ExitOK {
			d.checkNothingSent(t, after)
			continue
		}
		d.checkSent(t)
		// The exception: a copy of the wallet that pays after the last question to the node can be displaced.
		if !e.isByCopy || t.at.payment == nil {
			d.checkNothingDisplaced(t, after)
		}
	}
}

// isStopped reports whether an event has prevented the payment, and the command says so. It must not make another one,
// because the user has agreed to this one.
func (d *disturber) isStopped(t trial, e event) bool {
	if d.command.kind != pays || !slices.Contains(e.stops, strings.Fields(d.command.name)[0]) {
		return false
	}
	return t.Code == cmdutil.ExitFailure && strings.Contains(t.Err, "was not sent")
}

// checkNothingSent checks that the next commands are exact, and show no trace of the trial.
func (d *disturber) checkNothingSent(t trial, want twin) {
	if got := d.showWallet(); got != want.wallet {
		d.Errorf("%s: the next commands show\n     %s\nwant %s", t.title, got, want.wallet)
	}
}

// checkSent checks that the node and the history have the trial's payment, and that the next balance is exact.
func (d *disturber) checkSent(t trial) {
	tx := t.broadcast()
	if tx == nil || !slices.Contains(ask[[]chain.Hash](d.world, "getrawmempool"), tx.ID()) {
		d.Errorf("%s: the node lacks the payment: %+v", t.title, t.Result)
		return
	}
	got := cmdtest.Decode[rpc.Balance](d.T, cmdtest.Run(d.T, "wallet", "balance", "--json"))
	if want := d.unspentTotal(); got.Total != want {
		d.Errorf("%s: the next balance is %v, want %v", t.title, got.Total, want)
	}
	d.checkRecorded(t)
}

func (d *disturber) checkRecorded(t trial) {
	journal, err := d.openWallet().Journal()
	d.must(err)
	if _, found := journal.Find(t.broadcast().ID()); !found {
		d.Errorf("%s: the journal lacks the payment", t.title)
	}
}

// checkNothingDisplaced checks that no payment has left the mempool, except one that the result names.
func (d *disturber) checkNothingDisplaced(t trial, after twin) {
	kept := ask[[]chain.Hash](d.world, "getrawmempool")
	for _, id := range after.mempool {
		if !slices.Contains(kept, id) && !strings.Contains(t.Out, id.String()) {
			d.Errorf("%s: the command has displaced the payment %v", t.title, id)
		}
	}
}

// checkFailures loses each answer in turn. A command that pays also loses its node for good, and is interrupted.
func (d *disturber) checkFailures() {
	asked := slices.IndexFunc(d.before.steps, func(s step) bool { return s.name == theQuestion })
	for index := range d.before.steps {
		d.checkFailure(d.try("an answer is lost", index, func(*run) delivery { return answerLost }, delivered))
		if d.command.kind != pays || index < asked {
			continue
		}
		stopped := d.try("the node stops", index, func(*run) delivery { return requestLost }, requestLost)
		d.checkFailure(stopped)
		d.checkSaysNotSent(stopped, cmdutil.ExitFailure)
		if index > asked { // at the question, an interrupt ends the process
			interrupted := d.try("the user interrupts", index, func(r *run) delivery { r.interrupt(); return requestLost }, requestLost)
			d.checkFailure(interrupted)
			d.checkSaysNotSent(interrupted, cmdutil.ExitUnknown)
		}
	}
}

func (d *disturber) checkFailure(t trial) {
	switch got := d.command.outcome(t.Result); {
	case t.at.payment != nil:
		if t.Code != cmdutil.ExitUnknown || !strings.Contains(t.Err, "may or may not") {
			d.Errorf("%s: %+v, want an uncertain result", t.title, t.Result)
		}
		d.checkRecorded(t)
	case got == d.before.outcome && d.command.kind == pays:
		d.checkSent(t)
	case got == d.before.outcome, reportsFailure(t.Result):
		d.checkNothingSent(t, d.before)
	default:
		d.Errorf("%s:\n got %s\nwant %s", t.title, got, d.before.outcome)
	}
}

// reportsFailure also accepts the commands that succeed without their figures, and say so.
func reportsFailure(r cmdtest.Result) bool {
	if r.Code != cmdutil.ExitOK {
		return r.Err != ""
	}
	return strings.Contains(r.Out, `"total": null`) || strings.Contains(r.Err, "could not search")
}

func (d *disturber) checkSaysNotSent(t trial, code int) {
	if t.at.payment == nil && (t.Code != code || !strings.Contains(t.Err, "was not sent")) {
		d.Errorf("%s: %+v, want exit code %d, and that it was not sent", t.title, t.Result, code)
	}
}

// maxSteps is far more than any command needs.
const maxSteps = 90

// checkSteadyBlocks puts a block with a reward, and a payment between strangers, before every step.
func (d *disturber) checkSteadyBlocks() {
	const title, strangerKey = "a block before every step", 5
	d.trials++
	d.reset(d.age)
	var payments []*chain.Tx
	coin := chaintest.Funds(d.p, strangerKey)
	advance := func(i int) {
		if i == len(payments) {
			payments = append(payments, chaintest.Pay(d.p, coin, chaintest.Key(strangerKey), usualFee))
			coin = chaintest.Outs(payments[i], 0)[0]
		}
		d.mine(payments[max(0, i-1):i]...)
		d.submit(payments[i])
	}
	r := d.run(d.command, func(r *run) delivery {
		if len(r.steps) > maxSteps {
			d.Fatalf("%s: the command does not end", title)
		}
		advance(len(r.steps) - 1)
		return delivered
	})
	d.checkNoRepetition(title, r)
	got := d.command.outcome(r.Result)
	for blocks := range len(r.steps) + 1 {
		d.reset(d.age)
		for i := range blocks {
			advance(i)
		}
		if got == d.command.outcome(d.run(d.command, undisturbed).Result) {
			return
		}
	}
	d.Errorf("%s: no height has the result %s", title, got)
}
