//go:build unix

package cli_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"cairn/internal/datadir"
	"cairn/lab"
	"cairn/rpc"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

type labNode struct {
	Name, RPC, Tip string
	PID, Peers     int
	Height         uint64
	Dir            string `json:"data_dir"`
	Error          string
}

type labStatus struct{ Nodes []labNode }

// lab starts a lab of three nodes. It waits until each node counts all three, and the coins of the genesis block
// are mature.
func (u *user) lab() (dir string, up *testproc.Process) {
	u.Helper()
	dir = filepath.Join(u.TempDir(), "lab")
	up = u.background("lab", "up", "--nodes", "3", "--hashrate", "100k", "--dir", dir, "--no-watch")
	up.Until("the lab is up and its genesis coins are mature", func() bool {
		if u.try("lab", "status", "--dir", dir).Code != 0 {
			return false
		}
		for _, n := range u.nodes(dir) {
			if n.Error != "" || n.Height < 3 || n.Peers < 2 {
				return false
			}
		}
		return true
	})
	for _, n := range u.nodes(dir) {
		up.Until(n.Name+" counts all nodes", func() bool {
			return ask[rpc.ConvergenceInfo](u, "rpc", "getconvergence", "--data-dir", n.Dir).Counted == 3
		})
		u.Cleanup(func() {
			if u.Failed() { // the lab's errors only name this file
				u.Logf("log of %s:\n%s", n.Name, testfile.Text(u, n.Dir, datadir.Log))
			}
		})
	}
	return dir, up
}

// The log of a lab in the background is named after the lab's directory. Another program's log may have the
// same name.
func TestLabDetachDoesNotOverwriteUnrelatedLog(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	course := u.path("course")
	const latex = "This is pdfTeX, Version 3.141592653"
	testfile.Write(t, course+".log", latex)
	r := u.try("lab", "up", "--detach", "--nodes", "1", "--dir", course)
	if r.Code == 0 {
		u.run("lab", "down", "--dir", course)
	}
	if left, err := os.ReadFile(course + ".log"); err != nil || string(left) != latex || !strings.Contains(r.Err, course+".log") {
		t.Errorf("exit code %d, %s: the log holds %q, %v", r.Code, r.Err, left, err)
	}
}

func TestLabDownStopsScenario(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	plan, dir := u.path("long.scenario"), u.path("lab")
	testfile.Write(t, plan, "nodes 1\nuntil 1h\nexpect all agree\n")
	played := u.background("lab", "run", plan, "--dir", dir)
	u.until("the lab is up", func() bool { return u.try("lab", "status", "--dir", dir).Code == 0 })
	const judgedNode = `"one node recorded ` // in the detail of a rule
	judge := func() string { return u.try("lab", "judge", dir, "--json").Out }
	u.until("the node has begun its history", func() bool { return strings.Contains(judge(), judgedNode) })
	down := ask[struct{ Dir, Next string }](u, "lab", "down", "--dir", dir)
	if down.Dir != dir || !strings.HasPrefix(down.Next, "cairn lab up --continue") {
		t.Errorf("%+v", down)
	}
	expectExit(t, played, 2, "cairn lab down")
	expectText(t, judge(), judgedNode)
}

func (u *user) nodes(dir string) []labNode {
	u.Helper()
	return ask[labStatus](u, "lab", "status", "--dir", dir).Nodes
}

// sent is the output of `send --json`.
type sent struct{ TxID string }

func TestLabConfirmsPaymentOnAllNodes(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	dir, up := u.lab()
	paid := ask[sent](u, "lab", "send", "2.5", "--from", "node1", "--to", "node3", "--memo", "for the stones", "--dir", dir)
	nodes := u.nodes(dir)
	var places []string
	for _, n := range nodes {
		u.run("wait", paid.TxID, "--confirmations", "3", "--nodes", "all", "--timeout", "2m", "--data-dir", n.Dir)
		tx := ask[struct{ BlockHash string }](u, "rpc", "getrawtransaction", paid.TxID, "1", "--data-dir", n.Dir)
		head := ask[struct{ Height uint64 }](u, "rpc", "getblockheader", tx.BlockHash, "--data-dir", n.Dir)
		at := ask[string](u, "rpc", "getblockhash", fmt.Sprint(head.Height), "--data-dir", n.Dir)
		places = append(places, fmt.Sprintf("%s at %d is %s", tx.BlockHash, head.Height, at))
		if at != tx.BlockHash {
			t.Errorf("%s: %s", n.Name, places[len(places)-1])
		}
	}
	for i := range places {
		if places[i] != places[0] {
			t.Errorf("%s has the payment elsewhere: %s, node1: %s", nodes[i].Name, places[i], places[0])
		}
	}
	up.Signal(os.Interrupt)
	expectExit(t, up, 0)
	for _, n := range nodes {
		if err := syscall.Kill(n.PID, 0); err == nil {
			t.Errorf("%s, process %d, is left behind", n.Name, n.PID)
		}
		if other, err := store.Foreign(n.Dir, lab.DataFiles); other != "" || err != nil {
			t.Errorf("%s made %q, which a new lab would take for the user's: %v", n.Name, other, err)
		}
	}
}

