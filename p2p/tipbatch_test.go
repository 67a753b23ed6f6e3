package p2p

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/node"
)

func sendTip(t *testing.T, from testPeer, counter uint64, relay bool) {
	t.Helper()
	err := from.SendTip(claim(counter), relay)
	if err != nil {
		t.Fatal(err)
	}
}

func TestSendTipIsRelayedOnlyOnRequestAndWithItsAge(t *testing.T) {
	t.Parallel()
	a, b, c := line(t)
	sendTip(t, a, 1, false)
	if got := next(t, b.tips); got.what.Counter != 1 || got.what.Peer != a.ID() {
		t.Fatalf("the peer heard %+v", got.what)
	}
	sendTip(t, b, 1, false) // takes along all claims that b wants to relay
	if got := next(t, c.tips); got.what.Peer != b.ID() {
		t.Fatal("a claim for peers only was relayed")
	}
	sendTip(t, a, 2, true)
	got := next(t, c.tips)
	if got.what.Counter != 2 || got.what.Peer != a.ID() || got.what.Delay < chain.Time(holdEach.Milliseconds()) {
		t.Errorf("the distant node heard %+v", got.what)
	}
}

// The topic for batches is optional.
func TestSendTipReachesPeersWithoutBatches(t *testing.T) {
	t.Parallel()
	a := startPeer(t, dev())
	old := bare(t)
	ps, err := pubsub.NewGossipSub(t.Context(), old, pubsub.WithMessageSignaturePolicy(pubsub.StrictNoSign), pubsub.WithNoAuthor(),
		pubsub.WithMessageIdFn(messageID))
	if err != nil {
		t.Fatal(err)
	}
	tips, err := ps.Join(a.gossip.tip.String())
	if err != nil {
		t.Fatal(err)
	}
	heard, err := tips.Subscribe()
	if err = errors.Join(err, old.Connect(t.Context(), infoOf(a.host))); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the subscription", func() bool { return len(a.gossip.tip.ListPeers()) == 1 })
	sendTip(t, a, 1, false)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	m, err := heard.Next(ctx)
	if err != nil {
		t.Fatal(err)
	}
	got, err := verifyTip(a.cfg.Genesis, m.Data)
	if err != nil || got.Peer != a.ID() {
		t.Errorf("heard %+v: %v", got, err)
	}
}

func TestBatchedTipPrefixDecidesRelaying(t *testing.T) {
	other := []shortPeer{shorten("another peer")}
	for name, c := range map[string]struct {
		fromAuthor bool
		prefix     tipPrefix
		held, hold time.Duration
		skipsOther bool
	}{
		"the author serves a peer":  {true, tipPrefix{relay: true, served: other}, 0, holdEach, true},
		"nearly overdue":            {false, tipPrefix{held: 3 * time.Second}, 3 * time.Second, time.Second, false},
		"a relay exaggerates":       {false, tipPrefix{held: 25 * time.Second}, maxHeld, holdAll - maxHeld, false},
		"a relay tries to suppress": {false, tipPrefix{served: other}, 0, holdEach, false},
	} {
		n, h := unconnected()
		author, data := batchedClaim(t, c.prefix)
		from := peer.ID("relay")
		if c.fromAuthor {
			from = peer.ID(author)
		}
		if disposition, err := n.validateAndQueueTip(t.Context(), from, data); disposition != node.Ignore {
			t.Fatalf("%s: %v, %v", name, disposition, err)
		}
		if got := next(t, h.tips).what.Delay; got != chain.Time(c.held.Milliseconds()) {
			t.Errorf("%s: held for %d ms", name, got)
		}
		q := n.tipQueue.takeAll()[author]
		if q == nil || q.due.Sub(q.arrived) != c.hold || slices.Contains(q.holders, other[0]) != c.skipsOther || q.prefix.served != nil {
			t.Errorf("%s: queued %+v", name, q)
		}
	}
}

func TestBatchedTipNeedsSignatureUnlessItStaysWithItsAuthorsPeer(t *testing.T) {
	for _, c := range []struct {
		fromAuthor, relay bool
		want              node.Disposition
	}{{true, false, node.Ignore}, {true, true, node.Reject}, {false, false, node.Reject}, {false, true, node.Reject}} {
		n, _ := unconnected()
		author, data := batchedClaim(t, tipPrefix{relay: c.relay})
		data[len(data)-1]++
		from := peer.ID("relay")
		if c.fromAuthor {
			from = peer.ID(author)
		}
		if got, _ := n.validateAndQueueTip(t.Context(), from, data); got != c.want || len(n.tipQueue.takeAll()) > 0 {
			t.Errorf("%+v: the disposition is %v, or the claim was queued", c, got)
		}
	}
}

func FuzzBatchedTipWithoutSignatureIsRejected(f *testing.F) {
	for _, data := range [][]byte{nil, {1}, {1, 0, 0}, {1, 0, 7}, {1, 255, 1, 1, 2, 3, 4, 5, 6, 7, 8, 9}} {
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		n, _ := unconnected()
		if disposition, _ := n.validateAndQueueTip(t.Context(), "relay", data); disposition != node.Reject {
			t.Errorf("the disposition is %v", disposition)
		}
	})
}

// unconnected returns a network that can validate tip claims, but never sends them.
func unconnected() (*Network, *testHandler) {
	h := newTestHandler()
	return &Network{
		cfg: dev(), handler: h, connected: newConnectedPeers(0), limits: newRateLimits(), tipQueue: newTipQueue(),
		tipClaims: &tipClaimLimits{claimers: map[peer.ID]*claimer{}},
	}, h
}

func TestResponsivePeersHaveAnsweredTheLatestPing(t *testing.T) {
	a, b := linkedPair(t, dev())
	eventually(t, "b is responsive", func() bool { return slices.Equal(a.connected.responsivePeers(), []peer.ID{peer.ID(b.ID())}) })
	eventually(t, "b is not responsive", func() bool {
		a.connected.withPeer(peer.ID(b.ID()), func(m *connectedPeer) { m.health.answered[m.conns[0]] = time.Now().Add(-7 * time.Second) })
		return len(a.connected.responsivePeers()) == 0
	})
}

// batchedClaim returns a message of a new author.
func batchedClaim(t *testing.T, prefix tipPrefix) (node.Peer, []byte) {
	key, id := newIdentity(t)
	said := claim(1)
	said.Peer = node.Peer(id)
	return said.Peer, append(prefix.encode(), signClaim(t, key, said)...)
}

func TestTipPacketsOmitHoldersAndStaleClaims(t *testing.T) {
	a, b, c := line(t)
	q := newTipQueue()
	author, data := batchedClaim(t, tipPrefix{})
	q.add(author, &queuedTip{counter: 1, arrived: time.Now()})
	q.noteDuplicate(peer.ID(a.ID()), data)
	q.add("suspended", &queuedTip{arrived: time.Now().Add(-maxHeld - time.Second)})
	packets := b.buildTipPackets(q.takeAll())
	if len(packets) != 1 || len(packets[peer.ID(c.ID())].GetPublish()) != 1 {
		t.Errorf("packets: %v", packets)
	}
}
