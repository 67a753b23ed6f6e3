package nemesis_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// namedPrefix marks the seeds of drawNamedPlan, as in n7.
const namedPrefix = "n"

// An action is one thing that a user does with named nodes. Unlike an episode, it is not undone before the next. If it
// needs a node that runs, or one that has stopped, the user first sees to that.
type action struct {
	Kind     string
	Node     int
	Peer     int      // node that is banned, dismissed or paid; for payAndFill, the one that undoes the payment, or nobody
	Blocks   int      // number of blocks to mine or to invalidate; for a payment, to mine after it
	Settings settings // for startWith
	Shell    shell    // for export
	Line     words    // for cleanUp and lookAround
	Twice    bool     // whether the user repeats the command
	Reunite  bool     // for a payment, whether the user then starts and reconnects all nodes
}

// The kinds of actions, besides kill and peersOff.
const (
	startOne       = "node start"
	startWith      = "node start with new settings"
	startAll       = "node start --all"
	stopOne        = "node stop"
	stopAll        = "node stop --all"
	stopSelected   = "node stop --all, without --network"
	stopEverything = "node stop --all, in a shell without variables"
	stopOthers     = "stop the others"
	killLater      = "kill -9 after a pause"
	reset          = "node reset"
	remove         = "node rm"
	reindex        = "db reindex"
	banPeer        = "peers ban"
	dismissPeer    = "peers dismiss"
	invalidate     = "invalidateblock"
	endCuts        = "peers on, unban and reconsiderblock"
	generate       = "mine generate"
	payOnce        = "pay and wait"
	payAndCure     = "pay, and paste the first cures"
	payByName      = "pay by name"
	payFinal       = "pay, and wait until it is final"
	payClass       = "pay peer:all"
	copyFolder     = "copy the original's folder"
	dropCopy       = "delete the copy"
	newClass       = "create the class anew"
	export         = "export"
	cleanUp        = "clean up"
	lookAround     = "forget to select a node"
	openMarket     = "open the market"
	splitMarket    = "split the market before this node"
	mendMarket     = "mend the market"
	payAndFill     = "pay, fill the disk, and wait"
	payAfterPause  = "pause eve's miner, split the market, pay and wait"
)

const (
	namedPlanLength = 40 // a plan gets further stories until it has so many actions
	aheadBlocks     = 20 // more than a payer mines, even if it first needs a reward
)

// A storyteller draws short sequences of actions. Single actions alone would rarely lead to a fork that matters.
type storyteller struct {
	*rand.Rand
	nodes household // none of them exists
}

// drawNamedPlan draws what a user does in one home directory, beside a teacher on a second computer, and then what
// happens in the market.
func drawNamedPlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 2))
	p := plan{Seed: seed, Network: pick(r, regtest, regtest, regtest, club, senate, senate)}
	s := storyteller{r, newHousehold(p.Network)}
	p.Actions = []action{s.export(), s.start(pick(r, devHome, kim)), s.start(home), {Kind: generate, Blocks: 4}, s.start(ben)}
	stories := []func() []action{
		s.wander, s.wander, s.wander, s.runAhead, s.runAhead, s.runAhead, s.runAhead, s.runAhead,
		s.loseBranch, s.runFixture, s.cleanUp, s.cleanUp, s.lookAround, s.lookAround, s.lesson,
	}
	for _, i := range r.Perm(len(stories)) {
		if len(p.Actions) < namedPlanLength {
			p.Actions = append(p.Actions, stories[i]()...)
		}
	}
	p.Actions = append(p.Actions, action{Kind: startAll}, action{Kind: payAndCure, Node: pick(r, home, ben)})
	for i := range p.Actions {
		p.Actions[i].Twice, p.Actions[i].Reunite = r.IntN(4) == 0, r.IntN(5) > 0
	}
	var trade []action
	p.Market, trade = drawMarket(seed)
	p.Actions = append(p.Actions, trade...)
	return p
}

// two returns two different nodes of the plan's network.
func (s storyteller) two() (a, b int) {
	nodes := []int{home, home, home, home, home, ben, ben, ben, ben, ben, cat, cat, cat, dan, homeCopy}
	if s.nodes[ben].Network != senate {
		nodes = append(nodes, s.copyOf(ben))
	}
	a = pick(s.Rand, nodes...)
	return a, pick(s.Rand, without(nodes, a)...)
}

