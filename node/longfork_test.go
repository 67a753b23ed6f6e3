package node_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
)

// isolatingDisk is a disk that supports long reorgs. Whenever a driver could answer a query, it checks that the node
// still shows its old tip and mempool, and says that it is behind.
type isolatingDisk struct {
	*disk
	s       *harness
	running bool // whether the running node has begun a reorg that has not ended
	begun   int
	before  string // result of unconfirmed at the beginning of the reorg
}

func (d *isolatingDisk) BeginReorg(p node.PendingReorg) error {
	d.s.cfg.Interrupted, d.running = &p, true
	d.begun++
	d.before = d.unconfirmed()
	return nil
}

func (d *isolatingDisk) unconfirmed() string {
	pool := d.s.n.Mempool()
	return fmt.Sprint(pool.IDs(1000), pool.Seq(), pool.Fees(), len(d.s.n.OwnTxs()))
}

func (d *isolatingDisk) Yield() error {
	if !d.running {
		return nil
	}
	n := d.s.n
	p, _ := n.Progress()
	if _, behind := n.Syncing(); n.Best().ID != d.s.cfg.Interrupted.From || !behind || p.Phase != node.PhaseSwitch || p.Done > p.Total {
		d.s.Fatalf("during a long reorg: tip %s, behind %v, progress %+v", d.s.name(n.Best().ID), behind, p)
	}
	if now := d.unconfirmed(); now != d.before {
		d.s.Fatalf("during a long reorg, queries see %s instead of %s", now, d.before)
	}
	return nil
}

func (d *isolatingDisk) Commit(steps ...node.Step) error {
	moves := slices.ContainsFunc(steps, func(s node.Step) bool { return len(s.Diff.Created)+len(s.Diff.Spent) > 0 })
	if d.running && moves && len(steps) > node.ShortStride {
		d.s.Fatalf("a stride of %d blocks", len(steps))
	}
	return errors.Join(d.Yield(), d.disk.Commit(steps...))
}

func (d *isolatingDisk) EndReorg() error {
	d.s.cfg.Interrupted, d.running = nil, false
	return nil
}

// isolate restarts the node with an Isolator and lowered limits.
func (hn *harness) isolate(shortBlocks uint64) *isolatingDisk {
	d := &isolatingDisk{disk: hn.disk, s: hn}
	hn.cfg.Store = d
	hn.cfg.LowerLimits(shortBlocks)
	hn.start()
	return d
}

// longFork is a node with the chain a1 to a40, and peers that answer its requests.
type longFork struct {
	*harness
	isolator *isolatingDisk
	chains   map[node.Peer][]string // best chain of each peer
	asks     []node.Ask

	headers, mostEntries int          // number of headers that peers have sent, and greatest number of entries in memory
	phases               []node.Phase // phases that the node has gone through
	withholds            node.Peer    // peer that sends no bodies
}

// newLongFork returns a node whose block a1 contains the transactions that the given function returns.
func newLongFork(t *testing.T, txs func(*harness) []*chain.Tx) *longFork {
	s := newHarness(t, chaintest.Easy())
	s.cfg.Window, s.slack = 4, true
	f := &longFork{harness: s, isolator: s.isolate(4), chains: map[node.Peer][]string{}}
	s.Fork("0", "r1", "r2", "r3")
	s.Block("r3", chaintest.Plan{Name: "a1", Txs: txs(s)})
	s.Fork("a1", numbered("a", 2, 40)...)
	s.giveTogether("r1", "r2", "r3")
	s.giveTogether(numbered("a", 1, 40)...)
	f.fillSide()
	if !f.n.SideBranchesFull() {
		t.Fatal("the node has room for side branches")
	}
	return f
}

func onePayment(s *harness) []*chain.Tx { return []*chain.Tx{s.pay(0, 9, 500)} }

// fillSide keeps the node from downloading branches merely because they are less than 288 blocks behind.
func (f *longFork) fillSide() { f.aside -= f.n.FillSide() }

// restart starts the node again after a crash, and reconnects its peers.
func (f *longFork) restart() {
	f.Helper()
	f.isolator.running, f.asks = false, nil
	var err error
	if f.n, err = node.New(f.now, f.cfg); err != nil {
		f.Fatal(err)
	}
	f.aside = f.offBest() - f.n.Side()
	f.fillSide()
	for peer, names := range f.chains {
		f.connect(peer, names[3:]...)
	}
}

