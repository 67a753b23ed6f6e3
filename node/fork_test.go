package node_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/test/testenv"
)

func TestHeavierSideBranchBecomesTheBestChain(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3")
	s.Fork("a1", "b2", "b3", "b4")
	s.give("a1", "a2", "a3")
	s.tip("a3")
	s.give("b2")
	if s.out.Moved || s.out.Disposition != node.Accept {
		t.Fatalf("a side branch gave %+v", s.out)
	}
	s.give("b3") // equal work: the first one stays
	s.tip("a3")
	s.give("b4")
	s.tip("b4")
	r := s.reorg([]string{"a3", "a2"}, []string{"b2", "b3", "b4"})
	s.published("a3") // the abandoned branch

	if s.name(r.Fork.ID) != "a1" || s.name(r.From.ID) != "a3" || s.name(r.To.ID) != "b4" || !s.out.Moved || !s.out.Fees {
		t.Fatalf("from %v to %v at %v, %+v", r.From, r.To, r.Fork, s.out)
	}
	s.status(node.Complete, "a3")
	left := s.now
	for _, c := range []struct{ after, ends chain.Time }{
		{mempool.RepublishAfter - 1, 0},
		{mempool.RepublishAfter, 1},
		{2 * mempool.RepublishAfter, 0},
	} {
		s.now = left + c.after
		if out := s.done(s.n.Tick(s.now)); len(out.Announce) != int(c.ends) {
			t.Errorf("after %d ms, %d ends are announced again, want %d", c.after, len(out.Announce), c.ends)
		}
	}
}

func TestReorgsOfDepthOneAndOneHundredSucceed(t *testing.T) {
	for _, depth := range []int{1, 100} {
		s := newHarness(t, chaintest.Easy())
		s.Fork("0", "r1")
		s.Fork("r1", numbered("a", 1, depth)...)
		s.Fork("r1", numbered("b", 1, depth+1)...)
		s.give("r1")
		s.give(numbered("a", 1, depth)...)
		s.give(numbered("b", 1, depth)...)
		s.tip("a" + strconv.Itoa(depth))
		s.give("b" + strconv.Itoa(depth+1))
		s.tip("b" + strconv.Itoa(depth+1))
		undone := numbered("a", 1, depth)
		slices.Reverse(undone)
		s.reorg(undone, numbered("b", 1, depth+1))
		if st := s.n.ReorgStats(); st.Count != 1 || st.Deepest != depth || st.Last != s.now {
			t.Fatalf("%+v", st)
		}
	}
}

func TestDescendantsOfInvalidBlocksAreInvalid(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Fork("0", "b1", "b2", "b3")
	s.Greedy("b3", "x4")
	s.Fork("x4", "x5", "x6")
	s.Fork("0", "c1", "c2", "c3", "c4")
	s.give("a1", "a2")
	s.offer("peer", "b1", "b2", "b3", "x4", "x5", "x6")
	s.give("b2", "b3", "x4", "x5", "x6")
	s.tip("a2")
	s.give("b1") // all blocks connect now
	s.tip("b3")  // the valid part of the branch is heavier than ours
	s.status(node.Complete, "b3")
	s.status(node.Condemned, "x4", "x5", "x6")
	if _, err := s.disk.Memory.Body(s.blocks["x4"].ID()); err == nil {
		t.Error("the body of an invalid block is stored")
	}
	if err := s.n.Sound(); err != nil {
		t.Error(err)
	}
	s.Fork("x6", "x7")
	s.hear("peer", "x7")
	s.disposition(node.Ignore, chain.BadParent.Err())
	s.hear("peer", "x4")
	s.disposition(node.Ignore, node.ErrKnown)

	s.start() // the store remembers the invalid blocks
	s.tip("b3")
	s.hear("peer", "x4")
	s.disposition(node.Ignore, node.ErrKnown)
	s.hear("peer", "x5")
	s.disposition(node.Ignore, chain.BadParent.Err())
	s.give("c1", "c2", "c3", "c4")
	s.tip("c4")
}

