package cli_test

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

func TestMineToFollowsNameToNewWallet(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts three nodes"), chain.Regtest())
	rewardAddress := func() string {
		return testproc.Decode[struct{ Pay string }](t, y.enter("cairn rpc getmininginfo --node cat")).Pay
	}
	expectRewardsFor := func(name string) {
		t.Helper()
		paid := testproc.Decode[struct{ To string }](t, y.enter("cairn mine generate 1 --json --node cat --to "+name))
		if got := rewardAddress(); got != paid.To {
			t.Errorf("the rewards go to %s, but %s means %s", got, name, paid.To)
		}
	}
	y.enter("cairn node start ben")
	y.enter("cairn node start cat --mine-to ben")
	expectRewardsFor("ben")
	y.enter("mv '" + y.listed()["ben"].Wallet + "' leaked.json")
	if to := rewardAddress(); to != "" {
		t.Errorf("while ben has no wallet, the rewards go to %s", to)
	}
	y.enter("cairn wallet create --no-passphrase --node ben")
	expectRewardsFor("ben")

	y.enter("cairn node stop ben")
	if out := y.enter("cairn node rm ben --yes"); strings.Contains(out, "rewards until") {
		t.Errorf("the deleted node is said to get rewards:\n%s", out)
	}
	y.until("cat has noticed the deletion", func() bool { return rewardAddress() != "" })
	expectRewardsFor("cat")
}

func TestMineToPausesWhileItsWalletIsUnplugged(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a miner"), chain.Dev())
	y.enter("mkdir usb")
	y.enter("cairn wallet create --no-passphrase --wallet usb/cold.json")
	y.enter("cairn node start --mine --threads 1 --hashrate 1k --label cold=usb/cold.json --mine-to cold")
	payee := func() string { return testproc.Decode[struct{ Pay string }](t, y.enter("cairn rpc getmininginfo")).Pay }
	cold := payee()

	const reason = "cold cannot be paid, because there is no wallet"
	y.enter("mv usb unplugged")
	expectText(t, oneLine(y.enter("cairn mine status")), "paused until the name in --mine-to has a wallet", reason, "nobody")
	expectText(t, y.enter("cairn node list"), "paused")
	expectText(t, oneLine(y.tryLine("cairn node restart").Err), "keeps running", reason)
	for _, call := range []string{"getblocktemplate", "generate 1"} {
		expectText(t, oneLine(y.tryLine("cairn rpc "+call).Err), reason)
	}

	y.enter("mv unplugged usb")
	if to := payee(); to != cold {
		t.Errorf("the rewards go to %q instead of %s", to, cold)
	}
}

func TestLabelInConfigFileMeansWalletBesideIt(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node twice"), chain.Regtest())
	create := func(path string) string {
		return testproc.Decode[struct{ Address string }](t, y.enter("cairn wallet create --no-passphrase --json --wallet "+path)).Address
	}
	y.enter("mkdir shop")
	testfile.Write(t, y.path("shop", "cairn.toml"), `label = ["till=till.json"]`)
	shops := create("shop/till.json")
	create("./till.json")
	for _, start := range []string{"cairn node start --config shop/cairn.toml", "cairn node restart"} {
		y.enter(start)
		expectText(t, y.enter("cairn mine generate 1 --json --to till"), shops)
	}
}

func TestPeerByNameFollowsNodeToNewPort(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes, and one of them twice"), chain.Regtest())
	y.enter("cairn node start ben")
	y.enter("cairn node start cat --peer ben")
	port := testproc.FreePort(t)
	y.enter("cairn node restart ben --listen 127.0.0.1:" + port)
	y.until("cat dials the new port", func() bool {
		return strings.Contains(y.enter("cairn rpc getaddednodeinfo --node cat"), "/tcp/"+port+"/")
	})
	y.until("ben is connected", func() bool { return y.listed()["ben"].Peers == 1 })
	if added := testproc.Decode[[]any](t, y.enter("cairn rpc getaddednodeinfo --node cat")); len(added) != 1 {
		t.Errorf("cat still dials the old port: %v", added)
	}
}
