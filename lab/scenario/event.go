package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cairn/internal/spelling"
)

// parseEvent parses a line that starts with `at` or `every`.
func (p *parser) parseEvent(w *words, first string) {
	var times []time.Duration
	line := w.left
	switch first {
	case "at":
		times = []time.Duration{w.parseDuration(p.s.Interval)}
	case "every":
		times = p.parseRepetition(w)
	default:
		return
	}
	e := p.parseUntimedEvent(w)
	if len(p.s.Events)+len(times) > maxEvents {
		w.fail("more than %d events", maxEvents)
	}
	if len(times) > 1 && e.Payment != nil && e.Payment.Name != "" {
		w.fail("%s would be the name of %d payments: remove `as %[1]s`", e.Payment.Name, len(times))
	}
	if w.err != nil {
		p.keepPaymentName(line)
		return
	}
	p.s.Events = slices.Grow(p.s.Events, len(times))
	for _, at := range times {
		once := e
		once.At, once.Line = at, w.line
		p.s.Events = append(p.s.Events, once)
	}
	if e.Payment != nil && e.Payment.Name != "" {
		p.paid[e.Payment.Name] = e.Payment
	}
}

// unknownPayer is the payer of a payment whose line has an error.
const unknownPayer = -1

// keepPaymentName defines the payment that a line with an error names, so that the lines which refer to it get no
// errors of their own.
func (p *parser) keepPaymentName(line []string) {
	if i := slices.Index(line, "as") + 1; 0 < i && i < len(line) && p.paid[line[i]] == nil {
		p.paid[line[i]] = &Payment{Name: line[i], From: unknownPayer}
	}
}

func (p *parser) parseRepetition(w *words) (times []time.Duration) {
	every := w.parseDuration(p.s.Interval)
	w.expect("from")
	at := w.parseDuration(p.s.Interval)
	w.expect("until")
	end := w.parseDuration(p.s.Interval)
	switch {
	case w.err != nil:
		return nil
	case every == 0:
		w.fail("events every 0s would never end")
		return nil
	case end < at:
		w.fail("the events would end at %v, before they start at %v", end, at)
		return nil
	case int64((end-at)/every) > maxEvents:
		w.fail("more than %d events", maxEvents)
		return nil
	}
	for ; at <= end; at += every {
		times = append(times, at)
	}
	return times
}

// Command parses an event that a user enters while a lab is running. The text contains no time, because the event
// happens at once. It may refer to the payments in made.
func Command(names []string, text string, made ...*Payment) (Event, error) {
	p := &parser{s: &Scenario{Interval: defaultInterval}, names: names, paid: map[string]*Payment{}, typed: true}
	for _, pay := range made {
		p.paid[pay.Name] = pay
	}
	return p.parseEventText(text)
}

// parseEventText parses the text of a single event without its time.
func (p *parser) parseEventText(text string) (Event, error) {
	w := &words{left: strings.Fields(text)}
	e := p.parseUntimedEvent(w)
	if w.err != nil {
		return Event{}, w.err
	}
	return e, nil
}

func (p *parser) parseUntimedEvent(w *words) Event {
	e := Event{Text: strings.Join(w.left, " ")}
	e.Action = w.parseAction(p.names)
	if w.err == nil {
		e.Action.spec().parse(p, w, &e)
	}
	w.expectEnd()
	return e
}

// parseAction parses the verb at the start of an event. It leaves the words of a payment, whose verb follows the payer.
func (w *words) parseAction(names []string) Action {
	if len(w.left) > 1 && w.left[1] == Pay.Verb() {
		return Pay
	}
	if w.hasMisspeltPays(names) {
		return Pay // whose parser names the wrong word
	}
	verb := w.next("an event, such as `cut ann | ben`,")
	action, known := ActionOf(verb)
	if !known || action == Pay {
		var verbs []string
		for _, a := range Actions() {
			if !slices.Contains(verbs, a.Verb()) {
				verbs = append(verbs, a.Verb())
			}
		}
		w.fail("unknown event %q: %s", verb, suggest(verb, verbs))
	}
	return action
}

// hasMisspeltPays reports whether the words begin with a node's name and a word such as "pay" or "paid".
func (w *words) hasMisspeltPays(names []string) bool {
	return len(w.left) > 1 && slices.Contains(names, w.left[0]) && spelling.Nearest(w.left[1], []string{Pay.Verb()}, 2) != ""
}

// parseTargets parses the arguments of an event that takes only a list of nodes.
func (p *parser) parseTargets(w *words, e *Event) { e.Nodes = w.parseNodes(p.names) }

func (p *parser) parseLoss(w *words, e *Event) {
	e.Percent = w.parseNumber("a share of the messages", "%", 0, 100)
	p.requireDirection(w, "lose", "30%% %s > %s")
	p.parseDirection(w, e, "")
}

// OnlyEndsLoss reports whether the event is `lose 0%`, which is no fault.
func (e *Event) OnlyEndsLoss() bool { return e.Action == Lose && e.Percent == 0 }

func (p *parser) parseDelay(w *words, e *Event) {
	p.requireDirection(w, "slow", "%s > %s by 500ms", "by")
	p.parseDirection(w, e, "by")
	w.expect("by")
	e.By = w.parseDuration(p.s.Interval)
}

func (p *parser) parseHeal(w *words, e *Event) {
	if w.hasMore() {
		p.parseSides(w, e)
	}
}

func (p *parser) parseSkew(w *words, e *Event) {
	e.Nodes = []int{w.parseNode(p.names)}
	w.expect("by")
	e.By = w.parseSignedDuration(p.s.Interval)
}

