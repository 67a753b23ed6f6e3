package walletcmd

import (
	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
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
