package cmdutil

// Names of files in a data directory.
const (
	ConfigFile  = "cairn.toml"
	CookieFile  = ".cookie"
	WalletFile  = "wallet.json"
	RPCAddrFile = "rpc.addr" // contains the node's RPC address while the node is running
	HostKeyFile = "node.key" // contains the private key that identifies the node to its peers
	PeersFile   = "peers.json"
	BansFile    = "bans.json"
	NetworkFile = "network.json" // contains the rules of the network to which the data directory belongs
)

// DefaultNetwork is the network that commands use if the user selects none. It is the development network, because
// there is no public network yet.
const DefaultNetwork = "dev"
