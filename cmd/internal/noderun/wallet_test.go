package noderun

import (
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/test/testfile"
	"cairn/wallet"
)

func TestPayeeWarnsOnceOfWalletThatAppearsDamaged(t *testing.T) {
	var out strings.Builder
	u := &userWallet{path: filepath.Join(t.TempDir(), datadir.Wallet), network: "dev"}
	payee := u.payee(true, slog.New(slog.NewTextHandler(&out, nil)))
	for _, warnings := range []int{0, 1, 1} {
		if _, err := payee(); err == nil || strings.Count(out.String(), "cannot receive rewards") != warnings {
			t.Errorf("got %v; want %d warnings in %q", err, warnings, out.String())
		}
		testfile.Write(t, u.path, "damaged")
	}
}

// A node has started many times without finding a block.
func TestMiningAddressStaysWithinGapLimit(t *testing.T) {
	w := createWalletToLabel(t, filepath.Join(t.TempDir(), datadir.Wallet), "dev")
	first, err := w.Address(wallet.Receive, 0)
	if err := errors.Join(err, w.Advance(wallet.Usage{Receive: wallet.RestoreGap/2 - 1})); err != nil {
		t.Fatal(err)
	}
	for start, wantFirst := range []bool{false, true, true} {
		if a, err := miningAddress(w); (a == first) != wantFirst || err != nil || w.Next(wallet.Receive) != wallet.RestoreGap/2 {
			t.Errorf("start %d: %v, %v; %d addresses are used up", start, a, err, w.Next(wallet.Receive))
		}
	}
}

func TestReservesAddressOnlyForMinersAndOwnWallets(t *testing.T) {
	dir, other := t.TempDir(), t.TempDir()
	own, outside := filepath.Join(dir, datadir.Wallet), filepath.Join(other, datadir.Wallet)
	for name, c := range map[string]struct {
		setup Setup
		want  bool
	}{
		"its own wallet":               {Setup{Dir: dir, Wallet: own}, true},
		"another wallet in its folder": {Setup{Dir: dir, Wallet: filepath.Join(dir, "savings.json")}, false},
		"a wallet outside":             {Setup{Dir: dir, Wallet: outside}, false},
		"a miner":                      {Setup{Dir: dir, Wallet: outside, Start: localnode.Start{Role: localnode.Role{Mines: true}}}, true},
		"external miners":              {Setup{Dir: dir, Wallet: outside, Mining: Mining{Stratum: "127.0.0.1:0"}}, true},
	} {
		if got := c.setup.reservesAddress(); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
