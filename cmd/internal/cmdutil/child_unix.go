//go:build unix

package cmdutil

import (
	"errors"
	"os"
	"os/signal"

	"golang.org/x/sys/unix"
)

// interruptChild asks a child to exit. An interactive shell ignores an interrupt, but on a hangup it ends its jobs, and
// exits.
func interruptChild(p *os.Process) error {
	if hasTakenTerminal(p) {
		return p.Signal(unix.SIGHUP)
	}
	return p.Signal(os.Interrupt)
}

// hasTakenTerminal reports whether a child leads a process group, and this program has lost its terminal's foreground.
func hasTakenTerminal(p *os.Process) bool {
	group, err := unix.Getpgid(p.Pid)
	return err == nil && group == p.Pid && !ownsTerminal(os.Stdin)
}

// reclaimTerminal reports whether this program is in the terminal's foreground. It moves there if the foreground has no
// processes left, as after an interactive shell was killed.
func reclaimTerminal(f *os.File) bool {
	if ownsTerminal(f) {
		return true
	}
	group, err := unix.IoctlGetInt(int(f.Fd()), unix.TIOCGPGRP)
	if err != nil || !errors.Is(unix.Kill(-group, 0), unix.ESRCH) {
		return false
	}
	signal.Ignore(unix.SIGTTOU) // it would suspend this program for the next call
	return unix.IoctlSetPointerInt(int(f.Fd()), unix.TIOCSPGRP, unix.Getpgrp()) == nil
}
