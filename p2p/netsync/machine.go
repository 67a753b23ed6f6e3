package netsync

import (
	"cmp"
	"math/rand/v2"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/node"
	"cairn/node/finality"
)

// Config configures a Machine.
type Config struct {
	Node      *node.Node     // provides the header tree and the mempool
	Behaviour node.Behaviour // makes decisions and answers requests: Node, or a Byzantine player that wraps it; nil means Node
	Budget    Budget         // limits the work that peers cause; nil means no limit
	Seed      uint64         // seed for the random choice of peers and transactions

	// Repeat makes the Machine repeat a request if the peer has not replied within about one round trip. The driver
	// must then call Ask.Acknowledged and Ask.Began, and should obey Cancel. Without Repeat, a lost message counts as a
	// failure of the peer, and nodes do not reach agreement if many messages are lost.
	Repeat bool

	// RoundTrip returns the round trip to a peer in milliseconds as the transport measures it, or 0 if it is unknown.
	// Timeouts grow with it. It may be nil.
	RoundTrip func(p node.Peer) chain.Time

	// WatchClaims makes the Machine ask a peer for its tip if the peer's claims stop arriving, and return Reconnect if
	// that continues. Set it unless gossip is certain to work on every connection.
	WatchClaims bool

	// LimitReach makes the Machine set PublishTip.Reach, so that a large network relays only a few of its claims. Set it
	// if the driver relays claims.
	LimitReach bool

	// RecoverTxs makes the Machine recover transactions within seconds, instead of at the next periodic comparison of
	// the mempools: those that have overtaken their block, those that a reorg has returned, and the rest of a short
	// answer.
	RecoverTxs bool

	ClaimEvery chain.Time                // interval in milliseconds at which we repeat the claim about our tip; default 10,000
	Told       func(tip chain.Hash) bool // reports whether all neighbours already know that we follow this tip; nil means unknown

	Finality *finality.Gadget           // nil if the network has no validators
	Verify   func([]schnorr.Signed) int // verifies the signatures of votes, on any goroutine; nil means schnorr.FirstFalse

	// returns why nothing can be stored at the moment, such as a full disk, or nil; if the function itself is nil, storing
	// is always possible
	Full     func() error
	Outbound func(p node.Peer) bool // reports whether we dialled a connected peer; nil means that we dialled all of them
}

// Budget limits the useless work that a peer can cause.
type Budget interface {
	Charge(p node.Peer, signatures int) bool // charges the peer for work before it is done; false means that its budget is used up
	Refund(p node.Peer, signatures int)      // refunds the peer for work that proved useful
}

type unlimited struct{}

func (unlimited) Charge(node.Peer, int) bool { return true }
func (unlimited) Refund(node.Peer, int)      {}

// Machine is the sync protocol of one node. It is not safe for concurrent use.
type Machine struct {
	cfg      Config
	node     *node.Node
	player   node.Behaviour
	speaker  node.Speaker
	traitor  Traitor  // nil if the player is always honest
	listener Listener // nil if the player is always honest
	budget   Budget
	rand     *rand.Rand
	actions  []Action // actions that the current call will return
	fault    error    // internal error, after which the node must stop

	sessions  map[node.Peer]*session
	visits    int // number of sessions since the start
	queues    map[node.Peer]*queue
	downloads downloads
	reading   turns
	hearings  map[chain.Hash]int          // number of compact blocks being validated, keyed by block id
	claims    map[chain.Hash][]*heldClaim // tip claims that wait for their compact block, keyed by block id
	inquiries int                         // number of compact blocks that wait for an answer from their sender
	waits     int                         // total number of tip claims that wait for their compact block
	tip       tipClaims
	periodic  periodicClaims
	relayed   relayedClaim
	reported  reportedFinality
	patience  map[node.Peer]chain.Time // for each peer that we have reconnected in vain, the silence before the next attempt

	lossyUntil chain.Time // before this time, messages are known to get lost
	nextMissed chain.Time // earliest time at which a lost message may cause another comparison of mempools
}

// New returns a Machine for a node that has no peers yet.
func New(cfg Config) *Machine {
	m := &Machine{
		cfg: cfg, node: cfg.Node, player: cfg.Behaviour, budget: cfg.Budget, rand: rand.New(rand.NewPCG(cfg.Seed, 0)),
		sessions: map[node.Peer]*session{}, queues: map[node.Peer]*queue{}, downloads: downloads{blocks: map[chain.Hash]*download{}},
		reading:  turns{most: maxReads},
		hearings: map[chain.Hash]int{},
	}
	if m.player == nil {
		m.player = cfg.Node
	}
	m.speaker = m.node
	if s, ok := m.player.(node.Speaker); ok {
		m.speaker = s
	}
	m.traitor, _ = m.player.(Traitor)
	m.listener, _ = m.player.(Listener)
	if m.budget == nil {
		m.budget = unlimited{}
	}
	return m
}

