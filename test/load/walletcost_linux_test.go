package load_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/test/testproc"
)

var oldWalletFlag = flag.String("old-wallet", "", "an earlier `program`, with whose CPU time that of the wallet's commands is compared")

// This test measures a miner's commands on a still chain, and among the payments of strangers with a block every two
// seconds. Both programs use the same node in turn, each with its own wallet.
func TestWalletCostBesideEarlierProgram(t *testing.T) {
	if *oldWalletFlag == "" {
		t.Skip("takes two minutes: make wallet-cost OLD=FILE")
	}
	n := newPreloadedNode(t)
	programs := []string{n.Program, *oldWalletFlag}
	for i := range programs {
		words := mnemonic(t, i+1)
		testproc.Ask[any](n, "generatetoaddress", 300, n.p.FormatAddress(walletAddress(t, words)))
		n.restore(fmt.Sprint(i), words)
	}
	n.bury(deep)
	strangers := newTraffic(n.p, n.peer)
	for _, rate := range []int{0, 400} {
		stop := strangers.start(rate)
		for _, command := range []string{"send " + n.p.FormatAddress(chaintest.Address(1)) + " 1", "wallet balance", "wallet history"} {
			costs := n.takeTurns(programs, strings.Fields(command))
			fmt.Printf("%3d payments a second, %-14.14s: %v; earlier program: %v\n", rate, command, costs[0], costs[1])
		}
		stop()
	}
}

const walletTurns = 100

// turnCost is the CPU time of all turns of a command. The node's part includes its other work meanwhile.
type turnCost struct{ command, node time.Duration }

func (c turnCost) String() string {
	const toMean = 1000.0 / walletTurns
	return fmt.Sprintf("%.1f ms, and %.1f ms of the node", c.command.Seconds()*toMean, c.node.Seconds()*toMean)
}

// takeTurns runs a command with each program in turn. It mines in between, at the pace of dev, if payments wait.
func (n *preloadedNode) takeTurns(programs, args []string) []turnCost {
	costs := make([]turnCost, len(programs))
	lastBlock := time.Now()
	for turn := range walletTurns {
		if time.Since(lastBlock) >= blockPeriod && testproc.Ask[rpc.Status](n, "getstatus").Pool.Count > 0 {
			testproc.Ask[any](n, "generatetoaddress", 1, n.p.FormatAddress(chaintest.Address(0)))
			lastBlock = time.Now()
		}
		for place := range programs {
			i := (turn + place) % len(programs)
			cmd := n.Command(append(args, "--wallet", n.beside(fmt.Sprint(i)))...)
			cmd.Path = programs[i]
			before := testproc.CPUTime(n.T, n.PID())
			if r := testproc.Try(n.T, cmd); r.Code != 0 || r.Err != "" {
				n.T.Fatalf("%s: %+v", cmd.Path, r)
			}
			costs[i].command += usageOf(cmd).time
			costs[i].node += testproc.CPUTime(n.T, n.PID()) - before
		}
	}
	return costs
}
