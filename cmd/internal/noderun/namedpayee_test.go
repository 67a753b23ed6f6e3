package noderun

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/p2p"
	"cairn/test/testenv"
	"cairn/test/testproc"
	"cairn/wallet"
)

// addNamedNode creates the folder of a stopped node on regtest, with a wallet.
func addNamedNode(t testing.TB, name string) localnode.Node {
	t.Helper()
	dir, err := localnode.NamedDir(name)
	if err := errors.Join(err, os.MkdirAll(dir, 0o700), localnode.RecordNetwork(dir, chain.Regtest())); err != nil {
		t.Fatal(err)
	}
	if _, err := p2p.LoadKey(filepath.Join(dir, datadir.HostKey)); err != nil {
		t.Fatal(err)
	}
	createWalletToLabel(t, filepath.Join(dir, datadir.Wallet), "regtest")
	localnode.Announce()
	return localnode.At(dir)
}

func firstAddressOf(t testing.TB, n localnode.Node) chain.Address {
	t.Helper()
	w, err := wallet.Open(n.Wallet)
	if err != nil {
		t.Fatal(err)
	}
	a, err := w.Address(wallet.Receive, 0)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// payingNode is the running daemon of a node whose rewards go to another node.
type payingNode struct {
	testing.TB
	*process
	daemon *daemon.Daemon
}

// startPaying starts a daemon for self that pays the first address of another node. name is "" for a fixed address.
func startPaying(t testing.TB, self, to localnode.Node, name string) payingNode {
	s := Setup{
		Before: self, Params: self.Params, Dir: self.Dir, Wallet: self.Wallet,
		Network: Network{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		Mining:  Mining{To: new(firstAddressOf(t, to)), ToName: name, Fallback: new(chain.Prefunded()[0])},
	}
	logs := NewLogs(io.Discard, slog.LevelInfo, false)
	p := &process{Setup: s, Host: Host{Logs: logs}, log: logs.Node(), own: &userWallet{path: s.Wallet, network: s.Params.Name}}
	db, err := p.openStore()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	cfg := p.daemonConfig()
	cfg.Store = db
	if err := p.prepareDataDir(&cfg); err != nil {
		t.Fatal(err)
	}
	d, err := daemon.NewContext(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })
	return payingNode{t, p, d}
}

// rewardAddress returns the address that a new template pays.
func (n payingNode) rewardAddress() chain.Address {
	b, err := n.daemon.Backend().Node.Template(n.Context())
	if err != nil {
		n.Fatal(err)
	}
	return b.Coinbase.Outputs[0].To
}

func (n payingNode) pays(to localnode.Node) bool { return n.rewardAddress() == firstAddressOf(n, to) }

// expectPause checks that the miner has no payee, and refuses to start for a reason that contains the given text.
func (n payingNode) expectPause(reason string) {
	n.Helper()
	mining := n.daemon.Backend().Node
	if pay := mining.MiningStatus().Pay; pay != nil {
		n.Fatalf("the rewards go to %s", n.Params.FormatAddress(*pay))
	}
	if err := mining.StartMining(n.Context(), 1); err == nil || !strings.Contains(err.Error(), reason) {
		n.Errorf("the miner starts, or gives another reason: %v", err)
	}
}

func TestNamedPayeeFollowsReplacedWalletAtOnce(t *testing.T) {
	testenv.NewHome(t)
	ann, ben := addNamedNode(t, "ann"), addNamedNode(t, "ben")
	n := startPaying(t, ann, ben, "ben")
	if !n.pays(ben) {
		t.Error("ben does not get the reward")
	}
	if err := os.Rename(ben.Wallet, filepath.Join(t.TempDir(), "leaked.json")); err != nil {
		t.Fatal(err)
	}
	n.expectPause("there is no wallet " + ben.Wallet)
	createWalletToLabel(t, ben.Wallet, "regtest")
	if !n.pays(ben) {
		t.Error("ben's new wallet does not get the reward")
	}
}

func TestNamedPayeeFollowsRecordsOfNodes(t *testing.T) {
	testenv.NewHome(t)
	ann, ben := addNamedNode(t, "ann"), addNamedNode(t, "ben")
	record := func(n localnode.Node, s localnode.Start) {
		if err := s.Write(n.Dir); err != nil {
			t.Fatal(err)
		}
	}
	record(ann, localnode.Start{Flags: localnode.Flags{"mine-to": {"ben"}}})
	n := startPaying(t, ann, ben, "ben")
	defer n.followNames(t.Context(), n.daemon)()

	ben.Wallet = createWalletToLabel(t, filepath.Join(t.TempDir(), "savings.json"), "regtest").Path()
	record(ben, localnode.Start{Wallet: ben.Wallet})
	localnode.Announce()
	testproc.Until(t, "ben's other wallet gets the reward", func() bool { return n.pays(ben) })

	record(ann, localnode.Start{}) // as if ben had been deleted, and the present ben were a later node
	localnode.Announce()
	testproc.Until(t, "the node's own wallet gets the reward", func() bool { return n.pays(ann) })
}

func TestNamedPayeeNeverFallsBackToPrefundedAddress(t *testing.T) {
	testenv.NewHome(t)
	ann, ben := addNamedNode(t, "ann"), addNamedNode(t, "ben")
	if err := os.Remove(ann.Wallet); err != nil {
		t.Fatal(err)
	}
	n := startPaying(t, ann, ben, "ben")
	if err := errors.Join(os.RemoveAll(ben.Dir), localnode.Start{}.Write(ann.Dir)); err != nil {
		t.Fatal(err)
	}
	n.named.refresh(n.otherNodes(), true)
	n.expectPause("that node was deleted")
	createWalletToLabel(t, ann.Wallet, "regtest")
	if !n.pays(ann) {
		t.Error("the node's new wallet does not get the reward")
	}
}

// addManyNodes creates the given number of nodes, and returns the first two.
func addManyNodes(t testing.TB, count int) (first, second localnode.Node) {
	for i := 3; i <= count; i++ {
		addNamedNode(t, fmt.Sprint("node", i))
	}
	return addNamedNode(t, "node1"), addNamedNode(t, "node2")
}

// Listing a node or reading a wallet allocates far more than one os.Stat.
func TestNamedPayeeCostsOneStatHoweverManyNodesThereAre(t *testing.T) {
	testenv.NewHome(t)
	self, to := addManyNodes(t, 64)
	s := Setup{Before: self, Params: self.Params, Dir: self.Dir, Mining: Mining{To: new(firstAddressOf(t, to)), ToName: to.Name}}
	payee := newNamedPayee(s, nil, slog.New(slog.DiscardHandler))
	localnode.Announce()
	stat := testing.AllocsPerRun(100, func() { _, _ = os.Stat(to.Wallet) })
	if got := testing.AllocsPerRun(100, func() { payee.current() }); got > 2*stat { // Windows also opens the file to compare it
		t.Errorf("a lookup makes %v allocations, and os.Stat %v", got, stat)
	}
}

func BenchmarkTemplateWith64Nodes(b *testing.B) {
	for _, c := range []struct{ kind, name string }{{"address", ""}, {"name", "node2"}} {
		b.Run(c.kind, func(b *testing.B) {
			testenv.NewHome(b)
			self, to := addManyNodes(b, 64)
			n := startPaying(b, self, to, c.name)
			defer n.followNames(b.Context(), n.daemon)()
			for b.Loop() {
				n.rewardAddress()
			}
		})
	}
}
