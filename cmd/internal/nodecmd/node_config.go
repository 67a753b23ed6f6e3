package nodecmd

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/terminal"
)

// A mistake in a node's config file must not keep users from finding and stopping their nodes.

// configureToList configures `cairn node list`, whose result does not depend on a node's own file.
func configureToList(cmd *cobra.Command, _ []string) error {
	return warnOfOwnConfig(cmdutil.NewEnv(cmd), cmdutil.Configure(cmd))
}

// configureToStop configures `cairn node stop`. It tolerates a mistake in the node's own file only if the command line
// selects the nodes, because the file may select another network.
func (o *stopOptions) configureToStop(cmd *cobra.Command, names []string) error {
	err := cmdutil.Configure(cmd)
	env := cmdutil.NewEnv(cmd)
	if r := env.Request(); o.all || len(names) > 0 || r.Name.Value != "" || r.DataDir.IsTyped() {
		return warnOfOwnConfig(env, err)
	}
	if _, isOwn := errors.AsType[*cmdutil.OwnConfigError](err); isOwn {
		return fmt.Errorf("%w\nNo node was stopped, because that file may select another network. `%s` works without it",
			err, "cairn node stop --all"+env.Target().NetworkFlags())
	}
	return err
}

// warnOfOwnConfig prints an error in a node's own config file as a warning, and returns any other error.
func warnOfOwnConfig(env *cmdutil.Env, err error) error {
	if _, isOwn := errors.AsType[*cmdutil.OwnConfigError](err); !isOwn {
		return err
	}
	fmt.Fprintln(env.Err, "warning:", terminal.Printable(err.Error()))
	return nil
}

// warnOfBrokenConfigs names the mistakes that will keep other nodes than the selected one from starting.
func warnOfBrokenConfigs(env *cmdutil.Env, nodes localnode.Nodes) {
	for _, n := range nodes {
		if err := env.CheckConfigOf(n); err != nil {
			fmt.Fprintln(env.Err, "warning:", terminal.Printable(err.Error()))
		}
	}
}
