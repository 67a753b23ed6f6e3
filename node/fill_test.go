package node_test

import (
	"errors"
	"maps"
	"math"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// filling returns a harness with a block a1 that contains five payments.
func filling(t *testing.T) (*harness, []chain.CheckedTx) {
	s := newFunded(t)
	var txs []*chain.Tx
	for i := range 5 {
		txs = append(txs, s.pay(i, 9, 500))
	}
	s.Block("r3", chaintest.Plan{Name: "a1", Txs: txs})
	s.Fork("a1", "a2", "a3")
	return s, slices.Clone(s.blocks["a1"].Txs())
}

func (hn *harness) tx(from node.Peer, txs ...chain.CheckedTx) {
	hn.Helper()
	for _, tx := range txs {
		hn.done(hn.n.Tx(hn.now, from, tx))
	}
}

func (hn *harness) fill(from node.Peer, name string, txs ...chain.CheckedTx) {
	hn.Helper()
	hn.done(hn.n.Filled(hn.now, from, hn.blocks[name].ID(), txs))
}

func (hn *harness) fail(from node.Peer, w node.Want, names ...string) {
	hn.Helper()
	hn.done(hn.n.Failed(hn.now, from, node.Request{Want: w, IDs: ids(hn, names...)}))
}

// bodies checks which bodies the last step requested from which peers.
func (hn *harness) bodies(want map[node.Peer][]string) {
	hn.Helper()
	if got := hn.asked(node.WantBodies); !maps.EqualFunc(got, want, slices.Equal) {
		hn.Fatalf("bodies asked: %v, want %v", got, want)
	}
}

func TestAnnouncedBlockIsReconstructedFromMempool(t *testing.T) {
	s, txs := filling(t)
	s.tx("peer", txs...)
	s.deliver("a1")
	s.hear("peer", "a1")
	s.disposition(node.Accept, nil)
	s.tip("a1")
	if len(s.out.Ask) > 0 || s.n.Mempool().Len() > 0 {
		t.Errorf("asks %+v", s.out.Ask)
	}
	s.hear("other", "a1")
	s.disposition(node.Ignore, node.ErrKnown)
}

func TestMissingTransactionsOfAnnouncedBlockAreRequested(t *testing.T) {
	s, txs := filling(t)
	s.tx("peer", txs[1], txs[3])
	s.hear("peer", "a1")
	s.disposition(node.Accept, nil) // relayed before it is complete
	s.tip("r3")
	want := node.Ask{
		From:    "peer",
		Request: node.Request{Want: node.WantTxs, IDs: []chain.Hash{s.blocks["a1"].ID()}, Index: []uint32{0, 2, 4}},
		Expect:  []chain.Hash{txs[0].ID(), txs[2].ID(), txs[4].ID()},
	}
	if len(s.out.Ask) != 1 || s.out.Ask[0].From != want.From || !slices.Equal(s.out.Ask[0].Expect, want.Expect) ||
		!slices.Equal(s.out.Ask[0].Request.Index, want.Request.Index) || !slices.Equal(s.out.Ask[0].Request.IDs, want.Request.IDs) {
		t.Fatalf("asks %+v, want %+v", s.out.Ask, want)
	}
	s.hear("other", "a1")
	s.disposition(node.Ignore, node.ErrKnown)
	if len(s.out.Ask) > 0 {
		t.Errorf("asks again: %+v", s.out.Ask)
	}
	told, err := s.n.Answer(s.now, "other", node.Request{Want: node.WantAnnouncement, IDs: want.Request.IDs})
	if err != nil || told.Announcement == nil || told.Announcement.Header.ID() != want.Request.IDs[0] {
		t.Errorf("a peer that requests the announcement gets %+v, %v", told, err)
	}
	s.deliver("a1")
	s.fill("peer", "a1", txs[0], txs[2], txs[4])
	s.tip("a1")
	s.fill("peer", "a1", txs[0], txs[2], txs[4]) // once more
	s.disposition(node.Ignore, node.ErrKnown)
}

// A repeated announcement is not relayed, but the transactions may have reached the mempool since the first one.
func TestIgnoredAnnouncementCompletesBlockFromMempool(t *testing.T) {
	s, txs := filling(t)
	s.hear("peer", "a1")
	s.tx("other", txs...)
	s.tip("r3")
	s.deliver("a1")
	s.hear("other", "a1")
	s.disposition(node.Ignore, node.ErrKnown)
	s.tip("a1")
}

// Foresee returns the same error as Announced for a header, and for
// announcements that were already accepted. It changes nothing.
func TestHeaderPrecheckAgreesWithAnnouncementHandling(t *testing.T) {
	s, _ := filling(t)
	foresee := func(name string, change func(*chain.Header)) error {
		h := s.blocks[name].Header()
		change(&h)
		return s.n.Foresee(s.now, h)
	}
	as := func(*chain.Header) {}
	s.hear("peer", "r3") // received as a complete block before
	s.disposition(node.Accept, nil)
	for what, c := range map[string]struct {
		block  string
		change func(*chain.Header)
		want   error
	}{
		"new":           {"a1", as, nil},
		"its child":     {"a2", as, node.ErrOrphan},
		"in the chain":  {"r3", as, node.ErrKnown},
		"of other bits": {"a1", func(h *chain.Header) { h.Bits-- }, chain.BadBits.Err()},
		"far ahead":     {"a1", func(h *chain.Header) { h.Time = math.MaxUint32 }, node.ErrFuture},
	} {
		if err := foresee(c.block, c.change); !errors.Is(err, c.want) || (err == nil) != (c.want == nil) {
			t.Errorf("a block %s: %v, want %v", what, err, c.want)
		}
	}
	had := s.n.InMemory()
	foresee("a1", as)
	if s.n.InMemory() != had {
		t.Error("Foresee stores the header")
	}
	s.done(s.n.Headers(s.now, "peer", []chain.Header{s.blocks["a1"].Header()}))
	if err := foresee("a1", as); err != nil {
		t.Errorf("only its header is known: %v", err)
	}
	s.hear("peer", "a1")
	s.disposition(node.Accept, nil)
	if err := foresee("a1", as); !errors.Is(err, node.ErrKnown) {
		t.Errorf("its transactions are incomplete: %v", err)
	}
}

func TestIncompleteTransactionResponseFallsBackToFullBlock(t *testing.T) {
	for name, answer := range map[string]func([]chain.CheckedTx) []chain.CheckedTx{
		"short": func(txs []chain.CheckedTx) []chain.CheckedTx { return txs[:4] },
		"wrong": func(txs []chain.CheckedTx) []chain.CheckedTx { return append(txs[1:], txs[1]) },
		"empty": func([]chain.CheckedTx) []chain.CheckedTx { return nil },
	} {
		t.Run(name, func(t *testing.T) {
			s, txs := filling(t)
			s.meet("peer", "a1")
			s.hear("peer", "a1")
			s.fill("peer", "a1", answer(slices.Clone(txs))...)
			s.bodies(map[node.Peer][]string{"peer": {"a1"}})
			s.give("a1")
			s.tip("a1")
		})
	}
}

func TestRequestsForMissingBodiesBackOff(t *testing.T) {
	s, _ := filling(t)
	s.meet("a", "a1")
	s.meet("b", "a1")
	s.meet("low", "0")
	s.hear("b", "a1")
	s.fail("b", node.WantTxs, "a1")
	s.bodies(map[node.Peer][]string{"b": {"a1"}})
	s.fail("b", node.WantBodies, "a1")
	tries := map[node.Peer]int{}
	for range 600 { // ten minutes of failure
		for i := 0; i < 9 && len(s.asked(node.WantBodies)) > 0; i++ {
			for p := range s.asked(node.WantBodies) {
				tries[p]++
				s.fail(p, node.WantBodies, "a1")
			}
		}
		s.wait(1000)
	}
	if tries["a"] < 5 || tries["b"] < 5 || tries["a"]+tries["b"] > 30 || tries["low"] > 0 {
		t.Errorf("tries: %v", tries)
	}
	s.give("a1")
	s.tip("a1")
}

func TestUnansweredRequestsTimeOut(t *testing.T) {
	s, _ := filling(t)
	s.offer("a", "a1", "a2", "a3")
	s.bodies(map[node.Peer][]string{"a": {"a1", "a2", "a3"}})
	if s.n.Flying() != 3 {
		t.Fatalf("%d in flight", s.n.Flying())
	}
	s.meet("b", "a3")
	s.wait(node.BodyWait + 1)
	s.bodies(map[node.Peer][]string{"b": {"a1", "a2", "a3"}})
	s.give("a3", "a1", "a2")
	s.tip("a3")
	if s.n.Flying() != 0 {
		t.Errorf("%d in flight", s.n.Flying())
	}
}

func TestInvalidBodyDoesNotPenaliseSender(t *testing.T) {
	s, _ := filling(t)
	s.Fork("r3", "b1", "b2")
	s.offer("peer", "a1", "a2", "a3")
	s.done(s.n.Headers(s.now, "peer", s.headers("b1", "b2")))
	why := chain.BadSignature.Err()
	s.done(s.n.Broken(s.now, "peer", s.blocks["a1"].ID(), why))
	s.disposition(node.Ignore, why)
	s.slack = true
	s.give("a2")
	s.disposition(node.Ignore, node.ErrKnown)
	s.start()
	s.hear("peer", "a1")
	s.disposition(node.Ignore, node.ErrKnown)
	s.hear("peer", "a2")
	s.disposition(node.Ignore, chain.BadParent.Err())
	s.give("b1", "b2")
	s.tip("b2")
	s.done(s.n.Broken(s.now, "peer", s.blocks["b2"].ID(), why)) // already on the best chain
	s.tip("b2")
}

func TestValidPartOfAnInvalidBranchIsRequested(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3")
	s.offer("peer", "a1", "a2", "a3")
	s.done(s.n.Broken(s.now, "peer", s.blocks["a3"].ID(), chain.BadSignature.Err()))
	s.wait(node.BodyWait + 1)
	s.bodies(map[node.Peer][]string{"peer": {"a1", "a2"}})
	s.give("a1", "a2")
	s.tip("a2")
}

func TestCorruptBodyDoesNotPreventAcceptingValidBody(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1")
	s.meet("a", "a1")
	s.meet("b", "a1")
	s.done(s.n.Headers(s.now, "a", s.headers("a1")))
	s.bodies(map[node.Peer][]string{"a": {"a1"}})
	for _, k := range []chain.Kind{chain.Malformed, chain.BadRoot, chain.Mutated, chain.NoInputs} {
		s.now += 120_000
		s.done(s.n.Broken(s.now, "a", s.blocks["a1"].ID(), k.Err()))
	}
	s.status(node.HeaderOnly, "a1")
	s.give("a1")
	s.tip("a1")
}

func TestOversizedBlockIsMarkedInvalid(t *testing.T) {
	p := chaintest.Easy()
	p.MaxBlock = chain.HeaderSize + 1 + chain.MaxCoinbase
	s := newHarness(t, p)
	coin, key := chaintest.Funds(p, 0), chaintest.Key(0)
	var txs []*chain.Tx
	for range 60 {
		tx := chaintest.Pay(p, coin, key, 500)
		txs = append(txs, tx)
		coin = chaintest.Outs(tx, 0)[0]
	}
	b := chaintest.Block(p, s.states["0"], chaintest.Plan{Name: "big", Txs: txs})
	s.announce("peer", b.Announce())
	var checked []chain.CheckedTx
	for _, tx := range txs {
		checked = append(checked, chaintest.CheckTx(p, tx))
	}
	s.done(s.n.Filled(s.now, "peer", b.ID(), checked))
	s.disposition(node.Ignore, chain.BadLength.Err())
	if e, _ := s.n.Entry(b.ID()); e.Status != node.Condemned {
		t.Errorf("status %d", e.Status)
	}
}

func TestBlockBodiesAreDownloadedFromSeveralPeers(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 300)
	s.Fork("0", names...)
	for _, p := range []node.Peer{"a", "b", "c"} {
		s.meet(p, "a300")
	}
	s.done(s.n.Headers(s.now, "a", s.headers(names...)))
	if n := s.n.Run(); n != node.FewBodies {
		t.Errorf("%d bodies per request before their size is known", n)
	}
	for _, p := range []node.Peer{"a", "b", "c"} {
		if got := len(s.asked(node.WantBodies)[p]); got != node.FewBodies {
			t.Errorf("%d bodies asked of %s", got, p)
		}
	}
	s.giveTogether(numbered("a", 1, 16)...)
	if n := len(s.out.Ask); n == 0 || n > 3 {
		t.Errorf("%d requests follow an answer", n)
	}
	for at := 17; at < 280 && s.n.Flying() < node.MaxInFlight; at += 16 {
		s.giveTogether(numbered("a", at, at+15)...)
		if s.n.Flying() > node.MaxInFlight {
			t.Fatalf("%d in flight", s.n.Flying())
		}
		for _, a := range s.out.Ask {
			if len(a.Request.IDs) > node.MaxBodies {
				t.Errorf("%d bodies in one request", len(a.Request.IDs))
			}
		}
	}
	if n := s.n.Run(); n != node.MaxBodies {
		t.Errorf("%d small bodies per request", n)
	}
}

