//go:build unix

package subprocess

import (
	"errors"
	"io"
	"os/exec"
	"syscall"
	"time"

	"cairn/cmd/internal/cmdutil"
)

// A witness is an idle process in this program's process group. Its end shows whether a signal went to the whole group,
// which Go does not reveal. The zero value has no process, and notices no signal.
type witness struct {
	cmd   *exec.Cmd
	input io.Closer
}

// witnessPatience is how long a witness waits for a signal, because timeout signals this program before its group.
const witnessPatience = cmdutil.SameRequest / 2

func startWitness() witness {
	cmd := exec.Command("/bin/sh", "-c", "trap '' QUIT; exec cat") // Ctrl-\ must not make it dump core
	input, err := cmd.StdinPipe()
	if err != nil || cmd.Start() != nil { // a container may lack a shell
		return witness{}
	}
	return witness{cmd, input}
}

// awaitExitRequest reports whether the group has got SIGINT or SIGTERM, or does so within witnessPatience. SIGHUP and
// SIGQUIT do not count, because many programs then only reload, or print their threads. A witness answers only once.
func (w witness) awaitExitRequest() bool {
	if w.cmd == nil {
		return false
	}
	deadline := time.AfterFunc(witnessPatience, w.stop)
	defer deadline.Stop()
	ended, hasFailed := errors.AsType[*exec.ExitError](w.cmd.Wait())
	if !hasFailed {
		return false
	}
	signal := ended.Sys().(syscall.WaitStatus).Signal()
	return signal == syscall.SIGINT || signal == syscall.SIGTERM
}

// stop makes the process exit, by ending its input.
func (w witness) stop() { _ = w.input.Close() }

// close stops the process, and waits for it.
func (w witness) close() {
	if w.cmd != nil {
		w.stop()
		_ = w.cmd.Wait() // fails if awaitExitRequest has already waited
	}
}
