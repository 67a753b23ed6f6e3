package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// listedNode is a node in the results of `cairn node list` and start.
type listedNode struct {
	Name, Network, State, RPC, Wallet string
	Height, Peers, PID                int
	Mining, Started                   bool
}

func (ty *typist) listed() map[string]listedNode {
	ty.Helper()
	nodes := map[string]listedNode{}
	for _, n := range testproc.Decode[[]listedNode](ty, ty.enter("cairn node list --json")) {
		nodes[n.Name] = n
	}
	return nodes
}

// fails types a line that must exit with 1, and print these texts.
func (ty *typist) fails(line string, texts ...string) {
	ty.Helper()
	expectError(ty, ty.tryLine(line), 1, texts...)
}

func hasEnded(pid int) bool {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	return err != nil || strings.Contains(string(status), "\nState:\tZ")
}

func TestNodeStartTwiceAtOnceGivesOneNode(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	y := newTypist(newUser(t), chain.Regtest())
	var starts []*testproc.Process
	for i, name := range []string{"ben", "ben", "cat"} {
		starts = append(starts, testproc.Background(t, y.shell(fmt.Sprintf("cairn node start %s --json >%d.json", name, i))))
	}
	for _, p := range starts {
		expectExit(t, p, 0)
	}
	first := testproc.Decode[listedNode](t, testfile.Text(t, y.path("0.json")))
	second := testproc.Decode[listedNode](t, testfile.Text(t, y.path("1.json")))
	if first.Started == second.Started || first.PID != second.PID {
		t.Errorf("the two starts report %+v and %+v", first, second)
	}
	y.until("ben is connected to cat", func() bool { return y.listed()["ben"].Peers == 1 })
	nodes := y.listed()
	y.enter("cairn node stop --all")
	if len(nodes) != 2 || !hasEnded(nodes["ben"].PID) || !hasEnded(nodes["cat"].PID) {
		t.Errorf("one of these still runs: %+v", nodes)
	}
}

func TestNodeStartSurvivesClosedTerminalAndKill(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node twice"), chain.Regtest())
	term, shell := y.terminal(y.shell("sh -c 'cairn node start ben; cairn node logs ben --follow'"))
	term.sees(" started version=", 1)
	y.must(term.keys.Close())
	shell.Wait()
	y.enter("cairn mine generate 2 --node ben")
	y.must(syscall.Kill(y.listed()["ben"].PID, syscall.SIGKILL))
	y.until("ben is listed as killed", func() bool { return y.listed()["ben"].State == "killed" })
	y.fails("cairn status --node ben", "start it with `cairn node start ben`")
	y.enter("cairn node start ben")
	ben := y.listed()["ben"]
	y.enter("cairn rpc stop --node ben")
	if ben.Height != 2 || !hasEnded(ben.PID) || y.listed()["ben"].State != "stopped" {
		t.Errorf("ben has lost blocks, or has not ended: %+v", ben)
	}
}

func TestNodeStartRepeatsForegroundStartFromAnyFolder(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node four times"), chain.Regtest())
	y.enter("cairn wallet create --no-passphrase --wallet ./savings.json")
	y.enter("cairn node --data-dir shop --mine --hashrate 1 --wallet ./savings.json --rpc-user u --rpc-password hunter2")
	before := y.listed()["shop"]
	y.enter("cairn node stop shop")
	y.fails("cairn wallet balance --data-dir shop --wallet savings.json", "`cairn node start --data-dir "+y.path("shop")+"`")
	y.fails("cairn node start shop", "set CAIRN_RPC_PASSWORD")
	y.enter("sh -c 'cd / && CAIRN_NETWORK_FILE= CAIRN_NETWORK=dev CAIRN_WALLET=other CAIRN_RPC_PASSWORD=hunter2 cairn node start shop'")
	now := y.listed()["shop"]
	if now.Wallet != y.path("savings.json") || !now.Mining || now.RPC != before.RPC || now.Network != "regtest" {
		t.Errorf("the node was %+v, and is %+v", before, now)
	}
	y.enter("cairn status --rpc-user u --rpc-password hunter2 --rpc " + now.RPC)
	record := testfile.Text(t, y.path("shop", "start.json"))
	if strings.Contains(record+testfile.Text(t, fmt.Sprintf("/proc/%d/cmdline", now.PID)), "hunter2") {
		t.Error("the password is stored, or visible to other users")
	}
	y.fails("cairn node start shop --nice 19", "shop does not run with --nice 19")
	y.enter("cairn node stop shop")
	expectText(t, y.enter("cairn node start shop --threads 1"), "added    --name shop --peer all --threads 1", "removed  --hashrate 1 --mine",
		"shop no longer mines")
	y.enter("cairn node stop shop")

	const strayComma = `{"peer_port": 32431, "rpc_port": 32432,}`
	testfile.Write(t, y.path("shop", "start.json"), strayComma)
	y.fails("cairn node start shop", "start.json cannot be read")
	expectText(t, y.enter("cairn node start shop --mine=false"), "has chosen its ports again")
	expectText(t, testfile.Text(t, y.path("shop", "start.json.damaged")), strayComma)
}

