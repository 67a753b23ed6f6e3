package daemon

import (
	"errors"

	"golang.org/x/time/rate"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/miner"
)

// The gate decides whether the node may make a block. Every source of blocks asks checkMayMine or checkMayMineForPayee.
// Both may wait for the network and the disk, so they must not run in the event loop.

// A pauseRule is one reason against a block.
type pauseRule struct {
	code     stall.PauseCode
	stopsAll bool // whether it also stops blocks for an address that the caller gives

	// check returns an error while the reason holds. payee is the error of Daemon.payee.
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

// checkMayMine returns a *pauseError if the node may not make a block for an address that the caller gives.
func (d *Daemon) checkMayMine() error {
	for _, rule := range pauseRules() {
		if !rule.stopsAll {
			continue
		}
		if cause := rule.check(d, nil); cause != nil {
			return rule.errorFor(cause)
		}
	}
	return nil
}

// checkMayMineForPayee is like checkMayMine for a block that pays the node's payee. It returns the payee's address, or
// nil if there is none, also with an error.
func (d *Daemon) checkMayMineForPayee() (*chain.Address, error) {
	pay, noPayee := d.payee()
	for _, rule := range pauseRules() {
		if cause := rule.check(d, noPayee); cause != nil {
			return pay, rule.errorFor(cause)
		}
	}
	return pay, nil
}

func (r pauseRule) errorFor(cause error) error {
	e := &pauseError{pause: stall.Pause{Code: r.code, All: r.stopsAll}, cause: cause}
	if _, isPlanned := errors.AsType[miner.Pause](cause); !isPlanned {
		e.pause.Cause = cause.Error()
	}
	return e
}

// pauseError is the gate's refusal of a block.
type pauseError struct {
	pause stall.Pause
	cause error
}

func (e *pauseError) Error() string {
	if e.pause.Cause != "" {
		return e.pause.Cause
	}
	return e.pause.Advice()
}

func (e *pauseError) Unwrap() error { return e.cause }

// IsPause lets the Stratum server recognise a pause.
func (*pauseError) IsPause() {}

// pauseOf returns the pause in an error of the gate, or nil if there is none.
func pauseOf(err error) *stall.Pause {
	if e, ok := errors.AsType[*pauseError](err); ok {
		return &e.pause
	}
	return nil
}

// pauseWatch is the state of watchPause.
type pauseWatch struct {
	wasPaused bool
	logLimit  rate.Sometimes
}

// watchPause makes the miners drop or fetch their templates when a pause of all mining begins or ends. While the node
// lacks its class, it reminds the user in the log.
func (d *Daemon) watchPause(w *pauseWatch) {
	pause := pauseOf(d.checkMayMine())
	if isPaused := pause != nil; isPaused != w.wasPaused {
		w.wasPaused = isPaused
		d.renewWork()
	}
	if pause.Is(stall.PauseNoClass) && d.miner.Status().On {
		w.logLimit.Do(func() { d.log.Info("mining is " + pause.String()) })
	}
}
