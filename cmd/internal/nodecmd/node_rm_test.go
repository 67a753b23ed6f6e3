package nodecmd

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/store"
	"cairn/test/testfile"
	"cairn/wallet"
)

// nodeWithCoins is like stoppedNode, with a real chain and a wallet that its genesis block may have paid.
func nodeWithCoins(t *testing.T, folder string, p *chain.Params, last localnode.Start) localnode.Node {
	t.Helper()
	n := stoppedNode(t, folder, p, last)
	_, err := wallet.Create(n.Wallet, p.Name, wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
	create := func(*store.Badger) error { return nil }
	for _, err := range []error{err, store.Remove(n.Dir), withStore(noderun.StoreConfig(n.Dir, p, slog.New(slog.DiscardHandler)), create)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return n
}

func TestRemoveSaysWhatIsLostAndMakesOthersForget(t *testing.T) {
	run, p := cmdtest.InEmptyHome(t), chain.Regtest()
	cat := nodeWithCoins(t, ".cairn/nodes/cat", p, localnode.Start{PeerAddr: "127.0.0.1:32431", PeerID: "CAT"})
	labels := []string{"Cat=" + cat.Wallet}
	flags := localnode.Flags{"peer": {"cat", "32431", "/ip4/127.0.0.1/tcp/7/p2p/CAT", "eve"}, "label": labels, "mine-to": {"cat"}}
	dan := stoppedNode(t, ".cairn/nodes/dan", p, localnode.Start{Flags: flags, Labels: labels})
	book := filepath.Join(dan.Dir, datadir.Peers)
	testfile.Write(t, book, `[{"addr": "/ip4/127.0.0.1/udp/32431/quic-v1/p2p/CAT"}, {"addr": "/ip4/127.0.0.1/tcp/32431/p2p/EVE"}]`)

	run("node", "rm", "--yes").Expect(t, cmdutil.ExitFailure, "NAME is missing")
	run("node", "rm", "cat").Expect(t, cmdutil.ExitFailure, "holds 100000 CRN at block 0", "will be deleted", "add --yes")
	run("node", "rm", "cat", "--yes").Expect(t, cmdutil.ExitOK, "deleted cat", "from the flags of dan")
	if last := localnode.At(dan.Dir).Last; target.Exists(cat.Dir) || flagWords(last.Flags) != "--peer eve" || len(last.Labels) > 0 {
		t.Errorf("cat has left %v, and dan remembers %+v", namesIn(cat.Dir), last)
	}
	if text := testfile.Text(t, book); strings.Contains(text, "CAT") || !strings.Contains(text, "EVE") {
		t.Errorf("dan would dial %s", text)
	}
	stoppedNode(t, ".cairn/nodes/eve", p, localnode.Start{})
	stoppedNode(t, ".cairn/nodes/fay", p, localnode.Start{})
	r := run("node", "rm", "eve", "fay", "--yes")
	r.Expect(t, cmdutil.ExitOK, "`cairn node restart dan --without discover`")
	r.ExpectAbsent(t, "may still look")
	if flags := flagWords(localnode.At(dan.Dir).Last.Flags); flags != "--discover none" {
		t.Errorf("without its last peer, dan has %s", flags)
	}
	hold(t, dan)
	run("node", "rm", "dan", "--yes").Expect(t, cmdutil.ExitFailure, "first run `cairn node stop dan`")
}

func TestRemoveKeepsWhatIsNotOnlyTheNodes(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	nodeWithCoins(t, "shop", chain.Test(), localnode.Start{})
	for _, name := range []string{"cairn.toml", "log", "votes", "wallet.json.backup", "bans.json", "start.json.new-1"} {
		testfile.Write(t, filepath.Join("shop", name), "")
	}
	removed := cmdtest.DecodeOK[[]removedNode](t, run("node", "rm", "--data-dir", "shop", "--yes", "--json"))
	if kept := strings.Join(removed[0].Kept, " "); kept != "cairn.toml log votes wallet.json wallet.json.backup" {
		t.Errorf("kept %s", kept)
	}

	p, identity := chain.Regtest(), localnode.Start{Name: "ben", PeerID: "BEN"}
	ben := nodeWithCoins(t, ".cairn/nodes/ben", p, identity)
	peers := localnode.Flags{"peer": {"ben", "/ip4/127.0.0.1/tcp/7/p2p/BEN"}}
	dan := stoppedNode(t, ".cairn/nodes/dan", p, localnode.Start{Wallet: ben.Wallet, Flags: peers})
	stoppedNode(t, "copy", p, identity)
	run("node", "rm", "--data-dir", "copy", "--yes").Expect(t, cmdutil.ExitOK, "it has no wallet")
	if len(localnode.At(dan.Dir).Last.Flags["peer"]) != 2 {
		t.Error("dan has forgotten the original with its copy")
	}
	run("node", "rm", "ben", "--yes").Expect(t, cmdutil.ExitOK, "dan uses it too")
	run("node", "rm", "dan", "--yes").Expect(t, cmdutil.ExitOK, "outside the node's folder")
	if _, err := os.Stat(ben.Wallet); err != nil || len(localnode.List()) > 0 {
		t.Errorf("%v remain; the wallet: %v", localnode.List(), err)
	}
}

func TestRemoveRefusesFoldersWithForeignFiles(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	ben := nodeWithCoins(t, ".cairn/nodes/ben", chain.Regtest(), localnode.Start{})
	for _, c := range []struct{ file, dir, want string }{
		{"tls/node.key", "tls", "no record of a node"},
		{".cairn/nodes/ben/chain/notes.txt", ben.Dir, "notes.txt is not a file of Cairn"},
		{".cairn/nodes/ben/chain.new/wallet.json", ben.Dir, "wallet.json is not a file of Cairn"},
	} {
		if err := os.MkdirAll(filepath.Dir(c.file), 0o700); err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, c.file, "")
		run("node", "rm", "--data-dir", c.dir, "--yes").Expect(t, cmdutil.ExitFailure, c.want)
		if err := os.Remove(c.file); err != nil || !hasChain(ben) {
			t.Fatalf("%s or the chain is gone: %v", c.file, err)
		}
	}
	testfile.Write(t, filepath.Join(ben.Dir, "chain.old-1.tar.gz"), "")
	testfile.Write(t, ben.Wallet+".new", "")
	run("node", "rm", "ben", "--yes").Expect(t, cmdutil.ExitOK, "deleted ben")
	if kept := strings.Join(namesIn(ben.Dir), " "); kept != "chain.old-1.tar.gz wallet.json.new" {
		t.Errorf("kept %s", kept)
	}
}

func TestRemoveKeepsLinkedWalletAndThatOfAnotherNetwork(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	ben := stoppedNode(t, ".cairn/nodes/ben", chain.Regtest(), localnode.Start{})
	if _, err := wallet.Create(ben.Wallet, "dev", wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true}); err != nil {
		t.Fatal(err)
	}
	run("node", "rm", "ben", "--yes").Expect(t, cmdutil.ExitOK, "is unknown", "kept, because it belongs to network dev")

	cat := stoppedNode(t, ".cairn/nodes/cat", chain.Dev(), localnode.Start{})
	if err := os.Symlink(ben.Wallet, cat.Wallet); err != nil {
		t.Skip(err) // Windows needs a privilege
	}
	run("node", "rm", "cat", "--yes").Expect(t, cmdutil.ExitOK, "kept, because it is a link")
	if !target.Exists(cat.Wallet) {
		t.Error("the link or the wallet is gone")
	}
}

