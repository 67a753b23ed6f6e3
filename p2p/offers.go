package p2p

import (
	"context"
	"errors"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"cairn/chain"
	"cairn/node"
)

const (
	maxOffers      = 128 << 10 // maximum size of a message in bytes
	offersAccepted = 1         // the byte with which the receiver answers
)

var errInvalidOffer = errors.New("an invalid offer of an address")

func offerProtocol(genesis chain.Hash) protocol.ID { return protocol.ID(topic(genesis, "offers/1")) }

func (n *Network) receiveOffers(s network.Stream) {
	if !n.tasks.enter() {
		_ = s.Reset()
		return
	}
	defer n.tasks.leave()
	ctx, cancel := n.withTimeout(n.ctx, validation)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	from, w := node.Peer(s.Conn().RemotePeer()), n.newWire(s)
	raw, err := w.receiveFrame(maxOffers, nil)
	if errors.Is(err, errGarbage) {
		n.Blame(from, err)
	}
	if err != nil || w.lost() {
		return
	}
	switch n.handler.Offers(from, raw) {
	case node.Reject:
		n.Blame(from, errInvalidOffer)
	case node.Accept:
		if _, err := s.Write([]byte{offersAccepted}); err == nil && s.Close() == nil {
			stop()
		}
	}
}

// SendOffers sends a message to a connected peer, and waits until the peer has accepted it. A peer without this
// optional protocol causes ErrNotSupported.
func (n *Network) SendOffers(ctx context.Context, to node.Peer, raw []byte) error {
	if !n.tasks.enter() {
		return ErrClosed
	}
	defer n.tasks.leave()
	ctx, cancel := n.withTimeout(ctx, validation)
	defer cancel()
	err := n.exchangeOffers(ctx, peer.ID(to), raw)
	if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		return ErrNotSupported
	}
	return err
}

func (n *Network) exchangeOffers(ctx context.Context, to peer.ID, raw []byte) error {
	s, err := n.host.NewStream(network.WithNoDial(ctx, "offers"), to, offerProtocol(n.cfg.Genesis))
	if err != nil {
		return err
	}
	defer s.Reset()
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	w := n.newWire(s)
	if err := w.send(append(newFrame(), raw...)); err != nil {
		return err
	}
	_, err = w.in.ReadByte()
	return err
}
