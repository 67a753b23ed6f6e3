package node

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/node/timeouts"
)

// acceptClaim records a tip claim that has arrived from a peer, and requests what the node lacks of the claimed branch.
// If it lacks nothing, acceptClaim returns the entry of the claimed tip, and otherwise nil.
func (f *fetcher) acceptClaim(now chain.Time, from Peer, t *TipClaim, out *Outcome) (complete *entry, err error) {
	p := f.findOrAddPeer(t.Peer, false)
	if p == nil {
		out.Disposition, out.Why = Ignore, ErrFull
		return nil, nil
	}
	if t.Counter <= p.claim.Counter {
		out.Disposition, out.Why = Ignore, ErrKnown
		return nil, nil
	}
	f.recordClaim(now, p, t)
	e, err := f.tree.get(p.tip)
	switch {
	case err != nil:
		return nil, err
	case e == nil && f.branches.isBranchWorthFetching(t.Work):
		return nil, f.askHeaders(now, from, f.locatorStart(from), p.tip, out)
	case e != nil && !e.hasAllBodies():
		return nil, f.requestBodyFromFollower(now, p, e, out)
	}
	return e, nil
}

// recordClaim stores a peer's new claim.
func (f *fetcher) recordClaim(now chain.Time, p *peer, t *TipClaim) {
	tip := f.branches.tipEntry()
	p.claim, p.tip = *t, headerID(&t.Header, tip)
	p.seen, f.claimsDue = now, 0
	p.delay.estimate(now, t.Counter, p.connected)
	p.delay.latest = max(p.delay.latest, t.Delay)
	if p.claimsMoreWork(tip) {
		f.recheckPeers()
	}
}

// claimsMoreWork reports whether the peer is connected, and claims more work than our tip has. p may be nil.
func (p *peer) claimsMoreWork(tip *entry) bool {
	return p != nil && p.connected && p.claim.Work.Cmp(tip.State.Work) > 0
}

// claimedTip returns the id of the tip that a peer claims. If the peer has no current claim, the result is zero.
func (f *fetcher) claimedTip(name Peer) chain.Hash {
	if p := f.peers[name]; p != nil && p.seen != 0 {
		return p.tip
	}
	return chain.Hash{}
}

// branchOf returns the id of the tip that a peer has claimed last, and the header at which the node stopped reading its
// last answer. Both are zero if there is none.
func (f *fetcher) branchOf(name Peer) (tip chain.Hash, refused *chain.Header) {
	if p := f.peers[name]; p != nil {
		return p.tip, p.refusedHeader
	}
	return chain.Hash{}, nil
}

func (f *fetcher) claims() []Claim {
	peers := make([]*peer, 0, len(f.peers))
	for _, p := range f.peers {
		if p.seen != 0 {
			peers = append(peers, p)
		}
	}
	slices.SortFunc(peers, func(a, b *peer) int {
		switch {
		case a.connected == b.connected:
			return cmp.Compare(a.name, b.name)
		case a.connected:
			return -1
		}
		return 1
	})
	list := slices.Grow([]Claim(nil), len(peers))
	for _, p := range peers {
		made := p.seen - p.delay.latest
		list = append(list, Claim{TipClaim: p.claim, ID: p.tip, Seen: p.seen, Made: made, Direct: p.connected, Ahead: p.clockOffset})
	}
	return list
}

func (f *fetcher) expireTipClaims(now chain.Time) {
	for name, p := range f.peers {
		if p.seen != 0 && now-p.seen > timeouts.ClaimLife && !(f.suspended && p.connected) {
			p.seen = 0
		}
		if p.seen == 0 && !p.connected {
			delete(f.peers, name)
		}
	}
}
