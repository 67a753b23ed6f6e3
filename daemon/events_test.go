package daemon_test

import (
	"bufio"
	"context"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node/mempool"
	"cairn/rpc"
	"cairn/test/testproc"
)

// event is an event as received by a client.
type event struct{ id, name, data string }

// stream is a client's connection to /events.
type stream struct {
	t     *testing.T
	lines *bufio.Scanner
	heard []event
}

const rpcUser, rpcPassword = "me", "secret"

func (tn *testNode) serve() *rpc.Server {
	tn.t.Helper()
	s, err := rpc.Start(rpc.Config{Listen: "127.0.0.1:0", User: rpcUser, Password: rpcPassword}, tn.Backend)
	if err != nil {
		tn.t.Fatal(err)
	}
	tn.t.Cleanup(func() {
		if err := s.Close(context.Background()); err != nil {
			tn.t.Error(err)
		}
	})
	return s
}

// listen connects to /events, and receives the events after a given one or from now on.
func listen(t *testing.T, s *rpc.Server, last string) *stream {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+s.Addr()+"/events", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.SetBasicAuth(rpcUser, rpcPassword)
	if last != "" {
		r.Header.Set("Last-Event-ID", last)
	}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: patience}
	answer, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { answer.Body.Close() })
	if answer.StatusCode != http.StatusOK {
		t.Fatalf("status %d", answer.StatusCode)
	}
	w := &stream{t: t, lines: bufio.NewScanner(answer.Body)}
	w.lines.Buffer(nil, 1<<20)
	w.read() // the greeting
	return w
}

// read reads up to an empty line.
func (s *stream) read() (e event) {
	s.t.Helper()
	for s.lines.Scan() {
		key, value, _ := strings.Cut(s.lines.Text(), ": ")
		switch key {
		case "":
			return e
		case "id":
			e.id = value
		case "event":
			e.name = value
		case "data":
			e.data = value
		}
	}
	s.t.Fatalf("the stream ended: %v", s.lines.Err())
	return e
}

// until reads events up to the first one that fits.
func (s *stream) until(fits func(event) bool) event {
	s.t.Helper()
	for {
		e := s.read()
		if e.name != "" {
			s.heard = append(s.heard, e)
		}
		if fits(e) {
			return e
		}
	}
}

// ever returns an event that fits, from those already read or by reading more: a claim of a tip can arrive before
// or after its blocks.
func (s *stream) ever(fits func(event) bool) event {
	s.t.Helper()
	if i := slices.IndexFunc(s.heard, fits); i >= 0 {
		return s.heard[i]
	}
	return s.until(fits)
}

// about matches events with the given name that contain an id.
func about(name string, id chain.Hash) func(event) bool {
	return func(e event) bool { return e.name == name && strings.Contains(e.data, id.String()) }
}

// follows replays the received block events on top of a chain, and checks that each one fits the previous one.
func (s *stream) follows(tip chain.Hash) chain.Hash {
	s.t.Helper()
	for _, e := range s.heard {
		b := rpc.BlockEvent{}
		if e.name == rpc.EventConnected || e.name == rpc.EventDisconnected {
			b = testproc.Decode[rpc.BlockEvent](s.t, e.data)
		}
		switch {
		case e.name == rpc.EventConnected && b.Prev == tip:
			tip = b.ID
		case e.name == rpc.EventDisconnected && b.ID == tip:
			tip = b.Prev
		case b != rpc.BlockEvent{}, e.name == rpc.EventGap:
			s.t.Errorf("unexpected event after block %v: %+v", tip, e)
		}
	}
	return tip
}

