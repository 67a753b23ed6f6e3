package nemesis_test

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"cairn/test/testproc"
)

// A namedRun carries out the actions of a plan. Cairn starts and stops the processes, so the test learns about them
// from the locks of their folders. Only the test's goroutine may call its methods.
type namedRun struct {
	*site
	shell shell     // of the user; the teacher's has no variables
	state household // the folders as of the last command, and the rest as of the last look
	code  string    // the teacher's latest

	healSplit func() // nil unless the market is split
}

func (r *run) playNamed(program string) {
	nodes := newHousehold(r.plan.Network)
	u := &namedRun{site: r.newSite(program, nodes[eve].Computer+1), state: nodes}
	r.must(os.Mkdir(u.computers[0].expand(emptyFolder), 0o755))
	for number, m := range u.state {
		daemon := testproc.NewNode(r.t, program, u.dir(number))
		daemon.RunOn(u.computers[m.Computer].Host)
		r.nodes = append(r.nodes, &node{run: r, number: number, daemon: daemon, abandoned: map[string]bool{}})
	}
	for _, a := range r.plan.Actions {
		u.note("→ " + a.describe(u.state))
		u.play(a)
		u.look()
	}
	r.record(func(h *history) { h.Finished = true })
}

// giveUp is like fail, and adds the state of all nodes.
func (r *namedRun) giveUp(rule, text string) { r.fail(rule, text+r.state.String()) }

func (r *namedRun) computerOf(node int) computer { return r.computers[r.state[node].Computer] }

// dir returns the path by which the test reaches a node's folder.
func (r *namedRun) dir(node int) string {
	c := r.computerOf(node)
	return c.Path(c.expand(r.state[node].Dir))
}

func (r *namedRun) play(a action) {
	switch a.Kind {
	case export:
		r.shell = a.Shell
	case startOne:
		r.start(a.Node)
		r.repeat(a, func() { r.startAsBefore(a.Node) })
	case startWith:
		r.startWith(a.Node, a.Settings)
	case startAll, stopAll, stopSelected, stopEverything:
		r.manageAll(a)
	case stopOne:
		r.stop(a.Node)
		r.repeat(a, func() { r.mustManage("stop", a.Node) })
	case stopOthers:
		for _, other := range r.state.others(a.Node) {
			r.stop(other)
		}
	case kill, killLater:
		r.kill(a)
	case reset, remove:
		r.stop(a.Node)
		verb := map[string]string{reset: "reset", remove: "rm"}[a.Kind]
		s := r.shellOf(a.Node)
		r.cleanUp(s, append(r.state.nodeCommand(s, verb, a.Node), "--yes"), a.Twice)
	case cleanUp:
		r.cleanUp(r.shell, a.Line, a.Twice)
	case reindex:
		r.reindex(a.Node)
	case lookAround:
		r.lookAround(a.Line)
	case copyFolder:
		r.copyFolder(a.Node)
	case dropCopy:
		r.dropCopy(a.Node)
	case newClass:
		r.stop(teacher)
		r.mustType(r.shellOf(teacher), "network", "rm", class, "--yes")
	case openMarket:
		r.openMarket()
	case mendMarket:
		r.mendMarket()
	case payAfterPause:
		r.payAfterPause()
	default:
		r.start(a.Node)
		r.playOnRunningNode(a)
	}
}

func (r *namedRun) repeat(a action, command func()) {
	if a.Twice && r.state[a.Node].Exists {
		command()
	}
}

func (r *namedRun) playOnRunningNode(a action) {
	switch a.Kind {
	case peersOff:
		r.mustUse(a.Node, "peers", "off")
	case banPeer:
		r.ban(a.Node, a.Peer)
	case dismissPeer:
		if peer := &r.state[a.Peer]; peer.Exists {
			r.use(a.Node, "peers", "dismiss", peer.Name) // it fails for a node that does not count
		}
	case invalidate:
		r.invalidate(a.Node, a.Blocks)
	case endCuts:
		r.endCuts(a.Node)
	case generate:
		r.generate(a.Node, a.Blocks)
	case payOnce:
		r.observeOutcome([]namedWait{*r.wait(a.Node, r.pay(a))}, a.Reunite)
	case payAndCure:
		r.observeOutcome(r.waitWithCures(a.Node, r.pay(a)), a.Reunite)
	case splitMarket:
		r.splitMarket(a.Node)
	case payAndFill:
		r.payAndFill(a)
	case payFinal:
		r.waitUntilFinal(a.Node, r.pay(a))
	case payByName:
		r.payByName(a)
	case payClass:
		r.payAndCompare(a, classmatePrefix+"all", r.state.others(a.Node))
	}
}

// ban bans another node by its name, or by its id if the name may also mean a deleted node or a backup, or is unknown.
func (r *namedRun) ban(node, other int) {
	switch self, peer := &r.state[node], &r.state[other]; {
	case !peer.Exists, peer.ID == "", peer.ID == self.ID, slices.Contains(self.Bans, peer.ID):
	case peer.Deleted, peer.Computer != self.Computer, other == home && r.state[homeBackup].Exists:
		r.mustUse(node, "peers", "ban", peer.ID)
	default:
		r.mustUse(node, "peers", "ban", peer.Name)
	}
}

// kill ends a node with SIGKILL.
func (r *namedRun) kill(a action) {
	m := &r.state[a.Node]
	if !m.Running {
		return
	}
	if a.Kind == killLater {
		r.pause(m.ChangedAt + noteDelay - r.now())
	}
	r.look()
	isNoted := m.hasNotedChain(r.now())
	r.note("kill -9 of " + m.String())
	r.killIn(r.dir(a.Node))
	m.Running, m.Killed, m.Noted = false, true, isNoted
}

func (r *namedRun) reindex(node int) {
	r.stop(node)
	if m := &r.state[node]; m.HasChain && len(m.Invalidated) == 0 { // it keeps no verdicts on other branches
		r.mustUse(node, "db", "reindex")
	}
}

// invalidate makes a node refuse its last blocks, unless they may be final.
func (r *namedRun) invalidate(node, blocks int) {
	m := &r.state[node]
	if m.Network == senate || m.Height == 0 {
		return
	}
	block := testproc.Ask[string](r.nodes[node].daemon, "getblockhash", max(m.Height+1-blocks, 1))
	r.mustUse(node, "rpc", "invalidateblock", block)
	m.Invalidated = with(m.Invalidated, block)
}

// endCuts switches a running node's network on, lifts its bans, and lets it accept all blocks.
func (r *namedRun) endCuts(node int) {
	r.liftCuts(node)
	for _, block := range r.state[node].Invalidated {
		r.mustUse(node, "rpc", "reconsiderblock", block)
	}
}

func (r *namedRun) generate(node, blocks int) {
	if blocks == 0 || !r.endPause(node) {
		return
	}
	m := &r.state[node]
	final := m.Final
	ids := strings.Fields(r.mustUse(node, "mine", "generate", strconv.Itoa(blocks)))
	r.lookAtChain(node)
	m.Generated = slices.Contains(ids, m.Tip) && m.Final == final
}
