package node

import "cairn/chain"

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
	if !n.Joining() && p.claim.Work.Cmp(n.blockchain.tip.State.Work) >= 0 {
		// Request the ids now. Peers that are behind us are asked after poolSoon instead, because they are about to
		// fetch blocks, which contain many of the transactions in their mempools.
		p.lastPoolLook = now
		out.Ask = append(out.Ask, n.pollMempool(from)...)
	}
	return out, err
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
	if p.claimsMoreWork(n.blockchain.tip) {
		n.fetch.recheckPeers()
	}
	e, err := n.blockchain.tree.get(p.tip)
	if err != nil {
		return out, err
	}
	switch {
	case e == nil:
		if n.blockchain.isBranchWorthFetching(t.Work) {
			err = n.fetch.askHeaders(now, from, n.locatorStart(from), p.tip, &out)
		}
	case !e.hasAllBodies():
		err = n.fetch.requestBodyFromFollower(now, p, e, &out)
	case e.State.Beats(n.blockchain.tip.State):
		err = n.blockchain.recoverMissedBranch(now, e, &out)
	}
	return out, err
}

// Left records that a peer has disconnected. It must be called whenever that happens.
func (n *Node) Left(_ chain.Time, name Peer) { n.fetch.disconnect(name) }

// Chose records that this node dialled the peer. Inbound peers are trusted less, because an attacker can create any
// number of them.
func (n *Node) Chose(name Peer) {
	if p := n.fetch.findPeer(name); p != nil {
		p.outbound = true
	}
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

// InvalidBranchOf returns the first invalid block on the branch that a peer follows, or nil if it has none.
func (n *Node) InvalidBranchOf(name Peer) *InvalidBlock {
	p := n.fetch.findPeer(name)
	if p == nil {
		return nil
	}
	if _, known := n.Entry(p.tip); known {
		return n.FirstInvalid(p.tip)
	}
	if p.refusedHeader == nil {
		return nil
	}
	// The node refuses headers that build on an invalid block, so it never learns the path to such a tip.
	if bad := n.FirstInvalid(p.refusedHeader.ID()); bad != nil {
		return bad
	}
	return n.FirstInvalid(p.refusedHeader.Prev)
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

// Interrupted makes the node request only about a megabyte of bodies at a time, until one arrives quickly again. Call
// it if an answer to WantBodies has begun, but not ended. Answers share the link, so on a slow one, several of them
// would miss their deadlines together, perhaps without completing a single block.
func (n *Node) Interrupted() { n.fetch.slowLink = true }
