package nodecmd

import (
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/query"
	"cairn/cmd/internal/walletcmd"
)

func TestMain(m *testing.M) {
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(
			NodeCommand(nil), NetworkCommand(), DBCommand(), MineCommand(new(walletcmd.Refunder)), RegtestCommand(), FinalityCommand(),
			query.StatusCommand(), query.ProofCommand(), query.WaitCommand(), walletcmd.SendCommand(), walletcmd.WalletCommand(),
			walletcmd.BumpCommand(), walletcmd.CancelCommand(),
		)
	})
}
