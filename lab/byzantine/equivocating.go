package byzantine

import (
	"slices"

	"cairn/chain"
	"cairn/node"
)

// equivocating is the behaviour of a node that sends contradictory messages to the two halves of its peers. If its
// user makes two payments with the same coin, each half receives a different payment. The halves also receive
// different claims about the node's tip.
type equivocating struct {
	honest
	said  map[chain.OutPoint]chain.Hash // txid of the first payment that the node's user made with each coin
	rival *chain.Tx                     // the user's second payment with the same coin; the mempool contains only the first
}

func newEquivocating(h honest, _ Role) role {
	return &equivocating{honest: h, said: map[chain.OutPoint]chain.Hash{}}
}

// splitPeers sorts the connected peers by name, and splits them into two halves.
func (e *equivocating) splitPeers() (first, second []node.Peer) {
	var peers []node.Peer
	for _, c := range e.Claims() {
		if c.Direct {
			peers = append(peers, c.Peer)
		}
	}
	slices.Sort(peers)
	return peers[:len(peers)/2], peers[len(peers)/2:]
}

// Tx sends a payment of the node's user to the first half of the peers. If the user makes a second payment with the
// same coin, Tx sends it to the second half.
func (e *equivocating) Tx(now chain.Time, from node.Peer, tx chain.CheckedTx) (node.Outcome, error) {
	if from != node.Self {
		return e.Node.Tx(now, from, tx)
	}
	first, second := e.splitPeers()
	coin := tx.Tx().Inputs[0].Prev
	if rival, twice := e.said[coin]; twice && rival != tx.ID() {
		e.rival = tx.Tx()
		if len(first) > 0 && e.Mempool().Has(rival) {
			e.recordDeviation("sent some peers one payment, and others another that spends the same coin")
		}
		return node.Outcome{Disposition: node.Accept, Quiet: true, Say: []node.Message{{To: second, Tx: tx.Tx()}}}, nil
	}
	e.said[coin] = tx.ID()
	out, err := e.Node.Tx(now, from, tx)
	if out.Disposition == node.Accept && len(first) > 0 {
		out.Quiet, out.Say = true, []node.Message{{To: first, Tx: tx.Tx()}}
	}
	return out, err
}

// Answer pretends to the second half of the peers that the mempool contains the second payment instead of the first.
// This is necessary if gossip always reaches all peers, because Tx can then not send the second payment to only half
// of them.
func (e *equivocating) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	a, err := e.Node.Answer(now, from, q)
	_, second := e.splitPeers()
	if err != nil || e.rival == nil || !slices.Contains(second, from) {
		return a, err
	}
	id := e.rival.ID()
	switch q.Want {
	case node.WantPool:
		shown := slices.Clone(a.IDs)
		for i := range shown {
			if shown[i] == e.said[e.rival.Inputs[0].Prev] {
				shown[i] = id
			}
		}
		a.IDs = shown
	case node.WantPoolTxs:
		if slices.Contains(q.IDs, id) {
			a.Txs = append(slices.Clone(a.Txs), e.rival)
		}
	}
	return a, nil
}

// Tick sends a false claim to the first half of the peers: that the node's tip is the parent of its actual tip.
func (e *equivocating) Tick(now chain.Time) (node.Outcome, error) {
	out, err := e.Node.Tick(now)
	first, _ := e.splitPeers()
	claim := e.OurTip(now)
	if before, known := e.Entry(claim.Header.Prev); known && len(first) > 0 {
		claim.Header, claim.Height, claim.Work = before.Header, before.State.Height, before.State.Work
		out.Say = append(out.Say, node.Message{To: first, Tip: &claim})
	}
	return out, err
}