func TestNextHeaviestBranchWinsIfTheHeaviestIsInvalid(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1")
	s.Fork("0", "b1", "b2")
	s.Greedy("b2", "x3")
	s.Fork("x3", "x4", "x5")
	s.Fork("b1", "c2", "c3")
	s.meet("peer", "x5")
	s.give("a1")
	s.done(s.n.Headers(s.now, "peer", s.headers("b1", "b2", "x3", "x4", "x5")))
	s.done(s.n.Headers(s.now, "peer", s.headers("c2", "c3")))
	s.give("c3", "c2", "x5", "x4", "x3", "b2")
	s.tip("a1")
	s.give("b1") // x5 is the heaviest but invalid, c3 is heavier than b2
	s.tip("c3")
}

func TestStoredSideBranchIsMarkedInvalidWhenReorgFails(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3", "a4")
	s.Greedy("0", "x1")
	s.Fork("x1", "x2", "x3", "x4", "x5")
	s.give("a1", "a2", "a3", "a4", "x1", "x2", "x3", "x4")
	if e, err := s.disk.Memory.Entry(s.blocks["x4"].ID()); err != nil || e.Status != node.Complete {
		t.Fatalf("x4 is %v, %v", e.Status, err)
	}
	s.give("x5")
	s.disposition(node.Ignore, chain.BadReward.Err())
	s.tip("a4")
	for _, name := range []string{"x1", "x2", "x3", "x4"} {
		if e, err := s.disk.Memory.Entry(s.blocks[name].ID()); err != nil || e.Status != node.Condemned {
			t.Errorf("%s is stored as %d, %v", name, e.Status, err)
		}
	}
	s.start()
	s.tip("a4")
}

func TestOrphanBlocksReceivedInReverseOrderAreConnected(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	names := numbered("a", 1, 50)
	s.Fork("0", names...)
	for _, name := range slices.Backward(names[1:]) {
		s.give(name)
		s.disposition(node.Ignore, node.ErrOrphan)
	}
	s.give("a1")
	s.tip("a50")
	if len(s.out.Announce) != 49 {
		t.Errorf("%d orphans are published", len(s.out.Announce))
	}
	if o, _ := s.n.Aside(); o != 0 {
		t.Errorf("%d orphans are left", o)
	}
}

func TestBranchWithEqualWorkDoesNotReplaceTip(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Fork("0", "b1", "b2")
	s.Fork("0", "c1", "c2")
	s.give("b1", "b2", "a1", "a2", "c1", "c2")
	s.tip("b2")
	for range 3 {
		s.start()
		s.tip("b2")
	}
}

// Long gaps lower the difficulty, so the longer branch has less work.
func TestShorterBranchWithMoreWorkBecomesTheBestChain(t *testing.T) {
	s := newHarness(t, chaintest.Retargeting())
	trunk, long, short := numbered("r", 1, 40), numbered("a", 41, 48), numbered("b", 41, 47)
	s.paced("0", -1, trunk...)
	s.paced("r40", 600, long...)
	s.paced("r40", -1, short...)
	s.give(slices.Concat(trunk, long)...)
	s.tip("a48")
	s.offer("peer", short...)
	s.bodies(map[node.Peer][]string{"peer": short})
	s.give(short...)
	s.tip("b47")
	s.start()
	s.tip("b47")

	// Between two side branches, the node also chooses by work, without a detour through the longer one.
	best := numbered("c", 41, 49)
	s.paced("r40", -1, best...)
	s.give(best...)
	s.ruleOut("c41")
	slices.Reverse(best)
	s.reorg(best, short)
}

// A miner that withholds blocks started them earlier than the others.
// Such a branch has slightly more work, which must not be enough to win.
func TestBranchWithOnlySlightlyMoreWorkDoesNotReplaceTip(t *testing.T) {
	s := newHarness(t, chaintest.Retargeting())
	s.Fork("0", numbered("r", 1, 5)...)
	s.paced("r5", 8, numbered("a", 6, 9)...)
	s.paced("r5", -1, numbered("b", 6, 9)...)
	s.give(numbered("r", 1, 5)...)
	s.give(numbered("a", 6, 7)...)
	s.give(numbered("b", 6, 7)...)
	if s.states["b7"].Work.Cmp(s.states["a7"].Work) <= 0 {
		t.Fatal("the other branch is not heavier")
	}
	s.tip("a7")
	s.start()
	s.tip("a7")
	if out, err := s.n.Prefer(s.now, s.blocks["b7"].ID()); err != nil || !out.Moved {
		t.Errorf("the user cannot choose it: %+v, %v", out, err)
	}
	s.tip("b7")
	s.give("a8")
	s.tip("a8")
	s.give("b8", "b9")
	s.tip("b9")
}

