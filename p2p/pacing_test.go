package p2p

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"cairn/chain"
	"cairn/node"
)

const testBursts = 8

// publishBursts publishes some bursts and the start of another one, and returns the virtual time from one to the next.
func publishBursts(t *testing.T, from testPeer) time.Duration {
	began := time.Now()
	for i := range testBursts*publishBurst + 1 {
		publishTx(t, from, fmt.Sprint(began.UnixNano(), " ", i))
	}
	return time.Since(began) / testBursts
}

func TestPaceFollowsThePeer(t *testing.T) {
	for name, c := range map[string]struct {
		latency     time.Duration
		has         func(request int32) bool
		least, most time.Duration
		requests    int32 // at most
	}{
		"keeps up":        {time.Millisecond, func(int32) bool { return true }, fastPace, 2 * fastPace, testBursts},
		"is a bit behind": {time.Millisecond, func(i int32) bool { return i%3 == 0 }, fastPace * 3 / 2, slowPace * 3 / 4, 3 * testBursts},
		"lags":            {time.Millisecond, func(int32) bool { return false }, slowPace, slowPace, 12},
		"is distant":      {50 * time.Millisecond, func(int32) bool { return true }, slowPace, slowPace, 1},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				a, b := simulatedPair(t, c.latency)
				b.Network.handler = &ignoringHandler{testHandler: b.testHandler}
				var requests atomic.Int32
				b.answers(func(context.Context, node.Peer, node.Request) (node.Answer, error) {
					if c.has(requests.Add(1)) {
						return node.Answer{Txs: []*chain.Tx{tx("the last one")}}, nil
					}
					return node.Answer{}, nil
				})
				publishTx(t, a, "an earlier one, which must not lengthen the first burst")
				time.Sleep(time.Second)
				if pace := publishBursts(t, a); pace < c.least || pace > c.most {
					t.Errorf("a burst took %v, want %v to %v", pace, c.least, c.most)
				}
				if got := requests.Load(); got > c.requests {
					t.Errorf("the peer got %d requests, want at most %d", got, c.requests)
				}
			})
		})
	}
}

func TestPaceAppliesOnlyWithPeers(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, b := simulatedPair(t, time.Millisecond)
		b.Close()
		expect(t, a.left, b.ID())
		if pace := publishBursts(t, a); pace != 0 {
			t.Errorf("without peers, a burst took %v", pace)
		}
	})
}
