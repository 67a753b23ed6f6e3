package noderun

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
	"cairn/wallet"
)

func createWalletToLabel(t testing.TB, path, network string) *wallet.Wallet {
	t.Helper()
	words, err := wallet.NewMnemonic(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	w, err := wallet.Create(path, network, words, "secret", wallet.Options{WorkFactor: 1})
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func TestSetLabelsFollowsWalletFiles(t *testing.T) {
	dir, cfg := t.TempDir(), daemon.Config{Params: chain.Regtest()}
	ann := createWalletToLabel(t, filepath.Join(dir, "ann.json"), cfg.Params.Name)
	ben := cfg.Params.FormatAddress(chain.Prefunded()[1])
	setLabels(&cfg, []Label{{Name: "ann", Wallet: ann.Path()}, {Name: "ben", Address: chain.Prefunded()[1]}}, filepath.Join(dir, "own.json"))
	expect := func(w *wallet.Wallet, branch wallet.Branch, index uint32, want string) {
		t.Helper()
		a, err := w.Address(branch, index)
		got := cfg.AllLabels()[cfg.Params.FormatAddress(a)]
		if err != nil || got != (rpc.Label{Name: want, Change: want != "" && branch == wallet.Change}) {
			t.Errorf("address %d/%d has the label %+v, want %q (%v)", branch, index, got, want, err)
		}
	}
	expect(ann, wallet.Receive, 0, "ann")
	own := createWalletToLabel(t, filepath.Join(dir, "own.json"), cfg.Params.Name)
	expect(own, wallet.Receive, wallet.Gap-1, rpc.OwnLabel)
	expect(own, wallet.Change, 50, "")
	if err := own.Advance(wallet.Usage{Change: 51}); err != nil {
		t.Fatal(err)
	}
	expect(own, wallet.Change, 50, rpc.OwnLabel)
	if err := os.Remove(own.Path()); err != nil {
		t.Fatal(err)
	}
	expect(own, wallet.Change, 50, rpc.OwnLabel)
	if len(cfg.Labels) != 1 || cfg.AllLabels()[ben].Name != "ben" {
		t.Errorf("the labels of single addresses are %v, want only ben's", cfg.Labels)
	}
}

// A lab names each node's own wallet too.
func TestSetLabelsGivesOwnWalletOneName(t *testing.T) {
	cfg := daemon.Config{Params: chain.Regtest()}
	own := createWalletToLabel(t, filepath.Join(t.TempDir(), "own.json"), cfg.Params.Name)
	setLabels(&cfg, []Label{{Name: "node1", Wallet: own.Path()}}, own.Path())
	labels := cfg.AllLabels()
	for address, label := range labels {
		if label.Name != "node1" {
			t.Fatalf("%s has the label %q", address, label.Name)
		}
	}
	if len(labels) < 2*wallet.Gap {
		t.Errorf("only %d labels", len(labels))
	}
}

func TestSetLabelsNamesWalletOfNodeThatStartsLater(t *testing.T) {
	testenv.NewHome(t)
	cfg := daemon.Config{Params: chain.Regtest()}
	setLabels(&cfg, nil, "")
	if len(cfg.AllLabels()) > 0 {
		t.Fatal(cfg.AllLabels())
	}
	dir, err := localnode.NamedDir("ben")
	if err := errors.Join(err, os.MkdirAll(dir, 0o700), localnode.RecordNetwork(dir, cfg.Params)); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join(dir, datadir.HostKey), "")
	a, err := createWalletToLabel(t, filepath.Join(dir, datadir.Wallet), cfg.Params.Name).Address(wallet.Receive, wallet.Gap-1)
	if err != nil {
		t.Fatal(err)
	}
	testproc.Until(t, "the address is ben's", func() bool { return cfg.AllLabels()[cfg.Params.FormatAddress(a)].Node == "ben" })
}
