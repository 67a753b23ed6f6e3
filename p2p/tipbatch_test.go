package p2p

import (
	"context"
	"errors"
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
	if got.what.Counter != 2 || got.what.Peer != a.ID() || got.what.Held < chain.Time(holdEach.Milliseconds()) {
		t.Errorf("the distant node heard %+v", got.what)
	}
}

// Nodes up to version 0.4.0 do not know the topic for batches.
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

func TestBatchedTipPrefixLimitsHolding(t *testing.T) {
	a := startPeer(t, dev())
	for name, c := range map[string]struct {
		prefix     []byte
		held, hold time.Duration
	}{
		"fresh":                     {[]byte{1, 0}, 0, holdEach},
		"nearly overdue":            {[]byte{1, 35}, 3500 * time.Millisecond, 500 * time.Millisecond},
		"a relay exaggerates":       {[]byte{1, 255}, maxHeld, holdAll - maxHeld},
		"a relay tries to suppress": {[]byte{0, 0}, 0, holdEach},
	} {
		author, data := batchedClaim(t, c.prefix)
		if _, err := a.validateBatchedTip(t.Context(), "relay", data); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := next(t, a.tips).what.Held; got != chain.Time(c.held.Milliseconds()) {
			t.Errorf("%s: held for %d ms", name, got)
		}
		if q := a.tipQueue.take()[author]; q != nil && q.due.Sub(q.arrived) != c.hold { // nil if it is already sent
			t.Errorf("%s: waits for %v", name, q.due.Sub(q.arrived))
		}
	}
	for _, data := range [][]byte{nil, {1}, {1, 0}, {1, 0, 7}} {
		if verdict, _ := a.validateBatchedTip(t.Context(), "relay", data); verdict != node.Reject {
			t.Errorf("%v: %v", data, verdict)
		}
	}
}

// batchedClaim returns a message of a new author.
func batchedClaim(t *testing.T, prefix []byte) (node.Peer, []byte) {
	key, said := newKey(t), claim(1)
	id, _ := peer.IDFromPrivateKey(key)
	said.Peer = node.Peer(id)
	signed, err := signTip(key, dev().Genesis, said)
	if err != nil {
		t.Fatal(err)
	}
	return said.Peer, append(prefix, signed...)
}

func TestTipPacketsOmitHoldersAndStaleClaims(t *testing.T) {
	a, b, c := line(t)
	q := newTipQueue()
	author, data := batchedClaim(t, []byte{1, 0})
	q.add(author, &queuedTip{signed: withoutPrefix(data), counter: 1, arrived: time.Now()})
	q.noteDuplicate(peer.ID(a.ID()), data)
	q.add("suspended", &queuedTip{arrived: time.Now().Add(-maxHeld - time.Second)})
	packets := b.tipPackets(q.take())
	if len(packets) != 1 || len(packets[peer.ID(c.ID())].GetPublish()) != 1 {
		t.Errorf("packets: %v", packets)
	}
}
