package p2p

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/crypto/pb"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/metrics"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	libp2pquic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/libp2p/go-libp2p/x/rate"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/node/timeouts"
)

// newHost creates a libp2p host without relaying or discovery. NAT traversal is enabled only if Config.NAT is set.
// The host does not listen yet, because our protocols must be registered before the first peer dials.
func newHost(cfg Config, g *connGater, bw metrics.Reporter) (host.Host, error) {
	if cfg.Key == nil || cfg.Key.Type() != pb.KeyType_Ed25519 {
		return nil, errors.New("p2p: Key must be an Ed25519 key")
	}
	limits, err := resources(cfg)
	if err != nil {
		return nil, fmt.Errorf("p2p: resource limits: %w", err)
	}
	options := []libp2p.Option{
		libp2p.Identity(cfg.Key),
		libp2p.NoListenAddrs,
		libp2p.UserAgent(cfg.Agent),
		libp2p.ConnectionGater(g),
		libp2p.ConnectionManager(connmgr.NullConnMgr{}), // connection limits are enforced by connections.go and eviction.go
		libp2p.ResourceManager(limits),
		libp2p.BandwidthReporter(bw),
		libp2p.Transport(newTCPTransport),
		libp2p.Transport(libp2pquic.NewTransport),
		libp2p.SwarmOpts(swarm.WithDialTimeout(dialTimeout), swarm.WithDialTimeoutLocal(dialTimeout)),
		// After a long outage, these detectors would conclude that UDP or IPv6 is blocked, and refuse 99 of 100 dials.
		libp2p.UDPBlackHoleSuccessCounter(nil),
		libp2p.IPv6BlackHoleSuccessCounter(nil),
		libp2p.DisableRelay(),
		counters(cfg),
	}
	options = append(options, reachability(cfg)...)
	h, err := libp2p.New(options...)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("p2p: %w", err), limits.Close())
	}
	return h, nil
}

// newTCPTransport returns libp2p's TCP transport with our timeouts. Only a custom upgrader can allow more than 15 s for
// the handshake of an inbound connection.
func newTCPTransport(
	key crypto.PrivKey, muxers []upgrader.StreamMuxer, limits network.ResourceManager, gater connmgr.ConnectionGater,
) (*tcp.TcpTransport, error) {
	viaNoise, noiseErr := noise.New(noise.ID, key, muxers)
	viaTLS, tlsErr := libp2ptls.New(libp2ptls.ID, key, muxers)
	if err := errors.Join(noiseErr, tlsErr); err != nil {
		return nil, err
	}
	// Noise is preferred to TLS: a TLS handshake fails if the two clocks differ by more than an hour, and then the
	// nodes cannot exchange the hellos that would reveal the difference.
	security := []sec.SecureTransport{viaNoise, viaTLS}
	u, err := upgrader.New(security, muxers, nil, limits, gater, upgrader.WithAcceptTimeout(duration(timeouts.Handshake)))
	if err != nil {
		return nil, err
	}
	// With port reuse, a second node could listen on our port and receive connections that are meant for us.
	return tcp.NewTCPTransport(u, limits, nil, tcp.DisableReuseport(), tcp.WithConnectionTimeout(duration(timeouts.Connect)))
}

// reachability returns the libp2p options that let peers reach a node behind a router: port mapping, and AutoNAT,
// which asks peers to dial us back.
func reachability(cfg Config) []libp2p.Option {
	if cfg.NAT {
		return []libp2p.Option{libp2p.NATPortMap(), libp2p.EnableAutoNATv2()}
	}
	return []libp2p.Option{libp2p.DisableIdentifyAddressDiscovery()}
}

func counters(cfg Config) libp2p.Option {
	if cfg.Metrics == nil {
		return libp2p.DisableMetrics()
	}
	return libp2p.PrometheusRegisterer(cfg.Metrics)
}

// listen listens on all given addresses. The error names the address that failed.
func listen(h host.Host, addrs []string) error {
	for _, text := range addrs {
		addr, err := ma.NewMultiaddr(text)
		if err != nil {
			return badListen(text)
		}
		switch err := open(h, addr); {
		case errors.Is(err, swarm.ErrNoTransport):
			return badListen(text)
		case err != nil:
			return fmt.Errorf("listen on %s: %w", text, err)
		}
	}
	return nil
}

