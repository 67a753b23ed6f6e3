package node_test

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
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
func (hn *harness) start() {
	hn.Helper()
	hn.aside = hn.offBest()
	n, err := node.New(hn.now, hn.cfg)
	if err != nil {
		hn.Fatal(err)
	}
	hn.n = n
	hn.best = n.Best()
	hn.given = slices.DeleteFunc(hn.given, func(id chain.Hash) bool { // blocks that were only in memory are lost
		_, err := hn.disk.Memory.Entry(id)
		return err != nil
	})
	hn.check()
}

// done records the outcome of a step and checks all invariants.
func (hn *harness) done(out node.Outcome, err error) node.Outcome {
	hn.Helper()
	if err != nil {
		hn.Fatal(err)
	}
	hn.out = out
	hn.check()
	hn.best = hn.n.Best()
	return out
}

// give sends complete blocks, each in an answer of its own.
func (hn *harness) give(names ...string) {
	hn.Helper()
	for _, name := range names {
		hn.giveTogether(name)
	}
}

// giveTogether sends complete blocks in one answer.
func (hn *harness) giveTogether(names ...string) {
	hn.Helper()
	hn.done(hn.n.Block(hn.now, "peer", hn.deliver(names...)...))
}

// deliver returns the named blocks, and records that the node gets their bodies.
func (hn *harness) deliver(names ...string) (all []chain.CheckedBlock) {
	for _, name := range names {
		hn.given = append(hn.given, hn.blocks[name].ID())
		all = append(all, hn.blocks[name])
	}
	return all
}

// extend adds consecutive blocks on top of parent, and sends them.
func (hn *harness) extend(parent string, names ...string) {
	hn.Helper()
	hn.Fork(parent, names...)
	hn.give(names...)
}

// confirm adds a block with the given transactions on top of parent, and sends it.
func (hn *harness) confirm(parent, name string, txs ...*chain.Tx) {
	hn.Helper()
	hn.Block(parent, chaintest.Plan{Name: name, Txs: txs})
	hn.give(name)
}

// offer connects a peer that claims the last of the named blocks, and sends their headers.
func (hn *harness) offer(peer node.Peer, names ...string) {
	hn.Helper()
	hn.meet(peer, names[len(names)-1])
	hn.done(hn.n.Headers(hn.now, peer, hn.headers(names...)))
}

// wait advances the time, and calls Tick.
func (hn *harness) wait(span chain.Time) node.Outcome {
	hn.Helper()
	hn.now += span
	return hn.done(hn.n.Tick(hn.now))
}

// answer returns the node's answer to a request.
func (hn *harness) answer(from node.Peer, q node.Request) node.Answer {
	hn.Helper()
	a, err := hn.n.Answer(hn.now, from, q)
	if err != nil {
		hn.Fatal(err)
	}
	return a
}

// announce sends the announcement of a block that is not in the graph.
func (hn *harness) announce(from node.Peer, a *chain.Announcement) {
	hn.Helper()
	checked, err := chain.CheckAnnouncement(hn.p, a)
	if err != nil {
		hn.Fatal(err)
	}
	hn.done(hn.n.Announced(hn.now, from, checked))
}

// hear sends an announcement. Without payments, it is a complete block.
func (hn *harness) hear(from node.Peer, name string) node.Outcome {
	hn.Helper()
	if len(hn.blocks[name].Txs()) == 0 {
		hn.deliver(name)
	}
	a := hn.blocks[name].Announce()
	foreseen := hn.n.Foresee(hn.now, a.Announcement().Header)
	out := hn.done(hn.n.Announced(hn.now, from, a))
	hn.cameAs(foreseen, out)
	return out
}

// cameAs compares the result of Foresee with the outcome of Announced.
func (hn *harness) cameAs(foreseen error, out node.Outcome) {
	hn.Helper()
	same := errors.Is(out.Why, foreseen) || chain.KindOf(foreseen) != "" && chain.KindOf(out.Why) == chain.KindOf(foreseen)
	if foreseen != nil && (out.Disposition == node.Accept || !same) {
		hn.Errorf("foreseen: %v; disposition %d, %v", foreseen, out.Disposition, out.Why)
	}
	for _, why := range []error{node.ErrKnown, node.ErrOrphan, node.ErrFuture, node.ErrWeak, chain.BadParent.Err(), chain.BadBits.Err()} {
		if foreseen == nil && errors.Is(out.Why, why) {
			hn.Errorf("not foreseen: %v", out.Why)
		}
	}
}

// meet connects a peer that claims the named tip.
func (hn *harness) meet(peer node.Peer, tip string) node.Outcome {
	hn.Helper()
	return hn.done(hn.n.Hello(hn.now, peer, hn.helloOf(tip)))
}

