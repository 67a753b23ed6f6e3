package daemon

import (
	"context"
	"slices"
	"time"

	"cairn/chain"
	"cairn/internal/census"
	"cairn/internal/timeouts"
	"cairn/netsync"
	"cairn/node"
)

// The purposes for which a node signs.
const (
	tipTag  = "cairn/tip"
	cardTag = "cairn/card"
)

// statedHashRate returns the hash rate that the node states to others, or nil if it cannot know it.
func (d *Daemon) statedHashRate() *uint64 {
	const warmUp = 3 * time.Second // an earlier measurement is too low
	s, asked := d.miner.Status(), chain.Time(d.workRequested.Load())
	switch {
	case d.neverStatesHashRate():
		return nil
	case d.networkDisabled.Load(): // see switchNetwork
		return nil
	case d.stratum.Load() != nil, asked != 0 && d.now()-asked < timeouts.Absence: // it serves other miners than its own
		return nil
	case s.On && (s.Current < 1 || s.Period < warmUp):
		return nil
	}
	return new(uint64(s.Current))
}

// neverStatesHashRate reports whether blocks can appear at any rate, whatever the node's miner does at present.
func (d *Daemon) neverStatesHashRate() bool { return d.p.OnDemand || d.isInLab() }

// ourTip returns a new claim about our tip. It runs in the event loop.
func (k *censusKeeper) ourTip(now chain.Time) node.TipClaim {
	if s, ok := k.d.loop.player.(node.Speaker); ok {
		return s.OurTip(now)
	}
	return k.d.loop.node.OurTip(now)
}

// encodeReports returns the report on this node and, if all is true, those on the others.
func (k *censusKeeper) encodeReports(ctx context.Context, all bool) (raw []byte, err error) {
	var own census.Report
	var others []census.Report
	err = k.call(ctx, func(now chain.Time) {
		own = census.Report{Made: now, Claim: k.ourTip(now), Card: k.all.Card()}
		if all {
			k.all.Update(now)
			others = k.all.Reports(now)
		}
	})
	if err == nil {
		own.ClaimSig, err = k.d.net.Sign(tipTag, own.Claim.Append(nil))
	}
	if err == nil {
		own.CardSig, err = k.d.net.Sign(cardTag, own.Card.Append(nil))
	}
	for _, r := range append(others, own) {
		raw = r.Append(raw, own.Made)
	}
	return raw, err
}

func (k *censusKeeper) publishCard() {
	if raw, err := k.encodeReports(k.d.life, false); err == nil {
		_ = k.d.net.PublishReport(raw) // fails only while the node is stopping
	}
}

// prepareGoodbye sends a last claim, so that the farewell is newer than all hellos and reports.
func (k *censusKeeper) prepareGoodbye() {
	var last node.TipClaim
	if k.call(k.d.life, func(now chain.Time) { last = k.ourTip(now) }) == nil {
		_ = k.d.net.SendTip(last, false) // without it, some nodes may treat us as vanished
	}
}

// merge adds those reports to the census that are news, and returns them. valid is false if a signature was wrong.
func (k *censusKeeper) merge(ctx context.Context, from node.Peer, list []census.Report, gossip bool) (news []census.Report, valid bool) {
	floods := func(now chain.Time) bool { return gossip && k.all.IsFlooding(now, list[0].Claim.Peer) }
	err := k.call(ctx, func(now chain.Time) {
		if floods(now) {
			list = nil
			return
		}
		k.all.Update(now)
		list = slices.DeleteFunc(list, func(r census.Report) bool { return !k.all.IsNews(now, &r) })
	})
	if err != nil || len(list) == 0 || !k.d.waitForNetwork() {
		return nil, true
	}
	k.d.net.Charge(from, 2*len(list)) // a peer over its budget is throttled elsewhere, and a handover is bounded
	signed := slices.DeleteFunc(slices.Clone(list), func(r census.Report) bool {
		by, net := r.Claim.Peer, k.d.net
		return !net.Verify(by, tipTag, r.Claim.Append(nil), r.ClaimSig) ||
			r.Card.Counter != 0 && !net.Verify(by, cardTag, r.Card.Append(nil), r.CardSig)
	})
	valid = len(signed) == len(list)
	_ = k.call(ctx, func(now chain.Time) {
		news = slices.DeleteFunc(signed, func(r census.Report) bool { return floods(now) || !k.all.Merge(now, r) })
	})
	signal(k.d.eventsPending)
	return news, valid
}

// fetchReports fetches the reports of a peer that has connected, and relays those that are news. It tries again for as
// long as the session lasts.
func (k *censusKeeper) fetchReports(p node.Peer, session int) {
	d := k.d
	for pause, done := 250*time.Millisecond, false; d.waitForNetwork(); pause = min(2*pause, time.Minute) {
		raw, err := d.net.FetchReports(d.life, p)
		list, malformed := census.DecodeReports(raw, d.now())
		if malformed != nil {
			d.recordPeerViolation(p, malformed)
			return
		}
		var news []census.Report
		if err == nil {
			news, _ = k.merge(d.life, p, list, false) // the peer has not verified the claims that their authors sent to it
		}
		_ = k.call(d.life, func(chain.Time) {
			current, _ := d.loop.sync.Session(p)
			if done = err == nil || current != session; done && current == session {
				k.all.Reported(p)
			}
		})
		for _, r := range news {
			_ = d.net.PublishReport(r.Append(nil, d.now())) // fails only while the node is stopping
		}
		if done || !d.sleep(pause) {
			return
		}
	}
}

// Reports implements p2p.CensusHandler.
func (d *Daemon) Reports(ctx context.Context) ([]byte, error) {
	if !d.waitForNetwork() {
		return nil, ErrStopped
	}
	return d.census.encodeReports(ctx, true)
}

// GossipReport implements p2p.CensusHandler. The node relays a report only if it is news.
func (d *Daemon) GossipReport(ctx context.Context, from node.Peer, raw []byte) node.Verdict {
	list, err := census.DecodeReports(raw, d.now())
	if err != nil || len(list) != 1 {
		return node.Reject
	}
	switch news, valid := d.census.merge(ctx, from, list, true); {
	case !valid:
		return node.Reject
	case len(news) == 0:
		return node.Ignore
	}
	return node.Accept
}

// SignedTip implements p2p.CensusHandler. It is like GossipTip, but keeps the signature, if there is one.
func (d *Daemon) SignedTip(ctx context.Context, from node.Peer, t node.TipClaim, sig []byte) node.Verdict {
	_, v := d.validateGossip(ctx, "tip", t.Header.ID(), from,
		func(m *netsync.Machine, now chain.Time, msg *netsync.Message) ([]netsync.Action, error) {
			if sig != nil {
				d.census.all.Attest(now, t, sig)
			}
			return m.GossipTip(now, msg, t)
		})
	return v
}

// Goodbye implements p2p.CensusHandler.
func (d *Daemon) Goodbye(farewell node.TipClaim, sig []byte) {
	_ = d.census.call(d.life, func(now chain.Time) { d.census.all.Goodbye(now, farewell, sig) })
}
