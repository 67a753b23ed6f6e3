package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/terminal"
	"cairn/internal/dirlock"
	"cairn/internal/english"
	"cairn/internal/oserr"
	"cairn/store"
)

type resetOptions struct {
	nodeSelection
	takeover
	yes bool
}

func nodeResetCommand() *cobra.Command {
	var o resetOptions
	cmd := &cobra.Command{
		Use: "reset [NAME… | --all]", Short: "Start over: delete the chains of stopped nodes", RunE: cmdutil.RunE(o.run),
		Long: "Deletes the blocks and waiting payments of stopped nodes. Their names, flags and wallets\n" +
			"remain, but the coins are gone with the chain. Any node that still has the chain brings\n" +
			"it back when they connect.",
		Example: "  cairn node stop --all\n  cairn node reset --all\n  cairn node reset ben --yes",
	}
	o.addFlag(cmd, "reset all your nodes on dev, regtest and named networks, "+
		"or those of the network that --network or the environment selects")
	addYesFlag(cmd, &o.yes)
	o.addForceFlag(cmd)
	return cmd
}

func (o *resetOptions) run(env *cmdutil.Env, names []string) error {
	nodes, err := o.toDelete(env, names)
	if err != nil {
		return err
	}
	if o.all && !hasTypedNetwork(env) {
		nodes = onlyResettable(env, nodes)
	}
	if err := o.checkAllStopped(env, nodes); err != nil {
		return err
	}
	nodes = nodes.Where(hasChain)
	for _, n := range nodes {
		if err := checkResettable(n); err != nil {
			return fmt.Errorf("nothing was deleted: %w", err)
		}
	}
	warnOfOtherCopies(env, nodes)
	if err := o.confirm(env, nodes); err != nil {
		return err
	}
	if err := deleteChains(env.Context(), nodes); err != nil {
		return err
	}
	return env.ShowDone(fetchStates(env, nodes), func(out io.Writer) {
		if len(nodes) == 0 {
			fmt.Fprintln(out, "there is no chain to delete")
		}
		for _, n := range nodes {
			fmt.Fprintf(out, "deleted the chain of %v, and kept its wallet\n", n)
			if _, err := os.Stat(n.Wallet + ".journal"); err == nil {
				fmt.Fprintf(out, "  it lists its old payments as lost until you delete %s.journal\n", belowHome(n.Wallet))
			}
		}
	})
}

func hasChain(n localnode.Node) bool { return store.Exists(n.Dir) }

// onlyResettable leaves out the nodes whose chains may have a value or cannot be reset, and says so.
func onlyResettable(env *cmdutil.Env, nodes localnode.Nodes) (testing localnode.Nodes) {
	for _, n := range nodes {
		switch {
		case n.Params != nil && n.Params.Validators == nil && localnode.IsDevLike(n.Params):
			testing = append(testing, n)
		case !hasChain(n):
		case n.Params != nil && n.Params.Validators != nil:
			sayLeftAlone(env, localnode.Nodes{n}, "its network has validators")
		default:
			fmt.Fprintln(env.Err, terminal.Printable(fmt.Sprintf("%v is not on dev, regtest or a named network, so it keeps its chain: "+
				"`%s` deletes it", n, cmdutil.NodeCommand("reset", n))))
		}
	}
	return testing
}

func (o *resetOptions) checkAllStopped(env *cmdutil.Env, nodes localnode.Nodes) error {
	if err := o.confirmTakeover(env, nodes...); err != nil {
		return err
	}
	for _, n := range nodes {
		stop := cmdutil.NodeCommand("stop", n)
		if o.all {
			stop = "cairn node stop --all" + env.Target().NetworkFlags()
		}
		if err := checkStopped(n, stop); err != nil {
			return err
		}
	}
	return nil
}

