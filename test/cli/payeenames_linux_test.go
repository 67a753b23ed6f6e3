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
	expectRewardsFor("cat")
	y.enter("cairn wallet create --no-passphrase --node ben")
	expectRewardsFor("ben")

	y.enter("cairn node stop ben")
	if out := y.enter("cairn node rm ben --yes"); strings.Contains(out, "rewards until") {
		t.Errorf("the deleted node is said to get rewards:\n%s", out)
	}
	expectRewardsFor("cat")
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
