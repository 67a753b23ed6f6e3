package rpcvalue

import (
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/converge/census"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

// HashOrNil returns a pointer to id, or nil if id is zero.
func HashOrNil(id chain.Hash) *chain.Hash {
	if id == (chain.Hash{}) {
		return nil
	}
	return &id
}

// Seconds converts a duration.
func Seconds(t chain.Time) rpc.Seconds { return rpc.Seconds(time.Duration(t) * time.Millisecond) }

// PeerName returns the text form of a member's id. Addresses and census.Others stand for themselves.
func PeerName(p node.Peer) string {
	if _, err := peer.IDFromBytes([]byte(p)); err != nil {
		return string(p)
	}
	return p2p.Name(p)
}

// ParsePeerName reverses PeerName.
func ParsePeerName(name string) node.Peer {
	if id, err := p2p.ParsePeer(name); err == nil {
		return id
	}
	return node.Peer(name)
}

// Opinion describes a member, without a depth.
func Opinion(now chain.Time, m *census.Member) rpc.Opinion {
	o := rpc.Opinion{
		Peer: PeerName(m.Peer), Agent: m.Agent, Connected: m.Connected, Counted: m.Counted, Distant: m.Distant,
		Height: m.Height, Expires: Seconds(m.Expires), Hashrate: m.Rate, Pace: m.Pace, MinPace: m.MinPace,
		Age: Seconds(m.Age(now)), Why: string(m.Reason), Banned: m.Banned,
	}
	if m.Tip != (chain.Hash{}) {
		o.Tip = new(m.Tip)
	}
	return o
}
