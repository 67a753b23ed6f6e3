//go:build unix

package cmdutil

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// An interrupter asks a child to exit, unless Ctrl-C has done so: a second interrupt would abort its cleanup. Go does
// not reveal whether a signal went to the whole process group, so an idle process in that group serves as a witness.
type interrupter struct {
	wasInForeground bool
	endWitness      func() (isGroupInterrupted bool) // may be called repeatedly
}

func newInterrupter() interrupter {
	return interrupter{wasInForeground: ownsTerminal(os.Stdin), endWitness: startWitness()}
}

func (i interrupter) close() { i.endWitness() }

func startWitness() (end func() (isInterrupted bool)) {
	witness := exec.Command("/bin/sh", "-c", "trap '' QUIT; exec cat") // Ctrl-\ must not make it dump core
	input, err := witness.StdinPipe()
	if err != nil || witness.Start() != nil { // a container may lack a shell
		return func() bool { return false }
	}
	return sync.OnceValue(func() bool {
		_ = input.Close()
		ended, hasFailed := errors.AsType[*exec.ExitError](witness.Wait())
		return hasFailed && ended.Sys().(syscall.WaitStatus).Signal() == unix.SIGINT
	})
}

func (i interrupter) interrupt(child *os.Process) error {
	group, _ := unix.Getpgid(child.Pid) // if it has ended, Signal says so
	hasLostTerminal := i.wasInForeground && !ownsTerminal(os.Stdin)
	switch {
	case group == unix.Getpgrp() && i.endWitness():
		return nil
	case group == child.Pid && hasLostTerminal: // an interactive shell, which ignores an interrupt
		return child.Signal(unix.SIGHUP)
	}
	return child.Signal(os.Interrupt)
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
