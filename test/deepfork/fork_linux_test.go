package deepfork

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

var (
	depthsFlag = flag.String("depths", "", "the `NUMBERS` of blocks to undo, separated by commas; without them, nothing is measured")
	chainsFlag = flag.String("chains", "", "the `DIRECTORY` in which generated chains are kept for later runs; default a temporary one")
	oldFlag    = flag.String("old", "", "the `FILE` of another cairn program, which serves the branch, and is measured as well")
)

const queryEvery = 50 * time.Millisecond

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	testenv.Run(m)
}

// A block costs more in the longer forks, which outgrow Badger's memory table: the node then reads from tables on
// disk, and compacts them.
func TestDeepForkIsMeasured(t *testing.T) {
	if *depthsFlag == "" {
		t.Skip("run `make bench-fork`")
	}
	root := cmp.Or(*chainsFlag, t.TempDir())
	for text := range strings.SplitSeq(*depthsFlag, ",") {
		depth, err := strconv.Atoi(text)
		must(t, err)
		loser, winner := chainDir(t, root, "a", depth), chainDir(t, root, "b", depth*108/100)
		t.Run(text, func(t *testing.T) {
			server := start(t, cmp.Or(*oldFlag, cairntest.Program(t)), winner)
			t.Run("this", func(t *testing.T) { resolve(t, start(t, cairntest.Program(t), loser), server) })
			if *oldFlag != "" {
				t.Run("old", func(t *testing.T) { resolve(t, start(t, *oldFlag, loser), server) })
			}
		})
	}
}

// resolve connects a node to a peer with a heavier chain, and queries it until it follows that chain. It fails if an
// answer names a tip from the middle of the reorganisation.
func resolve(t *testing.T, n, peer *testproc.Node) {
	from, to := testproc.Ask[status](n, "getstatus"), testproc.Ask[status](peer, "getstatus")
	began, cpu := time.Now(), testproc.CPUTime(t, n.PID())
	testproc.Ask[any](n, "addnode", "127.0.0.1:"+peer.Port, "add")
	var longest time.Duration
	var memory float64
	for s := from; s.Tip != to.Tip; time.Sleep(queryEvery) {
		asked, phase := time.Now(), s.Sync.Phase
		s = testproc.Ask[status](n, "getstatus")
		longest = max(longest, time.Since(asked))
		memory = max(memory, testproc.ProcNumber(t, n.PID(), "status", "RssAnon:"))
		if s.Sync.Phase != phase {
			t.Logf("after %.0f s: phase %q, height %d of %d", time.Since(began).Seconds(), s.Sync.Phase, s.Sync.Height, s.Sync.Target)
		}
		if s.Tip != from.Tip && s.Height <= from.Height {
			t.Fatalf("the node names the intermediate tip %s at height %d", s.Tip, s.Height)
		}
	}
	t.Logf("undid %d blocks and connected %d in %.0f s: CPU time %.1f s, peak anonymous memory %.0f MB, longest wait of a query %.2f s",
		from.Height, to.Height, time.Since(began).Seconds(), (testproc.CPUTime(t, n.PID()) - cpu).Seconds(), memory/1024, longest.Seconds())
}

// start runs a node on a copy of a data directory.
func start(t *testing.T, program, original string) *testproc.Node {
	n := testproc.NewNode(t, program, filepath.Join(t.TempDir(), "data"), "--network", "regtest", "--discover", "none")
	must(t, os.CopyFS(n.Dir, os.DirFS(original)))
	cmd := n.NodeCommand()
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	n.Launch(cmd)
	t.Cleanup(func() { n.Stop(os.Kill) })
	n.AwaitAnswer()
	return n
}

type status struct {
	Tip    string
	Height int
	Sync   struct {
		Phase          string
		Height, Target int
	}
}
