package p2p

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	dht "github.com/libp2p/go-libp2p-kad-dht"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/routing"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/chain"
)

// A distributed hash table (Maymounkov and Mazières, "Kademlia", 2002) finds peers that are not connected to any of
// our neighbours. Their addresses are only added to the address book, as hearsay. The hash table itself never dials a
// peer: the address book decides which peers we connect to.

// dhtPrefix returns the prefix of the hash table's protocol id.
func dhtPrefix(genesis chain.Hash) protocol.ID {
	return protocol.ID("/cairn/" + genesis.String()[:8])
}

func dhtProtocol(genesis chain.Hash) protocol.ID { return dhtPrefix(genesis) + "/kad/1.0.0" }

// openDHT joins the hash table if Config.DHT is set.
func (n *Network) openDHT() (err error) {
	if !n.cfg.DHT {
		return nil
	}
	n.dht, err = dht.New(n.host,
		dht.ProtocolPrefix(dhtPrefix(n.cfg.Genesis)), dht.Mode(dht.ModeServer),
		dht.DisableProviders(), dht.DisableValues(), dht.DisableAutoRefresh(),
		dht.QueryFilter(func(_ any, p peer.AddrInfo) bool { return n.hasOpenConn(p.ID) }), // look-ups ask only connected peers
	)
	if err != nil {
		return fmt.Errorf("p2p: distributed hash table: %w", err)
	}
	return nil
}

// readDHTAnswers reads the answers to a look-up, and adds the addresses in them to the address book.
func (n *Network) readDHTAnswers(walk <-chan *routing.QueryEvent) {
	for e := range walk {
		if e.Type != routing.PeerResponse {
			continue
		}
		if cs := n.host.Network().ConnsToPeer(e.ID); len(cs) > 0 {
			n.addReportedAddrs(e.Responses, cs[0].RemoteMultiaddr())
		}
	}
}

// addReportedAddrs adds addresses of peers to the address book. The parameter teller is the address of the peer that
// reported them.
func (n *Network) addReportedAddrs(peers []*peer.AddrInfo, teller ma.Multiaddr) {
	fresh := false
	for _, found := range peers {
		for _, a := range usefulAddrs(found.Addrs) {
			fresh = n.addrBook.addReportedAddr(fullAddr(a, found.ID), teller) || fresh
		}
	}
	if fresh {
		n.dialer.wakeUp()
	}
}

// usefulAddrs returns up to maxAddrsEach of a peer's addresses. It omits local IPv4 addresses if the peer has a
// public IPv4 address, and likewise for IPv6.
func usefulAddrs(addrs []ma.Multiaddr) []ma.Multiaddr {
	// whether the peer has a public IPv4 address (key 32) or a public IPv6 address (key 128); the keys are the lengths of
	// the addresses in bits
	public := map[int]bool{}
	for _, a := range addrs {
		if ip, ok := ipOf(a); ok && !isLocal(ip) {
			public[ip.BitLen()] = true
		}
	}
	useful := slices.DeleteFunc(slices.Clone(addrs), func(a ma.Multiaddr) bool {
		ip, ok := ipOf(a)
		return ok && isLocal(ip) && public[ip.BitLen()]
	})
	return useful[:min(len(useful), maxAddrsEach)]
}

// runDHTDiscovery periodically looks up a random key, because each answer contains addresses of other peers.
func (n *Network) runDHTDiscovery() {
	for succeeded := false; ; succeeded = n.lookUpRandomKey() {
		wait := n.cfg.Pace.DHTSearch
		if !succeeded {
			wait /= 8
		}
		select {
		case <-n.ctx.Done():
			return
		case <-time.After(wait):
		}
	}
}

// lookUpRandomKey looks up a random key, and reports whether a peer answered.
func (n *Network) lookUpRandomKey() bool {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.Pace.Whole)
	defer cancel()
	ctx, told := routing.RegisterForQueryEvents(ctx)
	if !n.tasks.run(func() { n.readDHTAnswers(told) }) {
		return false
	}
	closest, err := n.dht.GetClosestPeers(ctx, rand.Text())
	if err != nil && n.ctx.Err() == nil {
		n.log.Debug("a look-up in the distributed hash table failed", "error", err)
	}
	return len(closest) > 0
}

func (n *Network) closeDHT() {
	if n.dht == nil {
		return
	}
	if err := n.dht.Close(); err != nil {
		n.log.Debug("closing the distributed hash table", "error", err)
	}
}
