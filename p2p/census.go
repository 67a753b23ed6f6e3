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
	censusTopic = "census/1"
	maxReport   = 1 << 10         // maximum size of a report in bytes
	maxReports  = 513 * maxReport // maximum size of all reports that a peer hands over
)

var errInvalidReport = errors.New("an invalid report on a node")

// censusProtocol returns the name of both the gossip topic and the stream protocol for reports.
func censusProtocol(genesis chain.Hash) protocol.ID { return protocol.ID(topic(genesis, censusTopic)) }

func (n *Network) openCensus() (err error) {
	id := censusProtocol(n.cfg.Genesis)
	n.host.SetStreamHandler(id, n.handOverReports)
	n.gossip.census, err = n.joinTopic(string(id), func(ctx context.Context, from peer.ID, data []byte) (node.Disposition, error) {
		if len(data) > maxReport {
			return node.Reject, errInvalidReport
		}
		return n.handler.GossipReport(ctx, node.Peer(from), data), errInvalidReport
	}, tipsAtOnce)
	return err
}

// PublishReport broadcasts a report.
func (n *Network) PublishReport(raw []byte) error { return n.publish(n.gossip.census, raw) }

func (n *Network) handOverReports(s network.Stream) {
	const cost = 20 // in signatures
	if !n.Charge(node.Peer(s.Conn().RemotePeer()), cost) || !n.tasks.enter() {
		_ = s.Reset()
		return
	}
	defer n.tasks.leave()
	ctx, cancel := n.withTimeout(n.ctx, validation)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	raw, err := n.handler.Reports(ctx)
	if err == nil && n.newWire(s).send(append(newFrame(), raw...)) == nil && s.Close() == nil {
		stop()
	}
}

// FetchReports requests the reports of a connected peer. A peer without this optional protocol has none, which is no
// error.
func (n *Network) FetchReports(ctx context.Context, from node.Peer) ([]byte, error) {
	if !n.tasks.enter() {
		return nil, ErrClosed
	}
	defer n.tasks.leave()
	ctx, cancel := n.withTimeout(ctx, n.cfg.Pace.Whole)
	defer cancel()
	var raw []byte
	s, err := n.host.NewStream(network.WithNoDial(ctx, "reports"), peer.ID(from), censusProtocol(n.cfg.Genesis))
	if err == nil {
		defer s.Reset()
		defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
		w := n.newWire(s)
		if raw, err = w.receiveFrame(maxReports, nil); err == nil && w.lost() {
			return nil, ErrSlow
		}
	}
	if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		return nil, nil
	}
	return raw, err
}

// Sign signs data with this node's key. The tag states the purpose, so that the signature is valid for nothing else.
func (n *Network) Sign(tag string, data []byte) ([]byte, error) {
	digest := chain.TaggedHash(tag, n.cfg.Genesis[:], data)
	return n.key.Sign(digest[:])
}

// Verify reports whether a node has signed data with Sign.
func (n *Network) Verify(author node.Peer, tag string, data, sig []byte) bool {
	return verifySignature(author, chain.TaggedHash(tag, n.cfg.Genesis[:], data), sig)
}

func verifySignature(author node.Peer, digest [32]byte, sig []byte) bool {
	id, err := peer.IDFromBytes([]byte(author))
	if err != nil {
		return false
	}
	key, err := id.ExtractPublicKey()
	if err != nil {
		return false
	}
	ok, err := key.Verify(digest[:], sig)
	return ok && err == nil
}
