package cli_test

import (
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testfile"
)

func TestCuresNameTheNodesThatTheyConcern(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes twice"), chain.Regtest())
	y.enter("cairn node start")
	y.enter("cairn node start ben")
	y.fails("cairn bump --node ben", "`cairn wallet history --node ben`")
	y.fails("cairn cancel --node ben", "`cairn wallet history --node ben`")
	expectError(y, y.tryLine("cairn db verify --node ben"), 2, "stop it with `cairn node stop ben`")

	y.crash("ben", 0)
	y.fails("cairn status --node ben", "start it with `cairn node start ben`\n")
	y.must(syscall.Kill(y.listed()["home"].PID, syscall.SIGKILL))
	y.until("home has ended", func() bool { _, held := dirlock.Holder(y.path(".cairn", "regtest")); return !held })
	const startAll = "cairn node start --all --network regtest"
	y.fails("cairn status", "home and ben have stopped: run `"+startAll+"`\n")
	expectText(t, y.enter(startAll), "home runs", "ben runs")
}

func TestStartWarnsOfRememberedFlags(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node four times"), chain.Regtest())
	expectText(t, y.enter("cairn node start --mine --hashrate 1"), "at up to 1 H/s")
	testfile.Write(t, y.path(".cairn", "regtest", datadir.Config), "name = 'lena'")
	const cure = "cairn node restart home --without name"
	expectText(t, y.enter("cairn node restart"), "`"+cure+"`")
	said := y.enter(cure)
	expectText(t, said, "lena runs")
	if strings.Contains(said, "no effect") {
		t.Errorf("the cure says:\n%s", said)
	}
	y.enter("cairn node stop")
	node, _ := y.startNode("cairn node")
	node.AwaitOutput("replaces the remembered flags --hashrate 1 --mine")
}

func TestStartWarnsOfAPeerWithOtherRules(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes"), chain.Regtest())
	y.enter("cairn network new club --difficulty 2 --halving 100")
	y.enter("cairn node start ann --network club --listen 127.0.0.1:0 --rpc 127.0.0.1:0")
	file := y.path(".cairn", "networks", "club.json")
	testfile.Write(t, file, strings.Replace(testfile.Text(t, file), `"halving": 100`, `"halving": 2`, 1))
	said := y.enter("cairn node start ben --network club --listen 127.0.0.1:0 --rpc 127.0.0.1:0")
	if !strings.Contains(said, "ann has other rules: halving is 100 there, and 2 here") || strings.Count(said, "other rules") != 1 {
		t.Errorf("the start says:\n%s", said)
	}
}
