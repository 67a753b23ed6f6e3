package nodecmd

import (
	"context"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// interruptedOnce is a context that is cancelled as soon as a command looks at it while isDue reports true.
type interruptedOnce struct {
	context.Context
	cancel func()
	isDue  func() bool
}

func (c interruptedOnce) Err() error {
	if c.isDue() {
		c.cancel()
	}
	return c.Context.Err()
}

func runInterrupted(t *testing.T, line string, isDue func() bool) cmdtest.Result {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	return cmdtest.RunContext(t, interruptedOnce{ctx, cancel, isDue}, strings.Fields(line)...)
}

func TestInterruptSparesTheRemainingNodes(t *testing.T) {
	for _, line := range []string{"node reset ann ben --yes", "node reset --all --yes", "node rm ann ben --yes"} {
		t.Run(line, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			ann := stoppedNode(t, ".cairn/nodes/ann", chain.Dev(), localnode.Start{})
			ben := stoppedNode(t, ".cairn/nodes/ben", chain.Dev(), localnode.Start{})
			runInterrupted(t, line, func() bool { return true }).Expect(t, cmdutil.ExitUnknown, "nothing was deleted")
			if !hasChain(ann) || !hasChain(ben) {
				t.Fatal("a chain was deleted after Ctrl-C")
			}
			runInterrupted(t, line, func() bool { return !hasChain(ann) }).Expect(t, cmdutil.ExitUnknown, "ann, and left ben alone")
			if hasChain(ann) || !hasChain(ben) || ben.IsNew() {
				t.Error("the command has not stopped between ann and ben")
			}
		})
	}
}

func TestInterruptSparesTheNetworkAfterItsLastNode(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	newNetwork(t, "club")
	club, err := localnode.Network("club")
	if err != nil {
		t.Fatal(err)
	}
	stoppedNode(t, ".cairn/nodes/ann", club, localnode.Start{})
	hasNoNodes := func() bool { return len(nodesWithHome(club)) == 0 }
	runInterrupted(t, "network rm club --yes", hasNoNodes).Expect(t, cmdutil.ExitUnknown, "was not deleted")
	run("network", "rm", "club", "--yes").Expect(t, cmdutil.ExitOK, "deleted the network club")
}

func TestInterruptIsNoFailureOfTheRemainingNodes(t *testing.T) {
	cmdtest.InEmptyHome(t)
	stoppedNode(t, ".cairn/nodes/ann", chain.Dev(), localnode.Start{})
	ben := stoppedNode(t, ".cairn/nodes/ben", chain.Dev(), localnode.Start{})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	cmdtest.RunContext(t, ctx, "node", "start", "--all").Expect(t, cmdutil.ExitUnknown, "interrupted at ann")
	hold(t, ben)
	cmdtest.RunContext(t, ctx, "node", "stop", "--all").Expect(t, cmdutil.ExitFailure, "ben is still running", context.Canceled.Error())
}
