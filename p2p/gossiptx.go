package p2p

import (
	"context"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/node"
)

const (
	publishRate = 1000 // maximum number of our own transactions published per second

	// maximum number of our own transactions published at once; leaves room in each peer's queue for relayed messages
	publishBurst = gossipQueue / 4
)

// validateTx validates a transaction. It ignores the transaction if the peer has used up its rate limit. The node
// still gets it later, when it compares its mempool with the peer's.
func (n *Network) validateTx(ctx context.Context, from peer.ID, data []byte) (node.Verdict, error) {
	tx, err := chain.DecodeTx(data)
	if err != nil {
		return node.Reject, err
	}
	if !n.Charge(node.Peer(from), len(tx.Inputs)) {
		return node.Ignore, nil
	}
	verdict := n.handler.GossipTx(ctx, node.Peer(from), tx)
	if verdict == node.Accept {
		n.Refund(node.Peer(from), len(tx.Inputs))
	}
	return verdict, errInvalidTx
}

// PublishTx broadcasts a transaction that this node has accepted. If no peer is connected, it does nothing. PublishTx
// blocks while it is called too often, because gossipsub silently drops messages that do not fit into a peer's queue,
// and does not send them again. Do not call it from the goroutine that owns the node.
func (n *Network) PublishTx(tx *chain.Tx) error {
	if err := n.publishing.Wait(n.ctx); err != nil {
		return ErrClosed
	}
	return n.publish(n.gossip.tx, tx.Bytes())
}
