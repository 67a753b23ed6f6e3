package query

import (
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	waitSeldom = testproc.Patience // a query that a test interrupts must not count as unanswered
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(
			StatusCommand(), TipsCommand(), BlockCommand(), TxCommand(), ExplainCommand(), MempoolCommand(),
			PeersCommand(nil), ProofCommand(), VerifyProofCommand(), RiskCommand(), RPCCommand(), WaitCommand(),
		)
	})
}
