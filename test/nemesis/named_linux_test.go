package nemesis_test

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"cairn/dirlock"
	"cairn/internal/testproc"
	"cairn/test/lab/labtest"
)

// A namedRun carries out the actions of a plan. Cairn starts and stops the processes, so the test learns about them
// from the locks of their folders. Only the test's goroutine may call its methods.
type namedRun struct {
	*run
	old       string // program of an earlier release, or ""
	computers []computer
	shell     shell     // of the user; the teacher's has no variables
	state     household // the folders as of the last command, and the rest as of the last look
	code      string    // the teacher's latest
}

type computer struct {
	*labtest.Host
	home string
}

func (r *run) playNamed(program, old string) {
	r.program = program
	u := &namedRun{run: r, old: old, state: newHousehold(r.plan.Network)}
	for _, host := range labtest.NewLAN(r.t, labtest.PrivateSubnet, 2) {
		u.computers = append(u.computers, computer{host, r.t.TempDir()})
	}
	r.must(os.Mkdir(u.computers[0].expand(emptyFolder), 0o755))
	for number, m := range u.state {
		daemon := testproc.NewNode(r.t, program, u.dir(number))
		daemon.RunOn(u.computers[m.Computer].Host)
		r.nodes = append(r.nodes, &node{run: r, number: number, daemon: daemon, abandoned: map[string]bool{}})
	}
	r.t.Cleanup(u.tearDown)
	for _, a := range r.plan.Actions {
		u.note("→ " + a.describe(u.state))
		u.play(a)
		u.look()
	}
	r.record(func(h *history) { h.Finished = true })
}

// giveUp records a trouble after which the rest of the plan would prove nothing, and ends the seed.
func (u *namedRun) giveUp(rule, text string) {
	u.trouble(rule, text+u.state.String())
	u.t.FailNow()
}

func (u *namedRun) dir(node int) string {
	return u.computers[u.state[node].Computer].expand(u.state[node].Dir)
}

// tearDown kills the nodes, which would outlive their namespace, and keeps their logs.
func (u *namedRun) tearDown() {
	for _, c := range u.computers {
		for _, pattern := range []string{"~/*", "~/*/*", "~/.cairn/nodes/*"} { // a faulty command may start a node anywhere
			dirs, _ := filepath.Glob(c.expand(pattern)) // the patterns are valid
			for _, dir := range dirs {
				u.killIn(dir)
			}
		}
	}
	for node, m := range u.state {
		if log, err := os.ReadFile(filepath.Join(u.dir(node), "log")); err == nil {
			u.must(os.WriteFile(filepath.Join(u.logs, m.Name+"-"+m.Network+".log"), log, 0o644))
		}
	}
}

// killIn ends the node in a directory with SIGKILL, and waits until the directory is free.
func (u *namedRun) killIn(dir string) {
	if pid, _ := dirlock.Holder(dir); pid > 0 {
		u.must(syscall.Kill(pid, syscall.SIGKILL))
	}
	testproc.Until(u.t, dir+" is free", func() bool { return !isHeld(dir) })
}

func isHeld(dir string) bool {
	_, held := dirlock.Holder(dir)
	return held
}

func (u *namedRun) play(a action) {
	switch a.Kind {
	case export:
		u.shell = a.Shell
	case startOne:
		u.start(a.Node)
		u.repeat(a, func() { u.startAsBefore(a.Node) })
	case startWith:
		u.startWith(a.Node, a.Settings)
	case startOld:
		u.startOld(a.Node)
	case startAll, stopAll, stopSelected, stopEverything:
		u.manageAll(a)
	case stopOne:
		u.stop(a.Node)
		u.repeat(a, func() { u.mustManage("stop", a.Node) })
	case stopOthers:
		for _, other := range u.state.others(a.Node) {
			u.stop(other)
		}
	case kill, killLater:
		u.kill(a)
	case reset, remove:
		u.stop(a.Node)
		verb := map[string]string{reset: "reset", remove: "rm"}[a.Kind]
		s := u.shellOf(a.Node)
		u.cleanUp(s, append(u.state.nodeCommand(s, verb, a.Node), "--yes"), a.Twice)
	case cleanUp:
		u.cleanUp(u.shell, a.Line, a.Twice)
	case reindex:
		u.reindex(a.Node)
	case lookAround:
		u.lookAround(a.Line)
	case copyFolder:
		u.copyFolder(a.Node)
	case dropCopy:
		u.dropCopy(a.Node)
	case newClass:
		u.stop(teacher)
		u.mustType(u.shellOf(teacher), "network", "rm", class, "--yes")
	default:
		u.start(a.Node)
		u.playOnRunningNode(a)
	}
}