// threeBranches returns a node that has received the branches a, b and c, which differ in work, in the given order.
func threeBranches(t *testing.T, order ...string) *harness {
	s := newHarness(t, chaintest.Retargeting())
	s.extend("0", numbered("r", 1, 5)...)
	gaps := map[string]int64{"a": 8, "b": 10, "c": -1}
	for _, letter := range order {
		s.paced("r5", gaps[letter], numbered(letter, 6, 9)...)
		s.give(numbered(letter, 6, 9)...)
	}
	return s
}

// The third of three branches beats the second, but not the first. So Prefer must not switch to the second.
func TestPreferDoesNotSwitchToBranchOutweighedByAnother(t *testing.T) {
	s := threeBranches(t, "a", "b", "c")
	s.tip("a9")
	if !s.states["c9"].Beats(s.states["b9"]) || s.states["a9"].Beats(s.states["b9"]) {
		t.Fatal("the branches have other weights than this test needs")
	}
	if out, err := s.n.Prefer(s.now, s.blocks["b9"].ID()); err != nil || out.Moved {
		t.Errorf("it moved there: %+v, %v", out, err)
	}
	s.tip("a9")
}

// The same applies to blocks that are reconsidered, in any order.
func TestReconsiderDoesNotSwitchToBranchOutweighedByAnother(t *testing.T) {
	s := threeBranches(t, "b", "a", "c")
	for range 20 {
		s.ruleOut("r3")
		s.tip("r2")
		if _, err := s.n.Reconsider(s.now, s.blocks["r3"].ID()); err != nil {
			t.Fatal(err)
		}
		s.tip("a9")
	}
}

// Syncing ignores branches that the node would not switch to.
func TestSyncingIgnoresBranchesThatDoNotBeatTheTip(t *testing.T) {
	s := newHarness(t, chaintest.Retargeting())
	s.Fork("0", numbered("r", 1, 5)...)
	s.paced("r5", 8, numbered("a", 6, 7)...)
	s.paced("r5", -1, numbered("b", 6, 8)...)
	s.give(numbered("r", 1, 5)...)
	s.give("a6", "a7")
	s.offer("peer", "b6", "b7")
	if height, yes := s.n.Syncing(); yes {
		t.Errorf("Syncing returns height %d", height)
	}
	s.done(s.n.Headers(s.now, "peer", s.headers("b8")))
	if height, yes := s.n.Syncing(); !yes || height != 8 {
		t.Errorf("Syncing returns %v, %d for a branch that is a block longer", yes, height)
	}
}

func TestFirstReceivedBlockWinsTieWhenConnectedTogether(t *testing.T) {
	for _, order := range [][]string{{"a2", "b2", "c2"}, {"c2", "b2", "a2"}, {"b2", "a2", "c2"}} {
		s := newHarness(t, chaintest.Easy())
		s.Fork("0", "r1")
		s.Fork("r1", "a2")
		s.Fork("r1", "b2")
		s.Fork("r1", "c2")
		s.done(s.n.Headers(s.now, "peer", s.headers("r1")))
		s.give(order...)
		s.give("r1")
		s.tip(order[0])
	}
}

func TestBlocksFromTheFutureAreRetried(t *testing.T) {
	s := newHarness(t, chaintest.Retargeting())
	ahead := (int64(s.now)/1000 - int64(s.p.Genesis.Header.Time)) + s.p.Ahead
	s.Block("0", chaintest.Plan{Name: "a1", Gap: ahead + 3})
	s.Fork("a1", "a2")
	s.slack = true
	s.hear("peer", "a1")
	s.disposition(node.Ignore, node.ErrFuture)
	s.give("a1")
	s.disposition(node.Ignore, node.ErrFuture)
	s.give("a2")
	s.disposition(node.Ignore, node.ErrOrphan)
	for range 2 {
		s.wait(1000)
		s.tip("0")
	}
	s.wait(1000)
	s.tip("a1")
	if !s.out.Moved || len(s.out.Announce) != 1 || s.out.Announce[0].ID() != s.blocks["a1"].ID() {
		t.Fatalf("the tick brings %+v", s.out)
	}
	for range 3 {
		s.wait(1000)
	}
	s.tip("a2") // its time is two seconds later
}

