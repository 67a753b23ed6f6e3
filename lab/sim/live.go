package sim

import (
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"cairn/chain"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/summary"
)

// Live is a run that a user controls. Its time advances only while Pass is called, and the user can add events
// between these calls. An added event has the same effect as an event of the scenario at the same time.
type Live struct {
	p           *play
	byHand      []scenario.Event // events that the user added, in chronological order
	lastPayment int              // see Update.LastPayment
	updateState
}

// NewLive creates a run and advances it to time 0, at which all nodes can make payments.
func NewLive(s *scenario.Scenario, seed uint64) (*Live, error) {
	if err := LinksFit(s, MaxLiveLinks); err != nil {
		return nil, err
	}
	p, err := newPlay(s, seed, func(cfg *Config) { cfg.Share = true })
	if err != nil {
		return nil, err
	}
	p.rec.short, p.n.world.packs = true, true
	l := &Live{p: p, updateState: newUpdateState(len(s.Nodes))}
	for i := range s.Events {
		l.lastPayment = max(l.lastPayment, s.Events[i].Payment.Number())
	}
	p.n.sent = l.recordGossipTrip
	l.summary = summary.New(p.rec.labLines[0].Nodes)
	p.rec.added = l.recordSentences
	p.applied = l.recordEvent
	p.n.connectionChanged = l.recordConnection
	for _, e := range p.n.edges {
		l.recordConnection(e)
	}
	p.n.finalityChanged = l.recordFinality
	for _, h := range p.n.hosts {
		l.recordFinality(h)
	}
	if err := p.warmUp(never); err != nil {
		return nil, err
	}
	return l, l.Pass(0)
}

// never always returns nil. It is passed as the function ended to runs that need not be stopped: the time of a Live
// advances only while Pass is called.
func never() error { return nil }

// Now returns the time since the start of the scenario, in milliseconds.
func (l *Live) Now() int64 { return int64(l.p.n.Now() - l.p.zero) }

// Pass advances the run to the given time, in milliseconds since the start of the scenario, and applies the events
// that are planned until then. It does not advance past the end of the scenario.
func (l *Live) Pass(until int64) error {
	return l.p.runEventsUntil(never, time.Duration(until)*time.Millisecond)
}

// errNoPurses is returned if a user adds an event that needs coins, but the genesis block contains coins only for the
// payments in the scenario.
var errNoPurses = fmt.Errorf("only `purses` gives coins for unplanned payments, and it allows at most %d nodes", scenario.MaxCoins)

// Do immediately applies an event, which is given in the syntax of scenario files. It returns an error if the text is
// invalid, if the event would have no effect, or if a node rejects the payment.
func (l *Live) Do(text string) error {
	p := l.p
	e, err := p.s.Event(text, l.byHand)
	if err == nil {
		err = l.checkEvent(&e)
	}
	if err != nil {
		return err
	}
	e.At = time.Duration(l.Now()) * time.Millisecond
	l.byHand = append(l.byHand, e)
	l.lastPayment = max(l.lastPayment, e.Payment.Number())
	if err := p.applyEvent(&e); err != nil {
		return fmt.Errorf("%s refuses the payment: %w", p.s.Nodes[e.Payment.Via].Name, err)
	}
	return nil
}

// checkEvent returns an error if an added event cannot have an effect, such as the start of a running node. In a
// scenario file, the same event can have a meaning: a node whose first event is `start` is absent until then.
func (l *Live) checkEvent(e *scenario.Event) error {
	if l.Now() >= l.p.s.Until.Milliseconds() {
		return errors.New("the scenario has ended")
	}
	if l.p.s.Purses == 0 && e.Action.Has(scenario.NeedsCoins) {
		return errNoPurses
	}
	if e.Action == scenario.Pay {
		if via := l.p.n.hosts[e.Payment.Via]; !via.processState().Allows(e.Action) {
			return fmt.Errorf("%s is %s and accepts no payment", via.Name, via.processState())
		}
	}
	for _, i := range e.Nodes {
		if h := l.p.n.hosts[i]; !h.processState().Allows(e.Action) {
			return h.refusal(e.Action)
		}
	}
	return nil
}