// A single peer has several requests at a time, so that one answer is on its way
// while another is checked. A second peer gets its share of the requests immediately.
func TestBodyRequestsToSinglePeerArePipelined(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 300)
	s.Fork("0", names...)
	s.offer("a", names...)
	if got, requests := len(s.asked(node.WantBodies)["a"]), len(s.out.Ask); got != 3*node.FewBodies || requests != 3 {
		t.Errorf("%d bodies asked of the only peer in %d requests", got, requests)
	}
	s.meet("b", "a300")
	s.giveTogether(numbered("a", 1, 16)...)
	if got := len(s.asked(node.WantBodies)["b"]); got != node.FewBodies {
		t.Errorf("%d bodies asked of the second", got)
	}
}

func TestHeavierBranchIsAcceptedDespiteSideBranchLimit(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3")
	s.Fork("0", "b1", "b2", "b3", "b4")
	s.give("a1", "a2", "a3")
	s.aside -= s.n.FillSide()
	s.slack = true
	s.give("b1")
	s.disposition(node.Ignore, node.ErrFull)
	s.now += 10_000
	s.offer("peer", "b1", "b2", "b3", "b4")
	s.bodies(map[node.Peer][]string{"peer": {"b1", "b2", "b3", "b4"}})
	s.give("b1", "b2", "b3", "b4")
	s.tip("b4")
}

