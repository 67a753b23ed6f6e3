package p2p

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-varint"

	"cairn/chain"
	"cairn/node"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// syncLog is a log that can be read while it is written.
type syncLog struct{ testproc.Buffer }

func (l *syncLog) count(words string) int { return strings.Count(l.String(), words) }

// captureLog sets the logger of cfg, and returns its log.
func captureLog(cfg *Config) *syncLog {
	log := &syncLog{}
	cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
	return log
}

// A peer of another genesis is disconnected every time, and logged once.
func TestGenesisMismatchIsLoggedOnce(t *testing.T) {
	other := dev()
	other.Genesis = chain.Regtest().GenesisID()
	b := startPeer(t, other)
	cfg := dev()
	cfg.Pace.Stranger = time.Millisecond
	log := captureLog(&cfg)
	a := startPeer(t, cfg)
	for range 3 {
		if err := b.Connect(t.Context(), a.Addrs()[0]); err != nil {
			t.Fatal(err)
		}
		eventually(t, "a disconnects b", func() bool { return !a.connected.isConnected(b.host.ID()) })
		_ = b.Disconnect(Name(a.ID()))
	}
	expectNone(t, a.joined)
	if n := log.count("another network"); n != 1 {
		t.Errorf("logged %d times", n)
	}
	if log.count(Name(b.ID())+" agent=cairn/test ip=127.0.0.1\n") != 1 {
		t.Errorf("the log does not identify the peer:\n%s", log)
	}
	if len(a.Bans()) != 0 {
		t.Errorf("banned for being of another network: %+v", a.Bans())
	}
}

// A peer that opens gossip streams and never completes a message keeps one stream, and other peers are
// still heard.
func TestSlowLorisOnGossipDoesNotBlockOtherPeers(t *testing.T) {
	b, a := linkedPair(t, dev())
	h := bare(t)
	connect(t, h, a)
	half := append(varint.ToUvarint(maxGossip-1), make([]byte, 100)...)
	for range 50 {
		s := openTo(t, h, a.host.ID(), pubsub.GossipSubID_v11)
		_, _ = s.Write(half)
	}
	eventually(t, "one stream is left", func() bool { return inbound(a, h.ID(), pubsub.GossipSubID_v11) == 1 })
	publishTx(t, b, "meanwhile")
	expectTx(t, a, "meanwhile")
	if score := a.misbehaviour.faultScore(h.ID()); score != 0 {
		t.Errorf("slowness counts as a fault: %v", score)
	}
}

// A flood of connections from many peers never takes more slots than there are, and connected peers are
// still heard.
func TestConnectionFloodDoesNotExceedPeerLimit(t *testing.T) {
	testenv.SkipIfShort(t)
	cfg := dev()
	cfg.MaxPeers = 12
	a, friend := startPeer(t, cfg), startPeer(t, dev())
	link(t, friend, a)
	var flood sync.WaitGroup
	for range 8 {
		flood.Go(func() {
			for range 5 {
				_ = bare(t).Connect(context.WithoutCancel(t.Context()), infoOf(a.host))
			}
		})
	}
	flood.Wait()
	eventually(t, "no more than allowed are left", func() bool { return len(a.host.Network().Peers()) <= cfg.MaxPeers })
	publishTx(t, friend, "still here")
	if got := next(t, a.txs); got.from != friend.ID() {
		t.Errorf("heard %+v", got)
	}
}

// blockedHandler is a driver that does not finish validating transactions.
type blockedHandler struct {
	*testHandler
	now, most atomic.Int64
	hold      chan struct{}
}

func (h *blockedHandler) GossipTx(context.Context, node.Peer, *chain.Tx) node.Disposition {
	if n := h.now.Add(1); n > h.most.Load() {
		h.most.Store(n)
	}
	defer h.now.Add(-1)
	<-h.hold
	return node.Accept
}

// Of a flood of gossip on one topic, a limited number of messages is validated at once and the rest is
// dropped. Other topics are not affected.
func TestGossipQueuesAreBounded(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, b := simulatedPair(t, time.Millisecond) // in real time, a slow b could drop the claim from a full queue
		s := &blockedHandler{testHandler: b.testHandler, hold: make(chan struct{})}
		b.Network.handler = s
		sent := 0
		eventually(t, "b validates as many transactions as allowed", func() bool {
			for range 100 {
				sent++
				publishTx(t, a, fmt.Sprint("flood ", sent))
			}
			return s.now.Load() == txsAtOnce && sent > 2*(txsAtOnce+gossipQueue)
		})
		if err := a.PublishTip(claim(1)); err != nil {
			t.Fatal(err)
		}
		next(t, b.tips)
		close(s.hold)
		eventually(t, "b is idle again", func() bool { return s.now.Load() == 0 })
		if n := s.most.Load(); n > txsAtOnce {
			t.Errorf("%d are validated at once", n)
		}
	})
}

// A peer that opens streams of the hash table and never completes a request keeps as many as one peer may
// have, and other peers are still answered.
func TestSlowLorisOnDHTDoesNotBlockOtherPeers(t *testing.T) {
	cfg := dev()
	cfg.DHT = true
	b, a := linkedPair(t, cfg)
	h := bare(t)
	connect(t, h, a)
	half := append(varint.ToUvarint(1000), make([]byte, 100)...)
	for range 10 * maxServedEach {
		if s, err := h.NewStream(network.WithNoDial(t.Context(), "a test"), a.host.ID(), dhtProtocol(cfg.Genesis)); err == nil {
			_, _ = s.Write(half)
		}
	}
	eventually(t, "the others are gone", func() bool {
		n := inbound(a, h.ID(), dhtProtocol(cfg.Genesis))
		return n > 0 && n <= maxServedEach
	})
	if err := b.dht.Ping(t.Context(), a.host.ID()); err != nil {
		t.Errorf("another peer is not answered: %v", err)
	}
}

// inbound counts the streams of a protocol that a peer has opened.
func inbound(at testPeer, from peer.ID, of protocol.ID) (streams int) {
	for _, c := range at.host.Network().ConnsToPeer(from) {
		for _, s := range c.GetStreams() {
			if s.Stat().Direction == network.DirInbound && s.Protocol() == of {
				streams++
			}
		}
	}
	return streams
}
