package node

import (
	"cmp"
	"slices"

	"cairn/chain"
)

const (
	claimLife  = 60_000 // time in milliseconds after which a claim expires
	headerWait = 10_000 // timeout in milliseconds of a request for headers
	bodyWait   = 70_000 // timeout in milliseconds of a request for a body
	maxBackoff = 60_000 // maximum delay in milliseconds between attempts, after repeated failures of a peer or of a request
	// initial interval in milliseconds between early retries, which request a body again because a peer announced the
	// block; doubles with each retry
	firstEarlyRetry = 125
	maxEarlyRetry   = 8_000   // maximum interval in milliseconds between early retries
	fullWait        = 5_000   // time in milliseconds before a body that was dropped for lack of room is requested again
	maxSkew         = 1 << 42 // maximum clock offset in milliseconds; larger ones are truncated
	parentEvery     = 60_000  // interval in milliseconds at which peers are asked for the missing parents of blocks from our own users
	poolSoon        = 2_000   // time in milliseconds between a peer's hello and the second request for its mempool
	// minimum time in milliseconds between requests for a peer's mempool after transactions from that peer were dropped
	poolAgain = 5_000
)

// peer is a connected peer, or another node whose tip claim was relayed to us.
type peer struct {
	name           Peer
	claim          TipClaim
	tip            chain.Hash   // id of the claimed header
	seen           chain.Time   // when the claim arrived; 0 if there is none or it has expired
	delay          claimDelay   // how long the peer's claims were delayed
	connected      bool         // whether the peer is connected to us
	outbound       bool         // whether we dialled the peer
	clockOffset    chain.Time   // how far the peer's clock is ahead of ours, in milliseconds
	headersAskedAt chain.Time   // when headers were requested from the peer; 0 if no request is pending
	fruitless      int          // number of consecutive answers with headers that did not lead to the claimed tip
	pausedUntil    chain.Time   // no headers are requested from the peer before this time
	requested      int          // number of bodies that are being requested from the peer
	window         int          // maximum number of bodies to request from the peer at a time
	bodyTime       chain.Time   // moving average of the time from a request to the arrival of the body, in milliseconds; 0 if none has arrived
	highestHeader  uint64       // greatest height among the headers that the peer sent
	nextPoolLook   chain.Time   // when to request the peer's mempool again
	lastPoolLook   chain.Time   // when the peer's mempool was last requested
	branchEnds     []chain.Hash // tips of the peer's side branches whose headers have not been requested yet

	askedAfter    chain.Hash    // first id in the locator of the last request for headers
	lastFull      chain.Hash    // id of the last header in the peer's last full answer
	refusedHeader *chain.Header // see recordRefusedHeader
}

// Claim is the latest claim by a peer about its tip.
type Claim struct {
	TipClaim
	ID     chain.Hash // id of the claimed header
	Seen   chain.Time // when the claim arrived
	Made   chain.Time // when the peer made the claim, by our clock; earlier than Seen if the claim was delayed
	Direct bool       // whether the peer is connected to us
	Ahead  chain.Time // how far the peer's clock was ahead of ours when the peer last sent its time, in milliseconds
}

// Claims returns the latest claims of all peers. Connected peers come first.
func (n *Node) Claims() []Claim { return n.fetch.claims() }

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

// Hello accepts a hello from a peer. Peers exchange hellos after connecting, so that after a network partition each
// side learns about the other's branch. A peer may send another hello while it is connected. This updates the peer's
// data, but does not reset pending requests or a pause after useless answers.
func (n *Node) Hello(now chain.Time, from Peer, h Hello) (Outcome, error) {
	if h.Genesis != n.p.GenesisID() {
		return Outcome{Disposition: Reject, Why: &chain.RuleError{
			Kind: "wrong-genesis", Detail: "the peer's network has the genesis " + h.Genesis.String(),
		}}, nil
	}
	p := n.fetch.connect(from)
	n.recordClockOffset(now, p, h.Time)
	p.delay.reset(now, h)
	p.branchEnds, n.parentsAskedAt = h.Ends, 0
	h.Tip.Peer = from
	out, err := n.Tip(now, from, h.Tip)
	if err == nil {
		err = n.fetch.askSideBranchHeaders(now, &out)
	}
	if err == nil {
		err = n.fetch.requestBodiesFromNewPeer(now, p, &out)
	}
	out.Disposition, out.Why = Accept, nil
	if n.cfg.PoolEvery < 0 {
		p.nextPoolLook = never
		return out, err
	}
	p.nextPoolLook = now + poolSoon
	if !n.Joining() && p.claim.Work.Cmp(n.tip.State.Work) >= 0 {
		// Request the ids now. Peers that are behind us are asked after poolSoon instead, because they are about to
		// fetch blocks, which contain many of the transactions in their mempools.
		p.lastPoolLook = now
		out.Ask = append(out.Ask, n.pollMempool(from)...)
	}
	return out, err
}

