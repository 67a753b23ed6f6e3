package nodeclient

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

// ErrNoSuchPeer is wrapped by the error of ResolvePeer for a name that neither the node nor the user's folders know.
var ErrNoSuchPeer = errors.New("no peer is called")

// ResolvePeer returns the id or address of the peer that an argument specifies. The argument may also be the last
// characters of an id, or a name: that of a peer, of a banned one, or of one of the user's nodes. With
// classmate.Prefix, it means the node that `cairn send` would pay.
func ResolvePeer(env *cmdutil.Env, node *rpc.Client, s string) (string, error) {
	if at, err := netip.ParseAddrPort(strings.TrimSpace(s)); err == nil { // Sanitize would remove the first bracket of [::1]:29421
		return at.String(), nil
	}
	word := valuetext.Sanitize(s)
	if name, ok := classmate.CutPrefix(word); ok && !isPort(name) { // a host may be called peer
		return resolveClassmate(env, node, name)
	}
	_, notAddress := netip.ParseAddr(word)
	if notAddress == nil || strings.Contains(word, "/") || IsPeerID(word) {
		return word, nil
	}
	agents, err := knownAgents(env, node)
	if err != nil {
		return word, nil // ignore the error, because the command's own call to the node will report it
	}
	found := peersCalled(agents, word)
	own, notOwn := env.Target().FindOnNetwork(word)
	_, isKnown := agents[own.Last.PeerID]
	switch {
	case isKnown: // any peer can claim the name of the user's node
		return own.Last.PeerID, nil
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return "", cmdutil.Usagef("%s is ambiguous, it may be %s: give the id", s, someOf(found))
	case !localnode.IsName(word):
		return cmdutil.PeerAddress(word), nil
	case errors.Is(notOwn, localnode.ErrUnknown):
		return "", fmt.Errorf("%w %q%s, and %w", ErrNoSuchPeer, word, listNames(agents), notOwn)
	case notOwn != nil:
		return "", notOwn
	case own.Last.PeerID == "": // an earlier version has started it
		return own.PeerAddress()
	}
	return own.Last.PeerID, nil
}

func isPort(word string) bool {
	_, err := strconv.ParseUint(word, 10, 16)
	return err == nil
}

// resolveClassmate returns the id of the classmate that a word without classmate.Prefix means. A banned or dismissed
// node may have left the class, and is then looked up among the peers.
func resolveClassmate(env *cmdutil.Env, node *rpc.Client, word string) (string, error) {
	if classmate.IsAll(word) {
		return "", cmdutil.Usagef("%s%s is only for payments: name one node", classmate.Prefix, word)
	}
	class, err := Call[classmate.Class](env.Context(), node, "listclassmates")
	if err != nil {
		return "", err
	}
	var found []string
	for _, n := range class.Find(word) {
		found = append(found, rpc.Clean(n.ID))
	}
	if len(found) == 0 {
		agents, err := knownAgents(env, node)
		if err != nil {
			return "", err
		}
		found = peersCalled(agents, word)
	}
	switch len(found) {
	case 0:
		return "", fmt.Errorf("%w %q: `cairn peers` lists them", ErrNoSuchPeer, word)
	case 1:
		return found[0], nil
	}
	return "", cmdutil.Usagef("%s%s is ambiguous, it may be %s: give the id", classmate.Prefix, word, someOf(found))
}

// IsPeerID reports whether a word looks like the id of a Cairn node.
func IsPeerID(word string) bool { return strings.HasPrefix(word, "12D3KooW") }

// knownAgents returns the user agents of the peers that a node knows or has banned, by id.
func knownAgents(env *cmdutil.Env, node *rpc.Client) (map[string]string, error) {
	info, err := Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence")
	if err != nil {
		return nil, err
	}
	agents := map[string]string{}
	bans, _ := Call[[]rpc.Ban](env.Context(), node, "listbanned") // without them, a banned peer needs its id
	for _, b := range bans {
		if IsPeerID(b.Address) {
			agents[b.Address] = b.Agent
		}
	}
	for _, o := range info.Peers {
		if agents[o.Peer] == "" {
			agents[o.Peer] = o.Agent
		}
	}
	for _, p := range cmp.Or(info.Conditions, &rpc.Conditions{}).Former {
		if agent, isBanned := agents[p.ID]; isBanned && agent == "" { // it was not connected when the user banned it
			agents[p.ID] = "cairn(" + p.Name + ")"
		}
	}
	return agents, nil
}

// peersCalled returns the ids of the peers that have a name, or whose ids end with it.
func peersCalled(agents map[string]string, word string) (found []string) {
	const fewestDigits = 4
	end := strings.TrimPrefix(strings.ReplaceAll(word, "...", "…"), "…")
	for _, id := range slices.Sorted(maps.Keys(agents)) {
		if hasName(agents[id], word) || len(end) >= fewestDigits && strings.HasSuffix(id, end) {
			found = append(found, rpc.Clean(id))
		}
	}
	return found
}

// listNames returns the names of the peers in parentheses, or "" if none has a name.
func listNames(agents map[string]string) string {
	var names []string
	for _, agent := range agents {
		if name := nameOf(agent); localnode.IsName(name) { // any other could pose as a command
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return " (the node knows " + english.List(slices.Compact(names)) + ")"
}
