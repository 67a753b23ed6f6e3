package p2p

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/libp2p/zeroconf/v2"

	"cairn/chain"
)

// The records are those of libp2p's specification for mDNS, so nodes that use libp2p's own service find ours. That
// service is not used here: on a system without IPv6, it finds nothing, and cannot be closed.
const (
	lanDomain     = "local"
	lanAddrPrefix = "dnsaddr=" // begins a TXT record with one address of a peer
	lanPort       = 4001       // the SRV record needs a port, which peers ignore
)

// lanService returns the name of our service in mDNS (DNS service discovery, RFC 6763). The name depends on the
// genesis block, so that nodes of different networks do not find each other.
func lanService(genesis chain.Hash) string {
	return "_cairn-" + genesis.String()[:8] + "._udp"
}

// runLANDiscovery searches for peers on the local network, and responds to their searches. It starts again every
// Pace.LANSearch, because a search ends for good if the network is down for a moment, and ignores network interfaces
// that appear later.
func (n *Network) runLANDiscovery() {
	failed := false
	for n.ctx.Err() == nil {
		round, cancel := context.WithTimeout(n.ctx, n.cfg.Pace.LANSearch)
		err := n.discoverOnLAN(round)
		if err != nil && !failed { // log a warning and try again, because some networks have no multicast
			n.log.Warn("cannot look for peers on the local network, trying again", "error", fmt.Errorf("mDNS: %w", err))
		}
		failed = err != nil
		<-round.Done()
		cancel()
	}
}

// discoverOnLAN announces this node and searches for others, until ctx ends. One working IP family is enough.
func (n *Network) discoverOnLAN(ctx context.Context) error {
	responder, err := n.announceOnLAN()
	if err != nil {
		return err
	}
	defer responder.Shutdown()
	var err4, err6 error
	var searches sync.WaitGroup // a single search for both families would fail if one is missing
	searches.Go(func() { err4 = n.searchLAN(ctx, zeroconf.IPv4) })
	searches.Go(func() { err6 = n.searchLAN(ctx, zeroconf.IPv6) })
	searches.Wait()
	if err4 == nil || err6 == nil {
		return nil
	}
	return errors.Join(err4, err6)
}

// announceOnLAN starts to answer searches with this node's addresses, under a random name.
func (n *Network) announceOnLAN() (*zeroconf.Server, error) {
	addrs, err := n.host.Network().InterfaceListenAddresses()
	if err != nil {
		return nil, err
	}
	var texts, ips []string // peers read only the texts, but ignore an answer without an A or AAAA record
	hasFamily := map[int]bool{}
	for _, a := range addrs {
		ip, ok := ipOf(a)
		if !ok {
			continue
		}
		texts = append(texts, lanAddrPrefix+fullAddr(a, n.host.ID()))
		if !hasFamily[ip.BitLen()] {
			hasFamily[ip.BitLen()] = true
			ips = append(ips, ip.String())
		}
	}
	if len(ips) == 0 {
		return nil, errors.New("the node listens on no IP address")
	}
	name := strings.ToLower(rand.Text())
	return zeroconf.RegisterProxy(name, lanService(n.cfg.Genesis), lanDomain, lanPort, name, ips, texts, nil)
}

// searchLAN adds the peers that answer over one IP family to the address book, until ctx ends.
func (n *Network) searchLAN(ctx context.Context, family zeroconf.IPType) error {
	found, ended := make(chan *zeroconf.ServiceEntry), make(chan error, 1)
	go func() {
		ended <- zeroconf.Browse(ctx, lanService(n.cfg.Genesis), lanDomain, found, zeroconf.SelectIPTraffic(family))
	}()
	for {
		select {
		case entry, open := <-found:
			if !open {
				return <-ended
			}
			n.addLANAddrs(entry.Text)
		case err := <-ended: // if the search cannot begin, Browse leaves found open
			return err
		}
	}
}

// addLANAddrs adds the addresses in the TXT records of one answer to the address book.
func (n *Network) addLANAddrs(texts []string) {
	for _, text := range texts[:min(len(texts), maxAddrsEach)] {
		reported, isAddr := strings.CutPrefix(text, lanAddrPrefix)
		addr, id, err := parseAddr(reported)
		if !isAddr || err != nil || id == n.host.ID() {
			continue
		}
		if n.addrBook.addReportedAddr(reported, nil) {
			n.log.Debug("a peer is on the local network", "peer", id, "addr", addr)
		}
	}
	n.dialer.wakeUp()
}
