package node_test

import (
	"cmp"
	"errors"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/mempool"
	"cairn/node"
	"cairn/store"
)

// graph is a tree of named test blocks. "0" is the genesis.
type graph struct {
	p      *chain.Params
	blocks map[string]chain.CheckedBlock
	states map[string]chain.State
	names  map[chain.Hash]string
	wrong  map[chain.Hash]bool // blocks that break a rule of their branch
}

func draw(p *chain.Params) *graph {
	s := p.GenesisState()
	return &graph{
		p: p, blocks: map[string]chain.CheckedBlock{}, states: map[string]chain.State{"0": s},
		names: map[chain.Hash]string{s.ID: "0"}, wrong: map[chain.Hash]bool{},
	}
}

// Fork adds consecutive blocks on top of parent.
func (g *graph) Fork(parent string, names ...string) { g.paced(parent, 0, names...) }

// paced is like Fork, with the given Plan.Gap.
func (g *graph) paced(parent string, gap int64, names ...string) {
	for _, name := range names {
		g.Block(parent, chaintest.Plan{Name: name, Gap: gap, Pay: chaintest.Address(9)})
		parent = name
	}
}

// Block adds the block that plan describes on top of parent.
func (g *graph) Block(parent string, plan chaintest.Plan) {
	g.add(parent, plan.Name, chaintest.Check(g.p, chaintest.Block(g.p, g.states[parent], plan)))
}

// Greedy adds an invalid block on top of parent, whose coinbase pays one grain too much.
func (g *graph) Greedy(parent, name string) {
	b := chaintest.Block(g.p, g.states[parent], chaintest.Plan{Name: name, Pay: chaintest.Address(9)})
	b.Coinbase.Outputs[0].Value++
	g.add(parent, name, chaintest.Check(g.p, chaintest.Seal(g.p, b)))
	g.wrong[b.ID()] = true
}

func (g *graph) add(parent, name string, b chain.CheckedBlock) {
	g.blocks[name], g.states[name] = b, chaintest.After(g.p, g.states[parent], b.Block())
	g.names[b.ID()] = name
}

// branchHas reports whether a block of the branch that ends at id matches. It does not test the genesis.
func (g *graph) branchHas(id chain.Hash, match func(chain.Hash) bool) bool {
	for ; id != g.p.GenesisID(); id = g.blocks[g.names[id]].Header().Prev {
		if match(id) {
			return true
		}
	}
	return false
}

func (g *graph) name(id chain.Hash) string {
	if name, ok := g.names[id]; ok {
		return name
	}
	return id.Short()
}

func (g *graph) list(ids []chain.Hash) (names []string) {
	for _, id := range ids {
		names = append(names, g.name(id))
	}
	return names
}

// headers returns the headers of the named blocks.
func (g *graph) headers(names ...string) (hs []chain.Header) {
	for _, name := range names {
		hs = append(hs, g.blocks[name].Header())
	}
	return hs
}

func numbered(letter string, from, to int) (names []string) {
	for i := from; i <= to; i++ {
		names = append(names, letter+strconv.Itoa(i))
	}
	return names
}

// startTime returns a time long after the genesis, so that test blocks are not from the future.
func startTime(p *chain.Params) chain.Time { return chain.Time(p.Genesis.Header.Time+1_000_000) * 1000 }

// disk is a store whose calls can fail with errDisk.
type disk struct {
	*store.Memory
	commits int

	readFails   func(method string) bool                  // may be nil
	commitFails func(steps int) (written int, fails bool) // may be nil; a failed commit still writes its first steps
}

var errDisk = errors.New("the disk is on fire")

// failReads makes all calls of the named methods fail, and no others.
func (d *disk) failReads(methods ...string) {
	d.readFails = func(method string) bool { return slices.Contains(methods, method) }
}

// limitCommits makes commits fail once they have written the given number of steps.
func (d *disk) limitCommits(most int) {
	d.commitFails = func(steps int) (int, bool) { return most, steps > most }
}

