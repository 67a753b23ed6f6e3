//go:build unix

package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// refused runs a command and checks its exit code and error message.
func (u *user) refused(code int, typed string, says ...string) {
	u.Helper()
	r := u.try(strings.Fields(typed)...)
	u.Logf("$ cairn %s\n%s%s[exit %d]", typed, r.Out, r.Err, r.Code)
	if r.Code != code {
		u.Errorf("cairn %s: exit %d, want %d", typed, r.Code, code)
	}
	expectText(u, r.Out+r.Err, says...)
}

func TestErrorsExplainConflictsWithRunningNode(t *testing.T) {
	testenv.SkipIfShort(t)
	u := newUser(t)
	t.Chdir(u.home)
	n, closed := u.node("one"), "/ip4/127.0.0.1/tcp/"+testproc.FreePort(t)
	rpcAddr := strings.TrimSpace(testfile.Text(t, "one/rpc.addr"))
	const second = "node --network regtest --data-dir two --listen "
	const any = "/ip4/127.0.0.1/tcp/0 --rpc 127.0.0.1:0"

	u.refused(1, "node --network regtest --data-dir one --rpc 127.0.0.1:0",
		fmt.Sprintf("process %d holds the data folder", n.process.Cmd.Process.Pid), "choose another")
	u.refused(1, "node --network dev --data-dir one --rpc 127.0.0.1:0", `one holds the chain of network "regtest"`)
	u.refused(1, second+n.address()+" --rpc 127.0.0.1:0", n.Port,
		"another program, perhaps a node, uses that port: stop it, or choose another port with --listen")
	u.refused(1, second+"/ip4/127.0.0.1/tcp/0 --rpc "+rpcAddr, rpcAddr, "choose another port with --rpc")
	u.refused(1, second+any+" --stratum "+rpcAddr, rpcAddr, "choose another port with --stratum")
	u.refused(1, second+any+" --stratum miners", `--stratum "miners": expected HOST:PORT`)
	u.refused(1, second+"/ip4/192.0.2.1/tcp/29421 --rpc 127.0.0.1:0",
		"this machine does not have that address: choose one of its own with --listen")
	u.refused(1, second+"/ip4/192.0.2.1 --rpc 127.0.0.1:0", `listen address "/ip4/192.0.2.1": write it like /ip4/127.0.0.1/tcp/29421`)
	u.refused(1, second+"/ip4/127.0.0.1/tcp/0 --rpc 192.0.2.1:29422", "choose one of its own with --rpc")
	u.refused(1, second+any+" --peer non.sense", `peer address "non.sense": write it like`)
	u.refused(1, second+any+" --peer nonsense", `no node "nonsense": your nodes are one`)
	u.refused(1, second+any+" --mine-to nonsense", `"nonsense" is not an address`)

	u.refused(1, "peers add nonsense --data-dir one", `no peer is called "nonsense"`)
	for _, bad := range []string{"non.sense", "/ip4/127.0.0.1", "/ip4/127.0.0.1/tcp/seven"} {
		u.refused(1, "peers add "+bad+" --data-dir one", fmt.Sprintf("peer address %q: ", bad))
	}
	// no node listens there yet
	u.refused(0, "peers add "+closed+" --data-dir one", "added "+closed, "dials it until it answers", "cairn peers")
	u.refused(1, "peers add "+closed+" --data-dir one", "already added")
	u.run("peers", "forget", closed, "--data-dir", "one")
	u.refused(1, "peers forget "+closed+" --data-dir one", "has not been added")
	u.refused(1, "peers drop 12D3KooWnobody --data-dir one",
		`no connected peer has the name, id or address "12D3KooWnobody": `+"`cairn peers --data-dir "+u.path("one")+"` lists")
	none := strings.Repeat("0", 63) + "7"
	u.refused(2, "tx "+none+" --data-dir one", "the node does not know "+none)
	u.refused(2, "block "+none+" --data-dir one", "the node has no block "+none)
	u.refused(2, "block 99999 --data-dir one", "no block at height 99999")
	u.refused(2, "wait "+none+" --timeout 1ms --data-dir one", "timed out after", "the node does not know "+none)
	u.refused(1, "rpc generatetoaddress 1 nonsense --data-dir one", `"nonsense" is not an address`)
	u.refused(1, "mine start --threads 5000 --data-dir one", "give a number from 1 to 1024")
	if err := os.Remove(filepath.Join("one", ".cookie")); err != nil {
		t.Fatal(err)
	}
	u.refused(1, "status --data-dir one", "the node requires authentication: there is no cookie", "--data-dir")
}

// A peer of another network is logged only once, however often it connects.
func TestNodeLogsPeerOfOtherNetworkOnce(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	dev, stranger := u.newNode(u.path("dev")), u.node(u.path("one")).address()
	dev.start("--network", "dev", "--peer", stranger)
	said := func() int { return strings.Count(dev.process.Log.String(), "a peer is on another network") }
	u.until("the foreign node is recognised", func() bool { return said() > 0 })
	for range 3 {
		dev.try("peers", "add", stranger)
	}
	u.until("the foreign node has stopped", func() bool { return ask[int](dev, "rpc", "getconnectioncount") == 0 })
	if n := said(); n != 1 {
		t.Errorf("said %d times", n)
	}
	expectText(t, dev.run("status"), "belongs to another network", "--network")
	expectText(t, dev.run("peers"), "not connected, because it belongs to another network")
}

// watch and wait report that the node has stopped, and continue when it restarts, even on
// another port.
func TestWatchAndWaitSurviveNodeRestart(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	dir := u.path("one")
	n := u.node(dir)
	first := n.mine(1)
	watch := u.background("watch", "--lines", "--data-dir", dir)
	wait := u.background("wait", first, "--confirmations", "3", "--data-dir", dir)
	watch.AwaitOutput("height 1 ")
	wait.AwaitOutput("0 of 1 node reached depth 3")
	n.process.Stop(os.Interrupt)
	watch.AwaitOutput("does not answer")
	wait.AwaitOutput("does not answer, retrying")
	u.node(dir)
	n.mine(1)
	watch.AwaitOutput("height 2 ")
	n.mine(1)
	expectExit(t, wait, 0)
	t.Logf("$ cairn watch --lines\n%s\n$ cairn wait %s --confirmations 3\n%s", watch.Log.String(), first, wait.Log.String())
}

// Ctrl-C ends wait, which reports the interruption.
func TestWaitReportsInterrupt(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	dir := u.path("one")
	u.node(dir)
	none := strings.Repeat("0", 63) + "7"
	p := u.background("wait", none, "--data-dir", dir)
	p.AwaitOutput("does not know it")
	p.Signal(os.Interrupt)
	expectExit(t, p, 2, "interrupted after")
	t.Logf("$ cairn wait %s\n%s", none, p.Log.String())
}