func TestStoreErrorsAreReturned(t *testing.T) {
	s, txs := filling(t)
	s.tx("peer", txs[0])
	s.Fork("r3", "b1", "b2")
	s.give("a1")
	calls := map[string]func() (node.Outcome, error){
		"block":     func() (node.Outcome, error) { return s.n.Block(s.now, "peer", s.blocks["b1"]) },
		"announced": func() (node.Outcome, error) { return s.n.Announced(s.now, "peer", s.blocks["b1"].Announce()) },
		"headers":   func() (node.Outcome, error) { return s.n.Headers(s.now, "peer", s.headers("b1")) },
		"tx":        func() (node.Outcome, error) { return s.n.Tx(s.now, "peer", chaintest.CheckTx(s.p, s.pay(7, 1, 500))) },
		"tip":       func() (node.Outcome, error) { return s.n.Tip(s.now, "peer", s.claim("far", "b2", 1)) },
	}
	s.disk.failReads("Entry", "Body", "Coins")
	for name, call := range calls {
		if out, err := call(); !errors.Is(err, errDisk) {
			t.Errorf("%s: %v, %+v", name, err, out)
		}
	}
	s.disk.readFails = nil
	s.disk.limitCommits(0)
	if _, err := s.n.Block(s.now, "peer", s.blocks["b1"]); !errors.Is(err, errDisk) {
		t.Errorf("commit: %v", err)
	}
}

