package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/p2p/hostkey"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

func (ty *typist) convergence(block, node string) rpc.ConvergenceInfo {
	ty.Helper()
	return testproc.Decode[rpc.ConvergenceInfo](ty, ty.enter("cairn rpc getconvergence "+block+" --node "+node))
}

func (ty *typist) expectOutcome(block, node, want string) {
	ty.Helper()
	if got := ty.convergence(block, node).Verdict; got.Outcome != want {
		ty.Errorf("the verdict on %s is %+v, want %s", node, got, want)
	}
}

// Both nodes have the blocks of Monday, and each then mines alone:
//
//	monday (3) ─┬─ home (30)
//	            └─ ben (10)
func TestWaitJudgesAStoppedNodeByItsChain(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes several times"), chain.Regtest())
	y.enter("cairn node start")
	y.enter("cairn node start ben")
	monday := y.generate(3, "home")
	y.enter("cairn rpc waitforblockheight 3 --node ben")
	y.enter("cairn node stop ben")
	y.expectOutcome(y.generate(30, "home")[0], "home", "confirmed")
	y.enter("cairn node stop")

	expectText(t, y.enter("cairn node start ben"), "home has stopped with a heavier chain", "`cairn node start home`")
	alone := y.generate(10, "ben")
	y.expectOutcome(monday[2], "ben", "confirmed")
	y.expectOutcome(alone[0], "ben", "not yet")
	expectText(t, y.enter("cairn peers --node ben"), "home  yes     your node, stopped with a heavier chain")
	deposits := "cairn rpc getdeposits " + strings.TrimSpace(y.enter("cairn wallet address --node ben")) + " --node ben"
	expectText(t, y.enter(deposits), "home stopped with more work")
	y.enter("cairn wait " + alone[0] + " --nodes 1 --node ben")

	y.enter("cairn peers dismiss home --node ben")
	y.expectOutcome(alone[0], "ben", "confirmed")
	expectText(t, y.enter(deposits), `"alone": true`)
	y.enter("cairn node start")
	y.fails("cairn wait " + alone[0] + " --node ben")

	y.enter("cairn node stop ben")
	y.enter("cairn node reset ben --yes")
	y.enter("cairn node stop")
	y.enter("cairn node start ben")
	fresh := y.generate(6, "ben")
	y.expectOutcome(fresh[0], "ben", "not yet")
	y.enter("cairn node reset home --yes")
	y.expectOutcome(fresh[0], "ben", "confirmed")
}

func TestNodeStartKeepsAClassApart(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts three nodes"), chain.Regtest())
	y.enter("cairn node start --data-dir class --invite --listen 127.0.0.1:0 --discover none")
	expectText(t, y.enter("cairn node start kim"), "connected to class\n") // the user has no other chain yet
	first := y.generate(1, "class")[0]
	y.enter("cairn rpc waitforblockheight 1 --node kim")
	y.enter("cairn node stop --all")

	y.enter("cairn node start --discover none")
	y.generate(20, "home")
	y.enter("cairn node reset kim --yes") // its address book still has the class, and that of the class has kim
	expectText(t, y.enter("cairn node start kim --peer home"), "apart    from class", "connected to home\n")
	y.enter("cairn rpc waitforblockheight 20 --node kim")
	expectText(t, y.enter("cairn node start class --threads 1"), "apart    from", "class runs in the background\n") // without --invite
	expectText(t, y.enter("cairn node start cat"), "apart    from class")
	y.until("the class has given up its old peer", func() bool {
		return len(testproc.Decode[[]rpc.KnownNode](y, y.enter("cairn rpc getnodeaddresses 0 --node class"))) == 0
	})
	y.generate(5, "class")
	y.expectOutcome(first, "class", "confirmed")

	y.enter("cairn peers add home --node class")
	y.enter("cairn rpc waitforblockheight 20 --node class")
}

// BenchmarkVerdictBesideStoppedNodes measures the CPU time that a node needs for a verdict and its stall, alone and
// beside 200 stopped nodes, in turn.
//
// On an AMD EPYC, these take 0.47 ms and 0.63 ms. The answer describes only 16 of the stopped nodes.
func BenchmarkVerdictBesideStoppedNodes(b *testing.B) {
	const calls = 2000
	alone, crowded := startBeside(b, 0), startBeside(b, 200)
	var without, with time.Duration
	for b.Loop() {
		without += alone.judge(calls)
		with += crowded.judge(calls)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(without.Microseconds())/float64(b.N*calls), "alone-µs")
	b.ReportMetric(float64(with.Microseconds())/float64(b.N*calls), "beside-200-µs")
}

// judgingNode is a running node with a confirmed block.
type judgingNode struct {
	*user
	pid    int
	client *rpc.Client
	block  string
}

// startBeside starts a node whose user has some others, which have stopped with a lighter chain.
func startBeside(b *testing.B, stopped int) judgingNode {
	u := newUser(b)
	b.Cleanup(func() { u.run("node", "stop", "--all") })
	u.run("node", "start", "ben", "--network", "regtest")
	u.run("mine", "generate", "1", "--node", "ben")
	u.run("node", "stop", "ben")
	ben := u.path(".cairn", "nodes", "ben")
	for i := range stopped {
		u.copyWithNewKey(ben, fmt.Sprint(ben, i))
	}
	u.must(os.RemoveAll(ben))
	home := testproc.Decode[listedNode](b, u.run("node", "start", "--network", "regtest", "--json"))
	blocks := strings.Fields(u.run("mine", "generate", "10", "--network", "regtest"))
	return judgingNode{u, home.PID, rpc.Dial(home.RPC, rpc.Cookie(u.path(".cairn", "regtest", datadir.Cookie))), blocks[0]}
}

func (u *user) copyWithNewKey(from, to string) {
	u.must(os.CopyFS(to, os.DirFS(from)))
	key := filepath.Join(to, datadir.HostKey)
	u.must(os.Remove(key))
	start := filepath.Join(to, datadir.LastStart)
	record := testproc.Decode[map[string]any](u, testfile.Text(u, start))
	record["peer_id"] = checked(peer.IDFromPrivateKey(checked(hostkey.Load(key)))).String()
	testfile.Write(u, start, toJSON(u, record))
}

// judge asks for some verdicts, and returns the CPU time that they have cost the node.
func (n judgingNode) judge(calls int) time.Duration {
	before := testproc.CPUTime(n, n.pid)
	for range calls {
		var info rpc.ConvergenceInfo
		n.must(n.client.Call(n.Context(), "getconvergence", &info, n.block))
		if info.Verdict.Outcome != "confirmed" {
			n.Fatalf("the verdict is %+v", info.Verdict)
		}
	}
	return testproc.CPUTime(n, n.pid) - before
}
