// Package proctree starts a program so that it can be ended together with all processes that it has started. It uses a
// process group on Unix, and a job object on Windows.
package proctree

import (
	"context"
	"os/exec"
	"sync"
	"time"
)

// outputDelay is how long to wait for the end of a program's output, which a process that has left the tree may hold
// open.
const outputDelay = time.Second

// Start starts cmd, and ends it and its descendants when ctx ends. The returned function waits until cmd has exited,
// ends its descendants, and returns the result of cmd.Wait. It must be called, and may be called repeatedly.
//
// On Unix, a descendant that creates its own process group escapes. Only a sandbox prevents that.
func Start(ctx context.Context, cmd *exec.Cmd) (wait func() error, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	cmd.WaitDelay = outputDelay
	killTree, err := startTree(cmd)
	if err != nil {
		return nil, err
	}
	kill := sync.OnceFunc(killTree)
	unregister := context.AfterFunc(ctx, kill)
	return sync.OnceValue(func() error {
		defer unregister()
		defer kill()
		err := cmd.Wait()
		if cmd.ProcessState != nil && cmd.ProcessState.Success() {
			return nil // ignore exec.ErrWaitDelay
		}
		return err
	}), nil
}

// Run runs cmd until it exits or ctx ends, and then ends its descendants.
func Run(ctx context.Context, cmd *exec.Cmd) error {
	wait, err := Start(ctx, cmd)
	if err != nil {
		return err
	}
	return wait()
}
