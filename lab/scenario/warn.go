package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Warning describes a line of a scenario that is valid, but probably a mistake.
type Warning struct {
	Line int
	Text string
}

func (w Warning) String() string { return fmt.Sprintf("line %d: %s", w.Line, w.Text) }

// Warnings returns warnings about lines of the scenario that are probably mistakes.
func (s *Scenario) Warnings() []Warning {
	c := &checker{
		s: s, processes: make([]Process, len(s.Nodes)), clocks: map[int]time.Duration{}, warned: map[int]time.Duration{},
		turned: map[int]Behaviour{}, paid: map[string]Event{},
	}
	for i, n := range s.Nodes {
		if n.Absent {
			c.processes[i] = Stopped
		}
	}
	for _, e := range s.Events {
		if e.At >= s.Until {
			c.warn(e, "the event is at %v, but the run ends at %v", e.At, s.Until)
			continue
		}
		c.checkEvent(e)
	}
	if c.cut != nil {
		c.warn(*c.cut, "nothing heals this cut before the run ends")
	}
	c.warnIfDisconnected()
	c.warnIfNoCutOrHeal()
	for _, claim := range s.Claims {
		c.warnOfMisleadingTimeWord(&claim)
		if late := claim.Span == After && claim.Within >= s.Until || claim.Span == By && claim.Within > s.Until; late {
			c.warn(Event{Line: claim.Line}, "the claim refers to %v, but the run ends at %v", claim.Within, s.Until)
		}
	}
	return c.found
}

// warnIfNoCutOrHeal warns about claims that refer to a cut or a heal if the file contains no such event. This is not an
// error, because a user can enter the event during the run.
func (c *checker) warnIfNoCutOrHeal() {
	cuts := slices.ContainsFunc(c.s.Events, func(e Event) bool { return e.Action.Has(Separates) })
	heals := slices.ContainsFunc(c.s.Events, func(e Event) bool { return e.Action == Heal })
	for _, claim := range c.s.Claims {
		about := Event{Line: claim.Line}
		switch {
		case (claim.Span == BeforeCut || claim.Span == DuringCut) && !cuts:
			c.warn(about, "no event cuts the network: add one such as `at 30s cut ann | ben`")
		case claim.Span == WithinHeal && !heals:
			c.warn(about, "no event heals the network: add one such as `at 60s heal`")
		}
	}
}

type checker struct {
	s         *Scenario
	processes []Process
	clocks    map[int]time.Duration // current offset of each node's clock
	cut       *Event                // the last cut; nil once it has healed
	halted    Event                 // the last event that stopped, killed or paused a node
	faults    bool                  // whether there currently is a fault that `heal` would end
	turned    map[int]Behaviour
	paid      map[string]Event // events of the payments made so far, by the payment's name
	found     []Warning
	warned    map[int]time.Duration // for each line with a warning, the time of the event that caused it
}

// warn adds a warning about an event. If an event is repeated, only the first time at which it causes a warning
// counts.
func (c *checker) warn(e Event, format string, args ...any) {
	if at, before := c.warned[e.Line]; before && at != e.At {
		return
	}
	c.warned[e.Line] = e.At
	c.found = append(c.found, Warning{e.Line, fmt.Sprintf(format, args...)})
}

func (c *checker) checkEvent(e Event) {
	switch e.Action.Scope() {
	case OnPayments:
		c.warnIfPaymentWillFail(e)
	case OnLinks:
		c.checkLinkEvent(e)
	case OnProcess:
		c.checkProcessEvent(e)
	case OnClock:
		n := e.Nodes[0]
		if c.clocks[n] == e.By {
			c.warn(e, "this has no effect: the clock of %s is already %v off at %v", c.s.Nodes[n].Name, e.By, e.At)
		}
		c.clocks[n] = e.By
	case OnConduct:
		if c.checkApplies(e, e.Nodes[0]) {
			c.checkBehaviourChange(e)
		}
	}
}

func (c *checker) checkLinkEvent(e Event) {
	if e.Action == Heal {
		if !c.faults {
			c.warn(e, "there is nothing to heal at %v", e.At)
		}
		if c.cut != nil && e.Ends(c.cut) {
			c.cut = nil
		}
		c.faults = c.faults && len(e.Groups) > 0
		return
	}
	c.faults = true
	if e.Action.Has(Separates) {
		c.cut = &e
	}
	if e.Action == Cut {
		c.warnOfBridgingNodes(e)
	}
}

