package walletcmd

import (
	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/walletview"
	"cairn/wallet"
)

// openView opens the wallet, and calls localwallet.LoadView for a command that only reads. The result of a wider search
// than usual must still be written, because other commands would not find these addresses, and could hand them out
// again.
func openView(env *cmdutil.Env, o walletview.Options) (*walletview.View, error) {
	w, err := localwallet.Open(env)
	if err != nil {
		return nil, err
	}
	if o.Gap <= wallet.RestoreGap {
		o.Writes = walletview.MayWrite
	}
	return localwallet.LoadView(env, w, o)
}

// gapOption is the flag --gap.
type gapOption uint

const maxGap = 100_000

func (g *gapOption) addFlag(cmd *cobra.Command) {
	cmd.Flags().UintVar((*uint)(g), "gap", wallet.RestoreGap, "stop searching for used addresses after `N` unused ones in a row")
}

func (g *gapOption) value() (uint32, error) {
	if *g < 1 || *g > maxGap {
		return 0, cmdutil.Usagef("%w %d: give a number from 1 to %d", flagname.Wrong("gap"), *g, maxGap)
	}
	return uint32(*g), nil
}
