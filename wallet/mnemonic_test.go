package wallet_test

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"cairn/test/testfile"
	"cairn/wallet"
)

// These two mnemonics are from BIP39's test vectors.
const (
	about = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"
	zoo   = "zoo zoo zoo zoo zoo zoo zoo zoo zoo zoo zoo wrong"
)

func TestWordListMatchesBIP39(t *testing.T) {
	sum := sha256.Sum256(testfile.Read(t, "english.txt"))
	const published = "2f5eed53a4727b4bf8880d8f3f199efc90e58503646d9ff8eff3a2ed3b24dbda"
	if got := hex.EncodeToString(sum[:]); got != published {
		t.Errorf("english.txt has SHA-256 %s, BIP39's has %s", got, published)
	}
}

func TestMnemonicAndSeedMatchBIP39Vectors(t *testing.T) {
	vectors := testfile.Lines(t, testfile.Published(t, "bip39.txt"))
	if len(vectors) != 24*3 {
		t.Fatalf("%d lines, want 24 vectors of 3", len(vectors))
	}
	for v := vectors; len(v) > 0; v = v[3:] {
		entropy, words, seed := testfile.Hex(t, v[0]), v[1], testfile.Hex(t, v[2])
		if got, err := wallet.Mnemonic(entropy); err != nil || got != words {
			t.Errorf("%x gives %q, %v; want %q", entropy, got, err, words)
		}
		if got, err := wallet.Entropy(words); err != nil || !bytes.Equal(got, entropy) {
			t.Errorf("%q gives %x, %v; want %x", words, got, err, entropy)
		}
		if got, err := wallet.Seed(words, "TREZOR"); err != nil || !bytes.Equal(got, seed) {
			t.Errorf("%q gives seed %x, %v; want %x", words, got, err, seed)
		}
	}
}

// If one of these values changes, users can no longer restore their wallets. The entropies are prefixes of one hash, so
// their mnemonics differ only in their length and in the last word, which contains the checksum.
func TestMnemonicAndSeedMatchGoldenValues(t *testing.T) {
	entropy := sha256.Sum256([]byte("cairn"))
	start := strings.Fields("enhance sign heart people south leaf crack fashion easily much tower walk " +
		"bring small angle portion demise oblige acoustic resource mutual stamp horn")
	for _, c := range []struct {
		size                   int
		last, passphrase, seed string
	}{
		{
			16, "wave", "",
			"00f54f4356b9d6ba793645b98441002e719fdd28bc5377e08082382d785cf100797733eb026416b95d7bfbccbf52962c36217247cd6a6087a7116ea3a0cee14d",
		},
		{
			20, "amount", "cairn",
			"49f04fbdafdf7fc6fafd89af3db1579ad30d847748eb7c5184b3670ee43f465113569123e3bc2d2e84b3e6b466a8d3b96eac6eed2e2702da4acb9d55af17f42b",
		},
		{
			24, "owner", "two Words ",
			"57585cfa1eaa9d03f97ed99583ad5eb436a175c454e0ba85134e333de878c7f188410ca5b9f7a052092e54e3de8fcdf27d4e9b5f9eae08705277d4738cec1f75",
		},
		{
			28, "oven", "caf\u00e9",
			"7d97462e7911dc9175722c832947d90e775ea57edadd9db36dceca5c0189db5314c1d864b42aac265f00c7174f4b0f78a3a1672908f2d57b041685c19ff18065",
		},
		{
			32, "vacant", "\ufb01ve stones",
			"0458ff403254d2acc3b3ea19c06509ced7d8e198e4db659cc04c3abcaa03389b2a22db9a19c9e263750310a168026a439b39f4fd4325d8ec6ec3e8982d36a35b",
		},
	} {
		words := strings.Join(start[:c.size/4*3-1], " ") + " " + c.last
		if got, err := wallet.Mnemonic(entropy[:c.size]); err != nil || got != words {
			t.Errorf("%d bytes give %q, %v; want %q", c.size, got, err, words)
		}
		if got, err := wallet.Entropy(words); err != nil || !bytes.Equal(got, entropy[:c.size]) {
			t.Errorf("%q gives %x, %v; want %x", words, got, err, entropy[:c.size])
		}
		if got, err := wallet.Seed(words, c.passphrase); err != nil || hex.EncodeToString(got) != c.seed {
			t.Errorf("%q gives seed %x, %v; want %s", words, got, err, c.seed)
		}
	}
}

