package stall

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"cairn/internal/english"
	"cairn/internal/nodename"
)

// A group is the peers that a sentence is about.
type group []Peer

func (g group) where(keep func(Peer) bool) group {
	return slices.DeleteFunc(slices.Clone(g), func(p Peer) bool { return !keep(p) })
}

func (g group) find(id string) (Peer, bool) {
	i := slices.IndexFunc(g, func(p Peer) bool { return p.ID == id })
	if i < 0 {
		return Peer{}, false
	}
	return g[i], true
}

func (g group) ids() (ids []string) {
	for _, p := range g {
		ids = append(ids, p.ID)
	}
	slices.Sort(ids)
	return ids
}

// words returns a word for each peer, sorted so that node2 comes before node10.
func (g group) words(of func(Peer) string) (words []string) {
	for _, p := range g {
		words = append(words, of(p))
	}
	slices.SortFunc(words, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return words
}

// String lists the peers by name.
func (g group) String() string { return english.List(g.words(Peer.label)) }

// verb returns the form that agrees with the number of peers.
func (g group) verb(one, many string) string {
	if len(g) == 1 {
		return one
	}
	return many
}

// label returns the peer's name in a sentence. A name with a backtick could pose as a command, and is not used.
func (p Peer) label() string {
	switch {
	case strings.HasPrefix(p.ID, "/"):
		return hostPort(p.ID)
	case p.Name == "", strings.Contains(p.Name, "`"):
		return nodename.ShortID(p.ID)
	}
	return p.Name
}

// plainName matches the names that no shell changes, and that no command takes for a flag, an id or an address.
var plainName = regexp.MustCompile(`^\pL[\pL\pN_-]*$`)

// argument returns the word that selects the peer in a command line.
func (p Peer) argument() string {
	if plainName.MatchString(p.Name) {
		return p.Name
	}
	return p.ID
}

// lastResort is the format of the clause that offers a dismissal. It ends a sentence that has named the cure.
const lastResort = "the last resort is %s, after which confirmed payments may be undone"

// listPeers shows whether a cure outside this node has worked.
const listPeers command = "cairn peers"

// dismiss returns the command that dismisses the peers.
func (f Facts) dismiss(g group) command {
	const few = 3
	missing := group(f.Peers).where(func(p Peer) bool { return p.Missing })
	if len(g) > few && slices.Equal(g.ids(), missing.ids()) {
		return "cairn peers dismiss"
	}
	return command("cairn peers dismiss " + strings.Join(g.words(Peer.argument), " "))
}
