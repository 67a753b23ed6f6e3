package chansync

import (
	"context"
	"sync"
	"time"
)

// Signal wakes the goroutine that waits on c. If an earlier signal is still pending, Signal does nothing.
func Signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Broadcast wakes all goroutines that wait for an event. The zero value is ready to use.
type Broadcast struct {
	mu   sync.Mutex
	next chan struct{} // nil until Next is called
}

// Next returns a channel that the next call of Notify closes.
func (b *Broadcast) Next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next == nil {
		b.next = make(chan struct{})
	}
	return b.next
}

// Notify closes the channel that Next has returned.
func (b *Broadcast) Notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next != nil {
		close(b.next)
		b.next = nil
	}
}

// Semaphore limits how many goroutines do something at the same time. Its capacity is the limit.
type Semaphore chan struct{}

// Acquire waits for a free slot. If ctx ends first, it returns the cause.
func (s Semaphore) Acquire(ctx context.Context) error {
	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Release frees a slot.
func (s Semaphore) Release() { <-s }

// Sleep waits for the given duration. If ctx ends in the meantime, it returns false immediately.
func Sleep(ctx context.Context, t time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(t):
		return true
	}
}

// Await waits for a signal on c, and then for a delay in which further changes accumulate. It returns false if ctx
// ends first.
func Await(ctx context.Context, c <-chan struct{}, delay time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-c:
		return Sleep(ctx, delay)
	}
}