// copyOf returns a backup or a test's copy of a node if it can have one, and otherwise one of home. A validator has
// none, because it must never run with old votes.
func (s storyteller) copyOf(node int) int {
	if node == ben && s.nodes[ben].Network != senate {
		return pick(s.Rand, benBackup, benCopy)
	}
	return pick(s.Rand, homeBackup, homeCopy)
}

// start draws the settings of a node.
func (s storyteller) start(node int) action {
	a := action{Kind: startWith, Node: node}
	give := func(flag, value string) { a.Settings = append(a.Settings, s.setting(flag, value)) }
	switch choice := s.IntN(8); {
	case node == teacher:
		give("invite", "true")
	case node == rosa, node == sam:
		give("join", theCode)
	case choice < 3:
		give("peer", "all")
	case choice == 3 && node != home:
		give("discover", "none")
	case choice == 4 && node <= dan:
		give("peer", s.nodes[pick(s.Rand, without([]int{home, home, ben}, node)...)].Name)
	case choice == 5 && !isCopy(node):
		give("invite", "true")
	}
	if s.nodes[node].Network != regtest && s.IntN(3) == 0 { // at this rate, it hardly ever finds a block
		give("mine", "true")
		give("hashrate", "1")
	}
	return a
}

func (s storyteller) setting(flag, value string) setting {
	return setting{flag, value, pick(s.Rand, byFlag, byVariable, byFile)}
}

func (s storyteller) export() action {
	network, other := s.nodes[home].Network, s.nodes[kim].Network
	return action{Kind: export, Shell: pick(s.Rand,
		shell{}, shell{}, shell{Network: network}, shell{Network: network}, shell{Network: other}, shell{Network: other},
		shell{DataDir: s.nodes[pick(s.Rand, home, ben, kim)].Dir}, shell{DataDir: emptyFolder})}
}

// pay draws a payment and its waits.
func (s storyteller) pay(node int) action {
	if s.IntN(4) > 0 {
		return action{Kind: payOnce, Node: node, Blocks: safeDepth}
	}
	return action{Kind: payAndCure, Node: node, Blocks: pick(s.Rand, 0, safeDepth, safeDepth)}
}

// mishap draws something that may happen between two nodes. Most are single actions.
func (s storyteller) mishap(node, peer int) []action {
	a := action{Node: node, Peer: peer, Blocks: pick(s.Rand, 1, 3, 10), Kind: pick(s.Rand,
		startOne, startWith, startWith, startAll, stopOne, stopOne, stopAll, kill, reset, reset, remove, reindex,
		peersOff, banPeer, dismissPeer, invalidate, endCuts, generate, generate, payByName, export, copyFolder, copyFolder, dropCopy)}
	switch a.Kind {
	case startWith:
		a = s.start(node)
	case export:
		a = s.export()
	case copyFolder, dropCopy:
		a.Node = s.copyOf(node)
	case dismissPeer:
		return s.dismiss(node, peer)
	}
	return []action{a}
}

// dismiss lets a peer leave in some way, after which a node dismisses it.
func (s storyteller) dismiss(node, peer int) []action {
	return []action{
		{Kind: startOne, Node: node},
		{Kind: startOne, Node: peer},
		{Kind: pick(s.Rand, killLater, killLater, peersOff), Node: peer},
		{Kind: dismissPeer, Node: node, Peer: peer},
	}
}

// wander draws unrelated mishaps, and then a payment.
func (s storyteller) wander() (actions []action) {
	for range 5 {
		actions = append(actions, s.mishap(s.two())...)
	}
	node, _ := s.two()
	return append(actions, s.pay(node))
}

// acquaint draws a past for two nodes. They may meet, or one names the other as its peer. Then one may be dismissed,
// copied or reset.
func (s storyteller) acquaint(a, b int) []action {
	if s.IntN(4) == 0 {
		a, b = b, a
	}
	meeting := pick(s.Rand, nil, []action{s.start(a)}, []action{{Kind: startOne, Node: b}})
	if s.IntN(3) == 0 && !isCopy(b) {
		meeting = []action{{Kind: startWith, Node: a, Settings: settings{s.setting("peer", s.nodes[b].Name)}}}
	}
	forgetting := []action{{Kind: reset, Node: b}}
	return append(meeting, pick(s.Rand, nil, s.dismiss(b, a), []action{{Kind: copyFolder, Node: s.copyOf(a)}}, forgetting, forgetting)...)
}

