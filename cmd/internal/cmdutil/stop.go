package cmdutil

import (
	"context"
	"fmt"
	"time"

	"cairn/cmd/internal/target"
)

// StopPatience is how long a command waits for a node to end. A node that has begun to stop gives up sooner.
const StopPatience = stopLimit + 10*time.Second

// AwaitStop calls stop, which asks the command's node to stop, and then waits until its process has ended. It cannot
// wait for a node on another computer, or for one inside a program that keeps running, such as `cairn regtest`.
func (env *Env) AwaitStop(stop func() error) error {
	n, err := env.Target().Node()
	if err != nil {
		return err
	}
	dialled, _, _ := env.Target().Endpoint() // stop reports an error
	announced, _ := target.AnnouncedAddress(n.Dir)
	if _, unrecorded := n.PeerAddress(); unrecorded != nil || dialled != announced {
		return stop()
	}
	process := n.Process()
	if err := stop(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(env.Context(), StopPatience)
	defer cancel()
	if err := process.Wait(ctx); err != nil {
		return Unknown(fmt.Errorf("the node is still stopping: %w", err))
	}
	return nil
}
