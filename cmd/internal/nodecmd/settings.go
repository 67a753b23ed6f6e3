package nodecmd

import (
	"cmp"
	"log/slog"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/target"
	"cairn/p2p"
	"cairn/store"
)

// settings has the typed values of a node's settings.
type settings struct {
	noderun.Setup // without the fields that depend on files or on other nodes, which the resolver adds

	mineTo    string   // an address or a name
	labels    []string // each in the form NAME=ADDRESS or NAME=WALLETFILE
	rpcHosts  []string // as the user has written them
	cacheMB   int
	logLevel  slog.Level
	isLogJSON bool
}

// A setting is a flag of `cairn node`, and so also a variable and a key of the config file.
type setting struct {
	name      string
	byDefault any // its type decides the flag's type: see define
	set       setter
	usage     string
}

// table returns a row for each of a node's settings, which sets a field of s. It omits the flags that select the node's
// folder, network, config file and wallet, because package target resolves those for all commands.
func (s *settings) table(d networkDefaults) []setting {
	return []setting{
		{"peer", list{}, inRole, "stay connected to the peer at `HOST:PORT`, to your node of this name, or to all that run"},
		{"invite", false, inRole, "accept peers from other computers, and print a short code with which they can join"},
		{"join", "", inRole, "join the network of the node that printed this `CODE` for --invite, or of the node at HOST:PORT"},
		{"max-peers", p2p.DefaultMaxPeers, into(&s.Network.MaxPeers, peerRange.parse), "the maximum number of peers"},
		{"listen", list{}, intoList(&s.Network.Listen, listenMultiaddrs), "accept peers at `HOST:PORT` (default TCP and QUIC on " +
			"the network's port: on all interfaces on main and test, and with --invite or --join; otherwise on loopback)"},
		{"nat", "auto", into(&s.Network.NAT, d.parseNAT), "map a port on the router, and ask peers whether they can reach this node: " +
			"on, off, or auto (only on main)"},
		{"discover", commaList{}, s.discovery(d), "`HOW` to find more peers: lan (mDNS), dht (ask known peers) or none " +
			"(default lan,dht on main and test, dht with --invite or --join, otherwise none)"},

		{"name", "", into(&s.Start.Name, verbatim), "the `NAME` under which screens show this node; sent to peers, and not verified"},
		{"label", namedPaths{}, intoList(&s.labels, verbatimItem), "show an address under a name, as in `NAME=ADDRESS`; " +
			"a wallet file names all its addresses"},

		{"mine", false, inRole, "mine blocks"},
		{"mine-to", payee(""), into(&s.mineTo, verbatim), "pay mining rewards to this `ADDRESS` or name (default your wallet; " +
			"until there is one, on dev and regtest, the first prefunded address)"},
		{"nice", 5, into(&s.Mining.Nice, niceRange.parse), "priority of the mining threads: 0 is normal, 19 the lowest (Linux only)"},
		{"threads", 0, into(&s.Mining.Threads, threadRange.parse), "mining threads (default one per core)"},
		{"hashrate", "", into(&s.Mining.HashRate, d.parseHashrate), "`LIMIT` mining to this many hashes per second, like 500k or 1M; " +
			"0 is unlimited (default 1M on dev and named networks, otherwise 0)"},
		{"stratum", "", into(&s.Mining.Stratum, cmdutil.HostPort), "accept external miners (Stratum) at `HOST:PORT`; default none"},
		{"automine", 0, into(&s.Mining.AutoMine, depthRange.parse), "on regtest, give each payment `N` confirmations at once"},
		{"block-time", interval(0), into(&s.Mining.BlockTime, parseBlockTime), "on regtest, mine a block after each `INTERVAL`, like 5s"},

		{"rpc", "", into(&s.RPC.Listen, cmdutil.HostPort), "serve RPC at `HOST:PORT` (default the network's port on loopback)"},
		{"rpc-host", list{}, intoList(&s.rpcHosts, verbatimItem), "also accept RPC calls to this host `NAME`, such as that of a container"},
		{"rpc-user", "", into(&s.RPC.User, verbatim), "accept this user name for RPC, in addition to the cookie"},
		{"rpc-password", "", into(&s.RPC.Password, verbatim), "the password for --rpc-user; " +
			"setting the environment variable CAIRN_RPC_PASSWORD is safer"},

		{"db-cache", store.DefaultCache >> 20, into(&s.cacheMB, cacheRange.parse), "`MB` of index updates to cache in memory: " +
			"more makes sync faster, 0 writes each update immediately"},
		{"log-level", "info", into(&s.logLevel, parseLogLevel), "debug, info, warn or error"},
		{"log-format", "text", into(&s.isLogJSON, parseLogFormat), "text or json"},
		{"metrics", "", into(&s.Metrics, cmdutil.HostPort), "serve Prometheus metrics without a password at `HOST:PORT`/metrics, " +
			"on loopback only; default none. The RPC port always serves them, with its password or the web page's token"},
		{"record", filePath(""), into(&s.History, verbatim), "append the node's history to this `FILE`, " +
			"for `cairn lab judge` and `cairn sim replay`"},
	}
}

// resolveSettings returns the typed values of flags, and the defaults of all other settings. It reads no file, and only
// looks up a host name in --listen. It returns the first error, together with the values that are valid.
func resolveSettings(flags localnode.Flags, d networkDefaults) (s settings, err error) {
	s.Start.Role = localnode.RoleOf(flags)
	s.Network.IsPublic = d.isPublic
	s.Network.IsOpen = d.isPublic || s.Start.Role.InvitesOrJoins()
	for _, row := range s.table(d) {
		values := flags[row.name]
		if len(values) == 0 && !isList(row.name) {
			values = []string{flagDefinitions().Lookup(row.name).DefValue}
		}
		err = cmp.Or(err, row.set(row.name, values))
	}
	return s, err
}

// networkDefaults has the defaults that depend on a node's network. The zero value serves while that is unknown: a
// value that is valid on one network is valid on all.
type networkDefaults struct {
	isPublic bool
	nat      bool
	hashRate float64
}

// gentleRate is the default limit for the hash rate on dev and named networks. It keeps the load on a laptop low, but
// is enough for their first difficulty.
const gentleRate = 1e6

func defaultsOn(p *chain.Params) networkDefaults {
	d := networkDefaults{isPublic: public(p), nat: p.Name == "main"}
	if p.Name == target.DefaultNetwork || localnode.IsNamedNetwork(p) {
		d.hashRate = gentleRate
	}
	return d
}
