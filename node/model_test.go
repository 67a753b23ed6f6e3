package node_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

var modelSeeds = flag.Uint64("model-seeds", 400, "number of seeds of TestModel; 12 with -short")

// TestModel runs a few nodes on netsync, and draws everything that affects the fork choice at once: difficulties,
// limits, cuts, losses, restarts, crashes, invalid blocks, payments, final blocks and the operator's commands. It keeps
// its own tree of all blocks, and compares the nodes with it after each step, and after the heal.
//
//	go test ./node -run '^TestModel$' -model-seeds 2000
//	go test ./node -run '^TestModel$/^57$' -v
func TestModel(t *testing.T) {
	seeds := *modelSeeds
	if testing.Short() {
		seeds = 12
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := newModel(t, seed)
			switch seed % 7 { // random steps alone rarely reach these states
			case 0, 1, 2:
				m.meetShorterHeavierChain()
			case 3:
				m.meetLongerChainBehindTie()
			case 4:
				m.startBesidePartlyValidBranch()
			case 5:
				m.reconsiderOneOfTwoBranches()
			}
			for range 10 + m.r.IntN(30) {
				m.step()
			}
			m.heal()
			m.wantAgreement()
		})
	}
}

// model is a network whose blocks are all known to the test.
type model struct {
	*web
	*blockTree
	nodes  []*modelNode
	limits modelLimits
	final  *modelBlock // block that the validators have made final
}

// modelLimits are the limits of all nodes of a model.
type modelLimits struct {
	window  uint64
	entries int  // 0 is the default
	low     bool // whether a fork of a few blocks is long
}

func newModel(t *testing.T, seed uint64) *model {
	p := modelParams(t, seed%4 == 0)
	m := &model{web: spin(t, p, 0, seed), blockTree: newBlockTree(p)}
	m.final, m.slow, m.checkTime, m.repeat = m.all[0], 60, 3, m.r.IntN(4) > 0
	m.limits = modelLimits{window: uint64(3 + m.r.IntN(4)), entries: []int{0, 64, 96, 160}[m.r.IntN(4)], low: m.r.IntN(5) > 0}
	if m.limits.low {
		m.mostHeaders = node.FewHeaders
	}
	t.Logf("limits %+v, random ties %v", m.limits, p.RandomTies)
	for range 2 + m.r.IntN(2) {
		m.addNode()
	}
	return m
}

