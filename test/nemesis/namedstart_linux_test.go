package nemesis_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"cairn/internal/testfile"
)

const configFile = "cairn.toml"

var invitation = regexp.MustCompile(`cairn node start --join (\S+)`)

// start starts a node as it last ran, unless it is running. It creates a node that does not exist.
func (u *namedRun) start(node int) {
	switch m := &u.state[node]; {
	case m.Running:
	case m.Exists && !u.state.lacksNamedPeer(node):
		u.stopTwins(node)
		u.checkStart(u.startAsBefore(node), node)
	case isCopy(node) && !m.Exists:
		u.copyFolder(node)
		u.start(node)
	case node == teacher:
		u.startWith(node, settings{{"invite", "true", byFlag}})
	case m.Network == class:
		u.startWith(node, settings{{"join", theCode, byFlag}})
	default:
		u.startWith(node, nil)
	}
}

// startAsBefore types `cairn node start` without settings.
func (u *namedRun) startAsBefore(node int) *typedCommand {
	s := u.shellOf(node)
	return u.enterStart(node, func() input { return input{shell: s, words: u.state.nodeCommand(s, "start", node)} })
}

// startWith stops a node if it runs, and starts it with settings that replace its earlier ones.
func (u *namedRun) startWith(node int, wanted settings) {
	m, s := &u.state[node], u.shellOf(node)
	if isCopy(node) && !m.Exists {
		u.copyFolder(node)
	}
	u.stop(node)
	if wanted.value("join") != "" {
		u.start(teacher)
	} else {
		u.createNetwork(s, m.Network)
	}
	m.Settings = wanted
	if peer := u.state.namedPeer(node); peer != nobody {
		if peer == home {
			u.dropCopy(homeBackup) // the name must mean one node
		}
		u.start(peer)
		m.Known, u.state[peer].Known = true, true
	}
	u.stopTwins(node)
	if !m.Exists && wanted.dialsAll() { // a first start also dials the nodes that ask for no peers, or are cut off
		for _, other := range u.state.others(node) {
			u.state[other].Known = u.state[other].Known || u.state[other].Running
		}
	}
	started := u.enterStart(node, func() input { return u.prepareStart(node, wanted) })
	code := invitation.FindStringSubmatch(started.Out)
	if invites := wanted.value("invite") != ""; invites != (code != nil) {
		u.giveUp(ignored, m.String()+" has said: "+started.Message)
	}
	if node == teacher {
		u.code = code[1]
	}
	u.checkStart(started, node)
}

// enterStart types the command that starts a node, which must succeed. A student may first have to follow its advice,
// because the class may have been created anew, or the shell may select another network.
func (u *namedRun) enterStart(node int, command func() input) *typedCommand {
	wanted := u.state[node].Settings
	started := u.enter(command())
	if started.Exit != 0 && wanted.value("join") != "" {
		started = u.followCures(started, command)
		u.state[node].Settings = wanted // a cure may have deleted the node
	}
	u.succeed(started)
	return started
}

// prepareStart writes a node's config file, and returns the command that starts it with the other settings.
func (u *namedRun) prepareStart(node int, wanted settings) input {
	m, s := &u.state[node], u.shellOf(node)
	flags, variables, file := wanted.spell(u.code)
	u.must(os.RemoveAll(filepath.Join(u.dir(node), configFile)))
	if file != "" {
		u.must(os.MkdirAll(u.dir(node), 0o700))
		testfile.Write(u.t, filepath.Join(u.dir(node), configFile), file)
	}
	if m.Name != "home" && !m.isNamed() {
		flags = append(flags, "--name", m.Name)
	}
	if m.Exists && len(flags) == 0 { // without any flag, it would start as it last did
		flags = words{"--log-level", *logLevelFlag}
	}
	command := u.state.nodeCommand(s, "start", node)
	if m.hasOwnFolder() { // it may have no name yet
		command = words{"node", "start", "--data-dir", m.Dir}
	}
	return input{shell: s, words: slices.Concat(command, flags), variables: variables}
}

