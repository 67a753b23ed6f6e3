package payments

import (
	"flag"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testproc"
)

var blocksFlag = flag.Int("blocks", 20_000, "the number of empty blocks that new nodes download")

// New nodes of each program take turns at downloading empty blocks from a node of their kind.
func TestSyncIsBenchmarkedAgainstBtcd(t *testing.T) {
	if *btcdFlag == "" {
		t.Skip("run make bench-btcd")
	}
	theirs, ours := startWithBlocks(t, btcd{regtest: true}, *btcdFlag), startWithBlocks(t, cairn{}, cairntest.Program(t))
	var ratios, oldRatios []float64
	for range *roundsFlag {
		btcdCost, cost := syncCost(t, btcd{regtest: true}, *btcdFlag, theirs), syncCost(t, cairn{}, cairntest.Program(t), ours)
		ratios = append(ratios, btcdCost/cost)
		fmt.Printf("sync, µs of CPU time per empty block:  btcd %.0f  Cairn %.0f", btcdCost, cost)
		if *oldFlag != "" {
			oldCost := syncCost(t, cairn{}, *oldFlag, ours)
			oldRatios = append(oldRatios, btcdCost/oldCost)
			fmt.Printf("  other Cairn %.0f", oldCost)
		}
		fmt.Println()
	}
	printRatios("btcd ÷ Cairn", ratios)
	if *oldFlag != "" {
		printRatios("btcd ÷ other Cairn", oldRatios)
	}
}

func printRatios(what string, ratios []float64) {
	fmt.Printf("%s: %.2f (%.2f to %.2f)\n", what, mean(ratios), slices.Min(ratios), slices.Max(ratios))
}

func startWithBlocks(t *testing.T, k kind, program string) *node {
	n := start(t, k, program)
	for left := *blocksFlag; left > 0; left -= 1000 {
		testproc.Ask[[]string](n, "generate", min(left, 1000))
	}
	return n
}

// syncCost returns the microseconds of CPU time per block that a new node takes to download the chain of a peer. It
// counts the whole life of the process, because both programs postpone some writes until they stop.
func syncCost(t *testing.T, k kind, program string, peer *node) float64 {
	n := start(t, k, program)
	testproc.Ask[any](n, "addnode", "127.0.0.1:"+peer.Port, "add")
	for height := 0; height < *blocksFlag; {
		before := height
		n.Process.Until("it has more blocks", func() bool {
			time.Sleep(200 * time.Millisecond) // frequent calls would add to the cost
			height = testproc.Ask[int](n, "getblockcount")
			return height > before
		})
	}
	n.Process.Stop(syscall.SIGTERM)
	ended := n.Process.Cmd.ProcessState
	return float64((ended.UserTime() + ended.SystemTime()).Microseconds()) / float64(*blocksFlag)
}