func (d *disk) Commit(steps ...node.Step) error {
	d.commits++
	for _, step := range steps {
		if len(step.Entries) > 1 || len(step.Bodies) > 1 || len(step.Condemned) > 1 {
			return errors.New("a step of many blocks may not fit one transaction")
		}
	}
	if d.commitFails != nil {
		if written, fails := d.commitFails(len(steps)); fails {
			return cmp.Or(d.Memory.Commit(steps[:written]...), errDisk)
		}
	}
	return d.Memory.Commit(steps...)
}

// read calls a method of the store, unless the call must fail.
func read[A, T any](d *disk, name string, method func(A) (T, error), arg A) (v T, err error) {
	if d.readFails != nil && d.readFails(name) {
		return v, errDisk
	}
	return method(arg)
}

func (d *disk) Tip() (node.Entry, error) {
	return read(d, "Tip", (*store.Memory).Tip, d.Memory)
}

func (d *disk) Entry(id chain.Hash) (node.Entry, error) {
	return read(d, "Entry", d.Memory.Entry, id)
}

func (d *disk) At(height uint64) (chain.Hash, error) {
	return read(d, "At", d.Memory.At, height)
}

func (d *disk) Recent(n int) ([]node.Entry, error) {
	return read(d, "Recent", d.Memory.Recent, n)
}

func (d *disk) ScanRecent(n int, visit func(node.Entry)) error {
	recent, err := d.Recent(n)
	for _, e := range recent {
		visit(e)
	}
	return err
}

func (d *disk) Heavier(than chain.Work) ([]node.Entry, error) {
	return read(d, "Recent", d.Memory.Heavier, than)
}

func (d *disk) Body(id chain.Hash) (chain.CheckedBlock, error) {
	return read(d, "Body", d.Memory.Body, id)
}

func (d *disk) Diff(of chain.CheckedBlock) (chain.Diff, error) {
	return read(d, "Diff", d.Memory.Diff, of)
}

func (d *disk) Coins(want []chain.OutPoint) ([]*chain.Coin, error) {
	return read(d, "Coins", d.Memory.Coins, want)
}

// harness is a node that receives the blocks of a graph, with checks after every step.
type harness struct {
	rapid.TB
	*graph
	disk  *disk
	n     *node.Node
	now   chain.Time
	given []chain.Hash // blocks whose body the node got, in order
	best  chain.State  // tip before the last step
	out   node.Outcome // outcome of the last step
	cfg   node.Config
	slack bool // the tip need not be the heaviest branch, because bodies were rejected
	aside int  // bytes of side branch bodies that were stored before the start

	recalled int // number of coins of the chain that the mempool recalled in all checks
}

func newHarness(t *testing.T, p *chain.Params) *harness {
	s := &harness{TB: t, graph: draw(p), disk: &disk{Memory: store.NewMemory(p)}, now: startTime(p)}
	s.cfg = node.Config{Params: p, Store: s.disk, Peer: "me", Agent: "story"}
	s.start()
	return s
}

// newFunded returns a harness with the chain r1, r2, r3, after which the prefunded coins are mature.
func newFunded(t *testing.T) *harness {
	s := newHarness(t, chaintest.Easy())
	s.extend("0", "r1", "r2", "r3")
	return s
}

// start restarts the node with the state of the store.
func (s *harness) start() {
	s.Helper()
	s.aside = s.offBest()
	n, err := node.New(s.now, s.cfg)
	if err != nil {
		s.Fatal(err)
	}
	s.n = n
	s.best = n.Best()
	s.given = slices.DeleteFunc(s.given, func(id chain.Hash) bool { // blocks that were only in memory are lost
		_, err := s.disk.Memory.Entry(id)
		return err != nil
	})
	s.check()
}

// done records the outcome of a step and checks all invariants.
func (s *harness) done(out node.Outcome, err error) node.Outcome {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
	s.out = out
	s.check()
	s.best = s.n.Best()
	return out
}

// give sends complete blocks, each in an answer of its own.
func (s *harness) give(names ...string) {
	s.Helper()
	for _, name := range names {
		s.giveTogether(name)
	}
}

// giveTogether sends complete blocks in one answer.
func (s *harness) giveTogether(names ...string) {
	s.Helper()
	s.done(s.n.Block(s.now, "peer", s.deliver(names...)...))
}