// connect connects a peer whose best chain continues with the named blocks after r3.
func (f *longFork) connect(peer node.Peer, names ...string) {
	f.Helper()
	f.chains[peer] = append([]string{"r1", "r2", "r3"}, names...)
	if err := f.take(f.n.Hello(f.now, peer, f.helloOf(names[len(names)-1]))); err != nil {
		f.Fatal(err)
	}
}

func (f *longFork) take(out node.Outcome, err error) error {
	f.asks = append(f.asks, out.Ask...)
	f.mostEntries = max(f.mostEntries, f.n.InMemory())
	p, _ := f.n.Progress()
	f.phases = slices.Compact(append(f.phases, p.Phase))
	return err
}

// try lets the peers answer all requests for the given number of seconds, or until the node returns an error.
func (f *longFork) try(seconds int) error {
	for range seconds {
		for len(f.asks) > 0 {
			a := f.asks[0]
			f.asks = f.asks[1:]
			if err := f.take(f.serve(a)); err != nil {
				return err
			}
		}
		f.now += 1000
		if err := f.take(f.n.Tick(f.now)); err != nil {
			return err
		}
	}
	return nil
}

// run is like try, but expects no error, and checks the node's state.
func (f *longFork) run(seconds int) {
	f.Helper()
	err := f.try(seconds)
	f.best = f.n.Best()
	f.done(node.Outcome{}, err)
}

func (f *longFork) serve(a node.Ask) (node.Outcome, error) {
	names := f.chains[a.From]
	switch q := a.Request; {
	case q.Want == node.WantHeaders:
		for _, id := range q.Locator {
			if i := slices.Index(names, f.name(id)); i >= 0 {
				names = names[i+1:]
				break
			}
		}
		names = names[:min(len(names), node.FewHeaders)]
		f.headers += len(names)
		return f.n.Headers(f.now, a.From, f.harness.headers(names...))
	case q.Want == node.WantBodies && a.From != f.withholds && slices.Contains(names, f.name(q.IDs[0])):
		return f.n.Block(f.now, a.From, f.deliver(f.list(q.IDs)...)...)
	}
	return f.n.Failed(f.now, a.From, a.Request)
}

func (f *longFork) behind(want bool) {
	f.Helper()
	if _, got := f.n.Syncing(); got != want {
		f.Fatalf("the node is behind: %v", got)
	}
}

func (f *longFork) paymentIsPooled(want bool) {
	f.Helper()
	if got := f.n.Mempool().Has(f.blocks["a1"].Txs()[0].ID()); got != want {
		f.Fatalf("the payment of a1 is in the mempool: %v", got)
	}
}

// r3 ─ a1 … a40
// └─── b1 … b41
func TestLongForkResolvesInBoundedMemory(t *testing.T) {
	for _, peers := range [][]node.Peer{{"ann"}, {"ann", "ben", "cy"}} {
		f := newLongFork(t, onePayment)
		f.n.Most(36)
		f.Fork("r3", numbered("b", 1, 41)...)
		for _, peer := range peers {
			f.connect(peer, numbered("b", 1, 41)...)
		}
		f.run(20)
		f.tip("b41")
		f.paymentIsPooled(true)
		f.behind(false)
		r := f.reorg(reversed(numbered("a", 31, 40)), numbered("b", 1, node.FewListed))
		if r.Depth() != 40 || r.Length() != 41 || len(r.Fates) != 1 || r.Fates[0].Reason != mempool.Returned {
			t.Errorf("the reorg is %d deep and %d long, with fates %v", r.Depth(), r.Length(), r.Fates)
		}
		if want := []node.Phase{"", node.PhaseHeaders, node.PhaseBlocks, ""}; !slices.Equal(f.phases, want) {
			t.Errorf("the phases were %q", f.phases)
		}
		if f.isolator.begun != 1 || f.mostEntries > 30 || f.headers > len(peers)*2*48 {
			t.Errorf("%d long reorgs, %d entries in memory, %d headers", f.isolator.begun, f.mostEntries, f.headers)
		}
	}
}

func reversed(names []string) []string {
	slices.Reverse(names)
	return names
}