// runAhead lets one node mine alone and leave in some way, before another pays. Its chain is usually the heavier one.
func (s storyteller) runAhead() []action {
	node, payer := s.two()
	blocks := pick(s.Rand, 3, aheadBlocks, aheadBlocks, aheadBlocks)
	if s.nodes[home].Network == senate && s.IntN(2) == 0 { // with its votes, a short chain can win
		node, payer, blocks = ben, pick(s.Rand, home, cat), 3
	}
	on := func(kinds ...string) (actions []action) {
		for _, kind := range kinds {
			actions = append(actions, action{Kind: kind, Node: node, Peer: payer, Blocks: blocks})
		}
		return actions
	}
	return slices.Concat(
		s.acquaint(node, payer),
		pick(s.Rand, on(stopOthers), on(stopOne, stopOthers), on(stopOne, stopOthers), on(stopOne, stopOthers),
			on(peersOff), on(banPeer), on(startOne, peersOff)),
		on(generate),
		pick(s.Rand, nil, on(stopOne), on(stopOne), on(kill), on(kill), on(killLater), on(reindex)),
		[]action{s.pay(payer)},
	)
}

// loseBranch lets a node stop with a heavier chain that cannot win, before another pays.
func (s storyteller) loseBranch() []action {
	node, payer := s.two()
	if s.nodes[home].Network == senate {
		node = pick(s.Rand, home, cat)
		return []action{
			{Kind: startOne, Node: node},
			{Kind: stopOthers, Node: node},
			{Kind: generate, Node: node, Blocks: aheadBlocks},
			{Kind: stopOne, Node: node},
			{Kind: payOnce, Node: ben, Blocks: safeDepth},
			{Kind: stopAll},
			{Kind: payFinal, Node: node, Blocks: safeDepth},
		}
	}
	return slices.Concat(
		[]action{{Kind: startOne, Node: payer}, {Kind: stopOthers, Node: payer}, {Kind: generate, Node: node, Blocks: aheadBlocks}},
		pick(s.Rand,
			[]action{{Kind: stopOne, Node: node}, {Kind: invalidate, Node: payer, Blocks: aheadBlocks}},
			[]action{{Kind: banPeer, Node: payer, Peer: node}, {Kind: remove, Node: node}}),
		[]action{{Kind: payOnce, Node: payer, Blocks: safeDepth}},
	)
}

// runFixture lets a test pay in the copy of a node that has stopped with its peer. The peer may have been copied too,
// and then mines alone. The copies stay.
func (s storyteller) runFixture() []action {
	payer, peer := homeCopy, benCopy
	isSenate := s.nodes[home].Network == senate
	if !isSenate && s.IntN(2) == 0 {
		payer, peer = peer, payer
	}
	actions := []action{
		{Kind: startOne, Node: home},
		{Kind: startOne, Node: ben},
		{Kind: generate, Node: originals[payer], Blocks: 1},
		{Kind: stopOne, Node: pick(s.Rand, home, ben, originals[payer])},
		{Kind: stopAll},
		{Kind: copyFolder, Node: payer},
	}
	if !isSenate && s.IntN(2) == 0 {
		actions = append(actions, action{Kind: copyFolder, Node: peer}, action{Kind: stopOthers, Node: peer},
			action{Kind: generate, Node: peer, Blocks: aheadBlocks}, action{Kind: stopOne, Node: peer})
	}
	return append(actions, s.pay(payer), s.pay(originals[payer]))
}