func (*parser) parseHashRate(w *words, e *Event) {
	e.Percent = w.parseNumber("a percentage of the initial hash rate", "%", 1, 10_000)
}

// parseWeightChange parses the arguments of a `power` event. It refuses a percentage, because the node's share also
// depends on the weights of the others.
func (p *parser) parseWeightChange(w *words, e *Event) {
	node := w.parseNode(p.names)
	if w.hasPercentage() {
		w.fail("this event takes a weight, not a percentage: a node's share is its weight divided by the sum of all weights")
		return
	}
	e.Nodes, e.Share = []int{node}, w.parseWeight()
}

// requireDirection adds an error if the event lists nodes without a direction such as `ann > ben`. The error shows the
// correct form. If the event was typed into a shell, this form has quotes, because the shell would interpret > as a
// redirection.
func (p *parser) requireDirection(w *words, verb, form string, stops ...string) {
	if w.err != nil || !w.hasMore() || slices.Contains(stops, w.left[0]) || slices.Contains(w.left, ">") {
		return
	}
	from, to := "ann", "ben"
	if len(p.names) > 1 {
		i := max(0, slices.Index(p.names, w.left[0]))
		from, to = p.names[i], p.names[(i+1)%len(p.names)]
	}
	right := fmt.Sprintf(form, from, to)
	if p.typed {
		w.fail("the direction is missing: write `cairn lab %s '%s'`, with the quotes", verb, right)
		return
	}
	w.fail("the direction is missing: write `%s %s`", verb, right)
}

// parseDirection parses `A > B`, where A and B are lists of nodes. If the event has no direction, both lists contain
// all nodes.
func (p *parser) parseDirection(w *words, e *Event, stop string) {
	if !w.hasMore() || w.left[0] == stop {
		for i := range p.names {
			e.Nodes, e.Others = append(e.Nodes, i), append(e.Others, i)
		}
		return
	}
	e.Nodes = w.parseNodes(p.names, ">")
	w.expect(">")
	e.Others = w.parseNodes(p.names, stop)
	if w.err == nil && len(e.Nodes) == 1 && slices.Equal(e.Nodes, e.Others) {
		w.fail("%q always receives its own messages: name another node after the >", p.names[e.Nodes[0]])
	}
}

// parseCut parses the arguments of a `cut` event: groups of nodes to separate from each other, a single group to
// separate from all other nodes, or a direction.
func (p *parser) parseCut(w *words, e *Event) {
	if slices.Contains(w.left, ">") {
		e.Action = Mute
		p.parseDirection(w, e, "")
		return
	}
	p.parseSides(w, e)
}

// parseSides parses groups of nodes with a | between them. If there is a single group, the second one consists of all
// other nodes.
func (p *parser) parseSides(w *words, e *Event) {
	named := map[int]bool{}
	for do := true; do; do = w.consume("|") {
		group := w.parseNodes(p.names, "|")
		for _, n := range group {
			if named[n] && w.err == nil {
				w.fail("%q is on two sides of the bar", p.names[n])
			}
			named[n] = true
		}
		e.Groups = append(e.Groups, group)
	}
	if w.err != nil || len(e.Groups) > 1 {
		return
	}
	var others []int
	for i := range p.names {
		if !named[i] {
			others = append(others, i)
		}
	}
	if len(others) == 0 {
		w.fail("all nodes are on one side: separate them with |, as in `ann | ben`")
		return
	}
	e.Groups = append(e.Groups, others)
}

// parsePayment parses `A pays B AMOUNT [fee AMOUNT] [as NAME] [with the coin of NAME] [via C]`.
func (p *parser) parsePayment(w *words, e *Event) {
	pay := &Payment{From: w.parseNode(p.names)}
	w.expect("pays")
	pay.To, pay.Via = w.parseNode(p.names), pay.From
	pay.Amount = w.parseAmount("an amount")
	if pay.Amount == 0 {
		w.fail("the amount is 0: write a higher one")
	}
	if w.consume("fee") {
		pay.Fee = w.parseAmount("a fee")
	}
	if w.consume("as") {
		pay.Name = w.parseNewPaymentName()
		if p.paid[pay.Name] != nil && w.err == nil {
			w.fail("two payments have the name %s", pay.Name)
		}
	}
	if w.consume("with the coin of") {
		pay.CoinOf = w.parsePaymentName(p.paid)
		if rival := p.paid[pay.CoinOf]; rival != nil && rival.From != unknownPayer && rival.From != pay.From {
			w.fail("%s is paid by %s, so %s cannot spend its coin", pay.CoinOf, p.names[rival.From], p.names[pay.From])
		}
	}
	if w.consume("via") {
		pay.Via = w.parseNode(p.names)
	}
	if w.hasMore() {
		w.fail("unexpected %q: the amount can be followed by `fee AMOUNT`, `as NAME`, `with the coin of NAME` and `via NODE`, "+
			"in this order", w.left[0])
	}
	e.Payment = pay
}

func (w *words) parseNewPaymentName() string {
	word := w.next("a payment's name")
	if w.err == nil && (!paymentName.MatchString(word) || len(word) > maxName) {
		w.fail("%q is not a valid name for a payment: use up to %d capital letters and digits, starting with a letter", word, maxName)
	}
	return word
}

// parsePaymentName parses the name of a payment, which must be a key of paid.
func (w *words) parsePaymentName(paid map[string]*Payment) string {
	word := w.next("a payment's name")
	if paid[word] != nil || w.err != nil {
		return word
	}
	right := slices.Collect(maps.Keys(paid))
	if len(right) == 0 {
		w.fail("unknown payment %q: name a payment with `as %[1]s` after its amount", word)
		return word
	}
	w.fail("unknown payment %q: %s", word, suggest(word, right))
	return word
}