func TestNodeOnOtherComputerIsNamedAndProtected(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	home := stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{Place: dirlock.Place{Computer: "pc-1"}})
	testfile.Write(t, filepath.Join(home.Dir, dirlock.File), "13\n") // as without shared locks
	testfile.Write(t, filepath.Join(home.Dir, datadir.RPCAddr), "127.0.0.1:0\n")
	writers := []string{"node start", "node restart", "node reset home --yes", "node rm home --yes", "db reindex", "db import x"}
	for _, line := range writers {
		run(strings.Fields(line)...).Expect(t, cmdutil.ExitFailure, "on the computer pc-1, and may still run there", "--force")
	}
	run("db", "verify").Expect(t, cmdutil.ExitUnknown, "may still run there", "--force")
	run("db", "export", "x", "--force").Expect(t, cmdutil.ExitFailure, "may still run there", "`cairn db verify --force`")
	const wayOut = "`cairn node start home --force`"
	run("node", "list").Expect(t, cmdutil.ExitOK, "killed, or on pc-1")
	run("node", "list", "--json").Expect(t, cmdutil.ExitOK, `"state": "killed"`, `"computer": "pc-1"`)
	run("status").Expect(t, cmdutil.ExitFailure, "pc-1", wayOut)
	for _, selection := range []string{"--all", "home"} {
		run("node", "stop", selection).Expect(t, cmdutil.ExitOK, "pc-1", wayOut)
	}
	run("node", "rm", "home", "--yes").Expect(t, cmdutil.ExitFailure, "may still run") // stopping has not cleared the doubt
	run("node", "reset", "--yes", "--force").Expect(t, cmdutil.ExitOK, "deleted the chain of home")
	run("node", "list").Expect(t, cmdutil.ExitOK, "stopped")

	hold(t, home)
	for _, line := range writers {
		run(strings.Fields(line+" --force")...).Expect(t, cmdutil.ExitFailure, "home runs on the computer pc-1")
	}
	run("node", "stop").Expect(t, cmdutil.ExitFailure, "home runs on the computer pc-1")
}

