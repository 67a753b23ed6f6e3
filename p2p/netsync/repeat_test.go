package netsync_test

import (
	"errors"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/p2p/netsync"
)

// repeating returns a Machine that repeats requests. It has greeted the peer "a" over a link with a round trip of
// 100 ms, and has no request in flight. If lossy is set, it has seen a request get lost.
func repeating(t *testing.T, lossy bool) *harness {
	b := newHarness(t, func(c *netsync.Config) { c.Repeat = true })
	b.greet()
	if lossy {
		b.loseOne()
	}
	return b
}

func (h *harness) greet() {
	h.do(h.m.Met(h.now, "a"))
	for asks := take[*netsync.Ask](h); len(asks) > 0; asks = take[*netsync.Ask](h) {
		h.pass(100)
		h.answer(asks[0], h.hello(), nil)
	}
}

// poll makes the node send one request to "a", and returns its first copy.
func (h *harness) poll() *netsync.Ask {
	h.request(node.Ask{From: "a", Request: node.Request{Want: node.WantPool}})
	return take[*netsync.Ask](h)[0]
}

// repeatsWithin lets time pass without any reply, and returns the requests that the node sends in the meantime.
func (h *harness) repeatsWithin(ms chain.Time) []*netsync.Ask {
	for range ms / 10 {
		h.pass(10)
	}
	return take[*netsync.Ask](h)
}

// loseOne makes the node observe a lost request.
func (h *harness) loseOne() {
	h.poll()
	h.answer(h.repeatsWithin(200)[0], node.Answer{}, nil)
	take[netsync.Cancel](h)
}

func TestAnswerToRetryCancelsOriginalRequest(t *testing.T) {
	b := repeating(t, false)
	first := b.poll()
	if n := len(b.repeatsWithin(140)); n != 0 {
		t.Fatalf("%d repeats before the reply is overdue", n)
	}
	again := b.repeatsWithin(60)
	if len(again) != 1 || again[0].Original != first {
		t.Fatalf("repeats of an overdue request: %+v", again)
	}
	missing := node.Answer{IDs: []chain.Hash{{1}}}
	b.answer(again[0], missing, nil)
	if cancelled := take[netsync.Cancel](b); len(cancelled) != 1 || cancelled[0].Ask != first {
		t.Errorf("cancelled %+v, want the original", cancelled)
	}
	b.answer(first, missing, nil)
	if asks := take[*netsync.Ask](b); len(asks) != 1 || asks[0].Request.Want != node.WantPoolTxs {
		t.Errorf("two answers to one request led to %+v, want one request for the transaction", asks)
	}
}

func TestRepeatsArePromptAfterPause(t *testing.T) {
	for name, c := range map[string]struct {
		pinged  chain.Time
		replies []chain.Time
		lossy   bool
		prompt  bool
	}{
		"this node was paused":  {pinged: 100, replies: []chain.Time{30_000}, prompt: true},
		"the peer was paused":   {pinged: 100, replies: []chain.Time{4000, 100}, lossy: true, prompt: true},
		"the link is congested": {pinged: 100, replies: []chain.Time{4000, 100}},
		"the delays vary":       {pinged: 2000, replies: []chain.Time{4000, 100}, lossy: true},
	} {
		b := newHarness(t, func(cfg *netsync.Config) {
			cfg.Repeat, cfg.RoundTrip = true, func(node.Peer) chain.Time { return c.pinged }
		})
		b.greet()
		if c.lossy {
			b.loseOne()
		}
		for _, took := range c.replies {
			a := b.poll()
			b.pass(took)
			b.answer(a, node.Answer{}, nil)
			take[*netsync.Ask](b)
		}
		b.poll()
		if prompt := len(b.repeatsWithin(200)) > 0; prompt != c.prompt {
			t.Errorf("%s: a request is repeated within two round trips: %t", name, prompt)
		}
	}
}

