package exercise

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cairn/internal/phrase"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// Solution is a student's solution to an exercise. The page encodes it in a link that the student hands in.
type Solution struct {
	Ref  string           `json:"scenario"` // text of the Ref that identifies the instance
	Acts []sim.TimedEvent `json:"acts"`     // events that the student applied, in chronological order
	// time at which the student stopped, in milliseconds since the start of the scenario; the link opens the page at this
	// time
	Until  int64  `json:"until"`
	Answer Answer `json:"answer"`

	Solved  bool   `json:"solved"`         // whether the page marked the solution as correct
	Hash    string `json:"hash"`           // Result.Hash as computed by the page; "" if the student did not have the solution checked
	Seal    string `json:"seal,omitempty"` // Result.Seal as computed by the page; "" in the links of 0.3.0
	Version string `json:"version"`        // version of the program that wrote the page
}

// Answer contains the student's answers to the questions in Exercise.Asks.
type Answer struct {
	Bet   int    `json:"bet,omitempty"` // first value of Depth that the student tried
	Depth int    `json:"depth,omitempty"`
	Node  string `json:"node,omitempty"`
	Proof string `json:"proof,omitempty"`
}

// Result is the result of marking a solution.
type Result struct {
	Solved bool    `json:"solved"`
	Checks []Check `json:"checks"`
	Hash   string  `json:"hash"` // hash of the run's history
	Seal   string  `json:"seal"` // checksum of the solution with this result
	Hint   string  `json:"hint"` // advice for the mistake that the student made; "" if the solution is correct
}

// Check is one condition that a solution must meet.
type Check struct {
	Text    string        `json:"text"`
	Verdict judge.Verdict `json:"verdict"`
	Detail  string        `json:"detail"`
	// whether the check is an `expect` statement of the scenario; if so, Detail is the judge's explanation
	Claim     bool   `json:"claim"`
	Condition string `json:"condition,omitempty"` // Text of a claim without its time, such as "by 30m:"

	Wording *Wording `json:"wording,omitempty"` // nil if the page does not translate the check
}

// Wording contains the texts of a Check in the form that the page translates.
type Wording struct {
	Text   phrase.Phrase `json:"text"`
	Detail phrase.Phrase `json:"detail"`
}

const maxActs = 500

// hashDigits is the number of hexadecimal digits in Result.Hash and Result.Seal. It is small to keep links short.
const hashDigits = 16

// Mark repeats the run of a solution until the end of the scenario, and checks the result. It returns an error only
// if the run cannot be repeated.
func Mark(s *Solution) (*Result, error) { return mark(s, func() error { return nil }) }

// mark is like Mark, but stops as soon as ended returns an error.
func mark(s *Solution, ended func() error) (*Result, error) {
	i, err := Open(s.Ref)
	if err != nil {
		return nil, err
	}
	a := &attempt{Instance: i, acts: s.Acts, answer: s.Answer, ended: ended}
	if err := a.replay(); err != nil {
		return nil, err
	}
	if a.claims, err = a.live.Claims(); err != nil {
		return nil, err
	}
	r := &Result{Solved: true, Hash: a.live.Hash()[:hashDigits]}
	for _, c := range a.claims {
		r.Checks = append(r.Checks, Check{Text: c.Text, Verdict: c.Verdict, Detail: c.Detail, Claim: true, Condition: c.Condition})
	}
	r.Checks = append(r.Checks, i.rules(a)...)
	for _, c := range r.Checks {
		r.Solved = r.Solved && c.Verdict == judge.Pass
	}
	r.Seal = s.checksum(r.Solved, r.Hash)
	if !r.Solved {
		r.Hint = a.hint()
	}
	return r, nil
}

// hint returns advice for a solution that is not correct.
func (a *attempt) hint() string {
	if a.advice == nil {
		return a.Hint
	}
	return cmp.Or(a.advice(a), a.Hint)
}

// Why says in a sentence why a solution is not correct: it describes a check that did not pass. For a correct
// solution, Why returns "".
func (r *Result) Why() string {
	worst := slices.IndexFunc(r.Checks, func(c Check) bool { return c.Verdict == judge.Fail })
	if worst < 0 {
		worst = slices.IndexFunc(r.Checks, func(c Check) bool { return c.Verdict != judge.Pass })
	}
	if worst < 0 {
		return ""
	}
	return `the condition "` + r.Checks[worst].Text + `" is not met: ` + r.Checks[worst].Detail
}

// attempt is a solution that Mark is checking.
type attempt struct {
	*Instance
	live   *sim.Live
	acts   []sim.TimedEvent
	answer Answer
	ended  func() error

	accepted []string      // the student's events that took effect
	claims   []judge.Check // verdicts on the claims of the scenario, in their order
}

