package p2p

import (
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/discovery/mdns"

	"cairn/chain"
)

// lanService returns the name of our service in mDNS (DNS service discovery, RFC 6763). The name depends on the
// genesis block, so that nodes of different networks do not find each other.
func lanService(genesis chain.Hash) string {
	return "_cairn-" + genesis.String()[:8] + "._udp"
}

// lan handles the peers that mDNS finds.
type lan struct{ *Network }

// HandlePeerFound implements mdns.Notifee.
func (l lan) HandlePeerFound(found peer.AddrInfo) {
	if !l.tasks.enter() {
		return
	}
	defer l.tasks.leave()
	for _, a := range found.Addrs[:min(len(found.Addrs), maxAddrsEach)] {
		if l.addrBook.addReportedAddr(fullAddr(a, found.ID), nil) {
			l.log.Debug("a peer is on the local network", "peer", found.ID, "addr", a)
		}
	}
	l.dialer.wakeUp()
}

// runLANDiscovery searches for peers on the local network, and responds to their searches. It restarts libp2p's search
// every Pace.LANSearch, because libp2p's search ends for good if the network is down for a moment, and ignores
// network interfaces that appear later.
func (n *Network) runLANDiscovery() {
	failed := false
	for n.ctx.Err() == nil {
		service := mdns.NewMdnsService(n.host, lanService(n.cfg.Genesis), lan{n})
		err := service.Start()
		if err != nil && !failed { // log a warning and try again, because some networks have no multicast
			n.log.Warn("cannot look for peers on the local network, trying again", "error", fmt.Errorf("mDNS: %w", err))
		}
		failed = err != nil
		select {
		case <-n.ctx.Done():
		case <-time.After(n.cfg.Pace.LANSearch):
		}
		_ = service.Close()
	}
}
