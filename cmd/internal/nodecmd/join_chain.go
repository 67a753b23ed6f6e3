package nodecmd

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// checkInviterChain finds out whether a node that starts with the given settings would replace the chain of the
// inviter in --join. If so, it asks on a terminal, and returns an error unless the user agrees. Without a terminal, it
// returns a warning. The node may be running.
func checkInviterChain(env *cmdutil.Env, n localnode.Node, settings localnode.Flags) (warnings []string, err error) {
	own, inviter, replaces := compareWithInviter(env, n, localnode.RoleOf(settings))
	if !replaces {
		return nil, env.Context().Err()
	}
	danger := fmt.Sprintf("%v has a chain of its own with more work (height %d) than the inviter's (height %d)", n, own, inviter)
	const effect = "the inviter's chain for everybody, and undoes its coins and payments"
	cure := "join with a new node: `" + joinWithNewNode(env, n, settings) + "`"
	if _, ok := env.Terminal(); !ok || !cmdutil.IsTerminal(env.Err) || cmdutil.InBackground(env.Err) {
		return []string{fmt.Sprintf("%s, so it replaces %s; next time, %s", danger, effect, cure)}, nil
	}
	warning := cmdutil.Printable(fmt.Sprintf("%s.\nJoining replaces %s.\nTo keep both chains, %s", danger, effect, cure))
	fmt.Fprintln(env.Err, cmdutil.FitLines(env.Err, warning))
	if !env.Confirm("Replace the inviter's chain?") {
		return nil, fmt.Errorf("%v has not joined; %s", n, cure)
	}
	return nil, nil
}

// checkInviterChain checks the start that the plan describes, with the node's config file.
func (plan *startPlan) checkInviterChain(env *cmdutil.Env) (warnings []string, err error) {
	return checkInviterChain(env, plan.node, env.SettingsOfNode(plan.node, plan.flags))
}

// checkInviterChainInForeground checks the start of `cairn node`, and prints the warning.
func checkInviterChainInForeground(env *cmdutil.Env) error {
	n, err := env.Target().Node()
	if err != nil {
		return err
	}
	warnings, err := checkInviterChain(env, n, env.Settings())
	for _, warning := range warnings {
		fmt.Fprintln(env.Err, cmdutil.Printable("warning: "+warning))
	}
	return err
}

// compareWithInviter returns the heights of both chains, and reports whether the inviter would undo blocks for the
// node's chain. If either chain is unknown, it reports false; the node's start then says what is wrong.
func compareWithInviter(env *cmdutil.Env, n localnode.Node, role localnode.Role) (own, inviter uint64, replaces bool) {
	at, err := inviterAddress(role)
	if err != nil || n.Params == nil || !store.Exists(n.Dir) {
		return 0, 0, false
	}
	// FetchTip has the limits of the node's own dial. With a shorter one, the node could connect without the question.
	theirs, err := p2p.FetchTip(env.Context(), at, n.Params)
	if err != nil || theirs.Height == 0 {
		return 0, 0, false
	}
	read := readStoppedChain
	if n.IsRunning() {
		read = readRunningChain
	}
	tip, atTheirHeight, err := read(env, n, theirs.Height)
	return tip.Height, theirs.Height, err == nil && tip.Beats(chain.State{Work: theirs.Work}) && atTheirHeight != theirs.Header.ID()
}

// readStoppedChain returns a node's tip, and its block at a height. That id is zero if the chain is shorter.
func readStoppedChain(env *cmdutil.Env, n localnode.Node, height uint64) (tip chain.State, at chain.Hash, err error) {
	err = withStore(storeConfig(env, n.Params, n.Dir), func(s *store.Badger) error {
		entry, err := s.Tip()
		if tip = entry.State; err == nil && height <= tip.Height {
			at, err = s.At(height)
		}
		return err
	})
	return tip, at, err
}

// readRunningChain is like readStoppedChain for a running node. The tip has only its height, work and bits.
func readRunningChain(env *cmdutil.Env, n localnode.Node, height uint64) (tip chain.State, at chain.Hash, err error) {
	client, _, err := target.DialNode(n)
	if err != nil {
		return tip, at, err
	}
	ctx, cancel := context.WithTimeout(env.Context(), cmdutil.NodeTimeout)
	defer cancel()
	status, err := cmdutil.Call[rpc.Status](ctx, client, "getstatus")
	if err == nil && height <= status.Height {
		at, err = cmdutil.Call[chain.Hash](ctx, client, "getblockhash", height)
	}
	return chain.State{Height: status.Height, Work: status.Work, Bits: status.Bits}, at, err
}

// joinWithNewNode returns the command that joins with a new node instead of n. Of n's flags, it keeps those for mining.
func joinWithNewNode(env *cmdutil.Env, n localnode.Node, flags localnode.Flags) string {
	kept := maps.Clone(flags)
	maps.DeleteFunc(kept, func(name string, _ []string) bool {
		return !slices.Contains([]string{"join", "mine", "hashrate", "threads"}, name)
	})
	wish := flags.Value("name")
	if wish == "" || wish == localnode.Home || n.Kind == localnode.Named {
		wish = "class"
	}
	line := fmt.Sprintf("cairn node start %s %s", freeName(env.Target().Nodes(), wish), flagWords(kept))
	if needsFileToJoin(n.Params) {
		line += " --network-file " + cmdutil.ShellQuote(filepath.Join(n.Dir, datadir.Network))
	} else if public(n.Params) && localnode.RoleOf(flags).JoinsByAddress() {
		line += " --network " + n.Params.Name
	}
	return line
}

// adviseOnSilentInviter returns a warning if a node that joins a class has not reached the inviter.
func adviseOnSilentInviter(n localnode.Node, tried []triedPeer) []string {
	if !slices.ContainsFunc(tried, func(p triedPeer) bool { return !p.Connected && p.isInviterOf(n) }) {
		return nil
	}
	return []string{target.RejoinAdvice(n)}
}

// isInviterOf reports whether the peer is at the address in a node's --join.
func (p triedPeer) isInviterOf(n localnode.Node) bool {
	at, err := inviterAddress(n.Last.Role)
	addr, _ := cmdutil.HostPort("peer", p.Peer)
	return err == nil && addr == at
}
