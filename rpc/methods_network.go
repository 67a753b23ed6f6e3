package rpc

import (
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
	"cairn/internal/hostport"
	"cairn/node"
)

func networkMethods() []method {
	return []method{
		onChain("getpeerinfo", "Returns the connected peers.", getPeerInfo),
		define("getconnectioncount", "Returns the number of connected peers.", func(c *call) (int, error) { return len(c.Network.Peers()), nil }),
		define("getnettotals", "Returns the number of bytes sent to and received from peers since the start.", getNetTotals),
		define("ping", "Does nothing: the node measures round-trip times continuously, and getpeerinfo returns them.", func(*call) (any, error) {
			return nil, nil
		}),
		define("getnetworkinfo", "Returns this node's own side of the network: addresses, protocol and number of connections.", getNetworkInfo),
		blocking(define("disconnectnode", "Closes the connection to a peer. If the peer has added this node, it reconnects; "+
			"setnetworkactive and setban prevent that.", disconnectNode,
			param{name: "address", kind: text, optional: true, doc: "peer id, or an address as in addnode or getpeerinfo"},
			param{name: "nodeid", kind: number, optional: true, doc: "or the number returned there as id"})),
		blocking(define("setban", "Bans a peer, an IP address or a subnet, or lifts a ban.", setBan,
			param{name: "subnet", kind: text, doc: "a peer id as returned by getpeerinfo, an IP address, or a subnet such as 192.0.2.0/24"},
			param{name: "command", kind: text, doc: "add or remove"},
			param{name: "bantime", kind: number, optional: true, doc: "duration in seconds, or the end if absolute is true; 0 is a day"},
			param{name: "absolute", kind: boolean, optional: true, doc: "whether bantime is the end of the ban, in seconds since 1970"})),
		define("listbanned", "Returns all bans.", listBanned),
		blocking(define("clearbanned", "Lifts all bans.", clearBanned)),
		blocking(define("setnetworkactive", "Enables or disables all connections to peers.", setNetworkActive,
			param{name: "state", kind: boolean, doc: "false closes all connections and prevents new ones"})),
	}
}

func getPeerInfo(c *call, v *view) ([]Peer, error) {
	peers := list(c.Network.Peers())
	for i := range peers {
		p := &peers[i]
		p.Address, p.Bind, p.Agent = Clean(p.Address), Clean(p.Bind), Clean(p.Agent)
		p.Whole = int64(time.Duration(p.Offset) / time.Second)
		if err := p.setFixedFields(v); err != nil {
			return nil, err
		}
	}
	return peers, nil
}

// setFixedFields sets the fields in PeerFixed. Clients of Bitcoin Core require these fields, but a Network does not set
// them.
func (p *Peer) setFixedFields(v *view) (err error) {
	const other = "*other*" // the name under which Bitcoin Core counts messages of unknown types
	p.PeerFixed = PeerFixed{
		Network: networkOf(p.Address), Services: noServices, ServiceNames: []string{}, RelayTxs: true, Version: protocolVersion,
		StartHeight: -1, Presynced: -1, SyncedHeaders: -1, SyncedBlocks: -1, InFlight: list(p.InFlight), Permissions: []string{},
		SentPerType: map[string]uint64{other: p.Sent}, RecvPerType: map[string]uint64{other: p.Received},
		Connection: connectionType(p), Protocol: "v2",
	}
	if p.Tip != nil {
		p.SyncedHeaders, p.SyncedBlocks, err = v.peerTipAndForkHeights(*p.Tip)
	}
	return err
}

// peerTipAndForkHeights compares a peer's branch with the best chain. It returns the height of the peer's tip, and the
// height of the last block that both have in common. Both heights are −1 if the tip is unknown.
func (v *view) peerTipAndForkHeights(tip chain.Hash) (headers, blocks int64, err error) {
	e, err := v.Entry(tip)
	if errors.Is(err, node.ErrUnknown) {
		return -1, -1, nil
	}
	if err != nil {
		return -1, -1, err
	}
	aside, err := v.branchLength(e)
	headers = int64(e.State.Height)
	return headers, headers - int64(aside), err
}

func connectionType(p *Peer) string {
	switch {
	case p.Inbound:
		return "inbound"
	case p.Named:
		return "manual"
	}
	return "outbound-full-relay"
}