// refusal returns the error for an action that does not apply to the host in its present state.
func (h *host) refusal(a scenario.Action) error {
	switch a {
	case scenario.Start:
		return fmt.Errorf("%s runs already", h.Name)
	case scenario.Pause, scenario.Resume:
		return fmt.Errorf("%s is %s", h.Name, h.processState())
	}
	return fmt.Errorf("%s does not run", h.Name)
}

// Claims returns the judge's verdicts on the claims of the scenario so far.
func (l *Live) Claims() ([]judge.Check, error) {
	j := l.p.loadJudge()
	w := l.p.n.world
	holds := map[*block]bool{} // blocks that contain a payment to which a claim refers, or a conflicting payment
	for id := range l.p.rec.claimed {
		for _, in := range w.paymentByID(id).Tx().Inputs {
			life := w.coins[in.Prev]
			for _, b := range life.spendingBlocks() {
				holds[b] = true
			}
		}
	}
	j.Ancestors = l.p.rec.ancestors
	j.Block = func(id chain.Hash) judge.Block {
		b := w.blocks[id]
		known := judge.Block{Header: b.entry.Header, Miner: b.miner, State: b.entry.State}
		if holds[b] {
			known.Txs = b.contents().body.Txs()
		}
		return known
	}
	return j.Claims()
}

// Hash returns a hash of the history so far. It covers the time, node and block of every change of a tip, so two runs
// with the same hash have had the same changes.
func (l *Live) Hash() string { return hex.EncodeToString(l.p.rec.hash.Sum(nil)) }

// File returns a scenario file that reproduces the history so far. If an event was applied in the current millisecond,
// File first advances the run by one millisecond, because an event at the very end of a scenario is not applied.
func (l *Live) File() (string, error) {
	justNow := func(applied []scenario.Event) bool {
		return len(applied) > 0 && applied[len(applied)-1].At.Milliseconds() == l.Now()
	}
	if l.Now() == 0 || justNow(l.byHand) || justNow(l.p.s.Events[:l.p.next]) {
		if err := l.Pass(l.Now() + 1); err != nil {
			return "", err
		}
	}
	return l.p.s.File(l.p.seed, time.Duration(l.Now())*time.Millisecond, l.byHand), nil
}

// Acts returns the events that the user added, in chronological order. Together with the scenario and the seed, they
// reproduce the run.
func (l *Live) Acts() []TimedEvent {
	acts := []TimedEvent{}
	for i := range l.byHand {
		acts = append(acts, TimedEvent{l.byHand[i].At.Milliseconds(), l.byHand[i].Text})
	}
	return acts
}

// TimedEvent is an event with its time.
type TimedEvent struct {
	At   int64  `json:"at"` // milliseconds since the start of the scenario
	Text string `json:"text"`
}

// About describes a run to the web page.
type About struct {
	Title     string       `json:"title"`
	Names     []string     `json:"names"`
	Addresses []string     `json:"addresses"`
	Zero      int64        `json:"zero"`    // start of the scenario, in milliseconds since 1970
	Until     int64        `json:"until"`   // end of the scenario, in milliseconds since its start
	Spacing   int64        `json:"spacing"` // mean time between two blocks, in seconds
	Confirmed int          `json:"confirmed"`
	Plan      []TimedEvent `json:"plan"` // events in the scenario file
	Scenario  string       `json:"scenario"`

	Validators    []int                   `json:"validators,omitempty"` // node of each seat
	Misbehaviours []scenario.Misbehaviour `json:"misbehaviours,omitempty"`
}

// About returns the properties that do not change during the run.
func (l *Live) About() *About {
	s, n := l.p.s, l.p.n
	a := &About{
		Title: s.Title, Names: s.Names(), Zero: int64(n.start + l.p.zero), Until: s.Until.Milliseconds(),
		Spacing: l.p.params.Spacing, Confirmed: s.Confirmed, Scenario: s.Text, Misbehaviours: scenario.Misbehaviours,
	}
	a.Validators, a.Plan = s.Validators, []TimedEvent{}
	for i := range s.Events {
		a.Plan = append(a.Plan, TimedEvent{s.Events[i].At.Milliseconds(), s.Events[i].Text})
	}
	for _, h := range n.hosts {
		a.Addresses = append(a.Addresses, l.p.params.FormatAddress(h.Pay))
	}
	return a
}
