package p2p

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/node"
)

// departures is a Handler that reports for each disconnected peer whether it has vanished.
type departures struct {
	*testHandler
	vanished chan bool
}

func (d departures) Left(_ node.Peer, vanished bool) { d.vanished <- vanished }

// watchDeparture connects a new network to the peer at addr, and returns the network's Handler.
func watchDeparture(t *testing.T, addr string) departures {
	t.Helper()
	d := departures{newTestHandler(), make(chan bool, 1)}
	n := startNetwork(t, dev(), d)
	if err := n.Connect(t.Context(), addr); err != nil {
		t.Fatal(err)
	}
	next(t, d.joined)
	return d
}

// prolongGoodbye makes a peer wait until its goodbye is confirmed. It would wait for only a second longer than the
// round trip.
func prolongGoodbye(t *testing.T, from testPeer, to node.Peer) {
	t.Helper()
	eventually(t, "the round trip is measured", func() bool { return from.RoundTrip(to) > 0 })
	from.connected.withPeer(peer.ID(to), func(m *connectedPeer) { m.health.roundTrips = [2]time.Duration{patience, patience} })
}

func TestPeerThatSaysGoodbyeHasNotVanished(t *testing.T) {
	for name, listen := range transports {
		t.Run(name, func(t *testing.T) {
			cfg := dev()
			cfg.Listen = []string{listen}
			other := startPeer(t, cfg)
			d := watchDeparture(t, other.Addrs()[0])
			us := next(t, other.joined)
			prolongGoodbye(t, other, us)
			// The list of protocols from a peer that has just started can be incomplete.
			if err := other.host.Peerstore().RemoveProtocols(peer.ID(us), goodbyeProtocol(cfg.Genesis)); err != nil {
				t.Fatal(err)
			}
			other.Close()
			expect(t, d.vanished, false)
		})
	}
}

// The operating system closes the TCP connections of a killed process with a reset, as a firewall would.
func TestPeerThatClosesWithoutGoodbyeHasVanished(t *testing.T) {
	addr, kill := spawn(t, filepath.Join(t.TempDir(), "host.key"), loopback)
	d := watchDeparture(t, addr)
	kill()
	expect(t, d.vanished, true)
}

// A peer that drops us, or switches its network off, keeps running.
func TestPeerThatKeepsRunningHasVanished(t *testing.T) {
	for name, leave := range map[string]func(testPeer, node.Peer) error{
		"drop": func(p testPeer, us node.Peer) error { return p.Disconnect(Name(us)) },
		"off":  func(p testPeer, _ node.Peer) error { p.SetActive(false); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			other := startPeer(t, dev())
			d := watchDeparture(t, other.Addrs()[0])
			if err := leave(other, next(t, other.joined)); err != nil {
				t.Fatal(err)
			}
			expect(t, d.vanished, true)
		})
	}
}

// offWatcher is a Handler that reports the peers that call SwitchOff.
type offWatcher struct {
	departures
	off chan node.Peer
}

func (w offWatcher) SwitchingOff(p node.Peer) { w.off <- p }

func TestSwitchOffAnnouncesTheCut(t *testing.T) {
	other := startPeer(t, dev())
	w := offWatcher{departures{newTestHandler(), make(chan bool, 1)}, make(chan node.Peer, 1)}
	if err := startNetwork(t, dev(), w).Connect(t.Context(), other.Addrs()[0]); err != nil {
		t.Fatal(err)
	}
	expect(t, w.joined, other.ID()) // only a peer that has joined can vanish
	prolongGoodbye(t, other, next(t, other.joined))
	other.SwitchOff()
	expect(t, w.off, other.ID())
	expect(t, w.vanished, true)
}

func TestPeerThatDropsUsLeavesTheAddressBook(t *testing.T) {
	a, b := startPeer(t, dev()), startPeer(t, dev())
	if err := b.Connect(t.Context(), a.Addrs()[0]); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the address is remembered", func() bool { return len(b.Known()) == 1 })
	expect(t, a.joined, b.ID())
	prolongGoodbye(t, a, b.ID())
	if err := a.Disconnect(Name(b.ID())); err != nil {
		t.Fatal(err)
	}
	next(t, b.left)
	if known := b.Known(); len(known) > 0 {
		t.Errorf("%v would be dialled again", known)
	}
}