func TestRequestRetriesStopAtFirstReply(t *testing.T) {
	for name, reply := range map[string]func(*netsync.Ask) netsync.Step{
		"receipt": (*netsync.Ask).Acknowledged, "first byte": (*netsync.Ask).Began,
	} {
		b := repeating(t, true)
		a := b.poll()
		b.do(b.m.Run(b.now, reply(a)))
		if n := len(b.repeatsWithin(5000)); n != 0 {
			t.Errorf("%d repeats after a %s", n, name)
		}
		b.answer(a, node.Answer{}, netsync.ErrGone)
		if len(take[netsync.Note](b)) != 1 {
			t.Errorf("silence after a %s is not a failure", name)
		}
	}
}

func TestRequestIsNotRetriedWhileAnotherAnswerIsArriving(t *testing.T) {
	b := repeating(t, false)
	large := b.poll()
	b.poll()
	b.do(b.m.Run(b.now, large.Began()))
	if n := len(b.repeatsWithin(3000)); n != 0 {
		t.Errorf("%d repeats while another answer is arriving", n)
	}
	b.answer(large, node.Answer{}, nil)
	if early, late := len(b.repeatsWithin(90)), len(b.repeatsWithin(400)); early != 0 || late == 0 {
		t.Errorf("%d repeats right after the other answer, and %d later", early, late)
	}
}

// A peer that never replies draws a limited number of repeats: few, unless the node has seen messages get lost.
func TestRetriesToSilentPeerAreLimited(t *testing.T) {
	for lossy, most := range map[bool]int{false: 24 + 50, true: 256 + 50} {
		b := repeating(t, lossy)
		repeats := 0
		for range 20 {
			copies := append([]*netsync.Ask{b.poll()}, b.repeatsWithin(5000)...)
			repeats += len(copies) - 1
			if open := len(copies) - len(take[netsync.Cancel](b)); open > 5 {
				t.Errorf("%d copies of a request are in flight", open)
			}
			for _, a := range copies {
				b.answer(a, node.Answer{}, netsync.ErrGone)
			}
			take[netsync.Cancel](b)
		}
		if failed := len(take[netsync.Note](b)); repeats > most || repeats < most-10 || failed != 20 {
			t.Errorf("lossy %t: %d repeats in 100 s and %d failures, want almost %d and 20", lossy, repeats, failed, most)
		}
	}
}

func TestRetriesContinueAfterRequestFailsOnlyOnLossyLinks(t *testing.T) {
	for _, lossy := range []bool{false, true} {
		b := repeating(t, lossy)
		first := b.poll()
		b.repeatsWithin(400)
		b.answer(first, node.Answer{}, errors.New("the stream was reset"))
		if failed, goesOn := len(take[netsync.Note](b)) > 0, len(b.repeatsWithin(1000)) > 0; failed == lossy || goesOn != lossy {
			t.Errorf("lossy %t: failed %t, repeated further %t", lossy, failed, goesOn)
		}
	}
}

func TestRequestRetriesStopWhenPeerDisconnects(t *testing.T) {
	b := repeating(t, false)
	b.poll()
	b.do(b.m.Left(b.now, "a"))
	if n := len(b.repeatsWithin(1000)); n != 0 {
		t.Errorf("%d repeats to a peer that has left", n)
	}
}

func TestRepeatedHelloCarriesCurrentTimeOnlyIfMessagesGetLost(t *testing.T) {
	for _, lossy := range []bool{false, true} {
		b := repeating(t, lossy)
		b.do(b.m.Greet(b.now))
		var times []chain.Time
		for _, a := range b.repeatsWithin(1000)[1:] {
			times = append(times, a.Request.Hello.Time)
		}
		if len(times) < 2 || lossy && len(slices.Compact(slices.Clone(times))) != len(times) || !lossy && slices.Max(times) != 0 {
			t.Errorf("lossy %v: times in the repeats: %v", lossy, times)
		}
	}
}

func TestOnlyOneRequestIsRepeatedUntilLossIsProven(t *testing.T) {
	b := repeating(t, false)
	first, _ := b.poll(), b.poll()
	again := b.repeatsWithin(1000)
	if len(again) == 0 || slices.ContainsFunc(again, func(a *netsync.Ask) bool { return a.Original != first }) {
		t.Fatalf("repeats: %+v, want only some of the first request", again)
	}
	b.answer(again[len(again)-1], node.Answer{}, nil)
	if len(b.repeatsWithin(500)) == 0 {
		t.Error("the second request is not repeated after the first was answered")
	}
}
