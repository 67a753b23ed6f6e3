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
	case d.networkDisabled.Load(): // see census.Network.Off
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
	if s, ok := k.loop.player.(node.Speaker); ok {
		return s.OurTip(now)
	}
	return k.loop.node.OurTip(now)
}

// encode encodes reports, and signs the one on this node.
func (k *censusKeeper) encode(list ...census.Report) (raw []byte, err error) {
	net, now := k.host.Network(), k.host.now()
	for _, r := range list {
		if r.Claim.Peer == net.ID() {
			if r.ClaimSig, err = net.Sign(tipTag, r.Claim.Append(nil)); err != nil {
				return nil, err
			}
			if r.CardSig, err = net.Sign(cardTag, r.Card.Append(nil)); err != nil {
				return nil, err
			}
		}
		raw = r.Append(raw, now)
	}
	return raw, nil
}

func (k *censusKeeper) isForged(r census.Report) bool {
	by, net := r.Claim.Peer, k.host.Network()
	if !net.Verify(by, tipTag, r.Claim.Append(nil), r.ClaimSig) {
		return true
	}
	return r.Card.Counter != 0 && !net.Verify(by, cardTag, r.Card.Append(nil), r.CardSig)
}

func (k *censusKeeper) publish(list []census.Report) {
	for _, r := range list {
		if raw, err := k.encode(r); err == nil {
			_ = k.host.Network().PublishReport(raw) // fails only while the node is stopping
		}
	}
}

// publishResult runs f in the event loop, publishes its reports, and returns whether there were any.
func (k *censusKeeper) publishResult(f func(now chain.Time) []census.Report) bool {
	var list []census.Report
	if k.call(k.life, func(now chain.Time) { list = f(now) }) != nil {
		return false
	}
	k.publish(list)
	return len(list) > 0
}

// handOver returns the encoded answer to a peer's request.
func (k *censusKeeper) handOver(ctx context.Context) ([]byte, error) {
	var list []census.Report
	if err := k.call(ctx, func(now chain.Time) { list = k.all.Handover(now) }); err != nil {
		return nil, err
	}
	return k.encode(list...)
}

// prepareGoodbye sends a last claim, so that the farewell is newer than all hellos and reports.
func (k *censusKeeper) prepareGoodbye() {
	var last node.TipClaim
	if k.call(k.life, func(now chain.Time) { last = k.ourTip(now) }) == nil {
		_ = k.host.Network().SendTip(last, false) // without it, some nodes may treat us as vanished
	}
}

// verify returns those reports of a delivery that are news and correctly signed. valid is false if one was forged.
func (k *censusKeeper) verify(ctx context.Context, from node.Peer, d census.Delivery) (news census.Delivery, valid bool) {
	if !k.host.waitForNetwork() || k.call(ctx, func(now chain.Time) { news = k.all.Screen(now, d) }) != nil {
		return census.Delivery{}, true
	}
	screened := len(news.Reports)
	k.host.Network().Charge(from, 2*screened) // a peer over its budget is throttled elsewhere, and a handover is bounded
	news.Reports = slices.DeleteFunc(news.Reports, k.isForged)
	return news, len(news.Reports) == screened
}

// accept adds verified reports to the census, and returns those to relay.
func (k *censusKeeper) accept(ctx context.Context, d census.Delivery) (relay []census.Report) {
	if k.call(ctx, func(now chain.Time) { relay = k.all.Accept(now, d) }) == nil {
		signal(k.changed)
	}
	return relay
}

// fetchReports sends a request, and its repetitions if it fails.
func (k *censusKeeper) fetchReports(r *census.Request) {
	for r != nil && k.sleep(r.After) && k.host.waitForNetwork() {
		if raw, err := k.host.Network().FetchReports(k.life, r.Peer); err == nil {
			k.receiveHandover(r, raw)
			return
		}
		if k.call(k.life, func(chain.Time) { r = k.all.Retry(r) }) != nil {
			return
		}
	}
}

func (k *censusKeeper) receiveHandover(r *census.Request, raw []byte) {
	list, err := census.DecodeReports(raw, k.host.now())
	if err != nil {
		k.host.recordPeerViolation(r.Peer, err)
		return
	}
	// a forgery is not the peer's fault, because it has not verified the claims that their authors sent to it
	news, _ := k.verify(k.life, r.Peer, census.Delivery{Reports: list, Answers: r})
	k.publish(k.accept(k.life, news))
}

// Reports implements p2p.CensusHandler.
func (d *Daemon) Reports(ctx context.Context) ([]byte, error) {
	if !d.waitForNetwork() {
		return nil, ErrStopped
	}
	return d.census.handOver(ctx)
}

// GossipReport implements p2p.CensusHandler. The node relays a report only if it is news.
func (d *Daemon) GossipReport(ctx context.Context, from node.Peer, raw []byte) node.Verdict {
	list, err := census.DecodeReports(raw, d.now())
	if err != nil || len(list) != 1 {
		return node.Reject
	}
	switch news, valid := d.census.verify(ctx, from, census.Delivery{Reports: list}); {
	case !valid:
		return node.Reject
	case len(news.Reports) == 0:
		return node.Ignore
	case len(d.census.accept(ctx, news)) == 0:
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