func TestBlocksFarInTheFutureAreEvictedFirst(t *testing.T) {
	s := newHarness(t, chaintest.Retargeting())
	s.slack = true
	now := int64(s.now)/1000 - int64(s.p.Genesis.Header.Time)
	s.Block("0", chaintest.Plan{Name: "near", Gap: now + s.p.Ahead + 1})
	s.hear("peer", "near")
	for i := range 2 * node.MaxAside {
		name := "far" + strconv.Itoa(i)
		s.Block("0", chaintest.Plan{Name: name, Gap: now + 1_000_000})
		s.hear("enemy", name)
	}
	if _, later := s.n.Aside(); later != node.MaxAside {
		t.Errorf("%d wait", later)
	}
	s.wait(1000)
	s.published("near")
}

func TestOrphanBlockFloodEvictsOnlyTheFloodersBlocks(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.hear("friend", "a2")
	lost := s.blocks["a2"].Block() // the flood consists of copies with unknown parents
	for i := range 2 * node.MaxAside {
		b := &chain.Block{Header: lost.Header, Coinbase: lost.Coinbase}
		b.Header.Prev = chain.SumHash([]byte{byte(i), byte(i >> 8)})
		chaintest.Mine(s.p, b)
		s.done(s.n.Announced(s.now, "enemy", chaintest.Check(s.p, b).Announce()))
	}
	if o, _ := s.n.Aside(); o != node.MaxAside {
		t.Errorf("%d orphans", o)
	}
	s.hear("friend", "a1")
	s.published("a2")
}

// pay returns a payment of prefunded coin i to address to.
func (hn *harness) pay(i, to int, fee chain.Amount) *chain.Tx {
	return chaintest.Pay(hn.p, chaintest.Funds(hn.p, i), chaintest.Key(i), fee, chain.Output{Value: chain.CRN, To: chaintest.Address(to)})
}

// sweep returns a transaction that pays a coin back to its owner, except for the fee.
func (hn *harness) sweep(c chain.Coin, fee chain.Amount) chain.CheckedTx {
	return chaintest.CheckTx(hn.p, chaintest.Pay(hn.p, c, chaintest.Key(owner(c)), fee))
}

// floodOrphanTxs sends twice as many transactions with unknown coins as the node keeps.
func (hn *harness) floodOrphanTxs() {
	hn.Helper()
	for i := range 2 * node.MaxLoose {
		c := chaintest.Funds(hn.p, 0)
		c.Tx = chain.SumHash([]byte{byte(i), byte(i >> 8)})
		hn.tx("enemy", hn.sweep(c, 500))
	}
}

func TestReorgDropsDoubleSpentTransactionAndItsChild(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "r1", "r2", "r3", "r4")
	mine, yours := s.pay(0, 1, 500), s.pay(0, 2, 600)
	heir := chaintest.Pay(s.p, chaintest.Outs(mine, 0)[0], chaintest.Key(1), 700)
	other, both := s.pay(3, 1, 800), s.pay(4, 1, 900)
	s.Block("r4", chaintest.Plan{Name: "a5", Txs: []*chain.Tx{mine, other, both}})
	s.Block("r4", chaintest.Plan{Name: "b5", Txs: []*chain.Tx{yours, both}})
	s.Fork("b5", "b6")
	s.give("r1", "r2", "r3", "r4")
	for _, tx := range []*chain.Tx{mine, heir, other, both} {
		s.done(s.n.Tx(s.now, "peer", chaintest.CheckTx(s.p, tx)))
		s.disposition(node.Accept, nil)
	}
	s.give("a5")
	if s.n.Mempool().Len() != 1 {
		t.Fatalf("%d in the mempool, want only the heir", s.n.Mempool().Len())
	}
	s.done(s.n.Tx(s.now, "peer", chaintest.CheckTx(s.p, yours)))
	s.disposition(node.Ignore, chain.MissingCoin.Err()) // already spent on this branch, but valid on others
	s.give("b5", "b6")
	s.tip("b6")
	r := s.reorg([]string{"a5"}, []string{"b5", "b6"})
	want := []struct {
		tx     *chain.Tx
		reason mempool.Reason
		by     chain.Hash
	}{
		{mine, mempool.Conflicted, yours.ID()},
		{other, mempool.Returned, chain.Hash{}},
		{both, mempool.Confirmed, chain.Hash{}},
	}
	if len(r.Fates) != len(want) {
		t.Fatalf("%d fates", len(r.Fates))
	}
	for i, w := range want {
		f := r.Fates[i]
		if f.Tx.ID() != w.tx.ID() || f.Reason != w.reason || f.By != w.by {
			t.Errorf("fate %d is %s by %v, want %s by %v", i, f.Reason, f.By, w.reason, w.by)
		}
	}
	if f, ok := s.n.Mempool().Fate(heir.ID()); !ok || f.By != yours.ID() {
		t.Errorf("the heir's fate is %+v", f)
	}
	if !s.n.Mempool().Has(other.ID()) || s.n.Mempool().Len() != 1 {
		t.Errorf("%d in the mempool", s.n.Mempool().Len())
	}
}

