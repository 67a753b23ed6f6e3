package p2p

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unsafe"

	"cairn/node"
	"cairn/test/testfile"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
)

func banFor(who string, d time.Duration) Ban {
	return Ban{Who: who, Since: time.Now(), Until: time.Now().Add(d)}
}

func addBan(t *testing.T, b *banList, ban Ban) {
	t.Helper()
	if err := b.add(ban); err != nil {
		t.Fatal(err)
	}
}

// restore saves a list as JSON, and passes that to load.
func restore(list any, load func([]byte) error) error {
	raw, err := json.Marshal(list)
	if err != nil {
		return err
	}
	return load(raw)
}

func TestBansApplyByPeerIDAndByAddress(t *testing.T) {
	b := newBanList()
	for _, who := range []string{somebody, "203.0.113.0/24", "2001:db8::7", "198.51.100.9"} {
		ban := banFor(who, time.Hour)
		addBan(t, b, ban)
		if err := b.add(ban); !errors.Is(err, ErrBannedYet) {
			t.Errorf("%s twice: %v", who, err)
		}
	}
	for _, c := range []struct {
		p    peer.ID
		addr string
		hit  bool
	}{
		{somebodyID, "/ip4/127.0.0.1/tcp/1", true},
		{"other", "/ip4/127.0.0.1/tcp/1", false},
		{"other", "/ip4/203.0.113.200/tcp/1", true},
		{"other", "/ip4/203.0.114.200/tcp/1", false},
		{"other", "/ip6/2001:db8::7/udp/1/quic-v1", true},
		{"other", "/ip6/::ffff:198.51.100.9/tcp/1", true},
		{"other", "/dns4/example.org/tcp/1", false},
	} {
		if hit := b.isBanned(c.p, ma.StringCast(c.addr), false); hit != c.hit {
			t.Errorf("%s at %s: banned %v, want %v", c.p, c.addr, hit, c.hit)
		}
	}
	if err := b.remove("203.0.113.7/24"); err != nil {
		t.Error(err)
	}
	if err := b.remove("203.0.113.0/24"); !errors.Is(err, ErrNotBanned) {
		t.Errorf("removed twice: %v", err)
	}
	for _, who := range []string{"", "nobody", "300.1.1.1", "fe80::1%eth0", "::ffff:203.0.113.0/120"} {
		if err := b.remove(who); !errors.Is(err, ErrNoTarget) {
			t.Errorf("%q: %v", who, err)
		}
	}
	if got := len(b.list()); got != 3 {
		t.Errorf("%d bans are left", got)
	}
}

func TestBansExpireAndAreBounded(t *testing.T) {
	b := newBanList()
	addBan(t, b, banFor(somebody, -time.Second))
	if b.isBanned(somebodyID, nil, false) || len(b.list()) != 0 {
		t.Error("an expired ban is still in force")
	}
	person := banFor("203.0.113.7", time.Minute)
	addBan(t, b, person)
	for i := range maxBans + 9 { // identities are free
		b.mu.Lock()
		full := len(b.peers)+len(b.nets) >= maxBans
		if full && !b.dropSoonestAutoBan() {
			t.Fatal("no automatic ban was replaced")
		}
		b.peers[peer.ID(fmt.Sprint(i))] = Ban{Until: time.Now().Add(time.Hour), Why: "a rule"}
		b.mu.Unlock()
	}
	if got := len(b.list()); got != maxBans {
		t.Errorf("%d bans are kept", got)
	}
	if err := b.add(person); !errors.Is(err, ErrBannedYet) || len(b.list()) != maxBans {
		t.Errorf("a repeated ban replaced another one: %v, %d bans", err, len(b.list()))
	}
	if err := b.remove("203.0.113.7"); err != nil {
		t.Errorf("the user's ban was replaced: %v", err)
	}
}