// warnIfPaymentWillFail warns about a payment that the node will reject, because the node is not running or already has
// another payment that spends the same coin.
func (c *checker) warnIfPaymentWillFail(e Event) {
	pay := e.Payment
	via := c.s.Nodes[pay.Via].Name
	if !c.processes[pay.Via].Allows(Pay) {
		c.warn(e, "%s is not running at %v and cannot accept a payment: submit it to another node with `via`", via, e.At)
		return
	}
	c.paid[pay.Name] = e
	rival, double := c.paid[pay.CoinOf]
	accepts := c.turned[pay.Via] == Equivocating || c.turned[pay.Via] == DoubleSpending
	if pay.CoinOf == "" || !double || accepts || pay.Fee > rival.Payment.Fee { // a payment with a higher fee replaces the other one
		return
	}
	switch relayed := time.Second + 10*c.s.Links.Delay; {
	case rival.Payment.Via == pay.Via:
		c.warn(e, "%s rejects it, because it already has %s, which spends the same coin: submit it to another node with `via`",
			via, pay.CoinOf)
	case !c.faults && e.At > rival.At+relayed:
		c.warn(e, "%s rejects it, because %s, which spends the same coin, has reached it by then: "+
			"make both payments at the same time, or cut the network first", via, pay.CoinOf)
	}
}

// checkBehaviourChange warns if a node already is honest, or if a double spender waits for another depth than the
// scenario's.
func (c *checker) checkBehaviourChange(e Event) {
	n := e.Nodes[0]
	if e.Behaviour == Honest && cmp.Or(c.turned[n], Honest) == Honest {
		c.warn(e, "%s is already honest at %v", c.s.Nodes[n].Name, e.At)
	}
	if e.Behaviour == DoubleSpending && e.Deep == nil && c.s.Confirmed != DefaultConfirmed {
		c.warn(e, "%s waits until the public branch exceeds depth %d, whatever `confirmed` says: "+
			"to attack at depth %d, write `double-spending %d deep`", c.s.Nodes[n].Name, DefaultConfirmed, c.s.Confirmed, c.s.Confirmed-1)
	}
	c.turned[n] = e.Behaviour
}

// checkApplies reports whether an event applies to a node in its present state, and warns if not.
func (c *checker) checkApplies(e Event, n int) bool {
	switch state, name := c.processes[n], c.s.Nodes[n].Name; {
	case state.Allows(e.Action):
		return true
	case state == Stopped:
		c.warn(e, "%s is not running at %v", name, e.At)
	case e.Action == Start && state == Paused:
		c.warn(e, "%s is paused at %v: write `resume %[1]s`", name, e.At)
	default:
		c.warn(e, "%s is already %v at %v", name, state, e.At)
	}
	return false
}

func (c *checker) checkProcessEvent(e Event) {
	if e.Action.Halts() {
		c.halted = e
	}
	if text := c.s.WipeWarning(e); text != "" {
		c.warn(e, "%s", text)
	}
	for _, n := range e.Nodes {
		if c.checkApplies(e, n) && e.Action.Has(EndsProcess) {
			delete(c.turned, n)
		}
		c.processes[n], _ = c.processes[n].After(e.Action)
	}
}

// warnOfBridgingNodes warns about nodes that are in no group of a cut. They keep all their links, and so still connect
// the groups, unless they relay nothing.
func (c *checker) warnOfBridgingNodes(e Event) {
	named := map[int]bool{}
	for _, n := range slices.Concat(e.Groups...) {
		named[n] = true
	}
	var join []string
	for i, n := range c.s.Nodes {
		if !named[i] && c.processes[i] != Stopped && c.turned[i] != DoubleVoting {
			join = append(join, n.Name)
		}
	}
	if len(join) == 0 || c.s.Topology.Shape != Full {
		return
	}
	verb := "join"
	if len(join) == 1 {
		verb = "joins"
	}
	c.warn(e, "%s still %s %s and %s: a node that is not in the cut keeps all its links",
		strings.Join(join, " and "), verb, c.s.Nodes[e.Groups[0][0]].Name, c.s.Nodes[e.Groups[1][0]].Name)
}