// modelParams returns a network whose difficulty can double with each block, and whose blocks need no nonce search.
func modelParams(t *testing.T, randomTies bool) *chain.Params {
	like := chain.DevLike("model", chaintest.Retargeting().Genesis)
	like.HalfLife, like.RandomTies, like.Proof = 2, randomTies, func(chain.Header) bool { return true }
	like.Genesis = chain.NewGenesis(like.Genesis.Header.Time, 0x1f0fffff, "a network for a model", chain.PrefundedOutputs()[:1])
	for easy, _ := chain.Bits(0x207fffff).Target(); !easy.Met(like.Genesis.ID()); {
		like.Genesis.Header.Nonce++
	}
	p, err := chain.NewParams(like)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func (m *model) anyNode() *modelNode { return m.nodes[m.r.IntN(len(m.nodes))] }

func (m *model) anyBlock() *modelBlock { return m.all[m.r.IntN(len(m.all))] }

// anyLevel draws a difficulty, as the number of bits of a block's work.
func (m *model) anyLevel() int { return 6 + 3*m.r.IntN(6) }

// meetShorterHeavierChain lets a slow miner meet a fast one, and restarts the slow one, perhaps during its reorg.
func (m *model) meetShorterHeavierChain() {
	slow, fast := m.nodes[0], m.nodes[1]
	slow.level, fast.level = 6, 15
	for range (3 + m.r.IntN(12)) * int(m.limits.window) {
		slow.mineBlock()
	}
	for extra := m.r.IntN(3); !fast.n.Best().Beats(slow.n.Best()) || extra > 0; extra-- {
		fast.mineBlock()
	}
	slow.disk.fuse = m.r.IntN(1 + m.r.IntN(30))
	m.connect(slow, fast)
	m.run(3000)
	slow.restart()
	m.run(1000)
	m.await((*modelNode).whyBehind)
}

// meetLongerChainBehindTie lets a fast miner meet a slow one whose chain is heavier. A full answer with the slow one's
// headers often ends less than half a block above the work of the fast one.
func (m *model) meetLongerChainBehindTie() {
	slow, fast := m.nodes[0], m.nodes[1]
	slow.level, fast.level = 9, 12
	for range 10 {
		fast.mineBlock()
		for slow.n.Best().Work.Cmp(fast.n.Best().Work) <= 0 {
			slow.mineBlock()
		}
		if end := slow.n.Best(); !end.Beats(fast.n.Best()) && end.Height%node.FewHeaders == 0 {
			break
		}
	}
	slow.mineBurst()
	m.loss = 30 * m.r.IntN(2)
	m.connect(slow, fast)
	m.run(20_000)
	m.loss = 0
	m.await((*modelNode).whyBehind)
}

// startBesidePartlyValidBranch starts a node that has crashed after it stored a branch, and before it checked it. The
// valid part beats the tip, but ends below the heights that a start loads.
func (m *model) startBesidePartlyValidBranch() {
	n := m.nodes[0]
	n.mineBurst()
	b := m.all[0]
	extend := func(greedy bool) {
		b = m.build(b, blockPlan{level: n.level, greedy: greedy})
		entry := node.Entry{Header: b.body.Header(), State: b.state, Status: node.Complete}
		if err := n.store.Commit(node.Step{Entries: []node.Entry{entry}, Bodies: []chain.CheckedBlock{b.body}, Tip: n.n.Best().ID}); err != nil {
			m.Fatal(err)
		}
	}
	for !b.state.Beats(n.n.Best()) || b.state.Height < n.n.Best().Height {
		extend(false)
	}
	for i := range m.limits.window + m.r.Uint64N(10) {
		extend(i == 0)
	}
	if !m.limits.low { // a branch that is longer than the window needs a long reorg, unless only the window is lowered
		n.excuseLowBlocks()
	}
	n.restart()
	m.run(1000)
	n.checkInvariants()
}

// reconsiderOneOfTwoBranches invalidates two unrelated branches, restarts the node, and reconsiders the first.
func (m *model) reconsiderOneOfTwoBranches() {
	n := m.nodes[0]
	for _, blocks := range []uint64{2, 2 + m.r.Uint64N(3*m.limits.window)} {
		first := len(m.all)
		for range blocks {
			n.mineBlock()
		}
		n.invalidate(m.all[first])
	}
	n.restart()
	n.reconsider(m.all[1])
	n.checkInvariants()
}

// modelSteps lists the random steps, with their weights.
var modelSteps = []struct {
	weight int
	do     func(*modelNode)
}{
	{34, (*modelNode).mineBurst},
	{5, func(n *modelNode) { n.level = n.model.anyLevel() }},
	{12, (*modelNode).isolate},
	{10, (*modelNode).connectToAny},
	{2, func(n *modelNode) { n.loss = []int{0, 0, 10, 30}[n.r.IntN(4)] }},
	{8, (*modelNode).restart},
	{4, func(n *modelNode) { n.disk.fuse = 1 + n.r.IntN(1+n.r.IntN(15)) }},
	{5, (*modelNode).payRandomly},
	{8, (*modelNode).meetRogue},
	{2, (*modelNode).finalizeNearTip},
	{10, (*modelNode).overrideForkChoice},
}

func (m *model) step() {
	draw := m.r.IntN(100)
	for _, s := range modelSteps {
		if draw -= s.weight; draw < 0 {
			s.do(m.anyNode())
			break
		}
	}
	m.run([]chain.Time{20, 300, 1000, 4000}[m.r.IntN(4)])
	for _, n := range m.nodes {
		n.checkInvariants()
	}
}

func (m *model) connect(a, b *modelNode) {
	if a != b && a.links[b.name] == nil {
		m.Logf("%s meets %s", a.name, b.name)
		m.link(a.host, b.host)
	}
}

// heal ends all faults and invalidations, and connects the nodes in a random tree.
func (m *model) heal() {
	m.Log("heal")
	m.loss = 0
	for _, n := range m.nodes {
		n.disk.fuse = 0
		for _, id := range n.cfg.RuledOut {
			n.reconsider(m.byID[id])
		}
	}
	for i, n := range m.nodes[1:] {
		m.connect(n, m.nodes[m.r.IntN(i+1)])
	}
	m.run(rogueStay)
}

// wantAgreement expects that no node is behind another, and that all follow the chain that ends their ties, as does a
// new node.
func (m *model) wantAgreement() {
	m.await((*modelNode).whyBehind)
	leader := slices.MaxFunc(m.nodes, func(a, b *modelNode) int { return a.n.Best().Work.Cmp(b.n.Best().Work) })
	tiesWithLeader := func(b *modelBlock) bool { // a new node could get this block first
		return b != leader.tip() && !b.state.Beats(leader.n.Best()) && !leader.n.Best().Beats(b.state)
	}
	leader.level = 24 // easy blocks would need very long to pass a hard one
	for slices.ContainsFunc(m.all, tiesWithLeader) {
		leader.mineBlock()
	}
	m.connect(m.anyNode(), m.addNode())
	m.await(func(n *modelNode) string {
		if n.tip() != leader.tip() {
			return "it does not follow " + leader.tip().name
		}
		return ""
	})
	m.await((*modelNode).whyNeedlesslySyncing)
	for _, n := range m.nodes {
		n.checkInvariants()
		n.checkCoins()
	}
}

// await runs the network until no node has a complaint, for at most five minutes.
func (m *model) await(complaint func(*modelNode) string) {
	m.Helper()
	complains := func(n *modelNode) bool { return complaint(n) != "" }
	for seconds := 0; seconds < 300 && slices.ContainsFunc(m.nodes, complains); seconds++ {
		m.run(1000)
	}
	if i := slices.IndexFunc(m.nodes, complains); i >= 0 {
		m.Fatalf("%s stays at %s: %s", m.nodes[i].name, m.nodes[i].tip().name, complaint(m.nodes[i]))
	}
}

func (n *modelNode) whyBehind() string {
	if n.n.Final() != n.model.final.state {
		return "it lacks the final block " + n.model.final.name
	}
	for _, o := range n.model.nodes {
		if n.links[o.name] != nil && o.n.Best().Beats(n.n.Best()) {
			return fmt.Sprintf("%s has %s", o.name, o.tip().name)
		}
	}
	return ""
}

// whyNeedlesslySyncing complains if the node reports a sync, unless a rogue has left it with headers that could win.
func (n *modelNode) whyNeedlesslySyncing() string {
	couldWin := func(b *modelBlock) bool {
		e, known := n.n.Entry(b.state.ID)
		isInvalid := func(a *modelBlock) bool { return n.n.Invalid(a.state.ID) }
		return known && e.Status == node.HeaderOnly && b.state.Beats(n.n.Best()) && !b.branchHas(isInvalid)
	}
	if _, syncing := n.n.Syncing(); syncing && !slices.ContainsFunc(n.model.all, couldWin) {
		return "it reports a sync without a branch that could win"
	}
	return ""
}

// checkInvariants checks what holds between any two calls of the node.
func (n *modelNode) checkInvariants() {
	if limit := n.model.limits.entries; limit > 0 && n.n.InMemory() > limit+limit/2 {
		n.Fatalf("%s has %d entries in memory", n.name, n.n.InMemory())
	}
	if got := n.n.RuledOut(); !slices.Equal(got, n.cfg.RuledOut) {
		n.Fatalf("%s has invalidated %v, want %v", n.name, got, n.cfg.RuledOut)
	}
	if p, _ := n.n.Progress(); p.Phase == node.PhaseSwitch { // the node has just started, and its first Tick will switch
		return
	}
	tip := n.tip()
	if stored, err := n.store.Tip(); err != nil || stored.State != tip.state || !n.mayFollow(tip) {
		n.Fatalf("%s follows %s, which is not allowed or not the store's tip: %v", n.name, tip.name, err)
	}
	if err := n.n.Sound(); err != nil {
		n.Fatalf("%s: %v", n.name, err)
	}
	for _, e := range n.n.Leaves()[1:] {
		if b := n.model.byID[e.State.ID]; tip.descendsFrom(b) {
			n.Fatalf("%s lists %s of its best chain as a side branch", n.name, b.name)
		}
	}
	n.checkStoredBlocks()
}

func (n *modelNode) checkStoredBlocks() {
	for _, e := range n.storedEntries() {
		switch b := n.model.byID[e.State.ID]; {
		case !b.invalid && e.Status == node.Condemned:
			n.Fatalf("%s has condemned the valid block %s", n.name, b.name)
		case b.state.Beats(n.n.Best()) && n.mayFollow(b) && !n.mayMiss[b]:
			n.Fatalf("%s follows %s, although it has stored %s", n.name, n.tip().name, b.name)
		}
	}
}

// mayFollow reports whether a branch is valid, contains the node's final block, and has no block that it has
// invalidated.
func (n *modelNode) mayFollow(b *modelBlock) bool {
	return !b.invalid && b.descendsFrom(n.model.byID[n.n.Final().ID]) && !n.hasRuledOut(b)
}

func (n *modelNode) hasRuledOut(b *modelBlock) bool {
	return b.branchHas(func(a *modelBlock) bool { return slices.Contains(n.cfg.RuledOut, a.state.ID) })
}

func (n *modelNode) checkCoins() {
	want := n.tip().coins
	points := slices.Collect(maps.Keys(want))
	found, err := n.store.Coins(points)
	if set, _ := n.store.SetInfo(n.Context()); err != nil || set.Coins != len(want) {
		n.Fatalf("%s has %d coins, want %d: %v", n.name, set.Coins, len(want), err)
	}
	for i, c := range found {
		if c == nil || *c != want[points[i]] {
			n.Fatalf("%s has the coin %v, want %v", n.name, c, want[points[i]])
		}
	}
}
