package payments

import (
	"fmt"
	"net/url"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testproc"
)

// startRegtest runs `cairn regtest` with a temporary data directory.
func startRegtest(t *testing.T, program string) *node {
	n := testproc.NewNode(t, program, t.TempDir())
	cmd := testproc.Command(t.Context(), n.Dir, program, "regtest", "--json")
	cmd.Env = append(cmd.Env, "TMPDIR="+t.TempDir()) // the process is killed, and cannot remove its files
	n.Launch(cmd)
	n.Process.AwaitOutput("}\n")
	server, err := url.Parse(testproc.Decode[struct{ URL string }](t, n.Process.Log.String()).URL)
	must(t, err)
	n.RPC, n.Login = server.Host, server.User
	return &node{n}
}

// The programs take turns at what a developer's test suite waits for. The columns are medians.
func TestRegtestIsBenchmarkedAgainstBtcd(t *testing.T) {
	if *btcdFlag == "" {
		t.Skip("run make bench-btcd")
	}
	names, nodes := []string{"btcd", "Cairn"}, []*node{start(t, btcd{}, *btcdFlag), startRegtest(t, cairntest.Program(t))}
	if *oldFlag != "" {
		names, nodes = append(names, "other Cairn"), append(nodes, startRegtest(t, *oldFlag))
	}
	compare := func(work string, first int, do func(n *node)) {
		costs := make([][]float64, len(nodes))
		for range *roundsFlag {
			for i := first; i < len(nodes); i++ {
				before := nodes[i].cpu()
				do(nodes[i])
				costs[i] = append(costs[i], 1000*(nodes[i].cpu()-before).Seconds())
			}
		}
		fmt.Printf("%s, ms of CPU time:", work)
		for i := first; i < len(nodes); i++ {
			fmt.Printf("  %s %.1f", names[i], testproc.Median(costs[i]))
		}
		fmt.Println()
	}
	saveAndRevertAt := func(height int) {
		for _, n := range nodes[1:] {
			for left := height - testproc.Ask[int](n, "getblockcount"); left > 0; left -= 1000 {
				testproc.Ask[[]string](n, "generate", min(left, 1000))
			}
		}
		compare(fmt.Sprintf("10 × savestate and revertstate with %d blocks", testproc.Ask[int](nodes[1], "getblockcount")), 1, func(n *node) {
			for range 10 { // one call costs about as much as a garbage collection, which may or may not fall into it
				testproc.Ask[any](n, "revertstate", testproc.Ask[int](n, "savestate"))
			}
		})
	}
	saveAndRevertAt(300)
	compare("generate 1000", 0, func(n *node) { testproc.Ask[[]string](n, "generate", 1000) })
	saveAndRevertAt(10_000)
}
