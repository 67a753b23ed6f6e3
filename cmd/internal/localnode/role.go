package localnode

import (
	"slices"
	"strconv"
	"strings"

	"cairn/internal/hostport"
)

// Values of --discover: methods of finding more peers.
const (
	DiscoverLAN  = "lan"
	DiscoverDHT  = "dht"
	DiscoverNone = "none"
)

// Role is the part of a node's settings that decides with which nodes it connects, and which nodes count it. It is the
// same whether a flag, a variable or the config file has given them.
type Role struct {
	Peers    []string `json:"peers,omitempty"` // addresses, names of the user's nodes, or All
	Discover []string `json:"discover,omitempty"`
	Join     string   `json:"join,omitempty"` // the inviter's code
	Invites  bool     `json:"invites,omitempty"`
	Mines    bool     `json:"mines,omitempty"`
}

// RoleOf returns the role that settings give a node.
func RoleOf(settings Flags) Role {
	isOn := func(name string) bool {
		on, _ := strconv.ParseBool(settings.Value(name)) // a missing flag is off
		return on
	}
	return Role{
		Peers: slices.Clone(settings["peer"]), Discover: slices.Clone(settings["discover"]),
		Join: settings.Value("join"), Invites: isOn("invite"), Mines: isOn("mine"),
	}
}

// PeerSettings names the settings that LeavesPeersOpen depends on.
var PeerSettings = []string{"peer", "discover", "join"}

// LeavesPeersOpen reports whether the role neither names a peer nor asks for none, so that a default can apply.
func (r Role) LeavesPeersOpen() bool { return !r.DialsAll() && !r.ChoosesPeers() && r.Join == "" }

// DialsAll reports whether the node connects to the user's running nodes when it starts.
func (r Role) DialsAll() bool { return slices.Contains(r.Peers, All) }

// ChoosesPeers reports whether the node names its peers on this computer, or asks for none.
func (r Role) ChoosesPeers() bool {
	if r.DialsAll() {
		return false
	}
	return len(r.Peers) > 0 || slices.Contains(r.Discover, DiscoverNone)
}

// InvitesOrJoins reports whether the node invites nodes on other computers, or joins one.
func (r Role) InvitesOrJoins() bool { return r.Invites || r.Join != "" }

// JoinsByAddress reports whether Join is meant as HOST:PORT. No code has these characters.
func (r Role) JoinsByAddress() bool { return strings.ContainsAny(r.Join, ":./") }

// HasPeerSetting reports whether the user has said anything about the node's peers.
func (r Role) HasPeerSetting() bool {
	return len(r.Peers) > 0 || len(r.Discover) > 0 || r.InvitesOrJoins()
}

// HasRemotePeers reports whether the role connects the node to other computers.
func (r Role) HasRemotePeers() bool {
	return r.InvitesOrJoins() || slices.ContainsFunc(r.Peers, isRemote)
}

func isRemote(peer string) bool {
	isAddress := strings.ContainsAny(peer, ":/")
	return isAddress && !hostport.IsLoopback(strings.TrimSpace(peer))
}
