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
		s: s, down: map[int]bool{}, paused: map[int]bool{}, clocks: map[int]time.Duration{}, warned: map[int]time.Duration{},
		turned: map[int]Behaviour{}, paid: map[string]Event{},
	}
	for i, n := range s.Nodes {
		c.down[i] = n.Absent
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
	s            *Scenario
	down, paused map[int]bool
	clocks       map[int]time.Duration // current offset of each node's clock
	cut          *Event                // the last cut; nil once it has healed
	halted       Event                 // the last event that stopped, killed or paused a node
	faults       bool                  // whether there currently is a fault that `heal` would end
	turned       map[int]Behaviour
	paid         map[string]Event // events of the payments made so far, by the payment's name
	found        []Warning
	warned       map[int]time.Duration // for each line with a warning, the time of the event that caused it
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
	if e.Action == Stop || e.Action == Kill || e.Action == Pause {
		c.halted = e
	}
	switch e.Action {
	case Pay:
		c.warnIfPaymentWillFail(e)
	case Turn:
		c.warnIfNodeStopped(e)
		c.checkBehaviourChange(e)
	case Cut:
		c.warnOfBridgingNodes(e)
		c.cut, c.faults = &e, true
	case Mute:
		c.cut, c.faults = &e, true
	case Lose, Slow:
		c.faults = true
	case Heal:
		if !c.faults {
			c.warn(e, "there is nothing to heal at %v", e.At)
		}
		if len(e.Groups) == 0 || c.cut != nil && e.Ends(c.cut) {
			c.cut = nil
		}
		c.faults = c.faults && len(e.Groups) > 0
	case Stop, Kill, Start, Wipe:
		c.checkStartOrStop(e)
	case Pause, Resume:
		c.checkPause(e)
	case Skew:
		n := e.Nodes[0]
		if c.clocks[n] == e.By {
			c.warn(e, "this has no effect: the clock of %s is already %v off at %v", c.s.Nodes[n].Name, e.By, e.At)
		}
		c.clocks[n] = e.By
	}
}

// warnIfPaymentWillFail warns about a payment that the node will reject, because the node is not running or already has
// another payment that spends the same coin.
func (c *checker) warnIfPaymentWillFail(e Event) {
	pay := e.Payment
	via := c.s.Nodes[pay.Via].Name
	if c.down[pay.Via] || c.paused[pay.Via] {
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
	if e.Behaviour == DoubleSpending && e.Deep == 0 && c.s.Confirmed != ShopWaits {
		c.warn(e, "%s attacks a seller who waits for depth %d, whatever `confirmed` says: write `double-spending %d deep`",
			c.s.Nodes[n].Name, ShopWaits, c.s.Confirmed)
	}
	c.turned[n] = e.Behaviour
}

// warnIfNodeStopped warns if an event needs a running node, but the node is stopped.
func (c *checker) warnIfNodeStopped(e Event) {
	for _, n := range e.Nodes {
		if c.down[n] {
			c.warn(e, "%s is not running at %v", c.s.Nodes[n].Name, e.At)
		}
	}
}

func (c *checker) checkStartOrStop(e Event) {
	if e.Action == Stop || e.Action == Kill {
		c.warnIfNodeStopped(e)
	}
	if text := c.s.WipeWarning(e); text != "" {
		c.warn(e, "%s", text)
	}
	for _, n := range e.Nodes {
		if e.Action == Start && !c.down[n] {
			c.warn(e, "%s is already running at %v", c.s.Nodes[n].Name, e.At)
		}
		c.down[n], c.paused[n] = e.Action == Stop || e.Action == Kill, false
		delete(c.turned, n) // a node is honest when it starts
	}
}

func (c *checker) checkPause(e Event) {
	c.warnIfNodeStopped(e)
	for _, n := range e.Nodes {
		if !c.down[n] && c.paused[n] == (e.Action == Pause) {
			c.warn(e, "%s is already %s at %v", c.s.Nodes[n].Name, map[bool]string{true: "paused", false: "running"}[c.paused[n]], e.At)
		}
		c.paused[n] = e.Action == Pause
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
		if !named[i] && !c.down[i] && c.turned[i] != DoubleVoting {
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