// listenIfFree listens on the optional addresses in Config.IfFree, and only logs errors.
func listenIfFree(h host.Host, addrs []string, log *slog.Logger) {
	for _, addr := range addrs {
		err := listen(h, []string{addr})
		switch {
		case err == nil:
		case strings.HasPrefix(addr, "/ip6/") && !hasIPv6():
			log.Debug("this system has no IPv6", "err", err)
		default:
			log.Warn("cannot listen on an optional address: peers that use it cannot connect", "err", err)
		}
	}
}

// hasIPv6 reports whether the system can open an IPv6 socket.
func hasIPv6() bool {
	c, err := net.ListenUDP("udp6", nil)
	return err == nil && c.Close() == nil
}

func badListen(text string) error {
	return fmt.Errorf("listen address %q: write it like /ip4/127.0.0.1/tcp/29421, or /ip4/127.0.0.1/udp/29421/quic-v1", text)
}

// open listens on one address. Unlike libp2p's Listen method, it returns an error that errors.Is can match.
func open(h host.Host, addr ma.Multiaddr) error {
	if one, ok := h.Network().(interface{ AddListenAddr(ma.Multiaddr) error }); ok {
		return one.AddListenAddr(addr)
	}
	return h.Network().Listen(addr)
}

// connectNow connects to a peer despite libp2p's backoff of up to five minutes, and waits for its protocols.
// A forced dial would do both, but panics in libp2p if the host closes at that moment.
func connectNow(ctx context.Context, h host.Host, to peer.AddrInfo) error {
	if s, ok := h.Network().(*swarm.Swarm); ok {
		s.Backoff().Clear(to.ID)
	}
	if err := h.Connect(ctx, to); err != nil {
		return err
	}
	return awaitIdentify(ctx, h, to.ID) // Connect does not wait if the peer has just dialled us
}

// awaitIdentify waits for the identify protocol on the newest connection to a peer.
func awaitIdentify(ctx context.Context, h host.Host, id peer.ID) error {
	basic, ok := h.(interface{ IDService() identify.IDService })
	conns := h.Network().ConnsToPeer(id)
	if !ok || len(conns) == 0 {
		return nil
	}
	select {
	case <-basic.IDService().IdentifyWait(conns[len(conns)-1]):
		return nil
	case <-ctx.Done():
		return fmt.Errorf("identify the peer: %w", ctx.Err())
	}
}

// resources returns libp2p's resource manager, which limits the connections, streams and memory of each peer and of
// all peers together. libp2p's defaults allow eight connections per address, and a new one every five seconds. With
// those limits, a school class behind one router could not connect.
func resources(cfg Config) (network.ResourceManager, error) {
	scaling := rcmgr.DefaultLimits
	libp2p.SetDefaultServiceLimits(&scaling)
	allowPeers(&scaling.SystemBaseLimit, cfg.MaxPeers)
	// limits for connections that are still in their handshake; all peers may redial at once
	allowPeers(&scaling.TransientBaseLimit, cfg.MaxPeers)
	// libp2p keeps a fifth of each limit in reserve, so the limit for a stream is twice the size of the largest
	// answer.
	largest := int64(largestAnswer(cfg.MaxBlock) + maxRequest)
	scaling.StreamBaseLimit.Memory = max(scaling.StreamBaseLimit.Memory, 2*largest)
	requests := maxServed + servedEach*cfg.MaxPeers
	each, every := max(6*largest, 3*maxFlightEach), max(24*largest, 3*maxFlight+int64(requests)*smallAnswer)
	scaling.PeerBaseLimit.Memory = max(scaling.PeerBaseLimit.Memory, each)
	one := streams(maxServedEach, maxAsksEach, each)
	all := streams(requests, requests, every)
	none := rcmgr.BaseLimitIncrease{}
	scaling.AddServiceLimit(service, all, none)
	scaling.AddServicePeerLimit(service, one, none)
	required, withReceipts := syncProtocols(cfg)
	g := cfg.Genesis
	for _, sync := range []protocol.ID{required, withReceipts, voteProtocol(g), censusProtocol(g), offerProtocol(g)} {
		scaling.AddProtocolLimit(sync, all, none)
		scaling.AddProtocolPeerLimit(sync, one, none)
	}
	table := dhtProtocol(cfg.Genesis)
	scaling.AddProtocolLimit(table, streams(maxServed, maxServed, maxFlight), none)
	scaling.AddProtocolPeerLimit(table, streams(maxServedEach, maxAsksEach, maxFlightEach), none)
	return rcmgr.NewResourceManager(
		rcmgr.NewFixedLimiter(scaling.AutoScale()),
		rcmgr.WithMetricsDisabled(),
		rcmgr.WithNetworkPrefixLimit(unlimited(localNets4), unlimited(localNets6)),
		rcmgr.WithLimitPerSubnet(connLimits(cfg.MaxPeers)),
		rcmgr.WithConnRateLimiters(connRates(cfg.MaxPeers)),
	)
}