// Start starts to announce our tip periodically and, if the network has validators, to exchange votes.
func (m *Machine) Start(now chain.Time) ([]Action, error) {
	return m.Run(now, Step{func(now chain.Time) {
		m.repeatTipClaim(m.claimInterval())
		if m.cfg.Finality != nil {
			m.scheduleAfter(0, m.tickFinality)
		}
	}})
}

// Run runs a Step that resulted from an Ask, a Work or a Wait.
func (m *Machine) Run(now chain.Time, s Step) ([]Action, error) {
	if s.do != nil && m.fault == nil {
		s.do(now)
	}
	actions := m.actions
	m.actions = nil
	if err := m.node.Err(); err != nil { // the actions may rest on a wrong answer of the node
		m.fault = cmp.Or(m.fault, err)
		return nil, m.fault
	}
	return actions, m.fault
}

// Reuse recycles a list of actions that the driver has carried out, to reduce allocations.
func (m *Machine) Reuse(done []Action) {
	if m.actions == nil {
		clear(done)
		m.actions = done[:0]
	}
}

// Tick runs the player's periodic tasks. Call it about once a second.
func (m *Machine) Tick(now chain.Time) ([]Action, error) {
	_, actions, err := m.Do(now, node.Behaviour.Tick)
	return actions, err
}

// Do calls f with the player, on behalf of the local user, miner or clock.
func (m *Machine) Do(now chain.Time, f func(p node.Behaviour, now chain.Time) (node.Outcome, error)) (node.Outcome, []Action, error) {
	var out node.Outcome
	actions, err := m.Run(now, Step{func(now chain.Time) {
		out = m.callPlayer(now, func(p node.Behaviour) (node.Outcome, error) { return f(p, now) })
	}})
	return out, actions, err
}

func (m *Machine) addAction(a Action) { m.actions = append(m.actions, a) }

// scheduleAfter schedules the given function to run after a delay in milliseconds.
func (m *Machine) scheduleAfter(ms chain.Time, do func(now chain.Time)) {
	m.addAction(Wait{ms, Step{do}})
}

// scheduleChecks asks the driver to run expensive checks.
func (m *Machine) scheduleChecks(do func(c Checker) Step) { m.addAction(Work{do}) }

// callPlayer calls f with the player and carries out the outcome, except for the disposition. If nothing can be stored
// at the moment, it does not call f, because any call of the player may commit to disk.
func (m *Machine) callPlayer(now chain.Time, f func(p node.Behaviour) (node.Outcome, error)) node.Outcome {
	if m.fault != nil {
		return node.Outcome{Disposition: node.Ignore, Why: m.fault}
	}
	if m.cfg.Full != nil {
		if why := m.cfg.Full(); why != nil {
			return node.Outcome{Disposition: node.Ignore, Why: why}
		}
	}
	out, err := f(m.player)
	if out.Moved {
		m.addAction(Moved{})
		if m.cfg.Told == nil || !m.cfg.Told(m.node.Best().ID) {
			m.scheduleNewTipClaim(now)
		}
	}
	if err != nil {
		m.fault = err
		return node.Outcome{Disposition: node.Ignore, Why: err}
	}
	m.applyOutcome(now, out)
	return out
}

// applyOutcome carries out the player's outcome, except for the disposition.
func (m *Machine) applyOutcome(now chain.Time, out node.Outcome) {
	if out.Fees {
		m.addAction(Fees{})
	}
	for _, a := range out.Announce {
		m.addAction(m.newPublishAction(a))
	}
	for _, msg := range out.Say {
		m.addAction(PublishRaw{msg})
	}
	for _, tx := range out.Relay {
		m.addAction(PublishTx{tx.Tx()})
	}
	dropped := 0
	for _, a := range out.Ask {
		if !m.enqueueRequest(now, a) {
			dropped++
		}
	}
	if dropped > 0 {
		m.addAction(Note{What: "too many requests to one peer"})
	}
}

func (m *Machine) newPublishAction(a chain.CheckedAnnouncement) PublishBlock {
	return PublishBlock{a, len(a.Announcement().IDs) + m.node.Mempool().Len()}
}

// blame asks the driver to record that a peer violated the protocol.
func (m *Machine) blame(p node.Peer, why error) {
	if p != node.Self {
		m.addAction(Penalise{p, why})
	}
}

// blameIfRejected blames a peer if the player rejected its answer.
func (m *Machine) blameIfRejected(from node.Peer, out node.Outcome) {
	if out.Disposition == node.Reject {
		m.blame(from, out.Why)
	}
}

// Answer answers a peer's request, but leaves out headers and bodies that must be read from the store. It lists them
// in the fields Way and Load, and the driver must add them with LoadAnswer.
func (m *Machine) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	if q.Want == node.WantVotes {
		return m.answerVotesRequest(q), nil
	}
	return m.player.Answer(now, from, q)
}
