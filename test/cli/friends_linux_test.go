package cli_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testproc"
)

// Ann joins by an address, pays from a reward, loses another one, and leaves.
func TestFriendKeepsHerNameAsMinerAndAfterHerGoodbye(t *testing.T) {
	port := testproc.FreePort(t)
	hub, _ := newClassmate(newSlowUser(t, "starts two nodes"), "--name", "hub", "--invite", "--listen", port)
	ann, message := newClassmate(newUser(t), "--name", "ann", "--join", "localhost:"+port, "--listen", "0")
	expectText(t, message, "connected to hub")
	ann.awaitOffers("peer:hub")
	hub.awaitOffers("peer:ann")
	ann.run("mine", "generate", "2")
	ann.run("send", "peer:hub", "5")
	tip := strings.Fields(ann.run("mine", "generate", "2"))[1]
	hub.until("the hub has ann's blocks", func() bool { return strings.Contains(hub.run("rpc", "getbestblockhash"), tip) })
	hub.run("mine", "reorg", "1")
	back := strings.TrimSpace(hub.run("send", "peer:ann", "1", "--quiet"))
	peerNames := func() int { return len(ask[rpc.Tx](hub, "rpc", "getrawtransaction", back, "1").PeerNames) }
	expectNames := func() {
		expectText(t, hub.run("wallet", "history"), "from peer:ann", "to peer:ann")
		expectText(t, hub.run("rpc", "getlosses", tip), "peer:ann lost 50 CRN in rewards")
	}
	hub.until("peer_names has ann", func() bool { return peerNames() == 1 })
	expectNames()

	ann.run("node", "stop")
	hub.until("peer_names omits ann", func() bool { return peerNames() == 0 })
	expectNames()
	expectError(t, hub.try("send", "peer:ann", "1"), 1, "ann")
}

// The hub's new computer does not know the coin by its name.
func TestMovedHubOfOwnCoinCanBeJoinedAndPaid(t *testing.T) {
	before, after, ann := newSlowUser(t, "starts three nodes"), newUser(t), newUser(t)
	for _, u := range []*user{before, after, ann} {
		t.Cleanup(func() { u.run("node", "stop", "--all") })
	}
	port, moved := testproc.FreePort(t), after.path("hub")
	before.run("network", "new", "pals", "--difficulty", "100", "--maturity", "1")
	before.run("node", "start", "--network", "pals", "--name", "hub", "--invite", "--listen", port, "--rpc", "0")
	before.run("node", "stop", "--all")
	before.must(os.Rename(before.path(".cairn", "pals"), moved))

	after.run("node", "start", "--data-dir", moved)
	after.run("node", "restart", "--data-dir", moved)
	ann.run("node", "start", "--join", "localhost:"+port, "--name", "ann", "--listen", "0", "--rpc", "0")
	ann.until("the hub offers an address", func() bool { return strings.Contains(ann.run("peers", "--network", "pals"), "peer:hub ") })
	ann.run("mine", "generate", "2", "--network", "pals")
	ann.run("send", "peer:hub", "5", "--network", "pals")
	after.until("the hub is paid", func() bool { return strings.Contains(after.run("wallet", "history", "--data-dir", moved), "+5") })
}

func TestWalletWithARemoteNode(t *testing.T) {
	server, eve := newSlowUser(t, "starts a node"), newUser(t)
	login := []string{"--rpc", testproc.FreePort(t), "--rpc-user", "eve", "--rpc-password", "secret"}
	hub, _ := newClassmate(server, append(login, "--listen", "0")...)
	history := slices.Concat([]string{"wallet", "history"}, login)
	eve.run("wallet", "create", "--no-passphrase")
	expectError(t, eve.try(history...), 1, "`cairn wallet create --network regtest --wallet FILE`")

	file := eve.path("eve.json")
	created := ask[struct{ Address string }](eve, "wallet", "create", "--network", "regtest", "--wallet", file, "--no-passphrase")
	hub.run("mine", "generate", "2")
	hub.run("send", created.Address, "5")
	history = append(history, "--wallet", file)
	expectText(t, eve.run(history...), "from "+chain.Regtest().Prefix+"1")
	expectText(t, hub.run(history...), "from you")
}