// checkStopped refuses a node whose files are in use. stop is the command that ends this.
func checkStopped(n localnode.Node, stop string) error {
	if err := refuseLabNode(n, "wipe"); err != nil || !n.IsRunning() {
		return err
	}
	return fmt.Errorf("%v is running, so nothing was deleted: first run `%s`", n, stop)
}

// checkResettable refuses a node for which deleting the chain's folder would not be a new start.
func checkResettable(n localnode.Node) error {
	if n.Params != nil && n.Params.Validators != nil {
		return fmt.Errorf("%v is on a network with validators, whose votes would still name the deleted blocks: "+
			"to start over, create another network (`cairn network new --help`)", n)
	}
	return checkChainIsInside(n)
}

// checkChainIsInside refuses a node whose chain is a link, because its target would remain.
func checkChainIsInside(n localnode.Node) error {
	link := filepath.Join(n.Dir, "chain")
	if target, err := os.Readlink(link); err == nil {
		return fmt.Errorf("%s is a link to %s: delete both yourself, and repeat the command", link, target)
	}
	return nil
}

// warnOfOtherCopies names the nodes that would bring a deleted chain back.
func warnOfOtherCopies(env *cmdutil.Env, nodes localnode.Nodes) {
	others := env.Target().Nodes().Where(hasChain)
	for _, n := range nodes {
		others = others.Except(n.Dir)
	}
	var keepers []string
	for _, other := range others {
		if other.Params != nil && len(nodes.On(other.Params)) > 0 {
			keepers = append(keepers, other.String())
		}
	}
	for _, n := range nodes {
		if mayHaveRemotePeers(n) {
			keepers = append(keepers, fmt.Sprint("a peer of ", n, " on another computer"))
		}
	}
	if len(keepers) > 0 {
		fmt.Fprintf(env.Err, "warning: %s can bring the chain back: to start over, reset all nodes of the network\n",
			terminal.Printable(english.List(keepers)))
	}
}

func mayHaveRemotePeers(n localnode.Node) bool {
	return n.Last.Role.HasRemotePeers() || n.Params != nil && public(n.Params)
}

func (o *resetOptions) confirm(env *cmdutil.Env, nodes localnode.Nodes) error {
	if o.yes || len(nodes) == 0 {
		return nil
	}
	var table terminal.Table
	for _, n := range nodes {
		table.Row(n.Name, belowHome(n.Dir))
	}
	table.Print(env.Err, "  ")
	return confirmDeletion(env, false, "Delete the blocks in these folders, and with them all coins?")
}

func deleteChains(ctx context.Context, nodes localnode.Nodes) error {
	return deleteEach(ctx, nodes, "the chain of ", func(i int) error { return removeChain(nodes[i]) })
}

func removeChain(n localnode.Node) error {
	return oserr.RetryWhileOpen(func() error { return store.Remove(n.Dir) })
}

// deleteEach calls remove with the index of each node, until that fails or ctx ends. It first locks all directories,
// because a node may have started during a question. In messages, part precedes the names of the nodes.
func deleteEach(ctx context.Context, nodes localnode.Nodes, part string, remove func(i int) error) error {
	if ctx.Err() != nil { // earlier steps continue after an error, and so after Ctrl-C
		return cmdutil.Unknown(errors.New("interrupted: nothing was deleted"))
	}
	defer localnode.Announce() // after the release, because a locked node counts as running
	for _, n := range nodes {
		lock, err := dirlock.Acquire(n.Dir)
		if err != nil {
			return fmt.Errorf("nothing was deleted: %w", err)
		}
		defer lock.Release()
	}
	for i, n := range nodes {
		if i > 0 && ctx.Err() != nil {
			return cmdutil.Unknown(fmt.Errorf("interrupted: deleted %s%v, and left %v alone", part, nodes[:i], nodes[i:]))
		}
		if err := remove(i); err != nil {
			return fmt.Errorf("delete %s%v: %w", part, n, err)
		}
	}
	return nil
}
