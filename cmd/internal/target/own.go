package target

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/internal/hostport"
	"cairn/lab/labdir"
	"cairn/rpc"
)

// AnsweringNode returns the node that answers the command. That is the node of the data directory, unless the user has
// chosen an address. isOwn is false if none of the user's nodes serves there: the address then leads to a server, a
// container or a tunnel.
func (t Target) AnsweringNode() (n localnode.Node, isOwn bool) {
	return t.addressedNode(func(n localnode.Node) bool {
		_, err := AnnouncedAddress(n.Dir)
		return err == nil
	})
}

// SilentNode is like AnsweringNode for a command that gets no answer. A stopped node counts with its last address. The
// address of a lab that has ended is the user's own too, but none of its nodes can start, so n is the selected node.
func (t Target) SilentNode() (n localnode.Node, isOwn bool) {
	n, isOwn = t.addressedNode(func(localnode.Node) bool { return true })
	if isOwn || !t.isAddressOfLastLab() {
		return n, isOwn
	}
	selected, _ := t.Node() // Dial reports the error
	return selected, true
}

// isAddressOfLastLab reports whether --rpc was the address of a node of the lab in LabDir, or of the lab whose folder
// contains --cookie or the data directory.
func (t Target) isAddressOfLastLab() bool {
	var dirs []string
	if dir, err := t.LabDir(); err == nil {
		dirs = append(dirs, dir)
	}
	if t.Cookie.Value != "" {
		dirs = append(dirs, filepath.Join(t.Cookie.Value, "..", ".."))
	}
	if t.DataDir.Value != "" {
		dirs = append(dirs, filepath.Join(t.DataDir.Value, ".."))
	}
	given, _ := HostPort(t.RPC.Flag, t.RPC.Value) // Dial reports the error
	for _, dir := range dirs {
		var plan struct{ Nodes []struct{ RPC string } }
		_ = labdir.Read(filepath.Join(dir, labdir.PlanFile), &plan) // most folders have had no lab
		for _, n := range plan.Nodes {
			if leadsTo(ConnectableAddress(given), n.RPC) {
				return true
			}
		}
	}
	return false
}

func (t Target) addressedNode(isCandidate func(localnode.Node) bool) (n localnode.Node, isOwn bool) {
	selected, _ := t.Node() // Dial reports the error
	if !t.choosesAddress() {
		return selected, true
	}
	for _, n := range slices.Concat(localnode.Nodes{selected}, t.Nodes(), t.labOfCookie()) {
		if isCandidate(n) && servesAt(n, t.RPC) {
			return n, true
		}
	}
	if t.RPC.From == FromFile && isCandidate(selected) && hadAddressFromFile(selected) {
		return selected, true
	}
	return localnode.Node{}, false
}

// hadAddressFromFile reports whether a node has run, and recorded no address. See localnode.Start.LastRPC.
func hadAddressFromFile(n localnode.Node) bool { return !n.IsNew() && lastAddress(n) == "" }

// choosesAddress reports whether the command calls an address that the user has set.
func (t Target) choosesAddress() bool {
	given, _ := HostPort(t.RPC.Flag, t.RPC.Value) // Dial reports the errors
	switch {
	case !t.IsClient, t.RPC.Value == "", t.RPC.From == FromNode:
		return false
	case strings.HasSuffix(given, ":0"): // it only lets a starting node take any port
		return false
	case t.namesAddress():
		return true
	}
	n, _ := t.Node()
	_, err := AnnouncedAddress(n.Dir)
	if errors.Is(err, rpc.ErrNoNode) { // the folder may be a copy, whose config file leads to the original
		return n.Last.RPCAddr != "" && !servesAt(n, t.RPC)
	}
	return errors.Is(err, fs.ErrNotExist)
}

// labOfCookie returns the nodes of the running lab whose folder contains --cookie. No list has the labs with a --dir.
func (t Target) labOfCookie() localnode.Nodes {
	if t.Cookie.Value == "" {
		return nil
	}
	l, err := openLab(filepath.Join(t.Cookie.Value, "..", ".."))
	if err != nil {
		return nil
	}
	return l.Nodes
}

// servesAt reports whether --rpc is a node's address: the one that it has announced, or for a stopped node, its last.
func servesAt(n localnode.Node, address Setting) bool {
	given, err := HostPort(address.Flag, address.Value)
	if err != nil {
		return false
	}
	own := lastAddress(n)
	// The record may be outdated, but only it shows whether the node listens on all interfaces.
	if announced, err := AnnouncedAddress(n.Dir); err == nil && !leadsTo(announced, own) {
		own = announced
	}
	return leadsTo(ConnectableAddress(given), own)
}

// lastAddress returns the address on which a node's RPC server listened after its last start, or "".
func lastAddress(n localnode.Node) string {
	address, _ := HostPort("rpc", n.Last.LastRPC()) // the node has accepted it
	return address
}

// leadsTo reports whether a call to an address reaches a server of this computer that listens on another.
func leadsTo(called, listening string) bool {
	host, port, _ := net.SplitHostPort(called)
	ownHost, ownPort, _ := net.SplitHostPort(listening)
	ownIP, _ := netip.ParseAddr(cmp.Or(ownHost, "::"))
	switch {
	case port != ownPort:
		return false
	case host == ownHost:
		return true
	case hostport.IsLocalhost(listening):
		return hostport.IsLocalhost(called)
	case ownIP.IsUnspecified():
		return slices.ContainsFunc(resolve(host), isOfThisComputer)
	}
	return slices.Contains(resolve(host), ownIP)
}

// resolve returns the IP addresses of a host, or none if that takes too long for a piece of advice.
func resolve(host string) []netip.Addr {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	for i := range ips {
		ips[i] = ips[i].Unmap()
	}
	return ips
}

func isOfThisComputer(ip netip.Addr) bool {
	interfaces, _ := net.InterfaceAddrs() // without them, only loopback is known
	return ip.IsLoopback() || slices.ContainsFunc(interfaces, func(a net.Addr) bool {
		prefix, err := netip.ParsePrefix(a.String())
		return err == nil && prefix.Addr() == ip
	})
}
