package nodecmd

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
)

type networkRemoval struct{ removal }

func networkRemoveCommand() *cobra.Command {
	var o networkRemoval
	cmd := &cobra.Command{
		Use: "rm NAME", Short: "Delete a network with its stopped nodes", Args: cmdutil.ExactArgs("NAME"), RunE: cmdutil.RunE(o.run),
		Long: "Asks, and then deletes a named network, and its nodes as `cairn node rm` does. Other\n" +
			"computers keep their copies.",
		Example: "  cairn node stop --all --network club\n  cairn network rm club",
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return localnode.NetworkNames(), cobra.ShellCompDirectiveNoFileComp
		},
	}
	o.addFlags(cmd)
	return cmd
}

// removedNetwork is the result of `cairn network rm`.
type removedNetwork struct {
	Name  string        `json:"name"`
	Nodes []removedNode `json:"nodes"`
}

func (rm *networkRemoval) run(env *cmdutil.Env, args []string) error {
	name := args[0]
	if _, err := chain.Network(name); err == nil {
		return cmdutil.Usagef("%s is built in, and cannot be deleted: `cairn node reset --all --network %[1]s` deletes its chains", name)
	}
	if err := checkOneNetwork(env, name); err != nil {
		return err
	}
	p, err := localnode.Network(name)
	if err != nil {
		return err
	}
	path, err := localnode.NetworkPath(name)
	if err != nil {
		return err
	}
	nodes := nodesWithHome(p)
	if running := nodes.Where(localnode.Node.IsRunning); len(running) > 0 {
		return fmt.Errorf("%v is running, so nothing was deleted: first run `cairn node stop --all --network %s`", running[0], name)
	}
	question := fmt.Sprintf("Delete the network %s%s?", name,
		valuetext.Unless(len(nodes) == 0, " and "+english.Plural(len(nodes), "node", "nodes")))
	removed, err := rm.remove(env, nodes, question)
	if err != nil {
		return err
	}
	if env.Context().Err() != nil {
		return cmdutil.Unknown(fmt.Errorf("interrupted: the network %s has no nodes left, but was not deleted", name))
	}
	var nodeLines strings.Builder // while the network exists, its home is called by both names
	for _, r := range removed {
		r.print(&nodeLines)
	}
	if err := localnode.ForgetInviter(name); err != nil {
		return err
	}
	if err := os.Remove(path); err != nil { // last, so that an interrupted command can be repeated
		return err
	}
	return env.ShowDone(removedNetwork{name, removed}, func(out io.Writer) {
		fmt.Fprintf(out, "%sdeleted the network %s\n", &nodeLines, name)
		if variable := cmdutil.EnvName("network"); os.Getenv(variable) == name {
			fmt.Fprintf(out, "%s still selects it: unset that variable\n", variable)
		}
	})
}

// nodesWithHome returns the user's nodes on a network, including a home that has a wallet but has never run.
func nodesWithHome(p *chain.Params) localnode.Nodes {
	nodes := localnode.List().On(p)
	dir, err := localnode.UsualDir(p.Name)
	if home := localnode.At(dir); err == nil && home.IsNew() && home.IsOn(p) {
		nodes = append(localnode.Nodes{home}, nodes...)
	}
	return nodes
}
