package p2p

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"cairn/test/testenv"
)

const somebody = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"

var somebodyID, _ = peer.Decode(somebody)

func at(format string, args ...any) string { return fmt.Sprintf(format, args...) + "/p2p/" + somebody }

func TestAddressBookIsBoundedAndToleratesCorruption(t *testing.T) {
	m := newAddrBook(Pace{}.orDefaults())
	const most = maxRemembered - maxHearsay
	for i := range most + 5 {
		addr := at("/ip4/127.0.0.1/tcp/%d", i+1)
		if !m.addReached(addr) || m.addReached(addr) {
			t.Fatalf("%s is not reported as new, or again as new", addr)
		}
		m.entries[addr].Seen = time.Unix(int64(i), 0)
	}
	raw, err := json.Marshal(m.list())
	if err != nil {
		t.Fatal(err)
	}
	again := newAddrBook(Pace{}.orDefaults())
	if err := again.load(raw); err != nil {
		t.Fatal(err)
	}
	list := again.list()
	if len(list) != most || len(m.entries) != most {
		t.Fatalf("%d addresses are remembered", len(list))
	}
	if newest := list[0].Addr; newest != at("/ip4/127.0.0.1/tcp/%d", most+5) {
		t.Errorf("the newest is %s", newest)
	}
	if again.load(raw[:len(raw)/2]) == nil {
		t.Error("a truncated address book loads without an error")
	}
}

// However many addresses a peer reports, they only fill the share for hearsay, and replace no peer
// that we reached.
func TestAddressFloodDoesNotEvictVerifiedPeers(t *testing.T) {
	testenv.SkipIfShort(t)
	m := newAddrBook(Pace{}.orDefaults())
	friend := at("/ip4/192.0.2.1/tcp/9421")
	m.addReached(friend)
	for i := range 20_000 {
		m.addReportedAddr(at("/ip4/%d.%d.%d.7/tcp/9421", 11+i>>16%100, i>>8&255, i&255), multiaddr("21.1.0.1"))
	}
	if n := len(m.entries); n != maxHearsay+1 {
		t.Errorf("%d addresses are kept, want %d", n, maxHearsay+1)
	}
	if m.entries[friend] == nil {
		t.Error("a peer that we reached was deleted")
	}
}

// DNS names are not accepted as hearsay: the owner of one has any number of them, and each would
// count as an address range of its own.
func TestAddressBookRejectsRelayedDNSNames(t *testing.T) {
	m := newAddrBook(Pace{}.orDefaults())
	for i, form := range []string{
		"/dns/n%d.example/tcp/9421", "/dns4/n%d.example/tcp/9421",
		"/dns6/n%d.example/udp/9421/quic-v1", "/dnsaddr/n%d.example",
	} {
		if m.addReportedAddr(at(form, i), nil) {
			t.Errorf("accepted %s", form)
		}
	}
	if !m.addReportedAddr(at("/ip6/2001:db8::%d/tcp/9421", 1), nil) || len(m.entries) != 1 {
		t.Errorf("%d addresses are kept", len(m.entries))
	}
}

// Addresses with the fewest failures are dialled first, the delay grows with each failure, and hearsay
// that never worked is deleted.
func TestAddressesWithFewestFailuresAreDialledFirst(t *testing.T) {
	m := newAddrBook(Pace{Retry: time.Second, Near: 8 * time.Second, Far: time.Minute})
	good, heard := at("/ip4/192.0.2.1/tcp/1"), at("/ip4/192.0.2.2/tcp/1")
	m.addReportedAddr(heard, nil)
	m.addReached(good)
	any := func(*addrEntry) bool { return true }
	now := time.Now()
	for _, want := range []string{good, heard} {
		if p := m.takeNextToDial(now, any); p == nil || p.Addr != want {
			t.Fatalf("picked %+v, want %s", p, want)
		}
	}
	if p := m.takeNextToDial(now, any); p != nil {
		t.Errorf("%s is dialled twice at once", p.Addr)
	}
	for i := 1; i <= 5; i++ {
		m.recordDialResult(good, false)
		wait := m.nextDialTime(m.entries[good]).Sub(m.entries[good].Tried)
		if want := min(8*time.Second, time.Second<<i); wait != want {
			t.Errorf("after %d failures the delay is %v, want %v", i, wait, want)
		}
	}
	for range maxHearsayFails {
		m.recordDialResult(heard, false)
	}
	if m.entries[heard] != nil || m.entries[good] == nil {
		t.Error("hearsay that never worked is kept, or an address that worked is not")
	}
	m.recordDialResult(good, true)
	if m.entries[good].Fails != 0 {
		t.Error("a success does not reset the failures")
	}
}