// deliver returns the named blocks, and records that the node gets their bodies.
func (s *harness) deliver(names ...string) (all []chain.CheckedBlock) {
	for _, name := range names {
		s.given = append(s.given, s.blocks[name].ID())
		all = append(all, s.blocks[name])
	}
	return all
}

// extend adds consecutive blocks on top of parent, and sends them.
func (s *harness) extend(parent string, names ...string) {
	s.Helper()
	s.Fork(parent, names...)
	s.give(names...)
}

// confirm adds a block with the given transactions on top of parent, and sends it.
func (s *harness) confirm(parent, name string, txs ...*chain.Tx) {
	s.Helper()
	s.Block(parent, chaintest.Plan{Name: name, Txs: txs})
	s.give(name)
}

// offer connects a peer that claims the last of the named blocks, and sends their headers.
func (s *harness) offer(peer node.Peer, names ...string) {
	s.Helper()
	s.meet(peer, names[len(names)-1])
	s.done(s.n.Headers(s.now, peer, s.headers(names...)))
}

// wait advances the time, and calls Tick.
func (s *harness) wait(span chain.Time) node.Outcome {
	s.Helper()
	s.now += span
	return s.done(s.n.Tick(s.now))
}

// answer returns the node's answer to a request.
func (s *harness) answer(from node.Peer, q node.Request) node.Answer {
	s.Helper()
	a, err := s.n.Answer(s.now, from, q)
	if err != nil {
		s.Fatal(err)
	}
	return a
}

// announce sends the announcement of a block that is not in the graph.
func (s *harness) announce(from node.Peer, a *chain.Announcement) {
	s.Helper()
	checked, err := chain.CheckAnnouncement(s.p, a)
	if err != nil {
		s.Fatal(err)
	}
	s.done(s.n.Announced(s.now, from, checked))
}

// hear sends an announcement. Without payments, it is a complete block.
func (s *harness) hear(from node.Peer, name string) node.Outcome {
	s.Helper()
	if len(s.blocks[name].Txs()) == 0 {
		s.deliver(name)
	}
	a := s.blocks[name].Announce()
	foreseen := s.n.Foresee(s.now, a.Announcement().Header)
	out := s.done(s.n.Announced(s.now, from, a))
	s.cameAs(foreseen, out)
	return out
}

// cameAs compares the result of Foresee with the outcome of Announced.
func (s *harness) cameAs(foreseen error, out node.Outcome) {
	s.Helper()
	same := errors.Is(out.Why, foreseen) || chain.KindOf(foreseen) != "" && chain.KindOf(out.Why) == chain.KindOf(foreseen)
	if foreseen != nil && (out.Verdict == node.Accept || !same) {
		s.Errorf("foreseen: %v; verdict %d, %v", foreseen, out.Verdict, out.Why)
	}
	for _, why := range []error{node.ErrKnown, node.ErrOrphan, node.ErrFuture, node.ErrWeak, chain.BadParent.Err(), chain.BadBits.Err()} {
		if foreseen == nil && errors.Is(out.Why, why) {
			s.Errorf("not foreseen: %v", out.Why)
		}
	}
}

// meet connects a peer that claims the named tip.
func (s *harness) meet(peer node.Peer, tip string) node.Outcome {
	s.Helper()
	return s.done(s.n.Hello(s.now, peer, s.helloOf(tip)))
}

// meetAt connects a peer at the genesis whose clock shows the given time.
func (s *harness) meetAt(peer node.Peer, clock chain.Time) {
	s.Helper()
	h := s.helloOf("0")
	h.Time = clock
	s.done(s.n.Hello(s.now, peer, h))
}

func (s *harness) helloOf(tip string) node.Hello {
	return node.Hello{Genesis: s.p.GenesisID(), Tip: s.claim("", tip, uint64(s.now)), Time: s.now}
}

func (s *harness) claim(peer node.Peer, tip string, counter uint64) node.TipClaim {
	st := s.states[tip]
	h := s.p.Genesis.Header
	if tip != "0" {
		h = s.blocks[tip].Header()
	}
	return node.TipClaim{Peer: peer, Header: h, Height: st.Height, Work: st.Work, Counter: counter}
}

