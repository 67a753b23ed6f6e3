package nodeclient

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"cairn/cmd/internal/valuetext"
	"cairn/internal/nodename"
	"cairn/rpc"
)

// Offline describes a peer to which the queried node has no connection.
const Offline = "not connected"

// PeerNames contains the names that peers chose for themselves, by peer id. These names are not verified, so a name
// that several peers use is omitted.
type PeerNames map[string]string

// nameOf returns the name in a user agent as screens show it.
func nameOf(agent string) string { return rpc.Clean(nodename.Shown(agent)) }

// hasName reports whether the user means a node's name, in full or as screens show it. word is sanitized.
func hasName(agent, word string) bool {
	if word == "" {
		return false
	}
	return word == valuetext.Sanitize(nodename.Full(agent)) || strings.ReplaceAll(word, "...", "…") == valuetext.Sanitize(nameOf(agent))
}

// NamesOf returns the names of the queried node and its peers.
func NamesOf(a *rpc.Agreement) PeerNames {
	agents := map[string]string{rpc.Clean(a.Self.Peer): a.Self.Agent}
	for _, o := range a.Peers {
		agents[rpc.Clean(o.Peer)] = o.Agent
	}
	names := nodename.Unique(agents)
	for id, name := range names {
		names[id] = rpc.Clean(name)
	}
	return names
}

// PeersByName returns the peers sorted by name. Numbers in names are sorted by value, so node2 comes before node10.
// Peers without a name come last.
func PeersByName(a *rpc.Agreement) []rpc.Opinion {
	names := NamesOf(a)
	parts := func(o rpc.Opinion) (name, word string) {
		name = names[rpc.Clean(o.Peer)]
		return name, strings.TrimRight(name, "0123456789")
	}
	return slices.SortedStableFunc(slices.Values(a.Peers), func(x, y rpc.Opinion) int {
		a, word := parts(x)
		b, other := parts(y)
		switch {
		case a == "" || b == "":
			return cmp.Compare(len(b), len(a))
		case word != other:
			return cmp.Compare(word, other)
		}
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
	})
}

// CountedNodes returns the nodes that count towards agreement: the queried node, and then peers in the order of
// PeersByName.
func CountedNodes(a *rpc.Agreement) []rpc.Opinion {
	peers := slices.DeleteFunc(PeersByName(a), func(o rpc.Opinion) bool { return !o.Counted })
	return append([]rpc.Opinion{a.Self}, peers...)
}

// FetchNames requests the names of a node and its peers. If that fails, the result is empty.
func FetchNames(ctx context.Context, node *rpc.Client) PeerNames {
	info, err := Call[rpc.ConvergenceInfo](ctx, node, "getconvergence")
	if err != nil {
		return nil
	}
	return NamesOf(&info.Agreement)
}

// Label returns the text that stands for a peer in tables: its name or, if it has none, the last characters of
// its id.
func (n PeerNames) Label(id string) string { return cmp.Or(n[rpc.Clean(id)], valuetext.ShortPeer(id)) }

// SelfLabel returns the text that stands for the queried node in tables.
func (n PeerNames) SelfLabel(id string) string {
	if name := n[rpc.Clean(id)]; name != "" {
		return "this node, " + name
	}
	return "this node"
}

// AddressLabel returns a peer's address. If the peer has a name, the name precedes the address.
func (n PeerNames) AddressLabel(address string) string {
	_, id, _ := strings.Cut(address, "/p2p/")
	return n.Prefixed(id, address)
}

// Prefixed puts the name of a peer in front of a text about this peer. If the peer has no name, only the text
// is returned.
func (n PeerNames) Prefixed(id, told string) string {
	if name := n[rpc.Clean(id)]; name != "" {
		return name + ", " + rpc.Clean(told)
	}
	return rpc.Clean(told)
}

// MissingPeers returns the ids of the peers that count although they are not connected.
func MissingPeers(a *rpc.Agreement) (ids []string) {
	for _, o := range PeersByName(a) {
		if o.Missing() {
			ids = append(ids, rpc.Clean(o.Peer))
		}
	}
	return ids
}
