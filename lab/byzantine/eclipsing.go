package byzantine

import (
	"cairn/chain"
	"cairn/node"
)

// eclipsing is the behaviour of a node that isolates a victim. The scenario must cut the victim's other links, so
// that this node is the victim's only peer. Both nodes then receive only each other's blocks, and mine on a separate
// branch.
type eclipsing struct {
	honest
	victim Victim
}

// ignoresPeer reports whether the node ignores messages from a peer. It ignores all peers except the victim.
func (e *eclipsing) ignoresPeer(from node.Peer) bool {
	return from != node.Self && from != e.victim.Peer
}

var nothing = node.Outcome{Disposition: node.Ignore, Why: node.ErrKnown}

// Block accepts blocks only from the victim, and sends the node's own blocks only to the victim.
func (e *eclipsing) Block(now chain.Time, from node.Peer, bs ...chain.CheckedBlock) (node.Outcome, error) {
	if e.ignoresPeer(from) {
		return nothing, nil
	}
	out, err := e.Node.Block(now, from, bs...)
	if from == node.Self && out.Disposition == node.Accept {
		out.Quiet = true
		for _, b := range bs {
			a := b.Announce().Announcement()
			out.Say = append(out.Say, node.Message{To: []node.Peer{e.victim.Peer}, Block: a.Brief(len(a.IDs) + e.Mempool().Len())})
		}
	}
	return out, err
}

// Announced ignores blocks that other nodes announce, and does not relay the victim's blocks.
func (e *eclipsing) Announced(now chain.Time, from node.Peer, a chain.CheckedAnnouncement) (node.Outcome, error) {
	if e.ignoresPeer(from) {
		e.recordDeviation("did not relay a block to its victim")
		return nothing, nil
	}
	out, err := e.Node.Announced(now, from, a)
	out.Quiet = true
	return out, err
}

// Tx ignores payments from other nodes, and does not relay the victim's payments.
func (e *eclipsing) Tx(now chain.Time, from node.Peer, tx chain.CheckedTx) (node.Outcome, error) {
	if e.ignoresPeer(from) {
		return nothing, nil
	}
	out, err := e.Node.Tx(now, from, tx)
	out.Quiet = out.Quiet || from != node.Self
	return out, err
}

// Headers ignores headers from all peers except the victim.
func (e *eclipsing) Headers(now chain.Time, from node.Peer, hs []chain.Header) (node.Outcome, error) {
	if e.ignoresPeer(from) {
		return nothing, nil
	}
	return e.Node.Headers(now, from, hs)
}

// Tip ignores tip claims from all peers except the victim.
func (e *eclipsing) Tip(now chain.Time, from node.Peer, t node.TipClaim) (node.Outcome, error) {
	if e.ignoresPeer(from) {
		return nothing, nil
	}
	out, err := e.Node.Tip(now, from, t)
	out.Quiet = true
	return out, err
}

// Pool ignores the mempools of all peers except the victim.
func (e *eclipsing) Pool(now chain.Time, from node.Peer, ids []chain.Hash) (node.Outcome, error) {
	if e.ignoresPeer(from) {
		return nothing, nil
	}
	return e.Node.Pool(now, from, ids)
}

// Answer leaves requests from other nodes unanswered, so that they do not learn of the victim's branch. It answers
// only their hellos.
func (e *eclipsing) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	if e.ignoresPeer(from) && q.Want != node.WantHello {
		return node.Answer{After: silence}, nil
	}
	return e.Node.Answer(now, from, q)
}
