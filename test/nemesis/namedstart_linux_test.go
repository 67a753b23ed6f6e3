package nemesis_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"cairn/test/testfile"
)

const configFile = "cairn.toml"

var invitation = regexp.MustCompile(`cairn node start --join (\S+)`)

// start starts a node as it last ran, unless it is running. It creates a node that does not exist.
func (r *namedRun) start(node int) {
	switch m := &r.state[node]; {
	case m.Running:
	case m.Exists && !r.state.lacksNamedPeer(node):
		r.stopTwins(node)
		r.checkStart(r.startAsBefore(node), node)
	case isCopy(node) && !m.Exists:
		r.copyFolder(node)
		r.start(node)
	case node == teacher:
		r.startWith(node, settings{{"invite", "true", byFlag}})
	case m.Network == class:
		r.startWith(node, settings{{"join", theCode, byFlag}})
	default:
		r.startWith(node, nil)
	}
}

// startAsBefore types `cairn node start` without settings.
func (r *namedRun) startAsBefore(node int) *typedCommand {
	s := r.shellOf(node)
	return r.enterStart(node, func() input { return input{shell: s, words: r.state.nodeCommand(s, "start", node)} })
}

// startWith stops a node if it runs, and starts it with settings that replace its earlier ones.
func (r *namedRun) startWith(node int, wanted settings) {
	m, s := &r.state[node], r.shellOf(node)
	if isCopy(node) && !m.Exists {
		r.copyFolder(node)
	}
	r.stop(node)
	if wanted.value("join") != "" {
		r.start(teacher)
	} else {
		r.createNetwork(s, m.Network)
	}
	m.Settings = wanted
	if peer := r.state.namedPeer(node); peer != nobody {
		if peer == home {
			r.dropCopy(homeBackup) // the name must mean one node
		}
		r.start(peer)
		m.Known, r.state[peer].Known = true, true
	}
	r.stopTwins(node)
	if !m.Exists && wanted.dialsAll() { // a first start also dials the nodes that ask for no peers, or are cut off
		for _, other := range r.state.others(node) {
			r.state[other].Known = r.state[other].Known || r.state[other].Running
		}
	}
	started := r.enterStart(node, func() input { return r.prepareStart(node, wanted) })
	code := invitation.FindStringSubmatch(started.Out)
	if invites := wanted.value("invite") != ""; invites != (code != nil) {
		r.giveUp(ignored, m.String()+" has said: "+started.Message)
	}
	if node == teacher {
		r.code = code[1]
	}
	r.checkStart(started, node)
}

// enterStart types the command that starts a node, which must succeed. A student may first have to follow its advice,
// because the class may have been created anew, or the shell may select another network.
func (r *namedRun) enterStart(node int, command func() input) *typedCommand {
	wanted := r.state[node].Settings
	started := r.enter(command())
	if started.Exit != 0 && wanted.value("join") != "" {
		started = r.followCures(started, command)
		r.state[node].Settings = wanted // a cure may have deleted the node
	}
	r.succeed(started)
	return started
}

// prepareStart writes a node's config file, and returns the command that starts it with the other settings.
func (r *namedRun) prepareStart(node int, wanted settings) input {
	m, s := &r.state[node], r.shellOf(node)
	flags, variables, file := wanted.spell(r.code)
	r.must(os.RemoveAll(filepath.Join(r.dir(node), configFile)))
	if file != "" {
		r.must(os.MkdirAll(r.dir(node), 0o700))
		testfile.Write(r.t, filepath.Join(r.dir(node), configFile), file)
	}
	if m.Name != "home" && !m.isNamed() {
		flags = append(flags, "--name", m.Name)
	}
	if m.Exists && len(flags) == 0 { // without any flag, it would start as it last did
		flags = words{"--log-level", *logLevelFlag}
	}
	command := r.state.nodeCommand(s, "start", node)
	if m.hasOwnFolder() { // it may have no name yet
		command = words{"node", "start", "--data-dir", m.Dir}
	}
	return input{shell: s, words: slices.Concat(command, flags), variables: variables}
}

