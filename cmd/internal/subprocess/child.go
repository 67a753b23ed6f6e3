package subprocess

import (
	"context"
	"os"
	"os/exec"
	"syscall"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
)

// The times that a child gets to exit.
const (
	terminateDelay = 10 * time.Second // from the interrupt to SIGTERM, the only signal that make forwards to its recipe
	killDelay      = 2 * time.Second  // from SIGTERM to the kill
)

// Run runs another program with this one's streams, and returns its exit code. A signal to this program interrupts
// it. If it then does not exit in time, it is terminated, and at last killed. It is killed at once when forced ends
// (see Env.CatchForcedExit).
func Run(forced context.Context, env *cmdutil.Env, args, environ []string) (code int, _ error) {
	child := exec.CommandContext(env.Context(), args[0], args[1:]...)
	child.Env = environ
	child.Stdin = env.In
	child.Stdout = terminal.Inheritable(env.Out)
	child.Stderr = terminal.Inheritable(env.Err)
	tty := terminal.SaveMode(env.In, env.Out, env.Err)
	signals := newInterrupter()
	defer signals.close()
	var termination *time.Timer // nil without a signal; Wait returns only after Cancel has set it
	var wasSubstituted bool     // whether the child has got an interrupt in place of another signal
	child.Cancel = func() error {
		sent, err := signals.interrupt(child.Process)
		wasSubstituted = sent && env.IsTerminating()
		termination = time.AfterFunc(terminateDelay, func() { _ = child.Process.Signal(syscall.SIGTERM) })
		return err
	}
	child.WaitDelay = terminateDelay + killDelay
	env.FlushOutput()
	if err := child.Start(); err != nil {
		return 0, err
	}
	defer context.AfterFunc(forced, func() { _ = child.Process.Kill() })()
	err := child.Wait()
	wasTerminated := termination != nil && !termination.Stop()
	if child.ProcessState == nil {
		return 0, err
	}
	// After a normal exit, a changed mode is intended, as with stty.
	if env.Context().Err() != nil || !child.ProcessState.Exited() {
		tty.Restore()
	}
	// A suite has not passed if it exits with 0 on a signal that the user did not send to it. A trap with a plain `exit`
	// does that, and so does unittest --catch.
	if (wasTerminated || wasSubstituted) && child.ProcessState.Success() {
		return cmdutil.ExitBySignal + int(syscall.SIGTERM), nil
	}
	return exitCode(child.ProcessState), nil
}

// exitCode returns the exit code that a shell would report for a process that has ended.
func exitCode(p *os.ProcessState) int {
	if status, ok := p.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return cmdutil.ExitBySignal + int(status.Signal())
	}
	return p.ExitCode()
}
