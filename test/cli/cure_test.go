//go:build unix

package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// annAndBen starts two connected nodes, which agree on ann's five blocks.
func annAndBen(t *testing.T) (ann, ben *node) {
	u := newSlowUser(t, "runs several nodes")
	u.run("wallet", "create", "--no-passphrase", "--network", "regtest", "--data-dir", u.path("ann"))
	ann = u.named("ann")
	ann.mine(5)
	ben = u.named("ben", "--peer", ann.address())
	ann.awaitTipOn("2")
	ben.awaitTipOn("2")
	return ann, ben
}

func (u *user) named(name string, flags ...string) *node {
	u.Helper()
	return u.node(u.path(name), append(flags, "--name", name)...)
}

func (n *node) awaitTipOn(nodes string) {
	n.Helper()
	n.run("wait", n.tip(), "--confirmations", "1", "--nodes", nodes)
}

func (n *node) payItself() string { return n.run("send", n.run("wallet", "address"), "1", "--quiet") }

// followAdvice waits until the cause of a wait for an id contains a text, and runs its commands as they are printed.
func (n *node) followAdvice(id, text string) {
	n.Helper()
	var cause *rpc.Stall
	n.until("a wait says "+text, func() bool {
		cause = testproc.Decode[struct{ Stall *rpc.Stall }](n, n.try("wait", id, "--timeout", "1ms", "--json").Out).Stall
		return cause != nil && strings.Contains(cause.Text, text)
	})
	n.user.Logf("%s", cause.Text)
	for _, line := range cause.Commands {
		line, dir, _ := strings.Cut(line, " --data-dir ")
		n.user.run(append(strings.Fields(line)[1:], "--data-dir", strings.Trim(dir, `'"`))...)
	}
}

func TestWaitDoesNotEndOnNodeThatWasSwitchedOffAfterItsPeerStopped(t *testing.T) {
	ann, ben := annAndBen(t)
	ben.process.Stop(os.Interrupt)
	ann.run("peers", "off")
	id := ann.payItself()
	ann.mine(6)
	ann.run("wait", id) // ben's folder shows that he has stopped with less work

	// Without the list of nodes, ben is like a node on another computer, which may be running again.
	ann.must(os.RemoveAll(ann.path(".cairn", "nodes")))
	ann.try("wait", id, "--timeout", "2s").Expect(t, 2, "risk unknown", "cairn peers on")
	ann.run("wait", id, "--nodes", "1")
	ann.run("peers", "dismiss", "ben")
	ann.run("wait", id)
}

func TestAdviceCuresSwitchAndBanOnEitherSide(t *testing.T) {
	ann, ben := annAndBen(t)
	for _, c := range []struct {
		asked      *node
		deed, text string
	}{
		{ben, "off", "this node is cut off"},
		{ann, "off", "it is cut off"},
		{ben, "ban ann", "this node has banned ann"},
		{ann, "ban ann", "it has banned this node"},
	} {
		ben.run(strings.Fields("peers " + c.deed)...)
		c.asked.followAdvice(strings.Repeat("7", 64), c.text)
		ann.mine(1)
		ann.awaitTipOn("2")
	}
}

func TestAdviceBridgesStoppedNodeInTheMiddle(t *testing.T) {
	ann, ben := annAndBen(t)
	cat := ann.named("cat", "--peer", ben.address())
	// ann's name is on her first card, which can arrive after her tip
	cat.until("cat knows ann by name", func() bool { return strings.Contains(cat.run("rpc", "getconvergence"), "(ann)") })
	expectText(t, cat.run("wait", ann.tip(), "--confirmations", "1"), "not counted: ann")
	ben.process.Stop(os.Interrupt)
	id := ann.mine(1)
	cat.followAdvice(id, "perhaps because ben left at the same time")
	cat.run("wait", id, "--confirmations", "1")
}

func TestAdviceCorrectsWrongOrMissingPeer(t *testing.T) {
	u := newSlowUser(t, "runs several nodes")
	ann := u.named("ann")
	id := ann.mine(1)
	ben := u.named("ben", "--peer", strings.TrimSpace(testfile.Text(t, filepath.Join(ann.dir, "rpc.addr"))))
	u.until("the added peer has a reason", func() bool { return strings.Contains(ben.run("rpc", "getaddednodeinfo"), "not as a peer") })
	ben.followAdvice(id, "may be an RPC port")
	ben.run("wait", id, "--confirmations", "1")

	cat := u.named("cat")
	cat.followAdvice(id, "ann runs on this computer")
	cat.run("wait", id, "--confirmations", "1")
}

func TestSendNamesMissingBlocksAndShowsIDBeforeItWaits(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	u.run("wallet", "create", "--no-passphrase", "--data-dir", u.path("ann"))
	ann := u.newNode(u.path("ann"))
	ann.start("--network", "dev")
	ann.mine(1)
	send := ann.Args("send", ann.run("wallet", "address"), "1", "--yes", "--wait", "1")
	expectError(t, u.try(send...), 1, "immature", "`cairn mine start ")
	ann.mine(4)
	p := u.background(send...)
	p.AwaitOutput("0 of 1 node reached depth 1")
	p.AwaitOutput("sent " + testproc.Ask[[]string](ann, "getrawmempool")[0])
	ann.mine(1)
	expectExit(t, p, 0, "1 block deep on this node, as asked")
}

// In a lab, a named peer counts even after its goodbye. A node that records its history is not in a lab.
func TestRecordingNodeDoesNotWaitForPeerThatSaidGoodbye(t *testing.T) {
	u := newSlowUser(t, "runs several nodes")
	u.run("wallet", "create", "--no-passphrase", "--network", "regtest", "--data-dir", u.path("ann"))
	ben := u.named("ben")
	ann := u.named("ann", "--peer", ben.address(), "--record", u.path("history.jsonl"))
	ann.mine(1)
	ann.awaitTipOn("2")
	u.must(os.RemoveAll(u.path(".cairn", "nodes"))) // so that ben is like a node on another computer
	ben.process.Stop(os.Interrupt)
	ann.mine(1)
	ann.run("wait", ann.tip(), "--confirmations", "1", "--timeout", "30s")
}