func TestLongForkResolvesWhileOurChainGrows(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("r3", numbered("b", 1, 60)...)
	f.withholds = "ann"
	f.connect("ann", numbered("b", 1, 60)...)
	f.run(1)
	f.behind(true)
	f.progress(node.PhaseBlocks, 3, 63)
	if len(f.n.Rivals()) != 1 {
		t.Errorf("the heavier branches are %v", f.list(f.n.Rivals()))
	}
	f.extend("a40", numbered("a", 41, 55)...) // overtakes the proof, and evicts the headers
	f.withholds = ""
	f.run(120)
	f.tip("b60")
}

// The peer's clock is ahead, so its newest block is always in the future.
func TestLongForkResolvesAlthoughItsLastHeaderIsInTheFuture(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("r3", numbered("b", 1, 42)...)
	f.Block("b42", chaintest.Plan{Name: "b43", Gap: f.now.Seconds() + f.p.Ahead + 5000 - int64(f.states["b42"].Time)})
	f.connect("ann", numbered("b", 1, 43)...)
	f.run(20)
	f.tip("b42")
}

func TestLongForkResolvesIfTheFirstAnswersLieOnOurChain(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.extend("a40", numbered("a", 41, 75)...)
	f.Fork("a34", numbered("b", 35, 80)...)
	f.connect("ann", slices.Concat(numbered("a", 1, 34), numbered("b", 35, 80))...)
	f.run(20)
	f.tip("b80")
}

func TestSlowPeerOnOurChainIsNoLongBranch(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("a40", numbered("a", 41, 70)...)
	f.connect("slow", numbered("a", 1, 70)...)
	f.giveTogether(numbered("a", 41, 60)...) // from a faster peer
	f.run(3)
	f.tip("a70")
	if slices.Contains(f.phases, node.PhaseHeaders) {
		t.Errorf("the phases were %q", f.phases)
	}
}

func TestLongSideBranchGetsSkipsWhileItIsStored(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.isolate(64)
	s.Fork("0", numbered("a", 1, 256)...)
	s.Fork("0", numbered("b", 1, 256)...)
	s.giveTogether(numbered("a", 1, 256)...)
	s.offer("peer", numbered("b", 1, 256)...)
	s.giveTogether(numbered("b", 1, 256)...)
	reads := 0
	s.disk.readFails = func(string) bool {
		reads++
		return false
	}
	if id, _ := s.n.Ancestor(s.states["b256"].ID, 64); s.name(id) != "b64" || reads > 20 {
		t.Errorf("found %s with %d reads", s.name(id), reads)
	}
}

func TestLongBranchOfCheapHeadersIsNotKept(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("r3", numbered("b", 1, 39)...)
	f.chains["liar"] = append([]string{"r1", "r2", "r3"}, numbered("b", 1, 39)...)
	hello := f.helloOf("b39")
	hello.Tip.Work = hello.Tip.Work.Times(2)
	entries, commits := f.n.InMemory(), f.disk.commits
	f.mostEntries = 0
	if err := f.take(f.n.Hello(f.now, "liar", hello)); err != nil {
		t.Fatal(err)
	}
	f.run(10)
	f.behind(false)
	if f.headers < 39 || f.mostEntries > entries+node.FewHeaders || f.disk.commits != commits {
		t.Errorf("%d headers cause %d entries and %d commits", f.headers, f.mostEntries-entries, f.disk.commits-commits)
	}
}

// The peer proves b1 … b44, but then sends the headers of the cheap branch c.
func TestSecondPassAcceptsOnlyTheProvenHeaders(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("r3", numbered("b", 1, 44)...)
	f.Fork("b20", numbered("c", 21, 30)...)
	f.withholds = "liar"
	f.connect("liar", numbered("b", 1, 44)...)
	f.run(1)
	f.behind(true)
	f.withholds = ""
	f.chains["liar"] = slices.Concat(f.chains["liar"][:23], numbered("c", 21, 30))
	f.run(8)
	f.status(node.Complete, "b17")
	if _, known := f.n.Entry(f.blocks["c21"].ID()); known {
		t.Error("a header that the first pass has not seen is in the tree")
	}
	f.run(60)
	f.behind(false)
	f.tip("a40")
}