func TestNodeStartNamesSourceOfWrongValue(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node three times"), chain.Regtest())
	y.fails("env CAIRN_NICE=20 cairn node start ben", "ben did not start: CAIRN_NICE 20: give a number")
	testfile.Write(t, y.path("wrong.toml"), "\nnat = false\n")
	y.fails("cairn node start ben --config '"+y.path("wrong.toml")+"'", `wrong.toml, line 2: nat "false": choose`)
	y.fails("env CAIRN_NICE=5 cairn node start ben --nice 20", "ben did not start: --nice 20")
}

func TestNodeNamesInPaymentsPeersAndReset(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts three nodes twice"), chain.Regtest())
	y.fails("cairn node start ben --hashrate fast", `ben did not start: --hashrate "fast"`)
	y.fails("cairn node start ../ben", "cannot be a node's name")
	y.enter("cairn node start")
	expectText(t, y.enter("env CAIRN_WALLET='"+y.listed()["home"].Wallet+"' cairn node start ben"), "connected to home\n")
	expectText(t, y.enter("cairn node start cat --peer ben --mine-to ben"), "connected to ben\n")
	y.enter("cairn mine generate 101 --to home")
	y.fails("cairn send bob 5", "ben, cat, home")
	paid := testproc.Decode[struct{ To string }](t, y.enter("cairn send ben 5 --json"))
	expectText(t, y.enter("cairn mine status --node cat"), paid.To)
	y.enter("cairn mine generate 1")
	y.enter("cairn rpc waitforblockheight 102 --node ben")
	expectText(t, y.enter("cairn wallet balance --node ben"), "spendable  5 CRN")

	y.fails("cairn node reset --all --yes", "nothing was deleted", "`cairn node stop --all`")
	y.enter("cairn node stop --all")
	y.fails("env CAIRN_YES=true cairn node reset ben", "home and cat can bring the chain back", "add --yes")
	keys := testfile.Text(t, y.listed()["ben"].Wallet)
	term, reset := y.terminal(y.shell("cairn node reset --all"))
	term.sees("[y/N]", 1)
	term.press("y\n")
	expectExit(t, reset, 0)
	expectText(t, testfile.Text(t, y.listed()["ben"].Wallet), keys)
	expectText(t, y.enter("cairn node start cat"), "ben is not connected")
	y.enter("cairn node start ben")
	expectText(t, y.enter("cairn node start"), "connected to ben\n") // the line remains a line
	for _, n := range y.listed() {
		if n.Height != 0 || n.State != "running" {
			t.Errorf("after the reset: %+v", n)
		}
	}

	y.enter("cairn node stop ben cat")
	y.fails("cairn node start --all --mine", "with its last flags")
	expectText(t, y.enter("cairn node start --all"), "home is already running\n", "ben runs in", "cat runs in")
	expectText(t, y.enter("cairn mine status --node cat"), paid.To)
}

func TestNodeRestartAndRemove(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts nodes eight times"), chain.Regtest())
	y.enter("cairn node start cat")
	y.enter("cairn node start dan --peer cat --threads 1")
	before := y.listed()["dan"]
	y.fails("cairn node restart dan --hashrate fast", "dan keeps running", `--hashrate "fast"`)
	if y.listed()["dan"].PID != before.PID {
		t.Error("an invalid flag has stopped the node")
	}
	y.fails("cairn node restart dan --rpc "+y.listed()["cat"].RPC, "dan runs with its old flags again")
	ignored := testproc.Decode[struct{ Restart string }](t, y.tryLine("cairn node start dan --nice 19 --json").Out)
	expectText(t, y.enter(ignored.Restart), "flags    --name dan --nice 19 --peer cat --threads 1\n", "connected to cat")

	old, restart := y.listed()["dan"].PID, y.background("node", "restart", "dan")
	y.until("dan has stopped", func() bool { return hasEnded(old) })
	_ = restart.Cmd.Process.Signal(os.Interrupt) // it may have ended
	restart.Wait()
	if y.listed()["dan"].State != "running" {
		t.Error("Ctrl-C has ended the restart before dan runs")
	}

	y.enter("cairn node stop cat")
	y.enter("cairn mine generate 1 --node dan --to cat")
	removed := y.enter("sh -c 'cairn node rm cat --yes 2>&1'")
	expectText(t, removed, "holds 50 CRN at block 1 of dan", "--peer cat from the flags of dan")
	for _, method := range []string{"getaddednodeinfo", "getnodeaddresses"} {
		expectText(t, y.enter("cairn rpc --node dan "+method), "[]")
	}

	y.enter("cairn node start eve")
	y.enter("cairn node restart dan --peer eve --label Eve=" + y.listed()["eve"].Wallet)
	y.enter("cairn node stop --all")
	y.must(os.RemoveAll(filepath.Dir(y.listed()["eve"].Wallet)))
	expectText(t, y.enter("cairn node start dan"), "`cairn node restart dan --without peer=eve`", "remembered --label Eve=")
}

func TestNodeStartOnOwnNetworkAddsNoWalletOrPeer(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes"), chain.DevLike("club", chain.Dev().Genesis))
	y.enter("cairn node start ann")
	expectText(t, y.enter("cairn node start ben"), "flags    --name ben\n", "ben runs in the background\n")
	y.fails("cairn mine generate 1 --node ann --to ben", "there is no wallet", "`cairn wallet create --node ben`")
}
