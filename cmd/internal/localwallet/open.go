package localwallet

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/walletview"
	"cairn/wallet"
)

// LoadView requests the wallet's coins from the node, shows the progress, and warns if some may be missing.
func LoadView(env *cmdutil.Env, w *wallet.Wallet, o walletview.Options) (*walletview.View, error) {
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

// AddFlag adds the flag --wallet to a command.
func AddFlag(cmd *cobra.Command) {
	cmdutil.PathVar(cmd.Flags(), new(string), "wallet", "the wallet `FILE` (default wallet.json in the data directory)")
}

// Open opens the wallet that --wallet selects, or else that of the command's node.
func Open(env *cmdutil.Env) (*wallet.Wallet, error) {
	path, err := env.Target().WalletPath()
	if err != nil {
		return nil, err
	}
	w, err := wallet.Open(path)
	if errors.Is(err, wallet.ErrMissing) {
		err = adviseOnMissingWallet(env.Target(), path, err)
	}
	return w, err
}

// adviseOnMissingWallet adds to the error for a missing wallet which one the user may have meant.
func adviseOnMissingWallet(t target.Target, path string, err error) error {
	if n, found := t.LabNodeInstead(t.Wallet); found {
		return fmt.Errorf("%w. A lab is up: add --node %s to use that node's wallet", err, n.Name)
	}
	if t.Wallet.IsSet() {
		return err
	}
	next := "for a new wallet, run `cairn wallet create`"
	if _, unknown := t.NamedNetwork(); errors.Is(unknown, localnode.ErrNoNetwork) { // that command would fail
		next = unknown.Error()
		err = fmt.Errorf("%w: %s; %s", wallet.ErrMissing, path, next)
	}
	if n, found := t.ProbableNode(func(n localnode.Node) bool { return target.Exists(n.Wallet) }); found {
		return fmt.Errorf("%w: %s; your node %s has one: add%s; %s", wallet.ErrMissing, path, target.Describe(n), t.FlagsFor(n), next)
	}
	if !t.DataDir.IsSet() {
		return fmt.Errorf("%w. If you gave your node a --data-dir, give this command the same; if a name, add --node NAME", err)
	}
	return err
}

// Params returns the network to which a wallet belongs. It does not query a node.
func Params(env *cmdutil.Env, w *wallet.Wallet) (*chain.Params, error) {
	p, err := env.Target().Params()
	if err != nil {
		return nil, err
	}
	if env.Target().HasNetwork() || p.Name == w.Network() {
		return p, w.For(p.Name)
	}
	p, err = localnode.Network(w.Network())
	if err != nil {
		return nil, fmt.Errorf("%s is for network %q, which this program does not know: give its --network-file", w.Path(), w.Network())
	}
	return p, nil
}
