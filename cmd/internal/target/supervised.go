package target

import (
	"fmt"

	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
)

// `cairn node start` and `cairn node restart` run a node in the background, outside the sandbox of its service or
// container. The suggestions here leave such a node to its supervisor.

// systemctl returns the command that applies a verb to a service.
func systemctl(verb string, s localnode.Service) string {
	if s.User {
		return "systemctl --user " + verb + " " + advice.Quote(s.Unit)
	}
	return "sudo systemctl " + verb + " " + advice.Quote(s.Unit)
}

// journalctl returns the command that shows the log of a service.
func journalctl(s localnode.Service) string {
	if s.User {
		return "journalctl --user -u " + advice.Quote(s.Unit)
	}
	return "sudo journalctl -u " + advice.Quote(s.Unit)
}

// StartCommand returns the command that starts a node as it last ran. It accepts no further flags.
func (s Selector) StartCommand(n localnode.Node) string {
	if n.IsService() {
		return systemctl("start", n.Service())
	}
	return s.Command("start", n)
}

// StartCommand is short for Selector.StartCommand.
func StartCommand(n localnode.Node) string { return NewSelector().StartCommand(n) }

// RestartCommand returns the command that restarts a node with the same flags.
func RestartCommand(n localnode.Node) string {
	switch {
	case n.IsService():
		return systemctl("restart", n.Service())
	case n.IsInContainer():
		return "docker restart CONTAINER"
	}
	return NodeCommand("restart", n)
}

// CheckRestart returns an error for a running node that `cairn node restart` would take away from its supervisor. It
// also refuses a service that has never run: only its unit names its network, and any other chain would block it.
func CheckRestart(n localnode.Node) error {
	switch {
	case n.IsRunning() && n.IsService():
		return fmt.Errorf("%v runs as a service, so nothing has changed: restart it with `%s`; `%s` changes its flags",
			n, RestartCommand(n), systemctl("edit", n.Service()))
	case n.IsNew() && n.IsService():
		return fmt.Errorf("%v is a service that has never run, so nothing has changed: %s", n, stoppedServiceAdvice(n))
	case n.IsInContainer():
		return fmt.Errorf("%v runs as the main process of a container, so nothing has changed: restart that, as with `%s`; "+
			"other flags need a new container", n, RestartCommand(n))
	}
	return nil
}

// FlagAdvice says how to restart a node with some flags, which are quoted for a shell, and keep its others.
func FlagAdvice(n localnode.Node, flags string) string {
	switch {
	case n.IsService():
		return fmt.Sprintf("set %s with `%s`, and then run `%s`", flags, systemctl("edit", n.Service()), RestartCommand(n))
	case n.IsInContainer():
		return "create the container again with " + flags
	}
	return fmt.Sprintf("run `%s %s`", NodeCommand("restart", n), flags)
}

// stoppedServiceAdvice is the advice beside a service that is not running. It may have failed to start, or its unit may
// have been deleted.
func stoppedServiceAdvice(n localnode.Node) string {
	text := fmt.Sprintf("start the service with `%s`; `%s` shows its log", StartCommand(n), journalctl(n.Service()))
	if n.IsNew() { // without the unit's flags, it could get the chain of another network
		return text
	}
	return fmt.Sprintf("%s; if the service no longer exists, run `%s`", text, NodeCommand("start", n))
}
