package daemon

import (
	"sync"
	"time"

	"cairn/chain"
	"cairn/converge/census"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/offerkeeper"
	"cairn/internal/nodename"
	"cairn/node"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

func (d *Daemon) openOffers(self node.Peer) {
	d.offers = offerkeeper.New(d.life, offerkeeper.Config{
		Params: d.p, Self: self, Agent: d.cfg.Network.Agent, Own: d.cfg.Offer,
		Now: d.now, Members: d.members, Network: d.Network, Spawn: d.spawn,
	})
}

// members returns the members of the census, as it was last updated.
func (d *Daemon) members() ([]census.Member, error) {
	return eventloop.Read(d.loop, func(v eventloop.View) []census.Member { return d.census.In(v).Members(v.Now()) })
}

// sendOffersTo sends the offers to a peer that has just connected.
func (d *Daemon) sendOffersTo(p node.Peer) {
	d.offers.Joined(p)
	d.spawn(func() {
		if d.waitForNetwork() {
			d.offers.Tick()
		}
	})
}

// Offers implements p2p.Handler.
func (d *Daemon) Offers(from node.Peer, raw []byte) node.Disposition {
	switch {
	case !d.waitForNetwork():
		return node.Ignore
	case d.p.Prefix == chain.Main().Prefix: // a name that anybody can take must not attract coins of value
		return node.Accept
	}
	return d.offers.Receive(from, raw)
}

// markOwnReward marks a template with the address that the node offers, if the reward goes to the node's wallet. It
// returns any other template unchanged.
func (d *Daemon) markOwnReward(template *chain.Block) *chain.Block {
	rewards := template.Coinbase.Outputs
	if d.cfg.Offer == nil || d.cfg.Payee == nil || len(rewards) != 1 {
		return template
	}
	if payee, err := d.cfg.Payee(); err != nil || !payee.IsOwn || rewards[0].To != payee.Address {
		return template
	}
	offered, ok := d.cfg.Offer()
	if !ok {
		return template
	}
	return classmate.WithMark(template, offered)
}

// Classmates implements rpc.Class.
func (b networkBackend) Classmates() []rpc.Classmate {
	var members []census.Member
	b.report(b.d.census.Look(func(v eventloop.View) { members = b.d.census.In(v).Members(v.Now()) }))
	class := b.d.offers.Class(members)
	class.SetPayees(b.d.payeeLabels().contains)
	return class
}

// wordList contains names of the user's labels.
type wordList map[string]bool

func (l wordList) contains(word string) bool {
	for name := range l {
		if nodename.Same(name, word) {
			return true
		}
	}
	return false
}

// payeeLabels returns those of the user's labels that are spelled like a classmate.
func (d *Daemon) payeeLabels() wordList {
	list := wordList{}
	if d.cfg.AllLabels == nil {
		return list
	}
	for _, label := range d.cfg.AllLabels() {
		if _, ok := classmate.CutPrefix(label.Name); ok {
			list[label.Name] = true
		}
	}
	return list
}

// classAddresses contains the results of PeerNames, OfferNames and OfferedAddresses.
type classAddresses struct {
	peerNames, offerNames map[string]string
	offered               map[chain.Address]bool
}

// peerNameCache keeps the class's addresses for a second, because screens ask for them with every transaction.
type peerNameCache struct {
	mu    sync.Mutex // guards the fields below
	class classAddresses
	at    time.Time
}

// PeerNames implements rpc.Class.
func (b networkBackend) PeerNames() map[string]string { return b.classAddresses().peerNames }

// OfferNames implements rpc.Class.
func (b networkBackend) OfferNames() map[string]string { return b.classAddresses().offerNames }

// OfferedAddresses implements rpc.Class.
func (b networkBackend) OfferedAddresses() map[chain.Address]bool { return b.classAddresses().offered }

func (b networkBackend) classAddresses() classAddresses {
	if !b.d.offers.HasOffers() {
		return classAddresses{}
	}
	c := &b.d.peerNames
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.at) >= time.Second {
		class := classmate.Class(b.Classmates())
		names := class.NamesByAddress(b.d.offers.Departed(class), b.d.payeeLabels().contains)
		c.class, c.at = classAddresses{class.PayeesByAddress(), names, b.d.offers.Addresses()}, time.Now()
	}
	return c.class
}
