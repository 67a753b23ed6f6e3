package cmdutil

import (
	"time"

	"cairn/cmd/internal/terminal"
	"cairn/internal/advice"
)

// lockNoteDelay is how long a command waits for a lock in silence. Most holders have finished by then.
const lockNoteDelay = 3 * time.Second

// NoteLockWait tells a user at a terminal that the command is waiting for the holder of a lock, unless stop is called
// within lockNoteDelay. The note does not suggest giving up, because the holder may be healthy.
func (env *Env) NoteLockWait(holder string) (stop func()) {
	if env.Quiet || !terminal.IsTerminal(env.Err) {
		return func() {}
	}
	timer := time.AfterFunc(lockNoteDelay, func() { env.Notes()("waiting for " + holder + advice.IfSuspended()) })
	return func() { timer.Stop() }
}
