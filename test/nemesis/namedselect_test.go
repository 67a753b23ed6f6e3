package nemesis_test

import (
	"cmp"
	"slices"
	"strings"
)

// A shell is the place where the user types a command.
type shell struct {
	Computer int
	Network  string // value of CAIRN_NETWORK
	DataDir  string // value of CAIRN_DATA_DIR
}

// emptyFolder contains no node.
const emptyFolder = "~/empty"

func (s shell) variables() (list []string) {
	if s.Network != "" {
		list = append(list, "CAIRN_NETWORK="+s.Network)
	}
	if s.DataDir != "" {
		list = append(list, "CAIRN_DATA_DIR="+s.DataDir)
	}
	return list
}

// words is a command line without the program's name. Paths in it begin with ~.
type words []string

func (w words) is(command ...string) bool {
	return len(w) >= len(command) && slices.Equal(w[:len(command)], command)
}

func (w words) has(flag string) bool { return slices.Contains(w, flag) }

// flag returns the last value of a flag, or "".
func (w words) flag(name string) string {
	for i := len(w) - 2; i >= 0; i-- {
		if w[i] == name {
			return w[i+1]
		}
	}
	return ""
}

// leading returns the words before the first flag.
func (w words) leading() words {
	if i := slices.IndexFunc(w, isFlag); i >= 0 {
		return w[:i]
	}
	return w
}

func isFlag(word string) bool { return strings.HasPrefix(word, "--") }

// names returns the names of the nodes in a command line.
func (w words) names() []string {
	if name := w.flag("--node"); name != "" {
		return []string{name}
	}
	if leading := w.leading(); w.is("node") && len(leading) > 2 {
		return leading[2:]
	}
	return nil
}

// deletes reports whether it is the purpose of the command to delete files.
func (w words) deletes() bool {
	return w.is("node", "rm") || w.is("node", "reset") || w.is("network", "rm")
}

// needsNode reports whether the command acts on a selected node.
func (w words) needsNode() bool {
	general := []words{{"help"}, {"network"}, {"node", "list"}, {"lab"}, {"sim"}, {"regtest"}}
	return !w.has("--help") && !slices.ContainsFunc(general, func(command words) bool { return w.is(command...) })
}

func (w words) String() string {
	line := "cairn"
	for _, word := range w {
		line += " " + cmp.Or(word, `""`)
	}
	return line
}

// The methods below say what a command line means, by the manual and without any of Cairn's code.

// at returns the node whose folder a path is, or nobody.
func (h household) at(s shell, dir string) int {
	return h.first(func(m *member) bool { return m.Computer == s.Computer && m.Dir == dir })
}

// selectedNetwork returns the network that the words or the environment select, or "" if they select none.
func (h household) selectedNetwork(s shell, w words) string {
	if network := cmp.Or(w.flag("--network"), s.Network); network != "" {
		return network
	}
	if node := h.at(s, s.DataDir); node != nobody && h[node].folder != (folder{}) {
		return h[node].Network
	}
	return ""
}

// called returns the node that a name means, which need not exist, or nobody.
func (h household) called(s shell, w words, name string) int {
	if name != "home" {
		return h.first(func(m *member) bool { return m.Computer == s.Computer && m.Name == name })
	}
	network := h.selectedNetwork(s, w)
	homes := h.where(func(m *member) bool { return m.Computer == s.Computer && m.Exists && m.isHome() })
	mayGuess := network == "" || !w.deletes() && !w.has("--network") // only a command that deletes keeps to the environment
	if mayGuess && len(homes) == 1 {
		return homes[0]
	}
	return h.at(s, "~/.cairn/"+cmp.Or(network, dev))
}

// reach returns the nodes that a command line means. They need not exist, and nobody stands for a node outside the
// household.
func (h household) reach(s shell, w words) (nodes []int) {
	network := h.selectedNetwork(s, w)
	switch dir := cmp.Or(w.flag("--data-dir"), s.DataDir); {
	case w.has("--all") && w.is("node"):
		if w.is("node", "start") {
			network = w.flag("--network")
		}
		return h.where(func(m *member) bool {
			return m.Computer == s.Computer && m.Exists && (network == "" || m.Network == network)
		})
	case len(w.names()) > 0:
		for _, name := range w.names() {
			nodes = append(nodes, h.called(s, w, name))
		}
		return nodes
	case dir != "":
		return []int{h.at(s, dir)}
	}
	return []int{h.at(s, "~/.cairn/"+cmp.Or(network, dev))}
}

// selector returns the fewest flags with which a command reaches a node.
func (h household) selector(s shell, node int) words {
	switch m := &h[node]; {
	case m.Exists && h.reach(s, nil)[0] == node:
		return nil
	case m.Exists && m.Name != "home":
		return words{"--node", m.Name}
	case m.isHome() && s.DataDir == "":
		return words{"--network", m.Network}
	default:
		return words{"--data-dir", m.Dir}
	}
}

// nodeCommand returns the subcommand of `cairn node` for a node.
func (h household) nodeCommand(s shell, verb string, node int) words {
	m := &h[node]
	w := words{"node", verb}
	if m.isNamed() {
		w = append(w, m.Name)
	} else {
		w = append(w, h.selector(s, node)...)
	}
	if w.has("--node") { // these commands take the name as an argument
		w = without(w, "--node")
	}
	if !m.Exists && !w.has("--network") && s.Network != m.Network {
		w = append(w, "--network", m.Network)
	}
	return w
}
