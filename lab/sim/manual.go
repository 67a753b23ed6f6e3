package sim

import (
	"time"

	"cairn/chain"
	"cairn/lab/scenario"
)

// Manual is a run in which the nodes demand real proof of work, and only the caller mines. Nodes are identified by
// their index in the scenario.
type Manual struct{ live *Live }

// NewManual creates a run in which every block has the given target. It mines the genesis block, so the target must be
// easy.
func NewManual(s *scenario.Scenario, seed uint64, bits chain.Bits) (*Manual, error) {
	var invalid error
	p, err := newPlay(s, seed, func(cfg *Config) {
		cfg.Params.OnDemand, cfg.Params.Easiest = true, bits
		invalid = demandWork(cfg.Params, bits)
	})
	if err != nil {
		return nil, err
	}
	l := &Live{p: p, updateState: newUpdateState(len(s.Nodes))}
	p.rec.short, p.n.sent = true, l.recordGossipTrip
	return &Manual{l}, invalid
}

// demandWork changes the rules of a simulation so that blocks need proof of work. It mines the genesis block for the
// given target.
func demandWork(p *chain.Params, bits chain.Bits) error {
	p.Proof, p.Genesis.Header.Bits = nil, bits
	_ = findNonce(p.Genesis) // it never fails
	_, err := chain.NewParams(p)
	return err
}

// Params returns the rules of the network.
func (m *Manual) Params() *chain.Params { return m.live.p.params }

// Now returns the time of the run, in milliseconds since 1970.
func (m *Manual) Now() int64 { return int64(m.live.p.n.now) }

// Wait advances the run, but not past the end of the scenario.
func (m *Manual) Wait(d time.Duration) error { return m.live.Pass(m.live.Now() + d.Milliseconds()) }

// Tip returns the chain state at a node's tip.
func (m *Manual) Tip(node int) chain.State { return m.live.p.n.Tip(node) }

// Links returns the two nodes of each link.
func (m *Manual) Links() (links [][2]int32) {
	for _, l := range m.live.p.n.edges {
		links = append(links, l.ends)
	}
	return links
}

// Trips is like Live.Trips.
func (m *Manual) Trips(id chain.Hash) []Trip { return m.live.Trips(id) }

// Sign creates a payment, but does not submit it.
func (m *Manual) Sign(p *scenario.Payment) (*chain.Tx, error) { return m.live.p.purses.Pay(p) }

// Pay submits a payment to a node. It returns an error if the node rejects it.
func (m *Manual) Pay(node int, tx *chain.Tx) error { return m.live.p.n.Pay(node, tx) }

// Template returns the block that a node would mine next. Only its nonce is missing.
func (m *Manual) Template(node int) (*chain.Block, error) {
	h := m.live.p.n.hosts[node]
	if !h.isAwake() {
		return nil, errAway
	}
	return h.node.Template(h.now(), h.Pay)
}

// Submit submits a block to a node. It returns an error if the node rejects it.
func (m *Manual) Submit(node int, b *chain.Block) error { return m.live.p.n.Submit(node, b) }
