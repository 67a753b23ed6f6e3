package nemesis_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// traders are the nodes of the network market. Each has a computer of its own, so no folder shows one of them what
// another has done. Only the shop pays and waits.
var traders = []int{shop, ann, bob, eve}

// marketStream separates the market's draws from the rest of a plan. With this value, the two named seeds of CI draw
// the cases that TestNamedSeedsOfCIDrawEachKindOfUnheardNode lists.
const marketStream = 63

// A marketPlan describes the network market. Without validators, all its nodes serve external miners, and so state no
// hash rate before payAfterPause. With validators, a node states that it does not mine, until it generates a block.
type marketPlan struct {
	Validators []int
	IsLine     bool   // whether each node is connected only to the next, instead of to all
	Pause      string // reason for which eve's miner pauses in the end; empty with validators
}

// The reasons for a pause, as in mining.pause.code.
const (
	pauseDiskFull  = "disk_full"
	pauseNoClass   = "no_class"
	pauseNoPayee   = "no_payee"
	pausePayeeGone = "payee_gone"
)

var pauseReasons = []string{pauseDiskFull, pauseNoClass, pauseNoPayee, pausePayeeGone}

// links returns the pairs of nodes that the users connect.
func (m marketPlan) links() (pairs [][2]int) {
	for i, a := range traders {
		for _, b := range traders[i+1:] {
			if !m.IsLine || b == traders[i+1] {
				pairs = append(pairs, [2]int{a, b})
			}
		}
	}
	return pairs
}

func (m marketPlan) describe(nodes household) string {
	shape := "a mesh"
	if m.IsLine {
		shape = "a line"
	}
	return fmt.Sprintf("the market is %s with the validators %v and the pause %q", shape, nodes.names(m.Validators), m.Pause)
}

// drawMarket draws the network market, and two payments in it: one during a cut, and one before the disk fills up.
// Without validators, a third follows a miner's pause.
func drawMarket(seed uint64) (marketPlan, []action) {
	s := storyteller{Rand: rand.New(rand.NewPCG(seed, marketStream))}
	m := marketPlan{Validators: pick(s.Rand, nil, nil, nil, []int{pick(s.Rand, ann, eve, eve)}, []int{eve}, traders)}
	m.IsLine = s.IntN(4) == 0
	stories := [][]action{s.payDuringCut(m), s.payBeforeFullDisk(m)}
	if s.IntN(2) == 0 {
		slices.Reverse(stories)
	}
	opening := []action{{Kind: stopEverything}, {Kind: openMarket}}
	actions := slices.Concat(opening, stories[0], []action{{Kind: mendMarket}}, stories[1])
	if len(m.Validators) == 0 { // with validators, no hash rate makes up for a missing node
		m.Pause = pick(s.Rand, pauseReasons...)
		actions = append(actions, action{Kind: mendMarket}, action{Kind: payAfterPause})
	}
	return m, actions
}

// payDuringCut separates the shop's side from the others, one of which then mines.
func (s storyteller) payDuringCut(m marketPlan) []action {
	border := pick(s.Rand, 1, 2, 2, 2, 3)
	near, far := traders[:border], traders[border:]
	split := []action{{Kind: splitMarket, Node: far[0]}}
	cut := pick(s.Rand, split, split, bans(near, far), bans(near, far), bans(near, far), bans(far, near), bans(near[:1], far))
	blocks := pick(s.Rand, 3, aheadBlocks, aheadBlocks, aheadBlocks)
	if len(m.Validators) > 0 { // with their votes, a short chain can win
		blocks = pick(s.Rand, 3, 3, 3, aheadBlocks)
	}
	return append(cut,
		action{Kind: generate, Node: pick(s.Rand, far...), Blocks: blocks},
		action{Kind: payOnce, Node: shop, Blocks: safeDepth, Reunite: true})
}

// bans lets each of the nodes ban each of the peers. The first node bans last, when the others no longer relay.
func bans(nodes, peers []int) (actions []action) {
	for _, node := range slices.Backward(nodes) {
		for _, peer := range peers {
			actions = append(actions, action{Kind: banPeer, Node: node, Peer: peer})
		}
	}
	return actions
}

// payBeforeFullDisk lets the shop's disk fill up after a payment. Another node usually undoes it, unless it is final.
func (s storyteller) payBeforeFullDisk(m marketPlan) []action {
	a := action{Kind: payAndFill, Node: shop, Peer: pick(s.Rand, ann, bob, eve, nobody), Blocks: safeDepth, Reunite: true}
	if len(m.Validators) > 0 {
		a.Peer = nobody
	}
	return []action{a}
}

// hasQuorum reports whether more than two thirds of the validators of a node's network are on its side.
func (h household) hasQuorum(node int) bool {
	count := func(nodes []int) int {
		return len(slices.DeleteFunc(nodes, func(other int) bool { return !h[other].IsValidator }))
	}
	return 3*count(h.side(node)) > 2*count(h.on(h[node].Network))
}
