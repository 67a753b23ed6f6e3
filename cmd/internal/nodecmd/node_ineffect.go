package nodecmd

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net/netip"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/datadir"
	"cairn/miner"
	"cairn/rpc"
)

// runningNode knows which value of each flag is in effect on a node, whether a flag, the config file, a default or
// `cairn mine` has chosen it. It does not know of other changes since the start, such as `cairn peers forget`.
type runningNode struct {
	localnode.Node
	mining rpc.MiningStatus
}

// notInEffect returns those of the given flags whose values the node does not use.
func (n runningNode) notInEffect(given localnode.Flags) localnode.Flags {
	others := maps.Clone(given)
	maps.DeleteFunc(others, func(flag string, _ []string) bool { return n.uses(flag, given) })
	if labels := n.missingLabels(given["label"]); len(labels) > 0 {
		others["label"] = labels
	}
	return others
}

// missingLabels returns those of the values of --label that the node lacks.
func (n runningNode) missingLabels(labels []string) []string {
	return slices.DeleteFunc(absoluteLabels(labels), func(label string) bool { return slices.Contains(n.Last.Labels, label) })
}

// flagsToApply returns the flags with which a restart applies the ignored ones. As a flag replaces all its earlier
// values, they repeat the node's other labels.
func (n runningNode) flagsToApply(ignored localnode.Flags) localnode.Flags {
	flags := maps.Clone(ignored)
	if missing := ignored["label"]; missing != nil {
		isMissing := func(label string) bool { return slices.Contains(missing, label) }
		kept := slices.DeleteFunc(absoluteLabels(n.Last.Settings()["label"]), isMissing)
		flags["label"] = append(kept, missing...)
	}
	return flags
}

// otherLists returns the values at the node's start for the lists among the ignored flags. Except for labels, a list is
// in effect only if all its values are given, so that no port or connection stays open unseen.
func (n runningNode) otherLists(ignored localnode.Flags) localnode.Flags {
	lists := n.Last.Settings()
	maps.DeleteFunc(lists, func(flag string, values []string) bool {
		return ignored[flag] == nil || flag == "label" || !isList(flag) || len(values) == 0
	})
	return lists
}

// uses reports whether the value of one of the given flags is in effect.
func (n runningNode) uses(flag string, given localnode.Flags) bool {
	switch flag {
	case "label":
		return len(n.missingLabels(given[flag])) == 0
	case "wallet":
		return localnode.SameFile(given.Value(flag), n.Wallet)
	case "config":
		return localnode.SameFile(given.Value(flag), cmp.Or(n.Last.Flags.Value(flag), filepath.Join(n.Dir, datadir.Config)))
	}
	change := localnode.Flags{flag: given[flag]}
	if _, err := resolveSettings(change, networkDefaults{}); err != nil {
		return false
	}
	wanted, actual := n.settingsWith(change), n.settingsWith(nil)
	if wanted.RPC.Listen == n.Last.RPCAddr { // the node may have chosen that address itself
		wanted.RPC.Listen = actual.RPC.Listen
	}
	if math.Abs(wanted.Mining.HashRate-actual.Mining.HashRate) < 1 { // the node reports a whole number
		wanted.Mining.HashRate = actual.Mining.HashRate
	}
	return reflect.DeepEqual(wanted, actual)
}

// settingsWith returns the canonical settings that the node would have after a change of its flags.
func (n runningNode) settingsWith(change localnode.Flags) settings {
	current := localnode.Flags{
		"name":     {n.Last.Name},
		"mine":     {fmt.Sprint(n.mining.On)},
		"threads":  {fmt.Sprint(n.mining.Threads)},
		"hashrate": {fmt.Sprint(n.mining.Limit)},
	}
	s, _ := resolveSettings(n.Last.Settings().With(current).With(change), defaultsOn(n.Params)) // the node has accepted its own
	return n.canonical(s)
}

// canonical returns settings in a form that is the same for all ways to write them. It replaces an empty value with the
// one that the node chooses.
func (n runningNode) canonical(s settings) settings {
	s.Start.Name = cmp.Or(s.Start.Name, n.NameWith(""))
	s.Start.Role = canonicalRole(s.Start.Role)
	s.Mining.Threads = cmp.Or(s.Mining.Threads, min(runtime.GOMAXPROCS(0), miner.MaxThreads))
	s.mineTo = strings.ToLower(cmp.Or(valuetext.Sanitize(s.mineTo), n.Name)) // by default, the node's own wallet is paid
	if at, err := netip.ParseAddrPort(n.Last.PeerAddr); err == nil && len(s.Network.Listen) == 0 {
		s.Network.Listen, _ = s.Network.AddressesAt(int(at.Port()))
	}
	s.Network.Listen = asSet(s.Network.Listen)
	s.rpcHosts = asSet(rpcHostNames(s.rpcHosts, slog.New(slog.DiscardHandler)))
	for _, address := range []*string{&s.RPC.Listen, &s.Mining.Stratum, &s.Metrics} {
		*address = withoutLocalhost(*address)
	}
	return s
}

func canonicalRole(role localnode.Role) localnode.Role {
	var peers []string
	for _, peer := range role.Peers {
		peers = append(peers, withoutLocalhost(strings.ToLower(cmdutil.PeerAddress(peer))))
	}
	role.Peers = asSet(peers)
	role.Discover = nil // its effect is in noderun.Network
	if address, err := inviterAddress(role); err == nil {
		role.Join = withoutLocalhost(address)
	}
	return role
}

// withoutLocalhost replaces that name in HOST:PORT with the address on which a server of that name listens.
func withoutLocalhost(address string) string {
	if port, ok := strings.CutPrefix(address, "localhost:"); ok {
		return "127.0.0.1:" + port
	}
	return address
}

func asSet(values []string) []string { return slices.Compact(slices.Sorted(slices.Values(values))) }
