package node_test

import (
	"errors"
	"slices"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// These tests limit what hostile peers can make a node store,
// request and write. They count operations and measure no time.

// minutes advances the time, second by second. It answers no requests,
// or reports them as failed, and returns their number by type.
func (hn *harness) minutes(n int, fails bool) (asked map[node.Want]int) {
	hn.Helper()
	asked = map[node.Want]int{}
	for range 60 * n {
		asks := hn.wait(1000).Ask
		for i := 0; i < len(asks) && i < 1000; i++ {
			asked[asks[i].Request.Want]++
			if fails {
				asks = append(asks, hn.done(hn.n.Failed(hn.now, asks[i].From, asks[i].Request)).Ask...)
			}
		}
	}
	return asked
}

// failBodyRequests reports the requests for bodies among asks as failed, and returns their number.
func (hn *harness) failBodyRequests(asks []node.Ask) (n int) {
	hn.Helper()
	for _, a := range asks {
		if a.Request.Want == node.WantBodies {
			n++
			hn.done(hn.n.Failed(hn.now, a.From, a.Request))
		}
	}
	return n
}

// If the bodies of a heavy chain of headers are never served, the node requests them less and
// less often and stays within its limits. It can still follow a chain whose bodies are served.
func TestHeavyHeaderChainWithoutBodiesDoesNotStallNode(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newHarness(t, chaintest.Easy())
	names := numbered("h", 1, 1500)
	s.Fork("0", names...)
	s.Fork("0", "a1", "a2")
	for _, p := range []node.Peer{"enemy", "friend"} {
		s.meet(p, "h1500")
	}
	s.done(s.n.Headers(s.now, "enemy", s.headers(names...)))
	commits := s.disk.commits
	asked := s.minutes(30, true)
	if n := asked[node.WantBodies]; n > 2000 {
		t.Errorf("%d requests for bodies in half an hour", n)
	}
	if n := s.n.InMemory(); n > 1502 || s.n.Flying() > node.MaxInFlight {
		t.Errorf("%d entries, %d in flight", n, s.n.Flying())
	}
	if s.disk.commits != commits {
		t.Errorf("%d commits", s.disk.commits-commits)
	}
	if s.n.Joining() {
		t.Error("the node still ignores transactions")
	}
	s.give("a1", "a2")
	s.tip("a2")
	s.tx("friend", chaintest.CheckTx(s.p, s.pay(0, 9, 500)))
	s.disposition(node.Accept, nil)
}

// The attacker announces valid headers whose transactions no peer has.
func TestBlocksWithUnavailableTransactionsCauseBoundedWork(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newHarness(t, chaintest.Easy())
	s.slack = true
	s.meet("enemy", "0")
	const many = 4 * node.MaxInFlight
	ghost := chaintest.Pay(s.p, chaintest.Funds(s.p, 0), chaintest.Key(0), 500)
	commits := s.disk.commits
	for i := range many {
		b := chaintest.Block(s.p, s.states["0"], chaintest.Plan{Name: "x" + strconv.Itoa(i), Txs: []*chain.Tx{ghost}})
		s.announce("enemy", b.Announce())
	}
	if n := s.n.Flying(); n > node.MaxInFlight {
		t.Errorf("%d in flight", n)
	}
	if n := s.n.HalfFilled(); n > node.MaxInFlight {
		t.Errorf("%d blocks are incomplete", n)
	}
	asked := s.minutes(10, true)
	if n := asked[node.WantBodies] + asked[node.WantTxs]; n > 20*many {
		t.Errorf("%d requests in ten minutes for %d blocks", n, many)
	}
	if s.disk.commits != commits || s.n.InMemory() > many+1 {
		t.Errorf("%d commits, %d entries", s.disk.commits-commits, s.n.InMemory())
	}
	s.extend("0", "a1", "a2")
	s.tip("a2")
}

// Orphan blocks are also limited by their total size.
func TestTotalSizeOfOrphanBlocksIsBounded(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newHarness(t, chaintest.Easy())
	first := s.p.GenesisState()
	ids := make([]chain.Hash, 12_000)
	for i := range ids {
		ids[i] = chain.SumHash([]byte{byte(i), byte(i >> 8)})
	}
	for i := range 100 {
		b := chaintest.Block(s.p, first, chaintest.Plan{Name: "o" + strconv.Itoa(i)})
		a := &chain.Announcement{Header: b.Header, Coinbase: b.Coinbase, IDs: ids}
		a.Header.Prev = chain.SumHash([]byte{byte(i), byte(i >> 8), 1})
		a.Header.Root, _ = chain.MerkleRoot(append([]chain.Hash{b.Coinbase.ID()}, ids...))
		sealed := &chain.Block{Header: a.Header}
		chaintest.Mine(s.p, sealed)
		a.Header = sealed.Header
		s.announce("enemy", a)
	}
	if n, bytes := s.n.AsideBytes(); bytes > node.MaxAsideBytes || bytes < node.MaxAsideBytes/2 || n > node.MaxAside {
		t.Errorf("%d orphans of %d bytes", n, bytes)
	}
}

// If a hundred peers send the same invalid block, the node requests and checks it once and blames no peer.
func TestInvalidBlockFromManyPeersIsCheckedOnce(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.slack = true
	greedy := s.pay(0, 9, 500)
	s.Block("0", chaintest.Plan{Name: "bad", Txs: []*chain.Tx{greedy}})
	bad := s.blocks["bad"]
	bodies, condemned := 0, 0
	for i := range 100 {
		p := node.Peer("p" + strconv.Itoa(i))
		s.meet(p, "bad")
		out := s.done(s.n.Announced(s.now, p, bad.Announce()))
		if out.Disposition == node.Reject {
			t.Fatalf("%s is blamed for relaying it: %v", p, out.Why)
		}
		for _, ask := range out.Ask {
			if ask.Request.Want != node.WantTxs && ask.Request.Want != node.WantBodies {
				continue
			}
			bodies++
			out = s.done(s.n.Broken(s.now, p, bad.ID(), chain.BadSignature.Err()))
			condemned++
			if out.Disposition == node.Reject {
				t.Fatalf("%s is blamed for serving it: %v", p, out.Why)
			}
		}
	}
	asked := s.minutes(5, false)
	if bodies != 1 || condemned != 1 || asked[node.WantBodies]+asked[node.WantTxs] > 0 {
		t.Errorf("asked for %d times, and later %v", bodies, asked)
	}
	s.tip("0")
}

// Of a thousand conflicting transactions, the first stays in the mempool, and the others leave no trace.
func TestFloodOfConflictingTransactionsKeepsOnlyTheFirst(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newFunded(t)
	first := chaintest.CheckTx(s.p, s.pay(0, 9, 5000))
	s.tx("enemy", first)
	commits := s.disk.commits
	for i := range 1000 {
		tx := s.pay(0, 9, 500)
		tx.Memo = []byte(strconv.Itoa(i))
		checked := chaintest.CheckTx(s.p, chaintest.Sign(s.p, tx, chaintest.Key(0)))
		out, err := s.n.Tx(s.now, "enemy", checked)
		if err != nil {
			t.Fatal(err)
		}
		if out.Disposition != node.Ignore || len(out.Ask)+len(out.Relay) > 0 {
			t.Fatalf("conflict %d: %+v", i, out)
		}
	}
	if pool := s.n.Mempool(); pool.Len() != 1 || !pool.Has(first.ID()) || s.n.Loose() != 0 || s.disk.commits != commits {
		t.Errorf("%d in the mempool, %d orphans, %d commits", pool.Len(), s.n.Loose(), s.disk.commits-commits)
	}
}

// A peer that claims a new unknown tip every millisecond causes few requests, and only its latest claim is stored.
func TestTipAnnouncementFloodCausesFewRequests(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.meet("enemy", "0")
	asks := 0
	for i := range 60_000 {
		s.now++
		h := s.p.Genesis.Header
		h.Nonce = uint32(i)
		claim := node.TipClaim{
			Peer: "enemy", Header: h, Height: 1 << 40, Work: h.Bits.Work().Times(1 << 30), Counter: uint64(s.now),
		}
		out, err := s.n.Tip(s.now, "enemy", claim)
		if err != nil {
			t.Fatal(err)
		}
		for _, ask := range out.Ask {
			asks++
			if _, err := s.n.Headers(s.now, ask.From, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	if asks > 12 || len(s.n.Claims()) != 1 || s.n.InMemory() > 2 {
		t.Errorf("%d requests in a minute, %d claims, %d entries", asks, len(s.n.Claims()), s.n.InMemory())
	}
	if errors.Is(s.out.Why, node.ErrFull) {
		t.Error("one peer fills the list of claims")
	}
}

// Peers with as much work may be on another branch, and lack all of its bodies.
func TestArrivalOfFirstBodyEndsBackoffOfBranch(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 6)
	s.Fork("0", names...)
	s.offer("peer", names...)
	s.failBodyRequests(s.out.Ask)
	s.failBodyRequests(s.out.Ask)
	s.failBodyRequests(s.wait(4000).Ask)
	s.done(s.n.Block(s.now, "peer", s.deliver("a1")...))
	if got := s.asked(node.WantBodies)["peer"]; !slices.Equal(got, names[1:]) {
		t.Errorf("the node requests %v, want %v", got, names[1:])
	}
}

// A body that no peer has sent for a long time is requested from a new peer immediately. A
// peer that reconnects again and again under new identities must not cause many such requests.
func TestNewPeersGetRequestsForWithheldBodies(t *testing.T) {
	testenv.SkipIfShort(t)
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	for _, p := range []node.Peer{"enemy", "foe", "zero"} {
		s.offer(p, "a1", "a2")
	}
	s.minutes(10, true)
	s.meet("friend", "a2")
	if a := s.asked(node.WantBodies)["friend"]; len(a) == 0 {
		t.Fatalf("the new peer gets no request: %+v", s.out.Ask)
	}
	s.done(s.n.Failed(s.now, "friend", node.Request{Want: node.WantBodies, IDs: []chain.Hash{s.blocks["a1"].ID()}}))

	asks := 0
	for i := range 3000 { // ten new peers per second
		s.now += 100
		p := node.Peer("name " + strconv.Itoa(i))
		asked := s.meet(p, "a2").Ask
		if i%10 == 0 {
			asked = append(asked, s.done(s.n.Tick(s.now)).Ask...)
		}
		asks += s.failBodyRequests(asked)
		s.n.Left(s.now, p)
	}
	if asks < 10 || asks > 120 {
		t.Errorf("%d requests in five minutes", asks)
	}

	asks = 0
	for i := range 3000 {
		s.now += 100
		s.claims("enemy", "enemy", "a1", uint64(1<<50+i))
		asks += s.failBodyRequests(s.out.Ask)
	}
	if asks < 10 || asks > 60 {
		t.Errorf("claims caused %d requests in five minutes", asks)
	}
}

// Each claim of the peer that cannot send the body arrives just before the other peer's.
func TestFailingPeerDoesNotUseUpEveryEarlyRetry(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.offer("broken", "a1", "a2")
	s.minutes(10, true)
	s.claims("broken", "broken", "a2", 1<<50)
	pending := s.out.Ask
	s.meet("whole", "a2")
	for round := range uint64(3) {
		s.failBodyRequests(pending)
		s.now += 10_000
		s.claims("broken", "broken", "a2", 1<<51+round)
		pending = s.out.Ask
		if len(s.asked(node.WantBodies)["whole"]) > 0 {
			return
		}
		s.claims("whole", "whole", "a2", 1<<51+round)
		if len(s.asked(node.WantBodies)["whole"]) > 0 {
			return
		}
	}
	t.Error("the peer that has the body is never asked")
}

// A miner that causes endless reorgs, each with the same payments,
// must not fill the memory with stored reorgs and fates.
func TestEndlessReorgsUseBoundedMemory(t *testing.T) {
	testenv.SkipIfShort(t)
	p := chain.Regtest()
	coin := chaintest.Funds(p, 0)
	txs := []*chain.Tx{chaintest.Pay(p, coin, chaintest.Key(0), 0,
		slices.Repeat([]chain.Output{{Value: 1000, To: chaintest.Address(0)}}, 99)...)}
	for _, c := range chaintest.Outs(txs[0], 1)[:99] {
		txs = append(txs, chaintest.Pay(p, c, chaintest.Key(0), 1))
	}
	checked, err := chain.CheckTxs(p, txs)
	if err != nil {
		t.Fatal(err)
	}
	s := newHarness(t, p) // its checks are not used, because they replay the whole chain
	grow := func(at chain.State, name string, txs []chain.CheckedTx) chain.State {
		b := s.checkedBlock(at, chaintest.Plan{Name: name, Gap: -1}, txs)
		if _, err := s.n.Block(s.now, "enemy", b); err != nil {
			t.Fatal(err)
		}
		return chaintest.After(p, at, b.Block())
	}
	remembered := func(times int, txs []chain.CheckedTx) (reorgs, fates int) {
		for range times {
			at := s.n.Best()
			grow(at, "left", txs)
			grow(grow(at, "right", nil), "further", nil)
		}
		list, _ := s.n.Reorgs(0)
		for _, r := range list {
			fates += len(r.Fates)
		}
		return len(list), fates
	}
	if reorgs, fates := remembered(node.MaxFates/len(txs)+20, checked); fates != node.MaxFates {
		t.Errorf("%d fates of %d reorgs are stored", fates, reorgs)
	}
	if reorgs, _ := remembered(node.MaxReorgs+20, nil); reorgs != node.MaxReorgs {
		t.Errorf("%d reorgs are stored", reorgs)
	}
}
