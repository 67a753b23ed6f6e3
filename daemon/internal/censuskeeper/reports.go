package censuskeeper

import (
	"context"
	"slices"

	"cairn/converge/census"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
)

// The purposes for which a node signs.
const (
	tipTag  = "cairn/tip"
	cardTag = "cairn/card"
)

// encode encodes reports, and signs the one on this node.
func (k *Keeper) encode(list ...census.Report) (raw []byte, err error) {
	net, now := k.cfg.Network(), k.now()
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

func (k *Keeper) isForged(r census.Report) bool {
	by, net := r.Claim.Peer, k.cfg.Network()
	if !net.Verify(by, tipTag, r.Claim.Append(nil), r.ClaimSig) {
		return true
	}
	return r.Card.Counter != 0 && !net.Verify(by, cardTag, r.Card.Append(nil), r.CardSig)
}

func (k *Keeper) publish(list []census.Report) {
	for _, r := range list {
		if raw, err := k.encode(r); err == nil {
			_ = k.cfg.Network().PublishReport(raw) // fails only while the node is stopping
		}
	}
}

// publishResult runs f in the event loop, publishes its reports, and returns whether there were any.
func (k *Keeper) publishResult(f func(eventloop.View) []census.Report) bool {
	var list []census.Report
	if k.cfg.Loop.Look(func(v eventloop.View) { list = f(v) }) != nil {
		return false
	}
	k.publish(list)
	return len(list) > 0
}

// Introduce publishes the node's first card, unless Tick has already done that.
func (k *Keeper) Introduce() { k.restate() }

// HandOver returns the encoded answer to a peer's request.
func (k *Keeper) HandOver(ctx context.Context) ([]byte, error) {
	var list []census.Report
	if err := k.cfg.Loop.LookContext(ctx, func(v eventloop.View) { list = k.In(v).Handover(v.Now()) }); err != nil {
		return nil, err
	}
	return k.encode(list...)
}

// PrepareGoodbye sends a last claim, so that the farewell is newer than all hellos and reports.
func (k *Keeper) PrepareGoodbye() {
	var last node.TipClaim
	if k.cfg.Loop.Look(func(v eventloop.View) { last = v.ClaimTip(v.Now()) }) == nil {
		_ = k.cfg.Network().SendTip(last, false) // without it, some nodes may treat us as vanished
	}
}

// verify returns those reports of a delivery that are news and correctly signed. valid is false if one was forged.
func (k *Keeper) verify(ctx context.Context, from node.Peer, d census.Delivery) (news census.Delivery, valid bool) {
	if !k.cfg.AwaitNetwork() || k.cfg.Loop.LookContext(ctx, func(v eventloop.View) { news = k.In(v).Screen(v.Now(), d) }) != nil {
		return census.Delivery{}, true
	}
	screened := len(news.Reports)
	k.cfg.Network().Charge(from, 2*screened) // a peer over its budget is throttled elsewhere, and a handover is bounded
	news.Reports = slices.DeleteFunc(news.Reports, k.isForged)
	return news, len(news.Reports) == screened
}

// accept adds verified reports to the census, and returns those to relay.
func (k *Keeper) accept(ctx context.Context, d census.Delivery) (relay []census.Report) {
	if k.cfg.Loop.LookContext(ctx, func(v eventloop.View) { relay = k.In(v).Accept(v.Now(), d) }) == nil {
		chansync.Signal(k.cfg.Changed)
	}
	return relay
}

// FetchReports sends a request, and its repetitions if it fails. r may be nil.
func (k *Keeper) FetchReports(r *census.Request) {
	for r != nil {
		r = k.fetchOnce(r)
	}
}

// FetchReportsForHeaders must be called before the node accepts an answer with headers; see
// census.Machine.HeadersArrived. If it fails, it returns a request for FetchReports.
func (k *Keeper) FetchReportsForHeaders(p node.Peer) (retry *census.Request) {
	var r *census.Request
	if k.cfg.Loop.Look(func(v eventloop.View) { r = k.In(v).HeadersArrived(v.Now(), p) }) != nil || r == nil {
		return nil
	}
	return k.fetchOnce(r)
}

// fetchOnce sends a request, and returns its repetition if one is needed.
func (k *Keeper) fetchOnce(r *census.Request) (retry *census.Request) {
	if !k.sleep(r.After) || !k.cfg.AwaitNetwork() {
		return nil
	}
	if raw, err := k.cfg.Network().FetchReports(k.life, r.Peer); err == nil {
		k.receiveHandover(r, raw)
		return nil
	}
	if k.cfg.Loop.Look(func(v eventloop.View) { retry = k.In(v).Retry(r) }) != nil {
		return nil
	}
	return retry
}

func (k *Keeper) receiveHandover(r *census.Request, raw []byte) {
	list, err := census.DecodeReports(raw, k.now())
	if err != nil {
		k.cfg.Blame(r.Peer, err)
		return
	}
	// a forgery is not the peer's fault, because it has not verified the claims that their authors sent to it
	news, _ := k.verify(k.life, r.Peer, census.Delivery{Reports: list, Answers: r})
	k.publish(k.accept(k.life, news))
}

// GossipReport processes a report from gossip. The node relays it only if it is news.
func (k *Keeper) GossipReport(ctx context.Context, from node.Peer, raw []byte) node.Disposition {
	list, err := census.DecodeReports(raw, k.now())
	if err != nil || len(list) != 1 {
		return node.Reject
	}
	switch news, valid := k.verify(ctx, from, census.Delivery{Reports: list}); {
	case !valid:
		return node.Reject
	case len(news.Reports) == 0:
		return node.Ignore
	case len(k.accept(ctx, news)) == 0:
		return node.Ignore
	}
	return node.Accept
}
