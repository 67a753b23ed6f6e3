//go:build unix

package cli_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testproc"
	"cairn/wallet"
)

func TestLabScreenShowsBalancesOfBothSidesAndWhoLost(t *testing.T) {
	u := newSlowUser(t, "runs a lab")
	a := newLabAuditor(u)
	a.openScreen(nil, "watch", "--dir", a.labDir)
	a.audit("node1")

	a.press("d")
	a.recordCut("node3", true)
	a.confirmWaiting("node3", 2)
	a.confirmWaiting("node1", 7)
	a.awaitRest("node1", "node2")
	a.audit("node1", "node3")
	a.awaitScreen("^ node2 .*≠", "^ node3 .*≠")
	for _, n := range ask[struct{ Nodes []labBalance }](u, "lab", "status", "--dir", a.labDir).Nodes {
		if want := a.walletBalance(n.Name, n.Name).Total; n.Balance != want {
			t.Errorf("lab status gives %s %v, want %v", n.Name, n.Balance, want)
		}
	}

	a.press("h")
	a.recordCut("node3", false)
	a.awaitRest(a.names...)
	a.awaitScreen(`^ node3 lost a payment of 9 CRN and 100 CRN in rewards\.`)
	a.audit("node3")
}

type labBalance struct {
	Name    string
	Balance rpc.Amount
}

// nodeBalance is a row of `cairn wallet balance --all --json`.
type nodeBalance struct {
	Name, Unknown    string
	ReadOn           string `json:"read_on"`
	Total, Confirmed *rpc.Amount
}

func (ty *typist) allBalances() map[string]nodeBalance {
	rows := map[string]nodeBalance{}
	for _, row := range testproc.Decode[[]nodeBalance](ty, ty.enter("cairn wallet balance --all --json")) {
		rows[row.Name] = row
	}
	return rows
}

// startWithThreeKindsOfWallets starts home with a plain wallet, ben with an encrypted one, and cat with a restored one
// that has a reward at an address that its file does not know.
func startWithThreeKindsOfWallets(y *typist) *auditor {
	const words = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"
	names := []string{"home", "ben", "cat"}
	dirs := []string{y.path(".cairn", "regtest"), y.path(".cairn", "nodes", "ben"), y.path(".cairn", "nodes", "cat")}
	_, err := wallet.Create(filepath.Join(dirs[1], datadir.Wallet), "regtest", wallet.PrefundedMnemonic, "secret",
		wallet.Options{WorkFactor: 1})
	y.must(err)
	restored, err := wallet.Create(filepath.Join(dirs[2], datadir.Wallet), "regtest", words, "",
		wallet.Options{NoPassphrase: true, Gap: wallet.RestoreGap})
	y.must(err)
	far, err := restored.Address(wallet.Receive, 70)
	y.must(err)
	y.enter("cairn node start")
	y.enter("cairn node start ben")
	y.enter("cairn node start cat")
	y.enter("cairn mine generate 1 --to " + chain.Regtest().FormatAddress(far))
	y.generate(3, "home")
	a := newAuditor(y.user, names, dirs)
	a.you = "home"
	a.awaitRest(names...)
	a.readNodes()
	return a
}

