package p2p

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"cairn/chain"
	"cairn/node"
)

// The way in which a connection ends does not show the peer's intention: a firewall's reset looks like an orderly
// close. So a node that leaves on purpose says goodbye first.

// goodbye is the first byte of a goodbye message. After shuttingDown, the sender's last tip claim may follow, which the
// receiver publishes for the nodes that are not connected to the sender.
type goodbye byte

const (
	shuttingDown goodbye = 1 // the sender stops, so it extends no branch any more
	dropping     goodbye = 2 // the sender keeps running, but does not want to be dialled back
	switchingOff goodbye = 3 // the sender keeps running without peers, for as long as its user wants
)

// goodbyeWait is how much longer than a round trip we wait for a peer to confirm a goodbye.
const goodbyeWait = time.Second

func goodbyeProtocol(genesis chain.Hash) protocol.ID { return protocol.ID(topic(genesis, "goodbye/1")) }

// sayGoodbyeToAll tells all peers that we are shutting down.
func (n *Network) sayGoodbyeToAll() {
	var signed []byte
	if last := n.lastClaim.Load(); last != nil {
		signed, _ = signTip(n.key, n.cfg.Genesis, last.Farewell()) // without it, distant nodes treat us as vanished
	}
	n.tellAllPeers(shuttingDown, signed)
}

// SwitchOff is like SetActive(false), but first announces the cut to the peers, which otherwise cannot tell it from a
// crash.
func (n *Network) SwitchOff() {
	n.gater.setNetworkActive(false) // or they would reconnect at once
	n.tellAllPeers(switchingOff, nil)
	n.SetActive(false)
}

func (n *Network) tellAllPeers(why goodbye, lastClaim []byte) {
	var all sync.WaitGroup
	for p := range n.connected.joinedPeers() {
		all.Go(func() { n.sayGoodbye(p, why, lastClaim) })
	}
	all.Wait()
}

// sayGoodbye sends a goodbye, and waits until the peer closes the connection in reply. If we closed it first, the
// system could discard the message. A peer that misses the goodbye treats us as vanished, which is safe.
func (n *Network) sayGoodbye(p peer.ID, why goodbye, lastClaim []byte) {
	ctx, cancel := context.WithTimeout(context.Background(), goodbyeWait+n.RoundTrip(node.Peer(p)))
	defer cancel()
	s, err := n.host.NewStream(network.WithNoDial(ctx, "goodbye"), p, goodbyeProtocol(n.cfg.Genesis))
	if err != nil {
		return
	}
	defer s.Reset()
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	if n.newWire(s).send(slices.Concat(newFrame(), []byte{byte(why)}, lastClaim)) == nil {
		_, _ = s.Read(make([]byte, 1)) // fails once the peer has closed the connection
	}
}

// receiveGoodbye reads a goodbye, and closes the connections to its sender.
func (n *Network) receiveGoodbye(s network.Stream) {
	defer s.Reset()
	message, err := n.newWire(s).receiveFrame(maxHello, nil)
	if err != nil || len(message) == 0 {
		return
	}
	p := s.Conn().RemotePeer()
	claim, err := verifyTip(n.cfg.Genesis, message[1:])
	isFarewell := err == nil && claim.Peer == node.Peer(p) && claim.IsFarewell()
	if isFarewell && n.tasks.enter() {
		n.handler.Goodbye(claim, message[len(message)-tipSigBytes:])
		n.tasks.leave()
	}
	switch goodbye(message[0]) {
	case shuttingDown:
		n.connected.expectDisconnect(p)
		n.addrBook.setDialBackAddrs(p, nil)
	case switchingOff:
		if n.tasks.enter() {
			n.handler.SwitchingOff(node.Peer(p))
			n.tasks.leave()
		}
	case dropping: // it is dialled again only if it is a persistent peer
		n.addrBook.removeBySuffix("/p2p/" + p.String())
	}
	n.closePeer(p)
	if isFarewell {
		_ = n.publish(n.gossip.tip, message[1:]) // fails only while the network is closing
	}
}

// expectDisconnect records that p has not vanished when its connections end: it is shutting down, or we do not want it.
func (cp *connectedPeers) expectDisconnect(p peer.ID) {
	cp.withPeer(p, func(m *connectedPeer) { m.dismissed = true })
}
