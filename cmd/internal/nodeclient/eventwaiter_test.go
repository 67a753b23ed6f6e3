package nodeclient

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"cairn/rpc"
)

// eventServer sends an event for each word that it receives, and closes the connection at "". It accepts only one
// subscription, so that the waiter cannot renew it before the test has looked.
func eventServer(t *testing.T, words <-chan string) func() (*rpc.Client, error) {
	t.Helper()
	var subscribed atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/events" || subscribed.Swap(true) {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprint(w, "retry: 3000\nid: life--1\n\n")
		for {
			_ = http.NewResponseController(w).Flush()
			select {
			case <-r.Context().Done():
				return
			case name := <-words:
				if name == "" {
					return
				}
				fmt.Fprintf(w, "event: %s\ndata: {}\n\n", name)
			}
		}
	}))
	t.Cleanup(server.Close)
	return FixedNode(rpc.Dial(server.Listener.Addr().String(), rpc.Password("a", "b")))
}

const never = time.Hour

func TestEventWaiterWakesOnEvents(t *testing.T) {
	words := make(chan string)
	b, down := WaitForEvents(t.Context(), eventServer(t, words))
	defer down()
	if !b.Wait(t.Context(), never, never) {
		t.Fatal("no wake-up after the subscription")
	}
	for range 3 {
		words <- rpc.EventTip
		if !b.Wait(t.Context(), never, never) || b.following.Load() != 1 {
			t.Fatal("no wake-up after an event")
		}
	}
	words <- "" // closes the connection
	if !b.Wait(t.Context(), never, never) || b.following.Load() != 0 {
		t.Error("no wake-up after the connection closed")
	}
}

// Nodes without an event stream are polled often.
func TestEventWaiterPollsNodeWithoutEventStream(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	old := FixedNode(rpc.Dial(server.Listener.Addr().String(), rpc.Password("a", "b")))
	words := make(chan string)
	b, down := WaitForEvents(t.Context(), old, eventServer(t, words))
	defer down()
	if !b.Wait(t.Context(), never, 0) { // the second node confirms the subscription
		t.Fatal("no wake-up after the subscription")
	}
	if !b.Wait(t.Context(), time.Millisecond, never) {
		t.Error("no wake-up after the short interval")
	}
	if (*EventWaiter)(nil).Wait(t.Context(), time.Millisecond, never) != true {
		t.Error("a nil waiter does not wake up after the short interval")
	}
}
