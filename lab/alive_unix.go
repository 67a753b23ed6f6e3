//go:build unix

package lab

import (
	"os"
	"os/exec"
	"strconv"
	"syscall"
)

// newProcessGroup puts a child process into its own process group, so that Ctrl-C signals only this process, which
// then stops the child.
func newProcessGroup(c *exec.Cmd) { c.SysProcAttr = attributes() }

// interrupt asks the process to shut down, even if it is not reading its standard input.
func interrupt(c *exec.Cmd) error { return c.Process.Signal(syscall.SIGTERM) }

// pause suspends a process; resume continues it.
func pause(c *exec.Cmd) error  { return c.Process.Signal(syscall.SIGSTOP) }
func resume(c *exec.Cmd) error { return c.Process.Signal(syscall.SIGCONT) }

// Detach configures a command so that its process keeps running after this process has exited and the terminal has
// closed. The process inherits only the files that the command names, and so keeps no lock or pipe of the caller open.
func Detach(c *exec.Cmd) {
	closeInheritedOnExec()
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
}

// closeInheritedOnExec marks all descriptors above standard error as close-on-exec. Go does so only for the files that
// it opens itself.
func closeInheritedOnExec() {
	for fd := 3; fd < 256; fd++ { // on some systems, /dev/fd is missing or lists only the standard streams
		syscall.CloseOnExec(fd)
	}
	open, _ := os.ReadDir("/dev/fd")
	for _, entry := range open {
		fd, err := strconv.Atoi(entry.Name())
		if err == nil && fd > 2 {
			syscall.CloseOnExec(fd)
		}
	}
}
