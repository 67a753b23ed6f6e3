package nodecmd

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
)

// takeover guards the commands that write to a node's directory. If computers share a home directory but not its locks,
// only the user can know whether the node still runs on another one.
type takeover struct{ force bool }

func (t *takeover) addForceFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&t.force, "force", false, "continue without asking if the node was not stopped on the computer where it last ran")
	configfile.CommandLineOnly(cmd, "force")
}

// confirmTakeover returns an error if one of the nodes runs on another computer, or may do so and the user does not
// deny it.
func (t *takeover) confirmTakeover(env *cmdutil.Env, nodes ...localnode.Node) error {
	for _, n := range nodes {
		if n.OtherComputer() == "" || fetchState(env, n).State == stateRunning {
			continue
		}
		_, canAsk := env.Terminal()
		switch doubt := target.MayRunElsewhere(n); {
		case n.IsRunning():
			return errors.New(target.OtherComputerAdvice(n))
		case t.force:
		case !canAsk:
			return fmt.Errorf("%s: add --force if it has ended, or if this computer has a new name; otherwise, stop it there", doubt)
		default:
			cmdutil.Wrap(env.Err, "", cmdutil.Printable(doubt))
			if !env.Confirm("Two computers must not use one folder. Has the node ended there?") {
				return errors.New("nothing has changed")
			}
		}
	}
	return nil
}

// claimForThisComputer records that a node is about to start here. The node itself does so only once it answers, and
// would seem to run on its previous computer until then.
func claimForThisComputer(n localnode.Node) {
	if last, here := n.Last, localnode.ThisComputer(); last.Computer != "" && last.Computer != here {
		last.Computer = here
		_ = last.Write(n.Dir) // the node warns if it cannot write the record either
	}
}
