package schnorr

import (
	"bytes"
	"fmt"
	"math/big"
	"testing"

	"github.com/btcsuite/btcd/btcec/v2"

	"cairn/test/testfile"
)

type vector struct {
	index, comment       string
	secret, aux, message []byte
	key                  [32]byte
	sig                  [64]byte
	valid                bool
}

func vectors(t *testing.T) (all []vector) {
	t.Helper()
	for _, row := range testfile.Table(t, testfile.Published(t, "bip-0340.csv")) {
		bytes := func(column string) []byte { return testfile.Hex(t, row[column]) }
		all = append(all, vector{
			index: row["index"], comment: row["comment"], valid: row["verification result"] == "TRUE",
			secret: bytes("secret key"), aux: bytes("aux_rand"), message: bytes("message"),
			key: [32]byte(bytes("public key")), sig: [64]byte(bytes("signature")),
		})
	}
	return all
}

func TestSignAndVerifyMatchBIP340Vectors(t *testing.T) {
	verified, signed, skipped := 0, 0, 0
	for _, v := range vectors(t) {
		if len(v.message) != 32 {
			t.Logf("vector %s skipped: its message has %d bytes, ours have 32", v.index, len(v.message))
			skipped++
			continue
		}
		message := [32]byte(v.message)
		if got := Verify(v.key, message, v.sig); got != v.valid {
			t.Errorf("vector %s verifies: %v, want %v (%s)", v.index, got, v.valid, v.comment)
		}
		verified++
		if len(v.secret) == 0 {
			continue
		}
		signed++
		key, err := NewPrivateKey([32]byte(v.secret))
		if err != nil {
			t.Fatalf("vector %s: %v", v.index, err)
		}
		if key.Public() != v.key {
			t.Errorf("vector %s: public key %x", v.index, key.Public())
		}
		if got, err := key.Sign(message, [32]byte(v.aux)); err != nil || got != v.sig {
			t.Errorf("vector %s signs %x, %v", v.index, got, err)
		}
		if got, err := key.Unchecked().Sign(message, [32]byte(v.aux)); err != nil || got != v.sig {
			t.Errorf("vector %s signs %x unchecked, %v", v.index, got, err)
		}
	}
	if verified != 15 || signed != 4 || skipped != 4 {
		t.Errorf("verified %d, signed %d, skipped %d: want 15, 4 and 4", verified, signed, skipped)
	}
}

// The keys have points with an even and an odd y. Each digest is signed as it is, also one above the field size.
func TestSignMatchesGoldenValues(t *testing.T) {
	repeated := func(b byte) [32]byte { return [32]byte(bytes.Repeat([]byte{b}, 32)) }
	for _, c := range []struct {
		secret, digest, aux byte // each is repeated 32 times
		public, sig         string
	}{
		{
			0x11, 0x00, 0x00,
			"4f355bdcb7cc0af728ef3cceb9615d90684bb5b2ca5f859ab0f0b704075871aa",
			"8ec707ee55354fc5fb894d7fb96cf7014e9686c9d4cf04043adb1271a922f09a45b150c96a3dac7bb5328dff87888bc228cbfc28b866b5f79cdd4f8528e95d3d",
		},
		{
			0x11, 0x00, 0xa5,
			"4f355bdcb7cc0af728ef3cceb9615d90684bb5b2ca5f859ab0f0b704075871aa",
			"b2daf659f38ab8275bdc2e280130aaedc53bc83e5afeee78e8da089bf7a7a4a3ae350a2f83c91b5a7d45a900ef5a25f83e61902fa3283decc9b2e0dd26ca928f",
		},
		{
			0x44, 0xff, 0xff,
			"2c0b7cf95324a07d05398b240174dc0c2be444d96b159aa6c7f7b1e668680991",
			"d540bdf86e79377eab2486f35af797a3fe86ad6e294df90cf32415f1201861ff646656520c0212d691c4b3ea81fdd6030c2e86331ed6e1846269a039f250e2c1",
		},
		{
			0xcc, 0x5a, 0x01,
			"b95c249d84f417e3e395a127425428b540671cc15881eb828c17b722a53fc599",
			"6785c7527d573dbc5bddb94d47bfef4b3de7c0765ad202c887032ea58aba0dcde31b8d9493425a0503a581560a415951e4bcab6292b58ea596f64fba6a0d05a5",
		},
	} {
		key, err := NewPrivateKey(repeated(c.secret))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%x", key.Public()); got != c.public {
			t.Errorf("secret %x has the public key %s, want %s", c.secret, got, c.public)
		}
		for _, k := range []PrivateKey{key, key.Unchecked()} {
			sig, err := k.Sign(repeated(c.digest), repeated(c.aux))
			if err != nil || fmt.Sprintf("%x", sig) != c.sig {
				t.Errorf("secret %x, unchecked %v: it signs %x, %v; want %s", c.secret, k.unchecked, sig, err, c.sig)
			}
			if !Verify(k.Public(), repeated(c.digest), sig) {
				t.Errorf("secret %x: its signature is rejected", c.secret)
			}
		}
	}
}

