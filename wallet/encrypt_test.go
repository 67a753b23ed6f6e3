package wallet_test

import (
	"errors"
	"path/filepath"
	"testing"

	"cairn/wallet"
)

func TestPassphraseUnlocksInEveryNormalForm(t *testing.T) {
	forms := []string{"gr\u00fcn", "gru\u0308n"}
	for _, stored := range forms {
		w, err := wallet.Create(filepath.Join(t.TempDir(), "w.json"), "dev", wallet.PrefundedMnemonic, stored, quick)
		if err != nil {
			t.Fatal(err)
		}
		for _, typed := range append(forms, "\uff47r\u00fcn") { // the last begins with a full-width g
			if _, err := w.Unlock(typed); err != nil {
				t.Errorf("%+q does not unlock %+q: %v", typed, stored, err)
			}
		}
		if _, err := w.Unlock("grun"); !errors.Is(err, wallet.ErrPassphrase) {
			t.Errorf("without the accent: %v", err)
		}
	}
}
