package query

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// peerChange is a change of a node's connection to one peer. Its methods return the confirmation.
type peerChange struct {
	env   *cmdutil.Env
	node  *rpc.Client
	typed string // the argument
	peer  string // the id or address that it stands for
}

// peerCommand returns a command whose argument is a peer.
func peerCommand(use, short string, change func(peerChange) (string, error)) *cobra.Command {
	return cmdutil.ClientCommand(use, short, cmdutil.ExactArgs("PEER"), func(env *cmdutil.Env, node *rpc.Client, args []string) error {
		peer, err := nodeclient.ResolvePeer(env, node, args[0])
		if err != nil {
			return err
		}
		done, err := change(peerChange{env, node, args[0], peer})
		if err != nil {
			return err
		}
		return env.PrintDone(done)
	})
}

func (c peerChange) call(method string, params ...any) error {
	return c.node.Call(c.env.Context(), method, nil, params...)
}

func (c peerChange) add() (string, error) {
	addr, err := c.address()
	if err != nil {
		return "", err
	}
	next := c.env.WithSameNode("the node dials it until it answers; `cairn peers` shows whether it is connected")
	return "added " + c.typed + ": " + next, c.call("addnode", addr, "add")
}

// address returns where the peer accepts connections.
func (c peerChange) address() (string, error) {
	if !nodeclient.IsPeerID(c.peer) {
		return c.peer, nil
	}
	for _, n := range c.env.Target().Nodes() {
		if n.Last.PeerID == c.peer {
			return n.PeerAddress()
		}
	}
	known, err := nodeclient.Call[[]rpc.KnownNode](c.env.Context(), c.node, "getnodeaddresses", 0)
	if err != nil {
		return "", err
	}
	if i := slices.IndexFunc(known, func(k rpc.KnownNode) bool { return strings.HasSuffix(k.Multiaddr, c.peer) }); i >= 0 {
		return known[i].Multiaddr, nil
	}
	return "", fmt.Errorf("the node knows no address of %s: give its HOST:PORT", c.typed)
}

// forget removes an address, or all addresses under which a peer has been added.
func (c peerChange) forget() (string, error) {
	done := "forgot " + c.typed
	if !nodeclient.IsPeerID(c.peer) {
		return done, c.call("addnode", c.peer, "remove")
	}
	added, err := nodeclient.Call[[]rpc.AddedNode](c.env.Context(), c.node, "getaddednodeinfo")
	if err != nil {
		return "", err
	}
	added = slices.DeleteFunc(added, func(a rpc.AddedNode) bool { return a.ID != c.peer })
	if len(added) == 0 {
		return "", fmt.Errorf("this node has not added %s, so there is nothing to forget: `cairn peers ban %s` keeps it away",
			c.typed, cmdutil.ShellQuote(c.typed))
	}
	for _, a := range added {
		err = errors.Join(err, c.call("addnode", a.Address, "remove"))
	}
	return done, err
}

func (c peerChange) drop() (string, error) {
	err := c.call("disconnectnode", c.peer)
	if errors.Is(err, rpc.NotConnected.Err()) {
		err = fmt.Errorf("no connected peer has the name, id or address %q: `cairn peers` lists them", c.typed)
	}
	return "dropped " + c.typed, err
}

// unbanPeer lifts a ban. The node knows the names of banned peers, so an unknown name is not banned.
func unbanPeer(env *cmdutil.Env, node *rpc.Client, args []string) error {
	peer, err := nodeclient.ResolvePeer(env, node, args[0])
	if err == nil {
		err = node.Call(env.Context(), "setban", nil, peer, "remove")
	}
	switch {
	case errors.Is(err, nodeclient.ErrNoSuchPeer), errors.Is(err, rpc.InvalidSubnet.Err()):
		return fmt.Errorf("%s is not banned: `cairn peers banned` lists the bans", args[0])
	case err != nil:
		return err
	}
	return env.PrintDone("unbanned " + args[0])
}

func banCommand() *cobra.Command {
	var lasts time.Duration
	cmd := peerCommand("ban {NAME | PEER-ID | ADDRESS}", "Disconnect and ban a peer, an IP address or a subnet",
		func(c peerChange) (string, error) {
			lasts = max(lasts, time.Second) // setban counts in seconds, and treats 0 as its default
			return "banned " + c.typed + " for " + valuetext.FormatDuration(lasts), c.call("setban", c.peer, "add", int64(lasts.Seconds()))
		})
	cmd.Example = "  cairn peers ban ben --for 10m\n  cairn peers ban 192.0.2.0/24"
	cmd.Flags().DurationVar(&lasts, "for", 24*time.Hour, "the duration of the ban")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if lasts <= 0 {
			return cmdutil.Usagef("%w %v: give a positive duration, such as 10m", flagname.Wrong("for"), lasts)
		}
		return nil
	}
	return cmd
}

func switchOff(env *cmdutil.Env, node *rpc.Client, _ []string) error {
	return switchNetwork(env, node, false, "the node is disconnected: `cairn peers on` reconnects it")
}

// A ReturnGuard calls switchOn, unless the selected node must not reconnect.
type ReturnGuard func(env *cmdutil.Env, switchOn func() error) error

func onCommand(guard ReturnGuard) *cobra.Command {
	var force bool
	run := func(env *cmdutil.Env, node *rpc.Client, _ []string) error {
		switchOn := func() error { return switchNetwork(env, node, true, "the network is on") }
		if force || guard == nil {
			return switchOn()
		}
		return guard(env, switchOn)
	}
	cmd := cmdutil.ClientCommand("on", "Allow the node to connect again", cmdutil.ExactArgs(), run)
	cmd.Flags().BoolVar(&force, "force", false, "continue without asking if the node's chain may replace that of its class")
	configfile.CommandLineOnly(cmd, "force")
	return cmd
}

func switchNetwork(env *cmdutil.Env, node *rpc.Client, on bool, done string) error {
	if err := node.Call(env.Context(), "setnetworkactive", nil, on); err != nil {
		return err
	}
	return env.PrintDone(env.WithSameNode(done))
}
