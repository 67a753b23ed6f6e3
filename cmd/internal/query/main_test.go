package query

import (
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
)

func TestMain(m *testing.M) {
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(
			StatusCommand(), TipsCommand(), BlockCommand(), TxCommand(), ExplainCommand(), MempoolCommand(),
			PeersCommand(nil), ProofCommand(), VerifyProofCommand(), RiskCommand(), RPCCommand(), WaitCommand(),
		)
	})
}
