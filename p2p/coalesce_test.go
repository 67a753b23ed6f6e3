package p2p

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
)

// recordingStream reports each call on a channel: the data of a write, "close" or "reset". Calls block while the
// channel is full.
type recordingStream struct {
	network.Stream
	calls chan string
	err   error
}

func (s recordingStream) Write(b []byte) (int, error) {
	s.calls <- string(b)
	return len(b), s.err
}

func (s recordingStream) Close() error {
	s.calls <- "close"
	return nil
}

func (s recordingStream) Reset() error {
	s.calls <- "reset"
	return nil
}

func (s recordingStream) expect(t *testing.T, want ...string) {
	t.Helper()
	synctest.Wait()
	var got []string
	for len(s.calls) > 0 {
		got = append(got, <-s.calls)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("the stream got %.20q, want %.20q", got, want)
	}
}

func writeEach(t *testing.T, s network.Stream, messages ...string) {
	t.Helper()
	for _, m := range messages {
		n, err := s.Write([]byte(m))
		if n != len(m) || err != nil {
			t.Errorf("wrote %d of %d bytes: %v", n, len(m), err)
		}
	}
}

func TestCoalescingDelaysOnlyMessagesThatFollowClosely(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		wire := recordingStream{calls: make(chan string, 10)}
		s := newCoalescingStream(wire)
		writeEach(t, s, "a", "b", "c")
		wire.expect(t, "a")
		time.Sleep(coalesceFor)
		wire.expect(t, "bc")

		time.Sleep(coalesceFor)
		large := strings.Repeat("x", coalesceMax)
		writeEach(t, s, "d", "e", large, "f")
		wire.expect(t, "d", "e"+large)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		wire.expect(t, "f", "close")
	})
}

func TestCoalescingBlocksWhilePeerDoesNotRead(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		wire := recordingStream{calls: make(chan string, 1)}
		s := newCoalescingStream(wire)
		writeEach(t, s, "a", "b")
		time.Sleep(time.Second)
		written := make(chan struct{})
		go func() {
			defer close(written)
			writeEach(t, s, "c")
		}()
		time.Sleep(time.Second)
		select {
		case <-written:
			t.Error("a message was collected although the previous ones are not sent")
		default:
		}
		for _, want := range []string{"a", "b", "c"} {
			expect(t, wire.calls, want)
		}
	})
}

func TestCoalescingResetsStreamAfterDelayedWriteFails(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		wire := &recordingStream{calls: make(chan string, 10)}
		s := newCoalescingStream(wire)
		writeEach(t, s, "a")
		wire.err = errors.New("broken")
		writeEach(t, s, "b")
		time.Sleep(coalesceFor)
		wire.expect(t, "a", "b", "reset")
		_, err := s.Write([]byte("c"))
		if !errors.Is(err, wire.err) {
			t.Errorf("the next write returns %v", err)
		}
	})
}

func TestCoalescingHostDoesNotDial(t *testing.T) {
	t.Parallel()
	h, other := bare(t), bare(t)
	other.SetStreamHandler(pubsub.GossipSubID_v11, func(s network.Stream) { _ = s.Close() })
	h.Peerstore().AddAddrs(other.ID(), other.Addrs(), time.Hour)
	if _, err := (coalescingHost{h}).NewStream(t.Context(), other.ID(), pubsub.GossipSubID_v11); err == nil {
		t.Error("a stream has opened to a peer that was not connected")
	}
}