// meetAt connects a peer at the genesis whose clock shows the given time.
func (hn *harness) meetAt(peer node.Peer, clock chain.Time) {
	hn.Helper()
	h := hn.helloOf("0")
	h.Time = clock
	hn.done(hn.n.Hello(hn.now, peer, h))
}

func (hn *harness) helloOf(tip string) node.Hello {
	return node.Hello{Genesis: hn.p.GenesisID(), Tip: hn.claim("", tip, uint64(hn.now)), Time: hn.now}
}

func (hn *harness) claim(peer node.Peer, tip string, counter uint64) node.TipClaim {
	st := hn.states[tip]
	h := hn.p.Genesis.Header
	if tip != "0" {
		h = hn.blocks[tip].Header()
	}
	return node.TipClaim{Peer: peer, Header: h, Height: st.Height, Work: st.Work, Counter: counter}
}

// tip checks the node's tip.
func (hn *harness) tip(want string) {
	hn.Helper()
	if got := hn.name(hn.n.Best().ID); got != want {
		hn.Fatalf("the tip is %s, want %s", got, want)
	}
}

// status checks the status of the named blocks.
func (hn *harness) status(want node.Status, names ...string) {
	hn.Helper()
	for _, name := range names {
		if e, ok := hn.n.Entry(hn.blocks[name].ID()); !ok || e.Status != want {
			hn.Errorf("%s has status %d, want %d; known: %v", name, e.Status, want, ok)
		}
	}
}

// published checks that the last step published exactly the named block.
func (hn *harness) published(name string) {
	hn.Helper()
	if list := hn.out.Announce; len(list) != 1 || hn.name(list[0].ID()) != name {
		hn.Errorf("published %+v, want %s", list, name)
	}
}

// disposition checks the disposition of the last step.
func (hn *harness) disposition(want node.Disposition, why error) {
	hn.Helper()
	if hn.out.Disposition != want || why == nil != (hn.out.Why == nil) || why != nil && !errors.Is(hn.out.Why, why) {
		hn.Fatalf("disposition %d because %v, want %d because %v", hn.out.Disposition, hn.out.Why, want, why)
	}
}

// reorg checks the last reorg.
func (hn *harness) reorg(undone, applied []string) node.Reorg {
	hn.Helper()
	list, _ := hn.n.Reorgs(0)
	if len(list) == 0 {
		hn.Fatal("there was no reorg")
	}
	r := list[len(list)-1]
	if !slices.Equal(hn.list(r.Undone), undone) || !slices.Equal(hn.list(r.Applied), applied) {
		hn.Fatalf("undone %v, applied %v, want %v, %v", hn.list(r.Undone), hn.list(r.Applied), undone, applied)
	}
	return r
}

// asked returns the ids that the last step requested, by peer.
func (hn *harness) asked(w node.Want) map[node.Peer][]string {
	m := map[node.Peer][]string{}
	for _, a := range hn.out.Ask {
		if a.Request.Want == w {
			m[a.From] = append(m[a.From], hn.list(a.Request.IDs)...)
		}
	}
	return m
}

// check checks all invariants.
func (hn *harness) check() {
	hn.Helper()
	hn.checkState()
	hn.checkBest()
	if got, want := hn.n.Side(), hn.offBest()-hn.aside; got != want {
		hn.Fatalf("%d bytes off the best chain are counted, %d are stored", got, want)
	}
}

// checkState checks the node's internal state, and compares its tip, coins and mempool with a replay of the chain.
func (hn *harness) checkState() {
	hn.Helper()
	if err := hn.n.Sound(); err != nil {
		hn.Fatal(err)
	}
	tip, err := hn.disk.Tip()
	if err != nil || tip.State != hn.n.Best() {
		hn.Fatalf("stored tip %+v, %v, the node's is %+v", tip.State, err, hn.n.Best())
	}
	ledger, txs := hn.replay()
	hn.checkCoins(ledger)
	hn.checkPool(ledger, txs)
}

// checkNode calls checkState for a node that has no harness.
func checkNode(t rapid.TB, n *node.Node, m *store.Memory) {
	t.Helper()
	s := &harness{TB: t, graph: draw(n.Params()), disk: &disk{Memory: m}, n: n}
	s.checkState()
}

