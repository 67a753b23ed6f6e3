package scenario

import (
	"slices"
	"strings"
)

// parseClaim parses a line of the form `expect [WHEN:] CLAIM`.
func (p *parser) parseClaim(w *words, first string) {
	if first != "expect" {
		return
	}
	c := Expectation{Line: w.line, Text: strings.Join(w.left, " ")}
	timed := p.parsePeriodWithColon(w, &c)
	c.Condition = strings.Join(w.left, " ")
	p.parseCondition(w, &c)
	w.expectEnd()
	if !timed {
		c.Span = forms[c.Kind].usual
	}
	if w.err == nil {
		p.s.Claims = append(p.s.Claims, c)
	}
}

var spans = map[string]Span{
	"before the cut": BeforeCut, "during the cut": DuringCut, "always": Throughout, "at the end": AtEnd,
}

// parsePeriodWithColon parses the part WHEN of a claim, which states a period and ends with a colon. It returns false
// if the claim has no such part.
func (p *parser) parsePeriodWithColon(w *words, c *Expectation) bool {
	end := slices.IndexFunc(w.left, func(word string) bool { return strings.HasSuffix(word, ":") })
	if end < 0 {
		return false
	}
	when := slices.Clone(w.left[:end+1])
	when[end] = strings.TrimSuffix(when[end], ":")
	rest := w.left[end+1:]
	t := &words{left: strings.Fields(strings.Join(when, " ")), line: w.line}
	c.When = strings.Join(t.left, " ")
	if !p.parsePeriod(t, c) {
		t.fail("%q is not a valid time for a claim: write `before the cut`, `during the cut`, `within 40s of the heal`, "+
			"`by 60s`, `after 60s`, `always` or `at the end`", strings.Join(t.left, " "))
	}
	t.expectEnd()
	w.left = rest
	if t.err != nil {
		w.fail("%s", t.err.Problem)
	}
	return true
}

// parsePeriod parses the part WHEN of a claim, without its colon. If t does not start with a valid period, it consumes
// no words and returns false.
func (p *parser) parsePeriod(t *words, c *Expectation) bool {
	for phrase, span := range spans {
		if t.consume(phrase) {
			c.Span = span
			return true
		}
	}
	switch {
	case t.consume("within"):
		c.Span, c.Within = WithinHeal, t.parseDuration(p.s.Interval)
		t.expect("of the heal")
	case t.consume("by"):
		c.Span, c.Within = By, t.parseDuration(p.s.Interval)
	case t.consume("after"):
		c.Span, c.Within = After, t.parseDuration(p.s.Interval)
	default:
		return false
	}
	return true
}

// parseCondition parses the condition that a claim states, which is the part after WHEN.
func (p *parser) parseCondition(w *words, c *Expectation) {
	switch {
	case w.consume("all agree"):
		c.Kind = AllAgree
	case w.consume("each side grows"):
		c.Kind = EachSideGrow
	case w.consume("no honest node is banned"):
		c.Kind = NoHonestBanned
	case w.consume("nothing final is undone"):
		c.Kind = NoFinalUndone
		p.requireValidators(w)
	case w.consume("two conflicting blocks are final"):
		c.Kind = FinalConflict
		p.requireValidators(w)
	case w.consume("nothing"):
		c.Kind = NoneUndone
		p.parseBlockUndoneClaim(w, c)
	case w.consume("something"):
		c.Kind = SomeUndone
		p.parseBlockUndoneClaim(w, c)
	case w.consume("one of"):
		c.Kind = OneConfirmed
		for w.hasMore() && w.left[0] != "is" {
			c.Payments = append(c.Payments, w.parsePaymentName(p.paid))
		}
		if w.err == nil && len(c.Payments) < 2 {
			w.fail("`one of` needs at least two payments")
		}
		w.expect("is confirmed")
	case w.hasMore() && paymentName.MatchString(w.left[0]):
		p.parsePaymentClaim(w, c)
	default:
		p.parseNodeClaim(w, c)
	}
}

func (p *parser) parseBlockUndoneClaim(w *words, c *Expectation) {
	c.Deep = w.parseDepth()
	w.expect("deep is undone")
}

func (p *parser) parsePaymentClaim(w *words, c *Expectation) {
	c.Payments = []string{w.parsePaymentName(p.paid)}
	switch {
	case w.err != nil:
	case w.consume("is confirmed"):
		c.Kind = IsConfirmed
	case w.consume("is ruled out"):
		c.Kind = IsRuledOut
	case w.consume("is final"):
		c.Kind = IsFinal
		p.requireValidators(w)
		if w.consume("on") {
			c.Nodes = w.parseNodes(p.names)
		}
	case w.consume("is"):
		c.Kind = IsDeep
		c.Deep = w.parseDepth()
		w.expect("deep on")
		c.Nodes = w.parseNodes(p.names)
	case w.hasMore() && paymentName.MatchString(w.left[0]):
		c.Kind = NeverBoth
		c.Payments = append(c.Payments, w.parsePaymentName(p.paid))
		w.expect("are never both")
		c.Deep = w.parseDepth()
		w.expect("deep")
	default:
		w.fail("after a payment, write `is confirmed`, `is final`, `is ruled out` or `is 2 deep on all`; after two, " +
			"`are never both 6 deep`")
	}
}

// reportMissingColon adds an error for a WHEN without a colon. t is a copy of w from which the part WHEN has already
// been parsed.
func (p *parser) reportMissingColon(w, t *words) {
	if t.err != nil {
		w.fail("%s", t.err.Problem)
		return
	}
	w.fail("a colon is missing after the time: write `%s: …`", strings.Join(w.left[:len(w.left)-len(t.left)], " "))
}

func (p *parser) parseNodeClaim(w *words, c *Expectation) {
	if w.hasMore() && !slices.Contains(p.names, w.left[0]) {
		if t := (&words{left: w.left, line: w.line}); p.parsePeriod(t, c) {
			p.reportMissingColon(w, t)
			return
		}
		w.fail("%q does not start a claim: write `all agree`, `each side grows`, `NAME is 2 deep on all`, `NAME is confirmed`, "+
			"`NAME is ruled out`, `one of NAME NAME is confirmed`, `nothing 6 deep is undone` or a claim about a node, "+
			"such as `%s is banned`", w.left[0], p.names[0])
		return
	}
	c.Nodes = []int{w.parseNode(p.names)}
	switch {
	case w.err != nil:
	case w.consume("is banned"):
		c.Kind = IsBanned
	case w.consume("is convicted"):
		c.Kind = IsConvicted
		p.requireValidators(w, c.Nodes...)
	case w.consume("earns more than its share"):
		c.Kind = EarnsMore
	case w.consume("earns at most"):
		c.Kind = EarnsAtMost
		c.Percent = w.parseNumber("a share of the blocks", "%", 0, 100)
	default:
		w.fail("after a node, write `is banned`, `is convicted`, `earns more than its share` or `earns at most 30%%`")
	}
}