// cleanUp draws the end of a script, which may run in the wrong environment or with an empty variable.
func (s storyteller) cleanUp() []action {
	verb, network := pick(s.Rand, "rm", "rm", "reset"), pick(s.Rand, s.nodes[home].Network, s.nodes[kim].Network)
	actions := []action{s.export(), {Kind: pick(s.Rand, stopSelected, stopEverything, stopEverything)}}
	for range 2 {
		line := pick(s.Rand,
			words{"node", verb, "home"}, words{"node", verb, "home"}, words{"node", verb, "home", "--network", network},
			words{"node", verb, pick(s.Rand, "ben", "kim", "")}, words{"node", verb, "--node", ""}, words{"node", verb, "--data-dir", ""},
			words{"node", verb}, words{"node", "reset", "--all"}, words{"node", "reset", "--all", "--network", network},
			words{"network", "rm", pick(s.Rand, club, senate)})
		actions = append(actions, action{Kind: cleanUp, Line: append(line, "--yes")})
	}
	return actions
}

// lookAround draws a command in a new terminal, where the user's nodes may not be selected.
func (s storyteller) lookAround() []action {
	node := pick(s.Rand, ben, kim)
	line := pick(s.Rand, words{"status"}, words{"wallet", "balance"}, words{"send", s.nodes[node].Name, "0.1", "--yes"})
	return []action{{Kind: startOne, Node: node}, s.export(), {Kind: lookAround, Line: line}}
}

// lesson lets students join the teacher. The class wanders and pays, and a student pays from a new terminal. The
// teacher may create the class anew for a second lesson.
func (s storyteller) lesson() []action {
	students := pick(s.Rand, []int{rosa}, []int{sam}, []int{rosa, sam}, []int{sam, rosa})
	first, everybody := students[0], append([]int{teacher}, students...)
	actions := []action{s.start(teacher), {Kind: generate, Node: teacher, Blocks: 5}}
	for _, student := range students {
		actions = append(actions, s.start(student))
	}
	draw := func(kinds ...string) action {
		node := pick(s.Rand, everybody...)
		return action{Kind: pick(s.Rand, kinds...), Node: node, Peer: pick(s.Rand, without(everybody, node)...), Blocks: safeDepth}
	}
	for range 2 {
		actions = append(actions, draw(kill, peersOff, reset, stopOne), draw(startOne, endCuts, generate),
			draw(payByName, payByName, payClass, payClass, payOnce))
	}
	other, payee := pick(s.Rand, devHome, home), classmatePrefix+pick(s.Rand, "teacher", "all")
	selected := pick(s.Rand, shell{Network: class}, shell{DataDir: s.nodes[other].Dir}, shell{}, shell{})
	send := words{"send", payee, "0.1", "--yes"}
	actions = append(actions,
		action{Kind: startOne, Node: first}, action{Kind: startOne, Node: other}, action{Kind: export, Shell: selected},
		action{Kind: lookAround, Line: pick(s.Rand, words{"status"}, words{"wallet", "balance"}, send, send)})
	if s.IntN(3) == 0 {
		actions = append(actions, action{Kind: newClass, Node: teacher}, s.start(teacher), s.start(first))
	}
	return actions
}

func (a action) describe(nodes household) string {
	switch a.Kind {
	case export:
		return fmt.Sprint("export ", a.Shell.variables())
	case cleanUp, lookAround:
		return a.Line.String()
	case startAll, stopAll, stopSelected, stopEverything, openMarket, mendMarket, payAfterPause:
		return a.Kind
	case payAndFill:
		if a.Peer != nobody {
			return fmt.Sprintf("%s: %s after a reorg by %s", nodes[a.Node].Name, a.Kind, nodes[a.Peer].Name)
		}
	case banPeer, dismissPeer, payByName:
		return fmt.Sprintf("%s: %s %s", nodes[a.Node].Name, a.Kind, nodes[a.Peer].Name)
	case generate, invalidate:
		return fmt.Sprintf("%s: %s %d", nodes[a.Node].Name, a.Kind, a.Blocks)
	}
	return nodes[a.Node].String() + ": " + a.Kind + a.Settings.String()
}

func (p *plan) isNamed() bool { return p.Actions != nil }

func (p *plan) describeNamed() string {
	nodes := newHousehold(p.Network)
	var actions []string
	for _, a := range p.Actions {
		actions = append(actions, a.describe(nodes))
	}
	return fmt.Sprintf("named nodes in one home directory, which fork on %s; %s\n  %s",
		p.Network, p.Market.describe(nodes), strings.Join(actions, "; "))
}
