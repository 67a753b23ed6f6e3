package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"
)

func TestFollowReceivesEvents(t *testing.T) {
	f := NewFeed()
	s := serveEvents(t, f)
	c := dial(s)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var heard []StreamEvent
	err := c.Follow(ctx, "", func(e StreamEvent) {
		if heard = append(heard, e); len(heard) == 1 {
			publishEvents(f, 7, 10)
		}
		if len(heard) == 3 {
			stop()
		}
	})
	if !errors.Is(err, context.Canceled) || len(heard) < 3 || heard[0].Name != "" || heard[1].Name != EventTip {
		t.Fatalf("%v, %+v", err, heard)
	}
	var tip TipEvent
	if err := json.Unmarshal(heard[2].Data, &tip); err != nil || tip.Height != 8 || tip.Peer != "alice" {
		t.Errorf("%+v, %v", tip, err)
	}
	// A client that resumes receives the events in between.
	ctx, stop = context.WithCancel(t.Context())
	defer stop()
	var missed []StreamEvent
	_ = c.Follow(ctx, heard[1].ID, func(e StreamEvent) {
		if missed = append(missed, e); len(missed) == 3 {
			stop()
		}
	})
	if len(missed) != 3 || missed[1].ID != heard[2].ID {
		t.Errorf("%+v, want to go on with %+v", missed, heard[2])
	}
}

func TestFollowReportsClosedStreamAndFailedConnection(t *testing.T) {
	f := NewFeed()
	s := serveEvents(t, f)
	c := dial(s)
	err := c.Follow(t.Context(), "", func(StreamEvent) {
		if err := s.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	errorContains(t, err, s.Addr()+" closed the event stream")
	if err := c.Follow(t.Context(), "", nil); !errors.Is(err, ErrNoNode) {
		t.Error(err)
	}
	s = serveEvents(t, NewFeed())
	if err := Dial(s.Addr(), Password(testUser, "guess")).Follow(t.Context(), "", nil); !errors.Is(err, ErrDenied) {
		t.Error(err)
	}
}

func TestFollowLatestSkipsToNewestEvent(t *testing.T) {
	f := NewFeed()
	s := serveEvents(t, f)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var heights []uint64
	_ = dial(s).FollowLatest(ctx, time.Millisecond, func(e StreamEvent) {
		if e.Name != "" {
			heights = append(heights, fromJSON[TipEvent](t, string(e.Data)).Height)
		}
		if len(heights) == 2 {
			stop()
			return
		}
		first := uint64(10 * len(heights))
		f.Tell(Event{EventTip, TipEvent{Height: first}}, Event{EventTip, TipEvent{Height: first + 1}})
	})
	if !slices.Equal(heights, []uint64{1, 11}) {
		t.Errorf("heard %v", heights)
	}
	for _, every := range []time.Duration{0, time.Hour} {
		errorContains(t, dial(s).FollowLatest(t.Context(), every, nil), "400 Bad Request")
	}
}
