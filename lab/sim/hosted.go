package sim

import (
	"cmp"
	"time"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// Hosted is a run with real proof of work in which some nodes are guests, which run outside the simulator. A guest has
// its node's links and share of the hash rate, but does not speak the sync protocol: the caller carries its messages
// with Send. Methods identify a node by its index in the scenario.
type Hosted struct {
	p      *play
	hashes int64  // hashes that all nodes together compute per second; 0 while they do not mine
	sent   uint64 // number of calls of Send
}

// NewHosted creates a run whose genesis block has the given target, which must be easy. isGuest selects the guests by
// their names.
func NewHosted(s *scenario.Scenario, seed uint64, bits chain.Bits, isGuest func(name string) bool) (*Hosted, error) {
	var invalid error
	p, err := newPlay(s, seed, func(cfg *Config) {
		cfg.fill = findNonce
		invalid = demandWork(cfg.Params, bits)
		for i := range cfg.Nodes {
			cfg.Nodes[i].Absent = isGuest(cfg.Nodes[i].Name)
		}
	})
	if err := cmp.Or(err, invalid); err != nil {
		return nil, err
	}
	p.quiet = true
	return &Hosted{p: p}, nil
}

func findNonce(b *chain.Block) error {
	for target, valid := b.Header.Bits.Target(); valid && !target.Met(b.ID()); {
		b.Header.Nonce++
	}
	return nil
}

// Params returns the rules of the network.
func (h *Hosted) Params() *chain.Params { return h.p.params }

// Key returns the private key of a node's wallet.
func (h *Hosted) Key(node int) (schnorr.PrivateKey, error) { return keyOf(h.p.seed, node) }

// Now returns the time of the run, in milliseconds since 1970.
func (h *Hosted) Now() chain.Time { return h.p.n.now }

// Neighbours returns the names of the nodes that a node is linked to.
func (h *Hosted) Neighbours(node int) (names []string) {
	for _, i := range h.p.n.hosts[node].near {
		names = append(names, h.p.s.Nodes[i].Name)
	}
	return names
}

// Every calls do repeatedly while the run lasts.
func (h *Hosted) Every(d time.Duration, do func()) {
	h.p.n.scheduleAfter(chain.Time(d.Milliseconds()), func() {
		do()
		h.Every(d, do)
	})
}

// Mine calls find whenever it is a guest's turn to find a block. How often that happens depends on the guest's share of
// the hash rate, and on the difficulty at the tip that the guest follows.
func (h *Hosted) Mine(guest int, tip func() chain.State, find func()) {
	const attempts = 20 // per second
	n := h.p.n
	var power int64
	for _, host := range n.hosts {
		power += host.Power
	}
	h.Every(time.Second/attempts, func() {
		work := workOf(chain.NextBits(h.p.params, tip()))
		if n.mining.Int64N(work*power*attempts) < h.hashes*n.hosts[guest].Power {
			find()
		}
	})
}

// Send calls arrive after the delay of the link between two nodes, unless the link is cut or loses the message.
func (h *Hosted) Send(from, to int, arrive func()) {
	n := h.p.n
	w := n.linkBetween(int32(from), int32(to)).directionFrom(int32(from))
	h.sent++
	w.alive = !w.cut // links to guests carry no connections, so they are alive only during this call
	if at, arrives := n.arrivalTime(w, int32(from), 0, relayed, h.sent); arrives {
		n.scheduleAfter(at-n.now, arrive)
	}
	w.alive = false
}

// Run plays the scenario. During its last part, which lasts for the duration calm, no node mines. Run stops as soon
// as ended() returns an error.
func (h *Hosted) Run(ended func() error, calm time.Duration) error {
	p := h.p
	defer p.writeFinalRecords()
	h.hashes = workOf(p.params.Genesis.Header.Bits) / p.params.Spacing
	p.n.Mine(h.hashes)
	if err := p.startWhenCoinsMature(ended); err != nil {
		return err
	}
	if err := p.runEventsUntil(ended, p.s.Until-calm); err != nil {
		return err
	}
	h.hashes = 0
	p.n.Mine(0)
	return p.runEventsUntil(ended, p.s.Until)
}

// Judge returns a judge that has read the histories of the run. guests contains those of the guests, by name.
func (h *Hosted) Judge(guests map[string][]history.Entry) *judge.Judge {
	for i, node := range h.p.s.Nodes {
		if entries, isGuest := guests[node.Name]; isGuest {
			h.p.rec.lines[i] = entries
		}
	}
	return h.p.loadJudge()
}

// Node returns a simulated node of the run.
func (h *Hosted) Node(node int) HostedNode { return HostedNode{h.p.n.hosts[node]} }

// HostedNode offers what a real node offers through RPC.
type HostedNode struct{ h *host }

// State returns the chain state at the node's tip.
func (n HostedNode) State() chain.State { return n.h.n.Tip(int(n.h.id)) }

// Tip returns the id of the node's tip.
func (n HostedNode) Tip() chain.Hash { return n.State().ID }

// Block returns a block that the node has stored, or nil.
func (n HostedNode) Block(id chain.Hash) []byte {
	b, err := n.h.disk.Body(id)
	if err != nil {
		return nil
	}
	return b.Raw()
}

// Payments returns the payments in the node's mempool, parents before their children.
func (n HostedNode) Payments() (list [][]byte) {
	for _, tx := range n.h.node.Mempool().Select(chain.MaxBlockLimit) {
		list = append(list, tx.Tx().Bytes())
	}
	return list
}

// Submit submits a block to the node, which may reject it.
func (n HostedNode) Submit(b *chain.Block) { _ = n.h.n.Submit(int(n.h.id), b) }

// Pay submits a payment to the node, which may reject it.
func (n HostedNode) Pay(tx *chain.Tx) { _ = n.h.n.Pay(int(n.h.id), tx) }
