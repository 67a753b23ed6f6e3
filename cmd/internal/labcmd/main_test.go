package labcmd

import (
	"log"
	"os"
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/noderun"
)

func TestMain(m *testing.M) {
	// A lab starts its own executable. If a failing test got that far, each copy would run the tests, and start another.
	if len(os.Args) > 1 && os.Args[1] == "lab" {
		log.Fatal("a test has started a process of a lab")
	}
	cmdtest.Main(m, func() *cobra.Command {
		noNode := func(noderun.FaultInjector) *cobra.Command { return &cobra.Command{Use: "node"} }
		return cmdtest.Tree(LabCommand(OtherCommands{NewRoot: cmdtest.NewTree, NewNode: noNode}), SimCommand())
	})
}
