package daemon

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/node"
	"cairn/test/testproc"
)

// testQueue is a groupQueue whose groups take a millisecond each. The result of a payment names its sender.
type testQueue struct {
	groupQueue
	t      *testing.T
	sizes  []int // number of members in each group that was processed
	before func(context.Context) error
}

const testLinger = time.Second

func newTestQueue(t *testing.T) *testQueue {
	q := &testQueue{t: t, groupQueue: groupQueue{linger: testLinger, turn: make(chansync.Semaphore, 1)}}
	q.process = func(ctx context.Context, members []*admission) error {
		if q.before != nil {
			if err := q.before(ctx); err != nil {
				return err
			}
		}
		time.Sleep(time.Millisecond)
		q.sizes = append(q.sizes, len(members))
		for _, a := range members {
			if !a.taken.Swap(true) {
				a.results = []admitted{{out: node.Outcome{Why: errors.New(string(a.from))}}}
			}
		}
		return nil
	}
	return q
}

// send submits a payment, and checks that the result is the caller's own.
func (q *testQueue) send(ctx context.Context, from node.Peer) error {
	results, err := q.admitPayments(ctx, from, []*chain.Tx{{}})
	if err == nil && results[0].out.Why.Error() != string(from) {
		q.t.Errorf("%s got the result of %v", from, results[0].out.Why)
	}
	return err
}

// crowd starts callers one after the other, without time passing. Each sends the given number of payments.
func (q *testQueue) crowd(callers, payments int) {
	var all sync.WaitGroup
	for i := range callers {
		all.Go(func() {
			for range payments {
				if err := q.send(q.t.Context(), node.Peer(rune('a'+i))); err != nil {
					q.t.Error(err)
				}
			}
		})
		synctest.Wait()
	}
	all.Wait()
}

func (q *testQueue) expect(began time.Time, took time.Duration, sizes ...int) {
	q.t.Helper()
	if !slices.Equal(q.sizes, sizes) || time.Since(began) != took {
		q.t.Errorf("groups of %v in %v of virtual time, want %v in %v", q.sizes, time.Since(began), sizes, took)
	}
	q.sizes = nil
}

func TestGroupQueueNeverDelaysLoneCaller(t *testing.T) {
	testproc.InBubble(t, func(t *testing.T) {
		q := newTestQueue(t)
		for _, payments := range []int{1, 3} {
			q.closedLoop = payments > 1 // gossip waits if the previous payment was recent, but a user's client never does
			q.crowd(5, 1)
			time.Sleep(testLinger)
			q.sizes = nil
			began := time.Now()
			q.crowd(1, payments)
			q.expect(began, time.Duration(payments)*time.Millisecond, slices.Repeat([]int{1}, payments)...)
		}
	})
}

func TestGroupQueueLingersOnlyUntilGroupIsFull(t *testing.T) {
	testproc.InBubble(t, func(t *testing.T) {
		q, began := newTestQueue(t), time.Now()
		q.crowd(1+2*maxGroup+7, 1)
		q.expect(began, 4*time.Millisecond+testLinger, 1, maxGroup, maxGroup, 7)
	})
}

// The first caller is one payment ahead, so only the last group waits for it in vain.
func TestGroupQueueGathersCallersThatWaitForResults(t *testing.T) {
	testproc.InBubble(t, func(t *testing.T) {
		q, began := newTestQueue(t), time.Now()
		q.closedLoop = true
		q.crowd(16, 3)
		q.expect(began, 4*time.Millisecond+testLinger, 1, 16, 16, 15)
	})
}

func TestGroupQueueSurvivesCallersThatGiveUp(t *testing.T) {
	testproc.InBubble(t, func(t *testing.T) {
		q, stuck := newTestQueue(t), make(chan struct{})
		q.before = func(ctx context.Context) error {
			select {
			case <-stuck:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		var all sync.WaitGroup
		// a gives up during its turn, b while it waits for its turn, and d as a member of another caller's group
		for i, patience := range []time.Duration{3, 1, 10, 2, 10} {
			all.Go(func() {
				began, from := time.Now(), node.Peer(rune('a'+i))
				ctx, cancel := context.WithTimeout(t.Context(), patience*time.Minute)
				defer cancel()
				err := q.send(ctx, from)
				if patient := patience == 10; patient != (err == nil) || !patient && time.Since(began) != patience*time.Minute {
					t.Errorf("%s returns after %v: %v", from, time.Since(began), err)
				}
			})
			synctest.Wait()
		}
		time.Sleep(5 * time.Minute)
		close(stuck)
		all.Wait()
	})
}

// The panic reaches the first member, whose caller can recover from it. The other members are processed again.
func TestGroupQueueSurvivesPanic(t *testing.T) {
	testproc.InBubble(t, func(t *testing.T) {
		q, groups := newTestQueue(t), 0
		q.before = func(context.Context) error {
			if groups++; groups == 2 {
				panic("a bug")
			}
			return nil
		}
		var all sync.WaitGroup
		for _, from := range []node.Peer{"a", "b", "c", "d"} {
			all.Go(func() {
				defer func() {
					if p := recover(); (p != nil) != (from == "b") {
						t.Errorf("%s: the panic is %v", from, p)
					}
				}()
				if err := q.send(t.Context(), from); err != nil {
					t.Error(err)
				}
			})
			synctest.Wait()
		}
		all.Wait()
	})
}