// connect returns the record of a peer that has sent a hello.
func (f *fetcher) connect(name Peer) *peer {
	p := f.findOrAddPeer(name, true)
	if !p.connected {
		p.resetForNewConnection()
		f.addToConnectedList(p)
	}
	f.recheckPeers()
	return p
}

// resetForNewConnection resets a peer's state for a new connection, because requests from an earlier connection will
// not be answered. The claim counter restarts at 0: the peer itself is about to send its claim, so a lower counter does
// not mean that the claim is a replay.
func (p *peer) resetForNewConnection() {
	p.connected, p.headersAskedAt, p.fruitless, p.pausedUntil, p.highestHeader = true, 0, 0, 0, 0
	p.window, p.bodyTime = firstWindow, 0
	p.claim.Counter = 0
}

// pollMempools periodically requests the ids of the transactions in each peer's mempool. Gossip does not repeat
// messages, so without this, a node would never receive a transaction whose message was lost. Messages are lost on
// bad links, and shortly after two nodes have connected, while gossip is still building its mesh.
func (n *Node) pollMempools(now chain.Time) (asks []Ask) {
	if n.Joining() || n.fetch.suspended {
		return nil
	}
	for _, p := range n.fetch.peersByName() {
		if p.nextPoolLook > now {
			continue
		}
		p.nextPoolLook, p.lastPoolLook = now+n.cfg.PoolEvery, now
		asks = append(asks, n.pollMempool(p.name)...)
	}
	return asks
}

func (n *Node) pollMempool(p Peer) []Ask {
	if n.cfg.Look != nil && n.cfg.Look(p) {
		return nil
	}
	return []Ask{{From: p, Request: Request{Want: WantPool}}}
}

// Missed makes the node request a peer's mempool earlier than planned, but not immediately, and at most once every
// poolAgain. It must be called when transactions from the peer were dropped unread.
func (n *Node) Missed(now chain.Time, from Peer) {
	if p := n.fetch.findPeer(from); p != nil && n.cfg.PoolEvery > 0 {
		p.nextPoolLook = min(p.nextPoolLook, max(now+poolSoon, p.lastPoolLook+poolAgain))
		n.fetch.recheckPeers()
	}
}

// Left records that a peer has disconnected. It must be called whenever that happens.
func (n *Node) Left(_ chain.Time, name Peer) { n.fetch.disconnect(name) }

func (f *fetcher) disconnect(name Peer) {
	if p := f.peers[name]; p != nil {
		f.connectedPeers = nil
		f.recheckPeers()
		p.connected, p.outbound, p.headersAskedAt, p.branchEnds = false, false, 0, nil
	}
}

// Tip accepts a tip claim, from the claiming peer itself or relayed by another one. Claims never determine the best
// chain, only which peer to ask for headers and blocks, and when to search the store for a branch that the node missed.
func (n *Node) Tip(now chain.Time, from Peer, t TipClaim) (Outcome, error) {
	var out Outcome
	if t.Peer == n.cfg.Peer || t.Peer == Self {
		return Outcome{Disposition: Ignore, Why: ErrKnown}, nil
	}
	p := n.fetch.findOrAddPeer(t.Peer, false)
	if p == nil {
		return Outcome{Disposition: Ignore, Why: ErrFull}, nil
	}
	if t.Counter <= p.claim.Counter {
		return Outcome{Disposition: Ignore, Why: ErrKnown}, nil
	}
	n.fetch.recordClaim(now, p, t, n.HeaderID(&t.Header))
	if p.claimsMoreWork(n.tip) {
		n.fetch.recheckPeers()
	}
	e, err := n.tree.get(p.tip)
	if err != nil {
		return out, err
	}
	switch {
	case e == nil:
		if n.isBranchWorthFetching(t.Work) {
			err = n.fetch.askHeaders(now, from, n.locatorStart(from), p.tip, &out)
		}
	case !e.hasAllBodies():
		err = n.fetch.requestBodyFromFollower(now, p, e, &out)
	case e.State.Beats(n.tip.State):
		err = n.recoverMissedBranch(now, e, &out)
	}
	return out, err
}

