package p2p

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

func TestHealthCheckFindsDeadConnections(t *testing.T) {
	ago := func(seconds time.Duration) time.Time { return time.Now().Add(-seconds * time.Second) }
	far, second, local := &oneWay{from: "192.0.2.1"}, &oneWay{from: "192.0.2.2"}, &oneWay{from: "127.0.0.1"}
	type answers = map[network.Conn]time.Time
	const fast, slow = time.Millisecond, 4 * time.Second
	for name, c := range map[string]struct {
		answered         answers
		opened, received time.Time
		roundTrip        time.Duration
		want             error
	}{
		"answers":                     {answers{far: ago(4)}, ago(99), ago(99), fast, nil},
		"silent":                      {answers{far: ago(12)}, ago(99), ago(12), fast, errSilent},
		"pings are queued":            {answers{far: ago(60)}, ago(99), ago(1), fast, nil},
		"slow link":                   {answers{far: ago(12)}, ago(99), ago(12), slow, nil},
		"slow and silent":             {answers{far: ago(25)}, ago(99), ago(25), slow, errSilent},
		"not measured":                {answers{far: ago(25)}, ago(25), time.Time{}, 0, nil},
		"cut in a lab":                {answers{local: ago(25)}, ago(99), ago(25), fast, nil},
		"long cut in a lab":           {answers{local: ago(40)}, ago(99), ago(40), fast, errSilent},
		"both dialled":                {answers{far: ago(20), second: ago(20)}, ago(99), ago(1), fast, nil},
		"one of two is forgotten":     {answers{far: ago(16), second: ago(1)}, ago(99), ago(1), fast, errSuperseded},
		"returned from a new address": {answers{far: ago(12), second: ago(1)}, ago(6), ago(1), fast, errSuperseded},
	} {
		h := health{answered: c.answered, newest: c.opened, roundTrips: [2]time.Duration{c.roundTrip, c.roundTrip}}
		if got := h.check(c.received, true); !errors.Is(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// When its stream to a connected peer ends, gossipsub forgets the peer's subscriptions for good.
func TestGossipResumesAfterItsStreamEnds(t *testing.T) {
	a, b := linkedPair(t, eager())
	for _, s := range a.host.Network().ConnsToPeer(b.host.ID())[0].GetStreams() {
		if s.Stat().Direction == network.DirOutbound && strings.HasPrefix(string(s.Protocol()), "/meshsub/") {
			_ = s.Reset()
		}
	}
	awaitGossip(t, a, b)
	publishTx(t, a, "again")
	expectTx(t, b, "again")
}