// allowPeers raises those limits that are too low for maxPeers peers.
func allowPeers(l *rcmgr.BaseLimit, maxPeers int) {
	conns := 2 * maxPeers // two connections for each peer, because both sides may dial at the same time
	l.Conns, l.ConnsInbound, l.ConnsOutbound = max(l.Conns, conns), max(l.ConnsInbound, conns), max(l.ConnsOutbound, conns)
	l.FD = max(l.FD, conns)
	each := 16 // maximum number of streams per connection, as in libp2p's defaults
	l.Streams, l.StreamsInbound, l.StreamsOutbound = max(l.Streams, each*conns), max(l.StreamsInbound,
		each*conns), max(l.StreamsOutbound, each*conns)
}

func streams(in, out int, memory int64) rcmgr.BaseLimit {
	return rcmgr.BaseLimit{Streams: in + out, StreamsInbound: in, StreamsOutbound: out, Memory: memory}
}

// Loopback, link-local and private address ranges, where many nodes may share an address.
var (
	localNets4 = prefixes("127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "169.254.0.0/16")
	localNets6 = prefixes("::1/128", "fc00::/7", "fe80::/10")
)

func prefixes(texts ...string) (ps []netip.Prefix) {
	for _, t := range texts {
		ps = append(ps, netip.MustParsePrefix(t))
	}
	return ps
}

func unlimited(ps []netip.Prefix) (limits []rcmgr.NetworkPrefixLimit) {
	for _, p := range ps {
		limits = append(limits, rcmgr.NetworkPrefixLimit{Network: p, ConnCount: math.MaxInt})
	}
	return limits
}

// siteFactor is how many times higher the limits are for an IPv6 /48 than for a /56, the network of a single
// customer.
const siteFactor = 5

// connLimits returns the maximum number of connections per IPv4 address and per IPv6 subnet. All peers may share one
// address, as a class behind one router does, because eviction keeps slots available for peers from other addresses.
func connLimits(maxPeers int) (v4, v6 []rcmgr.ConnLimitPerSubnet) {
	most := max(8, maxPeers)
	return []rcmgr.ConnLimitPerSubnet{{PrefixLength: 32, ConnCount: most}},
		[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 56, ConnCount: most}, {PrefixLength: 48, ConnCount: siteFactor * most}}
}

// connRates limits how many new connections per minute one address may open. The limit allows all peers to share the
// address, to redial at once, and then to redial once a minute each. A dial takes two connections if the dialling
// peer does not know our id yet (fetchPeerID). Local addresses have no limit.
func connRates(maxPeers int) *rate.Limiter {
	burst := 2 * max(8, maxPeers)
	one := rate.Limit{RPS: float64(burst) / 60, Burst: burst}
	site := rate.Limit{RPS: siteFactor * one.RPS, Burst: siteFactor * one.Burst}
	l := &rate.Limiter{SubnetRateLimiter: rate.SubnetLimiter{
		IPv4SubnetLimits: []rate.SubnetLimit{{PrefixLength: 32, Limit: one}},
		IPv6SubnetLimits: []rate.SubnetLimit{{PrefixLength: 56, Limit: one}, {PrefixLength: 48, Limit: site}},
		GracePeriod:      time.Minute,
	}}
	for _, p := range slices.Concat(localNets4, localNets6) {
		l.NetworkPrefixLimits = append(l.NetworkPrefixLimits, rate.PrefixLimit{Prefix: p})
	}
	return l
}
