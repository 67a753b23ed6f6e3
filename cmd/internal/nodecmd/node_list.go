package nodecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/stall"
	"cairn/internal/datadir"
	"cairn/rpc"
)

// States of a node.
const (
	stateRunning = "running"
	stateBusy    = "busy"
	stateStopped = "stopped"
	stateKilled  = "killed"
)

// nodeState describes a node in the results of `cairn node list`, start, stop and reset.
type nodeState struct {
	Name     string          `json:"name"`
	Network  string          `json:"network"`
	State    string          `json:"state"`
	Height   *uint64         `json:"height"` // nil unless the node is running
	Peers    int             `json:"peers"`
	Mining   bool            `json:"mining"`
	Dir      string          `json:"data_dir"`
	Wallet   string          `json:"wallet"`
	Flags    localnode.Flags `json:"flags,omitempty"`
	Computer string          `json:"computer,omitempty"` // the other computer on which it may be running
	Version  string          `json:"version,omitempty"`
	PID      int             `json:"pid,omitempty"`
	RPC      string          `json:"rpc,omitempty"`
	Page     string          `json:"page,omitempty"`

	node  localnode.Node
	isOff bool         // whether its network is switched off
	pause *stall.Pause // as in rpc.MiningStatus
	miner rpc.MiningStatus
}

func nodeListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List your nodes", Args: cmdutil.ExactArgs(),
		PersistentPreRunE: configureToList, RunE: cmdutil.RunE(listNodes),
		Long: "Lists the nodes that you have started on this computer, and those of the running lab. A\n" +
			"node is running, stopped, killed (by a signal, a crash or a power failure; it starts as\n" +
			"usual), or busy: a process holds its folder, but does not answer. If computers share\n" +
			"your home directory, the state names the other one on which a node may be running.",
		Example: "  cairn node list\n  cairn node list --network regtest --json",
	}
}

func listNodes(env *cmdutil.Env, _ []string) error {
	if r := env.Request(); r.Name.IsTyped() || r.DataDir.IsTyped() {
		return cmdutil.Usagef("this lists all nodes: omit --node and --data-dir, or run `cairn status` for one")
	}
	nodes, err := onTypedNetwork(env, env.Target().Nodes())
	if err != nil {
		return err
	}
	warnOfBrokenConfigs(env, nodes)
	states := fetchStates(env, nodes)
	return env.Show(states, func(out io.Writer) {
		if len(states) == 0 {
			fmt.Fprintln(out, "you have no nodes yet:", firstNodeAdvice(env, "starts one"))
			return
		}
		printStates(out, states)
	})
}

// fetchStates queries nodes concurrently, so that the timeouts of suspended ones do not add up.
func fetchStates(env *cmdutil.Env, nodes localnode.Nodes) []nodeState {
	states := make([]nodeState, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { states[i] = fetchState(env, n) })
	}
	wg.Wait()
	return states
}

func fetchState(env *cmdutil.Env, n localnode.Node) nodeState {
	s := nodeState{Name: n.Name, State: stateStopped, Dir: n.Dir, Wallet: n.Wallet, Flags: n.Last.Flags, node: n}
	if n.Params != nil {
		s.Network = n.Params.Name
	}
	switch s.Computer = n.OtherComputer(); {
	case n.IsRunning() && s.Computer != "":
		s.State = stateBusy
	case n.IsRunning():
		s.State, s.PID = stateBusy, n.Process().PID
	case n.WasKilled():
		s.State = stateKilled
	}
	if !n.IsRunning() {
		return s
	}
	client, addr, err := target.DialNode(n)
	if err != nil {
		return s
	}
	ctx, cancel := context.WithTimeout(env.Context(), nodeclient.NodeTimeout)
	defer cancel()
	status, err := nodeclient.Call[rpc.Status](ctx, client, "getstatus")
	if err != nil {
		return s
	}
	s.State, s.RPC, s.Height = stateRunning, addr, &status.Height
	s.Computer, s.PID, s.Version = "", n.Process().PID, status.Version
	s.Peers, s.Mining, s.isOff = status.Peers, status.Mining.On, !status.Active
	s.pause = status.Mining.Pause
	s.miner = status.Mining
	s.Page, _ = rpc.PageLink(addr, rpc.Cookie(filepath.Join(n.Dir, datadir.Cookie))) // the call has just read the cookie
	return s
}

// firstNodeAdvice quotes the command that starts the first node on the network that the command line names, followed
// by its effect. If the user's settings may lead to a server, it quotes none, because that node would pass for the
// server.
func firstNodeAdvice(env *cmdutil.Env, effect string) string {
	server, hasServer := env.IgnoredServer()
	if !hasServer {
		return fmt.Sprintf("`%s` %s", "cairn node start --mine"+env.Target().NetworkFlags(), effect)
	}
	source := "the config file"
	if server.From == cmdutil.FromEnvironment {
		source = cmdutil.EnvName("rpc")
	}
	address, _ := target.HostPort("rpc", server.Value) // commands that call it report an invalid one
	return fmt.Sprintf("%s sets the RPC address %s; if that is a server's, remove it from your settings before you start a node here",
		source, cmp.Or(address, server.Value))
}

// printStates prints a table of nodes.
func printStates(out io.Writer, states []nodeState) {
	var table, pages terminal.Table
	table.Row("NAME", "NETWORK", "STATE", "HEIGHT", "PEERS", "MINING", "FOLDER")
	for _, s := range states {
		name, height, peers, mining := cmp.Or(s.Name, "-"), "-", "-", "-"
		if s.State == stateRunning {
			height, peers, mining = fmt.Sprint(*s.Height), fmt.Sprint(s.Peers), "no"
			pages.Row(s.node.String(), s.Page)
		}
		switch {
		case s.Mining && s.pause != nil:
			mining = "paused"
		case s.Mining:
			mining = "yes"
		}
		if s.isOff {
			peers = "off"
		}
		if s.Computer != "" {
			s.State = valuetext.Unless(s.State != stateKilled, "killed, or ") + "on " + s.Computer
		}
		table.Row(name, cmp.Or(s.Network, "?"), s.State, height, peers, mining, belowHome(s.Dir))
	}
	table.Print(out, "")
	if len(pages) > 0 {
		fmt.Fprintln(out, "\nPAGES")
		pages.Print(out, "")
	}
}

// belowHome abbreviates the home directory in a path as ~, which flags accept on every system.
func belowHome(path string) string {
	home, _ := os.UserHomeDir() // without one, Rel fails
	if rest, err := filepath.Rel(home, path); err == nil && filepath.IsLocal(rest) {
		return filepath.Join("~", rest)
	}
	return path
}