// networkOf returns Bitcoin Core's name for the network to which an address belongs.
func networkOf(multiaddr string) string {
	host, _, _ := hostPort(multiaddr)
	ip, err := netip.ParseAddr(host)
	switch {
	case err != nil, ip.IsLoopback(), ip.IsPrivate(), ip.IsLinkLocalUnicast():
		return "not_publicly_routable"
	case ip.Is4():
		return "ipv4"
	}
	return "ipv6"
}

// NetTotals is the result of getnettotals.
type NetTotals struct {
	Received uint64 `json:"totalbytesrecv"` // bytes received from peers since the start
	Sent     uint64 `json:"totalbytessent"` // bytes sent to peers since the start
	Time     int64  `json:"timemillis"`     // current time, milliseconds since 1970

	Target UploadTarget `json:"uploadtarget"` // Bitcoin Core's upload limit; Cairn has none
}

// UploadTarget describes the upload limit of a Bitcoin Core node. This node has no such limit, so most fields are
// zero.
type UploadTarget struct {
	Timeframe int64  `json:"timeframe"`               // length of the measurement period in seconds
	Target    uint64 `json:"target"`                  // limit in bytes; 0 means no limit
	Reached   bool   `json:"target_reached"`          // always false
	Historic  bool   `json:"serve_historical_blocks"` // always true
	BytesLeft uint64 `json:"bytes_left_in_cycle"`     // always 0
	TimeLeft  int64  `json:"time_left_in_cycle"`      // time left in the measurement period in seconds
}

func getNetTotals(c *call) (*NetTotals, error) {
	local := c.Network.Local()
	return &NetTotals{
		Received: local.Received, Sent: local.Sent, Time: time.Now().UnixMilli(),
		Target: UploadTarget{Timeframe: 24 * 60 * 60, Historic: true},
	}, nil
}

const (
	protocolVersion = 1                  // version number at the end of this node's libp2p protocol names
	noServices      = "0000000000000000" // service flags of Bitcoin nodes; this protocol has none
)

// NetworkInfo is the result of getnetworkinfo.
type NetworkInfo struct {
	Version   int      `json:"version"`            // version of the program as a number: 10000 × major + 100 × minor + patch
	Agent     string   `json:"subversion"`         // this node's program and name
	Protocol  int      `json:"protocolversion"`    // version of the protocol between nodes
	Services  string   `json:"localservices"`      // always 0: there are no service flags
	Names     []string `json:"localservicesnames"` // always empty
	Relay     bool     `json:"localrelay"`         // always true: every node relays transactions
	Offset    int64    `json:"timeoffset"`         // median difference between the peers' clocks and this node's clock, in seconds
	Active    bool     `json:"networkactive"`      // false after `cairn peers off`
	Peers     int      `json:"connections"`        // number of connected peers
	In        int      `json:"connections_in"`     // those that dialled this node
	Out       int      `json:"connections_out"`    // those that this node dialled
	RelayFee  Amount   `json:"relayfee"`           // minimum relay fee in CRN per 1000 bytes
	Increment Amount   `json:"incrementalfee"`     // as incrementalrelayfee in getmempoolinfo
	ID        string   `json:"peer_id"`            // this node's libp2p peer id
	Listen    []string `json:"listen"`             // multiaddrs at which peers can reach this node
	// always empty: Bitcoin Core lists here which kinds of network are enabled, and Cairn has no such settings
	Networks  []string       `json:"networks"`
	Addresses []LocalAddress `json:"localaddresses"` // the hosts and ports of listen
	Warnings  string         `json:"warnings"`       // problems that the operator should know of
}

// LocalAddress is an address at which peers can reach this node.
type LocalAddress struct {
	Address string `json:"address"` // host, without the port
	Port    int    `json:"port"`    // TCP or UDP port
	Score   int    `json:"score"`   // always 1: Bitcoin Core ranks its addresses with this
}

