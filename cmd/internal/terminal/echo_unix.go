//go:build unix

package terminal

import (
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// hideAfterStop keeps a secret hidden if the user presses Ctrl-Z at the prompt. In that case, the shell turns the
// terminal's echo on. When the program resumes, hideAfterStop turns the echo off again, and calls the given function,
// which repeats the prompt. Call the returned function after the prompt.
func hideAfterStop(f *os.File, ask func()) (end func()) {
	goesOn, over, ended := make(chan os.Signal, 1), make(chan struct{}), make(chan struct{})
	signal.Notify(goesOn, syscall.SIGCONT)
	go func() {
		defer close(ended)
		for {
			select {
			case <-goesOn:
				hideTyping(int(f.Fd()))
				ask()
			case <-over:
				return
			}
		}
	}()
	return func() {
		signal.Stop(goesOn)
		close(over)
		<-ended
	}
}

// pasteLasts limits how long TypedAhead waits for the next line of a pasted text, in milliseconds.
const pasteLasts = 100

// TypedAhead reports whether the terminal contains input that the program has not read yet, for example because the
// user pasted several lines.
func TypedAhead(f *os.File) bool {
	n, err := unix.Poll([]unix.PollFd{{Fd: int32(f.Fd()), Events: unix.POLLIN}}, pasteLasts)
	return err == nil && n > 0
}

// hideTyping turns off the terminal's echo.
func hideTyping(fd int) {
	state, err := unix.IoctlGetTermios(fd, getTermios)
	if err != nil {
		return // the terminal was closed
	}
	state.Lflag &^= unix.ECHO
	_ = unix.IoctlSetTermios(fd, setTermios, state)
}
