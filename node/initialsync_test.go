package node_test

import (
	"errors"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// During initial sync, a node neither accepts nor requests
// transactions of other nodes. Once it has caught up, it always does.
func TestInitialSyncIgnoresTransactions(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 400)
	s.Fork("0", names...)
	s.offer("a", names...)
	if !s.n.Joining() {
		t.Fatal("400 blocks behind, and not joining")
	}
	theirs, ours := chaintest.CheckTx(s.p, s.pay(0, 9, 500)), chaintest.CheckTx(s.p, s.pay(1, 9, 500))
	s.done(s.n.Tx(s.now, "a", theirs))
	s.disposition(node.Ignore, node.ErrSyncing)
	s.tx(node.Self, ours)
	if s.out.Why == node.ErrSyncing {
		t.Error("a transaction of our own user is rejected")
	}
	s.meet("a", "a400")
	s.disposition(node.Accept, nil)
	if len(s.asked(node.WantPool)) != 0 {
		t.Errorf("requests a mempool: %v", s.out.Ask)
	}
	if out := s.wait(100_000); s.n.Joining() && len(out.Ask) > 0 && s.asked(node.WantPool) != nil {
		t.Errorf("requests a mempool: %v", out.Ask)
	}
	s.give(names...)
	s.done(s.n.Tick(s.now))
	if s.n.Joining() {
		t.Error("at the tip, and still joining")
	}
	s.done(s.n.Tx(s.now, "a", theirs))
	s.disposition(node.Accept, nil)
}

// A long branch whose bodies no peer serves delays the end of initial sync only once, by a minute.
func TestInitialSyncEndsIfNoPeerServesBodies(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 400)
	s.Fork("0", names...)
	s.offer("liar", names...)
	for range 61 {
		s.wait(1000)
	}
	if s.n.Joining() {
		t.Error("still in initial sync")
	}
	tx := chaintest.CheckTx(s.p, s.pay(0, 9, 500))
	s.tx("a", tx)
	if errors.Is(s.out.Why, node.ErrSyncing) {
		t.Error("the transaction is ignored")
	}
}

// The clock of a single peer must not stop our miner, not even if the peer sends a block from the future,
// because it is unknown which clock is right. Two peers with a different time stop it, in either direction.
func TestWrongClockOfSinglePeerDoesNotStopMining(t *testing.T) {
	for _, sign := range []chain.Time{1, -1} {
		oneClock(t, sign)
	}
}

func oneClock(t *testing.T, sign chain.Time) {
	s := newHarness(t, chaintest.Easy())
	ahead := sign * chain.Time(s.p.Ahead*1000+60_000)
	mines := func(want bool) {
		t.Helper()
		if _, err := s.n.Template(s.now, chain.Address{}); (err == nil) != want {
			t.Errorf("mines: %v (%v), want %v", err == nil, err, want)
		}
	}
	s.meetAt("one", s.now+ahead)
	if s.n.Behind() != ahead {
		t.Errorf("%d ms behind", s.n.Behind())
	}
	mines(true)
	s.meetAt("two", s.now+ahead)
	mines(false)
	s.n.Left(s.now, "two")
	mines(true)
	if sign < 0 {
		return
	}
	future := chaintest.Block(s.p, s.p.GenesisState(), chaintest.Plan{
		Name: "future", Gap: int64(s.now+ahead)/1000 - int64(s.p.Genesis.Header.Time),
	})
	s.announce("one", future.Announce())
	s.disposition(node.Ignore, node.ErrFuture)
	mines(true)
}

// If our clock or a peer's clock is set, the difference is computed again. The node's own
// time does not go back with our clock. Peers also send their time when they request ours.
func TestPeerClockOffsetIsRecomputedWhenAClockIsSet(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	const hour = 3_600_000
	h := s.helloOf("0")
	h.Time = s.now - hour
	s.done(s.n.Hello(s.now, "peer", h))
	if s.n.Behind() != -hour {
		t.Errorf("%d ms behind, want an hour ahead", s.n.Behind())
	}
	s.n.ClockBehind(hour) // our clock is corrected
	s.done(s.n.Hello(s.now, "peer", h))
	if shows := s.n.OurHello(s.now).Time; s.n.Behind() != 0 || shows != s.now-hour {
		t.Errorf("%d ms behind; it sends peers %d, the clock shows %d", s.n.Behind(), shows, s.now-hour)
	}
	h.Time += hour // now the peer's clock is changed
	if _, err := s.n.Answer(s.now, "peer", node.Request{Want: node.WantHello, Hello: h}); err != nil || s.n.Behind() != hour {
		t.Errorf("%d ms behind: %v", s.n.Behind(), err)
	}
}

// Inbound peers with many identities cannot stop our miner if we have an outbound
// peer. Without one, the clocks of inbound peers are the only ones to compare with.
func TestInboundPeerClocksCannotOutvoteOutboundPeer(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	ahead := chain.Time(s.p.Ahead*1000 + 60_000)
	s.meetAt("honest", s.now)
	s.n.Chose("honest")
	for i := range 50 {
		s.meetAt(node.Peer(strconv.Itoa(i)), s.now+ahead)
	}
	if _, err := s.n.Template(s.now, chain.Address{}); err != nil || s.n.Behind() != 0 {
		t.Errorf("%d ms behind: %v", s.n.Behind(), err)
	}
	s.n.Left(s.now, "honest")
	if _, err := s.n.Template(s.now, chain.Address{}); !errors.Is(err, node.ErrClockBehind) {
		t.Errorf("there are only inbound peers, but their clocks are ignored: %v", err)
	}
	s.meetAt("honest", s.now) // it is an inbound peer this time
	if s.n.Behind() != ahead {
		t.Errorf("%d ms behind", s.n.Behind())
	}
}

// An answer may end early because it reached its maximum size. The rest is then requested from the same
// peer immediately. If an answer omits a block but contains a later one, this counts as a failure.
func TestSizeLimitedResponseDoesNotCountAsPeerFailure(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 8)
	s.Fork("0", names...)
	s.offer("a", names...)
	s.bodies(map[node.Peer][]string{"a": names})
	s.give("a1", "a2", "a3")
	s.fail("a", node.WantBodies, names...)
	s.bodies(map[node.Peer][]string{"a": names[3:]})
	for range 5 { // several times in a row
		s.give("a4")
		s.fail("a", node.WantBodies, names[3:]...)
	}
	s.bodies(map[node.Peer][]string{"a": names[4:]})

	s.meet("b", "a8")
	s.give("a6")
	s.fail("a", node.WantBodies, names[4:]...)
	got := s.asked(node.WantBodies)
	if len(got["b"]) != 1 || got["b"][0] != "a5" || len(got["a"]) != 2 {
		t.Errorf("the withheld body is requested from %v", got)
	}
}
