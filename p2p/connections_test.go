package p2p

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/test/testenv"
)

// oneWay is a connection with a direction and a remote address.
type oneWay struct {
	network.Conn
	dir  network.Direction
	from string
}

func (w *oneWay) RemotePeer() peer.ID           { return "p" }
func (w *oneWay) IsClosed() bool                { return false }
func (w *oneWay) RemoteMultiaddr() ma.Multiaddr { return multiaddr(w.from) }
func (w *oneWay) Stat() (s network.ConnStats)   { s.Direction = w.dir; return s }

// A peer that dialled us counts as outbound once we have dialled it too.
func TestMutualDialCountsAsOutbound(t *testing.T) {
	r, nobody := newConnectedPeers(0), func(peer.ID) bool { return false }
	r.recordOpenedConn(&oneWay{dir: network.DirInbound, from: "203.0.113.7"}, true)
	if got := r.countUsedSlots(nobody); got.inbound != 1 {
		t.Errorf("it dialled: %+v", got)
	}
	r.recordOpenedConn(&oneWay{dir: network.DirOutbound, from: "198.51.100.7"}, true)
	if got := r.countUsedSlots(nobody); got.inbound != 0 || !slices.Equal(got.netGroups, []string{"198.51.0.0/16"}) {
		t.Errorf("we dialled as well: %+v", got)
	}
}

// inboundFull reports whether an inbound connection from p would be refused because no slot is free.
func (n *Network) inboundFull(p peer.ID) bool {
	_, err := n.findSlot(p, network.DirInbound)
	return err != nil
}

func TestFindSlotAdmitsChosenPeersAtPeerLimit(t *testing.T) {
	full, _ := startFullPeer(t)
	if !full.inboundFull("a") {
		t.Error("an inbound peer is accepted without a slot")
	}
	if _, err := full.findSlot("a", network.DirOutbound); err != nil {
		t.Error("an outbound peer is refused without a slot")
	}
	full.gater.setPersistent("a", true)
	if full.inboundFull("a") {
		t.Error("a named peer is refused")
	}
	full.gater.setPersistent("a", false)
	if !full.inboundFull("a") {
		t.Error("a peer that is no longer named is accepted")
	}
}

// A full node evicts an idle inbound peer for a new one, and the evicted peer does not come back at
// the cost of another.
func TestNodeAtPeerLimitEvictsIdleInboundPeerForNewOne(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, grace := range []time.Duration{time.Nanosecond, time.Hour} {
		cfg := eager()
		cfg.MaxPeers, cfg.Pace.Grace, cfg.Pace.Return = 8, grace, time.Hour
		a := startPeer(t, cfg)
		for range a.slots.all - a.slots.reserved {
			link(t, startPeer(t, eager()), a)
		}
		if grace == time.Hour {
			if !a.inboundFull("new") {
				t.Error("a peer can be evicted as soon as it is connected")
			}
			continue
		}
		late := startPeer(t, to(eager(), a))
		expect(t, late.joined, a.ID())
		evicted := next(t, a.left)
		expect(t, a.joined, late.ID())
		if evicted == late.ID() || !a.inboundFull(peer.ID(evicted)) || a.inboundFull("new") {
			t.Error("the evicted peer can evict another, or a new one cannot")
		}
	}
}

// Of the less useful half, the address range with most peers loses the least useful one.
func TestEvictionPicksLeastUsefulPeerOfLargestIPRange(t *testing.T) {
	start := time.Now()
	for _, c := range []struct {
		want peer.ID
		all  []evictable
	}{
		{"", nil},
		{"a", []evictable{{"a", start, "", 5}}},
		{"newer", []evictable{{"older", start, "", 0}, {"newer", start.Add(1), "", 0}}},
		{"idle", []evictable{{"busy", start.Add(1), "", 3}, {"idle", start, "", 0}}},
		{"b", []evictable{{"a", start, "x", 0}, {"b", start, "y", 1}, {"c", start, "y", 2}, {"d", start, "z", 3}, {"e", start, "z", 4}}},
	} {
		if got := chooseEvicted(c.all); got != c.want {
			t.Errorf("of %v: %q is evicted, want %q", c.all, got, c.want)
		}
	}
}

// The connections of one peer are limited, however often it dials, and no other peer loses its slot.
func TestConnectionsPerPeerAreLimited(t *testing.T) {
	cfg := eager()
	cfg.MaxPeers = 4
	a, friend := startPeer(t, cfg), startPeer(t, eager())
	link(t, friend, a)
	key := newKey(t)
	var who peer.ID
	for range 12 {
		h := startHost(t, libp2p.Identity(key), libp2p.NoListenAddrs)
		who = h.ID()
		_ = h.Connect(t.Context(), infoOf(a.host))
	}
	eventually(t, "few connections are left", func() bool {
		n := len(a.host.Network().ConnsToPeer(who))
		return n > 0 && n <= maxConnsEach
	})
	if !a.connected.isConnected(friend.host.ID()) {
		t.Error("another peer lost its slot")
	}
	expectNone(t, a.left)
}

