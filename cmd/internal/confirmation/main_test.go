package confirmation_test

import (
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/query"
)

func TestMain(m *testing.M) {
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(query.WaitCommand(), query.TxCommand())
	})
}
