package p2p

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/chain"
)

var errFault = errors.New("a lie about a block")

// A named peer that breaks the rules is not banned: it is disconnected and logged, and may return after a
// cooldown.
func TestPersistentPeersAreDisconnectedNotBanned(t *testing.T) {
	b := startPeer(t, eager())
	cfg := to(eager(), b)
	cfg.Pace.Cooldown = time.Hour // only a test ends it
	cfg.Bans = FileStorage(t.TempDir() + "/bans")
	log := captureLog(&cfg)
	a := startPeer(t, cfg)
	awaitGossip(t, a, b)
	for range maxFaults {
		a.Blame(b.ID(), errFault)
	}
	expect(t, a.left, b.ID())
	expect(t, b.left, a.ID())
	if bans := a.Bans(); len(bans) != 0 {
		t.Errorf("banned: %+v", bans)
	}
	if out := a.KeptOut(); len(out) != 1 || out[0].Who != Name(b.ID()) ||
		out[0].Until.Sub(out[0].Since).Round(time.Second) != time.Hour || out[0].Why != errFault.Error() {
		t.Errorf("KeptOut returns %+v", out)
	}
	if w := a.PersistentPeers(); len(w) != 1 || w[0].Connected || time.Until(w[0].CooldownEnd) < 50*time.Minute ||
		!strings.Contains(w[0].Why, errFault.Error()) {
		t.Errorf("PersistentPeers reports %+v", w)
	}
	if n := log.count("a peer that you named"); n != 1 {
		t.Errorf("logged %d times", n)
	}
	if err := a.Connect(t.Context(), b.Addrs()[0]); !errors.Is(err, ErrCooldown) {
		t.Errorf("dialled during the cooldown: %v", err)
	}
	expectRefused(t, b, a)
	a.gater.startCooldown(b.host.ID(), Ban{Until: time.Now()}) // the cooldown is over
	expect(t, a.joined, b.ID())
	if w := a.PersistentPeers(); !w[0].CooldownEnd.IsZero() {
		t.Errorf("it is back, and PersistentPeers reports %+v", w)
	}
	if out := a.KeptOut(); len(out) != 0 {
		t.Errorf("it is back, and KeptOut returns %+v", out)
	}
	a.Blame(b.ID(), errFault)
	expectNone(t, a.left) // earlier faults are forgiven
	for range maxFaults - 1 {
		a.Blame(b.ID(), errFault)
	}
	expect(t, a.left, b.ID())
	a.ClearBans()
	expect(t, a.joined, b.ID())
}

// An automatic ban of an address does not apply to a peer that the user named there. A ban by the user
// does.
func TestOnlyManualAddressBansApplyToPersistentPeers(t *testing.T) {
	g := newConnGater()
	addr := ma.StringCast("/ip4/203.0.113.7/tcp/1")
	ban := banFor("203.0.113.7", time.Hour)
	ban.Why = "several peers there"
	addBan(t, g.bans, ban)
	g.setPersistent("named", true)
	if err := g.checkMayConnect("named", addr); err != nil {
		t.Errorf("a named peer at a banned address: %v", err)
	}
	if err := g.checkMayConnectAs("", addr, true); err != nil {
		t.Errorf("a named address that is banned: %v", err)
	}
	if err := g.checkMayConnect("other", addr); !errors.Is(err, ErrBanned) {
		t.Errorf("another peer there: %v", err)
	}
	addBan(t, g.bans, banFor("203.0.113.0/24", time.Hour))
	if err := g.checkMayConnect("named", addr); !errors.Is(err, ErrBanned) {
		t.Errorf("its range was banned by the user: %v", err)
	}
}

// A peer counts as named while it is being dialled for the user. After a failure it only does if the user
// named it meanwhile.
func TestFailedDialKeepsPersistentPeer(t *testing.T) {
	a := startPeer(t, eager())
	deaf, addr := listenTCP(t)
	for _, given := range []bool{false, true} {
		_, p := newIdentity(t)
		ctx, cancel := context.WithCancel(t.Context())
		failed := make(chan error)
		go func() {
			_, err := a.connect(ctx, target{addr: addr, id: p})
			failed <- err
		}()
		c, err := deaf.Accept()
		if err != nil {
			t.Fatal(err)
		}
		if !a.gater.isPersistent(p) {
			t.Error("a peer being dialled does not count as named")
		}
		if given {
			a.gater.setPersistent(p, true) // as if the user named it
		}
		cancel()
		if err := next(t, failed); err == nil {
			t.Error("a dial to a silent listener succeeded")
		}
		_ = c.Close()
		if a.gater.isPersistent(p) != given {
			t.Errorf("named meanwhile: %v, named afterwards: %v", given, !given)
		}
	}
}

// Unban ends the cooldown of a named peer.
func TestUnbanEndsReconnectCooldownOfPersistentPeer(t *testing.T) {
	b := startPeer(t, eager())
	a := startPeer(t, to(eager(), b))
	expect(t, a.joined, b.ID())
	a.ban(b.host.ID(), "a test")
	expect(t, a.left, b.ID())
	if err := a.Unban(Name(b.ID())); err != nil {
		t.Fatal(err)
	}
	expect(t, a.joined, b.ID())
	if err := a.Unban(Name(b.ID())); !errors.Is(err, ErrNotBanned) {
		t.Errorf("twice: %v", err)
	}
}

