package nodecmd

import (
	"net"
	"os"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// ownService returns the service whose node this process is. It must run in the foreground, and not in a lab.
func ownService(n localnode.Node) localnode.Service { return n.ServiceOf(os.Getpid(), os.Environ()) }

// markNewService records the service in a new data directory, because a first --join may fail for a long time. Without
// --data-dir, the directory depends on the inviter's answer.
func markNewService(env *cmdutil.Env) {
	if dir := env.Target().TypedDir(); dir != "" {
		n := localnode.At(dir)
		n.MarkAsService(ownService(n))
	}
}

// notifyReady reports to systemd that the node answers, if the unit has Type=notify. The protocol is that of
// sd_notify(3). Like systemd, package net reads a leading @ as the name of an abstract socket.
func notifyReady() error {
	socket := os.Getenv("NOTIFY_SOCKET")
	if socket == "" {
		return nil
	}
	c, err := net.Dial("unixgram", socket)
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = c.Write([]byte("READY=1"))
	return err
}