func TestAddressesAreGroupedIntoIPRanges(t *testing.T) {
	for addr, want := range map[string]string{
		"/ip4/203.0.113.9/tcp/1":        "203.0.0.0/16",
		"/ip4/127.0.0.1/tcp/1":          "",
		"/ip4/192.168.7.7/tcp/1":        "",
		"/ip6/2001:db8:1:2::3/tcp/1":    "2001:db8::/32",
		"/ip6/::ffff:203.0.113.9/tcp/1": "203.0.0.0/16",
		"/dns4/example.org/tcp/1":       "example.org",
	} {
		p, err := newAddrEntry(at("%s", addr))
		if err != nil {
			t.Fatal(err)
		}
		if p.netGroup != want {
			t.Errorf("%s is in range %q, want %q", addr, p.netGroup, want)
		}
	}
	if _, err := newAddrEntry("/ip4/127.0.0.1/tcp/1"); err == nil || !strings.Contains(err.Error(), "has no /p2p/ID") {
		t.Errorf("an address without a peer: %v", err)
	}
}

// An address that was tried while the clock was ahead is tried again after a restart.
func TestAddressIsRetriedAfterClockIsSetBack(t *testing.T) {
	m := newAddrBook(Pace{Retry: time.Second, Far: time.Minute})
	ahead := time.Now().Add(365 * 24 * time.Hour)
	saved := []addrEntry{{Addr: at("/ip4/192.0.2.1/tcp/1"), Seen: ahead, Tried: ahead, Fails: 3}}
	if err := restore(saved, m.load); err != nil {
		t.Fatal(err)
	}
	if m.takeNextToDial(time.Now().Add(time.Minute), func(*addrEntry) bool { return true }) == nil {
		t.Error("the next dial waits for a time in the future")
	}
	if seen := m.list()[0].Seen; seen.After(time.Now()) {
		t.Errorf("it was seen at %v", seen)
	}
}

func TestInboundPeerIsDialledBackOnlyAtItsOwnIPAddress(t *testing.T) {
	var listens []ma.Multiaddr
	for _, a := range []string{"/ip4/192.0.2.1/tcp/7", "/ip4/10.0.0.1/tcp/7", "/ip4/127.0.0.1/tcp/8", "/ip6/2001:db8::1/tcp/9"} {
		listens = append(listens, ma.StringCast(a))
	}
	want := []string{fullAddr(ma.StringCast("/ip4/192.0.2.2/tcp/7"), "p")}
	if got := inboundAddrs(&oneWay{dir: network.DirInbound, from: "192.0.2.2"}, listens); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := inboundAddrs(&oneWay{dir: network.DirInbound, from: "127.0.0.1"}, listens); got != nil {
		t.Errorf("a local peer is dialled at %v", got)
	}
}

func TestMovedPeerIsRecognisedAfterRestart(t *testing.T) {
	old, b := "/ip4/127.0.0.1/tcp/1", startPeer(t, dev())
	cfg := dev()
	cfg.Peers, cfg.AddrBook = []string{old}, FileStorage(filepath.Join(t.TempDir(), "peers.json"))
	if err := cfg.AddrBook.Save(fmt.Appendf(nil, `[{"addr":"%s/p2p/%s","seen":"2020-01-01T00:00:00Z"}]`, old, Name(b.ID()))); err != nil {
		t.Fatal(err)
	}
	a := startPeer(t, cfg)
	link(t, b, a)
	if named := a.PersistentPeers(); len(named) != 1 || !named[0].Connected {
		t.Errorf("%+v", named)
	}
}
