package walletview

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"cairn/internal/smallfile"
	"cairn/test/testfile"
	"cairn/wallet"
)

func TestReadCacheDoesNotLoadAHugeFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "wallet.json")
	w, err := wallet.Create(path, "regtest", wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
	if err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, w.CachePath(), header(w))
	if err := os.Truncate(w.CachePath(), smallfile.MaxSize+1); err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, coins := readCache(w)
	runtime.ReadMemStats(&after)
	if used := after.TotalAlloc - before.TotalAlloc; coins != nil || used > smallfile.MaxSize/2 {
		t.Errorf("%d coins, after allocating %d bytes", len(coins), used)
	}
}
