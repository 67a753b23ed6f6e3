package noderun

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/testfile"
)

func TestPayeeWarnsOnceOfWalletThatAppearsDamaged(t *testing.T) {
	var out strings.Builder
	u := &userWallet{path: filepath.Join(t.TempDir(), cmdutil.WalletFile), network: "dev"}
	payee := u.payee(true, slog.New(slog.NewTextHandler(&out, nil)))
	for _, warnings := range []int{0, 1, 1} {
		if _, ok := payee(); ok || strings.Count(out.String(), "cannot receive rewards") != warnings {
			t.Errorf("has an address: %v; want %d warnings in %q", ok, warnings, out.String())
		}
		testfile.Write(t, u.path, "damaged")
	}
}
