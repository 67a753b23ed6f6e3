package wallet

import (
	"strconv"
	"strings"
	"testing"

	"github.com/btcsuite/btcd/btcutil/v2/hdkeychain"
	"github.com/btcsuite/btcd/chaincfg/v2"

	"cairn/test/testfile"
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
	rows := testfile.Lines(t, testfile.Published(t, "bip32.txt"))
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

// libraryKey derives the key at a path with hdkeychain alone.
func libraryKey(t *testing.T, mnemonic, path string) *hdkeychain.ExtendedKey {
	t.Helper()
	seed, err := Seed(mnemonic, "")
	if err != nil {
		t.Fatal(err)
	}
	key, err := hdkeychain.NewMaster(seed, &chaincfg.MainNetParams)
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range indexes(t, path) {
		if key, err = key.Derive(i); err != nil {
			t.Fatal(err)
		}
	}
	return key
}

// leadingZero is a mnemonic whose private key at m/86H starts with a zero byte. Some libraries drop that byte, and then
// derive other keys than BIP32 specifies.
const leadingZero = "chuckle round when clown blouse lawn consider scan roast badge shuffle inspire"

func TestKeysMatchLibraryAtPathsOfBIP86(t *testing.T) {
	if !libraryKey(t, leadingZero, "m/86H").IsAffectedByIssue172() {
		t.Fatal("the key at m/86H has no leading zero")
	}
	for _, c := range []struct {
		network string
		at      Position
		path    string
	}{
		{"main", Position{Receive, 0}, "m/86H/0H/0H/0/0"},
		{"main", Position{Change, 7}, "m/86H/0H/0H/1/7"},
		{"test", Position{Receive, 1000}, "m/86H/1H/0H/0/1000"},
		{"dev", Position{Change, 1<<31 - 1}, "m/86H/1H/0H/1/2147483647"},
	} {
		public, err := libraryKey(t, leadingZero, c.path).ECPubKey()
		if err != nil {
			t.Fatal(err)
		}
		want := [32]byte(public.X().FillBytes(make([]byte, 32)))
		keys, err := Derive(leadingZero, c.network)
		if err != nil {
			t.Fatal(err)
		}
		if key, err := keys.Key(c.at.Branch, c.at.Index); err != nil || key.Public() != want {
			t.Errorf("%s: key %v is not the one at %s: %v", c.network, c.at, c.path, err)
		}
		if address, err := keys.Account().Address(c.at.Branch, c.at.Index); err != nil || address != want {
			t.Errorf("%s: address %v is not the one at %s: %v", c.network, c.at, c.path, err)
		}
	}
}
