package daemon

import (
	"cmp"
	"context"
	"errors"

	"cairn/converge/census"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

func (b networkBackend) AddNode(address string) error {
	err := b.d.net.AddPersistent(address)
	if errors.Is(err, p2p.ErrPersistent) {
		err = rpc.Errorf(rpc.AlreadyAdded, "Error: Node already added")
	}
	return err
}

// ForgetNode also dismisses the peer if it has vanished.
func (b networkBackend) ForgetNode(address string) error {
	k, named := b.d.census, map[node.Peer]bool{}
	err := k.Look(func(v eventloop.View) {
		for _, m := range k.In(v).Members(v.Now()) {
			named[m.Peer] = m.Addrs != nil
		}
	})
	if err != nil {
		return err
	}
	err = b.d.net.RemovePersistent(address)
	_, stopped := k.Dismiss(func(m *census.Member) bool {
		isForgotten := named[m.Peer] && m.Addrs == nil
		return isForgotten && m.Missing() && !m.Reason.IsNoted() // a stopped node's chain on this computer can still win
	})
	if errors.Is(err, p2p.ErrGone) {
		err = rpc.Errorf(rpc.NotAdded, "Error: Node could not be removed. It has not been added previously.")
	}
	return cmp.Or(err, stopped)
}

func (b networkBackend) AddedNodes() (list []rpc.AddedNode) {
	here := map[node.Peer]p2p.PeerInfo{}
	for _, p := range b.d.net.Peers() {
		here[p.Peer] = p
	}
	for _, w := range b.d.net.PersistentPeers() {
		a := rpc.AddedNode{Address: w.Addr, Connected: w.Connected, Reason: cmp.Or(w.Why, w.Unreached), Until: unix(w.CooldownEnd)}
		a.ID = p2p.Name(w.Peer)
		if w.Trouble != nil {
			a.Reason = w.Trouble.Error()
		}
		if w.Failed && a.Reason == "" {
			a.Reason = "the connection was closed: it may be full (its user can raise --max-peers), " +
				"its network may be switched off, or one node has banned the other"
		}
		if w.Connected {
			a.AwaitsRules = b.d.net.AwaitsRules(w.Peer) // first, because the rules may arrive between the two calls
			a.OtherRules = b.d.net.OtherRules(w.Peer)
		}
		if p, ok := here[w.Peer]; ok && w.Connected {
			a.Addresses = []rpc.AddedAddress{{Address: p.Addr, Direction: map[bool]string{true: "inbound", false: "outbound"}[p.Inbound]}}
		}
		list = append(list, a)
	}
	return list
}

func (b networkBackend) KnownNodes() (list []rpc.KnownNode) {
	for _, k := range b.d.net.Known() {
		list = append(list, rpc.KnownNode{Multiaddr: k.Addr, Time: unix(k.Seen)})
	}
	return list
}

func (b networkBackend) PeerAt(ctx context.Context, address string) string {
	return p2p.Name(b.d.net.PeerAt(ctx, address))
}