// The peer proves b1 … b44, and then follows c, which shares the first answer with b. It no longer finds the requested
// block on its chain, and repeats that answer.
func TestSecondPassEndsIfThePeerLeavesItsBranch(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("0", numbered("b", 1, 48)...)
	f.Fork("b6", numbered("c", 7, 50)...)
	f.withholds, f.chains["peer"] = "peer", numbered("b", 1, 48)
	f.asks = f.meet("peer", "b48").Ask
	f.run(1)
	f.withholds, f.chains["peer"] = "", slices.Concat(numbered("b", 1, 6), numbered("c", 7, 50))
	f.giveTogether(numbered("b", 1, 8)...)
	f.asks = append(f.asks, f.done(f.n.Tip(f.now, "peer", f.claim("peer", "c50", uint64(f.now)))).Ask...)
	f.run(59)
	f.tip("c50")
}

// The headers of the second pass are not charged to the peer, so it must not be able to send the same ones endlessly.
func TestSecondPassBacksOffFromAPeerThatRepeatsItself(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("r3", numbered("b", 1, 44)...)
	f.withholds = "liar"
	f.connect("liar", numbered("b", 1, 44)...)
	f.run(1)
	f.giveTogether(numbered("b", 1, 8)...)
	asked := 0
	for range 60 {
		for f.wait(1000); len(f.asked(node.WantHeaders)) > 0 && asked < 100; asked++ {
			f.done(f.n.Headers(f.now, "liar", f.harness.headers(numbered("b", 1, 4)...)))
		}
	}
	if asked == 0 || asked > 6 {
		t.Errorf("%d requests in a minute", asked)
	}
}

func TestLongForkResolvesAlthoughAHeavierBranchIsWithheld(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.Fork("r3", numbered("x", 1, 50)...)
	f.Fork("r3", numbered("b", 1, 41)...)
	f.withholds = "liar"
	f.connect("liar", numbered("x", 1, 50)...)
	f.run(1)
	f.connect("ann", numbered("b", 1, 41)...)
	f.run(120)
	f.tip("b41")
}

// forkWithInvalid adds b1 to b44, of which the block with the given number is invalid.
func (f *longFork) forkWithInvalid(bad int) {
	f.Fork("r3", numbered("b", 1, bad-1)...)
	f.Greedy(fmt.Sprint("b", bad-1), fmt.Sprint("b", bad))
	f.Fork(fmt.Sprint("b", bad), numbered("b", bad+1, 44)...)
}

func TestLongBranchWithInvalidBlockIsCheckedOnce(t *testing.T) {
	f := newLongFork(t, onePayment)
	f.forkWithInvalid(18)
	f.Fork("b44", numbered("b", 45, 70)...)
	f.connect("ann", numbered("b", 1, 70)...)
	f.run(60)
	f.tip("a40")
	f.behind(false)
	f.paymentIsPooled(false)
	f.status(node.Complete, "b17")
	f.status(node.Condemned, numbered("b", 18, 41)...)
	if bad := f.n.InvalidBranchOf("ann"); bad == nil || f.name(bad.ID) != "b18" || chain.KindOf(bad.Why) == chain.BadParent {
		t.Errorf("the peer's branch is invalid because of %+v", bad)
	}
	headers := f.headers
	f.run(600)
	if reorgs, _ := f.n.Reorgs(0); len(reorgs) > 0 || f.isolator.begun != 1 || f.headers-headers > 15*node.FewHeaders {
		t.Errorf("%d reorgs, %d attempts, %d more headers", len(reorgs), f.isolator.begun, f.headers-headers)
	}
	f.progress("", 0, 0)
}

// The node crashes at each commit in turn, which has written none, one or all of its steps.
func TestLongForkEndsOnBestValidChainAfterCrashAtEachCommit(t *testing.T) {
	every := 1
	if testing.Short() {
		every = 8
	}
	for bad, want := range map[int]string{45: "b44", 18: "a40", 42: "b41"} {
		for commit, crashed := 1, true; crashed; commit += every {
			f := newLongFork(t, onePayment)
			f.forkWithInvalid(bad)
			f.connect("ann", numbered("b", 1, 44)...)
			calls := 0
			f.disk.commitFails = func(steps int) (int, bool) {
				calls++
				return []int{0, 1, steps}[commit%3], calls == commit
			}
			if crashed = errors.Is(f.try(20), errDisk); crashed {
				before := f.n.Best()
				f.restart()
				if before == f.states["a40"] && f.cfg.Interrupted != nil {
					f.tip("a40")
					f.behind(true)
				}
			}
			f.run(20)
			f.tip(want)
			f.behind(false)
			if r, _ := f.n.Reorgs(0); want == "a40" || len(r) > 0 { // otherwise, the driver has saved the mempool before the crash
				f.paymentIsPooled(want != "a40")
			}
			if f.cfg.Interrupted != nil {
				t.Fatalf("commit %d: the reorg has not ended", commit)
			}
		}
	}
}

