package nodecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/datadir"
	"cairn/p2p"
	"cairn/rpc"
)

// goneNode recognises the references to a deleted node. It omits those that also fit a remaining node, such as a copy.
type goneNode struct {
	node      localnode.Node
	remaining localnode.Nodes // on its network
	wallet    string          // path of its wallet; "" if that was kept
}

// tellOthers makes the user's other nodes forget the deleted one.
func (r *removedNode) tellOthers(env *cmdutil.Env) {
	if r.node.Params == nil {
		return
	}
	gone := goneNode{r.node, localnode.List().On(r.node.Params), valuetext.Unless(!r.deletesWallet, r.Wallet)}
	r.Forgotten = map[string]localnode.Flags{}
	for _, other := range gone.remaining {
		warn := func(format string, arg any) {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%v "+format, other, arg))
		}
		last := other.Last
		dropped := gone.dropFrom(&last, other.Wallet)
		if dropped["peer"] != nil && localnode.IsDevLike(other.Params) && !last.Role.HasPeerSetting() {
			// The user's other nodes would otherwise connect to this one, and its chain could replace theirs.
			last.Flags["discover"], last.Role.Discover = []string{localnode.DiscoverNone}, []string{localnode.DiscoverNone}
			warn("has no --peer left, and gets --discover none: `%s --without discover` connects it to your other nodes",
				cmdutil.NodeCommand("restart", other))
		}
		if slices.ContainsFunc(last.Role.Peers, gone.isPeer) {
			warn("still has %v as a peer: remove it from the config file", r.node)
		}
		var err error
		if len(dropped) > 0 {
			r.Forgotten[other.Label()], err = dropped, last.Write(other.Dir)
		}
		if other.IsRunning() {
			err = errors.Join(err, gone.stopDials(env, other))
		} else {
			err = errors.Join(err, gone.dropFromAddressBook(other))
		}
		if err != nil {
			warn("may still look for it: %v", err)
		}
	}
}

func (g goneNode) hasName(word string) bool {
	return g.node.HasName(word) && !slices.ContainsFunc(g.remaining, func(n localnode.Node) bool { return n.HasName(word) })
}

// isPeer reports whether a name or an address leads to the node.
func (g goneNode) isPeer(peer string) bool {
	last := g.node.Last
	if _, id, hasID := strings.Cut(peer, "/p2p/"); hasID {
		return id == last.PeerID && !slices.ContainsFunc(g.remaining, func(n localnode.Node) bool { return n.Last.PeerID == id })
	}
	at, err := netip.ParseAddrPort(last.PeerAddr)
	if err == nil && isLocalPort(peer, int(at.Port())) {
		return !slices.ContainsFunc(g.remaining, func(n localnode.Node) bool { return n.Last.PeerAddr == last.PeerAddr })
	}
	return g.hasName(peer)
}

func (g goneNode) isLabel(label string) bool {
	_, path, _ := strings.Cut(label, "=")
	return g.wallet != "" && path == g.wallet
}

// dropFrom removes the node from the record of another one, which has the given wallet. It returns the flags that
// referred to the node. A miner without a wallet keeps its --mine-to, because it would otherwise pay a public address.
func (g goneNode) dropFrom(last *localnode.Start, wallet string) localnode.Flags {
	isPayee := func(word string) bool { return g.hasName(word) && (target.Exists(wallet) || !last.Role.Mines) }
	dropped := localnode.Flags{}
	last.Labels = slices.DeleteFunc(last.Labels, g.isLabel)
	for flag, matches := range map[string]func(string) bool{"peer": g.isPeer, "label": g.isLabel, "mine-to": isPayee} {
		if values := dropValues(last.Flags, flag, matches); len(values) > 0 {
			dropped[flag] = values
		}
	}
	last.Role.Peers = slices.DeleteFunc(last.Role.Peers, func(peer string) bool { return slices.Contains(dropped["peer"], peer) })
	return dropped
}

// stopDials makes a running node remove the addresses of the deleted one.
func (g goneNode) stopDials(env *cmdutil.Env, other localnode.Node) error {
	client, _, err := target.DialNode(other)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(env.Context(), nodeclient.NodeTimeout)
	defer cancel()
	added, err := nodeclient.Call[[]rpc.AddedNode](ctx, client, "getaddednodeinfo")
	for _, a := range added {
		if g.isPeer(a.Address) || g.isPeer("/p2p/"+a.ID) && a.ID != "" {
			err = errors.Join(err, client.Call(ctx, "addnode", nil, a.Address, "remove"))
		}
	}
	known, failed := nodeclient.Call[[]rpc.KnownNode](ctx, client, "getnodeaddresses", 0)
	for _, k := range known {
		if g.isPeer(k.Multiaddr) { // a node deletes an address from its book when it is removed as an added peer
			err = errors.Join(err, client.Call(ctx, "addnode", nil, k.Multiaddr, "add"), client.Call(ctx, "addnode", nil, k.Multiaddr, "remove"))
		}
	}
	return errors.Join(err, failed)
}

// dropFromAddressBook removes the deleted node from the addresses that a stopped one would dial.
func (g goneNode) dropFromAddressBook(other localnode.Node) error {
	book := p2p.FileStorage(filepath.Join(other.Dir, datadir.Peers))
	raw, err := book.Load()
	var entries []map[string]any
	if err != nil || json.Unmarshal(raw, &entries) != nil { // the node ignores a missing or damaged book
		return err
	}
	before := len(entries)
	entries = slices.DeleteFunc(entries, func(e map[string]any) bool { return g.isPeer(fmt.Sprint(e["addr"])) })
	if len(entries) == before {
		return nil
	}
	if raw, err = json.MarshalIndent(entries, "", "  "); err != nil {
		return err
	}
	return book.Save(raw)
}
