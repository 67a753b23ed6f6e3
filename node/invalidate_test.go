package node_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/test/testenv"
)

// ruleOut invalidates blocks like a user. The tip may move to a branch with less work.
func (hn *harness) ruleOut(names ...string) {
	hn.Helper()
	hn.slack = true // the heaviest branch may be ruled out
	for _, name := range names {
		out, err := hn.n.Invalidate(hn.now, hn.blocks[name].ID())
		hn.best = hn.n.Best()
		hn.done(out, err)
	}
}

func (hn *harness) reconsider(name string) {
	hn.Helper()
	out, err := hn.n.Reconsider(hn.now, hn.blocks[name].ID())
	if now := hn.n.Best(); now.Work == hn.best.Work {
		hn.best = now // the branch that was connected first
	}
	hn.done(out, err)
	hn.slack = len(hn.n.RuledOut()) > 0
	hn.check()
}

// again restarts the node with the invalidated blocks, which the driver stores.
func (hn *harness) again() {
	hn.Helper()
	hn.cfg.RuledOut = hn.n.RuledOut()
	hn.start()
}

func TestInvalidateDisconnectsTheBlock(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3", "a4", "a5")
	s.Fork("a1", "b2", "b3")
	s.give("a1", "a2", "a3", "a4", "a5", "b2", "b3")
	s.tip("a5")
	seen := s.n.Best().ID
	s.ruleOut("a3") // b3 is higher than a2
	s.tip("b3")
	s.reorg([]string{"a5", "a4", "a3", "a2"}, []string{"b2", "b3"})
	if !s.out.Moved || s.out.Disposition != node.Accept {
		t.Errorf("outcome %+v", s.out)
	}
	if m, err := s.n.Since(seen, 0); err != nil || len(m.Undone) != 4 || len(m.Applied) != 2 {
		t.Errorf("Since(a5) = %+v, %v", m, err)
	}
	s.ruleOut("b2") // only a2 is left, which is lower than a5 and b3
	s.tip("a2")
	for _, e := range s.n.Leaves()[1:] {
		if e.Status != node.Condemned {
			t.Errorf("%s is shown as %d", s.name(e.State.ID), e.Status)
		}
	}
	s.again()
	s.tip("a2")
	s.reconsider("a5") // a descendant of the invalidated block
	s.tip("a5")
	if got := s.list(s.n.RuledOut()); len(got) != 1 || got[0] != "b2" {
		t.Errorf("invalidated blocks: %v, want b2", got)
	}
	s.reconsider("b2")
	s.tip("a5")
}

func TestInvalidatedBlocksCannotBeExtended(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3", "a4", "a5")
	s.give("a1", "a2", "a3")
	s.ruleOut("a2")
	s.tip("a1")
	s.give("a4")
	s.disposition(node.Ignore, chain.BadParent.Err())
	s.give("a3")
	s.disposition(node.Ignore, node.ErrKnown)
	s.tip("a1")
	s.extend("a1", "c2")
	s.tip("c2")
	s.given = s.given[:3]
	s.slack = true
	s.reconsider("a2")
	s.tip("a3")
	s.give("a4", "a5")
	s.tip("a5")
}

// The node has refused the peer's headers, so it has paused its requests to that peer.
func TestReconsiderRequestsRefusedHeadersAtOnce(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2", "a3")
	s.give("a1")
	s.ruleOut("a1")
	s.meet("peer", "a3")
	s.done(s.n.Headers(s.now, "peer", []chain.Header{s.blocks["a2"].Header(), s.blocks["a3"].Header()}))
	asks := func() bool {
		s.done(s.n.Tick(s.now))
		return len(s.asked(node.WantHeaders)) > 0
	}
	if asks() {
		t.Fatal("the node requests the refused headers again")
	}
	s.reconsider("a1")
	if !asks() {
		t.Error("the node does not request the headers")
	}
}

// Payments of an invalidated block return to the mempool.
func TestInvalidateReturnsTransactionsToMempool(t *testing.T) {
	p := chaintest.Easy()
	s := newHarness(t, p)
	s.Fork("0", "a1", "a2", "a3")
	tx := chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 1000)
	s.Block("a3", chaintest.Plan{Name: "a4", Pay: chaintest.Address(9), Txs: []*chain.Tx{tx}})
	s.give("a1", "a2", "a3", "a4")
	s.ruleOut("a4")
	s.tip("a3")
	if !s.n.Mempool().Has(tx.ID()) {
		t.Error("the payment is not in the mempool")
	}
	s.reconsider("a4")
	s.tip("a4")
	if s.n.Mempool().Has(tx.ID()) {
		t.Error("the payment is still in the mempool")
	}
}

