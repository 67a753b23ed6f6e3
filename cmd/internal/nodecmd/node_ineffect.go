package nodecmd

import (
	"cmp"
	"log/slog"
	"maps"
	"math"
	"net/netip"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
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
		kept := slices.DeleteFunc(absoluteLabels(n.startedWith("label")), func(label string) bool { return slices.Contains(missing, label) })
		flags["label"] = append(kept, missing...)
	}
	return flags
}

// wholeLists are the flags that are in effect only if all their values are given, so that no port or connection stays
// open unseen.
var wholeLists = []string{"listen", "peer", "rpc-host", "discover"}

// otherLists returns the values at the node's start for those of the ignored flags that are wholeLists.
func (n runningNode) otherLists(ignored localnode.Flags) localnode.Flags {
	lists := localnode.Flags{}
	for _, flag := range wholeLists {
		if values := n.startedWith(flag); ignored[flag] != nil && len(values) > 0 {
			lists[flag] = values
		}
	}
	return lists
}

// uses reports whether the value of one of the given flags is in effect.
func (n runningNode) uses(flag string, given localnode.Flags) bool {
	switch value := given.Value(flag); flag {
	case "mine":
		return value == strconv.FormatBool(n.mining.On)
	case "threads":
		threads, _ := strconv.Atoi(value) // the flag is a number
		return cmp.Or(threads, min(runtime.GOMAXPROCS(0), miner.MaxThreads)) == n.mining.Threads
	case "hashrate":
		rate, err := ParseHashrate(cmp.Or(value, defaultHashrate(n.Params)))
		return err == nil && math.Abs(rate-float64(n.mining.Limit)) < 1 // the node reports a whole number
	case "name":
		return cmp.Or(value, n.NameWith("")) == cmp.Or(n.Last.Name, n.Name)
	case "label":
		return len(n.missingLabels(given[flag])) == 0
	case "wallet":
		return localnode.SameFile(value, n.Wallet)
	case "config":
		return localnode.SameFile(value, cmp.Or(n.Last.Flags.Value("config"), filepath.Join(n.Dir, datadir.Config)))
	case "rpc":
		if address, err := cmdutil.HostPort(flag, value); err == nil && address == n.Last.RPCAddr {
			return true
		}
	}
	wanted, err := n.meaning(flag, given[flag])
	actual, _ := n.meaning(flag, n.startedWith(flag)) // the node has accepted it
	return err == nil && slices.Equal(asSet(wanted), asSet(actual))
}

// startedWith returns the values that a flag had at the node's start.
func (n runningNode) startedWith(flag string) []string {
	for _, flags := range []localnode.Flags{n.Last.Flags, n.Last.FileFlags} {
		if values, isSet := flags[flag]; isSet {
			return values
		}
	}
	f := flagDefinitions().Lookup(flag)
	if list, isList := f.Value.(pflag.SliceValue); isList {
		return list.GetSlice()
	}
	return []string{f.DefValue}
}

// meaning returns the values of a flag in a form that is the same for all ways to write them.
func (n runningNode) meaning(flag string, values []string) ([]string, error) {
	value := localnode.Flags{flag: values}.Value(flag)
	switch flag {
	case "rpc", "stratum", "metrics":
		address, err := cmdutil.HostPort(flag, value)
		return []string{address}, err
	case "log-level":
		var level slog.Level
		err := level.UnmarshalText([]byte(value))
		return []string{level.String()}, err
	case "join":
		if address, err := inviterAddress(localnode.Role{Join: value}); err == nil {
			return []string{address}, nil
		}
	case "mine-to":
		payee := strings.ToLower(cmdutil.Sanitize(value))
		return []string{cmp.Or(payee, strings.ToLower(n.Name))}, nil // by default, the node's own wallet is paid
	case "peer":
		var peers []string
		for _, peer := range values {
			peers = append(peers, strings.ToLower(cmdutil.PeerAddress(peer)))
		}
		return peers, nil
	case "rpc-host":
		return rpcHostNames(values, slog.New(slog.DiscardHandler)), nil
	case "listen":
		return n.listenAddresses(values)
	case "nat":
		network, err := nodeFlags{nat: value}.network(n.Params, n.Last.Role)
		return []string{strconv.FormatBool(network.NAT)}, err
	case "discover":
		role := n.Last.Role
		role.Discover = values
		methods, err := discoveryMethods(n.Params, role)
		return slices.DeleteFunc(slices.Clone(methods), func(m string) bool { return m == localnode.DiscoverNone }), err
	}
	return values, nil
}

// listenAddresses returns the multiaddresses for values of --listen, or for none, those that the node has chosen.
func (n runningNode) listenAddresses(values []string) ([]string, error) {
	network, err := nodeFlags{listen: values, nat: "auto"}.network(n.Params, n.Last.Role)
	if at, unknown := netip.ParseAddrPort(n.Last.PeerAddr); len(values) == 0 && unknown == nil {
		network.Listen, _ = network.AddressesAt(int(at.Port()))
	}
	return network.Listen, err
}

func asSet(values []string) []string { return slices.Compact(slices.Sorted(slices.Values(values))) }
