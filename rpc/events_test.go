package rpc

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
)

// serveEvents starts a server with an event feed.
func serveEvents(t *testing.T, f *Feed) *Server {
	t.Helper()
	b := newFakeNode(t).backend()
	b.Events = f
	return serveBackend(t, b)
}

// watcher is a client of the event stream.
type watcher struct {
	t    *testing.T
	r    *bufio.Reader
	body io.ReadCloser
}

type receivedEvent struct{ id, name, data string }

// watch opens a stream and waits for the greeting, after which no event is missed.
func watch(t *testing.T, s *Server, last string) *watcher {
	t.Helper()
	return greeted(t, follow(t, s, func(r *http.Request) {
		if last != "" {
			r.Header.Set("Last-Event-ID", last)
		}
	}))
}

// greeted reads the greeting of a stream.
func greeted(t *testing.T, answer *http.Response) *watcher {
	t.Helper()
	if answer.StatusCode != http.StatusOK || answer.Header.Get("Content-Type") != "text/event-stream" {
		t.Fatalf("status %d, %s", answer.StatusCode, answer.Header.Get("Content-Type"))
	}
	w := &watcher{t, bufio.NewReader(answer.Body), answer.Body}
	if e := w.block(); e.name != "" {
		t.Fatalf("greeted with %+v", e)
	}
	return w
}

func follow(t *testing.T, s *Server, change func(*http.Request)) *http.Response {
	t.Helper()
	return send(t, http.MethodGet, "http://"+s.Addr()+"/events", "", withPassword, change)
}

// block reads up to an empty line. Comments are returned as events named ":".
func (w *watcher) block() (e receivedEvent) {
	for {
		line, err := w.r.ReadString('\n')
		if err != nil {
			return receivedEvent{name: "end", data: err.Error()}
		}
		line = strings.TrimSuffix(line, "\n")
		key, value, _ := strings.Cut(line, ": ")
		switch key {
		case "":
			return e
		case "id":
			e.id = value
		case "event":
			e.name = value
		case "data":
			e.data = value
		case ":":
			e.name = ":"
		}
	}
}

func (w *watcher) next() receivedEvent {
	for {
		if e := w.block(); e.name != ":" && e.name != "" {
			return e
		}
	}
}

// expect checks that the next events are those of publishEvents with the same range, and returns the last one.
func (w *watcher) expect(from, to int) (e receivedEvent) {
	w.t.Helper()
	for i := from; i < to; i++ {
		e = w.next()
		if e.name != EventTip || fromJSON[TipEvent](w.t, e.data).Height != uint64(i) {
			w.t.Fatalf("heard %.200v, want number %d", e, i)
		}
	}
	return e
}

func publishEvents(f *Feed, from, to int) {
	for i := from; i < to; i++ {
		f.Tell(Event{EventTip, TipEvent{Peer: "alice", Height: uint64(i)}})
	}
}

func TestEventStreamRejectsUnauthorisedRequests(t *testing.T) {
	s := serveEvents(t, NewFeed())
	for what, c := range map[string]struct {
		status int
		change func(*http.Request)
	}{
		"nobody":       {401, withoutPassword},
		"wrong":        {401, func(r *http.Request) { r.SetBasicAuth(testUser, "guess") }},
		"rebound":      {403, func(r *http.Request) { r.Host = "evil.example" }},
		"POST":         {405, func(r *http.Request) { r.Method = http.MethodPost }},
		"cross-origin": {403, func(r *http.Request) { r.Method = http.MethodPost; r.Header.Set("Origin", "https://evil.example") }},
		"password":     {200, unchanged},
	} {
		if got := follow(t, s, c.change).StatusCode; got != c.status {
			t.Errorf("%s: status %d, want %d", what, got, c.status)
		}
	}
}

func TestEventStreamResumesAfterLastEventID(t *testing.T) {
	f := NewFeed()
	s := serveEvents(t, f)
	publishEvents(f, 0, 5)
	first := watch(t, s, "")
	publishEvents(f, 5, 10)
	last := first.expect(5, 8)
	first.body.Close()
	again := watch(t, s, last.id)
	again.expect(8, 10)
	publishEvents(f, 10, 11)
	again.expect(10, 11)
	watch(t, s, f.life+"--1").expect(0, 1)
}