// The node crashes between storing the heavier branch and a reorg that is long only by its size.
func TestLongReorgNeverRunsBeforeTheFirstTick(t *testing.T) {
	s := newFunded(t)
	s.isolate(100)
	s.cfg.LowerByteLimits(100, 100, 1<<20)
	s.Fork("r3", "b1", "b2")
	s.extend("r3", "a1")
	s.give("b1")
	b2 := node.Entry{Header: s.blocks["b2"].Header(), State: s.states["b2"], Status: node.Complete}
	step := node.Step{Tip: s.n.Best().ID, Entries: []node.Entry{b2}, Bodies: []chain.CheckedBlock{s.blocks["b2"]}}
	if err := s.disk.Memory.Commit(step); err != nil {
		t.Fatal(err)
	}
	s.start()
	s.tip("a1")
	s.wait(1000)
	s.tip("b2")
}

func TestLongForkRespectsFinality(t *testing.T) {
	t.Run("a heavier branch without the final block loses", func(t *testing.T) {
		f := newLongFork(t, onePayment)
		f.finalize("a2")
		f.Fork("r3", numbered("b", 1, 50)...)
		f.connect("ann", numbered("b", 1, 50)...)
		f.run(20)
		f.tip("a40")
		if !slices.Equal(f.phases, []node.Phase{""}) {
			t.Errorf("the phases were %q", f.phases)
		}
	})
	t.Run("a lighter branch with the final block wins", func(t *testing.T) {
		f := newLongFork(t, onePayment)
		f.Fork("r3", numbered("b", 1, 30)...)
		f.connect("ann", numbered("b", 1, 30)...)
		for range 20 {
			if err := f.take(f.n.Finalize(f.now, "ann", f.states["b29"].ID)); err != nil {
				t.Fatal(err)
			}
			f.run(1)
		}
		if final := f.name(f.n.Final().ID); final != "b29" || f.isolator.begun != 1 {
			t.Errorf("%s is final after %d long reorgs", final, f.isolator.begun)
		}
		f.paymentIsPooled(true)
	})
}

func TestInvalidateAndReconsiderMoveTheTipAnyDistance(t *testing.T) {
	f := newLongFork(t, onePayment)
	for _, step := range []struct {
		do  func(*node.Node, chain.Time, chain.Hash) (node.Outcome, error)
		tip string
	}{{(*node.Node).Invalidate, "r3"}, {(*node.Node).Reconsider, "a40"}} {
		if err := f.take(step.do(f.n, f.now, f.states["a1"].ID)); err != nil {
			t.Fatal(err)
		}
		f.checkState()
		f.tip(step.tip)
		f.paymentIsPooled(step.tip == "r3")
	}
}

// paymentChain returns payments of which each spends the previous one.
func paymentChain(s *harness, coin chain.Coin, count int) (txs []*chain.Tx) {
	for range count {
		txs = append(txs, s.sweep(coin, 500).Tx())
		coin = chaintest.Outs(txs[len(txs)-1], 1)[0]
	}
	return txs
}