// tip checks the node's tip.
func (s *harness) tip(want string) {
	s.Helper()
	if got := s.name(s.n.Best().ID); got != want {
		s.Fatalf("the tip is %s, want %s", got, want)
	}
}

// status checks the status of the named blocks.
func (s *harness) status(want node.Status, names ...string) {
	s.Helper()
	for _, name := range names {
		if e, ok := s.n.Entry(s.blocks[name].ID()); !ok || e.Status != want {
			s.Errorf("%s has status %d, want %d; known: %v", name, e.Status, want, ok)
		}
	}
}

// published checks that the last step published exactly the named block.
func (s *harness) published(name string) {
	s.Helper()
	if list := s.out.Announce; len(list) != 1 || s.name(list[0].ID()) != name {
		s.Errorf("published %+v, want %s", list, name)
	}
}

// verdict checks the verdict of the last step.
func (s *harness) verdict(want node.Verdict, why error) {
	s.Helper()
	if s.out.Verdict != want || why == nil != (s.out.Why == nil) || why != nil && !errors.Is(s.out.Why, why) {
		s.Fatalf("verdict %d because %v, want %d because %v", s.out.Verdict, s.out.Why, want, why)
	}
}

// reorg checks the last reorg.
func (s *harness) reorg(undone, applied []string) node.Reorg {
	s.Helper()
	list, _ := s.n.Reorgs(0)
	if len(list) == 0 {
		s.Fatal("there was no reorg")
	}
	r := list[len(list)-1]
	if !slices.Equal(s.list(r.Undone), undone) || !slices.Equal(s.list(r.Applied), applied) {
		s.Fatalf("undone %v, applied %v, want %v, %v", s.list(r.Undone), s.list(r.Applied), undone, applied)
	}
	return r
}

// asked returns the ids that the last step requested, by peer.
func (s *harness) asked(w node.Want) map[node.Peer][]string {
	m := map[node.Peer][]string{}
	for _, a := range s.out.Ask {
		if a.Request.Want == w {
			m[a.From] = append(m[a.From], s.list(a.Request.IDs)...)
		}
	}
	return m
}

// check checks all invariants.
func (s *harness) check() {
	s.Helper()
	s.checkState()
	s.checkBest()
	if got, want := s.n.Side(), s.offBest()-s.aside; got != want {
		s.Fatalf("%d bytes off the best chain are counted, %d are stored", got, want)
	}
}

// checkState checks the node's internal state, and compares its tip, coins and mempool with a replay of the chain.
func (s *harness) checkState() {
	s.Helper()
	if err := s.n.Sound(); err != nil {
		s.Fatal(err)
	}
	tip, err := s.disk.Tip()
	if err != nil || tip.State != s.n.Best() {
		s.Fatalf("stored tip %+v, %v, the node's is %+v", tip.State, err, s.n.Best())
	}
	ledger, txs := s.replay()
	s.checkCoins(ledger)
	s.checkPool(ledger, txs)
}

// checkNode calls checkState for a node that has no harness.
func checkNode(t rapid.TB, n *node.Node, m *store.Memory) {
	t.Helper()
	s := &harness{TB: t, graph: draw(n.Params()), disk: &disk{Memory: m}, n: n}
	s.checkState()
}

// offBest returns the size in bytes of the stored bodies that are not on the best chain.
func (s *harness) offBest() (bytes int) {
	s.Helper()
	all, err := s.disk.Recent(1 << 20)
	if err != nil {
		s.Fatal(err)
	}
	for _, e := range all {
		if id, err := s.disk.At(e.State.Height); e.Status != node.Complete || err == nil && id == e.State.ID {
			continue
		}
		b, err := s.disk.Memory.Body(e.State.ID)
		if err != nil {
			s.Fatal(err)
		}
		bytes += b.Size()
	}
	return bytes
}

