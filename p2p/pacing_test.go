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
		needs       time.Duration // for a burst
		least, most time.Duration
		requests    int32 // at most
	}{
		"keeps up":        {time.Millisecond, 0, fastPace, 2 * fastPace, testBursts},
		"is a bit behind": {time.Millisecond, slowPace * 2 / 3, slowPace * 2 / 3, slowPace * 4 / 5, 4 * testBursts},
		"lags":            {time.Millisecond, time.Hour, slowPace, slowPace, 12},
		"is distant":      {50 * time.Millisecond, 0, slowPace, slowPace, 1},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				a, b := simulatedPair(t, c.latency)
				b.Network.handler = &ignoringHandler{testHandler: b.testHandler}
				var requests atomic.Int32
				var began atomic.Pointer[time.Time] // of the current burst
				b.answers(func(context.Context, node.Peer, node.Request) (node.Answer, error) {
					requests.Add(1)
					if time.Since(*began.Load()) < c.needs {
						return node.Answer{}, nil
					}
					began.Store(new(time.Now()))
					return node.Answer{Txs: []*chain.Tx{tx("the last one")}}, nil
				})
				publishTx(t, a, "an earlier one, which must not lengthen the first burst")
				time.Sleep(time.Second)
				began.Store(new(time.Now()))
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
