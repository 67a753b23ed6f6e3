package lab

import (
	"errors"
	"os/exec"

	"cairn/internal/detach"
)

// newProcessGroup starts a child process without a console, so that Ctrl-C reaches only this process, which then stops
// the child.
func newProcessGroup(c *exec.Cmd) { detach.Command(c) }

// interrupt does nothing, because Windows has no signal for a process without a console.
func interrupt(*exec.Cmd) error { return nil }

// pause returns an error, because Windows cannot suspend a process.
func pause(*exec.Cmd) error {
	return errors.New("a node cannot be paused on Windows: stop and start it instead")
}

func resume(*exec.Cmd) error { return nil }