// The checksum has one bit for every three words, and each bit halves the choices for the last word.
func TestEntropyChecksEveryBitOfChecksum(t *testing.T) {
	list := testfile.Lines(t, "english.txt")
	for n := 12; n <= 24; n += 3 {
		accepted := 0
		for _, last := range list {
			if _, err := wallet.Entropy(strings.Repeat("stone ", n-1) + last); err == nil {
				accepted++
			}
		}
		if want := len(list) >> (n / 3); accepted != want {
			t.Errorf("%d words can end in %d ways, want %d", n, accepted, want)
		}
	}
}

// A composed and a decomposed form of the same passphrase must give the same seed, because BIP39 requires NFKD.
func TestSeedNormalizesPassphraseToNFKD(t *testing.T) {
	composed, err := wallet.Seed(about, "caf\u00e9")
	if err != nil {
		t.Fatal(err)
	}
	decomposed, err := wallet.Seed("  ABANDON"+strings.ToUpper(about[7:])+"\n", "cafe\u0301")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(composed, decomposed) {
		t.Errorf("%x and %x", composed, decomposed)
	}
}

func TestInvalidMnemonicErrorsSayWhatIsWrong(t *testing.T) {
	for _, c := range []struct{ name, words, says string }{
		{"empty", "", "0 words"},
		{"one word", "zoo", "1 word;"},
		{"eleven words", strings.TrimSuffix(about, " about"), "11 words"},
		{"too many", about + " " + about + " " + about, "36 words"},
		{"unknown word", strings.Replace(about, "about", "cairn", 1), `word 12, "cairn", is not in the English list`},
		{"slip of the pen", strings.Replace(zoo, "wrong", "wrongly", 1), `did you mean "wrong"`},
		{"wrong checksum", strings.Replace(about, "about", "abandon", 1), "checksum does not fit"},
		{"swapped words", "wrong " + strings.TrimSuffix(zoo, " wrong"), "checksum does not fit"},
	} {
		_, err := wallet.Entropy(c.words)
		if !errors.Is(err, wallet.ErrMnemonic) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want it to say %q", c.name, err, c.says)
		}
		if _, err := wallet.Seed(c.words, ""); !errors.Is(err, wallet.ErrMnemonic) {
			t.Errorf("%s: Seed accepts it: %v", c.name, err)
		}
	}
	for _, size := range []int{0, 15, 17, 36} {
		if words, err := wallet.Mnemonic(make([]byte, size)); err == nil {
			t.Errorf("%d bytes of entropy give %q", size, words)
		}
	}
}

func TestNewMnemonic(t *testing.T) {
	one, err := wallet.NewMnemonic(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	two, err := wallet.NewMnemonic(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if len(strings.Fields(one)) != 12 || one == two {
		t.Errorf("%q and %q: want two different ones of twelve words", one, two)
	}
	if _, err := wallet.NewMnemonic(bytes.NewReader(make([]byte, 15))); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a random source with too few bytes: %v", err)
	}
}

func TestEntropyRoundTripsThroughMnemonic(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		size := 4 * rapid.IntRange(4, 8).Draw(t, "words of 32 bits")
		entropy := rapid.SliceOfN(rapid.Byte(), size, size).Draw(t, "entropy")
		words, err := wallet.Mnemonic(entropy)
		if err != nil {
			t.Fatal(err)
		}
		back, err := wallet.Entropy(words)
		if err != nil || !bytes.Equal(back, entropy) {
			t.Fatalf("%q gives %x, %v", words, back, err)
		}
	})
}

func FuzzEntropy(f *testing.F) {
	f.Add(about)
	f.Add(zoo)
	f.Add("zoo \xff")
	f.Fuzz(func(t *testing.T, words string) {
		entropy, err := wallet.Entropy(words)
		if err != nil {
			return
		}
		again, err := wallet.Mnemonic(entropy)
		if err != nil {
			t.Fatal(err)
		}
		if back, err := wallet.Entropy(again); err != nil || !bytes.Equal(back, entropy) {
			t.Fatalf("%q: %x, then %x, %v", words, entropy, back, err)
		}
	})
}
