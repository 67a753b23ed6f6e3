package walletcmd

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/miner/reorg"
)

// Refunder signs the rivals for `cairn mine reorg --double-spend`.
type Refunder struct{ options spendOptions }

// AddFlags adds the flags that unlock the wallet to a command.
func (r *Refunder) AddFlags(cmd *cobra.Command) { r.options.passphraseOptions.addFlags(cmd) }

// Sign returns a rival for each of a wallet's payments, which pays its coins back to the wallet.
func (r *Refunder) Sign(env *cmdutil.Env, payments []*chain.Tx) (rivals []*chain.Tx, err error) {
	err = r.options.withSpender(env, nil, func(s *spender) error {
		for _, tx := range payments {
			if slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return !s.Owns(in.Owner) }) {
				return fmt.Errorf("only the sender can double-spend %v: select its wallet with --wallet", tx.ID())
			}
			back, err := s.ChangeAddress(tx.Inputs)
			if err != nil {
				return err
			}
			rivals = append(rivals, reorg.Refund(tx, back))
		}
		return s.sign(rivals...)
	})
	return rivals, err
}
