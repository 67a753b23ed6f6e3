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
	n.fetch.connect(now, n.Wall(now), from, h)
	h.Tip.Peer = from
	out, err := n.Tip(now, from, h.Tip)
	if err != nil {
		return out, err
	}
	out.Disposition, out.Why = Accept, nil
	err = n.fetch.requestAfterHello(now, from, &out)
	return out, err
}

// Tip accepts a tip claim, from the claiming peer itself or relayed by another one. Claims never determine the best
// chain, only which peer to ask for headers and blocks, and when to search the store for a branch that the node missed.
func (n *Node) Tip(now chain.Time, from Peer, t TipClaim) (Outcome, error) {
	var out Outcome
	if t.Peer == n.cfg.Peer || t.Peer == Self {
		return Outcome{Disposition: Ignore, Why: ErrKnown}, nil
	}
	complete, err := n.fetch.acceptClaim(now, from, &t, &out)
	if complete != nil && complete.State.Beats(n.blockchain.tip.State) {
		err = n.blockchain.recoverMissedBranch(now, complete, &out)
	}
	return out, err
}

// Left records that a peer has disconnected. It must be called whenever that happens.
func (n *Node) Left(_ chain.Time, name Peer) { n.fetch.disconnect(name) }

// Chose records that this node dialled the peer. Inbound peers are trusted less, because an attacker can create any
// number of them.
func (n *Node) Chose(name Peer) { n.fetch.markOutbound(name) }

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
	tip, refused := n.fetch.branchOf(name)
	if _, known := n.Entry(tip); known {
		return n.FirstInvalid(tip)
	}
	if refused == nil {
		return nil
	}
	// The node refuses headers that build on an invalid block, so it never learns the path to such a tip.
	if bad := n.FirstInvalid(refused.ID()); bad != nil {
		return bad
	}
	return n.FirstInvalid(refused.Prev)
}

// Missed makes the node request a peer's mempool earlier than planned, but not immediately, and at most once every
// poolAgain. It must be called when transactions from the peer were dropped unread.
func (n *Node) Missed(now chain.Time, from Peer) { n.fetch.pollMempoolSoon(now, from) }

// Interrupted makes the node request only about a megabyte of bodies at a time, until one arrives quickly again. Call
// it if an answer to WantBodies has begun, but not ended. Answers share the link, so on a slow one, several of them
// would miss their deadlines together, perhaps without completing a single block.
func (n *Node) Interrupted() { n.fetch.markLinkSlow() }
