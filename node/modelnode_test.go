package node_test

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/store"
)

// modelNode is a node of TestModel. Its methods are the things that can happen to it.
type modelNode struct {
	*host
	model *model
	disk  *crashingDisk
	level int // difficulty at which it mines; see model.anyLevel

	// The one exception to the fork choice: a start reads only the highest heights. After a crash, the node may miss a
	// lower block until a peer claims it.
	mayMiss map[*modelBlock]bool
}

// crashingDisk is an Isolator that crashes at a given call.
type crashingDisk struct {
	*store.Memory
	cfg    *node.Config
	fuse   int             // the call that reduces it to 0 crashes
	prefix func(n int) int // returns a number below n: how many steps a crashing commit writes
}

func (d *crashingDisk) crashes() bool {
	d.fuse--
	return d.fuse == 0
}

func (d *crashingDisk) Commit(steps ...node.Step) error {
	if d.crashes() {
		return cmp.Or(d.Memory.Commit(steps[:d.prefix(len(steps)+1)]...), errCrash)
	}
	return d.Memory.Commit(steps...)
}

func (d *crashingDisk) BeginReorg(p node.PendingReorg) error { return d.record(&p) }

func (d *crashingDisk) EndReorg() error { return d.record(nil) }

func (d *crashingDisk) Yield() error { return d.record(d.cfg.Interrupted) }

func (d *crashingDisk) record(p *node.PendingReorg) error {
	if d.crashes() {
		return errCrash
	}
	d.cfg.Interrupted = p
	return nil
}

func (m *model) addNode() *modelNode {
	n := &modelNode{host: m.addHost(m.r.Uint64()), model: m, level: m.anyLevel(), mayMiss: map[*modelBlock]bool{}}
	n.disk = &crashingDisk{Memory: n.store, cfg: &n.cfg, prefix: m.r.IntN}
	n.cfg.Store, n.cfg.Window, n.crashed = n.disk, m.limits.window, n.recoverFromCrash
	if m.limits.low {
		n.cfg.LowerLimits(m.limits.window)
	}
	if m.limits.entries > 0 {
		n.cfg.LimitEntries(m.limits.entries)
	}
	m.nodes = append(m.nodes, n)
	n.restart()
	return n
}

func (n *modelNode) tip() *modelBlock { return n.model.byID[n.n.Best().ID] }

func (n *modelNode) storedEntries() []node.Entry {
	all, err := n.store.Recent(math.MaxInt32)
	if err != nil {
		n.Fatal(err)
	}
	return all
}

func (n *modelNode) recoverFromCrash() {
	n.Logf("%s crashes", n.name)
	n.excuseLowBlocks()
	n.restart()
}

func (n *modelNode) excuseLowBlocks() {
	stored := n.storedEntries()
	top := stored[len(stored)-1].State.Height
	for _, e := range stored {
		if e.State.Height+n.cfg.Window <= top {
			n.mayMiss[n.model.byID[e.State.ID]] = true
		}
	}
}

// restart starts the node again, and reconnects it soon.
func (n *modelNode) restart() {
	var peers []*modelNode
	for _, o := range n.model.nodes {
		if n.links[o.name] != nil {
			peers = append(peers, o)
		}
	}
	n.sync = nil
	n.isolate()
	err := n.start()
	for ; errors.Is(err, errCrash); err = n.start() {
		n.excuseLowBlocks()
	}
	if err != nil {
		n.Fatalf("start %s: %v", n.name, err)
	}
	n.Logf("%s starts at %s", n.name, n.tip().name)
	n.later(1000, n.followValidators)
	for _, o := range peers {
		n.after(50, func() { n.model.connect(n, o) })
	}
}

func (n *modelNode) isolate() {
	for _, name := range slices.Sorted(maps.Keys(n.links)) {
		if o := n.links[name]; o != nil {
			n.Logf("%s leaves %s", n.name, name)
			n.cut(n.host, o)
		}
	}
}

// connectToAny connects the node to a random one. It often crashes during the sync that follows.
func (n *modelNode) connectToAny() {
	n.model.connect(n, n.model.anyNode())
	if n.r.IntN(2) == 0 {
		n.disk.fuse = 1 + n.r.IntN(25)
	}
}

