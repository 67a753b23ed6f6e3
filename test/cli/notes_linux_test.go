package cli_test

import (
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/converge/verdict"
	"cairn/internal/dirlock"
	"cairn/rpc"
	"cairn/store/chainnote"
	"cairn/test/testproc"
)

// crash kills a node once its note has reached a height.
func (ty *typist) crash(name string, height uint64) {
	ty.Helper()
	dir := ty.path(".cairn", "nodes", name)
	ty.until("the note has the tip", func() bool { note, _ := chainnote.Read(dir); return note.Height == height })
	ty.must(syscall.Kill(ty.listed()[name].PID, syscall.SIGKILL))
	ty.until("the node has ended", func() bool { _, held := dirlock.Holder(dir); return !held })
}

// stallOf returns the cause that a wait for a block would name at its timeout.
func (ty *typist) stallOf(block, flags string) string {
	ty.Helper()
	info := testproc.Decode[rpc.ConvergenceInfo](ty, ty.enter("cairn rpc getconvergence "+block+" "+flags))
	if cause := info.StallOfWait(verdict.Usual, true); cause != nil {
		return cause.Text
	}
	return ""
}

// Ben is killed with a heavier chain, of which home has only the beginning:
//
//	monday (10) ─┬─ ben (8)
//	             └─ home (6)
func TestWaitJudgesAKilledNodeByItsNote(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes several times"), chain.Regtest())
	y.enter("cairn node start")
	y.enter("cairn node start ben")
	monday := y.generate(10, "ben")
	y.enter("cairn rpc waitforblockheight 10")
	y.enter("cairn node stop")
	y.generate(8, "ben")
	y.crash("ben", 18)

	expectText(t, y.enter("cairn node start"), "ben has stopped with a heavier chain")
	alone := y.generate(6, "home")[0]
	y.expectOutcome(monday[9], "home", "confirmed")
	expectText(t, y.stallOf(alone, "--node home"), "`cairn node start ben`, which undoes 6 blocks of this node", "`cairn node reset ben`")

	y.enter("cairn db reindex --node ben")
	y.expectOutcome(monday[9], "home", "confirmed")
	y.expectOutcome(alone, "home", "not yet")

	y.generate(3, "home")
	y.expectOutcome(alone, "home", "confirmed")
	y.enter("cairn regtest --data-dir " + y.path(".cairn", "nodes", "ben") + " -- cairn mine generate 5")
	y.until("the wait is held again", func() bool { return y.convergence(alone, "home").Verdict.Outcome == "not yet" })
}

// Ben does not mine, so his absence holds up no verdict, and no stall names him.
func TestCommandsNameAKilledNode(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes"), chain.Regtest())
	y.enter("cairn node start")
	y.enter("cairn node start ben")
	block := y.generate(1, "home")[0]
	y.enter("cairn wait --confirmations 1 --nodes 2 " + block)
	screen, _ := y.terminal(y.shell("cairn watch"))
	lines := testproc.Background(y, y.shell("cairn watch"))
	y.crash("ben", 1)

	const note = "ben was killed: run `cairn node start ben`"
	y.until("peers names ben", func() bool { return strings.Contains(y.enter("cairn peers"), note) })
	expectText(t, y.enter("cairn wait --confirmations 1 --nodes 1 "+block), note)
	screen.sees(note, 1)
	lines.AwaitOutput(note)
}

func TestWaitIgnoresAStoppedNodeOnAnInvalidatedBranch(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes"), chain.Regtest())
	y.enter("cairn node start")
	y.enter("cairn node start ben")
	blocks := y.generate(30, "ben")
	y.enter("cairn rpc waitforblockheight 30")
	y.enter("cairn node stop ben")
	y.enter("cairn rpc invalidateblock " + blocks[2])
	own := y.generate(6, "home")[0]
	y.expectOutcome(own, "home", "confirmed")
	y.enter("cairn node start cat") // it has not invalidated that branch
	expectText(t, y.enter("cairn peers"), "your node, stopped with a heavier chain")
}

