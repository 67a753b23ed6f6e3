package labcmd

import (
	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/lab/labdir"
)

// takeover guards the commands that start a lab. If computers share a home directory but not its locks, only the user
// can know whether a lab still runs on another one.
type takeover struct{ force bool }

func (t *takeover) addForceFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&t.force, "force", false, "continue without asking if an earlier lab was not stopped on the computer where it ran")
	configfile.CommandLineOnly(cmd, "force")
}

// confirmTakeover returns an error if the lab in one of the folders may run on another computer, and the user does not
// deny it.
func (t *takeover) confirmTakeover(env *cmdutil.Env, dirs ...string) error {
	for _, dir := range dirs {
		computer := labdir.OtherComputer(dir)
		if t.force || computer == "" || labdir.IsRunning(dir) { // the lock protects a running lab
			continue
		}
		if err := env.ConfirmEnded("lab", labdir.MayRunOn(tilde(dir), computer), "add --force"); err != nil {
			return err
		}
	}
	return nil
}
