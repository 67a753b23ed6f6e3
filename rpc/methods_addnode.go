package rpc

import (
	"slices"
	"strings"
)

func addNodeMethods() []method {
	return []method{
		blocking(define("addnode", "Adds or removes a peer that the node stays connected to, or tries to connect once.", addNode,
			param{name: "node", kind: text, doc: "multiaddr, such as /ip4/192.0.2.1/tcp/9421/p2p/12D3…", example: "/ip4/127.0.0.1/tcp/29421"},
			param{
				name: "command", kind: text,
				doc: "add (the node dials the peer until it answers, and again after each disconnection), remove or onetry", example: "add",
			},
			param{name: "v2transport", kind: boolean, optional: true, doc: "ignored: all connections are encrypted"})),
		define("getaddednodeinfo", "Returns the peers that were added with addnode or --peer, and whether they are connected.", getAddedNodeInfo,
			param{name: "node", kind: nodeOrDNS, optional: true, doc: "returns only this peer; default: all. " +
				"Older clients send a boolean first: false returns only the addresses", example: "/ip4/127.0.0.1/tcp/29421"},
			param{name: "older", kind: text, optional: true, doc: "the peer, if a boolean comes first"}),
		define("getnodeaddresses", "Returns remembered addresses of peers, the most recently used first.", getNodeAddresses,
			param{name: "count", kind: number, optional: true, doc: "maximum number; 0 is no limit; default 1", example: "8"},
			param{name: "network", kind: text, optional: true, doc: "only addresses of this network: ipv4, ipv6 or dns"}),
	}
}

func addNode(c *call) (any, error) {
	address := arg[string](c, 0)
	switch arg[string](c, 1) {
	case "add":
		return nil, c.Network.AddNode(address)
	case "onetry":
		return nil, c.Network.Connect(c.ctx, address)
	case "remove":
		return nil, c.Network.ForgetNode(address)
	}
	return nil, Errorf(Misc, "command must be add, remove or onetry\n\n%s", c.method.help())
}

func getAddedNodeInfo(c *call) (any, error) {
	name, _ := c.args[0].(string)
	full, older := c.args[0].(bool)
	if older {
		name = argOr(c, 1, "")
	}
	added := list(c.Network.AddedNodes())
	if name != "" {
		if added = slices.DeleteFunc(added, func(a AddedNode) bool { return a.Address != name }); len(added) == 0 {
			return nil, Errorf(NotAdded, "Error: Node has not been added.")
		}
	}
	names := make([]string, len(added))
	for i := range added {
		a := &added[i]
		a.Address, a.Reason, a.Addresses = Clean(a.Address), Clean(a.Reason), list(a.Addresses)
		names[i] = a.Address
	}
	if older && !full {
		return names, nil
	}
	return added, nil
}

func getNodeAddresses(c *call) ([]KnownNode, error) {
	count, network := argOr(c, 0, int64(1)), argOr(c, 1, "")
	switch {
	case count < 0:
		return nil, Errorf(InvalidParameter, "Address count out of range")
	case network != "" && !slices.Contains([]string{"ipv4", "ipv6", "dns"}, network):
		return nil, Errorf(InvalidParameter, "Network not recognized: %s", Clean(network))
	}
	known := []KnownNode{}
	for _, k := range c.Network.KnownNodes() {
		k.setAddressFields()
		if network == "" || k.Network == network {
			known = append(known, k)
		}
	}
	if count > 0 {
		known = known[:min(count, int64(len(known)))]
	}
	return known, nil
}

// setAddressFields sets the fields Network, Address and Port from Multiaddr. It also escapes Multiaddr, because other
// nodes may have sent that text.
func (k *KnownNode) setAddressFields() {
	k.Multiaddr = Clean(k.Multiaddr)
	k.Network = "dns"
	if host, port, ok := hostPort(k.Multiaddr); ok {
		k.Address, k.Port, k.Network = host, port, "ipv4"
		if strings.Contains(host, ":") {
			k.Network = "ipv6"
		}
	}
}
