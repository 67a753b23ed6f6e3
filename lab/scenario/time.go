package scenario

import (
	"slices"
	"time"
)

// Form says how a kind of claim depends on time, and thereby what the time words mean for it.
type Form uint8

// Forms of claims.
const (
	State      Form = iota // true or false at each moment, such as `LETTER is confirmed`
	Occurrence             // something happens during a period, such as `something 6 deep is undone`
	Absence                // something never happens during a period, such as `nothing 6 deep is undone`
	Proportion             // a share that is measured over a period, such as `eve earns at most 30%`
)

// forms contains the form of each kind of claim, and its span if the claim has no time word.
var forms = map[Kind]struct {
	form  Form
	usual Span
}{
	AllAgree:       {State, AtEnd},
	IsDeep:         {State, AtEnd},
	IsConfirmed:    {State, AtEnd},
	IsRuledOut:     {State, AtEnd},
	OneConfirmed:   {State, AtEnd},
	IsBanned:       {State, Throughout},
	IsFinal:        {State, AtEnd},
	FinalConflict:  {State, Throughout},
	IsConvicted:    {State, Throughout},
	NoFinalUndone:  {Absence, Throughout},
	EachSideGrow:   {Occurrence, DuringCut},
	SomeUndone:     {Occurrence, Throughout},
	NoneUndone:     {Absence, Throughout},
	NeverBoth:      {Absence, Throughout},
	NoHonestBanned: {Absence, Throughout},
	EarnsMore:      {Proportion, AtEnd},
	EarnsAtMost:    {Proportion, Throughout},
}

// Form returns the form of claims of this kind.
func (k Kind) Form() Form { return forms[k].form }

// Quantifier says at which moments of its span a claim must be true.
type Quantifier uint8

// Quantifiers of claims.
const (
	Sometime Quantifier = iota
	EveryMoment
	LastMoment
)

// Quantifier returns at which moments of its span the claim must be true. For a state, the time word decides.
func (e *Expectation) Quantifier() Quantifier {
	switch form := e.Kind.Form(); {
	case form == Absence:
		return EveryMoment
	case form == Proportion, e.Kind == EachSideGrow && e.Span != DuringCut: // such a span may contain several cuts
		return LastMoment
	case form == Occurrence:
		return Sometime
	// no node is banned from the start, so `always` only selects the whole run
	case e.Span == Throughout && forms[e.Kind].usual == Throughout:
		return Sometime
	case e.Span == Throughout || e.Span == After:
		return EveryMoment
	case e.Span == AtEnd || e.Kind == AllAgree: // all nodes agree at the start of a run, so agreement counts only at the deadline
		return LastMoment
	}
	return Sometime
}

// warnOfMisleadingTimeWord warns about a claim whose time word does not mean what it seems to, and suggests a better
// wording.
func (c *checker) warnOfMisleadingTimeWord(claim *Expectation) {
	when, what := claim.When, claim.Condition
	if when == "" {
		return
	}
	line, form := Event{Line: claim.Line}, claim.Kind.Form()
	throughout := claim.Span == Throughout || claim.Span == After
	switch paid, known := c.firstPaymentTime(claim.Payments); {
	case claim.Kind == EachSideGrow && (throughout || claim.Span == AtEnd):
		c.warn(line, "only a cut has sides, and one block on each is enough: write `expect during the cut: %s`", what)
	case claim.Kind == AllAgree && claim.Span == By && c.hasCutBefore(claim.Within):
		c.warn(line, "one common block from before the cut is enough for `%s`: write `expect at the end: "+
			"%s`, or `after` with a time after the heal", when, what)
	case claim.Span == Throughout && claim.Quantifier() == Sometime:
		c.warn(line, "this cannot be true throughout the run, so once is enough: write `expect %s`", what)
	case claim.Span == Throughout && form == Proportion:
		c.warn(line, "a share is measured once, over the whole run: write `expect at the end: %s`", what)
	case claim.Span == AtEnd && (form == Absence || form == Occurrence):
		c.warn(line, "`at the end` counts all that has happened until then: "+
			"write `expect %s` or, for only the last part of the run, `expect after %v: %s`", what, c.s.Until/2, what)
	case throughout && form == State && known && paid >= claim.Within:
		c.warn(line, "`%s` means at every moment from %v on, but the payment is only made at %v: write `expect at the end: "+
			"%s`, or `after` with a later time", when, claim.Within, paid, what)
	}
}

// hasCutBefore reports whether a cut begins during the run, and before the given time.
func (c *checker) hasCutBefore(at time.Duration) bool {
	return slices.ContainsFunc(c.s.Events, func(e Event) bool {
		return e.Action.Has(Separates) && 0 < e.At && e.At < min(at, c.s.Until)
	})
}

// firstPaymentTime returns the time of the earliest of the named payments. It returns false if the run makes none of
// them.
func (c *checker) firstPaymentTime(names []string) (time.Duration, bool) {
	for i := range c.s.Events {
		if e := &c.s.Events[i]; e.Payment != nil && e.At < c.s.Until && slices.Contains(names, e.Payment.Name) {
			return e.At, true
		}
	}
	return 0, false
}