func TestReorgToShorterBranchEvictsImmatureCoinbaseSpends(t *testing.T) {
	p := chaintest.Retargeting()
	p.Maturity = 10
	s := newHarness(t, p)
	s.Fork("0", numbered("r", 1, 5)...)
	s.paced("r5", 30, numbered("a", 6, 14)...) // slow, so its blocks get lighter
	s.paced("r5", -1, numbered("b", 6, 10)...)
	s.give(numbered("r", 1, 5)...)
	s.give(numbered("a", 6, 14)...)
	coin := s.blocks["r5"].Block().Coinbase.Out(s.blocks["r5"].CoinbaseID(), 0)
	tx := s.sweep(coin, 1000)
	s.tx("peer", tx)
	s.disposition(node.Accept, nil)
	s.give(numbered("b", 6, 10)...)
	s.tip("b10")
	if s.n.Best().Height >= s.states["a14"].Height || s.n.Mempool().Has(tx.ID()) {
		t.Error("the mempool spends an immature coinbase")
	}
	if f, ok := s.n.Mempool().Fate(tx.ID()); !ok || chain.KindOf(f.Why) != chain.ImmatureCoin {
		t.Errorf("fate %+v", f)
	}
}

func TestLowWorkBranchNearGenesisIsIgnored(t *testing.T) {
	s := newHarness(t, chaintest.Retargeting())
	prev := "0"
	for i := 1; i <= 700; i++ { // the difficulty of the honest chain increases
		name := "a" + strconv.Itoa(i)
		gap := int64(2)
		if i%8 < 3 && i < 200 {
			gap = -1
		}
		s.Block(prev, chaintest.Plan{Name: name, Gap: gap})
		prev = name
	}
	s.Fork("0", "b1", "b2", "b3")
	s.giveTogether(numbered("a", 1, 700)...) // without check() after every block, to save time
	s.tip("a700")
	s.slack = true
	s.hear("peer", "b1")
	s.disposition(node.Ignore, node.ErrWeak)
	s.give("b1")
	s.disposition(node.Ignore, node.ErrWeak)
	if _, err := s.disk.Memory.Entry(s.blocks["b1"].ID()); err == nil {
		t.Error("a cheap branch is stored")
	}
	s.meet("liar", "a700")
	n := s.n.InMemory()
	s.done(s.n.Headers(s.now, "liar", s.headers("b1", "b2", "b3"))) // requested, but the branch ends with little work
	if s.n.InMemory() != n {
		t.Errorf("%d headers of a weak branch are kept", s.n.InMemory()-n)
	}
}

// A new header can complete the branch of an orphan, and that branch can
// turn out to be invalid before the body of the new block is stored.
func TestInvalidBranchCompletedByOrphanBlockIsRejected(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Greedy("0", "x1")
	s.Fork("x1", "x2", "x3")
	s.meet("peer", "0")
	s.give("x3")
	s.done(s.n.Headers(s.now, "peer", s.headers("x1")))
	s.giveTogether("x1", "x2")
	s.disposition(node.Ignore, node.ErrKnown)
	s.tip("0")
}

