package census

import (
	"slices"

	"cairn/chain"
	"cairn/node"
)

// Machine runs the census protocol for one node: it decides what to publish, request, verify and relay. Its driver
// only transports, signs and stores. A Machine is not safe for concurrent use.
type Machine struct {
	*Census
	agent  string
	ourTip func(now chain.Time) node.TipClaim
}

// NewMachine returns a machine that keeps c up to date. ourTip returns a new claim about this node's tip.
func NewMachine(c *Census, agent string, ourTip func(now chain.Time) node.TipClaim) *Machine {
	return &Machine{Census: c, agent: agent, ourTip: ourTip}
}

// Network is what the driver knows about the node's connections.
type Network struct {
	Named  map[string]node.Peer // as for SetNamed
	Agents map[node.Peer]string // user agents of the connected peers
	Banned map[node.Peer]bool   // the peers that the user has banned, by their ids or their addresses

	// Off says that the user has cut the node off, and so is likely to start a miner on either side. Neither side may then
	// trust the other's last hash rate: this node withdraws its own, and forgets those of the others.
	Off bool

	DiskFull bool // whether the node drops its peers' news, because it cannot store them
}

// Observe brings the census up to date, and returns the result of Update.
func (m *Machine) Observe(now chain.Time, net Network) []node.Claim {
	m.SetNamed(net.Named)
	m.banned = net.Banned
	m.SetOff(now, net.Off)
	m.ObserveDisk(now, net.DiskFull)
	current := m.Update(now)
	for p, agent := range net.Agents {
		m.SetAgent(p, agent)
	}
	return current
}

// Tick calls Observe, and returns the reports to publish: this node's own, if a new card is due. rate is the node's
// hash rate, or nil if it is unknown.
func (m *Machine) Tick(now chain.Time, net Network, rate *uint64) (publish []Report) {
	m.Observe(now, net)
	if net.Off {
		rate = nil
	}
	issue := func() Card { return Card{Counter: m.ourTip(now).Counter, Agent: m.agent} }
	if !m.Restate(now, rate, issue) {
		return nil
	}
	return []Report{m.OwnReport(now)}
}

// OwnReport returns an unsigned report on this node, with a new claim.
func (m *Machine) OwnReport(now chain.Time) Report {
	return Report{Made: now, Claim: m.ourTip(now), Card: m.Card()}
}

// Handover returns the answer to a peer's Request. It ends with this node's own report.
func (m *Machine) Handover(now chain.Time) []Report {
	m.Update(now)
	return append(m.Reports(now), m.OwnReport(now))
}

// Delivery contains reports from a peer.
type Delivery struct {
	Reports []Report
	Answers *Request // nil for gossip
}

// Screen returns a copy of a delivery with only those reports whose signatures are worth verifying.
func (m *Machine) Screen(now chain.Time, d Delivery) Delivery {
	d.Reports = m.withinRateLimit(now, d)
	if len(d.Reports) == 0 { // a flood must be cheap, and Update reads every claim
		return d
	}
	m.Update(now)
	d.Reports = slices.DeleteFunc(d.Reports, func(r Report) bool { return !m.IsNews(now, &r) })
	return d
}

// Accept merges a screened delivery whose signatures are valid, and returns the reports to relay.
func (m *Machine) Accept(now chain.Time, d Delivery) (relay []Report) {
	for _, r := range m.withinRateLimit(now, d) { // others may have arrived during the verification
		if m.Merge(now, r) {
			relay = append(relay, r)
		}
	}
	if d.Answers != nil {
		d.Answers.markAnswered()
	}
	return relay
}

func (m *Machine) withinRateLimit(now chain.Time, d Delivery) []Report {
	return slices.DeleteFunc(slices.Clone(d.Reports), func(r Report) bool {
		return d.Answers == nil && m.IsFlooding(now, r.Claim.Peer) && !m.isUrgent(now, &r)
	})
}

// Withdrawal repeats a card without a hash rate until the peers have it, before the node cuts itself off: gossip has no
// receipts, and closing a connection discards what is still queued.
type Withdrawal struct {
	After chain.Time // how long the driver waits before it fetches the peers' handovers, and calls Withdraw
	end   chain.Time
}

// NewWithdrawal begins a withdrawal. The driver must first call Tick with Network.Off.
func NewWithdrawal(now chain.Time) *Withdrawal {
	const firstPause, limit = 20, 6000 // the limit outlasts a peer's rate limit on reports
	return &Withdrawal{After: firstPause, end: now + limit}
}

// Withdraw returns the reports to publish again, given those that the peers have handed over. If there are none, the
// withdrawal is over. A peer that does not answer will treat this node like one whose cable was pulled.
func (m *Machine) Withdraw(now chain.Time, w *Withdrawal, handedOver []Report) (publish []Report) {
	const maxPause = 500
	statesOurRate := func(r Report) bool { return r.Claim.Peer == m.self && r.Card.Rate != nil }
	if now > w.end || !slices.ContainsFunc(handedOver, statesOurRate) {
		return nil
	}
	w.After = min(2*w.After, maxPause)
	return []Report{m.OwnReport(now)}
}
