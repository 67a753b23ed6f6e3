package p2p

import (
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
)

// Identities are free, so no counters are kept for disconnected peers.
func TestTrafficCountersAreDeletedOnDisconnect(t *testing.T) {
	a, _ := linkedPair(t, eager())
	var gone []peer.ID
	var went Traffic
	for range 5 {
		h := bare(t)
		connect(t, h, a)
		p := h.ID()
		eventually(t, "a has received bytes from it", func() bool { return a.traffic.trafficOf(p).In > 0 })
		went.In += a.traffic.trafficOf(p).In
		if err := h.Close(); err != nil {
			t.Fatal(err)
		}
		a.limits.get(p) // as if an earlier message were validated late
		gone = append(gone, p)
	}
	eventually(t, "their counters are deleted", func() bool {
		a.forgetDisconnectedPeers()
		for _, p := range gone {
			a.limits.mu.Lock()
			_, measured := a.limits.of[p]
			a.limits.mu.Unlock()
			if measured || a.traffic.trafficOf(p) != (peerTraffic{}) || len(a.host.Peerstore().Addrs(p)) > 0 {
				return false
			}
		}
		return len(a.traffic.GetBandwidthByPeer()) <= 1
	})
	here := a.Peers()[0] // read before the total, which can only grow
	if all := a.Traffic(); all.In < went.In+here.In || all.Out <= here.Out {
		t.Errorf("%+v in all, but %+v with disconnected peers and %+v with the connected one", all, went, here)
	}
	if info := a.Peers(); len(info) != 1 || info[0].In == 0 || info[0].Out == 0 {
		t.Errorf("of the connected peer: %+v", info)
	}
	eventually(t, "protocols are counted", func() bool {
		all := a.ByProtocol()[identify.ID]
		return all.In > 0 && all.Out > 0
	})
}