// The blocks before x2 in an answer are connected when its orphan x3 is
// admitted. The x branch is then so far behind that the node forgets it.
func TestPrunedBranchCompletedByOrphanBlockIsIgnored(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.cfg.Window = 2
	s.start()
	s.Fork("0", numbered("a", 1, 6)...)
	s.Fork("0", numbered("x", 1, 3)...)
	s.meet("peer", "0")
	s.give("x3")
	s.done(s.n.Headers(s.now, "peer", s.headers("x1")))
	s.done(s.n.Headers(s.now, "peer", s.headers(numbered("a", 1, 6)...)))
	s.giveTogether(append(numbered("a", 1, 6), "x2")...)
	s.disposition(node.Ignore, node.ErrWeak)
	s.tip("a6")
}

// TestForkChoiceMatchesBruteForceOnRandomBlockTrees sends the blocks of random trees in random order, as headers,
// announcements or bodies. Some are invalid. harness.check compares the result with a brute-force fork choice.
func TestForkChoiceMatchesBruteForceOnRandomBlockTrees(t *testing.T) {
	for seed := range uint64(150) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			s, names := shuffledTree(t, seed, r)
			for _, name := range names {
				s.randomly(r, name)
			}
		})
	}
}

// TestForkChoiceMatchesBruteForceWhenBodiesComeInBatches sends blocks of such trees in answers
// with a few bodies each, only some of which were requested.
func TestForkChoiceMatchesBruteForceWhenBodiesComeInBatches(t *testing.T) {
	for seed := range uint64(100) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 2))
			s, names := shuffledTree(t, seed, r)
			for len(names) > 0 {
				some := names[:1+r.IntN(min(len(names), 6))]
				names = names[len(some):]
				for _, name := range some {
					if r.IntN(2) == 0 {
						s.done(s.n.Headers(s.now, "peer", s.headers(name)))
					}
				}
				s.giveTogether(some...)
			}
		})
	}
}

// TestForkChoiceMatchesBruteForceWhenMostReorgsAreLong repeats the first of these tests with an Isolator.
func TestForkChoiceMatchesBruteForceWhenMostReorgsAreLong(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range uint64(100) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 3))
			s, names := shuffledTree(t, seed, r)
			s.isolate(1 + seed%3)
			for _, name := range names {
				s.randomly(r, name)
			}
		})
	}
}

// shuffledTree returns a node with one peer, and the blocks of a random tree in random order.
func shuffledTree(t *testing.T, seed uint64, r *rand.Rand) (s *harness, names []string) {
	s = newHarness(t, alternating(seed+1))
	s.meet("peer", "0")
	names = s.grow(r, 3+r.IntN(25))
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return s, names
}

// alternating returns the network Easy for even seeds, and Retargeting for odd ones.
func alternating(seed uint64) *chain.Params {
	if seed%2 == 1 {
		return chaintest.Retargeting()
	}
	return chaintest.Easy()
}

func (hn *harness) randomly(r *rand.Rand, name string) {
	hn.Helper()
	switch r.IntN(4) {
	case 0:
		hn.done(hn.n.Headers(hn.now, "peer", hn.headers(name)))
	case 1:
		hn.hear("peer", name)
	}
	hn.give(name)
	hn.Logf("%s: disposition %d because %v, tip %s", name, hn.out.Disposition, hn.out.Why, hn.name(hn.n.Best().ID))
	if r.IntN(10) == 0 {
		hn.start()
	}
}

// grow adds n random blocks to the tree.
func (hn *harness) grow(r *rand.Rand, n int) (names []string) {
	all := []string{"0"}
	for i := range n {
		parent := all[max(0, len(all)-1-r.IntN(5))]
		name := "n" + strconv.Itoa(i)
		if r.IntN(12) == 0 {
			hn.Greedy(parent, name)
		} else {
			hn.Block(parent, chaintest.Plan{Name: name, Pay: chaintest.Address(r.IntN(9)), Gap: []int64{-1, 1, 2, 9, 60}[r.IntN(5)]})
		}
		all = append(all, name)
		names = append(names, name)
	}
	return names
}
