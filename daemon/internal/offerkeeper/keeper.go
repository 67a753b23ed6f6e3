package offerkeeper

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/converge/census"
	"cairn/daemon/internal/offer"
	"cairn/internal/nodename"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

const offerTag = "cairn/offer" // the purpose for which a node signs

// Config configures a Keeper.
type Config struct {
	Params *chain.Params
	Self   node.Peer
	Agent  string
	Own    func() (chain.Address, bool) // returns the address that this node offers; may be nil

	Now     func() chain.Time
	Members func() ([]census.Member, error)
	Network func() *p2p.Network // is called only by Tick and Receive
	Spawn   func(func())        // starts a goroutine, unless the node is stopping
}

// A Keeper keeps the offers that a node knows. It is safe for concurrent use.
type Keeper struct {
	cfg  Config
	life context.Context

	mu    sync.Mutex
	table *offer.Table // guarded by mu
}

// New returns the keeper of a node that runs until life ends.
func New(life context.Context, cfg Config) *Keeper {
	return &Keeper{cfg: cfg, life: life, table: offer.NewTable(cfg.Self)}
}

func (k *Keeper) with(f func(*offer.Table)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	f(k.table)
}

// Joined records that a peer has connected. The next Tick sends it the offers.
func (k *Keeper) Joined(p node.Peer) { k.with(func(t *offer.Table) { t.Joined(p) }) }

// Left records that the connection to a peer has ended.
func (k *Keeper) Left(p node.Peer) { k.with(func(t *offer.Table) { t.Left(p) }) }

// HasOffers reports whether any offer is known.
func (k *Keeper) HasOffers() (known bool) {
	k.with(func(t *offer.Table) { known = !t.IsEmpty() })
	return known
}

func (k *Keeper) offers() (list []offer.Offer) {
	k.with(func(t *offer.Table) { list = t.Offers() })
	return list
}

// Addresses returns the addresses of all known offers.
func (k *Keeper) Addresses() map[chain.Address]bool {
	addresses := map[chain.Address]bool{}
	for _, o := range k.offers() {
		addresses[o.Address] = true
	}
	return addresses
}

// Tick renews this node's offer if it has changed, and starts to send each peer the offers that it lacks.
func (k *Keeper) Tick() {
	k.restate()
	if !k.HasOffers() {
		return
	}
	members, err := k.cfg.Members()
	if err != nil {
		return // the node is stopping
	}
	now := k.cfg.Now()
	var heard []node.Peer
	for _, m := range members {
		if isHeard(now, &m) {
			heard = append(heard, m.Peer)
		}
	}
	var due []offer.Message
	k.with(func(t *offer.Table) { due = t.Due(now, heard) })
	for _, m := range due {
		k.cfg.Spawn(func() { k.send(m) })
	}
}

// isHeard reports whether a node's claims are arriving, directly or through peers.
func isHeard(now chain.Time, m *census.Member) bool {
	switch {
	case !m.IsFresh(now):
		return false
	case m.Connected:
		return true
	}
	return m.State == census.Active && !m.Off && !m.Hidden
}

// ownAddress returns the address that this node offers, or zero.
func (k *Keeper) ownAddress() chain.Address {
	if k.cfg.Own == nil {
		return chain.Address{}
	}
	if a, ok := k.cfg.Own(); ok {
		return a
	}
	return chain.Address{}
}

func (k *Keeper) restate() {
	address, now := k.ownAddress(), k.cfg.Now()
	k.with(func(t *offer.Table) {
		o, due := t.Restate(now, k.cfg.Agent, address)
		if !due {
			return
		}
		var err error
		if o.Sig, err = k.cfg.Network().Sign(offerTag, o.Signed()); err == nil { // otherwise, it stays due
			t.Add(now, k.cfg.Self, o)
		}
	})
}

func (k *Keeper) send(m offer.Message) {
	err := k.cfg.Network().SendOffers(k.life, m.To, offer.Encode(m.Offers))
	k.with(func(t *offer.Table) {
		switch {
		case err == nil:
			t.Sent(m)
		case errors.Is(err, p2p.ErrNotSupported):
			t.Refused(m)
		default:
			t.Failed(k.cfg.Now(), m)
		}
	})
}

// Receive processes a peer's message. Every node verifies an offer before it relays it, so an invalid one is the
// sender's fault, and nothing of its message is believed.
func (k *Keeper) Receive(from node.Peer, raw []byte) node.Disposition {
	list, err := offer.Decode(raw)
	if err != nil {
		return node.Reject
	}
	k.with(func(t *offer.Table) { list = t.News(from, list) })
	if !k.cfg.Network().Charge(from, 1+2*len(list)) { // a key costs at most as much as a signature
		return node.Ignore
	}
	for _, o := range list {
		if !k.isValid(&o) {
			return node.Reject
		}
	}
	k.with(func(t *offer.Table) {
		for _, o := range list {
			t.Add(k.cfg.Now(), from, o)
		}
	})
	return node.Accept
}

func (k *Keeper) isValid(o *offer.Offer) bool {
	if !o.IsWithdrawal() && !schnorr.IsPublicKey(o.Address) { // wallets refuse the whole payment if it pays such an address
		return false
	}
	return k.cfg.Network().Verify(o.Author, offerTag, o.Signed(), o.Sig)
}

// Class returns this node, followed by those members that have claimed a tip. It does not set the field Payee.
func (k *Keeper) Class(members []census.Member) classmate.Class {
	self := k.describe(k.cfg.Self, k.cfg.Agent, offer.Offer{Agent: k.cfg.Agent, Address: k.ownAddress()})
	self.Heard, self.Self = true, true
	class, now := classmate.Class{self}, k.cfg.Now()
	k.with(func(t *offer.Table) {
		for _, m := range members {
			if m.Heard == 0 {
				continue
			}
			o := t.Of(m.Peer)
			n := k.describe(m.Peer, cmp.Or(m.Agent, o.Agent), o)
			// A recent claim may be from before a restart, which loses the offers. Peers relay only those of nodes they hear.
			n.Heard = isHeard(now, &m) && (m.Connected || m.Relayed || n.Address != "")
			class = append(class, n)
		}
	})
	return class
}

// Departed returns the authors of offers that are not in the class. It does not set the field Payee.
func (k *Keeper) Departed(class classmate.Class) (departed classmate.Class) {
	for _, o := range k.offers() {
		author := k.describe(o.Author, o.Agent, o)
		if !slices.ContainsFunc(class, func(n classmate.Classmate) bool { return n.ID == author.ID }) {
			departed = append(departed, author)
		}
	}
	return departed
}

func (k *Keeper) describe(p node.Peer, agent string, o offer.Offer) classmate.Classmate {
	n := classmate.Classmate{ID: p2p.Name(p), Agent: rpc.Clean(agent), Name: rpc.Clean(nodename.Full(agent))}
	if !o.IsWithdrawal() && o.Agent == agent { // a program without offers cannot withdraw one of the same key
		n.Address = k.cfg.Params.FormatAddress(o.Address)
	}
	return n
}
