package census

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node/timeouts"
)

func TestSettledRequestWaitsAndEndsWithItsConnection(t *testing.T) {
	o := newObserver("self")
	m := o.machine()
	m.Joined(o.now, "ann")
	second := m.Settled("ann")
	if second.After == 0 || m.Retry(second) == nil {
		t.Errorf("the second request can overtake the graft, or is not repeated: %+v", second)
	}
	m.Left(o.now, "ann", true)
	if m.Retry(second) != nil || m.Settled("ann") != nil {
		t.Error("it has outlived its connection")
	}
}

func TestRequestBelongsToOneConnection(t *testing.T) {
	o := newObserver("self")
	m := o.machine()
	old := m.Joined(o.now, "ann")
	var pauses []chain.Time
	for r := old; len(pauses) < 11; r = m.Retry(r) {
		pauses = append(pauses, r.After)
	}
	if !slices.Equal(pauses, []chain.Time{0, 250, 500, 1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000}) {
		t.Errorf("pauses %v", pauses)
	}
	m.Left(o.now, "ann", true)
	current := m.Joined(o.now, "ann")
	o.hear("ann", 1)
	m.Accept(o.now, Delivery{Answers: old})
	if m.Retry(old) != nil || !m.Uninformed(o.now) {
		t.Error("a request has outlived its connection")
	}
	ann := newObserver("ann")
	ann.meet("bob", 1)
	relay := m.Accept(o.now, m.Screen(o.now, Delivery{ann.machine().Handover(ann.now), current}))
	if len(relay) != 1 || relay[0].Claim.Peer != "bob" || m.Uninformed(o.now) {
		t.Errorf("after the handover, it relays %+v; uninformed: %v", relay, m.Uninformed(o.now))
	}
}

// newLink is a node to which ann has just connected.
type newLink struct {
	*observer
	m     *Machine
	first *Request
}

func connectAnn(o *observer) newLink {
	m := o.machine()
	return newLink{o, m, m.Joined(o.now, "ann")}
}

func (l newLink) claim()            { l.hear("ann", 1) }
func (l newLink) answer(r *Request) { l.m.Accept(l.now, Delivery{Answers: r}) }
func (l newLink) headers() *Request { return l.m.HeadersArrived(l.now, "ann") }
func (l newLink) gossip() *Request  { return l.m.BlockGossiped(l.now, "ann") }

// greet delivers ann's claim and her first answer.
func (l newLink) greet() {
	l.claim()
	l.answer(l.first)
}

func TestUninformedUntilReportsAreAsNewAsBlocks(t *testing.T) {
	for name, c := range map[string]struct {
		then       func(newLink)
		uninformed bool
	}{
		"no claim":                 {func(newLink) {}, false},
		"a claim":                  {newLink.claim, true},
		"a block without a claim":  {func(l newLink) { l.gossip() }, true},
		"a claim and reports":      {newLink.greet, false},
		"another's reports":        {func(l newLink) { l.claim(); l.answer(l.m.Joined(l.now, "bob")) }, true},
		"no reports for too long":  {func(l newLink) { l.claim(); l.run(timeouts.ClaimFresh) }, false},
		"only the second answer":   {func(l newLink) { l.claim(); l.answer(l.m.Settled("ann")) }, false},
		"no second answer":         {func(l newLink) { l.greet(); l.m.Settled("ann") }, false},
		"headers after reports":    {func(l newLink) { l.greet(); l.headers() }, true},
		"reports after headers":    {func(l newLink) { l.greet(); l.answer(l.headers()) }, false},
		"after a repetition":       {func(l newLink) { l.greet(); l.answer(l.m.Retry(l.headers())) }, false},
		"further headers":          {func(l newLink) { l.greet(); l.answer(l.headers()); l.headers() }, true},
		"an answer from before":    {func(l newLink) { l.claim(); l.headers(); l.answer(l.first) }, true},
		"answers in reverse order": {func(l newLink) { l.answer(l.headers()); l.greet() }, false},
		"a block after reports":    {func(l newLink) { l.greet(); l.gossip() }, true},
		"further blocks":           {func(l newLink) { l.greet(); l.answer(l.gossip()); l.gossip() }, false},
	} {
		l := connectAnn(newObserver("self"))
		c.then(l)
		if got := l.Uninformed(l.now); got != c.uninformed {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestUninformedIgnoresLinkToNodeThatOthersRelay(t *testing.T) {
	o := newObserver("self").relayed()
	o.hear("ann", 1)
	l := connectAnn(o)
	l.claim()
	if l.Uninformed(l.now) {
		t.Error("a further link holds up verdicts")
	}
	if l.m.Retry(l.first) == nil || l.headers() == nil {
		t.Error("its reports are not requested")
	}
	l.Left(l.now, "ann", true)
	connectAnn(o).claim()
	if !l.Uninformed(l.now) {
		t.Error("a peer that returns does not hold up verdicts, although it was not heard meanwhile")
	}
}

func TestBlocksNeedNoRequestWithoutNewConnection(t *testing.T) {
	l := connectAnn(newObserver("self"))
	l.run(timeouts.ClaimFresh)
	if l.headers() != nil || l.gossip() != nil {
		t.Error("an old connection causes requests")
	}
	l.Left(l.now, "ann", true)
	if l.headers() != nil || l.gossip() != nil {
		t.Error("a closed connection causes requests")
	}
}

func TestRetryRepeatsOnlyTheLatestRequest(t *testing.T) {
	l := connectAnn(newObserver("self"))
	if latest := l.headers(); l.m.Retry(l.first) != nil || l.m.Retry(latest) == nil {
		t.Error("a peer that withholds its reports can pile up requests, or is not asked again")
	}
}