// offBest returns the size in bytes of the stored bodies that are not on the best chain.
func (hn *harness) offBest() (bytes int) {
	hn.Helper()
	all, err := hn.disk.Recent(1 << 20)
	if err != nil {
		hn.Fatal(err)
	}
	for _, e := range all {
		if id, err := hn.disk.At(e.State.Height); e.Status != node.Complete || err == nil && id == e.State.ID {
			continue
		}
		b, err := hn.disk.Memory.Body(e.State.ID)
		if err != nil {
			hn.Fatal(err)
		}
		bytes += b.Size()
	}
	return bytes
}

// replay connects the stored best chain from the genesis on.
func (hn *harness) replay() (*chaintest.Ledger, map[chain.Hash]bool) {
	hn.Helper()
	l, txs := chaintest.Open(hn.p), map[chain.Hash]bool{}
	for h := uint64(1); h <= hn.n.Best().Height; h++ {
		id, err := hn.disk.At(h)
		if err != nil {
			hn.Fatal(err)
		}
		b, err := hn.disk.Memory.Body(id)
		if err != nil {
			hn.Fatal(err)
		}
		l.Connect(b)
		for _, tx := range b.Txs() {
			txs[tx.ID()] = true
		}
	}
	if l.State != hn.n.Best() {
		hn.Fatalf("replay ends at %+v, the tip is %+v", l.State, hn.n.Best())
	}
	return l, txs
}

func (hn *harness) checkCoins(l *chaintest.Ledger) {
	hn.Helper()
	var ops []chain.OutPoint
	var sum, want chain.Amount
	for op, c := range l.Coins {
		ops = append(ops, op)
		sum += c.Value
	}
	for _, c := range hn.p.GenesisCoins().Created {
		want += c.Value
	}
	for h := uint64(1); h <= l.State.Height; h++ {
		want += hn.p.Subsidy(h)
	}
	if sum != want {
		hn.Fatalf("the coins sum up to %v, created were %v", sum, want)
	}
	got, err := hn.disk.Memory.Coins(ops)
	if err != nil {
		hn.Fatal(err)
	}
	for i, op := range ops {
		if c := l.Coins[op]; got[i] == nil || *got[i] != c {
			hn.Fatalf("coin %v is %v, replay says %v", op, got[i], c)
		}
	}
	if set, err := hn.disk.SetInfo(context.Background()); err != nil || set.Coins != len(l.Coins) {
		hn.Fatalf("%d coins, %v, replay has %d", set.Coins, err, len(l.Coins))
	}
}

func (hn *harness) checkPool(l *chaintest.Ledger, confirmed map[chain.Hash]bool) {
	hn.Helper()
	spent := map[chain.OutPoint]bool{}
	coins := maps.Clone(l.Coins)
	for _, e := range hn.n.Mempool().All() {
		id := e.Tx.ID()
		if confirmed[id] {
			hn.Fatalf("%v is confirmed and in the mempool", id)
		}
		for _, in := range e.Tx.Tx().Inputs {
			if _, ok := coins[in.Prev]; !ok || spent[in.Prev] {
				hn.Fatalf("%v is in the mempool and spends %v, which does not exist", id, in.Prev)
			}
			spent[in.Prev] = true
			if c, ok := hn.n.Mempool().Recall(in.Prev); ok {
				hn.recalled++
				if c != l.Coins[in.Prev] {
					hn.Fatalf("the pool recalls %v, replay says %v", c, l.Coins[in.Prev])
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
func (hn *harness) checkBest() {
	hn.Helper()
	got := hn.n.Best()
	given := map[chain.Hash]bool{}
	for _, id := range hn.given {
		given[id] = true
	}
	unusable := func(id chain.Hash) bool { return !given[id] || hn.wrong[id] }
	for _, id := range hn.given {
		if !hn.branchHas(id, unusable) && hn.containsFinal(id) {
			if better := hn.states[hn.names[id]]; worthLeaving(got, better) && !hn.slack {
				hn.Fatalf("the tip %s has work %v, the valid branch to %s %v", hn.name(got.ID), got.Work, hn.name(id), better.Work)
			}
		}
	}
	if got.ID != hn.best.ID && !worthLeaving(hn.best, got) {
		hn.Fatalf("moved from %s to %s without half a block more", hn.name(hn.best.ID), hn.name(got.ID))
	}
}

// worthLeaving reports whether a branch has more work by at least half of its last block.
func worthLeaving(tip, other chain.State) bool {
	more := new(big.Int).Sub(other.Work.Big(), tip.Work.Big())
	return more.Sign() > 0 && more.Lsh(more, 1).Cmp(other.Bits.Work().Big()) >= 0
}

func (hn *harness) containsFinal(id chain.Hash) bool {
	final := hn.cfg.Final
	return final == chain.Hash{} || final == hn.p.GenesisID() || hn.branchHas(id, func(id chain.Hash) bool { return id == final })
}
