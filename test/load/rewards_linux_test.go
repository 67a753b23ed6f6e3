package load_test

import (
	"bufio"
	"cmp"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var (
	chainsFlag  = flag.String("chains", "", "keep the miner's chains of -growth in this `FOLDER`, and reuse them")
	rewardsFlag = flag.Int("rewards", timesTheSize*blocksPerDay, "the `NUMBER` of blocks in the miner's longer chain of -growth")
)

// blocksPerDay is the number of blocks that the network dev has in a day.
const blocksPerDay = 43_200

// This test measures the commands of a user who has mined alone for one day, and for ten. Unlike the other
// measurements, it counts CPU time: the command's and the node's.
func TestGrowthOfMinersCommandsIsMeasuredAtTenfoldRewards(t *testing.T) {
	if !*growthFlag {
		t.Skip("takes some minutes: make growth")
	}
	g := &growth{}
	for _, size := range []int{*rewardsFlag / timesTheSize, *rewardsFlag} {
		words := mnemonic(t, 1)
		miner := walletAddress(t, words)
		n := newMinersNode(g, t, miner, size)
		testfile.Write(t, n.beside("words.txt"), words)
		file := func(round int) string { return n.beside(fmt.Sprintf("miner%d.json", round)) }
		g.add(n, "wallet restore, so many rewards", size, func(round int) (cost, error) {
			return n.commandCPU(runToEnd,
				"wallet", "restore", "--no-passphrase", "--mnemonic-file", n.beside("words.txt"), "--wallet", file(round))
		})
		g.add(n, "first wallet balance after it", size, func(round int) (cost, error) {
			return n.commandCPU(runToEnd, "wallet", "balance", "--wallet", file(round))
		})
		g.add(n, "node start, so many blocks", size, n.restart) // the node forgets what it has read for the restore
		for _, name := range []string{"send", "wallet balance", "wallet history"} {
			args := strings.Fields(name)
			if name == "send" {
				args = append(args, n.p.FormatAddress(chaintest.Address(1)), "70")
			}
			g.add(n, name+", so many rewards", size, func(int) (cost, error) {
				testproc.Ask[any](n, "generatetoaddress", 30, n.p.FormatAddress(miner))
				n.awaitRest(restTime)
				return n.commandCPU(runToEnd, append(args, "--wallet", file(0))...)
			})
		}
		g.add(n, "start of watch, so many rewards", size, func(int) (cost, error) { return n.commandCPU(runToFirstLine, "watch") })
		teacher := newStoppedTwin(g, n, file(0), size)
		measureIgnoredRewards(g, n, teacher, miner, size)
		measureRemoval(g, n, teacher, size)
		measureStaleSums(g, n, miner, size)
		n.Stop(syscall.SIGTERM)
	}
	t.Logf("CPU time; memory of the node + the command\n%s", g.table())
}

// newStoppedTwin gives the user a named node with a copy of n's chain and of a wallet. It notes the cost of its first
// stop, at which it writes the ids of all blocks for the other nodes.
func newStoppedTwin(g *growth, n *preloadedNode, walletFile string, size int) *peer {
	twin := newPeer(n.T, n.beside("nodes/teacher"), "regtest", n.Flags...)
	twin.Home = n.Home
	n.Stop(syscall.SIGTERM)
	if err := cmp.Or(os.CopyFS(twin.Dir, os.DirFS(n.Dir)), os.Remove(filepath.Join(twin.Dir, datadir.HostKey))); err != nil {
		n.T.Fatal(err)
	}
	testfile.Write(n.T, filepath.Join(twin.Dir, datadir.Wallet), testfile.Read(n.T, walletFile))
	twin.Start()
	twin.awaitRest(restTime)
	process := twin.Process.Cmd
	before := testproc.CPUTime(n.T, twin.PID())
	twin.Stop(syscall.SIGTERM)
	stop := usageOf(process).time - before
	g.notes = append(g.notes, fmt.Sprintf("first stop beside another node, %d blocks: %.2f s", size, stop.Seconds()))
	n.Start()
	return twin
}

// measureIgnoredRewards compares the commands that need only a miner's payments with her balance, all without a cache.
func measureIgnoredRewards(g *growth, n *preloadedNode, owner *peer, miner chain.Address, size int) {
	n.offer(payments(3, miner))
	n.bury(deep)
	file := filepath.Join(owner.Dir, datadir.Wallet)
	for _, c := range []struct {
		name string
		args []string
	}{
		{"wallet balance", []string{"wallet", "balance", "--wallet", file}},
		{"wallet history --payments --limit 999", []string{"wallet", "history", "--payments", "--limit", "999", "--wallet", file}},
		{"wallet history --payments --limit 0", []string{"wallet", "history", "--payments", "--limit", "0", "--wallet", file}},
		{"wait NAME", []string{"wait", owner.String()}},
		{"wait ADDRESS --payments", []string{"wait", n.p.FormatAddress(miner), "--payments"}},
	} {
		g.add(n, c.name+", no cache", size, func(int) (cost, error) {
			testfile.Write(n.T, file+".cache", "")
			return n.commandCPU(runToEnd, c.args...)
		})
	}
}

// measureRemoval runs `node rm` of a stopped miner up to its question, beside a node that has just started.
func measureRemoval(g *growth, n *preloadedNode, miner *peer, size int) {
	n.restart(0)
	n.awaitRest(restTime)
	before := n.memory("RssAnon")
	var grown float64
	g.add(n, "node rm of the miner, beside the node", size, func(int) (cost, error) {
		return n.commandCPU(func(cmd *exec.Cmd) error {
			cmd.Args = []string{cmd.Path, "node", "rm", miner.String()}
			if out, err := cmd.CombinedOutput(); !strings.Contains(string(out), "add --yes") {
				return fmt.Errorf("%w: %s", err, out)
			}
			n.awaitRest(restTime) // the node may continue a call that the command has abandoned
			grown = max(grown, n.memory("RssAnon")-before)
			return nil
		})
	})
	g.notes = append(g.notes, fmt.Sprintf("node rm, %d rewards: the node's anonymous memory grows by %.0f MB", size, grown/1e6))
}

// measureStaleSums continues sums that lack some of the rewards. None should cost more than starting again.
func measureStaleSums(g *growth, n *preloadedNode, miner chain.Address, size int) {
	for _, percent := range []int{2, 5, 10, 100} {
		count := size * (100 - percent) / 100
		sum := rpc.RewardSum{Height: uint64(count), Count: count, Anchor: testproc.Ask[chain.Hash](n, "getblockhash", count)}
		g.add(n, fmt.Sprintf("getaddresssummary, %d %% of the rewards are new", percent), size, func(int) (cost, error) {
			before := testproc.CPUTime(n.T, n.PID())
			c, err := n.timed(func() error { return n.Call("getaddresssummary", nil, n.p.FormatAddress(miner), 0, sum) })
			c.time = testproc.CPUTime(n.T, n.PID()) - before
			return c, err
		})
	}
}

// newMinersNode starts a node with a chain whose rewards all go to one address.
func newMinersNode(g *growth, t *testing.T, miner chain.Address, blocks int) *preloadedNode {
	t.Helper()
	home := t.TempDir()
	n := &preloadedNode{peer: newPeer(t, filepath.Join(home, ".cairn", "regtest"), "regtest", "--discover=none"), p: chain.Regtest()}
	n.Home = home
	kept := filepath.Join(cmp.Or(*chainsFlag, t.TempDir()), fmt.Sprint(blocks))
	if _, err := os.Stat(kept); err != nil {
		writeChain(t, n.beside("chain.cairn"), n.p, blocks, func(chain.State) chaintest.Plan { return chaintest.Plan{Pay: miner, Gap: 2} })
		load := testproc.Command(t.Context(), n.Home, n.Program,
			"db", "import", n.beside("chain.cairn"), "--network", "regtest", "--data-dir", kept)
		testproc.Output(t, load)
		g.notes = append(g.notes, fmt.Sprintf("db import of %d blocks: %.1f s", blocks, usageOf(load).time.Seconds()))
	}
	if err := os.CopyFS(n.Dir, os.DirFS(kept)); err != nil {
		t.Fatal(err)
	}
	g.notes = append(g.notes, fmt.Sprintf("%d blocks take %.0f MB on disk", blocks, sizeOfFiles(t, n.Dir)/1e6))
	n.Start()
	return n
}

func sizeOfFiles(t *testing.T, dir string) (bytes float64) {
	t.Helper()
	err := filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			bytes += float64(info.Size())
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return bytes
}

// commandCPU measures the CPU time of a command and of the node together, and the peak memory of each.
func (n *preloadedNode) commandCPU(run func(*exec.Cmd) error, args ...string) (cost, error) {
	n.T.Helper()
	debug.FreeOSMemory() // the peak of a child process starts at that of its parent
	if err := os.WriteFile("/proc/self/clear_refs", []byte("5"), 0); err != nil {
		n.T.Fatal(err)
	}
	cmd, before := n.Command(args...), testproc.CPUTime(n.T, n.PID())
	node, err := n.timed(func() error { return run(cmd) })
	if err != nil {
		return node, err
	}
	c := usageOf(cmd)
	c.time, c.memory = c.time+testproc.CPUTime(n.T, n.PID())-before, node.memory
	return c, nil
}

// usageOf returns the CPU time and the peak memory of a command that has ended.
func usageOf(cmd *exec.Cmd) cost {
	u := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	return cost{time: time.Duration(u.Utime.Nano() + u.Stime.Nano()), command: float64(u.Maxrss) * 1024}
}

func runToEnd(cmd *exec.Cmd) error {
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// runToFirstLine interrupts a command when it has printed a line.
func runToFirstLine(cmd *exec.Cmd) error {
	out, err := cmd.StdoutPipe()
	if err = cmp.Or(err, cmd.Start()); err != nil {
		return err
	}
	_, err = bufio.NewReader(out).ReadString('\n')
	_ = cmd.Process.Signal(os.Interrupt) // the command may have ended
	_ = cmd.Wait()                       // any exit code is fine after an interrupt
	return err
}
