package p2p

import (
	"fmt"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
)

// However long a persistent peer is away, it is dialled often enough to be found soon after its return.
func TestRedialBackoffDoublesButStaysShort(t *testing.T) {
	d := &dialer{pace: Pace{Retry: time.Second}.orDefaults()}
	for addr, waits := range map[string]map[int]time.Duration{
		"/ip4/127.0.0.1/tcp/1": {0: 1, 1: 2, 2: 4, 3: 5, 10_000: 5},
		"/ip4/192.0.2.1/tcp/1": {0: 1, 1: 2, 2: 4, 3: 5, quickRedials: 5, quickRedials + 1: 15, 10_000: 15},
	} {
		for failures, want := range waits {
			a := &target{addr: ma.StringCast(addr), failures: failures}
			want *= time.Second
			if got := d.nextBackoff(a); got < want*3/4 || got > want*5/4 || a.failures != failures+1 {
				t.Errorf("%s: the delay after %d failures is %v, want about %v", addr, failures, got, want)
			}
		}
	}
}

func TestPeerMisbehaviourScoresDecay(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		l := newMisbehaviourScores()
		for i := range maxFaults - 1 {
			if l.addFault("a") {
				t.Fatalf("banned after %d faults", i+1)
			}
		}
		if got := l.faultScore("a"); got > faultWeight*(maxFaults-1)*0.99 || l.faultScore("b") != 0 {
			t.Errorf("score %v", got)
		}
		old := l.faults["a"]
		l.faults["a"] = fault{old.count, old.at.Add(-faultHalf)}
		if got := l.faults["a"].decayedCount(); got < 1.99 || got > 2.01 {
			t.Errorf("%v faults are left of 4 after a half-life", got)
		}
		if l.addFault("a") {
			t.Error("old faults do not decay")
		}
		for i := range 2 * maxFaulty {
			l.addFault(peer.ID(fmt.Sprint(i)))
		}
		if len(l.faults) > maxFaulty || l.faults["a"].decayedCount() < 2.9 {
			t.Errorf("%d peers with faults are stored, the worst with %v", len(l.faults), l.faults["a"].decayedCount())
		}
	})
}

func TestGossipMessageIDDependsOnTopic(t *testing.T) {
	id := func(topic, data string) string { return messageID(&pb.Message{Topic: &topic, Data: []byte(data)}) }
	if id("tx", "x") == id("block", "x") || id("tx", "x") == id("tx", "y") {
		t.Error("two messages share an id")
	}
	if n := len(id("tx", "x")); n != idBytes {
		t.Errorf("an id has %d bytes", n)
	}
}

func TestGaterRefusesDialBackWithoutNAT(t *testing.T) { checkDialBack(t, false) }

// checkDialBack checks that AutoNAT, which has its own host, may dial a connected peer back at any address if nat is
// set. No other peer may be dialled that way.
func checkDialBack(t *testing.T, nat bool) {
	cfg := dev()
	cfg.NAT = nat
	a, asker, other := startPeer(t, cfg), startPeer(t, dev()), startPeer(t, dev())
	link(t, asker, a)
	dialer := startHost(t, libp2p.NoListenAddrs, libp2p.ConnectionGater(a.gater))
	if err := dialer.Connect(t.Context(), infoOf(asker.host)); (err == nil) != nat {
		t.Errorf("the dial back ends with %v", err)
	}
	if dialer.Connect(t.Context(), infoOf(other.host)) == nil {
		t.Error("a peer that is not connected was dialled")
	}
}