// recordClaim stores a peer's new claim, whose header has the given id.
func (f *fetcher) recordClaim(now chain.Time, p *peer, t TipClaim, id chain.Hash) {
	p.claim, p.tip = t, id
	p.seen, f.claimsDue = now, 0
	p.delay.estimate(now, t.Counter, p.connected)
	p.delay.latest = max(p.delay.latest, t.Delay)
}

// isBranchWorthFetching reports whether a branch with the given work is not too far behind ours.
func (n *Node) isBranchWorthFetching(w chain.Work) bool {
	return w.Plus(n.tip.State.Bits.Work().Times(maxBehind)).Cmp(n.tip.State.Work) > 0
}

// findPeer returns the record of a peer, or nil.
func (f *fetcher) findPeer(name Peer) *peer { return f.peers[name] }

// findOrAddPeer returns the record of a peer, and creates it if necessary. If there are too many records, the new one
// replaces the oldest record of a peer that is not connected. If all recorded peers are connected, findOrAddPeer
// returns nil, unless connects is true: a connecting peer always gets a record, because the driver limits the number of
// connected peers.
func (f *fetcher) findOrAddPeer(name Peer, connects bool) *peer {
	if p := f.peers[name]; p != nil {
		return p
	}
	if len(f.peers) >= maxClaims && !f.evictOldestOfflinePeer() && !connects {
		return nil
	}
	p := &peer{name: name}
	f.peers[name] = p
	return p
}

func (f *fetcher) evictOldestOfflinePeer() bool {
	var oldest *peer
	for _, p := range f.peers {
		if !p.connected && (oldest == nil || p.seen < oldest.seen || p.seen == oldest.seen && p.name < oldest.name) {
			oldest = p
		}
	}
	if oldest != nil {
		delete(f.peers, oldest.name)
	}
	return oldest != nil
}

func (f *fetcher) expireTipClaims(now chain.Time) {
	for name, p := range f.peers {
		if p.seen != 0 && now-p.seen > claimLife && !(f.suspended && p.connected) {
			p.seen = 0
		}
		if p.seen == 0 && !p.connected {
			delete(f.peers, name)
		}
	}
}

// Chose records that this node dialled the peer. Inbound peers are trusted less, because an attacker can create any
// number of them.
func (n *Node) Chose(name Peer) {
	if p := n.fetch.findPeer(name); p != nil {
		p.outbound = true
	}
}

// claimedTip returns the id of the tip that a peer claims. If the peer has no current claim, the result is zero.
func (f *fetcher) claimedTip(name Peer) chain.Hash {
	if p := f.peers[name]; p != nil && p.seen != 0 {
		return p.tip
	}
	return chain.Hash{}
}

// recheckPeers makes the next Tick process the peers, because one of them may have something to fetch.
func (f *fetcher) recheckPeers() { f.peersDue = 0 }

// nextDue returns when Tick must next process the peers or their claims.
func (f *fetcher) nextDue(now chain.Time, tip *entry) chain.Time {
	switch {
	case f.peersDue <= now || f.claimsDue != 0 && f.claimsDue <= now:
		f.peersDue, f.claimsDue = f.nextPeerDeadlines(now, tip)
	case f.claimsDue == 0:
		f.claimsDue = now + claimLife
	}
	if f.suspended {
		return f.peersDue
	}
	return min(f.peersDue, f.claimsDue)
}

// nextPeerDeadlines returns when Tick must next process the peers, and when the next of their claims may expire.
func (f *fetcher) nextPeerDeadlines(now chain.Time, tip *entry) (peers, claims chain.Time) {
	peers, claims = never, never
	for _, p := range f.peers {
		if len(p.branchEnds) > 0 {
			return 0, now + claimLife
		}
		if p.claimsMoreWork(tip) && f.tree.m[p.tip] == nil {
			peers = min(peers, p.pausedUntil)
		}
		if p.seen != 0 {
			claims = now + claimLife
		}
		if p.connected && !f.suspended {
			peers = min(peers, p.nextPoolLook)
		}
	}
	return peers, claims
}

// claimsMoreWork reports whether the peer is connected, and claims more work than our tip has. p may be nil.
func (p *peer) claimsMoreWork(tip *entry) bool {
	return p != nil && p.connected && p.claim.Work.Cmp(tip.State.Work) > 0
}