// The library reduces numbers that are too large. Then a number plus its modulus
// would be a second encoding of the signature, and so a second id of its transaction.
func TestVerifyRejectsValuesNotReducedByModulus(t *testing.T) {
	p, n := btcec.S256().P, btcec.S256().N
	good := signedWith(t, [32]byte{31: 7}, [32]byte{255}, [32]byte{})
	if !Verify(good.Key, good.Digest, good.Sig) {
		t.Fatal("own signature fails")
	}
	tooLarge := map[string]func(*[64]byte){
		"r = p":       func(s *[64]byte) { p.FillBytes(s[:32]) },
		"r = 2^256-1": func(s *[64]byte) { fill(s[:32]) },
		"s = n":       func(s *[64]byte) { n.FillBytes(s[32:]) },
		"s = 2^256-1": func(s *[64]byte) { fill(s[32:]) },
		"r = 0":       func(s *[64]byte) { clear(s[:32]) },
		"s = 0":       func(s *[64]byte) { clear(s[32:]) },
		"s negated":   func(s *[64]byte) { negate(s) },
	}
	for name, bend := range tooLarge {
		bad := good.Sig
		bend(&bad)
		if bad == good.Sig || Verify(good.Key, good.Digest, bad) {
			t.Errorf("%s verifies", name)
		}
	}
}

// A valid signature whose s plus the group order is below 2^256
// cannot be made at will, so this test calls canonical directly.
func TestCanonicalCheckRejectsValueEqualToModulus(t *testing.T) {
	p, n := btcec.S256().P, btcec.S256().N
	for _, c := range []struct {
		name string
		r, s *big.Int
		want bool
	}{
		{"r = p - 1", plus(p, -1), big.NewInt(5), true},
		{"r = p", p, big.NewInt(5), false},
		{"r = p + 5", plus(p, 5), big.NewInt(5), false},
		{"s = n - 1", big.NewInt(5), plus(n, -1), true},
		{"s = n", big.NewInt(5), n, false},
		{"s = n + 5", big.NewInt(5), plus(n, 5), false},
	} {
		var sig [64]byte
		c.r.FillBytes(sig[:32])
		c.s.FillBytes(sig[32:])
		if got := canonical(sig); got != c.want {
			t.Errorf("%s is canonical: %v", c.name, got)
		}
	}
}

func plus(n *big.Int, d int64) *big.Int { return new(big.Int).Add(n, big.NewInt(d)) }

func fill(b []byte) {
	for i := range b {
		b[i] = 0xff
	}
}

func negate(s *[64]byte) {
	var n btcec.ModNScalar
	n.SetByteSlice(s[32:])
	n.Negate().PutBytesUnchecked(s[32:])
}

func TestOutOfRangeSecretKeysAreRejected(t *testing.T) {
	var order, all [32]byte
	btcec.S256().N.FillBytes(order[:])
	fill(all[:])
	for _, secret := range [][32]byte{{}, order, all} {
		if _, err := NewPrivateKey(secret); err == nil {
			t.Errorf("%x is a secret", secret)
		}
	}
	order[31]--
	if _, err := NewPrivateKey(order); err != nil {
		t.Errorf("n − 1: %v", err)
	}
}

func TestTamperedSignaturesFailVerification(t *testing.T) {
	good := signedWith(t, [32]byte{1}, [32]byte{1, 2, 3}, [32]byte{9})
	if !Verify(good.Key, good.Digest, good.Sig) {
		t.Fatal("a valid signature fails")
	}
	for bit := range 8 * len(good.Sig) {
		bent := good.Sig
		bent[bit/8] ^= 1 << (bit % 8)
		if Verify(good.Key, good.Digest, bent) {
			t.Errorf("bit %d does not matter", bit)
		}
	}
	if Verify(good.Key, [32]byte{1, 2, 4}, good.Sig) {
		t.Error("another digest verifies")
	}
}
