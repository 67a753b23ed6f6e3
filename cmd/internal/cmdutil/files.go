package cmdutil

import "cairn/internal/datadir"

// Names of files in a data directory.
const (
	ConfigFile  = datadir.Config
	CookieFile  = datadir.Cookie
	WalletFile  = datadir.Wallet
	RPCAddrFile = datadir.RPCAddr
	HostKeyFile = datadir.HostKey
	PeersFile   = datadir.Peers
	BansFile    = datadir.Bans
	NetworkFile = datadir.Network
)

// DefaultNetwork is the network that commands use if the user selects none. It is the development network, because
// there is no public network yet.
const DefaultNetwork = "dev"