// checkStart waits for the peers of a node that has just started, and compares its role with its settings. Its
// warnings must still be true by then.
func (u *namedRun) checkStart(started *typedCommand, node int) {
	u.await(func() bool {
		u.look()
		return u.state.missingPeer(node) == nobody
	})
	if text := ignoredSetting(started.Before, u.state, node); text != "" {
		u.giveUp(ignored, text)
	}
	if askHistory(u.run, func(h *history) int { return h.falseAlarm(started, u.state, node) }) != nobody {
		u.trouble(falseCause, fmt.Sprintf("`%v` said: %s%v", started.words(), started.Message, u.state))
	}
}

func (u *namedRun) lacksNetwork(s shell, network string) bool {
	return slices.Contains(namedNetworks, network) && !slices.Contains(u.computers[s.Computer].networks(), network)
}

// createNetwork creates a named network unless the computer has it. Its blocks need little work.
func (u *namedRun) createNetwork(s shell, network string) {
	if !u.lacksNetwork(s, network) {
		return
	}
	create := words{"network", "new", network, "--difficulty", "20k"}
	if network == senate {
		create = append(create, "--validators", "ben", "--epoch", "300ms")
	}
	u.mustType(s, create...)
	if network == senate {
		u.state[ben].IsValidator = true
	}
}

// startOld restarts a node with the earlier release, which knows neither named networks nor all settings.
func (u *namedRun) startOld(node int) {
	u.start(node)
	m := &u.state[node]
	if u.old == "" || m.Network != regtest || len(m.Settings) > 0 && !m.Settings.dialsAll() {
		return
	}
	u.stop(node)
	for other := range u.state {
		u.state[other].Known = true // it dials also the nodes whose config files ask for no peers
	}
	u.succeed(u.enter(input{program: u.old, words: words{"node", "start", "--data-dir", m.Dir}}))
	m.Old = true
}

func (u *namedRun) stop(node int) {
	if !u.state[node].Running {
		return
	}
	u.lookAtChain(node)
	u.mustManage("stop", node)
	if u.state[node].Running {
		u.giveUp(refused, u.state[node].String()+" still runs after its stop")
	}
}

// manageAll starts or stops several nodes, usually those of the plan's network.
func (u *namedRun) manageAll(a action) {
	s, w := u.shell, words{"node", "stop", "--all"}
	switch {
	case a.Kind == stopSelected:
	case a.Kind == stopEverything:
		s = shell{}
	case len(u.state.on(u.plan.Network)) == 0:
		return
	case a.Kind == startAll && u.hasCopies():
		for _, node := range slices.DeleteFunc(u.state.on(u.plan.Network), isCopy) {
			u.start(node)
		}
		return
	case a.Kind == startAll:
		w = words{"node", "start", "--all", "--network", u.plan.Network}
	default:
		w = append(w, "--network", u.plan.Network)
	}
	u.mustType(s, w...)
	if a.Twice {
		u.mustType(s, w...)
	}
}

// cleanUp types a command that may delete something, and follows its advice if it refuses because a node runs.
func (u *namedRun) cleanUp(s shell, w words, twice bool) {
	if slices.Contains(w.names(), "home") || slices.Contains(u.state.namedForDeletion(s, w), home) && w.is("node", "rm") {
		u.dropCopy(homeBackup) // the name must mean one node
	}
	in := input{shell: s, words: w}
	named := u.state.namedForDeletion(s, w)
	mustStop := slices.ContainsFunc(named, func(node int) bool { return u.state[node].Running })
	c := u.enter(in)
	if mustStop {
		u.followCures(c, func() input { return in })
	}
	if twice {
		u.enter(in)
	}
	for _, node := range without(u.state.on(u.plan.Network), homeBackup) {
		if u.state.lacksNamedPeer(node) {
			u.startWith(node, nil)
		}
	}
}