// If the store fails during a reorg, the node must return the error and not drop disconnected transactions.
func TestStoreErrorDuringReorgIsReturned(t *testing.T) {
	s, txs := filling(t)
	s.tx("peer", txs...)
	s.Fork("r3", "b1", "b2")
	s.give("a1", "b1")
	before := s.disk.commits
	s.disk.readFails = func(method string) bool { return method == "Coins" && s.disk.commits > before }
	if _, err := s.n.Block(s.now, "peer", s.blocks["b2"]); !errors.Is(err, errDisk) {
		t.Fatalf("the store failed, but the node returns %v", err)
	}
}

func TestDisconnectedPeersGetNoRequests(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1")
	s.meet("a", "a1")
	s.meet("b", "a1")
	s.n.Left(s.now, "a")
	s.done(s.n.Headers(s.now, "a", s.headers("a1")))
	s.bodies(map[node.Peer][]string{"b": {"a1"}})
}

// If there is no room for bodies whose parent is missing, the node drops them
// and requests them again later, but it always accepts the first missing body.
func TestOutOfOrderBodiesBeyondLimitAreDroppedAndRefetched(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 30)
	s.Fork("0", names...)
	s.n.Hold(5 * s.blocks["a1"].Size())
	s.offer("peer", names...)
	s.bodies(map[node.Peer][]string{"peer": {"a1"}}) // only one, because the size of the others is unknown
	s.slack = true
	for _, name := range names[1:] {
		s.give(name)
		if full := s.out.Disposition == node.Ignore; full != (name > "a6" || len(name) > 2) {
			t.Errorf("%s: full %v", name, full)
		}
		if len(s.asked(node.WantBodies)) > 0 {
			t.Errorf("%s: asks for %v again at once", name, s.asked(node.WantBodies))
		}
	}
	s.give("a1")
	s.tip("a6")
	for range 10 {
		for len(s.asked(node.WantBodies)) > 0 {
			s.give(s.asked(node.WantBodies)["peer"]...)
		}
		s.wait(1000)
	}
	s.tip("a30")
}

// After many failures, a body is rarely requested. A connected peer that claims the tip of the branch must
// have the body, so the node requests it from this peer immediately, before other peers with as much work.
func TestBodyRequestsPreferPeersOnTheBlocksBranch(t *testing.T) {
	s, _ := filling(t)
	s.Fork("r3", "b1", "b2", "b3", "b4")
	s.offer("follower", "a1", "a2", "a3")
	s.fail("follower", node.WantBodies, "a1", "a2", "a3")
	s.meet("other", "b4")
	for range 300 {
		for p := range s.asked(node.WantBodies) {
			s.fail(p, node.WantBodies, s.asked(node.WantBodies)[p]...)
		}
		s.wait(1000)
	}
	for s.now += 1000; len(s.asked(node.WantBodies)) > 0; s.now += 1000 {
		s.fail("other", node.WantBodies, "a1")
		s.fail("follower", node.WantBodies, "a1")
		s.done(s.n.Tick(s.now))
	}
	s.claims("other", "follower", "a3", uint64(s.now))
	s.bodies(map[node.Peer][]string{"follower": {"a1"}})
}
