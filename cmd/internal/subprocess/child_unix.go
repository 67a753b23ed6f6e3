//go:build unix

package subprocess

import (
	"os"

	"golang.org/x/sys/unix"

	"cairn/cmd/internal/terminal"
)

// An interrupter asks a child to exit, unless a signal to the whole process group has done so: a second request would
// abort its cleanup.
type interrupter struct {
	wasInForeground bool
	witness         witness
}

func newInterrupter() interrupter {
	return interrupter{wasInForeground: terminal.InForeground(os.Stdin), witness: startWitness()}
}

func (i interrupter) close() { i.witness.close() }

// interrupt asks the child to exit, and reports whether it has sent SIGINT for that.
func (i interrupter) interrupt(child *os.Process) (sent bool, err error) {
	group, _ := unix.Getpgid(child.Pid) // if it has ended, Signal says so
	hasLostTerminal := i.wasInForeground && !terminal.InForeground(os.Stdin)
	switch {
	case group == unix.Getpgrp() && i.witness.awaitExitRequest():
		return false, nil
	case group == child.Pid && hasLostTerminal: // an interactive shell, which ignores an interrupt
		return false, child.Signal(unix.SIGHUP)
	}
	err = child.Signal(os.Interrupt)
	return err == nil, err
}