// call runs a method of the node.
func (n *modelNode) call(method func() (node.Outcome, error)) {
	_, actions, err := n.sync.Do(n.now, func(node.Behaviour, chain.Time) (node.Outcome, error) { return method() })
	if err == nil { // a driver saves it
		n.cfg.Final = n.n.Final().ID
	}
	n.do(actions, err)
}

func (n *modelNode) mineBlock() {
	template, err := n.n.Template(n.now, chaintest.Address(9))
	if err != nil {
		n.Fatal(err)
	}
	b := n.model.build(n.tip(), blockPlan{level: n.level, txs: template.Txs})
	out, actions, err := n.sync.SubmitBlock(n.now, b.body)
	if err == nil && out.Disposition != node.Accept {
		n.Fatalf("%s refuses its own block %s: %v", n.name, b.name, out.Why)
	}
	n.do(actions, err)
}

// mineBurst mines more blocks the easier they are.
func (n *modelNode) mineBurst() {
	for range 1 + n.r.IntN(1+n.r.IntN(2+(24-n.level)*int(n.cfg.Window)/3)) {
		n.mineBlock()
		n.run(chain.Time(n.r.IntN(100)))
	}
}

// payRandomly spends a coin of the node's chain. Other nodes may spend the same one.
func (n *modelNode) payRandomly() {
	coins := slices.SortedFunc(maps.Values(n.tip().coins), func(a, b chain.Coin) int { return a.OutPoint.Compare(b.OutPoint) })
	coins = slices.DeleteFunc(coins, func(c chain.Coin) bool { return c.Owner != chaintest.Address(0) || c.Value < 1e6 })
	c := coins[n.r.IntN(len(coins))]
	fee := chain.Amount(300 + n.r.IntN(3000))
	n.pay(chaintest.CheckTx(n.p, chaintest.Pay(n.p, c, chaintest.Key(0), fee, chain.Output{Value: c.Value / 2, To: c.Owner})))
}

// rogueStay is the longest time for which a rogue is connected, in milliseconds.
const rogueStay = 5000

// meetRogue connects a peer with a branch of its own, which may contain an invalid block. It may leave during the sync.
func (n *modelNode) meetRogue() {
	m := n.model
	tip := []*modelBlock{m.anyBlock(), m.all[len(m.all)-1], n.tip()}[n.r.IntN(3)]
	level, count := m.anyLevel(), 1+n.r.IntN(4*int(n.cfg.Window))
	greedy := n.r.IntN(2 * count)
	for i := range count {
		tip = m.build(tip, blockPlan{level: level, greedy: i == greedy})
	}
	rogue := &host{web: n.web, name: node.Peer("rogue " + tip.name), links: map[node.Peer]*host{}}
	rogue.script = func(q node.Request) node.Answer { return m.answerFor(rogue.name, tip, q) }
	n.Logf("%s meets %s", n.name, rogue.name)
	n.link(n.host, rogue)
	n.after(chain.Time(n.r.IntN(rogueStay)), func() {
		if n.links[rogue.name] != nil {
			n.cut(n.host, rogue)
		}
	})
}

// answerFor returns the answer of a peer that follows the given tip.
func (m *model) answerFor(peer node.Peer, tip *modelBlock, q node.Request) (a node.Answer) {
	switch q.Want {
	case node.WantHello:
		claim := node.TipClaim{Peer: peer, Header: tip.body.Header(), Height: tip.state.Height, Work: tip.state.Work, Counter: uint64(m.now)}
		a.Hello = node.Hello{Genesis: m.p.GenesisID(), Time: m.now, Tip: claim}
	case node.WantHeaders:
		for b := tip; b.parent != nil && !slices.Contains(q.Locator, b.state.ID); b = b.parent {
			a.Headers = append(a.Headers, b.body.Header())
		}
		slices.Reverse(a.Headers)
	case node.WantBodies:
		for _, id := range q.IDs {
			a.Blocks = append(a.Blocks, m.byID[id].body.Raw())
		}
	}
	return a
}

// nearTip returns a block of the node's chain, usually one of the last.
func (n *modelNode) nearTip() *modelBlock {
	b := n.tip()
	for b.parent != nil && n.r.IntN(6) > 0 {
		b = b.parent
	}
	return b
}

