package localnode

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"cairn/internal/english"
	"cairn/internal/nodename"
	"cairn/rpc"
)

const (
	// Home is the name of the node in a network's usual data directory.
	Home = "home"
	// All stands for the user's other nodes in --peer.
	All = "all"
)

var (
	addressPrefix = regexp.MustCompile(`^[dtr]?crn1`)
	windowsDevice = regexp.MustCompile(`^(con|prn|aux|nul|(com|lpt)\pN)$`)
)

// CheckName returns an error unless a word can be a node's name. A name is a folder's name on every system, and cannot
// be mistaken for a path, flag, port, address or id.
func CheckName(word string) error {
	switch lower := strings.ToLower(word); {
	case !nodename.IsWellFormed(word):
		return fmt.Errorf("%q cannot be a node's name: begin with a letter, and use only letters, digits, - and _", word)
	case utf8.RuneCountInString(word) > nodename.MaxShown:
		return fmt.Errorf("%q cannot be a node's name: use at most %d characters", word, nodename.MaxShown)
	case addressPrefix.MatchString(lower):
		return fmt.Errorf("%q cannot be a node's name, because it begins like an address: choose another", word)
	case windowsDevice.MatchString(lower), slices.Contains([]string{All, rpc.OwnLabel, "localhost"}, lower):
		return fmt.Errorf("%q cannot be a node's name, because the word is reserved: choose another", word)
	}
	return nil
}

// IsName reports whether a word can be a node's name.
func IsName(word string) bool { return CheckName(word) == nil }

// ErrUnknown is wrapped by the error of Find if no node has the name.
var ErrUnknown = errors.New("no node")

// HasName reports whether the node is called name, in upper or lower case.
func (n Node) HasName(name string) bool {
	if n.Kind == Usual && strings.EqualFold(name, Home) {
		return true
	}
	return name != "" && isSameName(name, n.Name)
}

// isSameName ignores case, and whether an accent is a character of its own.
func isSameName(a, b string) bool { return nodename.Same(a, b) }

// Find returns the only node with a name. Its error lists the names, or the folders of the nodes that share this one.
func (nodes Nodes) Find(name string) (Node, error) {
	found := nodes.Where(func(n Node) bool { return n.HasName(name) })
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		var dirs []string
		for _, n := range found {
			dirs = append(dirs, n.Dir)
		}
		return Node{}, fmt.Errorf("%d nodes are called %s, in %s: select one by its --data-dir, and start it with another --name",
			len(found), name, english.CommaList(dirs))
	case len(nodes.Names()) == 0:
		return Node{}, fmt.Errorf("%w %q: you have no nodes yet", ErrUnknown, name)
	}
	return Node{}, fmt.Errorf("%w %q: your nodes are %s", ErrUnknown, name, english.CommaList(nodes.Names()))
}

// Names returns the names of the nodes, each once.
func (nodes Nodes) Names() (names []string) {
	seen := map[string]bool{"": true}
	for _, n := range nodes {
		if !seen[n.Name] {
			names = append(names, n.Name)
		}
		seen[n.Name] = true
	}
	return names
}