// A private address is accepted only from a peer in the same network, and an unroutable one from none.
func TestRelayedPrivateAddressesAreFiltered(t *testing.T) {
	for _, c := range []struct {
		told, teller string
		heard        bool
	}{
		{"203.0.113.9", "198.51.100.1", true},
		{"203.0.113.9", "10.0.0.1", true},
		{"10.1.2.3", "198.51.100.1", false},
		{"10.1.2.3", "10.200.0.1", true},
		{"10.1.2.3", "192.168.0.1", false},
		{"192.168.1.1", "", true}, // found by mDNS
		{"127.0.0.1", "198.51.100.1", false},
		{"127.0.0.1", "192.168.0.1", false},
		{"127.0.0.1", "127.0.0.1", true},
		{"169.254.1.1", "2001:db8::1", false},
		{"fd00::7", "2001:db8::1", false},
		{"fd00::7", "fd99::1", true},
		{"fe80::7", "fd99::1", false},
		{"2001:db8::9", "198.51.100.1", true},
		{"0.0.0.0", "", false},
		{"0.0.0.1", "127.0.0.1", false},
		{"255.255.255.255", "198.51.100.1", false},
		{"224.0.0.1", "198.51.100.1", false},
		{"::", "127.0.0.1", false},
		{"ff02::1", "", false},
	} {
		var teller ma.Multiaddr
		if c.teller != "" {
			teller = multiaddr(c.teller)
		}
		m := newAddrBook(Pace{}.orDefaults())
		if got := m.addReportedAddr(multiaddr(c.told).String()+"/p2p/"+somebody, teller); got != c.heard {
			t.Errorf("%s, reported by %q: accepted %v", c.told, c.teller, got)
		}
	}
}

func multiaddr(ip string) ma.Multiaddr {
	kind := "ip4"
	if netip.MustParseAddr(ip).Is6() {
		kind = "ip6"
	}
	return ma.StringCast("/" + kind + "/" + ip + "/tcp/9421")
}

// PersistentPeers reports that a named peer is of another network, until a peer of ours answers there.
func TestPersistentPeerOnWrongNetworkIsReported(t *testing.T) {
	other := eager()
	other.Genesis = chain.Regtest().GenesisID()
	for _, mine := range []time.Duration{time.Millisecond, time.Hour} { // either side may notice first
		other.Key, other.Listen = newKey(t), []string{freePort(t)}
		b := startPeer(t, other)
		cfg := to(eager(), b)
		cfg.Pace.Stranger = mine
		a := startPeer(t, cfg)
		eventually(t, "they connected", func() bool { return a.connected.isConnected(b.host.ID()) || a.PersistentPeers()[0].Trouble != nil })
		if mine == time.Hour {
			eventually(t, "b was identified", func() bool { return len(a.connected.lackingOurProtocol(0)) == 1 })
			b.disconnect(a.host.ID())
		}
		eventually(t, "the other network is reported", func() bool { return errors.Is(a.PersistentPeers()[0].Trouble, ErrOtherNetwork) })
		if mine != time.Hour { // the backoff that retryNow must reset is set between the report and the disconnection
			eventually(t, "a disconnects b", func() bool { return !a.connected.isConnected(b.host.ID()) })
		}
		cfg = eager()
		cfg.Key, cfg.Listen = other.Key, other.Listen
		b.Close()
		startPeer(t, cfg)
		a.dialer.retryNow()
		expect(t, a.joined, b.ID())
		if w := a.PersistentPeers()[0]; w.Trouble != nil || !w.Connected {
			t.Errorf("a peer of ours answers now, and PersistentPeers reports %+v", w)
		}
	}
}

// If the user disconnects a peer while it is being dialled, the dial does not bring it back.
func TestPeerDisconnectedDuringDialStaysDisconnected(t *testing.T) {
	a, b := startPeer(t, eager()), startPeer(t, eager())
	dial, dialling, proceed, reached := a.dialer.dial, make(chan struct{}), make(chan struct{}), make(chan error, 1)
	a.dialer.dial = func(one target) (peer.ID, error) {
		close(dialling)
		<-proceed
		id, err := dial(one)
		reached <- err
		return id, err
	}
	addPersistent(t, a, b.Addrs()[0])
	next(t, dialling)
	if err := a.Disconnect(Name(b.ID())); err != nil {
		t.Fatal(err)
	}
	close(proceed)
	expect(t, reached, nil)
	eventually(t, "it is disconnected", func() bool { return !a.gater.isPersistent(b.host.ID()) && !a.connected.isConnected(b.host.ID()) })
	if w := a.PersistentPeers(); len(w) != 0 {
		t.Errorf("still persistent: %+v", w)
	}
}

// If the user removes a peer while it is being dialled, an older connection stays open: it has another
// reason.
func TestCancelledDialKeepsExistingConnection(t *testing.T) {
	b, a := linkedPair(t, eager())
	dropped := make(chan struct{})
	drop := a.dialer.drop
	a.dialer.drop = func(p peer.ID, since time.Time) {
		drop(p, since)
		close(dropped)
	}
	dial := a.dialer.dial
	a.dialer.dial = func(one target) (peer.ID, error) {
		a.dialer.removePersistent(func(*target) bool { return true })
		return dial(one)
	}
	addPersistent(t, a, b.host.Addrs()[0].String())
	next(t, dropped)
	if a.gater.isPersistent(b.host.ID()) || !a.connected.isConnected(b.host.ID()) {
		t.Error("it is still named, or was disconnected")
	}
	expectNone(t, a.left)
}
