package daemon

import (
	"cmp"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/node"
	"cairn/node/timeouts"
)

// progressWatch measures for how long the tip has not changed, the node has been downloading, and each other node has
// lacked a block of our chain. The zero value is ready to use.
type progressWatch struct {
	tip       chain.State
	tipSince  chain.Time
	tipFound  chain.Time   // like tipSince, but the timestamp of a mined tip from before the start
	arrivals  []chain.Time // when the last blocks were first observed, oldest first
	syncSince chain.Time   // 0 if the node is not downloading a branch with more work
	lagging   map[node.Peer]laggard

	chosenMissingSince chain.Time // 0 if the node has the headers of all blocks that the validators have chosen

	settings      settings
	settingsSince chain.Time
	observed      chain.Time // time of the last call of observeSettings
}

// settings are the switches of a running node that take some time to have their effect.
type settings struct {
	networkOff, mining bool
	limit              uint64
}

// settleTime is the time in milliseconds that a node may take to connect to its peers, and to measure a hash rate.
const settleTime = 10_000

// observeSettings reports whether the node has just started, its settings have just changed, or it has just been
// suspended, so that its peers seem silent, and its miner slow. It must be called about once a second.
func (w *progressWatch) observeSettings(now chain.Time, s settings) (settling bool) {
	wasSuspended := now-w.observed >= settleTime
	w.observed = now
	if w.settingsSince == 0 || s != w.settings || wasSuspended {
		w.settings, w.settingsSince = s, now
	}
	return now-w.settingsSince < settleTime
}

// A laggard is a node whose last claim lacks a block of our chain.
type laggard struct {
	lacks    chain.State // our tip when the node was first seen without it
	since    chain.Time
	heard    chain.Time // when it made its last claim
	work     chain.Work // work of its last claim
	advanced chain.Time // when it last claimed a block of our chain with more work; 0 if it has not
}

// progressSource is the part of a node.Node that a progressWatch reads.
type progressSource interface {
	Best() chain.State
	Progress() (p node.Progress, syncing bool)
	Claims() []node.Claim
	Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool)
}

// observe must be called about once a second, and before the watch is read.
func (w *progressWatch) observe(now chain.Time, n progressSource) {
	w.observeTip(now, n.Best())
	if _, syncing := n.Progress(); !syncing {
		w.syncSince = 0
	} else if w.syncSince == 0 {
		w.syncSince = now
	}
	lagging := map[node.Peer]laggard{}
	for _, claim := range n.Claims() {
		if l, lags := w.observeClaim(now, n, &claim); lags {
			lagging[claim.Peer] = l
		}
	}
	w.lagging = lagging
}

// observeChosen returns for how long a block that the validators have chosen has been missing. It must be called about
// once a second.
func (w *progressWatch) observeChosen(now chain.Time, isMissing bool) chain.Time {
	if !isMissing {
		w.chosenMissingSince = 0
		return 0
	}
	w.chosenMissingSince = cmp.Or(w.chosenMissingSince, now)
	return now - w.chosenMissingSince
}

func (w *progressWatch) observeTip(now chain.Time, tip chain.State) {
	if tip.ID == w.tip.ID {
		return
	}
	if w.tipSince != 0 && tip.Height > w.tip.Height {
		for range min(tip.Height-w.tip.Height, stall.MaxPassed) {
			w.arrivals = append(w.arrivals, now)
		}
		w.arrivals = w.arrivals[max(len(w.arrivals)-stall.MaxPassed, 0):]
	}
	w.tipFound = now
	if w.tipSince == 0 && tip.Height > 0 { // the genesis block may be years older than its network
		w.tipFound = min(now, chain.Time(tip.Time)*1000)
	}
	w.tip, w.tipSince = tip, now
}

func (w *progressWatch) observeClaim(now chain.Time, n progressSource, claim *node.Claim) (l laggard, lags bool) {
	theirs := chain.State{ID: claim.ID, Height: claim.Height, Work: claim.Work, Bits: claim.Header.Bits}
	contains := func(tip, block chain.State) bool {
		id, _ := n.Ancestor(tip.ID, block.Height)
		return id == block.ID
	}
	l, lagged := w.lagging[claim.Peer]
	wasCutOff := claim.Made-l.heard > timeouts.Claim*3/2 // a claim is missing, so blocks could not pass either
	switch {
	case now-claim.Made >= timeouts.ClaimFresh: // a silent node starts afresh when it returns
		return l, false
	case contains(theirs, w.tip):
		return l, false
	case !w.tip.Beats(theirs) && !theirs.Beats(w.tip): // in a tie, both nodes are right to stay
		return l, false
	case !lagged, wasCutOff, contains(theirs, l.lacks), !contains(w.tip, l.lacks):
		return laggard{lacks: w.tip, since: now, heard: claim.Made, work: theirs.Work}, true
	case theirs.Work.Cmp(l.work) > 0 && contains(w.tip, theirs):
		l.advanced = now
	}
	l.heard, l.work = claim.Made, theirs.Work
	return l, true
}

// lagOf returns for how long a node had lacked a block when it made its last claim, and whether it is catching up.
// Measuring up to the claim, and not up to now, keeps a late claim from making its author look stuck.
func (w *progressWatch) lagOf(now chain.Time, claim *node.Claim) (lag chain.Time, gaining bool) {
	l, lags := w.lagging[claim.Peer]
	if !lags {
		return 0, false
	}
	return max(claim.Made-l.since, 0), l.advanced != 0 && now-l.advanced < timeouts.ClaimFresh
}

// blocksSince returns the number of blocks that have arrived since a time, up to stall.MaxPassed.
func (w *progressWatch) blocksSince(t chain.Time) (blocks int) {
	for _, at := range w.arrivals {
		if at > t {
			blocks++
		}
	}
	return blocks
}