func TestWaitIgnoresAStoppedNodeThatForksBelowTheFinalBlock(t *testing.T) {
	y := newTypist(newSlowUser(t, "waits for finality"), chain.Regtest())
	y.env = slices.DeleteFunc(y.env, func(v string) bool { return strings.HasPrefix(v, "CAIRN_NETWORK_FILE=") })
	const ports = " --network senate --listen 127.0.0.1:0 --rpc 127.0.0.1:0"
	y.enter("cairn network new senate --validators judge --difficulty 100")
	y.enter("cairn node start ben" + ports)
	y.generate(40, "ben")
	y.enter("cairn node stop ben")
	y.enter("cairn node start judge" + ports)
	y.enter("cairn wait " + y.generate(6, "judge")[0] + " --final --node judge --timeout 1m")
	y.enter("cairn wait " + y.generate(1, "judge")[0] + " --confirmations 1 --node judge --timeout 1m")
	if peers := y.enter("cairn peers --node judge"); strings.Contains(peers, "ben") {
		t.Errorf("ben still counts:\n%s", peers)
	}
}

func TestWaitIsHeldByALighterChainWithAFinalBlock(t *testing.T) {
	y := newTypist(newSlowUser(t, "waits for finality"), chain.Regtest())
	y.env = slices.DeleteFunc(y.env, func(v string) bool { return strings.HasPrefix(v, "CAIRN_NETWORK_FILE=") })
	const ports = " --network senate --listen 127.0.0.1:0 --rpc 127.0.0.1:0"
	y.enter("cairn network new senate --validators judge --difficulty 100")
	y.enter("cairn node start judge" + ports)
	y.enter("cairn wait " + y.generate(5, "judge")[0] + " --final --node judge --timeout 1m")
	y.enter("cairn node stop judge")
	y.enter("cairn node start ben" + ports)
	alone := y.generate(40, "ben")[0]
	expectText(t, y.stallOf(alone, "--node ben"), "a final block that this node lacks: run `cairn node start judge`, which undoes 40 blocks")
	expectText(t, y.enter("cairn peers --node ben"), "your node, stopped with a final block")
}

func TestNoteIsCurrentWhenMineAnswers(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node"), chain.Regtest())
	y.enter("cairn node start ben")
	for _, command := range []string{"generate 20", "generate 1", "reorg 3"} {
		y.enter("cairn mine " + command + " --node ben")
		note, _ := chainnote.Read(y.path(".cairn", "nodes", "ben"))
		expectText(t, y.enter("cairn rpc getbestblockhash --node ben"), note.Tip.String())
	}
}

func TestWaitBelievesOnlyTheCopyThatItsNodeHasMet(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts copies of two nodes"), chain.Regtest())
	meet := func(suite, blocks string) {
		y.enter("cairn node start --data-dir " + suite + "/a")
		y.enter("cairn node start --data-dir " + suite + "/b")
		y.enter("cairn wait $(cairn mine generate " + blocks + " --data-dir " + suite + "/a | tail -n 1) " +
			"--confirmations 1 --nodes 2 --data-dir " + suite + "/a")
	}
	meet("fixture", "3")
	y.enter("cairn node stop --all")
	for _, test := range []string{"first", "second"} {
		y.must(os.CopyFS(y.path(test), os.DirFS(y.path("fixture"))))
	}
	meet("first", "40")
	y.enter("cairn node stop --all")

	mine := func() string { return strings.Fields(y.enter("cairn mine generate 6 --data-dir second/a"))[0] }
	meet("second", "1")
	y.enter("cairn node stop --data-dir second/b")
	y.enter("cairn wait " + mine() + " --data-dir second/a --timeout 1m")
	y.enter("cairn node stop --data-dir second/a")
	y.enter("cairn node start --data-dir second/b")
	y.enter("cairn mine generate 20 --data-dir second/b")
	y.enter("cairn node stop --data-dir second/b")
	y.enter("cairn node start --data-dir second/a")
	expectText(t, y.stallOf(mine(), "--data-dir second/a"), "heavier chain: run `cairn node start --data-dir "+y.path("second", "b")+"`")
}