// Ten blocks contain a chain of 60 payments, but the mempool allows chains of 25. The reorg is long only by its size.
func TestLongReorgKeepsPaymentsThatDoNotFitTheMempool(t *testing.T) {
	s := newFunded(t)
	d := s.isolate(100)
	s.cfg.LowerByteLimits(2000, 2000, 1<<20)
	txs := paymentChain(s, chaintest.Funds(s.p, 0), 60)
	both, spent := s.pay(1, 9, 500), s.pay(2, 9, 500)
	s.confirm("r3", "a0", both, spent)
	for i := range 10 {
		s.confirm(fmt.Sprint("a", i), fmt.Sprint("a", i+1), txs[6*i:6*i+6]...)
	}
	s.confirm("r3", "b0", both, s.pay(2, 8, 500))
	s.extend("b0", numbered("b", 1, 11)...)
	r, _ := s.n.Reorgs(0)
	if pooled, kept := s.n.Mempool().Len(), len(s.n.OwnTxs()); d.begun != 1 || pooled != 25 || kept != 35 || r[0].NoRoom > 0 {
		t.Fatalf("%d long reorgs; %d payments are in the mempool, and %d wait", d.begun, pooled, kept)
	}
	if r[0].OmittedFates == 0 || r[0].OmittedFates+len(r[0].Fates) != 62 {
		t.Errorf("%d fates, %d are omitted", len(r[0].Fates), r[0].OmittedFates)
	}
	if held, err := s.n.HeldTxs(); len(held) != 35 || held[0].ID() != txs[25].ID() || err != nil {
		t.Errorf("%d payments are held; %v", len(held), err)
	}
	if rescued := s.n.TakeRescued(); len(rescued) < len(txs) || len(s.n.TakeRescued()) > 0 {
		t.Errorf("%d payments are rescued", len(rescued))
	}
	s.confirm("b11", "b12", txs[:25]...)
	if pool := s.n.Mempool(); pool.Len() != 25 || !pool.Has(txs[49].ID()) {
		t.Fatalf("%d payments are in the mempool after the first 25 are confirmed", pool.Len())
	}
	s.confirm("b12", "b13", s.sweep(chaintest.Outs(txs[24], 1)[0], 900).Tx())
	s.extend("b13", "b14")
	if held, err := s.n.HeldTxs(); s.n.Mempool().Len()+len(held) > 0 || err != nil {
		t.Errorf("%d payments wait, although their coin is spent; %v", len(held), err)
	}
}

// Each batch pays higher fees than the one before, and the mempool holds three of the six payments.
func TestLongReorgKeepsPaymentsThatLaterBatchesEvict(t *testing.T) {
	s := newFunded(t)
	s.Fork("r3", "a0")
	for i := range 6 {
		tx := s.sweep(chaintest.Funds(s.p, i), chain.Amount(1000*(i+1)))
		s.cfg.Pool.MaxBytes, s.cfg.Pool.MaxTxSize = 3*tx.Size(), tx.Size()
		s.Block(fmt.Sprint("a", i), chaintest.Plan{Name: fmt.Sprint("a", i+1), Txs: []*chain.Tx{tx.Tx()}})
	}
	s.isolate(100)
	s.cfg.LowerByteLimits(200, 100, 1<<20)
	s.give(numbered("a", 0, 6)...)
	s.extend("r3", numbered("b", 0, 7)...)
	if pooled, kept := s.n.Mempool().Len(), len(s.n.OwnTxs()); pooled != 3 || kept != 3 {
		t.Errorf("%d payments are in the mempool, and %d wait", pooled, kept)
	}
}

// The driver forgets its user's payments once 100 blocks lie above them.
func TestReorgIsLongIfItDisconnectsForgottenPayments(t *testing.T) {
	for above, kept := range map[int]int{99: 0, 100: 5} {
		s := newFunded(t)
		d := s.isolate(1000)
		s.confirm("r3", "a0", paymentChain(s, chaintest.Funds(s.p, 0), 30)...)
		s.Fork("a0", numbered("a", 1, above)...)
		s.Fork("r3", numbered("b", 0, above+1)...)
		s.giveTogether(numbered("a", 1, above)...)
		s.offer("peer", numbered("b", 0, above+1)...)
		s.giveTogether(numbered("b", 0, above+1)...)
		if len(s.n.OwnTxs()) != kept || (d.begun > 0) != (kept > 0) {
			t.Errorf("%d blocks above them: %d payments wait after %d long reorgs", above, len(s.n.OwnTxs()), d.begun)
		}
	}
}

func TestLongReorgCountsPaymentsForWhichItHasNoRoom(t *testing.T) {
	f := newLongFork(t, func(s *harness) []*chain.Tx { return paymentChain(s, chaintest.Funds(s.p, 0), 30) })
	f.cfg.LowerByteLimits(1<<20, 1<<20, 2*f.blocks["a1"].Txs()[0].Size())
	f.Fork("r3", numbered("b", 1, 41)...)
	f.connect("ann", numbered("b", 1, 41)...)
	f.run(20)
	if r, _ := f.n.Reorgs(0); len(f.n.OwnTxs()) != 2 || r[0].NoRoom != 3 {
		t.Errorf("%d payments wait, %d found no room", len(f.n.OwnTxs()), r[0].NoRoom)
	}
}
