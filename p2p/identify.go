package p2p

import (
	"context"
	"errors"
	"slices"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	identifypb "github.com/libp2p/go-libp2p/p2p/protocol/identify/pb"
	"github.com/libp2p/go-msgio/pbio"
	ma "github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multistream"

	"cairn/node/timeouts"
)

// maxIdentify is the maximum size in bytes of a peer's description of itself, as in libp2p.
const maxIdentify = 8 << 10

// handleIdentifyEvent handles libp2p's reports about a peer's description of itself. libp2p reports a later description
// in the same way as the first, once it has stored all of it.
func (n *Network) handleIdentifyEvent(e any) {
	switch e := e.(type) {
	case event.EvtPeerIdentificationCompleted:
		n.connected.recordIdentifyResult(e.Conn, slices.Contains(e.Protocols, n.protocol))
	case event.EvtPeerIdentificationFailed:
		n.tasks.run(func() { n.identifyAgain(e.Peer) })
	}
}

// identifyAgain asks a peer for its protocols after libp2p has failed to get them. libp2p gives up after 5 s, which
// cannot be changed, and does not try again. Without the list, neither we nor gossipsub would use the connection.
func (n *Network) identifyAgain(p peer.ID) {
	conns := n.host.Network().ConnsToPeer(p)
	if len(conns) == 0 || n.supportsSyncProtocol(p) && n.connected.hasJoined(p) {
		return
	}
	c := conns[len(conns)-1]
	description, err := n.fetchIdentifyMessage(c)
	if err == nil {
		n.storePeerAddrs(c, description)
		err = n.storePeerProtocols(p, description)
	}
	switch {
	case errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}):
		n.connected.recordIdentifyResult(c, false)
	case err != nil:
		n.log.Debug("a peer does not name its protocols", "peer", p, "error", err)
		_ = c.Close()
	default:
		n.connected.recordIdentifyResult(c, n.supportsSyncProtocol(p))
	}
}

func (n *Network) fetchIdentifyMessage(c network.Conn) (*identifypb.Identify, error) {
	ctx, cancel := context.WithTimeout(n.ctx, duration(timeouts.Reply(timeouts.LongestRoundTrip)))
	defer cancel()
	s, err := openOn(ctx, c, identify.ID)
	if err != nil {
		return nil, err
	}
	description := new(identifypb.Identify)
	return description, pbio.NewDelimitedReader(s, maxIdentify).ReadMsg(description)
}

// storePeerAddrs stores the addresses at which a peer listens, if they are at the IP address of its connection.
func (n *Network) storePeerAddrs(c network.Conn, description *identifypb.Identify) {
	for _, raw := range description.GetListenAddrs() {
		if addr, err := ma.NewMultiaddrBytes(raw); err == nil && isAtRemoteIP(c, addr) {
			n.host.Peerstore().AddAddr(c.RemotePeer(), addr, peerstore.ConnectedAddrTTL)
		}
	}
}

// storePeerProtocols stores a peer's protocols and announces them to gossipsub, as libp2p does when they change.
func (n *Network) storePeerProtocols(p peer.ID, description *identifypb.Identify) error {
	emitter, err := n.host.EventBus().Emitter(new(event.EvtPeerProtocolsUpdated))
	if err != nil {
		return err
	}
	defer emitter.Close()
	known, protocols := n.host.Peerstore(), protocol.ConvertFromStrings(description.GetProtocols())
	if err := errors.Join(known.SetProtocols(p, protocols...), known.Put(p, agentKey, description.GetAgentVersion())); err != nil {
		return err
	}
	return emitter.Emit(event.EvtPeerProtocolsUpdated{Peer: p, Added: protocols})
}

// agentKey is the key under which libp2p stores the name of a peer's program.
const agentKey = "AgentVersion"

// peerUserAgent returns the name of a peer's program, or "" if it is unknown.
func (n *Network) peerUserAgent(p peer.ID) string {
	said, err := n.host.Peerstore().Get(p, agentKey)
	if err != nil {
		return ""
	}
	agent, _ := said.(string)
	return CutAgent(agent)
}

// supportsSyncProtocol reports whether a peer is known to support our sync protocol.
func (n *Network) supportsSyncProtocol(p peer.ID) bool {
	known, err := n.host.Peerstore().SupportsProtocols(p, n.protocol)
	return err == nil && len(known) > 0
}

// lacksSyncProtocol reports whether a peer has listed its protocols, and ours is not among them.
func (n *Network) lacksSyncProtocol(p peer.ID) bool {
	listed, err := n.host.Peerstore().GetProtocols(p)
	return err == nil && slices.Contains(listed, identify.ID) && !slices.Contains(listed, n.protocol)
}