// A client that resumes after an unavailable event receives one gap event, followed by
// new events.
func TestEventStreamReportsGapForUnavailableEvents(t *testing.T) {
	f := NewFeed()
	s := serveEvents(t, f)
	publishEvents(f, 0, maxTold+1)
	for what, id := range map[string]string{
		"forgotten": f.life + "--1", "another life": "other-7", "future": fmt.Sprintf("%s-%d", f.life, 10*maxTold),
		"nonsense": "x", "no number": f.life + "-x", "below": f.life + "--2", "too large": f.life + "-99999999999999999999",
	} {
		w := watch(t, s, id)
		gap := w.next()
		if gap.name != EventGap || gap.id != fmt.Sprintf("%s-%d", f.life, f.next-1) || !strings.Contains(gap.data, "read the chain") {
			t.Errorf("%s: heard %+v", what, gap)
		}
		n := int(f.next)
		publishEvents(f, n, n+1)
		w.expect(n, n+1)
	}
}

// When the backend is replaced, event streams and waiting calls end: the former node reports nothing any more.
func TestReplaceSendsGapAndEndsLongPolls(t *testing.T) {
	w := newFakeNode(t)
	b := w.backend()
	b.Events = NewFeed()
	s := serveBackend(t, b)
	stream := watch(t, s, "")
	asked := make(chan int, 2) // the call checks the tip a second time only if it was already waiting
	answered := make(chan struct{})
	w.listen(asked)
	go func() {
		defer close(answered)
		contains(t, "the error", wantError(t, s, Misc, "waitforblockheight", 99), "revertstate")
	}()
	<-asked
	b.Events = NewFeed()
	if err := s.Replace(b); err != nil {
		t.Fatal(err)
	}
	equal(t, "the stream", stream.next().name, EventGap)
	publishEvents(b.Events, 0, 2)
	stream.expect(0, 2)
	<-answered
}

func TestStreamSendsHeartbeatsDuringPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, w := NewFeed(), httptest.NewRecorder()
		before := f.lastID()
		publishEvents(f, 0, 1)
		ctx, cancel := context.WithTimeout(t.Context(), maxEvery-time.Second)
		defer cancel()
		f.stream(ctx, w, before, maxEvery)
		equal(t, "heartbeats", strings.Count(w.Body.String(), "\n:\n"), 3)
	})
}

func TestEventsPathMayFollowURLWithSlash(t *testing.T) {
	answer := send(t, http.MethodGet, "http://"+serveEvents(t, NewFeed()).Addr()+"//events", "", withPassword)
	greeted(t, answer)
	equal(t, "the path after redirects", answer.Request.URL.Path, "//events")
}

func TestEventBufferIsBoundedInBytes(t *testing.T) {
	f := NewFeed()
	large := GapEvent{strings.Repeat("x", 1<<20)}
	for range 20 {
		f.Tell(Event{EventGap, large})
	}
	if len(f.told) != 7 || f.bytes > maxToldSize || f.next != 20 {
		t.Errorf("%d events of %d bytes are kept, of %d", len(f.told), f.bytes, f.next)
	}
}

// encodeCounter counts how often it is encoded.
type encodeCounter struct{ encoded *atomic.Int64 }

func (c encodeCounter) MarshalJSON() ([]byte, error) {
	c.encoded.Add(1)
	return []byte(`{"height":1}`), nil
}

// An event is encoded once for all clients, and not at all without clients.
func TestEventsAreEncodedOnceForAllClients(t *testing.T) {
	f := NewFeed()
	s := serveEvents(t, f)
	var encoded atomic.Int64
	for range 100 {
		f.Tell(Event{EventTip, encodeCounter{&encoded}})
	}
	if n := encoded.Load(); n != 0 {
		t.Fatalf("nobody listens, and %d were encoded", n)
	}
	var done sync.WaitGroup
	for range 8 {
		w := watch(t, s, f.life+"-59")
		done.Go(func() {
			for range 40 {
				w.next()
			}
		})
	}
	done.Wait()
	if n := encoded.Load(); n != 40 {
		t.Errorf("the last 40 were encoded %d times", n)
	}
}

