package nodecmd

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// joinByAddress is selectNetworkToJoin for HOST:PORT. Unlike a code, an address says nothing about the network, so the
// inviter decides, unless the user or the node's folder has.
func joinByAddress(env *cmdutil.Env, text string, asksInviter bool) error {
	at, err := parseJoinAddress(text)
	if err != nil || !asksInviter {
		return err
	}
	own, err := env.Target().Params()
	switch {
	case errors.Is(err, localnode.ErrNoNetwork): // the inviter may have it
	case err != nil:
		return err
	case env.Target().HasNetwork(), folderHasNetwork(env):
		return refuseOtherNetwork(env, own, at)
	}
	o, err := networkAt(env, at)
	if err != nil {
		return err
	}
	if public(o.Params) { // a stranger must not start the node whose wallet has coins of value
		return cmdutil.Usagef("--join: %s is on the public network %s: to join that, add --network %[2]s", at, o.Name)
	}
	return adoptNetwork(env, o, at)
}

// parseJoinAddress returns HOST:PORT as a node lists it among its peers. It does not resolve a name.
func parseJoinAddress(text string) (string, error) {
	at, err := cmdutil.HostPort("join", text)
	if err != nil || strings.HasPrefix(at, ":") {
		return "", cmdutil.Usagef("--join %q: give the code that --invite has printed, or HOST:PORT, "+
			"like example.org:29421 or [2001:db8::1]:29421", text)
	}
	if numeric, err := netip.ParseAddrPort(at); err == nil {
		return netip.AddrPortFrom(numeric.Addr().Unmap(), numeric.Port()).String(), nil
	}
	return at, nil
}

// folderHasNetwork reports whether the user has selected a node that already belongs to a network.
func folderHasNetwork(env *cmdutil.Env) bool {
	n, err := env.Target().Node()
	return err == nil && n.Params != nil && env.Target().DataDir.IsSet()
}

// refuseOtherNetwork returns an error if the inviter answers, and is not on the node's network.
func refuseOtherNetwork(env *cmdutil.Env, own *chain.Params, at string) error {
	offered := peekNetwork(env, at)
	if offered == nil || offered.GenesisID() == own.GenesisID() {
		return env.Context().Err()
	}
	if err := refuseNamesake(env, offered); err != nil {
		return err
	}
	return cmdutil.Usagef("--join: %s is on another network (%s) than this node (%s): to join it, run `cairn node start %s --join %s`, "+
		"with CAIRN_NETWORK unset", at, offered.Name, own.Name, freeName(env.Target().Nodes(), "guest"), cmdutil.ShellQuote(at))
}

// networkAt returns the network of the inviter at an address. The network that the user has joined there before applies
// while the inviter is silent, and also if --join is only a standing setting.
func networkAt(env *cmdutil.Env, at string) (offer, error) {
	before := networkJoinedAt(at)
	if before != nil && env.Origin("join") != cmdutil.FromCommandLine {
		return offer{Params: before}, refuseOtherNetwork(env, before, at)
	}
	o, err := askForNetwork(env, at, knownNetworks())
	switch _, isSilent := errors.AsType[silentInviterError](err); {
	case isSilent && before != nil:
		return offer{Params: before}, nil
	case err != nil:
		return offer{}, fmt.Errorf("--join: %w", err)
	}
	return o, refuseNamesake(env, o.Params)
}

// networkJoinedAt returns the network whose nodes last joined an address, or nil if there is not exactly one.
func networkJoinedAt(at string) (joined *chain.Params) {
	guests := localnode.List().Where(func(n localnode.Node) bool {
		last, err := inviterAddress(n.Last.Role)
		return err == nil && last == at
	})
	for _, p := range knownNetworks() {
		if len(guests.On(p)) == 0 {
			continue
		}
		if joined != nil {
			return nil
		}
		joined = p
	}
	return joined
}
