package netsync_test

import (
	"errors"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p/netsync"
	"cairn/store"
)

const start = chain.Time(4_000_000_000_000)

// harness is a Machine driven by the test: actions are queued until the test carries them out.
type harness struct {
	*testing.T
	m       *netsync.Machine
	n       *node.Node
	p       *chain.Params
	now     chain.Time
	actions []netsync.Action
}

func newHarness(t *testing.T, change func(*netsync.Config)) *harness {
	t.Helper()
	p := chaintest.Easy()
	n, err := node.New(start, node.Config{Params: p, Store: store.NewMemory(p), Peer: "me"})
	if err != nil {
		t.Fatal(err)
	}
	cfg := netsync.Config{Node: n}
	if change != nil {
		change(&cfg)
	}
	return &harness{T: t, m: netsync.New(cfg), n: n, p: p, now: start}
}

// do queues the actions of a call.
func (h *harness) do(actions []netsync.Action, err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
	h.actions = append(h.actions, actions...)
}

// request makes the node send requests.
func (h *harness) request(asks ...node.Ask) {
	h.Helper()
	_, actions, err := h.m.Do(h.now, func(node.Behaviour, chain.Time) (node.Outcome, error) { return node.Outcome{Ask: asks}, nil })
	h.do(actions, err)
}

// take removes the actions of one type from the queue and returns them.
func take[A netsync.Action](b *harness) (list []A) {
	b.actions = slices.DeleteFunc(b.actions, func(a netsync.Action) bool {
		one, ok := a.(A)
		if ok {
			list = append(list, one)
		}
		return ok
	})
	return list
}

// work runs all queued checks.
func (h *harness) work() {
	h.Helper()
	for list := take[netsync.Work](h); len(list) > 0; list = take[netsync.Work](h) {
		for _, w := range list {
			h.do(h.m.Run(h.now, w.Run(netsync.Checks{Params: h.p})))
		}
	}
}

// answer answers a request.
func (h *harness) answer(a *netsync.Ask, got node.Answer, err error) {
	h.Helper()
	h.do(h.m.Run(h.now, a.Answered(netsync.Checks{Params: h.p}, got, err)))
	h.work()
}

// pass advances the clock and runs the steps whose wait has ended.
func (h *harness) pass(ms chain.Time) {
	h.Helper()
	h.now += ms
	for _, w := range take[netsync.Wait](h) {
		if w.For > ms {
			w.For -= ms
			h.actions = append(h.actions, w)
			continue
		}
		h.do(h.m.Run(h.now, w.Then))
	}
}

func (h *harness) hello() node.Answer { return node.Answer{Hello: h.n.OurHello(h.now)} }

// A peer gets a hello when it connects, and another when it starts to receive our gossip. A failed hello is
// repeated with increasing delays, unless the peer has left.
func TestHandshakeIsSentOnConnectAndRetriedWithBackoff(t *testing.T) {
	b := newHarness(t, nil)
	hellos := func() []*netsync.Ask {
		return slices.DeleteFunc(take[*netsync.Ask](b), func(a *netsync.Ask) bool { return a.Request.Want != node.WantHello })
	}
	b.do(b.m.Joined(b.now, "a"))
	first := hellos()
	if len(first) != 1 || first[0].To != "a" {
		t.Fatalf("%d hellos to a new peer", len(first))
	}
	b.answer(first[0], node.Answer{}, netsync.ErrGone)
	b.pass(999)
	if n := len(hellos()); n != 0 {
		t.Errorf("a failed hello was repeated too early, %d times", n)
	}
	b.pass(1000)
	again := hellos()
	if len(again) != 1 {
		t.Fatalf("%d hellos after one failed", len(again))
	}
	b.do(b.m.Settled(b.now, "a"))
	b.answer(again[0], b.hello(), nil)
	last := hellos()
	if len(last) != 1 {
		t.Fatalf("%d hellos to a peer that now receives our gossip", len(last))
	}
	b.answer(last[0], b.hello(), nil)
	if n := len(hellos()); n != 0 {
		t.Errorf("%d hellos too many", n)
	}
	b.do(b.m.Joined(b.now, "b"))
	late := hellos()
	b.do(b.m.Left(b.now, "b"))
	b.answer(late[0], b.hello(), nil)
	if slices.ContainsFunc(b.n.Claims(), func(c node.Claim) bool { return c.Peer == "b" }) {
		t.Error("a peer that left counts as a neighbour")
	}
}

// Our tip is claimed shortly after it changed, at most once a second, and otherwise every ten seconds.
func TestOwnTipIsAnnouncedPeriodically(t *testing.T) {
	b := newHarness(t, nil)
	b.do(b.m.Start(b.now))
	b.pass(10_000)
	if n := len(take[netsync.PublishTip](b)); n != 1 {
		t.Errorf("%d claims after ten seconds", n)
	}
	b.pass(1000)
	for range 5 {
		c := chaintest.Check(b.p, chaintest.Block(b.p, b.n.Best(), chaintest.Plan{}))
		out, actions, err := b.m.SubmitBlock(b.now, c)
		b.do(actions, err)
		if out.Disposition != node.Accept {
			t.Fatal(out.Why)
		}
		b.pass(50)
	}
	claims := take[netsync.PublishTip](b)
	if len(claims) != 1 || claims[0].Claim.Height != 1 {
		t.Errorf("claims after five blocks within a second: %+v", claims)
	}
	b.pass(1000)
	b.pass(50)
	if claims = take[netsync.PublishTip](b); len(claims) != 1 || claims[0].Claim.Height != 5 {
		t.Errorf("claims a second later: %+v", claims)
	}
	if n := len(take[netsync.PublishBlock](b)); n != 5 {
		t.Errorf("%d of 5 blocks were published", n)
	}
}

var errDisk = errors.New("the disk has failed")

// lostHeaderStore is a store that cannot read one header.
type lostHeaderStore struct {
	*store.Memory
	lost chain.Hash
}

func (s lostHeaderStore) Entry(id chain.Hash) (node.Entry, error) {
	if id == s.lost {
		return node.Entry{}, errDisk
	}
	return s.Memory.Entry(id)
}

func TestMachineReturnsNoActionsAfterFailedRead(t *testing.T) {
	p, lost := chaintest.Easy(), chain.Hash{1}
	n, err := node.New(start, node.Config{Params: p, Store: lostHeaderStore{store.NewMemory(p), lost}})
	if err != nil {
		t.Fatal(err)
	}
	_, actions, err := netsync.New(netsync.Config{Node: n}).Do(start, func(node.Behaviour, chain.Time) (node.Outcome, error) {
		return node.Outcome{Moved: !n.Invalid(lost)}, nil
	})
	if len(actions) > 0 || !errors.Is(err, errDisk) {
		t.Errorf("got the actions %v and the error %v", actions, err)
	}
}
