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

// CensusHandler is an optional interface of a Handler that exchanges reports on nodes: their last signed tip claims
// and hash rates. docs/protocol.md specifies the encoding.
type CensusHandler interface {
	// SignedTip is called instead of GossipTip. The signature is not verified if the author is the sender.
	SignedTip(ctx context.Context, from node.Peer, t node.TipClaim, sig []byte) node.Verdict
	// Goodbye receives the verified farewell of a peer that is shutting down. It is called before Left.
	Goodbye(farewell node.TipClaim, sig []byte)
	// GossipReport receives a report whose signatures are not verified.
	GossipReport(ctx context.Context, from node.Peer, raw []byte) node.Verdict
	// Reports returns the reports for a peer that calls FetchReports.
	Reports(ctx context.Context) ([]byte, error)
}

const (
	censusTopic = "census/1"
	maxReport   = 1 << 10         // maximum size of a report in bytes
	maxReports  = 513 * maxReport // maximum size of all reports that a peer hands over
)

var errInvalidReport = errors.New("an invalid report on a node")

// censusProtocol returns the name of both the gossip topic and the stream protocol for reports.
func censusProtocol(genesis chain.Hash) protocol.ID { return protocol.ID(topic(genesis, censusTopic)) }

func (n *Network) openCensus() (err error) {
	h, ok := n.handler.(CensusHandler)
	if !ok {
		return nil
	}
	id := censusProtocol(n.cfg.Genesis)
	n.host.SetStreamHandler(id, func(s network.Stream) { n.handOverReports(s, h) })
	n.gossip.census, err = n.joinTopic(string(id), func(ctx context.Context, from peer.ID, data []byte) (node.Verdict, error) {
		if len(data) > maxReport {
			return node.Reject, errInvalidReport
		}
		return h.GossipReport(ctx, node.Peer(from), data), errInvalidReport
	}, tipsAtOnce)
	return err
}

// PublishReport broadcasts a report. It does nothing unless the Handler is a CensusHandler.
func (n *Network) PublishReport(raw []byte) error {
	if n.gossip.census == nil {
		return nil
	}
	return n.publish(n.gossip.census, raw)
}

func (n *Network) handOverReports(s network.Stream, h CensusHandler) {
	const cost = 20 // in signatures
	if !n.Charge(node.Peer(s.Conn().RemotePeer()), cost) || !n.tasks.enter() {
		_ = s.Reset()
		return
	}
	defer n.tasks.leave()
	ctx, cancel := n.withTimeout(n.ctx, validation)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	raw, err := h.Reports(ctx)
	if err == nil && n.newWire(s).send(append(newFrame(), raw...)) == nil && s.Close() == nil {
		stop()
	}
}

// FetchReports requests the reports of a connected peer. A peer of an earlier release has none, which is no error.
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