func TestReorgPublishesBlockAndPaymentEvents(t *testing.T) {
	p := chain.Regtest()
	a, b := startPair(t, config(t, p))
	server := a.serve()
	w := listen(t, server, "")
	base := a.generate(2)
	until(t, "b follows", sameTip(a, b))
	b.online(false)
	linked(t, 0, a, b)

	left, right, bystander := pay(p, 0, 1000, 1), pay(p, 0, 2000, 2), pay(p, 3, 1000, 4)
	a.submit(left)
	a.submit(bystander)
	b.submit(right)
	lost := a.generate(2)
	middle := w.until(about(rpc.EventRemoved, bystander.ID()))
	got := testproc.Decode[rpc.TxEvent](t, middle.data)
	if got.Reason != string(mempool.Confirmed) || got.Block == nil || *got.Block != lost[0] || got.Fee != 1000 {
		t.Errorf("the event of the confirmed payment is %s", middle.data)
	}
	won := b.generate(3)
	b.online(true)
	told := testproc.Decode[rpc.ReorgEvent](t, w.until(about(rpc.EventReorg, won[2])).data)
	checkReorg(t, told, base[1], lost, won)
	if n := a.moves(); n != 1 {
		t.Errorf("the log contains %d", n)
	}
	checkFates(t, told, left.ID(), right.ID(), bystander.ID(), won)
	back := testproc.Decode[rpc.TxEvent](t, w.until(func(e event) bool {
		return about(rpc.EventAccepted, bystander.ID())(e) && strings.Contains(e.data, "returned")
	}).data)
	if back.Size != bystander.Size() {
		t.Errorf("the event of the returned payment is %+v", back)
	}
	tip := testproc.Decode[rpc.TipEvent](t, w.ever(about(rpc.EventTip, won[2])).data)
	if tip.Peer != b.Backend.Network.Local().ID || tip.Height != 5 {
		t.Errorf("the event of b's tip is %+v", tip)
	}
	if end := w.follows(p.GenesisID()); end != won[2] {
		t.Errorf("the blocks lead to %v, want %v", end, won[2])
	}
	resumes(t, listen(t, server, middle.id), w, middle)
}

func checkReorg(t *testing.T, got rpc.ReorgEvent, ancestor chain.Hash, lost, won []chain.Hash) {
	t.Helper()
	undone := slices.Clone(lost)
	slices.Reverse(undone)
	if got.Depth != 2 || got.Ancestor != (rpc.BlockName{ID: ancestor, Height: 2}) || !slices.Equal(got.Undone, undone) ||
		!slices.Equal(got.Applied, won) {
		t.Errorf("the event of the reorganisation is %+v", got)
	}
}

func checkFates(t *testing.T, got rpc.ReorgEvent, loser, winner, bystander chain.Hash, won []chain.Hash) {
	t.Helper()
	fates := map[chain.Hash]rpc.TxFate{}
	for _, f := range got.Txs {
		fates[f.ID] = f
	}
	f := fates[loser]
	if len(fates) != 2 || f.Fate != string(mempool.Conflicted) || f.By == nil || *f.By != winner ||
		f.Block == nil || !slices.Contains(won, *f.Block) {
		t.Errorf("the fate of the ruled out payment is %+v", got.Txs)
	}
	if f := fates[bystander]; f.Fate != string(mempool.Returned) {
		t.Errorf("the fate of the unrelated payment is %+v", f)
	}
}

// resumes checks that a client that reconnects receives the events it missed.
func resumes(t *testing.T, again, w *stream, from event) {
	t.Helper()
	last := w.heard[len(w.heard)-1]
	again.until(func(e event) bool { return e == last })
	i := slices.Index(w.heard, from)
	if !reflect.DeepEqual(again.heard, w.heard[i+1:]) {
		t.Errorf("received %d events after reconnecting, want %d", len(again.heard), len(w.heard[i+1:]))
	}
}

// The block events stay consistent when a branch is invalidated and reconsidered, and when blocks arrive faster
// than their events are published.
func TestBlockEventsStayConsistentAcrossInvalidation(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	w := listen(t, a.serve(), "")
	ids := a.generate(600) // more than one look returns
	a.invalidate(ids[590])
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	other := payAll(p, chaintest.Funds(p, 0), 0, 90_000, 2)
	a.submit(other)
	gone := testproc.Decode[rpc.TxEvent](t, w.until(about(rpc.EventRemoved, tx.ID())).data)
	if gone.Reason != string(mempool.Replaced) || gone.By == nil || *gone.By != other.ID() {
		t.Errorf("the event of the replaced payment is %+v", gone)
	}
	side := a.generate(1)
	a.reconsider(ids[590])
	end := a.generate(1)
	w.until(about(rpc.EventConnected, end[0]))
	if tip := w.follows(p.GenesisID()); tip != a.tip().ID {
		t.Errorf("the blocks lead to %v, want %v", tip, a.tip().ID)
	}
	left := w.heard[slices.IndexFunc(w.heard, about(rpc.EventReorg, side[0])):]
	if r := testproc.Decode[rpc.ReorgEvent](t, left[0].data); r.Depth != 1 || len(r.Applied) != 10 || r.Ancestor.Height != 590 {
		t.Errorf("the event of the return to the old branch is %+v", r)
	}
}