func TestLabLimitsLogsOfItsNodes(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	dir, _ := u.lab()
	n := u.nodes(dir)[0]
	const limit = 4 << 20
	u.must(os.Truncate(filepath.Join(n.Dir, datadir.Log), limit))
	u.until("the next line begins a new log", func() bool { return len(testfile.Text(t, n.Dir, datadir.Log)) < limit })
	if older := testfile.Text(t, n.Dir, datadir.OlderLog); !strings.Contains(older, " block") {
		t.Error("the older log has no line about a block")
	}
}

func TestLabResolvesDoubleSpendAfterPartitionHeals(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	dir, _ := u.lab()
	nodes := u.nodes(dir)
	one, three := nodes[0], nodes[2]

	u.run("rpc", "setnetworkactive", "false", "--data-dir", three.Dir)
	u.until("node3 is alone", func() bool { n := u.nodes(dir); return n[2].Peers == 0 && n[0].Peers == 1 })
	// node1's wallet has one coin: both payments spend it.
	pay := func(via, to string) string {
		return ask[sent](u, "lab", "send", "7", "--from", "node1", "--to", to, "--via", via, "--dir", dir).TxID
	}
	left, right := pay("node1", "node2"), pay("node3", "node3")
	u.run("wait", left, "--confirmations", "2", "--nodes", "2", "--data-dir", one.Dir)
	u.run("wait", right, "--confirmations", "2", "--nodes", "1", "--data-dir", three.Dir)
	if r := u.try("wait", right, "--confirmations", "1", "--timeout", "1s", "--data-dir", three.Dir); r.Code != 2 {
		t.Errorf("all nodes cannot agree across the split, and wait ends with %d: %s", r.Code, r.Out)
	}
	u.run("rpc", "setnetworkactive", "true", "--data-dir", three.Dir)

	u.until("all three are linked again", func() bool { n := u.nodes(dir); return n[2].Peers == 2 })
	winner, loser := "", ""
	defer func() {
		if winner == "" {
			for _, n := range nodes {
				t.Logf("%s: depth of left %d, of right %d; %s%s", n.Name, depth(u, n, left), depth(u, n, right),
					u.try("tips", "--data-dir", n.Dir).Out, u.try("rpc", "getconvergence", right, "--data-dir", n.Dir).Err)
			}
		}
	}()
	u.until("every node has ruled one of the payments out", func() bool {
		for _, w := range [][2]string{{left, right}, {right, left}} {
			ruledOut := 0
			for _, n := range nodes {
				if depth(u, n, w[0]) > 0 && depth(u, n, w[1]) == -1 {
					ruledOut++
				}
			}
			if ruledOut == len(nodes) {
				winner, loser = w[0], w[1]
			}
		}
		return winner != ""
	})
	for _, n := range nodes {
		r := u.try("wait", loser, "--confirmations", "1", "--timeout", "2m", "--data-dir", n.Dir)
		if r.Code != 1 || !strings.Contains(r.Out, winner[len(winner)-8:]) {
			t.Errorf("%s: waiting for the loser: exit %d, %s%s", n.Name, r.Code, r.Out, r.Err)
		}
	}
	u.run("wait", winner, "--confirmations", "4", "--nodes", "all", "--data-dir", one.Dir)
}

// depth returns a transaction's depth as the node itself reports it, or −2 if the node does not
// know it.
func depth(u *user, n labNode, id string) int64 {
	u.Helper()
	r := u.try("rpc", "getconvergence", id, "--json", "--data-dir", n.Dir)
	var a struct{ Self struct{ Depth *int64 } }
	if r.Code != 0 || json.Unmarshal([]byte(r.Out), &a) != nil || a.Self.Depth == nil {
		return -2
	}
	return *a.Self.Depth
}
