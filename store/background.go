package store

import (
	"context"
	"sync"
)

// runInBackground calls run in a new goroutine. The function stop cancels its context and waits until it has returned.
func runInBackground(run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}
