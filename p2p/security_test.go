package p2p

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"math/big"
	"net"
	"testing"
	"time"

	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	"github.com/multiformats/go-multistream"
)

// TLS is our last choice, because it fails if the clocks differ much. Hosts with libp2p's defaults, which
// offer it first, can still connect to us, and we to them.
func TestSecureTransportIsNegotiatedWithTLSAsLastChoice(t *testing.T) {
	a, h := startPeer(t, dev()), bare(t)
	dialHost(t, a, h)
	if got := a.host.Network().ConnsToPeer(h.ID())[0].ConnState().Security; got != "/noise" {
		t.Errorf("we dial with %s", got)
	}
	other := bare(t)
	connect(t, other, a)
	if got := other.Network().ConnsToPeer(a.host.ID())[0].ConnState().Security; got != libp2ptls.ID {
		t.Errorf("libp2p's defaults dial us with %s", got)
	}
}

// PersistentPeers reports the clock of a peer that only speaks TLS and is three hours ahead.
func TestLargeClockSkewOfTLSOnlyPeerIsReported(t *testing.T) {
	key, id := newIdentity(t)
	made := time.Now().Add(3 * time.Hour)
	identity, err := libp2ptls.NewIdentity(key, libp2ptls.WithCertTemplate(&x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: made.Add(-time.Hour), NotAfter: made.Add(24 * time.Hour),
	}))
	if err != nil {
		t.Fatal(err)
	}
	l, addr := listenTCP(t)
	config, _ := identity.ConfigForPeer("")
	go greetWithTLS(l, config)
	cfg := eager()
	cfg.Peers = []string{fullAddr(addr, id)}
	a := startPeer(t, cfg)
	eventually(t, "the clocks are reported", func() bool { return errors.Is(a.PersistentPeers()[0].Trouble, ErrClock) })
}

func greetWithTLS(l net.Listener, config *tls.Config) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		offer := multistream.NewMultistreamMuxer[string]()
		offer.AddHandler(libp2ptls.ID, nil)
		if _, _, err := offer.Negotiate(c); err == nil {
			_ = tls.Server(c, config).Handshake()
		}
		_ = c.Close()
	}
}
