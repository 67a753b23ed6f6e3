package cli_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"cairn/rpc"
	"cairn/test/testproc"
)

// classmate is a user with one node on regtest.
type classmate struct{ *user }

// newClassmate starts a user's node, and returns its start message too.
func newClassmate(u *user, flags ...string) (classmate, string) {
	u.Cleanup(func() { u.run("node", "stop", "--all") })
	c := classmate{u}
	return c, c.run(append([]string{"node", "start", "--rpc", "0"}, flags...)...)
}

func (c classmate) run(args ...string) string {
	c.Helper()
	return c.user.run(append(args, "--network", "regtest")...)
}

func (c classmate) try(args ...string) testproc.Result {
	return c.user.try(append(args, "--network", "regtest")...)
}

func (c classmate) awaitOffers(words ...string) {
	c.Helper()
	c.until("the node lists "+strings.Join(words, " "), func() bool {
		list := c.run("peers")
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(list, word+" ") })
	})
}

func (c classmate) awaitBalance(want string) {
	c.Helper()
	c.until("the wallet has "+want, func() bool {
		return ask[struct{ Total rpc.Amount }](c, "wallet", "balance").Total.String() == want
	})
}

func (c classmate) wordByID() string {
	id := ask[rpc.Status](c, "rpc", "getstatus").ID
	return "peer:" + id[len(id)-8:]
}

// The teacher and sam are in the class from the start. Later, another node takes sam's name.
func TestClassPaysByName(t *testing.T) {
	port := testproc.FreePort(t)
	teacher, _ := newClassmate(newSlowUser(t, "starts four nodes"), "--name", "teacher", "--invite", "--listen", port)
	join := func(flags ...string) (classmate, string) {
		return newClassmate(newUser(t), append(flags, "--join", loopbackCode(port), "--listen", "0")...)
	}
	teacher.run("mine", "generate", "2")
	sam, message := join("--name", "sam")
	expectText(t, message, "connected to teacher\n", "\nNext: `cairn peers")
	newClassmate(newUser(t), "--name", "guest", "--peer", "127.0.0.1:"+port, "--listen", "0")
	teacher.awaitOffers("peer:sam", "(guest)")

	expectError(t, teacher.try("send", "peer:guest", "1"), 1, "offers no address")
	expectError(t, teacher.try("send", "sam", "1"), 1, "`cairn send peer:sam 1 --network regtest`")
	term, p := teacher.terminal(teacher.command(context.Background(), "send", "sam", "1", "--network", "regtest"))
	term.sees("to peer:sam (node …"+strings.TrimPrefix(sam.wordByID(), "peer:"), 1)
	term.press("y\n")
	expectExit(t, p, 0)
	teacher.run("mine", "generate", "1")
	sam.awaitBalance("1.00000000")
	expectText(t, teacher.run("wait", "peer:sam", "1", "--confirmations", "1"), "received 1 CRN")
	expectText(t, sam.run("wait", "peer:sam", "1", "--confirmations", "1"), "received 1 CRN")
	expectError(t, teacher.try("wait", "peer:guest"), 64, "offers no address")
	sam.awaitOffers("peer:teacher")
	sam.run("rpc", "waitforblockheight", "3")    // the balance includes unconfirmed payments
	sam.awaitOutput("  peer:teacher\n", "block") // the names in blocks lag behind the offers
	term, p = sam.terminal(sam.command(context.Background(), "block", "3", "--network", "regtest"))
	term.sees("miner   peer:teacher", 1)
	term.sees("peer:teacher → you", 1)
	expectExit(t, p, 0)

	impostor, message := join()
	expectText(t, message, "you have not chosen one: `cairn node restart home --name NAME`")
	impostor.awaitOutput("(sam)", "rpc", "getconvergence") // sam issues his first card a second after his start
	expectText(t, impostor.run("node", "restart", "home", "--name", "Sam"), "another node is called Sam too", "--name NAME")
	teacher.awaitOffers(sam.wordByID(), impostor.wordByID())
	expectError(t, teacher.try("send", "peer:sam", "2"), 1, "fits 2 nodes", sam.wordByID(), impostor.wordByID())
	teacher.run("send", sam.wordByID(), "2")
	teacher.run("mine", "generate", "1")
	sam.awaitBalance("3.00000000")
	impostor.awaitBalance("0.00000000")

	impostor.run("node", "restart", "--name", "kim")
	teacher.awaitOffers("peer:sam", "peer:kim")
	toAll := func(amount string) string {
		return strings.TrimSpace(teacher.run("send", "peer:all", amount, "--quiet"))
	}
	teacher.run("cancel", toAll("7"))
	id := ask[struct{ TxID string }](teacher, "bump", toAll("5")).TxID
	teacher.run("mine", "generate", "1")
	teacher.run("wait", id, "--confirmations", "1")
	sam.awaitBalance("8.00000000")
	impostor.awaitBalance("5.00000000")
	expectText(t, teacher.run("wallet", "history", "--payments"), id, "canceled")
	teacher.until("tx names the classmates", func() bool { return strings.Contains(teacher.run("tx", id), "\npeer:kim ") })
	expectText(t, teacher.run("watch", id, "--until", "1"), "on network regtest", "you → peer:")

	teacher.run("node", "restart", "--label", "peer:sam="+strings.TrimSpace(impostor.run("wallet", "address")))
	teacher.run("send", "peer:sam", "1")
	teacher.run("mine", "generate", "1")
	impostor.awaitBalance("6.00000000")
	teacher.run("wait", "peer:sam", "1", "--confirmations", "1")
	rewarded := func(name string) string {
		return ask[struct{ To string }](teacher, "mine", "generate", "1", "--to", name).To
	}
	if got, want := rewarded("peer:sam"), strings.TrimSpace(impostor.run("wallet", "address")); got != want {
		t.Errorf("the reward for the label peer:sam goes to %s, want %s", got, want)
	}
	expectText(t, teacher.run("send", "peer:kim", "1", "--dry-run"), rewarded("peer:kim"))
}