func (n *modelNode) finalizeNearTip() {
	if b := n.nearTip(); b.descendsFrom(n.model.final) {
		n.Logf("%s is final", b.name)
		n.model.final = b
	}
}

// followValidators passes the final block to the node every second, until the node has adopted it.
func (n *modelNode) followValidators() {
	n.later(1000, n.followValidators)
	if final, peers := n.model.final.state, n.neighbours(); n.n.Final() != final && len(peers) > 0 {
		from := peers[n.r.IntN(len(peers))].name
		n.call(func() (node.Outcome, error) { return n.n.Finalize(n.now, from, final.ID) })
	}
}

// overrideForkChoice runs one of the operator's commands.
func (n *modelNode) overrideForkChoice() {
	b := []*modelBlock{n.model.anyBlock(), n.nearTip()}[n.r.IntN(2)]
	switch ruledOut := n.cfg.RuledOut; n.r.IntN(4) {
	case 0:
		n.preferTie(b)
	case 1:
		if len(ruledOut) > 0 && n.r.IntN(4) > 0 {
			b = n.model.byID[ruledOut[n.r.IntN(len(ruledOut))]]
		}
		n.reconsider(b)
	default:
		n.invalidate(b)
	}
}

// invalidate and reconsider keep cfg.RuledOut by the model's own rules. A crash leaves it unchanged.
func (n *modelNode) invalidate(b *modelBlock) {
	e, err := n.store.Entry(b.state.ID)
	applies := err == nil && e.Status != node.Condemned && !n.isFinal(b)
	if n.command("invalidate", (*node.Node).Invalidate, b) && applies {
		n.setRuledOut(append(n.cfg.RuledOut, b.state.ID))
	}
}

func (n *modelNode) reconsider(b *modelBlock) {
	if !n.command("reconsider", (*node.Node).Reconsider, b) {
		return
	}
	n.setRuledOut(slices.DeleteFunc(slices.Clone(n.cfg.RuledOut), func(id chain.Hash) bool {
		return b.descendsFrom(n.model.byID[id]) || n.model.byID[id].descendsFrom(b)
	}))
}

func (n *modelNode) setRuledOut(ids []chain.Hash) {
	n.cfg.RuledOut = slices.Compact(slices.SortedFunc(slices.Values(ids), chain.Hash.Compare))
}

func (n *modelNode) isFinal(b *modelBlock) bool { return n.model.byID[n.n.Final().ID].descendsFrom(b) }

// preferTie prefers a block. Often that is a new rival of the tip with about as much work, which must then become the
// tip unless a stored block beats it.
func (n *modelNode) preferTie(b *modelBlock) {
	if parent := n.tip().parent; parent != nil && parent.parent != nil && n.r.IntN(2) == 0 {
		b = parent.parent
		for range 2 {
			b = n.model.build(b, blockPlan{level: n.level})
			_, actions, err := n.sync.SubmitBlock(n.now, b.body)
			n.do(actions, err)
		}
	}
	run := n.runs
	n.command("prefer", (*node.Node).Prefer, b)
	stored := n.storedEntries()
	isStored := slices.ContainsFunc(stored, func(e node.Entry) bool { return e.State == b.state })
	isBeaten := slices.ContainsFunc(stored, func(e node.Entry) bool {
		return e.Status == node.Complete && e.State.Beats(b.state) && !n.hasRuledOut(n.model.byID[e.State.ID])
	})
	if n.runs == run && isStored && !isBeaten && n.mayFollow(b) && n.tip() != b {
		n.Fatalf("%s follows %s, although its operator prefers %s", n.name, n.tip().name, b.name)
	}
}

type operatorCommand func(*node.Node, chain.Time, chain.Hash) (node.Outcome, error)

// command runs a command of the operator, and reports whether the node has neither refused it nor crashed.
func (n *modelNode) command(name string, method operatorCommand, b *modelBlock) (done bool) {
	n.Logf("%s: %s %s", n.name, name, b.name)
	run := n.runs
	n.call(func() (node.Outcome, error) {
		out, err := method(n.n, n.now, b.state.ID)
		done = out.Why == nil
		return out, err
	})
	return done && n.runs == run
}
