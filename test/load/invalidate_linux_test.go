package load_test

import (
	"cmp"
	"path/filepath"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/cairn/cairntest"
	"cairn/test/testproc"
)

// Test suites invalidate and reconsider the tip again and again. Only the first call after a start searches all
// heights.
//
// On an Intel Xeon at 2 GHz, with 100,000 blocks, the first pair of calls takes 0.08 s, and each later one 0.013 s.
func TestGrowthOfInvalidatingTheTipIsMeasured(t *testing.T) {
	if !*growthFlag {
		t.Skip("takes a minute: make growth")
	}
	g := &growth{}
	for _, size := range []int{10_000, 100_000} {
		n := &preloadedNode{peer: newPeer(t, filepath.Join(t.TempDir(), "node"), "regtest"), p: chain.Regtest()}
		file := n.beside("chain.cairn")
		writeChain(t, file, n.p, size, func(chain.State) chaintest.Plan { return chaintest.Plan{} })
		n.Run("db", "import", file)
		n.Start()
		g.add(n, "the first invalidateblock and reconsiderblock of the tip, so many blocks", size, func(int) (cost, error) {
			_, err := n.restart(0)
			v, undone := n.undoAndRestoreTip(1)
			return v, cmp.Or(err, undone)
		})
		g.add(n, "100 further pairs", size, func(int) (cost, error) { return n.undoAndRestoreTip(100) })
		n.Stop(syscall.SIGTERM)
	}
	t.Logf("%s\n%s", cairntest.Program(t), g.table())
}

func (n *preloadedNode) undoAndRestoreTip(times int) (cost, error) {
	tip := testproc.Ask[string](n, "getbestblockhash")
	return n.timed(func() (err error) {
		for range times {
			err = cmp.Or(err, n.Call("invalidateblock", nil, tip), n.Call("reconsiderblock", nil, tip))
		}
		return err
	})
}
