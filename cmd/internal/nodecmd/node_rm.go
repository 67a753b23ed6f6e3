package nodecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/terminal"
	"cairn/internal/english"
	"cairn/rpc"
)

// removal deletes stopped nodes.
type removal struct {
	takeover
	yes bool
}

func nodeRemoveCommand() *cobra.Command {
	var o removal
	cmd := &cobra.Command{
		Use: "rm NAME…", Short: "Delete stopped nodes, with their chains and wallets", RunE: cmdutil.RunE(o.run),
		Long: "Says what each node's wallet holds, asks, and deletes the node. Your other nodes forget it.\n" +
			"It keeps the files that Cairn has not written, cairn.toml, and a wallet that belongs to\n" +
			"main, test or another network, is outside the node's folder, or is also another node's.",
		Example: "  cairn node stop ben\n  cairn node rm ben\n  cairn node rm --data-dir shop --yes",
		Args:    cobra.ArbitraryArgs, ValidArgsFunction: cmdutil.CompleteNodes,
	}
	o.addFlags(cmd)
	return cmd
}

func (rm *removal) addFlags(cmd *cobra.Command) {
	addYesFlag(cmd, &rm.yes)
	rm.addForceFlag(cmd)
}

// removedNode is a node in the result of `cairn node rm`.
type removedNode struct {
	Name    string      `json:"name"`
	Dir     string      `json:"data_dir"`
	Wallet  string      `json:"wallet"`
	Balance *rpc.Amount `json:"balance"`        // nil if there was no wallet, or no chain could be read
	Kept    []string    `json:"kept,omitempty"` // names of the files that remain in Dir
	// Forgotten has the flags that other nodes have lost, by the names of these nodes.
	Forgotten map[string]localnode.Flags `json:"forgotten,omitempty"`
	Warnings  []string                   `json:"warnings,omitempty"`

	node          localnode.Node
	deletesWallet bool
	isDeleted     bool // set by deleteFiles
}

func (rm *removal) run(env *cmdutil.Env, names []string) error {
	if len(names) == 0 && checkOneSelection(env, "") == nil { // the default node is never deleted by omission
		return cmdutil.Usagef("NAME is missing: `cairn node list` shows your nodes")
	}
	nodes, err := new(nodeSelection).toDelete(env, names)
	if err != nil {
		return err
	}
	removed, err := rm.remove(env, nodes, fmt.Sprintf("Delete %v?", nodes))
	if err != nil {
		return err
	}
	return env.ShowDone(removed, func(out io.Writer) {
		for _, r := range removed {
			r.print(out)
		}
	})
}

// remove says what the nodes hold, asks the question, and deletes them. It deletes nothing unless all are stopped.
func (rm *removal) remove(env *cmdutil.Env, nodes localnode.Nodes, question string) ([]removedNode, error) {
	if err := rm.confirmTakeover(env, nodes...); err != nil {
		return nil, err
	}
	all := localnode.List()
	remaining := all
	for _, n := range nodes {
		if err := cmp.Or(checkStopped(n, cmdutil.NodeCommand("stop", n)), checkRemovable(n)); err != nil {
			return nil, err
		}
		remaining = remaining.Except(n.Dir)
	}
	removed := make([]removedNode, len(nodes))
	for i, n := range nodes {
		removed[i] = announceRemoval(env, n, all.Except(n.Dir), remaining)
	}
	if err := confirmDeletion(env, rm.yes, question); err != nil {
		return nil, err
	}
	if lock, err := lockStarts(env); err == nil { // a node that starts now would remember a deleted one
		defer lock.Close()
	}
	err := deleteEach(env.Context(), nodes, "", func(i int) error { return removed[i].deleteFiles() })
	env = env.WithContext(context.WithoutCancel(env.Context())) // a repeated command could not finish a deleted node
	for i := range removed {
		if removed[i].isDeleted {
			removed[i].deleteFolder()
			removed[i].tellOthers(env)
		}
	}
	return removed, err
}

func addYesFlag(cmd *cobra.Command, yes *bool) {
	cmd.Flags().BoolVarP(yes, "yes", "y", false, "delete without asking")
	configfile.CommandLineOnly(cmd, "yes") // a yes in a variable or a file is meant for payments
}

// confirmDeletion returns an error unless the user has given --yes, or answers the question with yes.
func confirmDeletion(env *cmdutil.Env, yes bool, question string) error {
	switch _, canAsk := env.Terminal(); {
	case yes:
		return nil
	case !canAsk:
		return errors.New("nothing was deleted, because there is no terminal to ask you: add --yes")
	case !env.Confirm(terminal.Printable(question)):
		return errors.New("nothing was deleted")
	}
	return nil
}

func (r removedNode) print(out io.Writer) {
	fmt.Fprintf(out, "deleted %v\n", r.node)
	if len(r.Kept) > 0 {
		terminal.Wrap(out, "  kept     ", fmt.Sprintf("%s in %s", english.List(r.Kept), belowHome(r.Dir)))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Forgotten)) {
		terminal.Wrap(out, "  removed  ", fmt.Sprintf("%s from the flags of %s", flagWords(r.Forgotten[name]), name))
	}
	for _, warning := range r.Warnings {
		terminal.Wrap(out, "  warning  ", warning)
	}
}
