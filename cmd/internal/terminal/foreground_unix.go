//go:build unix

package terminal

import (
	"errors"
	"os"
	"os/signal"

	"golang.org/x/sys/unix"
)

// InForeground reports whether this program runs in the foreground of the terminal. If a background program tried to
// read from the terminal, the operating system would suspend it.
func InForeground(f *os.File) bool {
	group, err := unix.IoctlGetInt(int(f.Fd()), unix.TIOCGPGRP)
	return err != nil || group == unix.Getpgrp()
}

// reclaimTerminal reports whether this program is in the terminal's foreground. It moves there if the foreground has no
// processes left, as after an interactive shell was killed.
func reclaimTerminal(f *os.File) bool {
	if InForeground(f) {
		return true
	}
	group, err := unix.IoctlGetInt(int(f.Fd()), unix.TIOCGPGRP)
	if err != nil || !errors.Is(unix.Kill(-group, 0), unix.ESRCH) {
		return false
	}
	signal.Ignore(unix.SIGTTOU) // it would suspend this program for the next call
	return unix.IoctlSetPointerInt(int(f.Fd()), unix.TIOCSPGRP, unix.Getpgrp()) == nil
}
