package p2p

import (
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/node"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
)

func openResources(t *testing.T, cfg Config) network.ResourceManager {
	t.Helper()
	cfg, err := cfg.orDefaults()
	if err != nil {
		t.Fatal(err)
	}
	limits, err := resources(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = limits.Close() })
	return limits
}

// libp2p's own limits leave room for as many peers as we allow.
func TestLibp2pResourceLimitsScaleWithMaxPeers(t *testing.T) {
	for _, most := range []int{1, DefaultMaxPeers, 1000, 5000} {
		limits := openResources(t, Config{MaxBlock: 1, MaxPeers: most})
		if got := limits.(interface{ GetConnLimit() int }).GetConnLimit(); got < 2*most {
			t.Errorf("for %d peers there may be %d connections", most, got)
		}
	}
}

// All peers may share an address, as a class behind one router does, and connect at once.
func TestManyPeersCanConnectFromOneIPAddress(t *testing.T) {
	for _, most := range []int{DefaultMaxPeers, 500} {
		for _, addr := range []string{"/ip4/203.0.113.7/tcp/9421", "/ip6/2001:db8::7/udp/9421/quic-v1"} {
			limits := openResources(t, Config{MaxBlock: 1, MaxPeers: most})
			open := func() (network.ConnManagementScope, error) {
				return limits.OpenConnection(network.DirInbound, true, ma.StringCast(addr))
			}
			for i := range most {
				c, err := open()
				if err != nil {
					t.Fatalf("connection %d of %d from %s: %v", i+1, most, addr, err)
				}
				defer c.Done()
			}
			if c, err := open(); err == nil {
				c.Done()
				t.Errorf("more than %d connections from %s", most, addr)
			}
		}
	}
}

// However many peers there are, all can send requests at the same time.
func TestAllPeersCanRequestConcurrently(t *testing.T) {
	cfg := Config{MaxBlock: chain.Dev().MaxBlock, MaxPeers: 200}
	limits := openResources(t, cfg)
	for i := range 2 * cfg.MaxPeers {
		s, err := limits.OpenStream(peer.ID(fmt.Sprint("peer ", i/2)), network.DirInbound)
		if err == nil {
			err = s.SetProtocol(syncProtocol(cfg.Genesis))
		}
		if err != nil {
			t.Fatalf("request %d is refused: %v", i+1, err)
		}
		defer s.Done()
	}
}

// stderr is read before the tests start, because `go test -json` then replaces os.Stderr.
var stderr = os.Stderr

// The standard log belongs to the program, which may be a test that runs a node.
func TestStartingHostLeavesStandardLoggerUnchanged(t *testing.T) {
	startPeer(t, dev())
	if log.Writer() != stderr {
		t.Error("the standard log no longer writes to stderr")
	}
}

// disconnectingHost is a host whose peer disconnects after the first check.
type disconnectingHost struct {
	host.Host
	links links
}

type links struct {
	network.Network
	looks int
}

func (h *disconnectingHost) Network() network.Network { return &h.links }

func (l *links) Connectedness(peer.ID) network.Connectedness {
	if l.looks++; l.looks == 1 {
		return network.Connected
	}
	return network.NotConnected
}

// If a peer disconnects during a request, the error is ErrGone, whatever libp2p returns.
func TestRequestReturnsErrGoneIfPeerDisconnects(t *testing.T) {
	a := startPeer(t, dev())
	n := &Network{cfg: a.cfg, host: &disconnectingHost{Host: a.host}, connected: a.connected, protocol: a.protocol}
	if _, err := n.openStream(t.Context(), bare(t).ID()); !errors.Is(err, ErrGone) {
		t.Errorf("got %v, want ErrGone", err)
	}
}

// A peer chooses its user agent, which is stored and displayed.
func TestLongUserAgentIsTruncated(t *testing.T) {
	cfg := dev()
	cfg.Agent = strings.Repeat("ß", 2000)
	a, b := startPeer(t, dev()), startPeer(t, cfg)
	link(t, a, b)
	if agent := a.Peers()[0].Agent; agent != strings.Repeat("ß", node.MaxAgent/2) {
		t.Errorf("an agent of %d bytes is kept", len(agent))
	}
}
