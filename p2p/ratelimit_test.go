package p2p

import (
	"context"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"

	"cairn/chain"
	"cairn/node"
	"cairn/test/testenv"
)

// ignoringHandler is a driver that counts transactions and ignores them.
type ignoringHandler struct {
	*testHandler
	checked atomic.Int32
}

func (h *ignoringHandler) GossipTx(context.Context, node.Peer, *chain.Tx) node.Disposition {
	h.checked.Add(1)
	return node.Ignore
}

// The rate limit bounds how many useless transactions are verified, such as conflicting ones. The sender
// is not blamed, because honest nodes differ.
func TestUselessTransactionsAreRateLimited(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, _ := simulatedPair(t, 0)
		u := &ignoringHandler{testHandler: a.testHandler}
		a.Network.handler = u
		raw := tx("in vain").Bytes()
		const most = costBurst / (2 * costSignature) // one for the message, one for its signature
		for range 2 * most {
			if a.validateAndChargeGossip(t.Context(), a.validateTx, "flooder", raw) != pubsub.ValidationIgnore {
				t.Fatal("a useless transaction was relayed or rejected")
			}
		}
		if n := u.checked.Load(); n != most {
			t.Errorf("%d were checked, want %d", n, most)
		}
		a.validateAndChargeGossip(t.Context(), a.validateTx, "another", raw)
		if u.checked.Load() != most+1 {
			t.Error("another peer was charged for it")
		}
	})
}

// Useful work costs nothing, however much it is, and credit does not accumulate beyond the burst.
func TestRateLimitRefundsUsefulWork(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		l := newRateLimits().get("p")
		for range 10 {
			if !l.take(costBurst) {
				t.Fatal("useful work was charged")
			}
			l.refund(costBurst)
		}
		l.refund(costBurst)
		if got := l.bucket.Tokens(); got != costBurst {
			t.Errorf("the bucket holds %v, want %d", got, costBurst)
		}
		if !l.take(costBurst-1) || !l.take(100) || l.take(1) {
			t.Error("the bucket is not empty after its burst, or was before")
		}
		time.Sleep(time.Second)
		if got := l.bucket.Tokens(); got != costRate-99 {
			t.Errorf("after a second the bucket holds %v, want %d", got, costRate-99)
		}
	})
}

// For a peer that sends many requests and reads no answers, few answers are prepared, and other peers are
// still served.
func TestSlowReaderDoesNotBlockOtherPeers(t *testing.T) {
	cfg := dev()
	cfg.MaxBlock = chain.Main().MaxBlock
	b := startPeer(t, cfg)
	block := &chain.Block{Coinbase: &chain.Coinbase{}, Txs: []*chain.Tx{tx("large")}}
	block.Txs[0].Outputs = make([]chain.Output, cfg.MaxBlock/40-50)
	full := node.Answer{Blocks: slices.Repeat([]chain.RawBlock{block.Bytes()}, 4)}
	var built atomic.Int32
	b.answers(func(_ context.Context, from node.Peer, q node.Request) (node.Answer, error) {
		built.Add(1)
		return full, nil
	})
	h := bare(t)
	q := node.Request{Want: node.WantBodies, IDs: make([]chain.Hash, node.MaxBodies)}
	for range 2 * maxServedEach {
		_, _ = rawStream(t, h, b).Write(framed(q.Append(nil)))
	}
	eventually(t, "answers wait to be read", func() bool { return built.Load() > 0 })
	a := startPeer(t, cfg)
	link(t, a, b)
	for range 5 {
		if got, err := a.Ask(t.Context(), b.ID(), q, nil); err != nil || len(got.Blocks) != 4 {
			t.Fatalf("another peer gets %d blocks: %v", len(got.Blocks), err)
		}
	}
	if n := built.Load() - 5; n > maxServedEach {
		t.Errorf("%d answers are in memory for one peer", n)
	}
}

// A flood of pings is answered no faster than the rate limit allows, and neither is a flood of streams of
// unknown protocols.
func TestPingsAndUnknownProtocolsAreRateLimited(t *testing.T) {
	testenv.SkipIfShort(t)
	const pings, streams = 4000, 500
	for name, flood := range map[string]struct {
		cost  int
		begin func(t *testing.T, from host.Host, to peer.ID)
	}{
		"pings": {pings * costRead, func(t *testing.T, from host.Host, to peer.ID) {
			s := openTo(t, from, to, ping.ID)
			defer s.Reset()
			go func() { _, _ = s.Write(make([]byte, pings*ping.PingSize)) }()
			if _, err := io.ReadFull(s, make([]byte, pings*ping.PingSize)); err != nil {
				t.Error(err)
			}
		}},
		"streams": {streams * costRead, func(t *testing.T, from host.Host, to peer.ID) {
			for range streams {
				if s, err := from.NewStream(network.WithNoDial(t.Context(), "a test"), to, "/nobody/speaks/this"); err == nil {
					_ = s.Reset()
				}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				a, b := simulatedPair(t, 0)
				b.limits.get(a.host.ID()).bucket.ReserveN(time.Now(), costBurst)
				began := time.Now()
				flood.begin(t, a.host, b.host.ID())
				if took, least := time.Since(began), time.Duration(flood.cost)*time.Second/costRate; took < least {
					t.Errorf("it took %v of virtual time, want at least %v", took, least)
				}
			})
		})
	}
}

func openTo(t *testing.T, from host.Host, to peer.ID, what protocol.ID) network.Stream {
	t.Helper()
	s, err := from.NewStream(network.WithNoDial(t.Context(), "a test"), to, what)
	if err != nil {
		t.Fatal(err)
	}
	return s
}
