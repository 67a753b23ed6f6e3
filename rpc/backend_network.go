package rpc

import (
	"context"
	"time"

	"cairn/chain"
)

// Network gives access to the node's connections, bans and classmates.
type Network interface {
	Connections
	BanList
	Class
	Fallible[Network]
}

// Connections controls the node's connections, and lists the addresses that it knows.
type Connections interface {
	Peers() []Peer
	Local() Local
	Connect(ctx context.Context, address string) error // dials a multiaddr once; if that fails, it does not try again
	PeerAt(ctx context.Context, address string) string // returns the id of the connected peer at an address that Connect accepts, or ""
	Disconnect(peer string) error                      // disconnects the peer with this id
	SetActive(context.Context, bool) error             // false closes all connections and prevents new ones; true allows connections again
	// Dismiss stops counting a missing peer towards agreement until it returns. The argument is its id or address, or
	// empty for all missing peers. Dismiss returns their names, as in Opinion.Peer.
	Dismiss(peer string) []string

	// dials a peer, and redials it whenever the connection is lost; the error code is AlreadyAdded if the address was
	// already added
	AddNode(address string) error
	// stops redialling a peer, but does not close its connection; the error code is NotAdded if the address was not added
	ForgetNode(address string) error
	AddedNodes() []AddedNode // returns the addresses added with AddNode or --peer, in order
	KnownNodes() []KnownNode // returns the addresses in the address book, newest first
}

// BanList controls the bans. The subject of a ban is a peer id, an IP address or a subnet. The error code of Ban is
// InvalidSubnet if the subject cannot be parsed, and AlreadyAdded if it is already banned. The error code of Unban is
// InvalidSubnet if the subject cannot be parsed or is not banned.
type BanList interface {
	Bans() []Ban
	Ban(subject string, until time.Time) error
	Unban(subject string) error
	ClearBans()
}

// Class lists the addresses that nodes offer. Its methods escape the strings that come from peers. The caller must not
// change the maps.
type Class interface {
	Classmates() []Classmate       // returns this node, followed by the others that it hears or misses
	PeerNames() map[string]string  // returns the field Payee of other nodes, by the address that only they offer
	OfferNames() map[string]string // is like PeerNames, but includes the nodes that have left
	// returns the addresses that nodes offer, including this one and those that have left
	OfferedAddresses() map[chain.Address]bool
}