// A damaged entry in the saved list does not affect the others.
func TestCorruptEntryInSavedBanListIsSkipped(t *testing.T) {
	b := newBanList()
	list := []Ban{banFor("nobody", time.Hour), banFor("203.0.113.7/32", time.Hour)}
	if err := restore(list, b.load); !errors.Is(err, ErrNoTarget) {
		t.Errorf("the damage is not reported: %v", err)
	}
	if left := b.list(); len(left) != 1 || left[0].Who != list[1].Who {
		t.Errorf("the bans are %+v", left)
	}
}

// A ban survives a restart, and so does its removal.
func TestBansSurviveRestart(t *testing.T) {
	cfg := eager()
	cfg.Key = newKey(t)
	cfg.Bans = FileStorage(filepath.Join(t.TempDir(), "bans.json"))
	a, b := startPeer(t, cfg), startPeer(t, eager())
	link(t, b, a)
	ban(t, a, b)
	expect(t, a.left, b.ID())
	expect(t, b.left, a.ID())
	if err := a.Connect(t.Context(), b.Addrs()[0]); !errors.Is(err, ErrBanned) {
		t.Errorf("a dials a peer that it banned: %v", err)
	}
	a.Close()
	again := startPeer(t, cfg)
	if list := again.Bans(); len(list) != 1 || list[0].Who != Name(b.ID()) || time.Until(list[0].Until) < 50*time.Minute {
		t.Fatalf("after a restart: %+v", list)
	}
	expectRefused(t, b, again)
	if err := again.Unban(Name(b.ID())); err != nil {
		t.Fatal(err)
	}
	link(t, b, again)
	if err := again.Ban("127.0.0.0/8", time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	expect(t, again.left, b.ID())
	again.ClearBans()
	if list := again.Bans(); len(list) != 0 {
		t.Errorf("bans are left: %+v", list)
	}
}

func connect(t *testing.T, h host.Host, to testPeer) {
	t.Helper()
	if err := h.Connect(t.Context(), infoOf(to.host)); err != nil {
		t.Fatal(err)
	}
}

// An automatic ban is saved at once, or a crash would lift it.
func TestBannedByUserIncludesAPeerWithoutAnAddressInTheBook(t *testing.T) {
	cfg := dev()
	cfg.Listen = nil
	hub, guest := startPeer(t, dev()), startPeer(t, cfg)
	if err := guest.Connect(t.Context(), hub.Addrs()[0]); err != nil {
		t.Fatal(err)
	}
	next(t, hub.joined)
	const subnet = "127.0.0.0/8"
	if err := hub.Ban(subnet, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	if !hub.BannedByUser()[guest.ID()] || !slices.Equal(hub.UserBansOn(guest.ID(), nil), []string{subnet}) {
		t.Error("the ban is not known to apply to the peer")
	}
	hub.ClearBans()
	if banned := hub.BannedByUser(); len(banned) != 0 {
		t.Errorf("without bans: %v", banned)
	}
}

func TestUserBansOnAPeerThatHasDialledInOutlastARestart(t *testing.T) {
	const address, subnet = "127.0.0.1/32", "127.0.0.0/8"
	for name, first := range map[string]string{"address": address, "id": ""} {
		t.Run(name, func(t *testing.T) {
			cfg, guestCfg := dev(), dev()
			cfg.Bans = FileStorage(filepath.Join(t.TempDir(), "bans.json"))
			guestCfg.Listen = nil
			hub, guest := startPeer(t, cfg), startPeer(t, guestCfg)
			if err := guest.Connect(t.Context(), hub.Addrs()[0]); err != nil {
				t.Fatal(err)
			}
			next(t, hub.joined)
			first, until := cmp.Or(first, Name(guest.ID())), time.Now().Add(time.Hour)
			if err := hub.Ban(first, until); err != nil {
				t.Fatal(err)
			}
			hub.Close()
			hub = startPeer(t, cfg)
			if !hub.BannedByUser()[guest.ID()] {
				t.Error("the ban is not known to apply to the peer")
			}
			if err := hub.Ban(subnet, until); err != nil {
				t.Fatal(err)
			}
			if got := hub.UserBansOn(guest.ID(), nil); len(got) != 2 || !slices.Contains(got, first) || !slices.Contains(got, subnet) {
				t.Errorf("the bans on the peer are %q", got)
			}
		})
	}
}

func TestRecordIPKeepsOnlyBannedPeersForGood(t *testing.T) {
	b := newBanList()
	if err := b.add(Ban{Who: "192.0.2.0/24", Until: time.Now().Add(time.Hour)}); err != nil {
		t.Fatal(err)
	}
	b.recordIP("banned", ma.StringCast("/ip4/192.0.2.1/tcp/1"))
	for i := range 2 * maxBans {
		b.recordIP(peer.ID(fmt.Sprint(i)), ma.StringCast("/ip4/198.51.100.1/tcp/1"))
	}
	b.recordIP("left", ma.StringCast("/ip4/198.51.100.1/tcp/1"))
	b.forgetIP("left")
	b.forgetIP("banned")
	if len(b.lastIPs) != maxBans-1 || !b.isBannedByUser("banned") {
		t.Errorf("%d addresses are left; that of the banned peer is %v", len(b.lastIPs), b.lastIPs["banned"])
	}
}

func TestBansAreSavedImmediately(t *testing.T) {
	cfg := eager()
	path := filepath.Join(t.TempDir(), "bans.json")
	cfg.Bans = FileStorage(path)
	a := startPeer(t, cfg)
	for range maxFaults {
		a.Blame(node.Peer(somebodyID), errFault)
	}
	if text := testfile.Text(t, path); !strings.Contains(text, somebody) || !strings.Contains(text, "a lie about a block") {
		t.Errorf("the ban and its reason are not saved: %s", text)
	}
}

// readBefore returns a time that was read before the clock was set forward by d: its wall clock lags,
// its monotonic reading does not (in the layout of time.Time, 33 bits of seconds above 30 of nanoseconds).
func readBefore(at time.Time, d time.Duration) time.Time {
	wall := (*uint64)(unsafe.Pointer(&at))
	*wall -= uint64(d/time.Second) << 30
	return at
}

// A ban keeps its duration if the clock is set while it is in force, or before the next start.
func TestBanDurationSurvivesClockChange(t *testing.T) {
	const year = 365 * 24 * time.Hour
	holds := func(b *banList, what string) {
		t.Helper()
		hit := b.isBanned(somebodyID, nil, false)
		if list := b.list(); !hit || len(list) != 1 || time.Until(list[0].Until.Round(0)) > 10*time.Minute ||
			time.Until(list[0].Until.Round(0)) < 9*time.Minute {
			t.Errorf("%s: %v, %+v", what, hit, list)
		}
	}
	for name, set := range map[string]time.Duration{"set forward": year, "set back": -year} {
		b := newBanList()
		b.peers[somebodyID] = Ban{Who: somebody, Since: readBefore(time.Now(), set), Until: readBefore(time.Now().Add(10*time.Minute), set)}
		holds(b, name)
		again := newBanList()
		if err := restore(b.list(), again.load); err != nil {
			t.Fatal(err)
		}
		holds(again, name+", and restarted")
	}
	ahead := time.Now().Add(year).Round(0)
	b := newBanList()
	if err := restore([]Ban{{Who: somebody, Since: ahead, Until: ahead.Add(10 * time.Minute)}}, b.load); err != nil {
		t.Fatal(err)
	}
	holds(b, "set back before a restart")
}

// Several answers of a peer can be in flight when it is banned. Their faults must not start further bans, which would
// race with Unban.
func TestFaultsCauseOnlyOneBan(t *testing.T) {
	scores := newMisbehaviourScores()
	for i := 1; i <= 2*maxFaults; i++ {
		if got, want := scores.addFault("liar"), i%maxFaults == 0; got != want {
			t.Errorf("fault %d: ban is %v, want %v", i, got, want)
		}
	}
}