// checkStart waits for the peers of a node that has just started, and compares its role with its settings. Its
// warnings must still be true by then.
func (r *namedRun) checkStart(started *typedCommand, node int) {
	r.await(func() bool {
		r.look()
		return r.state.missingPeer(node) == nobody
	})
	if text := ignoredSetting(started.Before, r.state, node); text != "" {
		r.giveUp(ignored, text)
	}
	if askHistory(r.run, func(h *history) int { return h.falseAlarm(started, r.state, node) }) != nobody {
		r.trouble(falseCause, fmt.Sprintf("`%v` said: %s%v", started.words(), started.Message, r.state))
	}
}

// endPause brings the teacher back if a student's node is alone, because it makes no blocks until then. It reports
// whether the node can mine.
func (r *namedRun) endPause(node int) bool {
	canMine := func() bool {
		var s struct{ Mining struct{ Alone bool } }
		r.must(r.nodes[node].call(&s, "getstatus"))
		return !s.Mining.Alone
	}
	if r.state[node].Network != class || canMine() {
		return true
	}
	r.start(teacher)
	r.liftCuts(teacher)
	r.redial(node)
	return canMine()
}

func (r *namedRun) lacksNetwork(s shell, network string) bool {
	return slices.Contains(namedNetworks, network) && !slices.Contains(r.computers[s.Computer].networks(), network)
}

// createNetwork creates a named network unless the computer has it. Its blocks need little work.
func (r *namedRun) createNetwork(s shell, network string) {
	if !r.lacksNetwork(s, network) {
		return
	}
	create := words{"network", "new", network, "--difficulty", "20k"}
	if network == senate {
		create = append(create, "--validators", "ben", "--epoch", "300ms")
	}
	r.mustType(s, create...)
	if network == senate {
		r.state[ben].IsValidator = true
	}
}

func (r *namedRun) stop(node int) {
	if !r.state[node].Running {
		return
	}
	r.lookAtChain(node)
	r.mustManage("stop", node)
	if r.state[node].Running {
		r.giveUp(refused, r.state[node].String()+" still runs after its stop")
	}
}

// manageAll starts or stops several nodes, usually those of the plan's network.
func (r *namedRun) manageAll(a action) {
	s, w := r.shell, words{"node", "stop", "--all"}
	switch {
	case a.Kind == stopSelected:
	case a.Kind == stopEverything:
		s = shell{}
	case len(r.state.on(r.plan.Network)) == 0:
		return
	case a.Kind == startAll && r.hasCopies():
		for _, node := range slices.DeleteFunc(r.state.on(r.plan.Network), isCopy) {
			r.start(node)
		}
		return
	case a.Kind == startAll:
		w = words{"node", "start", "--all", "--network", r.plan.Network}
	default:
		w = append(w, "--network", r.plan.Network)
	}
	r.mustType(s, w...)
	if a.Twice {
		r.mustType(s, w...)
	}
}

// cleanUp types a command that may delete something, and follows its advice if it refuses because a node runs.
func (r *namedRun) cleanUp(s shell, w words, twice bool) {
	if slices.Contains(w.names(), "home") || slices.Contains(r.state.namedForDeletion(s, w), home) && w.is("node", "rm") {
		r.dropCopy(homeBackup) // the name must mean one node
	}
	in := input{shell: s, words: w}
	named := r.state.namedForDeletion(s, w)
	mustStop := slices.ContainsFunc(named, func(node int) bool { return r.state[node].Running })
	c := r.enter(in)
	if mustStop {
		r.followCures(c, func() input { return in })
	}
	if twice {
		r.enter(in)
	}
	for _, node := range without(r.state.on(r.plan.Network), homeBackup) {
		if r.state.lacksNamedPeer(node) {
			r.startWith(node, nil)
		}
	}
}
