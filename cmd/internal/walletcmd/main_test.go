package walletcmd

import (
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/query"
)

func TestMain(m *testing.M) {
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(WalletCommand(), SendCommand(), BumpCommand(), CancelCommand(),
			query.WaitCommand(), query.TxCommand(), query.BlockCommand(), query.ExplainCommand())
	})
}