// replay connects the stored best chain from the genesis on.
func (s *harness) replay() (*chaintest.Ledger, map[chain.Hash]bool) {
	s.Helper()
	l, txs := chaintest.Open(s.p), map[chain.Hash]bool{}
	for h := uint64(1); h <= s.n.Best().Height; h++ {
		id, err := s.disk.At(h)
		if err != nil {
			s.Fatal(err)
		}
		b, err := s.disk.Memory.Body(id)
		if err != nil {
			s.Fatal(err)
		}
		l.Connect(b)
		for _, tx := range b.Txs() {
			txs[tx.ID()] = true
		}
	}
	if l.State != s.n.Best() {
		s.Fatalf("replay ends at %+v, the tip is %+v", l.State, s.n.Best())
	}
	return l, txs
}

func (s *harness) checkCoins(l *chaintest.Ledger) {
	s.Helper()
	var ops []chain.OutPoint
	var sum, want chain.Amount
	for op, c := range l.Coins {
		ops = append(ops, op)
		sum += c.Value
	}
	for _, c := range s.p.GenesisCoins().Created {
		want += c.Value
	}
	for h := uint64(1); h <= l.State.Height; h++ {
		want += s.p.Subsidy(h)
	}
	if sum != want {
		s.Fatalf("the coins sum up to %v, created were %v", sum, want)
	}
	got, err := s.disk.Memory.Coins(ops)
	if err != nil {
		s.Fatal(err)
	}
	for i, op := range ops {
		if c := l.Coins[op]; got[i] == nil || *got[i] != c {
			s.Fatalf("coin %v is %v, replay says %v", op, got[i], c)
		}
	}
	if n, err := s.disk.CoinCount(); err != nil || n != len(l.Coins) {
		s.Fatalf("%d coins, %v, replay has %d", n, err, len(l.Coins))
	}
}

func (s *harness) checkPool(l *chaintest.Ledger, confirmed map[chain.Hash]bool) {
	s.Helper()
	spent := map[chain.OutPoint]bool{}
	coins := maps.Clone(l.Coins)
	for _, e := range s.n.Mempool().All() {
		id := e.Tx.ID()
		if confirmed[id] {
			s.Fatalf("%v is confirmed and in the mempool", id)
		}
		for _, in := range e.Tx.Tx().Inputs {
			if _, ok := coins[in.Prev]; !ok || spent[in.Prev] {
				s.Fatalf("%v is in the mempool and spends %v, which does not exist", id, in.Prev)
			}
			spent[in.Prev] = true
			if c, ok := s.n.Mempool().Recall(in.Prev); ok {
				s.recalled++
				if c != l.Coins[in.Prev] {
					s.Fatalf("the pool recalls %v, replay says %v", c, l.Coins[in.Prev])
				}
			}
		}
		for _, c := range chaintest.Outs(e.Tx.Tx(), mempool.Height) {
			coins[c.OutPoint] = c
		}
	}
}

// checkBest is a brute-force fork choice. No branch of valid blocks with all
// bodies may beat the tip, and the tip may only change to a branch that beats it.
func (s *harness) checkBest() {
	s.Helper()
	got := s.n.Best()
	given := map[chain.Hash]bool{}
	for _, id := range s.given {
		given[id] = true
	}
	unusable := func(id chain.Hash) bool { return !given[id] || s.wrong[id] }
	for _, id := range s.given {
		if !s.branchHas(id, unusable) && s.containsFinal(id) {
			if better := s.states[s.names[id]]; worthLeaving(got, better) && !s.slack {
				s.Fatalf("the tip %s has work %v, the valid branch to %s %v", s.name(got.ID), got.Work, s.name(id), better.Work)
			}
		}
	}
	if got.ID != s.best.ID && !worthLeaving(s.best, got) {
		s.Fatalf("moved from %s to %s without half a block more", s.name(s.best.ID), s.name(got.ID))
	}
}

// worthLeaving reports whether a branch has more work by at least half of its last block.
func worthLeaving(tip, other chain.State) bool {
	more := new(big.Int).Sub(other.Work.Big(), tip.Work.Big())
	return more.Sign() > 0 && more.Lsh(more, 1).Cmp(other.Bits.Work().Big()) >= 0
}

func (s *harness) containsFinal(id chain.Hash) bool {
	final := s.cfg.Final
	return final == chain.Hash{} || final == s.p.GenesisID() || s.branchHas(id, func(id chain.Hash) bool { return id == final })
}