// replay runs the scenario with the events that the student applied.
func (a *attempt) replay() (err error) {
	if len(a.acts) > maxActs {
		return fmt.Errorf("the solution has %d actions: the limit is %d", len(a.acts), maxActs)
	}
	if a.live, err = sim.NewLive(a.Scenario, a.Seed); err != nil {
		return err
	}
	for _, act := range a.acts {
		if act.At < a.live.Now() || act.At < a.Start {
			return errors.New("the actions are not in order")
		}
		if err := a.advanceTo(act.At); err != nil {
			return err
		}
		if a.live.Do(act.Text) == nil { // otherwise a node rejected the payment, as it did when the student made it
			a.accepted = append(a.accepted, act.Text)
		}
	}
	return a.advanceTo(a.Scenario.Until.Milliseconds())
}

// advanceTo advances the run to the given time, or to the end of the scenario. It calls a.ended after each simulated
// second.
func (a *attempt) advanceTo(until int64) error {
	for {
		next := min(until, a.live.Now()+1000)
		if err := cmp.Or(a.live.Pass(next), a.ended()); err != nil || next == until || a.live.Now() < next {
			return err
		}
	}
}

// check returns a Check that passes if ok is true. Otherwise, the parameter detail explains the failure.
func check(text string, ok bool, detail string, args ...any) Check {
	if ok {
		return Check{Text: text, Verdict: judge.Pass}
	}
	return Check{Text: text, Verdict: judge.Fail, Detail: fmt.Sprintf(detail, args...)}
}

// worded is like check, for a Check that the page translates.
func worded(text phrase.Phrase, ok bool, detail phrase.Phrase) Check {
	c := check(text.String(), ok, "%v", detail)
	c.Wording = &Wording{text, detail}
	return c
}

// checkNodesRepaired checks that all nodes are running and their clocks are correct.
func (a *attempt) checkNodesRepaired() Check {
	text := phrase.New("all nodes run, and their clocks are right")
	for i, n := range a.live.News().Nodes {
		switch name := nodes[i]; {
		case !n.Up || n.Paused:
			return worded(text, false, phrase.New("{node} does not run", "node", name))
		case n.Skew != 0:
			skew := time.Duration(n.Skew) * time.Millisecond
			return worded(text, false, phrase.New("{node}’s clock is wrong by {time}", "node", name, "time", skew.String()))
		}
	}
	return worded(text, true, phrase.Phrase{})
}

// checkEventLimit checks that the student applied at most n events.
func (a *attempt) checkEventLimit(n int) Check {
	return worded(phrase.Count("at most {n} action", "at most {n} actions", n), len(a.acts) <= n,
		phrase.Count("{n} action", "{n} actions", len(a.acts)))
}

// checkAttackerActedAlone checks that the student applied only events that the attacker can cause without the help of
// other nodes: to disconnect, to reconnect, and to make payments.
func (a *attempt) checkAttackerActedAlone() Check {
	text := "only " + a.first + " acts"
	var made []*scenario.Payment
	for i := range a.Scenario.Events {
		if p := a.Scenario.Events[i].Payment; p != nil {
			made = append(made, p)
		}
	}
	for _, act := range a.acts {
		e, err := scenario.Command(nodes, act.Text, made...)
		if err != nil {
			return check(text, false, "%s: %v", act.Text, err)
		}
		if e.Payment != nil {
			made = append(made, e.Payment)
		}
		if !a.canAttackerCauseAlone(&e) {
			return check(text, false, "%s cannot do this: %s", a.first, act.Text)
		}
	}
	return check(text, true, "")
}

// canAttackerCauseAlone reports whether the attacker, node $1, can cause an event without the help of other nodes.
func (a *attempt) canAttackerCauseAlone(e *scenario.Event) bool {
	self := slices.Index(nodes, a.first)
	switch e.Action {
	case scenario.Heal:
		return true
	case scenario.Pay:
		return e.Payment.From == self
	case scenario.Cut:
		return len(e.Groups) == 2 && slices.ContainsFunc(e.Groups, func(g []int) bool { return slices.Equal(g, []int{self}) })
	}
	return false
}

// checkNoEventsApplied checks that the student applied no events, because these could create false evidence.
func (a *attempt) checkNoEventsApplied() Check {
	return worded(phrase.New("you only watched"), len(a.acts) == 0,
		phrase.Count("{n} action could have created false evidence", "{n} actions could have created false evidence", len(a.acts)))
}

// accusedNode returns the name of the node that the student calls Byzantine.
func (a *attempt) accusedNode() string { return strings.ToLower(strings.TrimSpace(a.answer.Node)) }

// checkAccusedIsByzantine checks whether the student named the Byzantine node. If not, the check does not reveal the
// correct name.
func (a *attempt) checkAccusedIsByzantine() Check {
	said := a.accusedNode()
	if said == "" {
		return worded(phrase.New("the Byzantine node is named"), false, phrase.New("no answer"))
	}
	return worded(phrase.New("{node} is Byzantine", "node", said), said == a.first, phrase.New("{node} follows the rules", "node", said))
}

// Altered reports whether the result in a solution differs from r, the result that Mark returned for it. The cause may
// be a changed link or a changed simulator; Grade tells them apart.
func (s *Solution) Altered(r *Result) bool {
	checked := s.Hash != "" || s.Solved
	return checked && (s.Hash != r.Hash || s.Solved != r.Solved)
}
