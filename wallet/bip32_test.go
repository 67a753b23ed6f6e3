package wallet

import (
	"strconv"
	"strings"
	"testing"

	"github.com/btcsuite/btcd/btcutil/v2/hdkeychain"

	"cairn/internal/testfile"
)

// indexes parses a path in the notation of BIP32, such as m/0H/1.
func indexes(t *testing.T, path string) (list []uint32) {
	t.Helper()
	for _, step := range strings.Split(path, "/")[1:] {
		digits, isHard := strings.CutSuffix(step, "H")
		n, err := strconv.ParseUint(digits, 10, 31)
		if err != nil {
			t.Fatal(err)
		}
		if isHard {
			n += hardened
		}
		list = append(list, uint32(n))
	}
	return list
}

func TestKeyDerivationMatchesBIP32Vectors(t *testing.T) {
	rows := testfile.Lines(t, "testdata/bip32.txt")
	if len(rows) != 14 {
		t.Fatalf("%d rows, want 14", len(rows))
	}
	for _, row := range rows {
		f := strings.Fields(row)
		master, err := hdkeychain.NewMaster(testfile.Hex(t, f[0]), bitcoinParams(mainNetwork))
		if err != nil {
			t.Fatal(err)
		}
		key, err := deriveChild(master, indexes(t, f[1])...)
		if err != nil {
			t.Fatal(err)
		}
		public, err := key.Neuter()
		if err != nil {
			t.Fatal(err)
		}
		if public.String() != f[2] || key.String() != f[3] {
			t.Errorf("%s: got %v %v", f[1], public, key)
		}
	}
}
