package node

import (
	"cmp"
	"slices"

	"cairn/chain"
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

// connect records a peer's hello, apart from its tip claim. wall is what the machine's clock shows.
func (f *fetcher) connect(now, wall chain.Time, name Peer, h Hello) {
	p := f.findOrAddPeer(name, true)
	if !p.connected {
		p.resetForNewConnection()
		f.addToConnectedList(p)
	}
	f.recheckPeers()
	f.recordClock(now, wall, name, h)
	p.branchEnds = h.Ends
	f.parentsAskedAt = 0
}

// requestAfterHello requests the side branches, the missing bodies and the mempool of a peer whose hello and tip claim
// have been recorded.
func (f *fetcher) requestAfterHello(now chain.Time, name Peer, out *Outcome) error {
	p := f.peers[name]
	if err := f.askSideBranchHeaders(now, out); err != nil {
		return err
	}
	if err := f.requestBodiesFromNewPeer(now, p, out); err != nil {
		return err
	}
	f.startMempoolPolls(now, p, out)
	return nil
}

// resetForNewConnection resets a peer's state for a new connection, because requests from an earlier connection will
// not be answered. The claim counter restarts at 0: the peer itself is about to send its claim, so a lower counter does
// not mean that the claim is a replay.
func (p *peer) resetForNewConnection() {
	p.connected, p.headersAskedAt, p.fruitless, p.pausedUntil, p.highestHeader = true, 0, 0, 0, 0
	p.window, p.bodyTime = firstWindow, 0
	p.claim.Counter = 0
}

func (f *fetcher) disconnect(name Peer) {
	if p := f.peers[name]; p != nil {
		f.connectedPeers = nil
		f.recheckPeers()
		p.connected, p.outbound, p.headersAskedAt, p.branchEnds = false, false, 0, nil
	}
}

func (f *fetcher) markOutbound(name Peer) {
	if p := f.peers[name]; p != nil {
		p.outbound = true
	}
}

// recordClock records what the clock of a connected peer shows in its hello. wall is what the machine's clock shows.
func (f *fetcher) recordClock(now, wall chain.Time, name Peer, h Hello) {
	if p := f.peers[name]; p != nil && p.connected {
		p.clockOffset = min(max(h.Time, 0), wall+maxSkew) - wall
		p.delay.reset(now, h)
	}
}

// clockOffsets returns how far the clocks of the connected peers are ahead of ours, and those of the outbound ones.
func (f *fetcher) clockOffsets() (all, outbound []chain.Time) {
	for _, p := range f.peersByName() {
		all = append(all, p.clockOffset)
		if p.outbound {
			outbound = append(outbound, p.clockOffset)
		}
	}
	return all, outbound
}

// peersByName returns the connected peers, sorted by name. The slice is cached and must not be modified.
func (f *fetcher) peersByName() []*peer {
	if f.connectedPeers != nil {
		return f.connectedPeers
	}
	f.connectedPeers = []*peer{}
	for _, p := range f.peers {
		if p.connected {
			f.addToConnectedList(p)
		}
	}
	return f.connectedPeers
}

// addToConnectedList adds a newly connected peer to the cached list. It copies the list, because a caller may still be
// iterating over the old one.
func (f *fetcher) addToConnectedList(p *peer) {
	if f.connectedPeers == nil {
		return
	}
	at, _ := slices.BinarySearchFunc(f.connectedPeers, p.name, func(o *peer, name Peer) int { return cmp.Compare(o.name, name) })
	f.connectedPeers = slices.Insert(slices.Clip(f.connectedPeers), at, p)
}