func TestWatchShowsBalancesOfNamedNodesOnBothSides(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts three nodes"), chain.Regtest())
	a := startWithThreeKindsOfWallets(y)
	expectAll := func(readOn map[string]string) {
		t.Helper()
		rows := y.allBalances()
		for _, name := range a.names {
			node := name
			if readOn[name] != "" {
				node = readOn[name]
			}
			if got, want := rows[name], a.walletBalance(name, node).Total; got.Total == nil || *got.Total != want || got.ReadOn != readOn[name] {
				t.Errorf("%s has the row %s, want %v", name, toJSON(t, got), want)
			}
		}
	}
	before := testfile.Text(t, a.wallet("cat"))
	a.openScreen(y.env, "watch")
	expectAll(nil)
	if _, err := os.Stat(a.wallet("cat") + ".cache"); err == nil || testfile.Text(t, a.wallet("cat")) != before {
		t.Error("looking at the balances has changed a wallet")
	}
	a.audit("home")

	y.enter("cairn peers off --node cat")
	a.recordCut("cat", true)
	y.enter("cairn send ben 120 --yes")
	y.enter("cairn send cat 120 --yes --node cat --wallet " + a.wallet("home"))
	y.generate(2, "home")
	y.generate(7, "cat")
	a.awaitRest("home", "ben")
	a.audit("home", "cat")
	a.expectToFind(forgeriesOfSplit)
	expectAll(nil)

	y.enter("cairn peers on --node cat")
	a.recordCut("cat", false)
	a.awaitRest("cat", "home", "ben")
	a.awaitScreen(`^ ben lost a payment of 120 CRN; home lost 100 CRN in rewards\.`)
	a.audit("home")
	a.expectToFind(forgeriesOfCalm)

	y.enter("cairn node stop cat")
	y.enter("cairn node stop ben")
	expectAll(map[string]string{"ben": "home", "cat": "home"})
	y.must(os.Remove(a.wallet("ben")))
	y.generate(1, "home")
	a.awaitScreen("^ ben +no wallet")
	expectText(t, y.enter("cairn wallet balance --all"), "stopped; no wallet", "stopped; on home's chain")
	if row := y.allBalances()["ben"]; row.Total != nil || row.Confirmed != nil || row.Unknown != "no wallet" {
		t.Errorf("a missing wallet has the row %s", toJSON(t, row))
	}
}

func TestBalanceAllReadsNoWalletOnChainOfClass(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes"), chain.Regtest())
	y.enter("cairn node start")
	y.generate(2, "home")
	y.enter("cairn node stop")
	y.enter("cairn node start --data-dir class --invite --listen 127.0.0.1:0 --discover none")
	y.generate(1, "class")
	rows := y.allBalances()
	if home, class := rows["home"], rows["class"]; home.Name == "" || home.Total != nil || class.Total == nil || *class.Total == 0 {
		t.Error(toJSON(t, rows))
	}
	told := testproc.Decode[rpc.WalletBalances](t, y.enter("cairn rpc getwalletbalances --node class"))
	if len(told.Wallets) != 1 || told.Wallets[0].Name != "class" {
		t.Error(toJSON(t, told))
	}
}

// No two of these nodes ever meet. heir imports the chain of projA from a file.
func TestBalancesAreReadOnlyOnTheSameChain(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts three nodes"), chain.Regtest())
	for _, name := range []string{"projA", "projB"} {
		y.enter("cairn node start --discover none --data-dir " + name)
		y.enter("cairn mine generate 2 --data-dir " + name)
	}
	namesOn := func(dir string) (names []string) {
		for _, w := range testproc.Decode[rpc.WalletBalances](t, y.enter("cairn rpc getwalletbalances --data-dir "+dir)).Wallets {
			names = append(names, w.Name)
		}
		return names
	}
	if got := namesOn("projA"); !slices.Equal(got, []string{"projA"}) {
		t.Errorf("projA reports the wallets of %v", got)
	}
	y.enter("cairn node stop --data-dir projA")
	if row := y.allBalances()["projA"]; row.Name == "" || row.Total != nil {
		t.Errorf("with only projB running, projA has the row %s", toJSON(t, row))
	}

	y.enter("cairn db export chain.bin --data-dir projA")
	y.enter("cairn db import chain.bin --data-dir heir")
	y.enter("cairn node start --discover none --data-dir heir")
	if row := y.allBalances()["projA"]; row.Total == nil || *row.Total != rpc.Amount(100*chain.CRN) || row.ReadOn != "heir" {
		t.Errorf("beside a node with its chain, projA has the row %s", toJSON(t, row))
	}
	if got := namesOn("heir"); !slices.Equal(got, []string{"heir", "projA"}) {
		t.Errorf("heir reports the wallets of %v", got)
	}
}
