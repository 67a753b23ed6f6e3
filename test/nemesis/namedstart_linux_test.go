package nemesis_test

import (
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
	case m.Exists && !u.lacksNamedPeer(node):
		before := slices.Clone(u.state)
		u.mustManage("start", node)
		u.checkStart(before, node)
	case node == teacher:
		u.startWith(node, settings{{"invite", "true", byFlag}})
	case m.Network == class:
		u.startWith(node, settings{{"join", theCode, byFlag}})
	default:
		u.startWith(node, nil)
	}
}

// lacksNamedPeer reports whether a node's settings name a peer that does not exist.
func (u *namedRun) lacksNamedPeer(node int) bool {
	return u.state[node].Settings.value("peer") == "home" && !u.state[home].Exists
}

// startWith stops a node if it runs, and starts it with settings that replace its earlier ones.
func (u *namedRun) startWith(node int, wanted settings) {
	m, s := &u.state[node], u.shellOf(node)
	u.stop(node)
	if wanted.value("join") != "" {
		u.start(teacher)
	} else {
		u.createNetwork(s, m.Network)
	}
	if wanted.value("peer") == "home" {
		u.start(home)
		m.Known, u.state[home].Known = true, true
	}
	if !m.Exists && wanted.dialsAll() { // a first start also dials the nodes that ask for no peers, or are cut off
		for _, other := range u.state.others(node) {
			u.state[other].Known = u.state[other].Known || u.state[other].Running
		}
	}
	m.Settings = wanted
	before := slices.Clone(u.state)
	started := u.enter(u.prepareStart(node, wanted))
	if started.Exit != 0 && wanted.value("join") != "" {
		started = u.followCures(started, func() input { return u.prepareStart(node, wanted) })
		before, m.Settings = started.Before, wanted
	}
	code := invitation.FindStringSubmatch(u.succeed(started))
	if invites := wanted.value("invite") != ""; invites != (code != nil) {
		u.giveUp(ignored, m.String()+" has said: "+started.Message)
	}
	if node == teacher {
		u.code = code[1]
	}
	u.checkStart(before, node)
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
	if isCopy(node) { // it has no name yet
		command = words{"node", "start", "--data-dir", m.Dir}
	}
	return input{shell: s, words: slices.Concat(command, flags), variables: variables}
}

// checkStart waits for the peers of a node that has just started, and compares its role with its settings.
func (u *namedRun) checkStart(before household, node int) {
	u.await(func() bool {
		u.look()
		return u.state.missingPeer(node) == nobody
	})
	if text := ignoredSetting(before, u.state, node); text != "" {
		u.giveUp(ignored, text)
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
func (u *namedRun) cleanUp(w words, twice bool) {
	in := input{shell: u.shell, words: w}
	named := u.state.namedForDeletion(u.shell, w)
	mustStop := slices.ContainsFunc(named, func(node int) bool { return u.state[node].Running })
	c := u.enter(in)
	if mustStop {
		u.followCures(c, func() input { return in })
	}
	if twice {
		u.enter(in)
	}
	for _, node := range u.state.on(u.plan.Network) {
		if u.lacksNamedPeer(node) {
			u.startWith(node, nil)
		}
	}
}

// copyFolders copies the folders of home and ben, who have just met, and starts the copies instead of all originals.
func (u *namedRun) copyFolders() {
	u.startWith(home, nil)
	u.startWith(ben, nil)
	for _, node := range u.state.on(u.plan.Network) {
		u.stop(node)
	}
	for _, node := range []int{homeCopy, benCopy} {
		m, original := &u.state[node], u.state[originals[node]]
		u.must(os.CopyFS(u.dir(node), os.DirFS(u.dir(originals[node]))))
		m.folder, m.nodeState, m.Bans, m.Invalidated, m.Known = original.folder, original.nodeState, original.Bans, original.Invalidated, true
		for _, dismissed := range original.Dismissed {
			m.Dismissed = append(m.Dismissed, dismissed, homeCopy, benCopy)
		}
		u.startWith(node, nil)
	}
}

// dropCopies deletes the copies as a test suite does, without Cairn.
func (u *namedRun) dropCopies() {
	for _, node := range []int{homeCopy, benCopy} {
		u.stop(node)
		u.must(os.RemoveAll(u.dir(node)))
	}
	u.lookAtFolders()
}
