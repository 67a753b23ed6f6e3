package walletcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/walletview"
	"cairn/wallet"
)

// openView opens the wallet, and calls loadView for a command that only reads. The result of a wider search than usual
// must still be written, because other commands would not find these addresses, and could hand them out again.
func (s *Selection) openView(env *cmdutil.Env, o walletview.Options) (*walletview.View, error) {
	w, err := s.Open(env)
	if err != nil {
		return nil, err
	}
	if o.Gap <= wallet.RestoreGap {
		o.Writes = walletview.MayWrite
	}
	return loadView(env, w, o)
}

// loadView requests the wallet's coins from the node, shows the progress, and warns if some may be missing.
func loadView(env *cmdutil.Env, w *wallet.Wallet, o walletview.Options) (*walletview.View, error) {
	node, err := env.Target().Dial()
	if err != nil {
		return nil, err
	}
	step, finish := env.Progress(-1, "checking the wallet's addresses", "addresses")
	o.Step = step
	v, err := walletview.Load(env.Context(), node, w, o)
	finish()
	if err == nil && v.Incomplete != "" {
		fmt.Fprintf(env.Err, "warning: %s: coins and payments may be missing or out of date\n", v.Incomplete)
	}
	return v, AdviseOnOtherNetwork(env, node, w, err)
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
