package target

import (
	"errors"
	"fmt"
	"io/fs"

	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
	"cairn/internal/dirlock"
	"cairn/rpc"
)

// UnreachableAdvice returns advice for a command that cannot reach its node: wait for the node, start it, query
// another, or check the way to a server.
func (t Target) UnreachableAdvice() string {
	switch n, err := t.Node(); {
	case n.Kind == localnode.InLab && !t.choosesAddress():
		return fmt.Sprintf("if %v is not running, start it with `%s`", n, NodeCommand("start", n))
	case err != nil, t.namesAddress(): // the data directory says nothing about the node
	case n.OtherComputer() != "":
		return OtherComputerAdvice(n)
	case n.IsRunning(): // after a crash in a long reorganisation, a start takes minutes
		return "the data directory is in use, so the node is probably starting or stopping: see its log, and try again later"
	case n.IsService():
		return stoppedServiceAdvice(n)
	}
	if check := t.serverAdvice(); check != "" {
		return check
	}
	return t.startAdvice()
}

// serverAdvice returns the advice if nothing answers at an address that is not the user's own, and otherwise "". It
// suggests no start, because the new node would take the address, and pass for the server.
func (t Target) serverAdvice() string {
	if _, isOwn := t.SilentNode(); isOwn {
		return ""
	}
	check := "check the server, container or tunnel"
	if t.RPC.From == FromFile { // the user may have meant the key for her own node's next start
		check += "; the config file sets this address"
	}
	if other, found := t.LabNodeInstead(t.RPC); found {
		return fmt.Sprintf("%s; a lab is running: add --node %s%s to use that", check, other.Name, t.payingWalletFlag())
	}
	return check
}

// startAdvice returns the advice if one of the user's own nodes is not running.
func (t Target) startAdvice() string {
	n, _ := t.SilentNode()
	if other, found := t.LabNodeInstead(t.RPC); found {
		start := "cairn node start"
		if t.choosesAddress() {
			start = t.StartCommand()
		}
		return fmt.Sprintf("a lab is running: add --node %s%s, or start a single node with `%s`", other.Name, t.payingWalletFlag(), start)
	}
	if all := adviseAfterReboot(n); all != "" && !t.namesAddress() && t.adviseOtherNode() == "" {
		return all
	}
	if t.Name.IsSet() {
		return fmt.Sprintf("start it with `%s`", t.StartCommand())
	}
	if other := t.adviseOtherNode(); other != "" {
		return fmt.Sprintf("%s; for the node that this command means, run `%s`", other, t.StartCommand())
	}
	if running := t.payers(t.runningNodes()); len(running) > 0 && !t.DataDir.IsSet() && !t.namesAddress() {
		return fmt.Sprintf("start one with `%s`, or add%s", t.StartCommand(), t.FlagsFor(running[0]))
	}
	if !n.IsNew() && !t.namesAddress() {
		return fmt.Sprintf("start it with `%s`", t.StartCommand())
	}
	return fmt.Sprintf("start one with `%s`, or name another with --rpc", t.StartCommand())
}

// adviseAfterReboot returns the advice if a node and all others of its network were killed on this computer, or "".
func adviseAfterReboot(n localnode.Node) string {
	if !isSelectedByName(n) {
		return ""
	}
	nodes := localnode.List().On(n.Params)
	killed := nodes.Where(func(n localnode.Node) bool { return n.WasKilledHere() && !n.IsService() })
	isAmongThem := len(killed.Except(n.Dir)) < len(killed)
	if !isAmongThem || len(nodes) < 2 || len(killed) < len(nodes) {
		return ""
	}
	return fmt.Sprintf("%v have stopped: run `cairn node start --all --network %s`", nodes, advice.Quote(n.Params.Name))
}

// DescribeLock returns the message for a data directory that is in use. If the target's node runs there, and not
// another command, the message says how to stop it.
func (t Target) DescribeLock(locked *dirlock.LockedError) string {
	n, err := t.Node()
	if _, silent := AnnouncedAddress(locked.Dir); err != nil || silent != nil || !n.Is(locked.Dir) || locked.PID == 0 {
		return locked.Error()
	}
	return fmt.Sprintf("process %d holds the data folder %s: stop it with `%s`, or choose another folder",
		locked.PID, locked.Dir, NodeCommand("stop", n))
}

// runningNodes returns the user's running nodes that agree with the command line.
func (t Target) runningNodes() localnode.Nodes {
	nodes := localnode.List().Where(localnode.Node.IsRunning)
	if p, err := t.NamedNetwork(); err == nil && t.HasTypedNetwork() {
		return nodes.On(p)
	}
	return nodes
}

func (t Target) noNodeIn(dir string) error {
	return fmt.Errorf("%w in %s: %s", rpc.ErrNoNode, dir, t.UnreachableAdvice())
}

// strangerError returns an error if the node at addr has denied access because it is not the data directory's node,
// which is not running. It returns nil if the user has chosen the address or the credentials.
func (t Target) strangerError(addr string) error {
	if t.namesAddress() || t.User.Value != "" || t.Cookie.Value != "" {
		return nil
	}
	dir, _ := t.Dir() // Dial has checked it
	if _, err := AnnouncedAddress(dir); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, rpc.ErrNoNode) {
		return nil
	}
	if t.adviseOtherNode() != "" {
		return t.noNodeIn(dir)
	}
	return fmt.Errorf("%w in %s: your node is not running; start it with `%s`, or give the --data-dir of the other node at %s",
		rpc.ErrNoNode, dir, t.StartCommand(), addr)
}

// OtherComputerAdvice describes a node that has an OtherComputer, and does not answer here.
func OtherComputerAdvice(n localnode.Node) string {
	if n.IsRunning() {
		return fmt.Sprintf("%v runs on the computer %s: use it there, or stop it there with `%s`", n, n.OtherComputer(), NodeCommand("stop", n))
	}
	start := StartCommand(n)
	if !n.IsService() { // a node in the foreground does not ask
		start += " --force"
	}
	return fmt.Sprintf("%s; if it has ended, or this computer has a new name, `%s` starts it here", MayRunElsewhere(n), start)
}

// MayRunElsewhere states the doubt about a node that has an OtherComputer, although no process holds its directory.
func MayRunElsewhere(n localnode.Node) string {
	return fmt.Sprintf("%v was not stopped on the computer %s, and may still run there", n, n.OtherComputer())
}

// RejoinAdvice says what to do if a node that has joined a class cannot connect to its inviter.
func RejoinAdvice(n localnode.Node) string {
	const cause = "if the inviter has a new address or a new network"
	if n.Class().IsByAddress() {
		return cause + ", " + FlagAdvice(n, "--join HOST:PORT")
	}
	return cause + ", ask for the new code, and " + FlagAdvice(n, "--join CODE")
}
