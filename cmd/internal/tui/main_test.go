package tui

import (
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/query"
)

func TestMain(m *testing.M) {
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(WatchCommand(nil), query.TxCommand(), query.ExplainCommand(), query.WaitCommand(), query.PeersCommand(nil))
	})
}
