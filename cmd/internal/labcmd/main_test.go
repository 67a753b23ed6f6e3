package labcmd

import (
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
)

func TestMain(m *testing.M) {
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(LabCommand(cmdtest.NewTree), SimCommand())
	})
}