func (u *namedRun) repeat(a action, command func()) {
	if a.Twice && u.state[a.Node].Exists {
		command()
	}
}

func (u *namedRun) playOnRunningNode(a action) {
	switch a.Kind {
	case peersOff:
		u.mustUse(a.Node, "peers", "off")
	case banPeer:
		u.ban(a.Node, a.Peer)
	case dismissPeer:
		if peer := &u.state[a.Peer]; peer.Exists {
			u.use(a.Node, "peers", "dismiss", peer.Name) // it fails for a node that does not count
		}
	case invalidate:
		u.invalidate(a.Node, a.Blocks)
	case endCuts:
		u.endCuts(a.Node)
	case generate:
		u.generate(a.Node, a.Blocks)
	case payOnce:
		u.observeOutcome([]namedWait{*u.wait(a.Node, u.pay(a))}, a.Reunite)
	case payAndCure:
		u.observeOutcome(u.waitWithCures(a.Node, u.pay(a)), a.Reunite)
	case payFinal:
		u.waitUntilFinal(a.Node, u.pay(a))
	case payByName:
		u.payByName(a)
	case payClass:
		u.payAndCompare(a, classmatePrefix+"all", u.state.others(a.Node))
	}
}

// ban bans another node by its name, or by its id if the name may also mean a deleted node.
func (u *namedRun) ban(node, other int) {
	switch self, peer := &u.state[node], &u.state[other]; {
	case !peer.Exists, peer.ID == "", peer.ID == self.ID, slices.Contains(self.Bans, peer.ID):
	case peer.Deleted:
		u.mustUse(node, "peers", "ban", peer.ID)
	default:
		u.mustUse(node, "peers", "ban", peer.Name)
	}
}

// kill ends a node with SIGKILL.
func (u *namedRun) kill(a action) {
	m := &u.state[a.Node]
	if !m.Running {
		return
	}
	if a.Kind == killLater {
		u.pause(m.ChangedAt + noteDelay - u.now())
	}
	u.look()
	isNoted := m.hasNotedChain(u.now())
	u.note("kill -9 of " + m.String())
	u.killIn(u.dir(a.Node))
	m.Running, m.Killed, m.Noted = false, true, isNoted
}

func (u *namedRun) reindex(node int) {
	u.stop(node)
	if m := &u.state[node]; m.HasChain && len(m.Invalidated) == 0 { // it keeps no verdicts on other branches
		u.mustUse(node, "db", "reindex")
	}
}

// invalidate makes a node refuse its last blocks, unless they may be final.
func (u *namedRun) invalidate(node, blocks int) {
	m := &u.state[node]
	if m.Network == senate || m.Height == 0 {
		return
	}
	block := testproc.Ask[string](u.nodes[node].daemon, "getblockhash", max(m.Height+1-blocks, 1))
	u.mustUse(node, "rpc", "invalidateblock", block)
	m.Invalidated = with(m.Invalidated, block)
}

// endCuts switches a running node's network on, lifts its bans, and lets it accept all blocks.
func (u *namedRun) endCuts(node int) {
	u.liftCuts(node)
	for _, block := range u.state[node].Invalidated {
		u.mustUse(node, "rpc", "reconsiderblock", block)
	}
}

func (u *namedRun) generate(node, blocks int) {
	if blocks == 0 {
		return
	}
	m := &u.state[node]
	final := m.Final
	ids := strings.Fields(u.mustUse(node, "mine", "generate", strconv.Itoa(blocks)))
	u.lookAtChain(node)
	m.Generated = slices.Contains(ids, m.Tip) && m.Final == final
}
