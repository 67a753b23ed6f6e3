package daemon

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/converge/census"
	"cairn/converge/stall"
	"cairn/daemon/internal/rpcvalue"
	"cairn/internal/nodename"
	"cairn/p2p"
	"cairn/rpc"
)

// maxFormer is the maximum number of former peers in a node's conditions.
const maxFormer = 8

// absentees are the nodes whose absence may explain a stall.
type absentees struct {
	at        chain.Time
	missing   []census.Member
	former    []census.Member // the peers that have left most recently
	connected bool            // whether the node has any peer

	strangers map[string]bool // the result of census.Strangers
}

func absenteesOf(now chain.Time, all *census.Machine) absentees {
	a := absentees{at: now, strangers: all.Strangers()}
	for _, m := range all.Members(now) {
		a.connected = a.connected || m.Connected
		if m.Missing() {
			a.missing = append(a.missing, m)
		}
	}
	a.former = slices.DeleteFunc(all.Former(now), func(m census.Member) bool { return m.Counted || m.Connected })
	slices.SortStableFunc(a.former, func(a, b census.Member) int { return cmp.Compare(b.Heard, a.Heard) })
	a.former = a.former[:min(len(a.former), maxFormer)]
	return a
}

// addTo adds the former peers, the user's bans and the neighbours. It may wait for the network and the disk, so it must
// not run in the event loop. neighbours may be nil.
func (a absentees) addTo(c *stall.Conditions, net *p2p.Network, neighbours func(probe bool) []rpc.Neighbour) {
	agents := map[string]string{}
	for _, m := range slices.Concat(a.missing, a.former) {
		id := rpcvalue.PeerName(m.Peer)
		agents[id] = rpc.Clean(m.Agent)
		t := c.Trouble[id]
		t.UserBans = stall.NewUserBans(net.UserBansOn(m.Peer, m.Addrs))
		t.Relayed = m.Relayed && a.connected // without a peer, the last claim may be recent, but no further one can arrive
		t.Invalid = cmp.Or(t.Invalid, describeInvalid(m.Invalid))
		if m.Reason.IsNoted() {
			t.Fork = &stall.Fork{Undone: c.Height - min(m.Fork.SharedHeight, c.Height), Exact: m.Fork.Exact, Rejected: m.Fork.Rejected}
		}
		if t.Ban != "" || t.Relayed || t.Fork != nil || t.Invalid != nil {
			c.Trouble[id] = t
		}
	}
	names := nodename.Unique(agents)
	for _, m := range a.former {
		id := rpcvalue.PeerName(m.Peer)
		c.Former = append(c.Former, stall.FormerPeer{ID: id, Name: names[id], Age: (a.at - m.Heard).Seconds(), Rate: m.Rate})
	}
	if neighbours == nil {
		return
	}
	c.Neighbours = slices.Clone(neighbours(len(a.missing) > 0))
	c.Neighbours = slices.DeleteFunc(c.Neighbours, func(n rpc.Neighbour) bool { return a.strangers[n.Folder] })
	if a.connected && len(a.missing) == 0 { // only a stopped miner can then explain a stall
		c.Neighbours = slices.DeleteFunc(c.Neighbours, func(n rpc.Neighbour) bool { return n.Running || !n.Mines })
	}
}
