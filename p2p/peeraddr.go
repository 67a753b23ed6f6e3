package p2p

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/multiformats/go-multistream"

	"cairn/node"
	"cairn/node/timeouts"
)

// Name returns the text form of a peer id, in base58.
func Name(p node.Peer) string { return peer.ID(p).String() }

// ParsePeer parses a peer id as returned by Name.
func ParsePeer(text string) (node.Peer, error) {
	id, err := peer.Decode(text)
	if err != nil {
		return "", fmt.Errorf("%q is not a peer id: %w", text, err)
	}
	return node.Peer(id), nil
}

// parseAddr parses a peer's address, which is a multiaddress or HOST:PORT. A plain TCP address may omit the peer's
// id, and then refers to any peer that answers there.
func parseAddr(text string) (addr ma.Multiaddr, id peer.ID, err error) {
	whole, err := ma.NewMultiaddr(multiaddrOf(text))
	if err != nil {
		return nil, "", fmt.Errorf("peer address %q: write it like 192.0.2.1:29421 or /ip4/192.0.2.1/tcp/29421", text)
	}
	addr, id = peer.SplitAddr(whole)
	if len(addr) == 0 {
		return nil, "", fmt.Errorf("peer address %q has a peer id but no address: put /ip4/ADDRESS/tcp/PORT before it", text)
	}
	if id == "" && !plainTCP(addr) {
		return nil, "", fmt.Errorf("peer address %q: add /p2p/ID, or name its tcp address", text)
	}
	return addr, id, nil
}

// Check returns an error if an address in the configuration is invalid. It neither dials peers nor listens.
func (c Config) Check() error {
	for _, text := range c.Peers {
		if _, _, err := parseAddr(text); err != nil {
			return err
		}
	}
	for _, text := range c.Listen {
		if _, err := ma.NewMultiaddr(text); err != nil {
			return badListen(text)
		}
	}
	return nil
}

// multiaddrOf converts HOST:PORT to a multiaddress, and returns any other text unchanged.
func multiaddrOf(text string) string {
	host, port, err := net.SplitHostPort(text)
	if err != nil || host == "" || strings.Contains(text, "/") {
		return text
	}
	kind := "dns"
	if ip, err := netip.ParseAddr(host); err == nil {
		kind, host = "ip6", ip.Unmap().String()
		if ip.Unmap().Is4() {
			kind = "ip4"
		}
	}
	return "/" + kind + "/" + host + "/tcp/" + port
}

func plainTCP(addr ma.Multiaddr) bool {
	return len(addr) == 2 && addr[1].Protocol().Code == ma.P_TCP
}

// fetchPeerID returns the id of the peer at a TCP address. libp2p only dials peers whose id it knows, so fetchPeerID
// performs a Noise handshake, which reveals the id.
func fetchPeerID(ctx context.Context, addr ma.Multiaddr) (id peer.ID, err error) {
	err = dialAnonymously(ctx, addr, func(conn sec.SecureConn) error {
		id = conn.RemotePeer()
		return nil
	})
	return id, err
}

// dialAnonymously passes an encrypted connection with any peer at a TCP address to use, and then closes it.
func dialAnonymously(ctx context.Context, addr ma.Multiaddr, use func(sec.SecureConn) error) error {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	dialer := manet.Dialer{Dialer: net.Dialer{Timeout: duration(timeouts.Connect)}}
	conn, err := dialer.DialContext(ctx, addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	if err := multistream.SelectProtoOrFail(noise.ID, &greetingChecker{Conn: conn}); err != nil {
		return fmt.Errorf("no libp2p peer there: %w", err)
	}
	key, err := NewKey() // a temporary identity for this handshake
	if err != nil {
		return err
	}
	transport, err := noise.New(noise.ID, key, nil)
	if err != nil {
		return err
	}
	session, err := transport.WithSessionOptions(noise.DisablePeerIDCheck())
	if err != nil {
		return err
	}
	secure, err := session.SecureOutbound(ctx, conn, "")
	if err != nil {
		return err
	}
	return use(secure)
}
