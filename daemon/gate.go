package daemon

import (
	"errors"

	"golang.org/x/time/rate"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/daemon/internal/chansync"
	"cairn/miner/pause"
)

// The gate decides whether the node may make a block, and whom the block pays. Every template comes from its answer,
// and submit asks it again for every own block. It may wait for the network and the disk, so it must not be asked in
// the event loop.

// A pauseRule is one reason against a block.
type pauseRule struct {
	code     stall.PauseCode
	stopsAll bool // whether it also stops blocks for an address that the caller gives

	// check returns an error while the reason holds. payee is the error of runConfig.currentPayee.
	check func(d *Daemon, payee error) error
}

// pauseRules returns all reasons. The first one that holds is reported, so those with stopsAll come first.
func pauseRules() []pauseRule {
	return []pauseRule{
		{stall.PauseNoClass, true, func(d *Daemon, _ error) error { return d.checkHasClass() }},
		{stall.PauseDiskFull, true, func(d *Daemon, _ error) error { return d.diskFullError() }},
		{stall.PauseNoPayee, false, checkHasPayee},
		{stall.PausePayeeGone, false, func(_ *Daemon, payee error) error { return payee }},
	}
}

func checkHasPayee(_ *Daemon, payee error) error {
	if errors.Is(payee, ErrNoPayee) {
		return payee
	}
	return nil
}

// gateAnswer says whether the node may make a block now.
type gateAnswer struct {
	pay   *chain.Address // the payee's address; nil if there is none, which is a pause
	pause *stall.Pause   // nil if the node may make the block
	cause error          // set together with pause
}

// askGate answers for a block that pays the node's payee.
func (d *Daemon) askGate() gateAnswer {
	pay, noPayee := d.cfg.currentPayee()
	a := d.firstPause(noPayee, func(pauseRule) bool { return true })
	a.pay = pay
	return a
}

// checkMayMine returns a *pause.Error if the node may not make a block, whatever address that pays.
func (d *Daemon) checkMayMine() error {
	return d.firstPause(nil, func(r pauseRule) bool { return r.stopsAll }).err()
}

// PayoutAddress returns the address that receives the block rewards, or a *pause.Error that says why there is none. It
// ignores the pauses of all mining, during which a Stratum miner may log in and wait. Such a miner needs no password,
// so the error's text omits the cause, which may name local files.
func (d *Daemon) PayoutAddress() (chain.Address, error) {
	pay, noPayee := d.cfg.currentPayee()
	if a := d.firstPause(noPayee, func(r pauseRule) bool { return !r.stopsAll }); a.pause != nil {
		return chain.Address{}, &pause.Error{Text: "mining is " + a.pause.String(), Cause: a.cause}
	}
	return *pay, nil
}

// firstPause returns the first of the selected rules whose reason holds, as an answer without a payee.
func (d *Daemon) firstPause(noPayee error, isSelected func(pauseRule) bool) gateAnswer {
	for _, rule := range pauseRules() {
		if !isSelected(rule) {
			continue
		}
		if cause := rule.check(d, noPayee); cause != nil {
			return gateAnswer{pause: rule.pauseFor(cause), cause: cause}
		}
	}
	return gateAnswer{}
}

func (r pauseRule) pauseFor(cause error) *stall.Pause {
	p := &stall.Pause{Code: r.code, All: r.stopsAll}
	if !errors.Is(cause, errNoClass) { // it would only repeat the text of its code
		p.Cause = cause.Error()
	}
	return p
}

// err returns a *pause.Error, or nil if the node may make the block.
func (a gateAnswer) err() error {
	if a.pause == nil {
		return nil
	}
	return &pause.Error{Text: a.pause.Advice(), Cause: a.cause}
}

// payee returns the address that the block pays, or a *pause.Error.
func (a gateAnswer) payee() (chain.Address, error) {
	if err := a.err(); err != nil {
		return chain.Address{}, err
	}
	return *a.pay, nil
}

// workTerms is the part of a gateAnswer on which the miners' work depends. It is comparable.
type workTerms struct {
	pay   chain.Address   // zero if there is no payee
	pause stall.PauseCode // empty if there is no pause
}

func (a gateAnswer) terms() (t workTerms) {
	if a.pay != nil {
		t.pay = *a.pay
	}
	if a.pause != nil {
		t.pause = a.pause.Code
	}
	return t
}

// recheckGate makes watchGate ask the gate now. It is called every second, and after events that may change the answer.
// It does not block.
func (d *Daemon) recheckGate() { chansync.Signal(d.mining.gateDue) }

// watchGate renews all work whenever the pause or the payee has changed, and logs the pauses of the built-in miner,
// until the node stops. last must be from before the first template.
func (d *Daemon) watchGate(last workTerms) {
	var logged stall.PauseCode // the pause whose beginning the log has, but not its end
	reminder := rate.Sometimes{Interval: lastPeerEvery}
	for chansync.Await(d.life, d.mining.gateDue, 0) {
		a := d.askGate()
		// A pause may have been interrupted since the last answer, for long enough to begin a search.
		if now := a.terms(); now != last || a.pause.StopsAll() {
			last = now
			d.renewWork()
		}
		switch {
		case a.pause == nil && logged == "":
		case !d.miner.Status().On:
			logged = ""
		case a.pause == nil:
			logged = ""
			d.log.Info("mining has resumed")
		case a.pause.Is(stall.PauseNoClass): // it is no fault, and may begin and end with every connection
			reminder.Do(func() {
				logged = a.pause.Code
				d.log.Info("mining is " + a.pause.String())
			})
		case a.pause.Code != logged:
			logged = a.pause.Code
			d.log.Warn("mining is "+a.pause.String(), "err", a.cause)
		}
	}
}
