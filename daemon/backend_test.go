package daemon_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/rpc"
)

func TestSubmitDetectsDuplicateAndConflictingPayments(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	first, rival := pay(p, 0, 2000, 1), pay(p, 0, 1000, 2)
	for range 2 {
		a.submit(first)
	}
	if err := a.submitTx(t.Context(), rival); chain.KindOf(err) != mempool.Conflict {
		t.Errorf("a second spend for less: %v", err)
	}
	errs := a.Node.TryTxs(t.Context(), []*chain.Tx{first, rival, pay(p, 1, 1000, 2)})
	if !errors.Is(errs[0], node.ErrKnown) || chain.KindOf(errs[1]) != mempool.Conflict || errs[2] != nil {
		t.Errorf("tried: %v", errs)
	}
	forged := pay(p, 3, 1000, 1)
	forged.Inputs[0].Sig[0] ^= 1
	if err := a.submitTx(t.Context(), forged); chain.KindOf(err) != chain.BadSignature {
		t.Errorf("a forged payment: %v", err)
	}
	if by, ok := a.Node.PoolSpender(chaintest.Funds(p, 0).OutPoint); !ok || by != first.ID() {
		t.Errorf("the coin is spent by %v", by)
	}
	if list := a.Node.PoolTxs(); len(list) != 1 || list[0].Tx.ID() != first.ID() {
		t.Errorf("the pool holds %d transactions", len(list))
	}
	gone, leave := context.WithCancel(t.Context())
	leave()
	if err := a.submitTx(gone, pay(p, 4, 1000, 1)); err != nil && !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled call returned %v", err)
	}
}

// A peer that reconnects gets a new session number.
func TestReconnectedPeerGetsNewSessionNumber(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	b := start(t, p, a)
	c := start(t, p, a)
	linked(t, 2, a)
	numbers := func() map[string]int {
		m := map[string]int{}
		for _, peer := range a.peers() {
			m[peer.ID] = peer.Number
		}
		return m
	}
	was := numbers()
	left, stays := b.Backend.Network.Local().ID, c.Backend.Network.Local().ID
	b.online(false)
	linked(t, 1, a)
	b.online(true)
	linked(t, 2, a)
	until(t, "b has a new number, c its old one", func() bool {
		now := numbers()
		return len(now) == 2 && now[left] > was[left] && now[left] > was[stays] && now[stays] == was[stays]
	})
}

// getpeerinfo reports when each peer last delivered something useful.
func TestPeerInfoReportsTimeOfLastUsefulDelivery(t *testing.T) {
	p := chain.Regtest()
	a, miser := startLiar(t, p)
	miser.bend(hidePool) // only gossip counts as a delivery, and b could otherwise fetch the payment before it arrives
	b := a.startPeer()
	if is := b.peers()[0]; is.LastTx != 0 || is.LastBlock != 0 || is.LastRecv < is.Since || is.LastSend < is.Since {
		t.Errorf("at first %+v", is)
	}
	a.submit(pay(p, 0, 1000, 1))
	until(t, "b has the payment of a", func() bool { return b.peers()[0].LastTx >= b.peers()[0].Since })
	a.generate(1)
	until(t, "b has the block of a", func() bool { return b.peers()[0].LastBlock >= b.peers()[0].Since })
}

func TestNetworkingCanBeDisabledAndEnabledAgain(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	a.online(false)
	linked(t, 0, a, b)
	if a.Backend.Network.Local().Active || len(a.warnings()) != 1 || !strings.Contains(a.warnings()[0], "cairn peers on") {
		t.Errorf("warnings with the network disabled: %q", a.warnings())
	}
	a.generate(2) // mining does not need peers
	b.generate(1)
	a.online(true)
	linked(t, 1, a, b)
	until(t, "b follows a", sameTip(a, b))
	if !a.Backend.Network.Local().Active || len(a.warnings()) != 0 {
		t.Errorf("warnings with the network enabled: %q", a.warnings())
	}
}

func TestConnectDoesNotAddPersistentPeer(t *testing.T) {
	p := chain.Regtest()
	a, b := start(t, p), start(t, p)
	n := a.Backend.Network
	if err := n.Connect(t.Context(), "nowhere"); err == nil {
		t.Error("connected to an address without a node")
	}
	if err := n.Connect(t.Context(), a.addr()); err == nil {
		t.Error("connected to itself")
	}
	if err := n.Connect(t.Context(), b.addr()); err != nil {
		t.Fatal(err)
	}
	linked(t, 1, a, b)
	if a.peers()[0].Named {
		t.Error("Connect added a persistent peer")
	}
	if err := a.Backend.Network.AddNode(b.addr()); err != nil {
		t.Fatal(err)
	}
	if err := n.Connect(t.Context(), b.addr()); err != nil {
		t.Fatal(err)
	}
	bare, _, _ := strings.Cut(b.addr(), "/p2p/")
	if err := n.Connect(t.Context(), bare); err != nil {
		t.Fatal(err)
	}
	if list := n.AddedNodes(); len(list) != 1 || !a.peers()[0].Named {
		t.Errorf("after Connect, the persistent peers are %+v", list)
	}
	if err := n.Disconnect(a.peers()[0].ID); err != nil {
		t.Fatal(err)
	}
	linked(t, 0, a, b)
}

// A user agent that is too long for a hello is cut off, and the peers do not ban the node.
func TestLongUserAgentIsTruncated(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	cfg := config(t, p, a)
	cfg.Network.Agent = "cairn/test(" + strings.Repeat("é", node.MaxAgent) + ")"
	startWith(t, cfg)
	until(t, "a has the peer's hello", func() bool { return a.faults() > 0 || len(a.peers()) == 1 && a.peers()[0].Tip != nil })
	a.wantNoBlame()
}