func TestInvalidateAndReconsiderRejectIneligibleBlocks(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Greedy("a1", "x2")
	s.Fork("x2", "x3")
	s.give("a1")
	s.offer("peer", "a2")
	refused := func(name string, id chain.Hash, want error, f func(chain.Time, chain.Hash) (node.Outcome, error)) {
		t.Helper()
		out, err := f(s.now, id)
		if err != nil || out.Disposition != node.Ignore || out.Why != want {
			t.Errorf("%s: %+v, %v, want %v", name, out, err, want)
		}
	}
	refused("an unknown block", chain.Hash{1}, node.ErrUnknown, s.n.Invalidate)
	refused("an unknown block, reconsidered", chain.Hash{1}, node.ErrUnknown, s.n.Reconsider)
	refused("the genesis", s.p.GenesisID(), node.ErrGenesis, s.n.Invalidate)
	refused("a header without body", s.blocks["a2"].ID(), node.ErrNoBody, s.n.Invalidate)
	s.give("a2", "x2")
	s.given = s.given[:len(s.given)-1]
	s.done(s.n.Block(s.now, "peer", s.blocks["x3"])) // heavier, so x2 is checked and found invalid
	refused("an invalid block", s.blocks["x2"].ID(), node.ErrCondemned, s.n.Reconsider)
	s.ruleOut("x2")
	if got := s.n.RuledOut(); len(got) != 0 {
		t.Errorf("invalidated blocks: %v", s.list(got))
	}
	s.tip("a2")
}

// Two branches with a common invalidated ancestor are still in memory after
// a restart, but the block at which they fork is not.
func TestInvalidatedForksStayExcludedAfterRestart(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.cfg.Window = 4
	s.Fork("0", numbered("a", 1, 7)...)
	s.Fork("0", numbered("b", 1, 7)...)
	s.Fork("b3", numbered("c", 4, 7)...)
	s.give(numbered("a", 1, 7)...)
	s.give(numbered("b", 1, 7)...)
	s.give(numbered("c", 4, 7)...)
	s.ruleOut("b1")
	s.again()
	s.ruleOut("a7")
	s.tip("a6")
}

// After any sequence of Invalidate, Reconsider and restarts, the tip
// must be on the heaviest branch once no block is invalidated any more.
func TestRandomInvalidateAndReconsiderEndOnHeaviestBranch(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 5))
		s := newHarness(t, chaintest.Easy())
		s.cfg.Window = 4 // most entries are read from the store again
		s.start()
		names := []string{"0"}
		for i := range 30 {
			parent := names[max(0, len(names)-1-r.IntN(4))]
			name := "n" + strconv.Itoa(i)
			s.Fork(parent, name)
			names = append(names, name)
		}
		s.give(names[1:]...)
		for range 20 {
			name := names[1+r.IntN(len(names)-1)]
			switch r.IntN(5) {
			case 0:
				s.reconsider(name)
			case 1:
				s.again()
			default:
				s.ruleOut(name)
			}
			s.soundlyRuledOut(seed)
		}
		for len(s.n.RuledOut()) > 0 {
			s.reconsider(s.name(s.n.RuledOut()[0]))
		}
	}
}

// soundlyRuledOut checks that the best chain has no invalidated
// block, and that no complete branch without one is heavier.
func (hn *harness) soundlyRuledOut(seed uint64) {
	hn.Helper()
	ruled := hn.n.RuledOut()
	best := hn.states["0"].Work
	for _, id := range hn.given {
		clean := !hn.branchHas(id, func(at chain.Hash) bool { return slices.Contains(ruled, at) })
		if w := hn.states[hn.name(id)].Work; clean && w.Cmp(best) > 0 {
			best = w
		}
		if !clean && id == hn.n.Best().ID {
			hn.Fatalf("seed %d: the tip %s builds on an invalidated block", seed, hn.name(id))
		}
	}
	if best != hn.n.Best().Work {
		hn.Fatalf("seed %d: the tip has work %v, the heaviest valid branch %v", seed, hn.n.Best().Work, best)
	}
}

// Users can prefer one of two branches with the same work, but a heavier one still wins.
func TestPreferBreaksTieBetweenEqualWorkBranches(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Fork("0", "b1", "b2", "b3")
	s.give("a1", "a2", "b1", "b2")
	prefer := func(name string) node.Outcome {
		out, err := s.n.Prefer(s.now, s.blocks[name].ID())
		s.best = s.n.Best()
		return s.done(out, err)
	}
	s.tip("a2")
	if out := prefer("b2"); !out.Moved {
		t.Errorf("Moved is not set: %+v", out)
	}
	s.tip("b2")
	for _, name := range []string{"b2", "b1", "a1"} { // the tip itself, and blocks with less work
		if out := prefer(name); out.Moved {
			t.Errorf("%s: moved", name)
		}
		s.tip("b2")
	}
	prefer("a2")
	s.tip("a2")
	s.give("b3")
	s.tip("b3")
	if out, err := s.n.Prefer(s.now, chain.Hash{1}); err != nil || out.Why != node.ErrUnknown {
		t.Errorf("an unknown block: %v, %v", out.Why, err)
	}
}

// Among branches with equal work, the node follows the one that was
// connected first, even after a user invalidated and reconsidered it.
func TestReconsiderRestoresTheFirstOfEqualBranches(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Fork("0", "a1", "a2")
	s.Fork("0", "b1", "b2")
	s.give("a1", "a2", "b1", "b2")
	s.tip("a2")
	s.ruleOut("a1")
	s.tip("b2")
	s.reconsider("a1")
	s.tip("a2")
	s.ruleOut("b1")
	s.reconsider("b1")
	s.tip("a2")
}