func TestDBVerifyWithForceEndsTheDoubtAboutAnotherComputer(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	home := nodeWithCoins(t, ".cairn/dev", chain.Dev(), localnode.Start{Place: dirlock.Place{Computer: "pc-1"}})
	testfile.Write(t, filepath.Join(home.Dir, dirlock.File), "13\n")
	run("db", "export", "chain.cairn").Expect(t, cmdutil.ExitFailure, "may still run there")
	run("db", "verify", "--force").Expect(t, cmdutil.ExitOK)
	run("db", "export", "chain.cairn").Expect(t, cmdutil.ExitOK)
}

func TestRemoveLooksForCoinsOnHeavierChainOfStoppedNode(t *testing.T) {
	run, p := cmdtest.InEmptyHome(t), chain.Regtest()
	ben := stoppedNode(t, ".cairn/nodes/ben", p, localnode.Start{})
	_, err := wallet.Create(ben.Wallet, p.Name, wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
	if err := errors.Join(err, store.Remove(ben.Dir)); err != nil {
		t.Fatal(err)
	}
	home := nodeWithCoins(t, ".cairn/regtest", p, localnode.Start{})
	run("node", "rm", "ben").Expect(t, cmdutil.ExitFailure, "holds 100000 CRN at block 0 of home")

	cat := nodeWithCoins(t, ".cairn/nodes/cat", p, localnode.Start{})
	testfile.Write(t, filepath.Join(home.Dir, dirlock.File), "13\n") // as after a kill
	run("node", "rm", "cat").Expect(t, cmdutil.ExitFailure, "at block 0 of cat", "the chain of home could not be read")
	if !home.WasKilled() || !hasChain(cat) {
		t.Error("the command has opened a killed node's folder, or deleted a chain")
	}
}

func TestRemoveLeavesMineToOfMinerWithoutWallet(t *testing.T) {
	run, p := cmdtest.InEmptyHome(t), chain.Regtest()
	stoppedNode(t, ".cairn/nodes/ben", p, localnode.Start{})
	miner := localnode.Start{Flags: localnode.Flags{"mine": {"true"}, "mine-to": {"ben"}}, Role: localnode.Role{Mines: true}}
	cat, dan := nodeWithCoins(t, ".cairn/nodes/cat", p, miner), stoppedNode(t, ".cairn/nodes/dan", p, miner)
	run("node", "rm", "ben", "--yes").Expect(t, cmdutil.ExitOK)
	for dir, want := range map[string]string{cat.Dir: "--mine", dan.Dir: "--mine --mine-to ben"} {
		if got := flagWords(localnode.At(dir).Last.Flags); got != want {
			t.Errorf("%s has %s, want %s", dir, got, want)
		}
	}
}