// An added address is dialled from then on, whether a node answers there or not.
func TestAddNodeKeepsDiallingTheAddress(t *testing.T) {
	p := chain.Regtest()
	a, b := start(t, p), start(t, p)
	const nobody = "/ip4/127.0.0.1/tcp/1"
	if err := errors.Join(a.Backend.Network.AddNode(nobody), a.Backend.Network.AddNode(b.addr())); err != nil {
		t.Fatal(err)
	}
	if err := a.Backend.Network.AddNode(b.addr()); !errors.Is(err, rpc.AlreadyAdded.Err()) {
		t.Errorf("added twice: %v", err)
	}
	for _, bad := range []string{"nowhere", a.addr()} {
		if err := a.Backend.Network.AddNode(bad); err == nil || errors.Is(err, rpc.AlreadyAdded.Err()) {
			t.Errorf("added %s: %v", bad, err)
		}
	}
	linked(t, 1, a, b)
	list := a.Backend.Network.AddedNodes()
	if len(list) != 2 || list[0].Address != nobody || list[0].Connected || !list[1].Connected {
		t.Fatalf("added: %+v", list)
	}
	if at := list[1].Addresses; len(at) != 1 || at[0] != (rpc.AddedAddress{Address: b.addr(), Direction: "outbound"}) {
		t.Errorf("connected by %+v", at)
	}
	until(t, "a remembers where it met b", func() bool {
		known := a.Backend.Network.KnownNodes()
		return len(known) == 1 && known[0].Multiaddr == b.addr() && known[0].Time > 0
	})
	if err := a.Backend.Network.ForgetNode(nobody); err != nil {
		t.Error(err)
	}
	if err := a.Backend.Network.ForgetNode(nobody); !errors.Is(err, rpc.NotAdded.Err()) {
		t.Errorf("forgotten twice: %v", err)
	}
	if len(b.Backend.Network.AddedNodes()) != 0 {
		t.Errorf("b has persistent peers that were never added: %v", b.Backend.Network.AddedNodes())
	}
}

// Snapshots taken while a miner is running are consistent in themselves.
func TestSnapshotsAreConsistentWhileMining(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	p := chain.Regtest()
	a := start(t, p)
	a.generate(1)
	var work sync.WaitGroup
	work.Go(func() { a.generate(300) })
	for last := uint64(0); last < 301; {
		s := a.snapshot()
		tip, err := s.Tip()
		if err != nil {
			t.Fatal(err)
		}
		last = tip.State.Height
		if id, err := s.At(last); err != nil || id != tip.State.ID {
			t.Errorf("the block at the tip's height is %v (%v)", id, err)
		}
		if _, err := s.At(last + 1); !errors.Is(err, node.ErrUnknown) {
			t.Errorf("above the tip: %v", err)
		}
		if coins, err := s.Owned(chaintest.Address(9)); err != nil || len(coins) != int(last)+1 {
			t.Errorf("at height %d the miner owns %d coins (%v)", last, len(coins), err)
		}
		tips, err := s.Tips()
		if err != nil || len(tips) == 0 || tips[0].Entry != tip {
			t.Errorf("tips %v at %v (%v)", tips, tip, err)
		}
		for _, e := range tips {
			if _, err := s.Body(e.State.ID); (err == nil) != (e.Status == node.Complete) {
				t.Errorf("a tip of status %d has a body: %v", e.Status, err)
			}
			if same, err := s.Entry(e.State.ID); err != nil || same != e.Entry {
				t.Errorf("entry %v, tip %v (%v)", same, e, err)
			}
		}
		s.Close()
		if t.Failed() {
			break
		}
	}
	work.Wait()
}

// `cairn node start` waits until each peer is connected, or has a reason.
func TestAddedNodeThatClosesConnectionsHasReason(t *testing.T) {
	other := start(t, chain.Regtest())
	address := other.addr()
	other.Daemon.Network().SetActive(false)
	a := start(t, chain.Regtest())
	if err := a.Daemon.Network().AddPersistent(address); err != nil {
		t.Fatal(err)
	}
	until(t, "the peer has a reason", func() bool { return strings.Contains(a.Backend.Network.AddedNodes()[0].Reason, "switched off") })
}

// An inviter that has created its network anew is on another one, although both have the same name.
func TestNodeAdvisesGuestOnOtherNetworkToRejoin(t *testing.T) {
	cfg := config(t, chain.Regtest(), start(t, chain.Dev()))
	cfg.RejoinAdvice = "join again"
	guest := startWith(t, cfg)
	until(t, "a warning appears", func() bool { return len(guest.warnings()) == 1 })
	if w := guest.warnings()[0]; !strings.Contains(w, "regtest: join again; otherwise, start") {
		t.Errorf("warning: %q", w)
	}
}

// The operator gets a warning about a persistent peer of another network, with the remedy.
func TestNodeWarnsAboutPersistentPeerOnOtherNetwork(t *testing.T) {
	other := start(t, chain.Dev())
	a := start(t, chain.Regtest(), other)
	until(t, "a warning appears", func() bool { return len(a.warnings()) == 1 })
	if w := a.warnings()[0]; !strings.Contains(w, other.addr()) || !strings.Contains(w, "regtest") ||
		!strings.Contains(w, "--network") {
		t.Errorf("warnings: %q", w)
	}
	if list := a.Backend.Network.AddedNodes(); len(list) != 1 || !strings.Contains(list[0].Reason, "another network") {
		t.Errorf("added: %+v", list)
	}
	a.forgetNode(other.addr())
	if w := a.warnings(); len(w) != 0 {
		t.Errorf("warnings after the peer was removed: %q", w)
	}
}
