package miner

import (
	"context"
	"errors"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
)

// Solve works without Start and ignores the cap.
func TestSolveWorksWithoutStartAndIgnoresHashRateCap(t *testing.T) {
	m := newFakeNode(never).miner(t, 3, 0.001)
	tip := parentID("genesis")
	for i := range 50 {
		tip = mustSolve(t, m, template(tip, []chain.Bits{easy, some}[i%2], "demand")).ID()
	}
	if st := m.Status(); st.On || st.Blocks != 0 || st.Hashes == 0 {
		t.Errorf("status %+v", st)
	}
}

// A test suite that invalidates a block and generates another in the same second must not get the same block again.
func TestSolveFindsDifferentEasyBlocksWithFewHashes(t *testing.T) {
	m, b := newFakeNode(never).miner(t, 3, 0), template(parentID("a"), easy, "")
	found := map[chain.Hash]bool{}
	const blocks = 100
	for range blocks {
		found[mustSolve(t, m, b).ID()] = true
	}
	if hashes := m.Status().Hashes; len(found) != blocks || hashes > 4*blocks {
		t.Errorf("%d different blocks after %d hashes", len(found), hashes)
	}
}

func TestSolveRejectsInvalidTemplate(t *testing.T) {
	m := newFakeNode(never).miner(t, 1, 0)
	b := template(parentID("a"), easy, "")
	b.Header.Bits = 0
	if _, err := m.Solve(t.Context(), b); chain.KindOf(err) != chain.BadBits {
		t.Errorf("error %v", err)
	}
}

// Solve returns the cause of its end, and no thread continues to search.
func TestCancelledSolveStopsThreadsAndReturnsCause(t *testing.T) {
	reason := errors.New("the caller hung up")
	for name, end := range map[error]func(*Miner, context.CancelCauseFunc){
		reason:    func(_ *Miner, cancel context.CancelCauseFunc) { cancel(reason) },
		ErrClosed: func(m *Miner, _ context.CancelCauseFunc) { m.Close() },
	} {
		m := newFakeNode(never).miner(t, 2, 0)
		ctx, cancel := context.WithCancelCause(t.Context())
		result := make(chan error, 1)
		go func() {
			_, err := m.Solve(ctx, template(parentID("a"), never, ""))
			result <- err
		}()
		for m.Status().Hashes == 0 {
			runtime.Gosched() // until the search has started
		}
		end(m, cancel)
		if err := <-result; !errors.Is(err, name) {
			t.Errorf("ended with %v, expected %v", err, name)
		}
		cancel(nil)
	}
}

func TestSolveAfterCloseReturnsErrClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newFakeNode(never).miner(t, 1, 0)
		m.Close()
		if _, err := m.Solve(t.Context(), template(parentID("a"), easy, "")); !errors.Is(err, ErrClosed) {
			t.Errorf("error %v", err)
		}
	})
}

// Solve does not count towards the measured hash rate.
func TestSolveDoesNotCountTowardsHashRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newFakeNode(never).miner(t, 1, 1000)
		m.Start()
		time.Sleep(5 * time.Second)
		mustSolve(t, m, template(parentID("a"), some, ""))
		if st := m.Status(); st.Current > 1020 {
			t.Errorf("a search capped at 1000 hashes per second reports a rate of %v, after %v hashes in total", st.Current, st.Hashes)
		}
	})
}