func getNetworkInfo(c *call) (*NetworkInfo, error) {
	local, peers, pool := c.Network.Local(), c.Network.Peers(), c.Node.PoolInfo()
	info := &NetworkInfo{
		Version: versionNumber(c.Control.Version()), Agent: Clean(local.Agent), Protocol: protocolVersion, Relay: true,
		Services: noServices, Names: []string{}, Networks: []string{},
		Offset: int64(time.Duration(local.Offset) / time.Second), Active: local.Active, Peers: len(peers),
		RelayFee: pool.RelayFee, Increment: pool.Increment, ID: local.ID, Listen: list(local.Listen),
		Addresses: []LocalAddress{}, Warnings: c.warning(),
	}
	for _, p := range peers {
		if p.Inbound {
			info.In++
		} else {
			info.Out++
		}
	}
	for _, l := range local.Listen {
		if host, port, ok := hostPort(l); ok {
			info.Addresses = append(info.Addresses, LocalAddress{Address: host, Port: port, Score: 1})
		}
	}
	return info, nil
}

// hostPort returns the IP address and port from a multiaddr such as /ip4/127.0.0.1/tcp/9421.
func hostPort(multiaddr string) (host string, port int, ok bool) {
	m, _ := hostport.Parse(multiaddr)
	if !strings.HasPrefix(m.Kind, "ip") || net.ParseIP(m.Host) == nil {
		return "", 0, false
	}
	port, err := strconv.Atoi(m.Port)
	return m.Host, port, err == nil
}

// versionNumber converts a version such as v1.2.3 to a number in Bitcoin Core's format, such as 10203. It returns 0
// if the version is invalid.
func versionNumber(version string) int {
	number := 0
	release, _, _ := strings.Cut(strings.TrimPrefix(version, "v"), "-")
	parts := strings.Split(release, ".")
	if len(parts) != 3 {
		return 0
	}
	for _, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil || n < 0 || n > 99 {
			return 0
		}
		number = number*100 + n
	}
	return number
}

func disconnectNode(c *call) (any, error) {
	address, number := argOr(c, 0, ""), argOr(c, 1, int64(-1))
	if (address == "") == (c.args[1] == nil) {
		return nil, Errorf(InvalidParams, "Only one of address and nodeid should be provided.")
	}
	for _, p := range c.Network.Peers() {
		if int64(p.Number) == number || address != "" && (p.Address == address || p.ID == address) {
			return nil, c.Network.Disconnect(p.ID)
		}
	}
	if id := c.Network.PeerAt(c.ctx, address); id != "" {
		return nil, c.Network.Disconnect(id)
	}
	return nil, Errorf(NotConnected, "Node not found in connected nodes")
}

func setNetworkActive(c *call) (bool, error) {
	state := arg[bool](c, 0)
	return state, c.Network.SetActive(c.ctx, state)
}

// banTime is the default duration of a ban in seconds.
const banTime = 24 * 60 * 60

func setBan(c *call) (any, error) {
	whom := arg[string](c, 0)
	switch arg[string](c, 1) {
	case "remove":
		return nil, c.Network.Unban(whom)
	case "add":
	default:
		return nil, Errorf(Misc, "command must be add or remove\n\n%s", c.method.help())
	}
	now := time.Now()
	seconds, absolute := argOr(c, 2, int64(0)), argOr(c, 3, false)
	until := time.Unix(seconds, 0)
	switch {
	case seconds <= 0 && !absolute:
		until = now.Add(banTime * time.Second)
	case !absolute:
		until = time.Unix(now.Unix()+min(seconds, maxBanTime), 0)
	case until.Before(now):
		return nil, Errorf(InvalidParameter, "Error: Absolute timestamp is in the past")
	}
	return nil, c.Network.Ban(whom, until)
}

// maxBanTime is the maximum duration of a ban in seconds. It is a hundred years, which prevents an overflow when the
// end of the ban is calculated.
const maxBanTime = 100 * 365 * banTime

func listBanned(c *call) ([]Ban, error) {
	bans := list(c.Network.Bans())
	now := time.Now().Unix()
	for i := range bans {
		b := &bans[i]
		b.Address, b.Reason, b.Agent = Clean(b.Address), Clean(b.Reason), Clean(b.Agent)
		b.Duration, b.Remaining = b.Until-b.Created, b.Until-now
	}
	return bans, nil
}

func clearBanned(c *call) (any, error) {
	c.Network.ClearBans()
	return nil, nil
}
