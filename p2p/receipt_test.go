package p2p

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"cairn/node"
)

var poolRequest = node.Request{Want: node.WantPool}

func TestSlowRequestIsAcknowledgedBeforeItIsAnswered(t *testing.T) {
	for _, listen := range []string{loopback, loopbackQUIC} {
		cfg := dev()
		cfg.Listen = []string{listen}
		a, b := linkedPair(t, cfg)
		acknowledged := make(chan struct{})
		b.answers(func(ctx context.Context, _ node.Peer, _ node.Request) (node.Answer, error) {
			select {
			case <-acknowledged:
			case <-ctx.Done():
			}
			return node.Answer{}, ctx.Err()
		})
		var reported []Progress
		_, err := a.Ask(t.Context(), b.ID(), poolRequest, func(p Progress) {
			reported = append(reported, p)
			if p == Received {
				close(acknowledged)
			}
		})
		if err != nil || !slices.Equal(reported, []Progress{Received, Answering}) {
			t.Errorf("%s: reported %v: %v", listen, reported, err)
		}
	}
}

func TestCancellingRequestCancelsRemoteHandler(t *testing.T) {
	a, b := linkedPair(t, dev())
	asking, cancel := context.WithCancel(t.Context())
	stopped := make(chan error)
	b.answers(func(ctx context.Context, _ node.Peer, _ node.Request) (node.Answer, error) {
		cancel()
		<-ctx.Done()
		stopped <- ctx.Err()
		return node.Answer{}, ctx.Err()
	})
	if _, err := a.Ask(asking, b.ID(), poolRequest, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("Ask returned %v", err)
	}
	if err := <-stopped; !errors.Is(err, context.Canceled) {
		t.Errorf("the answer was stopped by %v", err)
	}
}

// Whichever side drops a message, the sender of the request learns nothing until its usual timeout.
func TestInjectedMessageLossIsNoticedOnlyByTimeout(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, b := simulatedPair(t, time.Millisecond)
		a.Lose(b.ID(), 100)
		for lost, ends := range map[string][2]testPeer{"answer": {a, b}, "request": {b, a}} {
			_, err := ends[0].Ask(t.Context(), ends[1].ID(), poolRequest, func(p Progress) {
				t.Errorf("progress %d although the %s was lost", p, lost)
			})
			if !errors.Is(err, ErrSlow) || errors.Is(err, network.ErrReset) {
				t.Errorf("a lost %s: %v, want a timeout", lost, err)
			}
		}
	})
}

func TestMalformedAcknowledgementCountsAsMisbehaviour(t *testing.T) {
	for name, reply := range map[string][]byte{"two receipts": {0, 0, 1, 1, 0}, "unknown byte": {2, 1, 0}, "only a receipt": {0}} {
		a, h := startPeer(t, dev()), bare(t)
		h.SetStreamHandler(a.protocol, say(nil, true))
		h.SetStreamHandler(a.withReceipts, func(s network.Stream) {
			_, _ = s.Write(reply)
			_ = s.CloseWrite()
		})
		dialHost(t, a, h)
		expect(t, a.joined, node.Peer(h.ID()))
		if _, err := a.Ask(t.Context(), node.Peer(h.ID()), poolRequest, nil); !blamesPeer(err) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