// A hundred peers that dial us take all slots for inbound peers. The peers that we chose keep theirs,
// and get a slot again after a disconnection.
func TestInboundFloodDoesNotDisplaceOutboundPeers(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const attackers = 100
	cfg := eager()
	cfg.MaxPeers = 16
	cfg.Pace.Grace = time.Nanosecond
	honest := []testPeer{startPeer(t, eager()), startPeer(t, eager())}
	victim := startPeer(t, cfg)
	for _, h := range honest {
		victim.addrBook.addReached(h.Addrs()[0])
	}
	victim.dialer.wakeUp()
	meet := func() {
		t.Helper()
		for _, h := range honest {
			expect(t, h.joined, victim.ID())
			next(t, victim.joined)
		}
	}
	meet()
	room := victim.slots.all - victim.slots.reserved
	flood := func(n int) {
		t.Helper()
		for range n {
			_ = bare(t).Connect(context.WithoutCancel(t.Context()), infoOf(victim.host))
		}
		eventually(t, "the attackers have all slots for inbound peers", func() bool {
			return victim.connected.countUsedSlots(victim.gater.isPersistent).inbound == room
		})
	}
	flood(attackers)
	for _, h := range honest {
		if !victim.connected.isConnected(h.host.ID()) {
			t.Error("an honest peer lost its slot")
		}
		ban(t, h, victim)
		expect(t, h.left, victim.ID())
		next(t, victim.left)
	}
	flood(20) // in vain: the free slots are reserved
	for _, h := range honest {
		h.ClearBans()
	}
	meet()
	if n := victim.connected.countUsedSlots(victim.gater.isPersistent).all; n > cfg.MaxPeers {
		t.Errorf("%d peers where %d are allowed", n, cfg.MaxPeers)
	}
	expectNone(t, victim.left)
}

// idleDialer returns a dialer that chooses addresses, but never dials them.
func idleDialer() *dialer {
	return &dialer{
		gater: newConnGater(), connected: newConnectedPeers(0), addrBook: newAddrBook(Pace{}.orDefaults()),
		slots: newSlots(64), targets: map[string]*target{},
	}
}

// No two outbound peers from the address book are in one address range, and no more are dialled than
// there are slots.
func TestOutboundPeersAreInDistinctIPRanges(t *testing.T) {
	d := idleDialer()
	for i := range 40 {
		d.addrBook.addReached(at("/ip4/203.0.113.%d/tcp/1", i))
	}
	if got := d.takeDueTargets(); len(got) != 1 {
		t.Errorf("%d addresses of one range are dialled at once", len(got))
	}
	for i := range 40 {
		d.addrBook.addReached(at("/ip4/11.%d.0.1/tcp/1", i))
	}
	d.takeDueTargets()
	if got := len(d.addrBook.dialingNetGroups()); got != maxOutbound {
		t.Errorf("%d addresses are dialled, want %d", got, maxOutbound)
	}
	if got := d.takeDueTargets(); len(got) != 0 {
		t.Errorf("%d more are dialled", len(got))
	}
}

func TestDialThatLeavesNoConnectionIsNotRepeatedAtOnce(t *testing.T) {
	d := idleDialer()
	d.pace = Pace{}.orDefaults()
	d.dial = func(one target) (peer.ID, error) { return one.id, nil }
	d.addrBook.addReached(at("/ip4/203.0.113.%d/tcp/1", 1))
	named, err := parseTarget(at("/ip4/192.0.2.%d/tcp/1", 2))
	if err != nil {
		t.Fatal(err)
	}
	d.addPersistent(named)
	inBubble(t, func(t *testing.T) {
		first := d.takeDueTargets()
		for _, one := range first {
			d.dialTarget(one)
		}
		if again := d.takeDueTargets(); len(first) != 2 || len(again) != 0 {
			t.Errorf("%d addresses are dialled, and %d again at once", len(first), len(again))
		}
	})
}

// With one link per student, a class often falls apart when the teacher's node stops.
func TestRangeOfPersistentPeerGetsSeveralOutboundPeers(t *testing.T) {
	teacher := &target{addr: ma.StringCast("/ip4/100.64.0.1/tcp/1"), due: time.Now().Add(time.Hour)}
	d := idleDialer()
	d.targets[teacher.key()] = teacher
	for i := range 40 {
		d.addrBook.addReached(at("/ip4/100.64.1.%d/tcp/1", i))
		d.addrBook.addReached(at("/ip4/203.0.113.%d/tcp/1", i))
	}
	d.takeDueTargets()
	got := slices.Sorted(slices.Values(d.addrBook.dialingNetGroups()))
	if want := append(slices.Repeat([]string{"100.64.0.0/16"}, 4), "203.0.0.0/16"); !slices.Equal(got, want) {
		t.Errorf("dialled the ranges %v, want %v", got, want)
	}
}

func TestPeerSlotsAreSplitBetweenInboundAndOutbound(t *testing.T) {
	for _, c := range []struct{ most, outbound, reserved int }{{64, 8, 8}, {16, 8, 4}, {3, 3, 0}, {1, 1, 0}} {
		s := newSlots(c.most)
		if s.outbound != c.outbound || s.reserved != c.reserved {
			t.Errorf("of %d slots: %+v", c.most, s)
		}
		if full := (connCounts{all: c.most}); s.hasFreeInbound(full) || s.countFreeOutbound(full) > 0 {
			t.Errorf("there is a slot beyond %d", c.most)
		}
	}
}
