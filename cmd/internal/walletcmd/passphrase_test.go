package walletcmd

import (
	"path/filepath"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
	"cairn/wallet"
)

// Up to version 0.1.0, a byte-order mark and surrounding spaces were part of the passphrase.
func TestPassphraseFileWithBOMOrSpacesUnlocksWallet(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "secret")
	for _, c := range []struct{ sealed, file string }{
		{"correct horse", "\ufeffcorrect horse\r\n"},
		{"\ufeffcorrect horse", "\ufeffcorrect horse\r\n"},
		{"p\xe4ssword", "p\xe4ssword"},
		{"correct horse", "correct horse \n  \n"},
		{"correct horse ", "correct horse \n"},
	} {
		testfile.Write(t, file, c.file)
		w, err := wallet.Create(filepath.Join(t.TempDir(), "sealed"), "dev", wallet.PrefundedMnemonic, c.sealed, wallet.Options{WorkFactor: 10})
		if err != nil {
			t.Fatal(err)
		}
		cmd, err := cmdtest.Configure(t, "send", "--data-dir", dir, "--passphrase-file", file)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := (&passphraseOptions{file}).unlock(cmdutil.NewEnv(cmd), w); err != nil {
			t.Errorf("sealed by %q, the file holds %q: %v", c.sealed, c.file, err)
		}
	}
}
