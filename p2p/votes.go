package p2p

import (
	"context"
	"errors"
	"fmt"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	pubsub "github.com/libp2p/go-libp2p-pubsub"

	"cairn/chain"
	"cairn/node"
)

// syncProtocols returns the ids of the sync protocol that every peer must support, and of the one with receipts. A
// network with validators has only version 3, which adds node.WantVotes to version 2. So nodes that would ignore the
// votes cannot join it.
func syncProtocols(cfg Config) (required, withReceipts protocol.ID) {
	if cfg.Validators {
		id := protocol.ID(topic(cfg.Genesis, "sync/3"))
		return id, id
	}
	return syncProtocol(cfg.Genesis), receiptProtocol(cfg.Genesis)
}

// voteProtocol returns the id of the protocol that delivers a proposal or vote to a single peer. It is also the name
// of the gossip topic.
func voteProtocol(genesis chain.Hash) protocol.ID { return protocol.ID(topic(genesis, "votes/1")) }

var (
	errInvalidVotes = errors.New("votes that break the rules")
	errLongVotes    = errors.New("a message with votes that is too long")
)

// startReceivingVotes starts to receive votes, by gossip and from single peers.
func (n *Network) startReceivingVotes() (err error) {
	id := voteProtocol(n.cfg.Genesis)
	if n.gossip.votes, err = n.joinTopic(string(id), n.validateVotes, votesAtOnce); err == nil {
		n.host.SetStreamHandler(id, n.receiveVotes)
	}
	return err
}

func (n *Network) validateVotes(ctx context.Context, from peer.ID, data []byte) (node.Disposition, error) {
	if len(data) > maxGossipVotes {
		return node.Reject, errLongVotes
	}
	return n.handler.GossipVotes(ctx, node.Peer(from), data), errInvalidVotes
}

// PublishVotes broadcasts a proposal or vote on a network with validators. Like PublishBlock, it has no rate limit.
func (n *Network) PublishVotes(raw []byte) error { return n.publish(n.gossip.votes, raw) }

// SendVotes sends a proposal or vote to one peer, which treats it like gossip. Only a validator that simulates a
// traitor needs this: gossip cannot tell different things to different peers.
func (n *Network) SendVotes(ctx context.Context, to node.Peer, raw []byte) error {
	if !n.tasks.enter() {
		return ErrClosed
	}
	defer n.tasks.leave()
	ctx, cancel := n.withTimeout(ctx, n.replyTimeout(peer.ID(to)))
	defer cancel()
	s, err := n.host.NewStream(network.WithNoDial(ctx, "votes go to connected peers only"), peer.ID(to), voteProtocol(n.cfg.Genesis))
	if err != nil {
		return fmt.Errorf("send votes to %s: %w", Name(to), err)
	}
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	return errors.Join(n.newWire(s).send(append(newFrame(), raw...)), s.Close())
}

// receiveVotes reads what a peer sends with SendVotes, and relays it by gossip if the handler accepts it.
func (n *Network) receiveVotes(s network.Stream) {
	defer s.Close()
	if !n.tasks.enter() {
		return
	}
	defer n.tasks.leave()
	ctx, cancel := n.withTimeout(n.ctx, validation)
	defer cancel()
	from, w := s.Conn().RemotePeer(), n.newWire(s)
	raw, err := w.receiveFrame(maxGossipVotes, nil)
	if errors.Is(err, errGarbage) {
		n.Blame(node.Peer(from), err)
	}
	if err == nil && !w.lost() && n.validateAndChargeGossip(ctx, n.validateVotes, from, raw) == pubsub.ValidationAccept {
		_ = n.PublishVotes(raw) // fails only while the network is closing
	}
}
