package walletcmd

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/wallet"
)

// WalletCommand returns the command `cairn wallet`.
func WalletCommand() *cobra.Command {
	cmd := cmdutil.Group("wallet", "Manage wallets: create, restore, address, request, balance, history",
		walletCreateCommand(), walletRestoreCommand(), walletListCommand(), walletAddressCommand(),
		walletRequestCommand(), walletBalanceCommand(), walletHistoryCommand())
	cmd.Long = "A wallet is a file with keys, and a copy of that file is its backup: see `cairn help backup`."
	answerBackup(cmd)
	return cmd
}

// Selection gives a command the flag --wallet, and the wallet of its target.
type Selection struct{}

// AddFlag adds the flag to a command.
func (s *Selection) AddFlag(cmd *cobra.Command) {
	cmdutil.PathVar(cmd.Flags(), new(string), "wallet", "the wallet `FILE` (default wallet.json in the data directory)")
}

// File returns the path of the user's wallet, which need not exist.
func (s *Selection) File(env *cmdutil.Env) (string, error) { return env.Target().WalletPath() }

// Open opens the wallet that --wallet selects.
func (s *Selection) Open(env *cmdutil.Env) (*wallet.Wallet, error) {
	path, err := s.File(env)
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