// The estimated sizes of events, which limit the feed, are close to the encoded sizes.
func TestEventSizeEstimatesAreCloseToEncodedSizes(t *testing.T) {
	id, why := chain.Hash{255}, strings.Repeat("y", 90)
	many := ReorgEvent{Undone: make([]chain.Hash, 500), Applied: make([]chain.Hash, 500)}
	for range MaxFates {
		many.Txs = append(many.Txs, TxFate{ID: id, Fate: "expired in a long word", By: &id, Block: &id, Why: why})
	}
	for _, e := range []Event{
		{EventReorg, many},
		{EventConnected, BlockEvent{ID: id, Height: 1 << 60, Prev: id, Time: 1 << 31}},
		{EventRemoved, TxEvent{ID: id, Size: 1 << 20, Fee: 1 << 60, Reason: "expired in a long word", By: &id, Block: &id}},
		{EventTip, TipEvent{Peer: why, ID: id, Height: 1 << 60}},
		{EventGap, GapEvent{why}},
	} {
		one := feedEvent{number: 1 << 60, event: e}
		if n := len(one.encoded("0123456789")); n > e.size() {
			t.Errorf("%s takes %d bytes and counts as %d", e.Name, n, e.size())
		}
	}
}

// A client that does not read is disconnected, without affecting others.
func TestSlowEventSubscriberIsDisconnected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFakeNode(t).backend()
		b.Events = NewFeed()
		s, pipe := servePipes(t, b)
		client := http.Client{Transport: &http.Transport{DialContext: pipe}}
		const url = "http://" + testUser + ":" + testPassword + "@localhost/events"
		slow, quick := greeted(t, must(client.Get(url))), greeted(t, must(client.Get(url)))
		defer quick.body.Close()
		for n, want := range []int{2, 1, 1} {
			publishEvents(b.Events, n, n+1)
			quick.expect(n, n+1)
			time.Sleep(takeTimeout - time.Millisecond)
			equal(t, "watchers", len(s.watchers), want)
		}
		if e := slow.next(); e.name != "end" || e.data == io.EOF.Error() {
			t.Errorf("the slow watcher heard %+v, want a stream that is cut short", e)
		}
	})
}

func TestEventSubscribersBeyondLimitAreRejected(t *testing.T) {
	s := serveEvents(t, NewFeed())
	for range maxWatchers {
		s.watchers <- struct{}{}
	}
	answer := follow(t, s, unchanged)
	if answer.StatusCode != http.StatusServiceUnavailable || answer.Header.Get("Retry-After") == "" {
		t.Errorf("status %d", answer.StatusCode)
	}
	<-s.watchers
	watch(t, s, "")
}

func TestIdleEventStreamSendsKeepalives(t *testing.T) {
	f := NewFeed()
	f.beat = time.Millisecond
	w := watch(t, serveEvents(t, f), "")
	for range 3 {
		if e := w.block(); e.name != "" && e.name != ":" {
			t.Fatalf("heard %+v", e)
		}
	}
}

func TestEventsReachTwoHundredSubscribers(t *testing.T) {
	const watchers, events = 200, 300
	f := NewFeed()
	s := serveEvents(t, f)
	var all []*watcher
	for range watchers {
		all = append(all, watch(t, s, ""))
	}
	var done sync.WaitGroup
	errs := make([]error, watchers)
	for i, w := range all {
		done.Go(func() {
			for n := range events {
				if e := w.next(); e.id != fmt.Sprintf("%s-%d", f.life, n) {
					errs[i] = fmt.Errorf("watcher %d heard %+v, want number %d", i, e, n)
					return
				}
			}
		})
	}
	publishEvents(f, 0, events)
	done.Wait()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// BenchmarkTell measures an event without clients.
func BenchmarkTell(b *testing.B) {
	f := NewFeed()
	for b.Loop() {
		f.Tell(Event{EventAccepted, TxEvent{Size: 200, Fee: 1000, Reason: "added"}})
	}
}
